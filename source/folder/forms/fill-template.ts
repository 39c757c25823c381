import { placeholderMarker, uncertainValueMarker } from '../../domain/drift/placeholder-values.ts';
import { evaluateCondition, type TemplateValue } from './conditions.ts';

/** Maps the names that a template uses, e.g. ".Node.Host" or "GATEWAY", to their values. */
export type TemplateVariables = ReadonlyMap<string, TemplateValue>;

/** Holds a template rendered as far as possible without its tool. Both texts keep the template's line numbers. */
export interface FilledTemplate {
  /** Values that only the tool knows are replaced with `placeholderMarker`. */
  readonly text: string;
  /** This holds the parts that may or may not apply: loops, and conditions that cannot be evaluated. */
  readonly left: string;
  /** Each entry says whether that segment of the template certainly applies. */
  readonly certain?: readonly boolean[];
}

/** Removes everything but the line breaks, so that the following lines keep their numbers. */
export const keepLineBreaks = (text: string): string => text.replace(/[^\n]/g, '');

/** Replaces `$NAME` and `${NAME}`, and turns `$$` into `$`. An unknown variable becomes `placeholderMarker`. */
export const fillVariables = (text: string, names: ReadonlyMap<string, string>): string =>
  text.replace(/\$\$|\$\{(\w+)(?::?-[^}]*)?\}|\$([A-Za-z_]\w*)/g, (all: string, name?: string, bare?: string) =>
    all === '$$' ? '$' : (names.get(name ?? bare ?? '') ?? placeholderMarker),
  );

const templateCommentPattern = /\{#[\s\S]*?#\}|\{\{-?\s*\/\*[\s\S]*?\*\/\s*-?\}\}/g;
/** Matches a Jinja or Go control statement, and captures its keyword and the text after it. */
const templateStatementPattern =
  /\{%[-+]?\s*(\w+)([\s\S]*?)[-+]?%\}|\{\{-?\s*((?:else\s+if|if|else|end|range|with|define|block|template|break|continue)\b|\$\w+\s*:?=)([\s\S]*?)-?\}\}/g;

/** Removes a template's comments and statements, and keeps every branch. */
export const withoutTemplateTags = (text: string): string =>
  text.replace(templateCommentPattern, keepLineBreaks).replace(templateStatementPattern, keepLineBreaks);

/** Represents a condition or loop that has not ended yet. A null field means that only the tool knows. */
interface OpenTemplateBlock {
  /** This says whether the current branch applies. */
  readonly applies: boolean | null;
  /** This says whether any branch so far has applied. */
  readonly isTaken: boolean | null;
}

function enterNextBranch({ isTaken }: OpenTemplateBlock, holds: boolean | null): OpenTemplateBlock {
  if (isTaken === true || holds === false) return { applies: false, isTaken };
  return { applies: isTaken === null ? null : holds, isTaken: holds };
}

function areAllBlocksActive(blocks: readonly OpenTemplateBlock[]): boolean | null {
  if (blocks.some(({ applies }) => applies === false)) return false;
  return blocks.some(({ applies }) => applies === null) ? null : true;
}

/** Returns the blocks that are open after a statement, or null if it is misplaced or includes another file. */
function applyStatement(
  blocks: readonly OpenTemplateBlock[],
  word: string,
  rest: string,
  holds: boolean | null,
): readonly OpenTemplateBlock[] | null {
  const outer = blocks.slice(0, -1);
  const last = blocks.at(-1);
  if (/^(?:include|import|from|extends|template)$/.test(word)) return null;
  if (word.startsWith('end')) return last ? outer : null;
  if (word.startsWith('el')) {
    const isLast = word === 'else' && rest.trim() === '';
    return last ? [...outer, enterNextBranch(last, isLast || holds)] : null;
  }
  const opens = /^(?:if|for|range|with|define|block|macro|call|filter|raw|autoescape)$/.test(word);
  return opens || (word === 'set' && !rest.includes('=')) ? [...blocks, { applies: holds, isTaken: holds }] : blocks;
}

/** Records a `set` variable. Its value is known only if it is a plain string and the statement certainly applies. */
function applySetStatement(names: Map<string, TemplateValue>, rest: string, applies: boolean | null): void {
  if (applies === false) return;
  const [, name = '', value] = /^\s*(\w+)\s*(?:=\s*["']([^"'\\]*)["']\s*$)?/.exec(rest) ?? [];
  if (applies && value !== undefined) names.set(name, value);
  else names.delete(name);
}

/** Returns the indentation of the multi-line YAML string at this position, or null if there is none. */
function getBlockScalarIndent(before: string, after: string): string | null {
  const contentLines = (text: string): string[] =>
    text
      .replace(templateStatementPattern, '')
      .split('\n')
      .filter((line) => line.trim() !== '');
  const next = /^ */.exec(contentLines(after)[0] ?? '')?.[0] ?? '';
  let depth = next.length;
  for (const line of contentLines(before).toReversed()) {
    if (line.search(/\S/) >= depth) continue;
    if (/[:-] +[|>][-+\d]*\s*$/.test(line) && line.search(/[^ -]/) < depth) return next;
    depth = line.search(/\S/);
  }
  return null;
}

/** If a block starts inside a YAML value and only the tool knows the result, this marks that value as unknown. */
function markValueUnknown(text: string, applies: boolean | null, before: string, after: string): string {
  const isInLine = /\S/.test(text.slice(text.lastIndexOf('\n') + 1));
  if (isInLine) return applies === null ? text + uncertainValueMarker : text;
  // A multi-line string with a statement in it is unknown, as the tool's settings decide whether an empty line remains.
  const indentation = getBlockScalarIndent(before, after);
  return indentation === null ? text : text.replace(/ *$/, indentation) + uncertainValueMarker;
}

const detectTagLanguage = (tag: string): 'jinja' | 'go' => (tag.startsWith('{%') ? 'jinja' : 'go');

/** Replaces `{{ NAME }}` with its value. Any other expression becomes `placeholderMarker`. */
const fillExpressions = (text: string, names: TemplateVariables): string =>
  text.replace(/\{\{-?([\s\S]*?)-?\}\}/g, (all, name: string) => {
    const value = names.get(name.trim());
    return value === undefined || typeof value === 'object' ? placeholderMarker + keepLineBreaks(all) : String(value);
  });

/** A segment is the text of a template up to the next statement or the end. */
interface TemplateSegment {
  readonly text: string;
  /** Null if only the tool knows whether the segment applies. */
  readonly applies: boolean | null;
  /** The statement that follows the segment. It is empty for the last segment. */
  readonly tag: string;
  /** True if that statement ends a block. */
  readonly isClosed: boolean;
  /** These variables are known within the segment. */
  readonly names: TemplateVariables;
}

/** Splits a Go or Jinja template at its statements and drops comments. Returns null if only its tool can read it. */
export function scanTemplate(original: string, given: TemplateVariables): readonly TemplateSegment[] | null {
  const source = original.replace(templateCommentPattern, keepLineBreaks);
  const own = new Map(given);
  const segments: TemplateSegment[] = [];
  let blocks: readonly OpenTemplateBlock[] = [];
  let at = 0;
  for (const match of source.matchAll(templateStatementPattern)) {
    const word = match[1] ?? match[3] ?? '';
    const rest = match[2] ?? match[4] ?? '';
    const tag = match[0];
    const text = source.slice(at, match.index);
    const applies = areAllBlocksActive(blocks);
    const holds = word.endsWith('if') ? evaluateCondition(rest, detectTagLanguage(tag), own) : null;
    const next = applyStatement(blocks, word, rest, holds);
    if (next === null) return null;
    segments.push({ text, applies, tag, isClosed: next.length < blocks.length, names: new Map(own) });
    if (word === 'set') applySetStatement(own, rest, applies);
    blocks = next;
    at = match.index + tag.length;
  }
  const last = { text: source.slice(at), applies: true, tag: '', isClosed: true, names: own };
  return blocks.length === 0 ? [...segments, last] : null;
}

const joinSegments = (segments: readonly TemplateSegment[]): string =>
  segments.map(({ text, tag }) => text + tag).join('');

/** Renders a template as far as the known variables allow. Returns null if only its tool can read it. */
export function fillTemplate(original: string, known: TemplateVariables): FilledTemplate | null {
  const segments = scanTemplate(original, known);
  if (segments === null) return null;
  let text = '';
  let left = '';
  for (const [index, { text: own, applies, tag, isClosed, names }] of segments.entries()) {
    text += applies ? fillExpressions(own, names) : keepLineBreaks(own);
    const rest = segments.slice(index + 1);
    if (applies && !isClosed)
      text = markValueUnknown(
        text,
        rest[0]?.applies ?? null,
        joinSegments(segments.slice(0, index)) + own,
        joinSegments(rest),
      );
    text += keepLineBreaks(tag);
    left += (applies === null ? own : keepLineBreaks(own)) + keepLineBreaks(tag);
  }
  return { text, left, certain: segments.map(({ applies }) => applies === true) };
}

/** Parses the "NAME=value" and "NAME: value" lines of a file, and records the line number of each. */
export function parseVariables(text: string): ReadonlyMap<string, { readonly value: string; readonly line: number }> {
  const entries = text.split(/\r?\n/).flatMap((line, index) => {
    const [, name, written = ''] = /^(?:export\s+)?([A-Za-z_]\w*)\s*[=:]\s*(.*?)\s*$/.exec(line) ?? [];
    const value = /^(["'])(.*)\1/.exec(written)?.[2] ?? written.replace(/\s+#.*$/, '');
    return name === undefined ? [] : ([[name, { value, line: index + 1 }]] as const);
  });
  return new Map(entries);
}
