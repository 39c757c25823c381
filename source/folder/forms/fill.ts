import { openText } from '../../domain/drift/open-values.ts';
import { decideCondition, type NamedValue } from './conditions.ts';

/** Names that a template uses for values, e.g. ".Node.Host" or "GATEWAY". */
export type Names = ReadonlyMap<string, NamedValue>;

/** A template, as far as it can be read without its program. Both texts have the lines of the template. */
export interface Filled {
  /** What only the program knows stays open. */
  readonly text: string;
  /** Parts that may apply or not: loops, and conditions that cannot be decided. */
  readonly left: string;
  /** For each of its pieces, whether that certainly applies. */
  readonly certain?: readonly boolean[];
}

/** Only its line breaks, so that the lines below keep their numbers. */
export const onlyLines = (text: string): string => text.replace(/[^\n]/g, '');

/** Replaces `$NAME` and `${NAME}`; `$$` is a dollar. What is not known stays open. */
export const fillVariables = (text: string, names: ReadonlyMap<string, string>): string =>
  text.replace(/\$\$|\$\{(\w+)(?::?-[^}]*)?\}|\$([A-Za-z_]\w*)/g, (all: string, name?: string, bare?: string) =>
    all === '$$' ? '$' : (names.get(name ?? bare ?? '') ?? openText),
  );

const comment = /\{#[\s\S]*?#\}|\{\{-?\s*\/\*[\s\S]*?\*\/\s*-?\}\}/g;
/** The words of Jinja and Go that decide what applies, each with what follows it. */
const statement =
  /\{%[-+]?\s*(\w+)([\s\S]*?)[-+]?%\}|\{\{-?\s*((?:else\s+if|if|else|end|range|with|define|block|template|break|continue)\b|\$\w+\s*:?=)([\s\S]*?)-?\}\}/g;

/** A condition or a loop that has not ended yet. null: only the program knows. */
interface Block {
  /** Whether the lines here apply. */
  readonly applies: boolean | null;
  /** Whether one of its branches so far does. */
  readonly isTaken: boolean | null;
}

/** The next branch, with its condition. */
function branchOf({ isTaken }: Block, holds: boolean | null): Block {
  if (isTaken === true || holds === false) return { applies: false, isTaken };
  return { applies: isTaken === null ? null : holds, isTaken: holds };
}

function appliesIn(blocks: readonly Block[]): boolean | null {
  if (blocks.some(({ applies }) => applies === false)) return false;
  return blocks.some(({ applies }) => applies === null) ? null : true;
}

/** The blocks that are open after a statement; null if it does not fit there, or brings in another file. */
function blocksAfter(
  blocks: readonly Block[],
  word: string,
  rest: string,
  holds: boolean | null,
): readonly Block[] | null {
  const [outer, last] = [blocks.slice(0, -1), blocks.at(-1)];
  if (/^(?:include|import|from|extends|template)$/.test(word)) return null;
  if (word.startsWith('end')) return last ? outer : null;
  if (word.startsWith('el')) {
    const isLast = word === 'else' && rest.trim() === '';
    return last ? [...outer, branchOf(last, isLast || holds)] : null;
  }
  const opens = /^(?:if|for|range|with|define|block|macro|call|filter|raw|autoescape)$/.test(word);
  return opens || (word === 'set' && !rest.includes('=')) ? [...blocks, { applies: holds, isTaken: holds }] : blocks;
}

/** Notes what `set` gives a name. Anything but a plain text that certainly applies makes the name unknown. */
function assign(names: Map<string, NamedValue>, rest: string, applies: boolean | null): void {
  if (applies === false) return;
  const [, name = '', value] = /^\s*(\w+)\s*(?:=\s*["']([^"'\\]*)["']\s*$)?/.exec(rest) ?? [];
  if (applies && value !== undefined) names.set(name, value);
  else names.delete(name);
}

/** The indentation of the text of several lines that this place is in; null if it is in none. */
function indentationOfText(before: string, after: string): string | null {
  const linesOf = (text: string): string[] =>
    text
      .replace(statement, '')
      .split('\n')
      .filter((line) => line.trim() !== '');
  const next = /^ */.exec(linesOf(after)[0] ?? '')?.[0] ?? '';
  let depth = next.length;
  for (const line of linesOf(before).toReversed()) {
    if (line.search(/\S/) >= depth) continue;
    if (/[:-] +[|>][-+\d]*\s*$/.test(line) && line.search(/[^ -]/) < depth) return next;
    depth = line.search(/\S/);
  }
  return null;
}

/** The text so far, with the value marked as open that a block begins in, if only the program knows what that value becomes. */
function openedAt(text: string, applies: boolean | null, before: string, after: string): string {
  const isInLine = /\S/.test(text.slice(text.lastIndexOf('\n') + 1));
  if (isInLine) return applies === null ? text + openText : text;
  // The program's settings decide whether the line of a statement stays in a text as an empty one.
  const indentation = indentationOfText(before, after);
  return indentation === null ? text : text.replace(/ *$/, indentation) + openText;
}

const languageOf = (tag: string): 'jinja' | 'go' => (tag.startsWith('{%') ? 'jinja' : 'go');

/** Replaces `{{ NAME }}`; other expressions stay open. */
const withValues = (text: string, names: Names): string =>
  text.replace(/\{\{-?([\s\S]*?)-?\}\}/g, (all, name: string) => {
    const value = names.get(name.trim());
    return value === undefined || typeof value === 'object' ? openText + onlyLines(all) : String(value);
  });

/** The text of a template up to a statement, or up to its end. */
interface Piece {
  readonly text: string;
  /** null: only the program knows. */
  readonly applies: boolean | null;
  /** The statement after it; empty at the end. */
  readonly tag: string;
  /** Whether that statement ends a block. */
  readonly isClosed: boolean;
  /** The names that are known in it. */
  readonly names: Names;
}

/** Splits a template of Go or Jinja at its statements, without its comments. null if only the program can read it. */
export function scanTemplate(original: string, given: Names): readonly Piece[] | null {
  const source = original.replace(comment, onlyLines);
  const own = new Map(given);
  const pieces: Piece[] = [];
  let blocks: readonly Block[] = [];
  let at = 0;
  for (const match of source.matchAll(statement)) {
    const [word, rest] = [match[1] ?? match[3] ?? '', match[2] ?? match[4] ?? ''];
    const [tag, text, applies] = [match[0], source.slice(at, match.index), appliesIn(blocks)];
    const holds = word.endsWith('if') ? decideCondition(rest, languageOf(tag), own) : null;
    const next = blocksAfter(blocks, word, rest, holds);
    if (next === null) return null;
    pieces.push({ text, applies, tag, isClosed: next.length < blocks.length, names: new Map(own) });
    if (word === 'set') assign(own, rest, applies);
    [blocks, at] = [next, match.index + tag.length];
  }
  const last = { text: source.slice(at), applies: true, tag: '', isClosed: true, names: own };
  return blocks.length === 0 ? [...pieces, last] : null;
}

const sourceOf = (pieces: readonly Piece[]): string => pieces.map(({ text, tag }) => text + tag).join('');

/** Reads a template with the conditions that these names decide. null if only the program can read it. */
export function fillTemplate(original: string, known: Names): Filled | null {
  const pieces = scanTemplate(original, known);
  if (pieces === null) return null;
  let [text, left] = ['', ''];
  for (const [index, { text: own, applies, tag, isClosed, names }] of pieces.entries()) {
    text += applies ? withValues(own, names) : onlyLines(own);
    const rest = pieces.slice(index + 1);
    if (applies && !isClosed)
      text = openedAt(text, rest[0]?.applies ?? null, sourceOf(pieces.slice(0, index)) + own, sourceOf(rest));
    text += onlyLines(tag);
    left += (applies === null ? own : onlyLines(own)) + onlyLines(tag);
  }
  return { text, left, certain: pieces.map(({ applies }) => applies === true) };
}

/** The lines "NAME=value" or "NAME: value" of a file, with the line of each. */
export function variablesOf(text: string): ReadonlyMap<string, { readonly value: string; readonly line: number }> {
  const found = text.split(/\r?\n/).flatMap((line, index) => {
    const [, name, written = ''] = /^(?:export\s+)?([A-Za-z_]\w*)\s*[=:]\s*(.*?)\s*$/.exec(line) ?? [];
    const value = /^(["'])(.*)\1/.exec(written)?.[2] ?? written.replace(/\s+#.*$/, '');
    return name === undefined ? [] : ([[name, { value, line: index + 1 }]] as const);
  });
  return new Map(found);
}
