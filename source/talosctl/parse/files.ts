import type { DiskUsageTree, FileEntry, FileKind, FolderListing } from '../../domain/tabs/files.ts';
import { sanitizeLine, sanitizeText } from '../../text/sanitize.ts';
import { groupByNode, type OutputParser, type ParsedOutput } from '../parsers.ts';
import { unescapeCell } from './table.ts';

/**
 * This file parses `list -l PATH` and `usage PATH` (cmd/talosctl/cmd/talos/{list,diskusage}.go). Names are printed raw,
 * even with spaces or line breaks, so a row is recognised by the columns before its name. `list` always has UID and
 * GID, and LABEL in newer versions. `usage` has NODE, except for a single node with talosctl 1.14 or newer.
 */

/** The letters are those that Go's `FileMode.String` writes first. */
const fileKindsByModeLetter: Readonly<Record<string, FileKind>> = {
  '-': 'file',
  d: 'folder',
  L: 'link',
  D: 'device',
  p: 'pipe',
  S: 'socket',
};

/** A leading setuid, setgid or sticky flag still means a regular file. */
const getFileKind = (mode: string): FileKind =>
  fileKindsByModeLetter[mode[0] ?? ''] ?? (/^[ugt]/.test(mode) ? 'file' : 'other');

const monthNames = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** talosctl prints local time: "Dec 18 01:33:30" for the last half year, and "Dec 18 2025 01:33" for other dates. */
function parseModifiedTime(text: string, now: number): number | null {
  const [, name = '', day, , year, time = ''] = /^(\w{3}) +(\d+) ((\d{4}) )?([\d:]+)$/.exec(text) ?? [];
  const month = monthNames.indexOf(name);
  if (month === -1) return null;
  const [hours = 0, minutes = 0, seconds = 0] = time.split(':').map(Number);
  const inYear = (fullYear: number): number =>
    new Date(fullYear, month, Number(day), hours, minutes, seconds).getTime();
  if (year !== undefined) return inYear(Number(year));
  const today = new Date(now);
  // A date without a year is within half a year of now, so a December date read in January is from last year.
  const months = today.getMonth() - month;
  return inYear(today.getFullYear() + (months > 6 ? 1 : months < -6 ? -1 : 0));
}

/** Returns a name that fits on one line, and whether it is the exact name. */
function parseFileName(raw: string): Pick<FileEntry, 'name' | 'isWhole'> {
  const isWhole = raw !== '' && !raw.includes('\n') && !raw.includes('\ufffd') && sanitizeText(raw) === raw;
  return isWhole ? { name: raw, isWhole } : { name: sanitizeLine(raw), isWhole };
}

interface NodeRow<T> {
  readonly node: string | null;
  readonly value: T;
}

/** A line that is not a row continues the previous row's name, which contains a line break. */
function parseMultilineRows<T>(
  lines: readonly string[],
  read: (line: string) => NodeRow<T> | null,
  appendLine: (value: T, rest: string) => T,
): readonly NodeRow<T>[] {
  const nodeRows: NodeRow<T>[] = [];
  for (const line of lines) {
    const nodeRow = read(line);
    const before = nodeRows.at(-1);
    if (nodeRow) nodeRows.push(nodeRow);
    else if (before) nodeRows[nodeRows.length - 1] = { ...before, value: appendLine(before.value, line) };
  }
  return nodeRows;
}

/** Returns the lines from the header on, or null if there is no header or the last line is cut off. */
function findTableLines(stdout: string, header: RegExp): readonly string[] | null {
  if (!stdout.endsWith('\n')) return null;
  const lines = stdout.slice(0, -1).split('\n');
  const at = lines.findIndex((line) => header.test(line));
  return at === -1 ? null : lines.slice(at);
}

function groupRowsByNode<T, V>(
  nodeRows: readonly NodeRow<T>[] | null,
  [stdout, requested, answered]: Parameters<OutputParser<V>>,
  combine: (rows: readonly T[], mayLack: boolean) => V,
): ParsedOutput<V> {
  const sorted = groupByNode(nodeRows ?? [], requested);
  const values = [...sorted.byNode].map(([node, rows]) => [node, combine(rows, !answered(node))] as const);
  const garbage = sorted.garbage || (nodeRows === null && stdout.trim() !== '');
  return { values: new Map(values), unreadable: new Map(), unnamed: sorted.unnamed, garbage };
}

const entryRowPattern =
  /^(\S+) +([A-Za-z?-]+[r-][w-][x-][r-][w-][x-][r-][w-][x-]) +(\d+) +(\d+) +(-?\d+) +(\w{3} [ \d]\d (?:\d\d:\d\d:\d\d|\d{4} \d\d:\d\d)) {3}(.*)$/;

/** The label and name align with their headings, except after a name with a line break. */
function parseLabelAndName(line: string, rest: string, header: string): readonly [string, string] {
  const labelAt = header.indexOf('LABEL');
  const nameAt = header.lastIndexOf('NAME');
  if (/^ {3}$/.test(line.slice(nameAt - 3, nameAt))) {
    return [labelAt === -1 ? '' : line.slice(labelAt, nameAt), line.slice(nameAt)];
  }
  const [, label = '', name = rest] = (labelAt !== -1 && /^(\S+:\S+) {3}(.*)$/.exec(rest)) || [];
  return [label, name.trimStart()];
}

function parseEntryRow(line: string, header: string, now: number): NodeRow<FileEntry> | null {
  const match = entryRowPattern.exec(line);
  if (!match) return null;
  const [, node = '', mode = '', userId, groupId, bytes, moment = '', rest = ''] = match;
  const [label, display] = parseLabelAndName(line, rest, header);
  const kind = getFileKind(mode);
  const whole = unescapeCell(display);
  const [raw = '', ...targets] = kind === 'link' ? whole.split(' -> ') : [whole];
  const value: FileEntry = {
    ...parseFileName(raw),
    kind,
    mode,
    userId: Number(userId),
    groupId: Number(groupId),
    bytes: Math.max(0, Number(bytes)),
    modifiedAt: parseModifiedTime(moment, now),
    label: sanitizeLine(label) || null,
    target: kind === 'link' ? sanitizeLine(targets.join(' -> ')) : null,
  };
  return { node, value };
}

/** Parses `list -l PATH`. For a folder, the first row is the folder itself, named ".". */
export const parseFolderListing: OutputParser<FolderListing> = (...args) => {
  const [stdout, , , now] = args;
  const [header = '', ...lines] = findTableLines(stdout, /^NODE +MODE .*NAME$/) ?? [];
  const nodeRows = parseMultilineRows(
    lines,
    (line) => parseEntryRow(line, header, now),
    (entry, rest) => ({ ...entry, name: sanitizeLine(`${entry.name} ${rest}`), isWhole: false }),
  );
  return groupRowsByNode(header === '' ? null : nodeRows, args, (entries, mayBeIncomplete) => {
    const isFolder = entries[0]?.name === '.';
    return { isFolder, entries: isFolder ? entries.slice(1) : entries, mayBeIncomplete };
  });
};

/** Parses `usage -d N PATH`, which lists subfolders by relative path, and the folder itself last as ".". */
export const parseDiskUsage: OutputParser<DiskUsageTree> = (...args) => {
  const [header = '', ...lines] = findTableLines(args[0], /^(NODE +)?SIZE +NAME$/) ?? [];
  const row = header.startsWith('NODE') ? /^(\S+) {3,}(\d+) {3,}(.*)$/ : /^()(\d+) {3,}(.*)$/;
  const nodeRows = parseMultilineRows(
    lines,
    (line) => {
      const [, node = '', bytes, name = ''] = row.exec(line) ?? [];
      return bytes === undefined ? null : { node, value: { name: unescapeCell(name), bytes: Number(bytes) } };
    },
    ({ name, bytes }, rest) => ({ name: `${name}\n${rest}`, bytes }),
  );
  return groupRowsByNode(header === '' ? null : nodeRows, args, (rows, mayBeIncomplete) => ({
    folders: rows.map(({ name, bytes }) => ({ name: parseFileName(name).name, bytes })),
    mayBeIncomplete,
  }));
};
