import * as YAML from 'yaml';
import { type FieldPath, fieldPath } from '../../domain/convert/old-form.ts';
import type { FilePlan } from '../../domain/convert/plan.ts';
import { subsystems } from '../../domain/convert/rules.ts';
import type { NewDocument } from '../../domain/convert/subsystem.ts';
import { asWritten, documentFieldsText, documentText, pairAt, type YamlStyle } from './new-documents.ts';
import { applyEdits, commentsOf, type TextEdit } from './secret-placeholders.ts';

const startOfLine = (text: string, at: number): number => text.lastIndexOf('\n', at - 1) + 1;
const endOfLine = (text: string, at: number): number => {
  const end = text.indexOf('\n', at);
  return end === -1 ? text.length : end + 1;
};

const isMain = ({ contents }: YAML.Document): boolean => YAML.isMap(contents) && !contents.has('kind');

const indentOf = (line: string): number => line.length - line.trimStart().length;

const rangeOf = (node: unknown): YAML.Range | null | undefined =>
  YAML.isNode(node) ? node.range : undefined;

/** The lines of a field: with the comment above it, and with comments in it. */
function linesOf(text: string, { key, value }: YAML.Pair): TextEdit {
  const [from = 0, keyEnd = 0] = rangeOf(key) ?? [];
  const [, valueEnd = keyEnd] = rangeOf(value) ?? [];
  let start = startOfLine(text, from);
  let end = endOfLine(text, Math.max(keyEnd, valueEnd) - 1);
  const indent = from - start;
  const isComment = (line: string): boolean => line.trimStart().startsWith('#');
  while (start > 0) {
    const above = startOfLine(text, start - 1);
    const line = text.slice(above, start);
    if (!isComment(line) || indentOf(line) !== indent) break;
    start = above;
  }
  while (end < text.length) {
    const next = endOfLine(text, end);
    const line = text.slice(end, next);
    if (!isComment(line) || indentOf(line) <= indent) break;
    end = next;
  }
  return { start, end, text: '' };
}

/** The fields that go, and those around them that would be left empty. */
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

/** How the main document is indented; as Talos does if it does not say. */
function styleOf(text: string): YamlStyle {
  const indent = /^\S+:[^\n]*\n(?:[ \t]*(?:#[^\n]*)?\r?\n)*( +)\S/m.exec(text)?.[1]?.length ?? 4;
  const list = /^( *)[^\s#-][^\n]*:[ \t]*\r?\n( *)- /m.exec(text);
  return {
    indent: Math.min(Math.max(indent, 2), 8),
    indentSeq: !list || list[1] !== list[2],
    flowCollectionPadding: /: *[[{] \S/.test(text),
  };
}

const keyOf = (kind: unknown, name: unknown): string => `${String(kind)} ${String(name ?? '')}`;

/** Documents of one kind and name become one. */
function joined(documents: readonly NewDocument[]): readonly NewDocument[] {
  const found = new Map<string, NewDocument>();
  for (const one of documents) {
    const key = keyOf(one.kind, one.name);
    found.set(key, { ...one, content: { ...found.get(key)?.content, ...one.content } });
  }
  return [...found.values()];
}

/** The sections that may lose only some of their fields. */
const sections: readonly FieldPath[] = [
  ...new Set(subsystems.flatMap(({ takes }) => takes.map((place) => place.replace(/\.?[^.]*$/, '')))),
]
  .flatMap((place) => place.split('.').map((_, index, steps) => steps.slice(0, index + 1)))
  .concat([[]]);

/** Why the lines of a file cannot be moved; null if they can. */
export function whyFixed(text: string): string | null {
  if (text.includes('\r\n') && /(?<!\r)\n/.test(text)) return 'the file has two kinds of line ends';
  const main = [...YAML.parseAllDocuments(text, asWritten)].filter(isMain);
  if (main.length > 1) return 'the file has two main documents';
  const [contents] = main.map((one) => one.contents);
  if (!contents) return null;
  const found: string[] = [];
  YAML.visit(contents, (_, node) => {
    if (YAML.isAlias(node)) found.push('the file uses YAML aliases, which cannot refer to another document');
    // That is how YAML reads such an expression, and it would be written in another way.
    if (YAML.isPair(node) && YAML.isCollection(node.key)) found.push('the file has {{ … }} without quotes');
  });
  if (found[0] !== undefined) return found[0];
  const isFlat = sections.some((path) => {
    const section = path.length === 0 ? contents : pairAt(contents, path)?.value;
    // With one field, it goes as a whole.
    return YAML.isMap(section) && section.flow === true && section.items.length > (path.length === 0 ? 0 : 1);
  });
  return isFlat ? 'the file is written in one line, or as JSON' : null;
}

interface Parts {
  readonly edits: readonly TextEdit[];
  /** New documents, as texts. */
  readonly added: readonly string[];
}

/** Comments that no new document has, as lines, by the document that they belong to. @param gone - all that leaves the main document */
function lostComments(
  text: string,
  main: YAML.Document,
  moves: FilePlan['moves'],
  gone: readonly YAML.Pair[],
  written: string,
): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const linesIn = (one: string) =>
    commentsOf(one).map(({ start, end }) => ({ start, line: one.slice(start, end).trimEnd() }));
  const moved = linesIn(written).map(({ line }) => line);
  let rest = linesIn(text).filter(({ line }) => line !== '#');
  const keep = (pairs: readonly YAML.Pair[], one: NewDocument | undefined): void => {
    const key = keyOf(one?.kind, one?.name);
    const parts = pairs.map((pair) => linesOf(text, pair));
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
    keep(own, documents[0] ?? first);
  }
  // Those of the sections around them.
  keep(gone, first);
  return found;
}

function partsFor(text: string, { moves }: FilePlan): Parts {
  const documents = [...YAML.parseAllDocuments(text, asWritten)] as YAML.Document.Parsed[];
  const main = documents.find(isMain);
  if (!main) return { edits: [], added: [] };
  const style = styleOf(text);
  const paths = goneFrom(
    main,
    moves.flatMap(({ places }) => places.map(fieldPath)),
  );
  const gone = paths.flatMap((path) => pairAt(main.contents, path) ?? []);
  const edits = gone.map((pair): TextEdit => linesOf(text, pair));
  const made = joined(moves.flatMap((move) => move.documents));
  const written = made.map((one) => documentFieldsText(one, main.contents, style)).join('');
  const lost = lostComments(text, main, moves, gone, written);
  const added: string[] = [];
  for (const one of made) {
    const key = keyOf(one.kind, one.name);
    const comments = lost.get(key) ?? '';
    const there = documents.find(
      ({ contents }) =>
        YAML.isMap(contents) &&
        contents.has('kind') &&
        keyOf(contents.get('kind'), contents.get('name')) === key,
    );
    if (there?.contents) {
      const at = endOfLine(text, there.contents.range[1] - 1);
      const gap = text[at - 1] === '\n' ? '' : '\n';
      edits.push({
        start: at,
        end: at,
        text: gap + comments + documentFieldsText(one, main.contents, style),
      });
    } else added.push(comments + documentText(one, main.contents, style));
  }
  return { edits, added };
}

/** The new documents of a file that is changed by hand. */
export function addedText(text: string, { moves }: FilePlan): string {
  const main = [...YAML.parseAllDocuments(text, asWritten)].find(isMain);
  const documents = joined(moves.flatMap((move) => move.documents));
  return documents.map((one) => documentText(one, main?.contents, styleOf(text))).join('---\n');
}

/** Whether nothing but comments and separators is left of the main document. */
const isEmptyText = (text: string): boolean =>
  text.split('\n').every((line) => /^\s*(?:#.*|---.*|\.\.\.)?\s*$/.test(line));

/** The text of a file with these subsystems in the new form. All else stays as it is, byte by byte. */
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
