/** Holds a row's cells by column name. A column that the table lacks is undefined. */
export type TalosctlRow = Readonly<Record<string, string | undefined>>;

/** talosctl 1.15 and newer escape unprintable characters. Codes below 256 and invalid UTF-8 get two digits. */
const escapePattern = /\\x([0-9a-f]{2})|\\u([0-9a-f]{4})|\\U(00(?:0[0-9a-f]|10)[0-9a-f]{4})/g;
/** Go prints these characters unescaped (unicode.IsPrint). */
const printablePattern = /[\p{L}\p{M}\p{N}\p{P}\p{S} ]/u;
const firstNonAsciiCode = 0x80;

/**
 * Restores a cell as the node sent it. From 1.15 on, talosctl escapes cells even with `rawOutputEnvironment`. It never
 * escapes backslashes or printable characters, so an apparent escape of a printable character is kept as text.
 */
export function unescapeCell(cell: string): string {
  if (!cell.includes('\\')) return cell;
  return cell.replace(escapePattern, (printed, byte?: string, short?: string, long?: string) => {
    const code = Number.parseInt(byte ?? short ?? long ?? '', 16);
    const character = String.fromCodePoint(code);
    if (!printablePattern.test(character)) return character;
    return byte !== undefined && code >= firstNonAsciiCode ? '\ufffd' : printed;
  });
}

/** Keeps only the first line, to match older talosctl versions, whose further lines are printed apart and skipped. */
export const getFirstCellLine = (cell: string): string => unescapeCell(cell).split('\n', 1).join();

/** talosctl's tabwriter puts this many spaces after the widest cell of a column, even if all its cells are empty. */
const padding = 3;

/** Has one code unit for each code point of a line, because that is how tabwriter measures. */
const toShape = (line: string): string => line.replace(/[\u{10000}-\u{10ffff}]/gu, '?');

const isAligned = (shape: string, starts: readonly number[]): boolean =>
  starts.every((start) => start === 0 || shape.slice(start - 2, start).trim() === '');

const hasWordAtEach = (shape: string, starts: readonly number[]): boolean =>
  starts.every((start) => start === 0 || /^ [^ ]/.test(shape.slice(start - 1, start + 1)));

/** A row that was padded with the header has every cell right below its heading. */
const fitsHeader = (shape: string, starts: readonly number[]): boolean =>
  shape.length >= (starts.at(-1) ?? 0) &&
  isAligned(shape, starts) &&
  starts.every(
    (start, at) => shape[start] !== ' ' || (at + 1 < starts.length && shape.slice(start, starts[at + 1]).trim() === ''),
  );

/** Where text begins and ends in a column. */
type Extent = readonly [start: number, end: number];

/** Padding at either end of a line stands for an empty cell. */
const listExtents = (shape: string, count: number): readonly Extent[] =>
  [...shape.matchAll(/[^ ]+(?: {1,2}[^ ]+)*|^(?= {3})|(?<= {3})$/g)]
    .slice(0, count)
    .map(({ 0: text, index }) => [index, index + text.length]);

/** Returns null if the cells overlap, so that the rows cannot have been padded together. */
function mergeExtents(all: readonly Extent[]): readonly Extent[] | null {
  const merged = [...new Map(all.toSorted((a, b) => a[0] - b[0] || a[1] - b[1]))];
  return merged.every(([, end], at) => end + padding <= (merged[at + 1]?.[0] ?? Infinity)) ? merged : null;
}

/** Returns null unless the gaps have room for exactly the columns without text. */
function findColumnStarts(extents: readonly Extent[], count: number): readonly number[] | null {
  if (extents.length === count) return extents.map(([start]) => start);
  const starts = extents.flatMap(([start, end], at) => {
    const length = Math.floor(((extents[at + 1]?.[0] ?? end) - end) / padding) - 1;
    return [start, ...Array.from({ length }, (_, index) => end + padding * (index + 1))];
  });
  return starts.length === count ? starts : null;
}

/**
 * Finds the rows from `first` on that were padded together, but apart from the header. talosctl 1.14 does that for a
 * node that responds late, and every version does after a message with a line break.
 */
function findBlock(shapes: readonly string[], first: number, count: number) {
  let block: { readonly end: number; readonly starts: readonly number[] | null } = { end: first + 1, starts: null };
  let extents: readonly Extent[] | null = [];
  for (let at = first; at < shapes.length; at += 1) {
    extents = mergeExtents([...extents, ...listExtents(shapes[at] ?? '', count)]);
    if (!extents || extents.length > count) break;
    const starts = findColumnStarts(extents, count);
    if (starts || !block.starts) block = { end: at + 1, starts };
  }
  return block;
}

function splitRow(line: string, shape: string, starts: readonly number[]): readonly string[] {
  const characters = line === shape ? null : Array.from(line);
  return starts.map((start, at) =>
    unescapeCell((characters?.slice(start, starts[at + 1]).join('') ?? line.slice(start, starts[at + 1])).trim()),
  );
}

/**
 * Parses a table printed by Go's tabwriter, whose header starts with one of `firstColumns` (some single-node output
 * lacks NODE). Returns null if there is no header. Warnings before it are skipped.
 * A row that cannot be read has its first word, and the rest as one cell. Callers must skip the rows that the further
 * lines of a message make.
 */
export function parseTableCells(
  text: string,
  firstColumns: readonly string[],
): { readonly columns: readonly string[]; readonly rows: readonly (readonly string[])[] } | null {
  const all = text.split(/\r?\n/);
  const headerAt = all.findIndex((line) => firstColumns.some((name) => line.startsWith(`${name} `) || line === name));
  if (headerAt === -1) return null;
  // A heading may contain single spaces, as in RAFT INDEX.
  const headings = [...(all[headerAt] ?? '').matchAll(/\S+(?: \S+)*/g)];
  const header = headings.map(({ index }) => index);
  const lines = all.slice(headerAt + 1).filter((line) => line.trim() !== '');
  const shapes = lines.map(toShape);
  let block: ReturnType<typeof findBlock> = { end: 0, starts: null };
  const rows = lines.map((line, at) => {
    const shape = shapes[at] ?? '';
    if (fitsHeader(shape, header)) return splitRow(line, shape, header);
    if (at >= block.end) block = findBlock(shapes, at, header.length);
    return splitRow(
      line,
      shape,
      block.starts ??
        (isAligned(shape, header) || hasWordAtEach(shape, header) ? header : [0, `${shape} `.indexOf(' ')]),
    );
  });
  return { columns: headings.map(([name]) => name), rows };
}

/** The same by column name, for a table in which no two columns have the same. */
export function parseTalosctlTable(text: string, firstColumns: readonly string[]): readonly TalosctlRow[] | null {
  const table = parseTableCells(text, firstColumns);
  return table?.rows.map((cells) => Object.fromEntries(table.columns.map((name, at) => [name, cells[at]]))) ?? null;
}
