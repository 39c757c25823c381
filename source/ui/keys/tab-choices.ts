import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { ProcessSortKey } from '../../domain/tabs/processes.ts';
import type { SheetRow } from '../../views/sheet.ts';
import { idOfRow, rowKey, secretsHidden, secretsShown } from '../../views/tabs/resource-table.ts';
import type { TabChoices } from '../../views/tabs/tab.ts';
import { type Binding, planned, type Screen } from '../core/screen.ts';
import { changePage, pageView } from '../pages/commands.ts';
import { chooseInTab } from '../tabs/commands.ts';
import { getTabSheet, sheetRowAtCursor } from '../tabs/tab-state.ts';

function toggleSecrets(screen: Screen): void {
  const { showsSecrets } = screen.view.getState().node.choices.configuration;
  chooseInTab(screen, 'configuration', { showsSecrets: !showsSecrets });
}

/** Values that are hidden on the screen are hidden in these lines too. */
const shownLines = (screen: Screen): readonly string[] =>
  (getTabSheet(screen, 'configuration')?.sections ?? []).flatMap(({ rows }) => rows.map(({ cells }) => cells[0] ?? ''));

async function* toAsyncIterable(lines: readonly string[]): AsyncIterable<string> {
  yield* lines;
}

async function openPager(screen: Screen): Promise<void> {
  const name = screen.nodeName(screen.view.getState().node.address ?? '');
  const problem = await screen.exporter.open(
    'pager',
    toAsyncIterable(shownLines(screen)),
    `${name} machine configuration`,
    () => 1,
  );
  if (problem !== null) screen.showNote(problem);
}

/** A pager needs a file, and secrets must never be written to one. */
function findPagerBlocker(screen: Screen): string | null {
  if (screen.view.getState().node.choices.configuration.showsSecrets)
    return `press ${actionKeyLabel('secrets', 'v')} to hide the secrets first, because a pager reads a file`;
  return shownLines(screen).length === 0 ? 'nothing to open' : null;
}

export const configurationBindings: readonly Binding[] = [
  {
    name: 'secrets',
    keys: ['v'],
    focus: ['node-configuration'],
    footer: 'secrets',
    description: 'show or hide the machine configuration’s secrets and comments',
    run: toggleSecrets,
  },
  {
    name: 'pager',
    keys: ['p'],
    focus: ['node-configuration'],
    footer: 'pager',
    description: 'open the shown text in $PAGER',
    unavailable: findPagerBlocker,
    run: (screen) => void openPager(screen),
  },
];

const sorts: readonly ProcessSortKey[] = ['cpu', 'memory', 'pid', 'command'];

function nextProcessSort(screen: Screen): void {
  const { sort } = screen.view.getState().node.choices.processes;
  chooseInTab(screen, 'processes', { sort: sorts[(sorts.indexOf(sort) + 1) % sorts.length] ?? 'cpu' });
}

export const processesBindings: readonly Binding[] = [
  {
    name: 'sort',
    keys: ['s'],
    focus: ['node-processes'],
    footer: 'sort',
    description: 'sort by CPU, memory, PID or command',
    run: nextProcessSort,
  },
  {
    name: 'process-tree',
    keys: ['t'],
    focus: ['node-processes'],
    footer: 'tree',
    description: 'toggle the process tree; parents are read one by one',
    run: (screen) =>
      chooseInTab(screen, 'processes', { isTree: !screen.view.getState().node.choices.processes.isTree }),
  },
];

const nextPodSort = { name: 'cpu', cpu: 'memory', memory: 'restarts', restarts: 'name' } as const;

export const podBindings: readonly Binding[] = [
  {
    name: 'sort',
    keys: ['s'],
    focus: ['node-containers'],
    footer: 'sort',
    description: 'sort the pods by name, CPU, memory or restarts',
    run: (screen) =>
      chooseInTab(screen, 'containers', {
        sort: nextPodSort[screen.view.getState().node.choices.containers.sort],
      }),
  },
];

const networkChoices = (screen: Screen): TabChoices['network'] => screen.view.getState().node.choices.network;

const connectionRows = (screen: Screen): readonly SheetRow[] =>
  getTabSheet(screen, 'network')?.sections.find(({ key }) => key === 'connections')?.rows ?? [];

const nextConnections = { port: 'machine', machine: 'each', each: 'port' } as const;

/** Jumps to the connections at the end of the page or, if the cursor is there, switches to their next grouping. */
function showConnections(screen: Screen): void {
  const { cursor } = pageView(screen, 'node-network');
  const rows = connectionRows(screen);
  // The filter may hide all connections in this grouping but only some in another.
  if (rows.length === 0 || rows.some(({ key }) => key === cursor)) {
    chooseInTab(screen, 'network', { connections: nextConnections[networkChoices(screen).connections] });
  }
  changePage(screen, 'node-network', { cursor: connectionRows(screen)[0]?.key ?? null });
}

function findConnectionsBlocker(screen: Screen): string | null {
  const isFiltered = pageView(screen, 'node-network').filter !== '';
  return isFiltered || connectionRows(screen).length > 0 ? null : 'no connections found yet';
}

export const networkBindings: readonly Binding[] = [
  {
    name: 'connections',
    keys: ['c'],
    focus: ['node-network'],
    footer: 'connections',
    description: 'go to the connections; again: group by port, by machine, or list each',
    unavailable: findConnectionsBlocker,
    run: showConnections,
  },
  {
    name: 'programs',
    keys: ['p'],
    focus: ['node-network'],
    footer: 'programs',
    description: 'toggle each connection’s program; adds a little load to the node',
    run: (screen) => chooseInTab(screen, 'network', { hasPrograms: !networkChoices(screen).hasPrograms }),
  },
  {
    name: 'all-links',
    keys: ['v'],
    focus: ['node-network'],
    footer: 'all links',
    description: 'toggle virtual links, with their addresses and routes',
    run: (screen) => chooseInTab(screen, 'network', { isWhole: !networkChoices(screen).isWhole }),
  },
];

function changeImages(screen: Screen, next: (images: TabChoices['images']) => Partial<TabChoices['images']>): void {
  chooseInTab(screen, 'images', next(screen.view.getState().node.choices.images));
}

export const imagesBindings: readonly Binding[] = [
  {
    name: 'namespace',
    keys: ['n'],
    focus: ['node-images'],
    footer: 'namespace',
    description: 'switch between the images of Kubernetes and Talos',
    run: (screen) => changeImages(screen, ({ namespace }) => ({ namespace: namespace === 'cri' ? 'system' : 'cri' })),
  },
  {
    name: 'sort',
    keys: ['s'],
    focus: ['node-images'],
    footer: 'sort',
    description: 'sort by size or name',
    run: (screen) => changeImages(screen, ({ sort }) => ({ sort: sort === 'size' ? 'name' : 'size' })),
  },
];

type Resources = TabChoices['resources'];

const resourceChoices = (screen: Screen): Resources => screen.view.getState().node.choices.resources;

/** Shows another type or resource, with the cursor on the first or the given row. Hides secrets again. */
function showResources(screen: Screen, change: Partial<Resources>, cursor: string | null = null): void {
  chooseInTab(screen, 'resources', { ...change, showsSecrets: false });
  changePage(screen, 'node-resources', { cursor, filter: '', top: 0, isWhole: false });
}

/** Returns the type or resource that Enter opens, or the reason why nothing can be opened. */
function resourceUnderCursor(screen: Screen): Partial<Resources> | string {
  const { type, id } = resourceChoices(screen);
  if (id !== null) return 'already shown in full';
  const key = sheetRowAtCursor(screen, 'resources')?.key;
  if (key === undefined) return 'nothing to open';
  if (type === null) return { type: key };
  const own = idOfRow(key);
  return own === null ? 'this row has no usable ID' : { id: own };
}

function leaveResource(screen: Screen): void {
  const { type, id } = resourceChoices(screen);
  if (id !== null) showResources(screen, { id: null }, rowKey(id));
  else showResources(screen, { type: null, isWatched: false }, type);
}

function findWatchBlocker(screen: Screen): string | null {
  const { type, id } = resourceChoices(screen);
  if (type === null) return 'only a type can be watched; press Enter to open one';
  return id === null ? null : `only a type can be watched; press ${actionKeyLabel('parent', '-')} to go back to it`;
}

/** The sheet has secrets if a note above its rows says that they are hidden or shown. */
const hasSecrets = (screen: Screen): boolean =>
  (getTabSheet(screen, 'resources')?.notes ?? []).some((note) => note === secretsShown || note === secretsHidden);

export const resourcesBindings: readonly Binding[] = [
  {
    keys: ['enter'],
    focus: ['node-resources'],
    footer: 'open',
    description: 'open the selected type, or the selected resource as YAML',
    ...planned((screen) => {
      const change = resourceUnderCursor(screen);
      return typeof change === 'string' ? change : () => showResources(screen, change);
    }),
  },
  {
    name: 'parent',
    keys: ['-', 'backspace'],
    focus: ['node-resources'],
    footer: 'up',
    description: 'go back from a resource to its type, then to all types',
    unavailable: (screen) => (resourceChoices(screen).type === null ? 'already showing all types' : null),
    run: leaveResource,
  },
  {
    name: 'watch',
    keys: ['w'],
    focus: ['node-resources'],
    footer: 'watch',
    description: 'watch for changes, or stop watching',
    unavailable: findWatchBlocker,
    run: (screen) => showResources(screen, { isWatched: !resourceChoices(screen).isWatched }),
  },
  {
    name: 'secrets',
    keys: ['v'],
    focus: ['node-resources'],
    footer: 'secrets',
    description: 'show or hide secrets',
    unavailable: (screen) => (hasSecrets(screen) ? null : 'no secrets here'),
    run: (screen) => chooseInTab(screen, 'resources', { showsSecrets: !resourceChoices(screen).showsSecrets }),
  },
];
