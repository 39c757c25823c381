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

interface Column {
  readonly name: string;
  readonly start: number;
}

/** Column names may contain single spaces (RAFT INDEX). In every version, columns are at least three spaces apart. */
function parseHeader(line: string): readonly Column[] {
  return [...line.matchAll(/\S+(?: \S+)*/g)].map((match) => ({ name: match[0], start: match.index }));
}

/**
 * Parses a table printed by Go's tabwriter, whose cells start below their headings and are measured in code points.
 * Warnings before the header are skipped. The rest of a multi-line message becomes a meaningless row that callers must
 * skip.
 * The header must start with one of `firstColumns` (some single-node output lacks NODE). Returns null if there is no
 * header.
 */
export function parseTalosctlTable(text: string, firstColumns: readonly string[]): readonly TalosctlRow[] | null {
  const lines = text.split('\n');
  const headerAt = lines.findIndex((line) => firstColumns.some((name) => line.startsWith(`${name} `) || line === name));
  if (headerAt === -1) return null;
  const header = parseHeader(lines[headerAt] ?? '');
  let columns = header;
  return lines
    .slice(headerAt + 1)
    .filter((line) => line.trim() !== '')
    .map((line) => {
      columns = [header, columns].find((one) => isAlignedWithColumns(line, one)) ?? realignColumns(line, header);
      return parseRow(line, columns);
    });
}

/** No two columns of talosctl are closer than this. */
const minColumnGap = 2;

function isAlignedWithColumns(line: string, [, ...others]: readonly Column[]): boolean {
  const cell = createCodePointSlicer(line);
  return others.every(({ start }) => cell(start - minColumnGap, start).trim() === '');
}

/** After a message with a line break, tabwriter recomputes its column widths from the remaining rows. */
function realignColumns(line: string, header: readonly Column[]): readonly Column[] {
  const cells = [...line.matchAll(/\S+(?: {1,2}\S+)*/g)].slice(0, header.length);
  if (cells.length < header.length) return header;
  const starts = cells.map(({ index }) => [...line.slice(0, index)].length);
  return header.map((column, index) => ({ ...column, start: starts[index] ?? column.start }));
}

function parseRow(line: string, columns: readonly Column[]): TalosctlRow {
  const cell = createCodePointSlicer(line);
  return Object.fromEntries(
    columns.map((column, index) => [column.name, unescapeCell(cell(column.start, columns[index + 1]?.start).trim())]),
  );
}

/** Most lines have one code unit per code point, and need not be split into an array. */
function createCodePointSlicer(line: string): (start: number, end: number | undefined) => string {
  if (!/[\ud800-\udfff]/.test(line)) return (start, end) => line.slice(start, end);
  const characters = Array.from(line);
  return (start, end) => characters.slice(start, end).join('');
}

/** Returns the cells in order, for a table with unknown columns, two of which may have the same name. */
export function parseTableCells(
  text: string,
  firstColumns: readonly string[],
): { readonly columns: readonly string[]; readonly rows: readonly (readonly string[])[] } | null {
  const lines = text.split('\n');
  const headerAt = lines.findIndex((line) => firstColumns.some((name) => line.startsWith(`${name} `)));
  if (headerAt === -1) return null;
  const columns = parseHeader(lines[headerAt] ?? '');
  const rows = lines
    .slice(headerAt + 1)
    .filter((line) => line.trim() !== '')
    .map((line) => {
      const cell = createCodePointSlicer(line);
      return columns.map(({ start }, at) => unescapeCell(cell(start, columns[at + 1]?.start).trim()));
    });
  return { columns: columns.map(({ name }) => name), rows };
}
