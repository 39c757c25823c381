import * as YAML from 'yaml';
import { keepLastByKey } from '../../domain/base/order.ts';
import { type FieldPath, parseFieldPath } from '../../domain/convert/old-form.ts';
import type { FileConversionPlan } from '../../domain/convert/plan.ts';
import { convertibleSubsystems } from '../../domain/convert/rules.ts';
import type { NewDocument } from '../../domain/convert/subsystem.ts';
import { findYamlPair, formatFields, formatNewDocument, verbatimYamlOptions, type YamlStyle } from './new-documents.ts';
import { applyTextEdits, findYamlComments, type TextEdit } from './secret-placeholders.ts';
import { cloneWithoutAliases, formatAliasInline, isMergeKey } from './without-aliases.ts';

const findLineStart = (text: string, at: number): number => text.lastIndexOf('\n', at - 1) + 1;
const findLineEnd = (text: string, at: number): number => {
  const end = text.indexOf('\n', at);
  return end === -1 ? text.length : end + 1;
};

const isMainDocument = ({ contents }: YAML.Document): boolean => YAML.isMap(contents) && !contents.has('kind');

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
  let start = findLineStart(text, from);
  let end = findLineEnd(text, findValueEnd(pair) - 1);
  const indent = from - start;
  const isComment = (line: string): boolean => line.trimStart().startsWith('#');
  while (start > 0) {
    const above = findLineStart(text, start - 1);
    const line = text.slice(above, start);
    if (!isComment(line) || getIndent(line) !== indent) break;
    start = above;
  }
  for (let at = end; at < text.length; at = findLineEnd(text, at)) {
    const line = text.slice(at, findLineEnd(text, at));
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
  removed: readonly YAML.Pair[],
): readonly TextEdit[] {
  const pair = findYamlPair(root, path);
  const parent = path.length > 1 ? findYamlPair(root, path.slice(0, -1))?.value : root;
  if (!pair) return [];
  if (!YAML.isMap(parent) || !parent.flow) return [buildLineRemoval(text, pair)];
  const at = parent.items.indexOf(pair);
  const [next, ...later] = parent.items.slice(at + 1);
  if (next && [next, ...later].some((candidate) => !removed.includes(candidate)))
    return [{ start: getPairStart(pair), end: getPairStart(next), text: '' }];
  return [
    { start: at === 0 ? getPairStart(pair) : findValueEnd(parent.items[at - 1]), end: findValueEnd(pair), text: '' },
  ];
}

/** A remaining alias is replaced by its value if its anchor is removed from the document. */
function inlineOrphanedAliases(main: YAML.Document, removals: readonly TextEdit[]): readonly TextEdit[] {
  const isGone = (node: unknown): boolean => {
    const [at = -1] = getNodeRange(node) ?? [];
    return removals.some(({ start, end }) => at >= start && at < end);
  };
  const edits: TextEdit[] = [];
  YAML.visit(main, {
    Alias(_, alias) {
      const [start = 0, end = 0] = alias.range ?? [];
      if (!isGone(alias) && isGone(alias.resolve(main)))
        edits.push({ start, end, text: formatAliasInline(alias, main) });
    },
  });
  return edits;
}

/** Returns the fields to remove, widened to any parent that would be left empty. */
function findPathsToRemove(main: YAML.Document, places: readonly FieldPath[]): readonly FieldPath[] {
  const removed = new Set(places.map((path) => JSON.stringify(path)));
  const isGone = (path: FieldPath): boolean => {
    if (removed.has(JSON.stringify(path))) return true;
    const value = findYamlPair(main.contents, path)?.value;
    if (!YAML.isMap(value) || value.items.length === 0) return false;
    return value.items.every(({ key }) => isGone([...path, String(key)]));
  };
  const topmost = places.map((path) => {
    const length = path.findIndex((_, index) => isGone(path.slice(0, index + 1)));
    return path.slice(0, length + 1);
  });
  return keepLastByKey(topmost, (path) => JSON.stringify(path));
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
function mergeDocuments(documents: readonly NewDocument[]): readonly NewDocument[] {
  const found = new Map<string, NewDocument>();
  for (const document of documents) {
    const key = getDocumentKey(document.kind, document.name);
    found.set(key, { ...document, content: { ...found.get(key)?.content, ...document.content } });
  }
  return [...found.values()];
}

/** These sections contain the fields that a conversion moves, and may keep their other fields. */
const movedFieldParentPaths: readonly FieldPath[] = [
  ...new Set(
    convertibleSubsystems.flatMap(({ fieldPaths }) => fieldPaths.map((place) => place.replace(/\.?[^.]*$/, ''))),
  ),
]
  .flatMap((place) => place.split('.').map((_, index, steps) => steps.slice(0, index + 1)))
  .concat([[]]);

/** Returns the reason that a file's lines cannot be moved, or null if they can. */
export function findRewriteBlocker(text: string): string | null {
  if (text.includes('\r\n') && /(?<!\r)\n/.test(text)) return 'the file has mixed line endings';
  const main = [...YAML.parseAllDocuments(text, verbatimYamlOptions)].filter(isMainDocument);
  if (main.length > 1) return 'the file has two main documents';
  const [contents] = main.map((parsedDocument) => parsedDocument.contents);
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
  const shared = movedFieldParentPaths.find((path) => {
    const section = path.length === 0 ? contents : findYamlPair(contents, path)?.value;
    if (!YAML.isMap(section)) return YAML.isAlias(section);
    return section.items.some(isMergeKey) || aliased.has(section.anchor ?? '');
  });
  return shared
    ? `${shared.join('.') || 'the file'} shares its fields through a YAML alias: write them out first`
    : null;
}

interface ConversionEdits {
  readonly edits: readonly TextEdit[];
  readonly added: readonly string[];
}

/** Returns the comments that were removed but appear in no new document, keyed by the document they belong to. */
function collectOrphanedComments(
  text: string,
  main: YAML.Document,
  moves: FileConversionPlan['moves'],
  removals: readonly TextEdit[],
  written: string,
): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const linesIn = (text: string) =>
    findYamlComments(text).map(({ start, end }) => ({ start, line: text.slice(start, end).trimEnd() }));
  const moved = linesIn(written).map(({ line }) => line);
  const isRemoved = (at: number): boolean => removals.some(({ start, end }) => at >= start && at < end);
  let rest = linesIn(text).filter(({ start, line }) => line !== '#' && isRemoved(start));
  const keep = (parts: readonly TextEdit[], document: NewDocument | undefined): void => {
    const key = getDocumentKey(document?.kind, document?.name);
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
    const own = places.flatMap((place) => findYamlPair(main.contents, parseFieldPath(place)) ?? []);
    keep(
      own.map((pair) => buildLineRemoval(text, pair)),
      documents[0] ?? first,
    );
  }
  // The comments of the surrounding sections go to the first new document.
  keep(removals, first);
  return found;
}

function buildConversionEdits(text: string, { moves }: FileConversionPlan): ConversionEdits {
  const documents = [...YAML.parseAllDocuments(text, verbatimYamlOptions)] as YAML.Document.Parsed[];
  const main = documents.find(isMainDocument);
  if (!main) return { edits: [], added: [] };
  const style = detectYamlStyle(text);
  const paths = findPathsToRemove(
    main,
    moves.flatMap(({ places }) => places.map(parseFieldPath)),
  );
  const removed = paths.flatMap((path) => findYamlPair(main.contents, path) ?? []);
  const removals = paths.flatMap((path) => buildFieldRemoval(text, main.contents, path, removed));
  const edits = [...removals, ...inlineOrphanedAliases(main, removals)];
  const old = cloneWithoutAliases(main.contents, main);
  const newDocuments = mergeDocuments(moves.flatMap((move) => move.documents));
  const written = newDocuments.map((document) => formatFields(document, old, style)).join('');
  const lost = collectOrphanedComments(text, main, moves, removals, written);
  const added: string[] = [];
  for (const document of newDocuments) {
    const key = getDocumentKey(document.kind, document.name);
    const comments = lost.get(key) ?? '';
    const existing = documents.find(
      ({ contents }) =>
        YAML.isMap(contents) &&
        contents.has('kind') &&
        getDocumentKey(contents.get('kind'), contents.get('name')) === key,
    );
    if (existing?.contents) {
      const at = findLineEnd(text, findValueEnd(existing.contents) - 1);
      const gap = text[at - 1] === '\n' ? '' : '\n';
      edits.push({
        start: at,
        end: at,
        text: gap + comments + formatFields(document, old, style),
      });
    } else added.push(comments + formatNewDocument(document, old, style));
  }
  return { edits, added };
}

/** Returns the new documents for a file that the user has to change by hand. */
export function formatNewDocuments(text: string, { moves }: FileConversionPlan): string {
  const main = [...YAML.parseAllDocuments(text, verbatimYamlOptions)].find(isMainDocument);
  const documents = mergeDocuments(moves.flatMap((move) => move.documents));
  const old = main && cloneWithoutAliases(main.contents, main);
  return documents.map((document) => formatNewDocument(document, old, detectYamlStyle(text))).join('---\n');
}

/** Returns true if only comments and separators are left of the main document. */
const hasOnlyComments = (text: string): boolean =>
  text.split('\n').every((line) => /^\s*(?:#.*|---.*|\.\.\.)?\s*$/.test(line));

/** Moves the fields that the plan names into separate documents. Everything else is preserved byte for byte. */
export function moveFieldsToDocuments(original: string, plan: FileConversionPlan): string {
  if (plan.moves.length === 0) return original;
  const hasReturns = original.includes('\r\n');
  const text = hasReturns ? original.replaceAll('\r\n', '\n') : original;
  const { edits, added } = buildConversionEdits(text, plan);
  const remaining = applyTextEdits(text, edits).text;
  const isNew = hasOnlyComments(remaining);
  const start = remaining === '' || remaining.endsWith('\n') ? remaining : `${remaining}\n`;
  const result = isNew
    ? `${start.replace(/^---[ \t]*\n?/gm, '')}${added.join('---\n')}`
    : [start, ...added].join('---\n');
  return hasReturns ? result.replaceAll('\n', '\r\n') : result;
}
