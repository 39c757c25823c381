import { keepLineBreaks, scanTemplate, withoutTemplateTags } from '../forms/fill-template.ts';

export interface TemplatePaths {
  /** The legacy field paths or document kinds that it may set. An empty string means everything. */
  readonly places: readonly string[];
  /** Those that it may delete. */
  readonly deleted: readonly string[];
}

/** Holds a template without its loops and without the conditions that do not hold for all its machines. */
interface StrippedTemplate extends TemplatePaths {
  /** The line numbers are the same as in the template. */
  readonly text: string;
}

const fieldNamePattern = /^["']?([\w./-]+)["']?\s*:(?:\s|$)/;

/** A list item counts as half a level deeper, because it may have the same indentation as its key. */
const getIndentDepth = (line: string): number => line.search(/\S/) + (/^\s*-/.test(line) ? 0.5 : 0);

const isBlankOrComment = (line: string): boolean => /^\s*(?:#|$)/.test(line);

/** Strips the template's statements and finds its conditional lines. Returns null if it includes other files. */
function withoutStatements(
  template: string,
  certain: readonly boolean[],
): { lines: readonly string[]; inside: ReadonlySet<number> } | null {
  const segments = scanTemplate(template, new Map());
  if (!segments) return null;
  const conditional = new Set<number>();
  let text = '';
  for (const [at, segment] of segments.entries()) {
    const applies = segment.applies || (certain.length === segments.length && certain[at]);
    const first = text.split('\n').length - 1;
    for (const [index, line] of segment.text.split('\n').entries()) {
      if (!applies && line.trim() !== '') conditional.add(first + index);
    }
    text += segment.text + keepLineBreaks(segment.tag);
  }
  return { lines: text.split(/\r?\n/), inside: conditional };
}

/** Returns the kind of each line's document, which is undefined for the main document. */
const getKindsByLine = (lines: readonly string[]): readonly (string | undefined)[] =>
  lines
    .join('\n')
    .split(/\n(?=---)/)
    .flatMap((document) => {
      const kind = /^kind:\s*["']?(\w+)/m.exec(document)?.[1];
      return document.split('\n').map(() => kind);
    });

/** Blanks the keys of conditional sections that have lost all their lines. */
function withoutEmptySections(lines: readonly string[], conditional: ReadonlySet<number>): readonly string[] {
  const kept = [...lines];
  let below = 0;
  for (const [index, line] of [...lines.entries()].toReversed()) {
    if (isBlankOrComment(line)) continue;
    if (conditional.has(index) && !line.startsWith('---') && below <= getIndentDepth(line)) kept[index] = '';
    else below = line.startsWith('---') ? 0 : getIndentDepth(line);
  }
  return kept;
}

/** Returns each line's enclosing field names followed by its own. A level without a name is undefined. */
function getFieldPathsByLine(lines: readonly string[]): readonly (readonly (string | undefined)[])[] {
  let above: { readonly depth: number; readonly name: string | undefined }[] = [];
  return lines.map((line) => {
    if (isBlankOrComment(line)) return [];
    const depth = getIndentDepth(line);
    above = [
      ...above.filter((parent) => parent.depth < depth),
      { depth, name: fieldNamePattern.exec(line.trim())?.[1] },
    ];
    return above.map(({ name }) => name);
  });
}

/** Returns true if the line is a template expression that expands to whole fields. */
const isExpressionLine = (line: string): boolean => /^\s*\{\{.*\}\}\s*$/.test(line) && !/\}\}["']?\s*:/.test(line);

const isSectionKey = (line: string): boolean => /^[^:]*:\s*(?:#.*)?$/.test(line);

/** Collects the paths of the lines at these indexes. */
function collectPaths(lines: readonly string[], indexes: readonly number[]): TemplatePaths {
  const paths = getFieldPathsByLine(lines);
  const kinds = getKindsByLine(lines);
  const { places = [], deleted = [] } = Object.groupBy(indexes, (index) =>
    /^\s*\$+patch:\s*["']?delete\b/.test(lines[index] ?? '') ? 'deleted' : 'places',
  );
  const toPaths = (some: readonly number[]) => [
    ...new Set(some.map((index) => kinds[index] ?? (paths[index] ?? []).filter(Boolean).join('.'))),
  ];
  return { places: toPaths(places), deleted: toPaths(deleted) };
}

/** Derives from the indentation what a template that cannot be parsed sets in any of its branches. */
export function listTemplatePaths(template: string): TemplatePaths {
  const lines = withoutTemplateTags(template).split(/\r?\n/);
  const written = [...lines.entries()].filter(([, line]) => !isBlankOrComment(line));
  const leaves = written.filter(([, line], at) => {
    const [, next = ''] = written[at + 1] ?? [];
    const hasChildren = isSectionKey(line) && !next.startsWith('---') && getIndentDepth(next) > getIndentDepth(line);
    return !line.startsWith('---') && !hasChildren;
  });
  return collectPaths(
    lines,
    leaves.map(([index]) => index),
  );
}

/**
 * Removes a template's conditional lines and records their field paths, which are derived from the indentation. Even a
 * branch that no machine takes is recorded, so that the user is never advised to remove its setting.
 * @param certain - for each segment of the template, whether it applies to all of the template's machines
 */
export function withoutConditions(template: string, certain: readonly boolean[] = []): StrippedTemplate {
  const read = withoutStatements(template, certain);
  if (!read) return { text: '', places: [''], deleted: [] };
  const removed: number[] = [];
  const paths = getFieldPathsByLine(read.lines);
  const kinds = getKindsByLine(read.lines);
  const kept = read.lines.map((line, index) => {
    if (line.startsWith('---') || !(read.inside.has(index) || isExpressionLine(line))) return line;
    if (isBlankOrComment(line)) return '';
    // A section's key is kept, because lines outside the conditional block may belong to it.
    if (kinds[index] === undefined && !paths[index]?.includes(undefined) && isSectionKey(line)) return line;
    removed.push(index);
    return '';
  });
  return { text: withoutEmptySections(kept, read.inside).join('\n'), ...collectPaths(read.lines, removed) };
}
