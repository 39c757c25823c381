import * as YAML from 'yaml';
import { type FieldPath, fieldPath } from '../../domain/convert/old-form.ts';
import type { FilePlan } from '../../domain/convert/plan.ts';
import { subsystems } from '../../domain/convert/rules.ts';
import type { NewDocument } from '../../domain/convert/subsystem.ts';
import { asWritten, documentFieldsText, documentText, pairAt, type YamlStyle } from './new-documents.ts';
import { applyEdits, findYamlComments, type TextEdit } from './secret-placeholders.ts';
import { aliasText, isMergeKey, withoutAliases } from './without-aliases.ts';

const startOfLine = (text: string, at: number): number => text.lastIndexOf('\n', at - 1) + 1;
const endOfLine = (text: string, at: number): number => {
  const end = text.indexOf('\n', at);
  return end === -1 ? text.length : end + 1;
};

const isMain = ({ contents }: YAML.Document): boolean => YAML.isMap(contents) && !contents.has('kind');

const getIndent = (line: string): number => line.length - line.trimStart().length;

const getNodeRange = (node: unknown): YAML.Range | null | undefined => (YAML.isNode(node) ? node.range : undefined);

/** A block's own range cannot be used, because it includes trailing comments and may reach the next line. */
function findValueEnd(node: unknown): number {
  if (YAML.isPair(node)) return Math.max(findValueEnd(node.key), findValueEnd(node.value));
  if (YAML.isCollection(node) && !node.flow) return findValueEnd(node.items.at(-1));
  return getNodeRange(node)?.[1] ?? 0;
}

const getPairStart = ({ key }: YAML.Pair): number => getNodeRange(key)?.[0] ?? 0;

/** Removes the lines of a field, including the comment above it and the comments inside it. */
function buildLineRemoval(text: string, pair: YAML.Pair): TextEdit {
  const from = getPairStart(pair);
  let start = startOfLine(text, from);
  let end = endOfLine(text, findValueEnd(pair) - 1);
  const indent = from - start;
  const isComment = (line: string): boolean => line.trimStart().startsWith('#');
  while (start > 0) {
    const above = startOfLine(text, start - 1);
    const line = text.slice(above, start);
    if (!isComment(line) || getIndent(line) !== indent) break;
    start = above;
  }
  for (let at = end; at < text.length; at = endOfLine(text, at)) {
    const line = text.slice(at, endOfLine(text, at));
    if (line.trim() === '') continue;
    if (!isComment(line) || getIndent(line) <= indent) break;
    end = at + line.length;
  }
  return { start, end, text: '' };
}

/** Inside braces, one comma is removed with the field. `removed` lists all fields that are being removed. */
function buildFieldRemoval(
  text: string,
  root: unknown,
  path: FieldPath,
  gone: readonly YAML.Pair[],
): readonly TextEdit[] {
  const pair = pairAt(root, path);
  const parent = path.length > 1 ? pairAt(root, path.slice(0, -1))?.value : root;
  if (!pair) return [];
  if (!YAML.isMap(parent) || !parent.flow) return [buildLineRemoval(text, pair)];
  const at = parent.items.indexOf(pair);
  const [next, ...later] = parent.items.slice(at + 1);
  if (next && [next, ...later].some((one) => !gone.includes(one)))
    return [{ start: getPairStart(pair), end: getPairStart(next), text: '' }];
  return [
    { start: at === 0 ? getPairStart(pair) : findValueEnd(parent.items[at - 1]), end: findValueEnd(pair), text: '' },
  ];
}

/** A remaining alias is replaced by its value if its anchor is removed from the document. */
function orphanedAliases(main: YAML.Document, removals: readonly TextEdit[]): readonly TextEdit[] {
  const isGone = (node: unknown): boolean => {
    const [at = -1] = getNodeRange(node) ?? [];
    return removals.some(({ start, end }) => at >= start && at < end);
  };
  const edits: TextEdit[] = [];
  YAML.visit(main, {
    Alias(_, alias) {
      const [start = 0, end = 0] = alias.range ?? [];
      if (!isGone(alias) && isGone(alias.resolve(main))) edits.push({ start, end, text: aliasText(alias, main) });
    },
  });
  return edits;
}

/** Returns the fields to remove, widened to any parent that would be left empty. */
function goneFrom(main: YAML.Document, places: readonly FieldPath[]): readonly FieldPath[] {
  const gone = new Set(places.map((path) => JSON.stringify(path)));
  const isGone = (path: FieldPath): boolean => {
    if (gone.has(JSON.stringify(path))) return true;
    const value = pairAt(main.contents, path)?.value;
    if (!YAML.isMap(value) || value.items.length === 0) return false;
    return value.items.every(({ key }) => isGone([...path, String(key)]));
  };
  const topmost = places.map((path) => {
    const length = path.findIndex((_, index) => isGone(path.slice(0, index + 1)));
    return path.slice(0, length + 1);
  });
  return [...new Map(topmost.map((path) => [JSON.stringify(path), path])).values()];
}

/** Detects the main document's indentation, and falls back to the style that Talos uses. */
function detectYamlStyle(text: string): YamlStyle {
  const indent = /^\S+:[^\n]*\n(?:[ \t]*(?:#[^\n]*)?\r?\n)*( +)\S/m.exec(text)?.[1]?.length ?? 4;
  const list = /^( *)[^\s#-][^\n]*:[ \t]*\r?\n( *)- /m.exec(text);
  return {
    indent: Math.min(Math.max(indent, 2), 8),
    indentSeq: !list || list[1] !== list[2],
    flowCollectionPadding: /: *[[{] \S/.test(text),
  };
}

const getDocumentKey = (kind: unknown, name: unknown): string => `${String(kind)} ${String(name ?? '')}`;

/** Documents with the same kind and name are merged into one. */
function joined(documents: readonly NewDocument[]): readonly NewDocument[] {
  const found = new Map<string, NewDocument>();
  for (const one of documents) {
    const key = getDocumentKey(one.kind, one.name);
    found.set(key, { ...one, content: { ...found.get(key)?.content, ...one.content } });
  }
  return [...found.values()];
}

/** These sections may lose only some of their fields. */
const sections: readonly FieldPath[] = [
  ...new Set(subsystems.flatMap(({ takes }) => takes.map((place) => place.replace(/\.?[^.]*$/, '')))),
]
  .flatMap((place) => place.split('.').map((_, index, steps) => steps.slice(0, index + 1)))
  .concat([[]]);

/** Returns the reason that a file's lines cannot be moved, or null if they can. */
export function findRewriteBlocker(text: string): string | null {
  if (text.includes('\r\n') && /(?<!\r)\n/.test(text)) return 'the file has mixed line endings';
  const main = [...YAML.parseAllDocuments(text, asWritten)].filter(isMain);
  if (main.length > 1) return 'the file has two main documents';
  const [contents] = main.map((one) => one.contents);
  if (!contents) return null;
  const found: string[] = [];
  const aliased = new Set<string>();
  YAML.visit(contents, (_, node) => {
    if (YAML.isAlias(node)) aliased.add(node.source);
    // YAML reads a template expression as a map used as a key, and would write it back differently.
    if (YAML.isPair(node) && YAML.isCollection(node.key)) found.push('the file has {{ … }} without quotes');
  });
  if (found[0] !== undefined) return found[0];
  if (YAML.isMap(contents) && contents.flow) return 'the file is written in one line, or as JSON';
  // Removing a field from an aliased or merged section would also change other places, or have no effect.
  const shared = sections.find((path) => {
    const section = path.length === 0 ? contents : pairAt(contents, path)?.value;
    if (!YAML.isMap(section)) return YAML.isAlias(section);
    return section.items.some(isMergeKey) || aliased.has(section.anchor ?? '');
  });
  return shared
    ? `${shared.join('.') || 'the file'} shares its fields through a YAML alias: write them out first`
    : null;
}

interface Parts {
  readonly edits: readonly TextEdit[];
  /** These are the texts of the new documents. */
  readonly added: readonly string[];
}

/** Returns the removed comments that no new document contains, by the document that they belong to. */
function lostComments(
  text: string,
  main: YAML.Document,
  moves: FilePlan['moves'],
  removals: readonly TextEdit[],
  written: string,
): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const linesIn = (one: string) =>
    findYamlComments(one).map(({ start, end }) => ({ start, line: one.slice(start, end).trimEnd() }));
  const moved = linesIn(written).map(({ line }) => line);
  const isRemoved = (at: number): boolean => removals.some(({ start, end }) => at >= start && at < end);
  let rest = linesIn(text).filter(({ start, line }) => line !== '#' && isRemoved(start));
  const keep = (parts: readonly TextEdit[], one: NewDocument | undefined): void => {
    const key = getDocumentKey(one?.kind, one?.name);
    const isOwn = (at: number): boolean => parts.some(({ start, end }) => at >= start && at < end);
    for (const { line } of rest.filter(({ start }) => isOwn(start))) {
      const index = moved.indexOf(line);
      if (index === -1) found.set(key, `${found.get(key) ?? ''}${line}\n`);
      else moved.splice(index, 1);
    }
    rest = rest.filter(({ start }) => !isOwn(start));
  };
  const [first] = moves.flatMap((move) => move.documents);
  for (const { places, documents } of moves) {
    const own = places.flatMap((place) => pairAt(main.contents, fieldPath(place)) ?? []);
    keep(
      own.map((pair) => buildLineRemoval(text, pair)),
      documents[0] ?? first,
    );
  }
  // The comments of the surrounding sections go to the first new document.
  keep(removals, first);
  return found;
}

function partsFor(text: string, { moves }: FilePlan): Parts {
  const documents = [...YAML.parseAllDocuments(text, asWritten)] as YAML.Document.Parsed[];
  const main = documents.find(isMain);
  if (!main) return { edits: [], added: [] };
  const style = detectYamlStyle(text);
  const paths = goneFrom(
    main,
    moves.flatMap(({ places }) => places.map(fieldPath)),
  );
  const gone = paths.flatMap((path) => pairAt(main.contents, path) ?? []);
  const removals = paths.flatMap((path) => buildFieldRemoval(text, main.contents, path, gone));
  const edits = [...removals, ...orphanedAliases(main, removals)];
  const old = withoutAliases(main.contents, main);
  const made = joined(moves.flatMap((move) => move.documents));
  const written = made.map((one) => documentFieldsText(one, old, style)).join('');
  const lost = lostComments(text, main, moves, removals, written);
  const added: string[] = [];
  for (const one of made) {
    const key = getDocumentKey(one.kind, one.name);
    const comments = lost.get(key) ?? '';
    const there = documents.find(
      ({ contents }) =>
        YAML.isMap(contents) &&
        contents.has('kind') &&
        getDocumentKey(contents.get('kind'), contents.get('name')) === key,
    );
    if (there?.contents) {
      const at = endOfLine(text, findValueEnd(there.contents) - 1);
      const gap = text[at - 1] === '\n' ? '' : '\n';
      edits.push({
        start: at,
        end: at,
        text: gap + comments + documentFieldsText(one, old, style),
      });
    } else added.push(comments + documentText(one, old, style));
  }
  return { edits, added };
}

/** Returns the new documents for a file that the user has to change by hand. */
export function addedText(text: string, { moves }: FilePlan): string {
  const main = [...YAML.parseAllDocuments(text, asWritten)].find(isMain);
  const documents = joined(moves.flatMap((move) => move.documents));
  const old = main && withoutAliases(main.contents, main);
  return documents.map((one) => documentText(one, old, detectYamlStyle(text))).join('---\n');
}

/** Returns true if only comments and separators are left of the main document. */
const isEmptyText = (text: string): boolean =>
  text.split('\n').every((line) => /^\s*(?:#.*|---.*|\.\.\.)?\s*$/.test(line));

/** Rewrites the planned subsystems of a file in the new form. Everything else is preserved byte for byte. */
export function rewrite(original: string, plan: FilePlan): string {
  if (plan.moves.length === 0) return original;
  const hasReturns = original.includes('\r\n');
  const text = hasReturns ? original.replaceAll('\r\n', '\n') : original;
  const { edits, added } = partsFor(text, plan);
  const kept = applyEdits(text, edits).text;
  const isNew = isEmptyText(kept);
  const start = kept === '' || kept.endsWith('\n') ? kept : `${kept}\n`;
  const result = isNew
    ? `${start.replace(/^---[ \t]*\n?/gm, '')}${added.join('---\n')}`
    : [start, ...added].join('---\n');
  return hasReturns ? result.replaceAll('\n', '\r\n') : result;
}
