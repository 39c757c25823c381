/** One row of a talosctl table, by column name; a column that the table does not have is undefined. */
export type Row = Readonly<Record<string, string | undefined>>;

/** As 1.15 and newer write characters that cannot be printed: below 256 with two digits, bytes that are no UTF-8 as well. */
const escapes = /\\x([0-9a-f]{2})|\\u([0-9a-f]{4})|\\U(00(?:0[0-9a-f]|10)[0-9a-f]{4})/g;
/** What Go prints as it is (unicode.IsPrint). */
const printable = /[\p{L}\p{M}\p{N}\p{P}\p{S} ]/u;
const firstNoAscii = 0x80;

/**
 * A cell as the node sent it. From 1.15 on talosctl escapes cells in any case, also with `asSent`. A backslash of the
 * text itself is not marked, so that an escape for a character that can be printed is text.
 */
export function unescapedCell(cell: string): string {
  if (!cell.includes('\\')) return cell;
  return cell.replace(escapes, (printed, byte?: string, short?: string, long?: string) => {
    const code = Number.parseInt(byte ?? short ?? long ?? '', 16);
    const character = String.fromCodePoint(code);
    if (!printable.test(character)) return character;
    return byte !== undefined && code >= firstNoAscii ? '\ufffd' : printed;
  });
}

/** Of a message of several lines, older ones print the others as lines of their own, which are passed over. */
export const firstLineOf = (cell: string): string => unescapedCell(cell).split('\n', 1).join();

interface Column {
  readonly name: string;
  readonly start: number;
}

/** Column names may hold one space (RAFT INDEX); columns are at least three spaces apart, in every version. */
function readHeader(line: string): readonly Column[] {
  return [...line.matchAll(/\S+(?: \S+)*/g)].map((match) => ({ name: match[0], start: match.index }));
}

/**
 * Reads a table that talosctl printed with Go's tabwriter: cells begin below their column's name. Cells are
 * counted in code points, as tabwriter does. Lines before the header (warnings) are skipped. The rest of a
 * message that holds a line break comes out as a row that makes no sense: who reads the rows passes it over.
 *
 * @param firstColumns - names that the header must begin with, any of them first (NODE is missing in some
 * single-node answers).
 * @returns null when no header stands there: talosctl printed something else, or nothing.
 */
export function readTable(text: string, firstColumns: readonly string[]): readonly Row[] | null {
  const lines = text.split('\n');
  const headerAt = lines.findIndex((line) => firstColumns.some((name) => line.startsWith(`${name} `) || line === name));
  if (headerAt === -1) return null;
  const header = readHeader(lines[headerAt] ?? '');
  let columns = header;
  return lines
    .slice(headerAt + 1)
    .filter((line) => line.trim() !== '')
    .map((line) => {
      columns = [header, columns].find((one) => isBelow(line, one)) ?? setAnew(line, header);
      return readRow(line, columns);
    });
}

/** No two columns of talosctl are closer than that. */
const gap = 2;

/** True where every cell of the line begins below its heading. */
function isBelow(line: string, [, ...others]: readonly Column[]): boolean {
  const cell = cellsOf(line);
  return others.every(({ start }) => cell(start - gap, start).trim() === '');
}

/** Behind a message with a line break tabwriter sets its columns again, by what stands in them from there on. */
function setAnew(line: string, header: readonly Column[]): readonly Column[] {
  const cells = [...line.matchAll(/\S+(?: {1,2}\S+)*/g)].slice(0, header.length);
  if (cells.length < header.length) return header;
  const starts = cells.map(({ index }) => [...line.slice(0, index)].length);
  return header.map((column, index) => ({ ...column, start: starts[index] ?? column.start }));
}

function readRow(line: string, columns: readonly Column[]): Row {
  const cell = cellsOf(line);
  return Object.fromEntries(
    columns.map((column, index) => [column.name, unescapedCell(cell(column.start, columns[index + 1]?.start).trim())]),
  );
}

/** Slices by code points. Most lines have one code unit for each, and need not be taken apart. */
function cellsOf(line: string): (start: number, end: number | undefined) => string {
  if (!/[\ud800-\udfff]/.test(line)) return (start, end) => line.slice(start, end);
  const characters = Array.from(line);
  return (start, end) => characters.slice(start, end).join('');
}

/** The same with the cells in their order, for a table whose columns are not known: two may have the same name. */
export function readCells(
  text: string,
  firstColumns: readonly string[],
): { readonly columns: readonly string[]; readonly rows: readonly (readonly string[])[] } | null {
  const lines = text.split('\n');
  const headerAt = lines.findIndex((line) => firstColumns.some((name) => line.startsWith(`${name} `)));
  if (headerAt === -1) return null;
  const columns = readHeader(lines[headerAt] ?? '');
  const rows = lines
    .slice(headerAt + 1)
    .filter((line) => line.trim() !== '')
    .map((line) => {
      const cell = cellsOf(line);
      return columns.map(({ start }, at) => unescapedCell(cell(start, columns[at + 1]?.start).trim()));
    });
  return { columns: columns.map(({ name }) => name), rows };
}

const unitMs: Readonly<Record<string, number>> = {
  h: 3_600_000,
  m: 60_000,
  s: 1000,
  ms: 1,
  µs: 0.001,
  us: 0.001,
  ns: 0.000_001,
};

/** A duration as Go prints it ("51h59m46s", "1.5s"), in ms; null for any other text. */
export function readDuration(text: string): number | null {
  if (text === '0' || text === '0s') return 0;
  if (!/^(\d+(\.\d+)?(h|m|s|ms|µs|us|ns))+$/.test(text)) return null;
  let total = 0;
  for (const [, amount = '', unit = ''] of text.matchAll(/(\d+(?:\.\d+)?)(h|ms|m|µs|us|ns|s)/g)) {
    total += Number(amount) * (unitMs[unit] ?? 0);
  }
  return total;
}
