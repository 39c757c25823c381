import { formatKey } from '../domain/base/custom-keys.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { viewNames } from '../views/views.ts';
import { getTabForPage, type PageName, tabPages } from './core/page-names.ts';
import type { Screen } from './core/screen.ts';
import type { ViewState } from './core/view-state.ts';
import { isValidTableShare } from './format/layout.ts';
import { isNodeSort } from './format/node-rows.ts';
import { openNodeScreen } from './tabs/commands.ts';
import { openView } from './views/commands.ts';

/** This part of a cluster's live view is restored at the next start. */
export interface RememberedView extends Pick<ViewState, 'sort' | 'filter' | 'tableShare'> {
  /** The open page, or null for the node table. */
  readonly page: PageName | null;
  /** If the page is a tab, this is the address of its node. */
  readonly node: string | null;
}

/** The contexts view is not restored, because users open it to switch to another cluster. */
const restorableViews = viewNames.filter((name) => name !== 'contexts');

/** Only read-only pages are reopened. The others start a change or ask for input. */
const openersByPage: Readonly<Partial<Record<PageName, (screen: Screen) => void>>> = Object.fromEntries(
  restorableViews.map((name) => [name, (screen: Screen) => openView(screen, name)]),
);
const restorablePages = [...tabPages, ...(Object.keys(openersByPage) as readonly PageName[])];

export function toRememberedView({ sort, filter, tableShare, pages, node }: ViewState): RememberedView {
  const page = pages.findLast((name) => restorablePages.includes(name)) ?? null;
  return { sort, filter, tableShare, page, node: getTabForPage(page) === null ? null : node.address };
}

/** Returns the valid fields of the saved view and ignores the rest. */
export function parseRememberedView(saved: Readonly<Record<string, unknown>>): Partial<RememberedView> {
  const { sort, filter, tableShare, page, node } = saved;
  // Files saved by earlier versions use the name "health" for the doctor page.
  const open = restorablePages.find((name) => name === (page === 'health' ? 'doctor' : page));
  return {
    ...(isNodeSort(sort) && { sort }),
    ...(typeof filter === 'string' && { filter: sanitizeLine(filter).slice(0, 200) }),
    ...(typeof tableShare === 'number' && isValidTableShare(tableShare) && { tableShare }),
    ...(open && { page: open }),
    ...(typeof node === 'string' && { node }),
  };
}

type RememberedPage = Pick<RememberedView, 'page' | 'node'>;

/** Returns false if the nodes that the page shows are not known yet. */
function tryOpenPage(screen: Screen, { page, node }: RememberedPage): boolean {
  const { ids, byId } = screen.cluster().nodes;
  const tab = getTabForPage(page);
  if (page === null || ids.length === 0 || (tab !== null && !byId[node ?? ''])) return false;
  if (tab !== null && node) openNodeScreen(screen, node, tab);
  else openersByPage[page]?.(screen);
  screen.showNote(`this is the page that you last had open; ${formatKey('escape')} shows the nodes`);
  return true;
}

/** After this time, the page is no longer reopened, because its sudden appearance would surprise the user. */
const reopenTimeoutMs = 5000;

/** Opens the remembered page once its node is known, unless the user has navigated elsewhere by then. */
export function reopenPage(
  screen: Screen,
  remembered: RememberedPage,
  subscribe: (listener: () => void) => () => void,
): void {
  if (remembered.page === null) return;
  const deadline = screen.now() + reopenTimeoutMs;
  const snapshotNavigation = ({ pages, dialog, pane, selected, filterField }: ViewState): string =>
    JSON.stringify([pages, dialog, pane, selected, filterField]);
  const start = snapshotNavigation(screen.view.getState());
  const isOver = (): boolean =>
    screen.now() > deadline || snapshotNavigation(screen.view.getState()) !== start || tryOpenPage(screen, remembered);
  if (isOver()) return;
  const stop = subscribe(() => {
    if (isOver()) stop();
  });
}
