import { getLastValue } from '../../domain/base/loaded.ts';
import {
  type FileEntry,
  type FileSortKey,
  isWithinUsageDepth,
  mayHoldSecrets,
  resolveTypedPath,
  splitParentPath,
} from '../../domain/tabs/files.ts';
import { getStoredReading } from '../../state/tabs/tab-store.ts';
import { fileNameToRowKey, findOpenBlocker, getEntryRowKey, resolveEntryPath } from '../../views/tabs/file-entries.ts';
import type { TabChoices } from '../../views/tabs/tab.ts';
import { bindKeys, defineKeyAction, type Screen } from '../core/screen.ts';
import { nextInCycle } from '../format/cycle.ts';
import { closePageField, openPageField, updatePageView } from '../pages/commands.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { getVisibleTab, updateTabChoices } from './commands.ts';
import { getSelectedSheetRow } from './tab-state.ts';

const filesPageName = 'node-files';

type FilesTabChoices = TabChoices['files'];

const getFilesChoices = (screen: Screen): FilesTabChoices => screen.view.getState().node.choices.files;

export function updateFilesChoices(screen: Screen, change: Partial<FilesTabChoices>): void {
  updateTabChoices(screen, 'files', { asked: null, ...change });
}

/** Returns a parent directory whose disk usage has been read and already includes this path, or null. */
function findMeasuredParent(screen: Screen, path: string): string | null {
  const { path: shown, measured } = getFilesChoices(screen);
  const last = measured ?? shown;
  const hasUsage = getLastValue(getStoredReading(screen.sources.tabs.getState(), 'usage', [last]).loaded) !== null;
  return hasUsage && last !== path && isWithinUsageDepth(last, path) ? last : null;
}

/** Shows another directory, with the cursor on the first row or the given one. */
export function showFolder(screen: Screen, path: string, cursor: string | null = null): void {
  updateFilesChoices(screen, { path, measured: findMeasuredParent(screen, path) });
  updatePageView(screen, filesPageName, { cursor, filter: '', top: 0, isWhole: false });
}

/** This field opens with `:`. The path is relative to the current directory unless it starts with a slash. */
export const goToPathField: FieldDefinition = {
  label: () => ' go to:',
  hint: () => 'path on the node; without a leading / it starts here',
  submit(screen, { state }) {
    const { path } = getFilesChoices(screen);
    closePageField(screen, filesPageName);
    const typed = resolveTypedPath(path, state.text.trim());
    if (typed !== path) showFolder(screen, typed);
  },
};

const fileSortOrders: readonly FileSortKey[] = ['name', 'size', 'time'];

interface SelectedEntry {
  readonly entry: FileEntry;
  readonly path: string;
}

function getSelectedEntry(screen: Screen): SelectedEntry | null {
  const { path } = getFilesChoices(screen);
  const folder = getLastValue(getStoredReading(screen.sources.tabs.getState(), 'list', [path]).loaded);
  const key = getSelectedSheetRow(screen, 'files')?.key;
  const entry = folder?.entries.find((fileEntry) => getEntryRowKey(fileEntry, Number.parseInt(key ?? '', 10)) === key);
  if (!folder || !entry) return null;
  // If the path is not a directory, its only entry is the path itself.
  return { entry, path: folder.isFolder ? resolveEntryPath(path, entry) : path };
}

export const getSelectedFilePath = (screen: Screen): string | null => getSelectedEntry(screen)?.path ?? null;

/** The content of the file is neither stored nor logged. */
async function openFileInPager(screen: Screen, path: string): Promise<void> {
  const { address } = screen.view.getState().node;
  if (address === null) return;
  screen.showNote(`reading ${path}`);
  const file = await screen.sources.tabs.readFile(address, path);
  const isElsewhere = getVisibleTab(screen) !== 'files' || screen.view.getState().node.address !== address;
  if (file === null || isElsewhere) return;
  if ('problem' in file) {
    screen.showNote(file.problem);
    return;
  }
  const problem = await screen.exporter.open('pager', file.lines, `${screen.nodeName(address)} ${path}`, () => 1);
  screen.showNote(problem ?? `closed ${path}`);
}

function openEntry(screen: Screen, { entry, path }: SelectedEntry): void {
  if (entry.kind !== 'file') {
    showFolder(screen, path);
    return;
  }
  const { asked } = getFilesChoices(screen);
  // The entry's name is checked too: a link's name and its target's path may differ, and either may suggest a secret.
  const isSecret = mayHoldSecrets(path) || mayHoldSecrets(entry.name);
  const isConfirmed = !isSecret || asked === path;
  updateFilesChoices(screen, { asked: isConfirmed ? null : path });
  if (isConfirmed) void openFileInPager(screen, path);
}

function toggleUsage(screen: Screen): void {
  const isList = getFilesChoices(screen).mode === 'list';
  updateFilesChoices(screen, isList ? { mode: 'usage', sort: 'size' } : { mode: 'list', sort: 'name' });
}

export const filesBindings = bindKeys(filesPageName, [
  {
    keys: ['enter'],
    footer: 'open',
    description: 'open the directory, follow the link, or open the file in $PAGER',
    ...defineKeyAction((screen) => {
      const selected = getSelectedEntry(screen);
      if (selected === null) return 'nothing to open';
      return findOpenBlocker(selected.entry) ?? (() => openEntry(screen, selected));
    }),
  },
  {
    name: 'parent',
    keys: ['-', 'backspace'],
    footer: 'up',
    description: 'go to the parent directory',
    ...defineKeyAction((screen) => {
      const parent = splitParentPath(getFilesChoices(screen).path);
      if (parent === null) return '/ has no parent directory';
      return () => showFolder(screen, parent.folder, fileNameToRowKey(parent.name));
    }),
  },
  {
    name: 'usage',
    keys: ['u'],
    footer: 'usage',
    footerNow: (screen) => (getFilesChoices(screen).mode === 'list' ? 'usage' : 'list'),
    description: 'toggle disk usage by directory, largest first',
    searchNames: ['directory sizes', 'usage', 'du'],
    urgent: (screen) => getFilesChoices(screen).mode === 'list',
    run: toggleUsage,
  },
  {
    name: 'go-to-path',
    keys: [':'],
    footer: 'go to',
    description: 'type a path to go to',
    run: (screen) => openPageField(screen, filesPageName, 'path'),
  },
  {
    name: 'sort',
    keys: ['s'],
    footer: 'sort',
    description: 'sort by name, size or time',
    run: (screen) => updateFilesChoices(screen, { sort: nextInCycle(fileSortOrders, getFilesChoices(screen).sort) }),
  },
]);
