import { getLastValue } from '../../domain/loaded.ts';
import {
  type FileEntry,
  type FileSortKey,
  isCoveredByUsage,
  mayHoldSecrets,
  resolveTypedPath,
  splitParentPath,
} from '../../domain/tabs/files.ts';
import { getPartReading } from '../../state/tabs/tab-store.ts';
import { findOpenEntryBlocker, keyOfEntry, keyOfName, pathOfEntry } from '../../views/tabs/file-entries.ts';
import type { TabChoices } from '../../views/tabs/tab.ts';
import { type Binding, planned, type Screen } from '../core/screen.ts';
import { changePage, closePageField, openPageField } from '../pages/commands.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { chooseInTab, shownTab } from './commands.ts';
import { sheetRowAtCursor } from './tab-state.ts';

const filesPage = 'node-files';

type Choice = TabChoices['files'];

const chosenFiles = (screen: Screen): Choice => screen.view.getState().node.choices.files;

export function chooseFiles(screen: Screen, change: Partial<Choice>): void {
  chooseInTab(screen, 'files', { asked: null, ...change });
}

/** Returns a parent directory whose usage reading already covers this path, or null. */
function measuredAbove(screen: Screen, path: string): string | null {
  const { path: shown, measured } = chosenFiles(screen);
  const last = measured ?? shown;
  const hasUsage = getLastValue(getPartReading(screen.sources.tabs.getState(), 'usage', [last]).loaded) !== null;
  return hasUsage && last !== path && isCoveredByUsage(last, path) ? last : null;
}

/** Shows another directory, with the cursor on the first row or the given one. */
export function showFolder(screen: Screen, path: string, cursor: string | null = null): void {
  chooseFiles(screen, { path, measured: measuredAbove(screen, path) });
  changePage(screen, filesPage, { cursor, filter: '', top: 0, isWhole: false });
}

/** This field opens with `:`. The path is relative to the current directory unless it starts with a slash. */
export const pathField: FieldDefinition = {
  label: () => ' go to:',
  hint: () => 'path on the node; without a leading / it starts here',
  submit(screen, { state }) {
    const { path } = chosenFiles(screen);
    closePageField(screen, filesPage);
    const typed = resolveTypedPath(path, state.text.trim());
    if (typed !== path) showFolder(screen, typed);
  },
  confirms: () => false,
};

const focus = [filesPage] as const;

const sorts: readonly FileSortKey[] = ['name', 'size', 'time'];

interface EntryAtCursor {
  readonly entry: FileEntry;
  readonly path: string;
}

/** Returns the selected entry and the path that Enter opens. */
function entryAtCursor(screen: Screen): EntryAtCursor | null {
  const { path } = chosenFiles(screen);
  const folder = getLastValue(getPartReading(screen.sources.tabs.getState(), 'list', [path]).loaded);
  const key = sheetRowAtCursor(screen, 'files')?.key;
  const entry = folder?.entries.find((one) => keyOfEntry(one, Number.parseInt(key ?? '', 10)) === key);
  if (!folder || !entry) return null;
  // If the path is not a directory, its only entry is the path itself.
  return { entry, path: folder.isFolder ? pathOfEntry(path, entry) : path };
}

export const pathAtCursor = (screen: Screen): string | null => entryAtCursor(screen)?.path ?? null;

/** The content of the file is neither stored nor logged. */
async function openFile(screen: Screen, path: string): Promise<void> {
  const { address } = screen.view.getState().node;
  if (address === null) return;
  screen.showNote(`reading ${path}`);
  const file = await screen.sources.tabs.readFile(address, path);
  const isElsewhere = shownTab(screen) !== 'files' || screen.view.getState().node.address !== address;
  if (file === null || isElsewhere) return;
  if ('problem' in file) {
    screen.showNote(file.problem);
    return;
  }
  const problem = await screen.exporter.open('pager', file.lines, `${screen.nodeName(address)} ${path}`, () => 1);
  screen.showNote(problem ?? `closed ${path}`);
}

function open(screen: Screen, { entry, path }: EntryAtCursor): void {
  if (entry.kind !== 'file') {
    showFolder(screen, path);
    return;
  }
  const { asked } = chosenFiles(screen);
  // The name of a link's target may reveal more than the path.
  const isSecret = mayHoldSecrets(path) || mayHoldSecrets(entry.name);
  const isConfirmed = !isSecret || asked === path;
  chooseFiles(screen, { asked: isConfirmed ? null : path });
  if (isConfirmed) void openFile(screen, path);
}

function toggleUsage(screen: Screen): void {
  const isList = chosenFiles(screen).mode === 'list';
  chooseFiles(screen, isList ? { mode: 'usage', sort: 'size' } : { mode: 'list', sort: 'name' });
}

function nextSort(screen: Screen): void {
  const { sort } = chosenFiles(screen);
  chooseFiles(screen, { sort: sorts[(sorts.indexOf(sort) + 1) % sorts.length] ?? 'name' });
}

export const filesBindings: readonly Binding[] = [
  {
    keys: ['enter'],
    focus,
    footer: 'open',
    description: 'open the directory, follow the link, or open the file in $PAGER',
    ...planned((screen) => {
      const selected = entryAtCursor(screen);
      if (selected === null) return 'nothing to open';
      return findOpenEntryBlocker(selected.entry) ?? (() => open(screen, selected));
    }),
  },
  {
    name: 'parent',
    keys: ['-', 'backspace'],
    focus,
    footer: 'up',
    description: 'go to the parent directory',
    ...planned((screen) => {
      const parent = splitParentPath(chosenFiles(screen).path);
      if (parent === null) return '/ has no parent directory';
      return () => showFolder(screen, parent.folder, keyOfName(parent.name));
    }),
  },
  {
    name: 'usage',
    keys: ['u'],
    focus,
    footer: 'usage',
    footerNow: (screen) => (chosenFiles(screen).mode === 'list' ? 'usage' : 'list'),
    description: 'toggle disk usage by directory, largest first',
    urgent: (screen) => chosenFiles(screen).mode === 'list',
    run: toggleUsage,
  },
  {
    name: 'go-to-path',
    keys: [':'],
    focus,
    footer: 'go to',
    description: 'type a path to go to',
    run: (screen) => openPageField(screen, filesPage, 'path'),
  },
  {
    name: 'sort',
    keys: ['s'],
    focus,
    footer: 'sort',
    description: 'sort by name, size or time',
    run: nextSort,
  },
];
