import type { LogTarget } from '../../domain/logs/container-selection.ts';
import type { TabName } from '../../views/sheet.ts';
import { type TabChoices, withSecretsHidden } from '../../views/tabs/tab.ts';
import { tabNames } from '../../views/tabs/tabs.ts';
import { getTabForPage, tabPages, toTabPageName } from '../core/page-names.ts';
import type { NodeScreenState } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { nextInCycle } from '../format/cycle.ts';
import { resumeFollowing, updateLogView } from '../logs/commands.ts';
import { closeAllPages, getPageViewState, getTopPage, openFilterField, openPage } from '../pages/commands.ts';
import { listTabCommands } from './tab-state.ts';

function updateNodeScreen(screen: Screen, change: Partial<NodeScreenState>): void {
  screen.view.setState(({ node }) => ({ node: { ...node, ...change } }));
}

export function updateTabChoices<K extends keyof TabChoices>(
  screen: Screen,
  tab: K,
  change: Partial<TabChoices[K]>,
): void {
  const { choices } = screen.view.getState().node;
  updateNodeScreen(screen, { choices: { ...choices, [tab]: { ...choices[tab], ...change } } });
}

/** Returns null if the node screen is not on top. */
export const getVisibleTab = (screen: Screen): TabName | null => getTabForPage(getTopPage(screen));

/** Opens the node screen on a tab. For a different node, the tabs start at the top without a filter. */
export function openNodeScreen(screen: Screen, address: string, tab?: TabName): void {
  const { node, pageViews } = screen.view.getState();
  const isOther = node.address !== address;
  const others = Object.entries(pageViews).filter(([name]) => !tabPages.some((page) => page === name));
  if (isOther) screen.view.setState({ pageViews: Object.fromEntries(others) });
  // The node is also selected in the table, so that the cursor is on it when the user returns there.
  screen.view.setState({ selected: address });
  updateNodeScreen(screen, { address, tab: tab ?? node.tab });
  showTab(screen, tab ?? node.tab);
}

/** Shows another tab at its last scroll and cursor position. */
export function showTab(screen: Screen, tab: TabName): void {
  const page = toTabPageName(tab);
  const view = getPageViewState(screen, page);
  screen.view.setState(({ pages }) => ({
    pages: pages.filter((candidate) => getTabForPage(candidate) === null),
  }));
  openPage(screen, page, { ...view, field: null });
  updateNodeScreen(screen, { tab });
  hideTabSecrets(screen);
}

/** Secrets are hidden again whenever the user leaves a tab. */
export function hideTabSecrets(screen: Screen): void {
  const { choices } = screen.view.getState().node;
  const hidden = withSecretsHidden(choices);
  if (hidden !== choices) updateNodeScreen(screen, { choices: hidden });
}

export function cycleTab(screen: Screen, direction: 1 | -1): void {
  showTab(screen, nextInCycle(tabNames, getVisibleTab(screen) ?? 'overview', direction));
}

/** Shows the same tab for the next or previous node in the table. */
export function cycleOpenNode(screen: Screen, steps: number): void {
  const ids = screen.shownIds();
  const at = ids.indexOf(screen.view.getState().node.address ?? '');
  const next = ids[(at + steps + ids.length) % ids.length];
  if (next !== undefined) openNodeScreen(screen, next);
}

export const findNextNodeBlocker = (screen: Screen): string | null =>
  screen.shownIds().length < 2 ? 'no other node in the table' : null;

export function openTabFilter(screen: Screen): void {
  const tab = getVisibleTab(screen);
  if (tab !== null) openFilterField(screen, toTabPageName(tab));
}

export async function copyTabCommands(screen: Screen): Promise<void> {
  const tab = getVisibleTab(screen);
  const { address } = screen.view.getState().node;
  if (tab === null || address === null) return;
  const lines = listTabCommands(screen, tab).flatMap((command) => {
    const planned = screen.sources.tabs.command(command, address);
    return planned === null ? [] : [screen.upgrade.shown(planned)];
  });
  if (lines.length === 0) screen.showNote('no command to copy, because no endpoint is known');
  else screen.showNote(await screen.exporter.copy(lines.join('\n')));
}

/** Refreshes the tab and the live view. */
export function refreshTab(screen: Screen): void {
  screen.sources.tabs.again();
  screen.refresh();
}

/** Shows the log full screen. Leaving it returns to the tab or page that is open now. */
export function showTabLog(screen: Screen, source: LogTarget | readonly LogTarget[], page = getTopPage(screen)): void {
  const tab = getVisibleTab(screen) ?? (page && { page });
  closeAllPages(screen);
  screen.view.setState({ pane: 'log' });
  resumeFollowing(screen);
  updateLogView(screen, { picked: [source].flat(), isFull: true });
  updateNodeScreen(screen, { behindLog: tab });
}

export function closeFullScreenLog(screen: Screen): void {
  const { behindLog } = screen.view.getState().node;
  updateLogView(screen, behindLog === null ? { isFull: false } : { isFull: false, picked: null });
  updateNodeScreen(screen, { behindLog: null });
}

/** Closes the full-screen log and returns to the tab or page that opened it, at its old position. */
export function returnFromLog(screen: Screen): void {
  const { behindLog } = screen.view.getState().node;
  closeFullScreenLog(screen);
  if (behindLog === null) return;
  screen.view.setState({ pane: 'table' });
  resumeFollowing(screen);
  if (typeof behindLog === 'string') showTab(screen, behindLog);
  else openPage(screen, behindLog.page, getPageViewState(screen, behindLog.page));
  if (getTopPage(screen) === 'apps') screen.sources.apps.setShown(true);
}
