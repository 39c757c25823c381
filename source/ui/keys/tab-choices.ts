import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { ProcessSortKey } from '../../domain/tabs/processes.ts';
import type { SheetRow } from '../../views/sheet.ts';
import {
  parseResourceRowKey,
  secretsMaskedNote,
  secretsVisibleNote,
  toResourceRowKey,
} from '../../views/tabs/resource-table.ts';
import type { TabChoices } from '../../views/tabs/tab.ts';
import { bindKeys, defineKeyAction, type KeyBinding, type Screen } from '../core/screen.ts';
import { nextInCycle } from '../format/cycle.ts';
import { getPageViewState, updatePageView } from '../pages/commands.ts';
import { updateTabChoices } from '../tabs/commands.ts';
import { getSelectedSheetRow, getTabSheet } from '../tabs/tab-state.ts';

function toggleSecrets(screen: Screen): void {
  const { showsSecrets } = screen.view.getState().node.choices.configuration;
  updateTabChoices(screen, 'configuration', { showsSecrets: !showsSecrets });
}

/** Values that are hidden on the screen are hidden in these lines too. */
const getVisibleConfigLines = (screen: Screen): readonly string[] =>
  (getTabSheet(screen, 'configuration')?.sections ?? []).flatMap(({ rows }) => rows.map(({ cells }) => cells[0] ?? ''));

async function* toAsyncIterable(lines: readonly string[]): AsyncIterable<string> {
  yield* lines;
}

async function openConfigInPager(screen: Screen): Promise<void> {
  const name = screen.nodeName(screen.view.getState().node.address ?? '');
  const problem = await screen.exporter.open(
    'pager',
    toAsyncIterable(getVisibleConfigLines(screen)),
    `${name} machine configuration`,
    () => 1,
  );
  if (problem !== null) screen.showNote(problem);
}

/** A pager needs a file, and secrets must never be written to one. */
function findPagerBlocker(screen: Screen): string | null {
  if (screen.view.getState().node.choices.configuration.showsSecrets)
    return `press ${keyLabel('secrets', 'v')} to hide the secrets first, because a pager reads a file`;
  return getVisibleConfigLines(screen).length === 0 ? 'nothing to open' : null;
}

export const configurationBindings = bindKeys('node-configuration', [
  {
    name: 'secrets',
    keys: ['v'],
    footer: 'secrets',
    description: 'show or hide the machine configuration’s secrets and comments',
    run: toggleSecrets,
  },
  {
    name: 'pager',
    keys: ['p'],
    footer: 'pager',
    description: 'open the shown text in $PAGER',
    unavailable: findPagerBlocker,
    run: (screen) => void openConfigInPager(screen),
  },
]);

const processSortOrders: readonly ProcessSortKey[] = ['cpu', 'memory', 'pid', 'command'];

function cycleProcessSort(screen: Screen): void {
  const { sort } = screen.view.getState().node.choices.processes;
  updateTabChoices(screen, 'processes', { sort: nextInCycle(processSortOrders, sort) });
}

export const processesBindings = bindKeys('node-processes', [
  {
    name: 'sort',
    keys: ['s'],
    footer: 'sort',
    description: 'sort by CPU, memory, PID or command',
    run: cycleProcessSort,
  },
  {
    name: 'process-tree',
    keys: ['t'],
    footer: 'tree',
    description: 'toggle the process tree; parents are read one by one',
    run: (screen) =>
      updateTabChoices(screen, 'processes', { isTree: !screen.view.getState().node.choices.processes.isTree }),
  },
]);

const nextPodSortByCurrent = { name: 'cpu', cpu: 'memory', memory: 'restarts', restarts: 'name' } as const;

export const podBindings: readonly KeyBinding[] = [
  {
    name: 'sort',
    keys: ['s'],
    focus: ['node-containers'],
    footer: 'sort',
    description: 'sort the pods by name, CPU, memory or restarts',
    run: (screen) =>
      updateTabChoices(screen, 'containers', {
        sort: nextPodSortByCurrent[screen.view.getState().node.choices.containers.sort],
      }),
  },
];

const getNetworkChoices = (screen: Screen): TabChoices['network'] => screen.view.getState().node.choices.network;

const listConnectionRows = (screen: Screen): readonly SheetRow[] =>
  getTabSheet(screen, 'network')?.sections.find(({ key }) => key === 'connections')?.rows ?? [];

const nextGroupingByCurrent = { port: 'machine', machine: 'each', each: 'port' } as const;

/** Jumps to the connections at the end of the page or, if the cursor is there, switches to their next grouping. */
function showConnections(screen: Screen): void {
  const { cursor } = getPageViewState(screen, 'node-network');
  const rows = listConnectionRows(screen);
  // The grouping also changes if no row is visible, because the filter may match rows in another grouping.
  if (rows.length === 0 || rows.some(({ key }) => key === cursor)) {
    updateTabChoices(screen, 'network', { connections: nextGroupingByCurrent[getNetworkChoices(screen).connections] });
  }
  updatePageView(screen, 'node-network', { cursor: listConnectionRows(screen)[0]?.key ?? null });
}

function findConnectionsBlocker(screen: Screen): string | null {
  const isFiltered = getPageViewState(screen, 'node-network').filter !== '';
  return isFiltered || listConnectionRows(screen).length > 0 ? null : 'no connections found yet';
}

export const networkBindings = bindKeys('node-network', [
  {
    name: 'connections',
    keys: ['c'],
    footer: 'connections',
    description: 'go to the connections; again: group by port, by machine, or list each',
    unavailable: findConnectionsBlocker,
    run: showConnections,
  },
  {
    name: 'programs',
    keys: ['p'],
    footer: 'programs',
    description: 'toggle each connection’s program; adds a little load to the node',
    run: (screen) => updateTabChoices(screen, 'network', { hasPrograms: !getNetworkChoices(screen).hasPrograms }),
  },
  {
    name: 'all-links',
    keys: ['v'],
    footer: 'all links',
    description: 'toggle virtual links, with their addresses and routes',
    run: (screen) => updateTabChoices(screen, 'network', { isWhole: !getNetworkChoices(screen).isWhole }),
  },
]);

function updateImageChoices(
  screen: Screen,
  next: (images: TabChoices['images']) => Partial<TabChoices['images']>,
): void {
  updateTabChoices(screen, 'images', next(screen.view.getState().node.choices.images));
}

export const imagesBindings = bindKeys('node-images', [
  {
    name: 'namespace',
    keys: ['n'],
    footer: 'namespace',
    description: 'switch between the images of Kubernetes and Talos',
    run: (screen) =>
      updateImageChoices(screen, ({ namespace }) => ({ namespace: namespace === 'cri' ? 'system' : 'cri' })),
  },
  {
    name: 'sort',
    keys: ['s'],
    footer: 'sort',
    description: 'sort by size or name',
    run: (screen) => updateImageChoices(screen, ({ sort }) => ({ sort: sort === 'size' ? 'name' : 'size' })),
  },
]);

type ResourceChoices = TabChoices['resources'];

const getResourceChoices = (screen: Screen): ResourceChoices => screen.view.getState().node.choices.resources;

/** Shows another type or resource, with the cursor on the first or the given row. Hides secrets again. */
function showResources(screen: Screen, change: Partial<ResourceChoices>, cursor: string | null = null): void {
  updateTabChoices(screen, 'resources', { ...change, showsSecrets: false });
  updatePageView(screen, 'node-resources', { cursor, filter: '', top: 0, isWhole: false });
}

/** Returns the type or resource that Enter opens, or the reason why nothing can be opened. */
function getResourceToOpen(screen: Screen): Partial<ResourceChoices> | string {
  const { type, id } = getResourceChoices(screen);
  if (id !== null) return 'already shown in full';
  const key = getSelectedSheetRow(screen, 'resources')?.key;
  if (key === undefined) return 'nothing to open';
  if (type === null) return { type: key };
  const own = parseResourceRowKey(key);
  return own === null ? 'this row has no usable ID' : { id: own };
}

function goToParentResource(screen: Screen): void {
  const { type, id } = getResourceChoices(screen);
  if (id !== null) showResources(screen, { id: null }, toResourceRowKey(id));
  else showResources(screen, { type: null, isWatched: false }, type);
}

function findWatchBlocker(screen: Screen): string | null {
  const { type, id } = getResourceChoices(screen);
  if (type === null) return 'only a type can be watched; press Enter to open one';
  return id === null ? null : `only a type can be watched; press ${keyLabel('parent', '-')} to go back to it`;
}

/** The sheet has secrets if a note above its rows says that they are hidden or shown. */
const hasSecrets = (screen: Screen): boolean =>
  (getTabSheet(screen, 'resources')?.notes ?? []).some(
    (note) => note === secretsVisibleNote || note === secretsMaskedNote,
  );

export const resourcesBindings = bindKeys('node-resources', [
  {
    keys: ['enter'],
    footer: 'open',
    description: 'open the selected type, or the selected resource as YAML',
    ...defineKeyAction((screen) => {
      const change = getResourceToOpen(screen);
      return typeof change === 'string' ? change : () => showResources(screen, change);
    }),
  },
  {
    name: 'parent',
    keys: ['-', 'backspace'],
    footer: 'up',
    description: 'go back from a resource to its type, then to all types',
    unavailable: (screen) => (getResourceChoices(screen).type === null ? 'already showing all types' : null),
    run: goToParentResource,
  },
  {
    name: 'watch',
    keys: ['w'],
    footer: 'watch',
    description: 'watch for changes, or stop watching',
    unavailable: findWatchBlocker,
    run: (screen) => showResources(screen, { isWatched: !getResourceChoices(screen).isWatched }),
  },
  {
    name: 'secrets',
    keys: ['v'],
    footer: 'secrets',
    description: 'show or hide secrets',
    unavailable: (screen) => (hasSecrets(screen) ? null : 'no secrets here'),
    run: (screen) => updateTabChoices(screen, 'resources', { showsSecrets: !getResourceChoices(screen).showsSecrets }),
  },
]);
