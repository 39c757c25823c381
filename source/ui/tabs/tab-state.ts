import { getLoadError, isNotAllowed } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { NodeComparison } from '../../domain/drift/drift-state.ts';
import type { TabReadRequest } from '../../state/tabs/tab-reader.ts';
import { getStoredReading } from '../../state/tabs/tab-store.ts';
import { filterSheet, type Sheet, type SheetRow, type TabName } from '../../views/sheet.ts';
import { getReadingCommand, getReadingDefinition } from '../../views/tabs/reading-requests.ts';
import type { TabInput } from '../../views/tabs/tab.ts';
import { tabsByName } from '../../views/tabs/tabs.ts';
import { createResultCache } from '../core/cache.ts';
import { getTabForPage, toTabPageName } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';

/** Returns the node whose screen is open, or null if it has disappeared. */
export function getOpenNode(screen: Screen): NodeRecord | null {
  const { address } = screen.view.getState().node;
  return address === null ? null : (screen.cluster().nodes.byId[address] ?? null);
}

/** Returns how the node's configuration compares with the configuration folder. */
const getConfigComparison = (screen: Screen, address: string | null): NodeComparison | undefined =>
  address === null ? undefined : screen.sources.drift.getState().nodes[address];

function buildTabInput(screen: Screen): TabInput | null {
  const node = getOpenNode(screen);
  if (node === null) return null;
  const cluster = screen.cluster();
  const state = screen.sources.tabs.getState();
  // Never show data of the previous node while this one is still loading.
  const own = state.address === node.address ? state : { readings: {} };
  return {
    node,
    cluster,
    choices: screen.view.getState().node.choices,
    read: (reading, args) => getStoredReading(own, reading, args),
    now: cluster.clock,
    comparison: getConfigComparison(screen, node.address),
  };
}

/** A sheet is cached until one of its inputs changes. */
const cacheSheet = createResultCache<Sheet | null>();

/** Returns the tab's sheet with the filter applied, or null if no node is open. */
export function getTabSheet(screen: Screen, tab: TabName): Sheet | null {
  const { filter } = getPageViewState(screen, toTabPageName(tab));
  const { node } = screen.view.getState();
  const inputs = [
    tab,
    filter,
    node,
    screen.cluster(),
    screen.sources.tabs.getState(),
    getConfigComparison(screen, node.address),
  ];
  return cacheSheet(screen, inputs, () => {
    const input = buildTabInput(screen);
    return input === null ? null : filterSheet(tabsByName[tab].sheet(input), filter);
  });
}

/** Returns the talosctl commands behind the tab, as typed after `talosctl -n NODE`. */
export function listTabCommands(screen: Screen, tab: TabName): readonly (readonly string[])[] {
  const input = buildTabInput(screen);
  if (input === null) return [];
  const { readings, live } = tabsByName[tab];
  return [...(live?.(input) ?? []), ...readings(input.choices, input.node).map(getReadingCommand)];
}

/** Returns "live" or "interrupted" for a tab that streams its data, and null for other tabs. */
export function describeStreamStatus(screen: Screen, tab: TabName): string | null {
  const readings = tabsByName[tab].readings(screen.view.getState().node.choices, getOpenNode(screen));
  const stream = readings.find(({ reading }) => getReadingDefinition(reading).kind === 'stream');
  if (stream === undefined) return null;
  const { loaded } = getStoredReading(screen.sources.tabs.getState(), stream.reading, stream.args);
  return getLoadError(loaded) === null || isNotAllowed(loaded) ? 'live' : 'interrupted';
}

/** Heading keys start with this character, so that they cannot collide with row keys, which never do. */
export const headingKeyPrefix = '\u0000';

export function getSelectedSheetRow(screen: Screen, tab: TabName): SheetRow | null {
  const rows = (getTabSheet(screen, tab)?.sections ?? []).flatMap((section) => section.rows);
  const { cursor } = getPageViewState(screen, toTabPageName(tab));
  if (cursor?.startsWith(headingKeyPrefix)) return null;
  return rows.find(({ key }) => key === cursor) ?? rows[0] ?? null;
}

/** Returns what to read for the visible tab, or null if no tab is visible. */
export function buildTabReadRequest(screen: Screen): TabReadRequest | null {
  const { pages, dialog, node } = screen.view.getState();
  const tab = getTabForPage(pages.at(-1));
  if (tab === null || dialog !== 'none' || node.address === null) return null;
  const { readings, everyMs, shouldDiscard } = tabsByName[tab];
  const record = screen.cluster().nodes.byId[node.address] ?? null;
  return {
    address: node.address,
    readings: readings(node.choices, record),
    everyMs,
    shouldDiscard: typeof shouldDiscard === 'function' ? shouldDiscard(node.choices) : (shouldDiscard ?? false),
  };
}
