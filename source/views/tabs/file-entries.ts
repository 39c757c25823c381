import { formatBytes } from '../../domain/bytes.ts';
import { getLastValue } from '../../domain/loaded.ts';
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
import type { Detail } from '../sheet.ts';
import { clockTime, formatLocalDate, unknown } from '../words.ts';
import type { TabInput } from './tab.ts';

/** Formats the time in the local time zone, e.g. "2026-12-18 01:33". */
export function modifiedText(at: number | null): string {
  return at === null ? unknown : `${formatLocalDate(at)} ${clockTime(at)}`;
}

/** Returns e.g. "lib/" for a directory, or "localtime → /usr/share/zoneinfo/UTC" for a link. */
export function nameText({ name, kind, target }: FileEntry): string {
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
export const keyOfEntry = ({ name, isWhole }: FileEntry, at: number): string =>
  isWhole ? keyOfName(name) : `${at}:${name}`;

export const keyOfName = (name: string): string => `/${name}`;

export function findOpenEntryBlocker({ isWhole, kind }: FileEntry): string | null {
  if (!isWhole) return 'its name has characters that cannot be shown, so it cannot be opened';
  if (kind === 'folder' || kind === 'file' || kind === 'link') return null;
  return `a ${fileKindLabels[kind]} has no content to read`;
}

/** Returns the path that Enter opens. Links are followed, so that users see their target. */
export const pathOfEntry = (folder: string, { name, target }: FileEntry): string =>
  target === null ? joinFolderPath(folder, name) : resolveTypedPath(folder, target);

const enterKeyHint = (entry: FileEntry, path: string): string => {
  const blocker = findOpenEntryBlocker(entry);
  if (blocker !== null) return blocker;
  if (entry.kind === 'folder') return '↵ opens it';
  if (entry.kind === 'link') return '↵ follows the link';
  return mayHoldSecrets(path) ? '↵ opens it in $PAGER; it may hold secrets' : '↵ opens it in $PAGER';
};

const exact = (bytes: number): string => (bytes < 1000 ? '' : ` (${bytes.toLocaleString('en')} bytes)`);

/** `bytes` includes everything below the entry, and is null if the size is unknown. */
export function entryDetails(
  path: string,
  entry: FileEntry,
  bytes: number | null,
  inside: readonly Detail[] = [],
): readonly Detail[] {
  const { mode, userId, groupId, modifiedAt, label, target } = entry;
  return [
    { label: 'path', text: path },
    {
      label: 'kind',
      text: `${fileKindLabels[entry.kind]}, ${mode}, user ${userId}, group ${groupId}`,
    },
    ...(target === null ? [] : [{ label: 'points to', text: target }]),
    ...(bytes === null ? [] : [{ label: 'size', text: `${formatBytes(bytes)}${exact(bytes)}` }]),
    ...inside,
    { label: 'changed', text: modifiedText(modifiedAt) },
    ...(label === null ? [] : [{ label: 'label', text: label }]),
    { label: null, text: enterKeyHint(entry, path), tone: 'dim' },
  ];
}

/** Takes a directory's usage from its own reading or a parent's. Returns null until that has been read. */
export function shownUsage({ choices, read }: TabInput, path = choices.files.path): FolderUsage | null {
  const measured = choices.files.measured ?? choices.files.path;
  const usage = getLastValue(read('usage', [measured]).loaded);
  return usage && extractFolderUsage(usage, measured, path);
}

/** Returns the current directory's entries, sorted. In usage mode, directories have their total size. */
export function sizedEntries(input: TabInput): readonly SizedEntry[] {
  const { path, mode, sort } = input.choices.files;
  const known = mode === 'usage' ? shownUsage(input)?.folders : undefined;
  const sized = (getLastValue(input.read('list', [path]).loaded)?.entries ?? []).map((entry) => ({
    entry,
    bytes: entry.kind === 'file' ? entry.bytes : (known?.get(entry.name) ?? null),
  }));
  return sortFileEntries(sized, sort);
}
