import { formatClockTime } from '../../domain/base/clock-time.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import {
  extractFolderUsage,
  type FileEntry,
  type FileKind,
  type FolderUsage,
  joinFolderPath,
  mayHoldSecrets,
  resolveTypedPath,
  type SizedEntry,
  sortFileEntries,
} from '../../domain/tabs/files.ts';
import { formatLocalDate, unknownText } from '../format.ts';
import type { DetailLine } from '../sheet.ts';
import type { TabInput } from './tab.ts';

/** Formats the time in the local time zone, e.g. "2026-12-18 01:33". */
export function modifiedTimeText(at: number | null): string {
  return at === null ? unknownText : `${formatLocalDate(at)} ${formatClockTime(at)}`;
}

/** Returns e.g. "lib/" for a directory, or "localtime → /usr/share/zoneinfo/UTC" for a link. */
export function entryNameText({ name, kind, target }: FileEntry): string {
  if (kind === 'folder') return `${name}/`;
  return target === null ? name : `${name} → ${target}`;
}

export const fileKindLabels: Readonly<Record<FileKind, string>> = {
  folder: 'directory',
  file: 'file',
  link: 'link',
  device: 'device',
  pipe: 'pipe',
  socket: 'socket',
  other: 'special file',
};

/** Names that lost characters in sanitising may look the same, so their keys include the row index. */
export const getEntryRowKey = ({ name, isWhole }: FileEntry, at: number): string =>
  isWhole ? fileNameToRowKey(name) : `${at}:${name}`;

export const fileNameToRowKey = (name: string): string => `/${name}`;

export function findOpenBlocker({ isWhole, kind }: FileEntry): string | null {
  if (!isWhole) return 'its name has characters that cannot be shown, so it cannot be opened';
  if (kind === 'folder' || kind === 'file' || kind === 'link') return null;
  return `a ${fileKindLabels[kind]} has no content to read`;
}

/** Returns the path that Enter opens. Links are followed, so that users see their target. */
export const resolveEntryPath = (folder: string, { name, target }: FileEntry): string =>
  target === null ? joinFolderPath(folder, name) : resolveTypedPath(folder, target);

export function fileEntryDetails(path: string, entry: FileEntry): readonly DetailLine[] {
  const { kind, bytes, label } = entry;
  const caution = findOpenBlocker(entry) ?? (kind === 'file' && mayHoldSecrets(path) ? 'it may hold secrets' : null);
  return [
    { label: 'path', text: path, isMinor: true },
    ...(kind === 'file' ? [{ label: 'bytes', text: bytes.toLocaleString('en'), isMinor: true }] : []),
    ...(label === null ? [] : [{ label: 'label', text: label, isMinor: true }]),
    ...(caution === null ? [] : [{ label: null, text: caution, tone: 'dim' as const }]),
  ];
}

/** Returns a directory's disk usage, from a reading of it or of a parent. Returns null until that reading arrives. */
export function getLoadedUsage({ choices, read }: TabInput, path = choices.files.path): FolderUsage | null {
  const measured = choices.files.measured ?? choices.files.path;
  const usage = getLastValue(read('usage', [measured]).loaded);
  return usage && extractFolderUsage(usage, measured, path);
}

/** Returns the current directory's entries, sorted. In usage mode, directories have their total size. */
export function listSizedEntries(input: TabInput): readonly SizedEntry[] {
  const { path, mode, sort } = input.choices.files;
  const known = mode === 'usage' ? getLoadedUsage(input)?.folders : undefined;
  const sized = (getLastValue(input.read('list', [path]).loaded)?.entries ?? []).map((entry) => ({
    entry,
    bytes: entry.kind === 'file' ? entry.bytes : (known?.get(entry.name) ?? null),
  }));
  return sortFileEntries(sized, sort);
}
