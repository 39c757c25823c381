import { formatBytes } from '../../domain/base/bytes.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import {
  type FileEntry,
  type FileSortKey,
  type FolderUsage,
  findMountForPath,
  joinFolderPath,
  type SizedEntry,
} from '../../domain/tabs/files.ts';
import { listFileSystems, type Mount } from '../../domain/talos/file-systems.ts';
import { unknownText } from '../format.ts';
import type { DetailLine, Sheet, SheetColumn, SheetRow } from '../sheet.ts';
import { styleByFullness } from './disk-rows.ts';
import {
  entryNameText,
  fileEntryDetails,
  fileKindLabels,
  getEntryRowKey,
  getLoadedUsage,
  listSizedEntries,
  modifiedTimeText,
} from './file-entries.ts';
import { getReadingRequestKey, type ReadingRequest, readingRequest } from './reading-requests.ts';
import type { TabChoices, TabDefinition, TabInput } from './tab.ts';

function entryToJson({ entry, bytes }: SizedEntry): unknown {
  const { isWhole: _, modifiedAt, ...rest } = entry;
  return { ...rest, bytes, modifiedAt: modifiedAt === null ? null : new Date(modifiedAt).toISOString() };
}

/** Builds the output of `talos-tui files --json` and `usage --json`. */
function filesToJson(input: TabInput): unknown {
  const { choices, read } = input;
  const { path, mode } = choices.files;
  const isRead = getLastValue(read('list', [path]).loaded) !== null;
  const listing = { path, entries: isRead ? listSizedEntries(input).map(entryToJson) : null };
  if (mode === 'list') return listing;
  const disk = findMountForPath(path, getLastValue(read('mounts').loaded) ?? []);
  return { ...listing, totalBytes: getLoadedUsage(input)?.totalBytes ?? null, disk };
}

const folderColumns: readonly SheetColumn[] = [
  { title: 'NAME', grows: true },
  { title: 'SIZE', align: 'right' },
  { title: 'LASTMOD', dropOrder: 1 },
  { title: 'MODE', dropOrder: 2 },
  { title: 'UID', align: 'right', dropOrder: 3 },
  { title: 'GID', align: 'right', dropOrder: 4 },
];

const sortLabels: Readonly<Record<FileSortKey, string>> = {
  name: 'by name',
  size: 'largest first',
  time: 'newest first',
};

function fileEntryRow(path: string, { entry, bytes }: SizedEntry, at: number): SheetRow {
  const { kind, mode, userId, groupId, modifiedAt, label } = entry;
  return {
    key: getEntryRowKey(entry, at),
    cells: [
      entryNameText(entry),
      bytes === null ? unknownText : formatBytes(bytes),
      modifiedTimeText(modifiedAt),
      mode,
      String(userId),
      String(groupId),
    ],
    ...(label === null ? {} : { text: label }),
    ...(kind === 'folder' ? { tone: 'bold' as const } : {}),
    details: () => fileEntryDetails(path, entry),
  };
}

/** Files can disappear while a directory is being read. */
const incompleteListNote: DetailLine = {
  label: null,
  text: '▲ incomplete; files that disappeared while reading are skipped',
  tone: 'warning',
};

/** Shows the contents of a directory, or a single file if the path is not a directory. */
function folderSheet(input: TabInput): Sheet {
  const { choices, read } = input;
  const { path, sort } = choices.files;
  const folder = getLastValue(read('list', [path]).loaded);
  const entries = folder?.entries ?? [];
  // If the path is not a directory, its only entry is the path itself.
  const getEntryPath = ({ name }: FileEntry): string =>
    folder?.isFolder === false ? path : joinFolderPath(path, name);
  const words =
    folder === null
      ? [path]
      : folder.isFolder
        ? [path, entries.length === 1 ? '1 entry' : `${entries.length} entries`, sortLabels[sort]]
        : [path, fileKindLabels[entries[0]?.kind ?? 'other']];
  return {
    summary: words.join(', '),
    sections: [
      {
        key: 'folder',
        columns: folderColumns,
        rows: listSizedEntries(input).map((entry, at) => fileEntryRow(getEntryPath(entry.entry), entry, at)),
        from: [getReadingRequestKey('list', path)],
        none: 'the directory is empty',
      },
    ],
    notes: folder?.mayBeIncomplete ? [incompleteListNote] : [],
  };
}

const usageColumns: readonly SheetColumn[] = [
  { title: 'NAME', grows: true },
  { title: 'SIZE', align: 'right' },
  { title: 'SHARE', align: 'right' },
  { title: '', dropOrder: 1 },
  { title: 'OF DISK', align: 'right', dropOrder: 2 },
];

const barWidth = 12;

const toPercent = (part: number | null, whole: number | null | undefined): number | null =>
  part === null || !whole ? null : (100 * part) / whole;

const percentText = (percent: number | null): string => (percent === null ? unknownText : `${percent.toFixed(1)} %`);

function usageBarText(percent: number | null): string {
  const filled = Math.min(barWidth, Math.round(((percent ?? 0) * barWidth) / 100));
  return percent === null ? '' : `${'█'.repeat(filled)}${'░'.repeat(barWidth - filled)}`;
}

interface UsageContext {
  readonly usage: FolderUsage | null;
  readonly mount: Mount | null;
}

const maxListedSubfolders = 6;

/** Lists the largest subdirectories, so that users can see what takes the space without opening them. */
function subfolderDetails(input: TabInput, path: string): readonly DetailLine[] {
  const inside = getLoadedUsage(input, path);
  if (inside === null) return [];
  if (inside.totalBytes === null) return [{ label: 'holds', text: 'Talos does not report the size of this directory' }];
  const largest = [...inside.folders].toSorted(([, a], [, b]) => b - a).slice(0, maxListedSubfolders);
  return largest.map(([name, bytes], at) => ({
    label: at === 0 ? 'holds' : '',
    text: `${formatBytes(bytes)} in ${name}/`,
  }));
}

function usageRow(input: TabInput, { entry, bytes }: SizedEntry, at: number, { usage, mount }: UsageContext): SheetRow {
  const share = toPercent(bytes, usage?.totalBytes);
  const isFolder = entry.kind === 'folder';
  const path = joinFolderPath(input.choices.files.path, entry.name);
  return {
    key: getEntryRowKey(entry, at),
    cells: [
      entryNameText(entry),
      bytes !== null ? formatBytes(bytes) : isFolder && usage === null ? '…' : unknownText,
      percentText(share),
      usageBarText(share),
      percentText(toPercent(bytes, mount?.totalBytes)),
    ],
    details: () => [
      ...(isFolder ? subfolderDetails(input, path) : []),
      { label: 'changed', text: modifiedTimeText(entry.modifiedAt) },
      ...fileEntryDetails(path, entry),
    ],
  };
}

/** Shows how full the directory's file system is. */
function mountUsageNotes(mount: Mount | null): readonly DetailLine[] {
  const [fileSystem] = mount ? listFileSystems([mount]) : [];
  const { totalBytes, availableBytes, usedPercent, fullness } = fileSystem ?? {};
  if (!totalBytes || typeof availableBytes !== 'number' || typeof usedPercent !== 'number') return [];
  const usedSummary = `${mount?.place}: ${percentText(usedPercent)} of ${formatBytes(totalBytes)} used`;
  const mark = fullness ? styleByFullness[fullness] : null;
  const text = `${mark ? `${mark.glyph} ` : ''}${usedSummary}, ${formatBytes(availableBytes)} free`;
  return [{ label: 'disk', text, tone: mark?.tone ?? 'plain' }];
}

/** Reports whether the slow usage reading is still running, has failed or is incomplete. */
function usageStatusNotes({ read }: TabInput, path: string): readonly DetailLine[] {
  const { loaded } = read('usage', [path]);
  if (loaded.status === 'loading') {
    const text = `… Talos is adding up all files below ${path}; a large directory takes minutes`;
    return [{ label: null, text }];
  }
  if (loaded.status === 'failed') {
    const { kind, message } = loaded.error;
    const reason = kind === 'permission' ? 'not allowed' : 'could not be calculated';
    return [{ label: null, text: `✖ ${reason}: ${message}`, tone: 'blocked' }];
  }
  return getLastValue(loaded)?.mayBeIncomplete ? [incompleteListNote] : [];
}

function usageSheet(input: TabInput): Sheet {
  const { read, choices } = input;
  const { path, sort, measured } = choices.files;
  const usage = getLoadedUsage(input);
  const mount = findMountForPath(path, getLastValue(read('mounts').loaded) ?? []);
  const total = usage?.totalBytes ?? null;
  const words = [path, ...(total === null ? [] : [`${formatBytes(total)} total`]), sortLabels[sort]];
  return {
    summary: words.join(', '),
    sections: [
      {
        key: 'usage',
        columns: usageColumns,
        rows: listSizedEntries(input).map((entry, at) => usageRow(input, entry, at, { usage, mount })),
        from: [getReadingRequestKey('list', path), getReadingRequestKey('usage', measured ?? path)],
        none: 'the directory is empty',
      },
    ],
    notes: [...mountUsageNotes(mount), ...usageStatusNotes(input, measured ?? path)],
  };
}

const secretFileWarningNote = (path: string): DetailLine => ({
  label: null,
  text: `▲ ${path} may hold secrets. It is copied to this machine for the pager; only you can read the copy, and it is deleted afterwards. Press ↵ again to open it`,
  tone: 'warning',
});

function listRequiredReadings({ files: { path, mode, measured } }: TabChoices): readonly ReadingRequest[] {
  if (mode === 'list') return [readingRequest('list', path)];
  return [readingRequest('usage', measured ?? path), readingRequest('list', path), readingRequest('mounts')];
}

function buildSheet(input: TabInput): Sheet {
  const { path, mode, asked } = input.choices.files;
  const isFile = getLastValue(input.read('list', [path]).loaded)?.isFolder === false;
  const sheet = mode === 'usage' && !isFile ? usageSheet(input) : folderSheet(input);
  return asked === null ? sheet : { ...sheet, notes: [secretFileWarningNote(asked), ...sheet.notes] };
}

let sheetCache: { readonly inputs: readonly unknown[]; readonly sheet: Sheet } | null = null;

/** A directory may have 20,000 entries, so the sheet is rebuilt only if its own data changes. */
function getCachedSheet(input: TabInput): Sheet {
  const { choices, read } = input;
  const inputs = [
    choices.files,
    ...listRequiredReadings(choices).map(({ reading, args }) => read(reading, args).loaded),
  ];
  if (
    sheetCache?.inputs.length !== inputs.length ||
    !sheetCache.inputs.every((cachedInput, at) => cachedInput === inputs[at])
  ) {
    sheetCache = { inputs, sheet: buildSheet(input) };
  }
  return sheetCache.sheet;
}

export const filesTab: TabDefinition = {
  // The tab does not poll, because navigating reads again anyway and calculating disk usage is expensive.
  everyMs: null,
  facts: [],
  readings: listRequiredReadings,
  sheet: getCachedSheet,
  json: filesToJson,
};
