import { filterSheet, type SheetSection } from '../../views/sheet.ts';
import type { ViewInput } from '../../views/view.ts';
import { getViewDefinition, type ViewName } from '../../views/views.ts';
import { type PageName, toTabPageName } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState, getTopPage } from './commands.ts';

export function getViewDataSource(screen: Screen, name: ViewName) {
  const { store, refresh = screen.refresh, open = refresh } = screen.pageControls(name).source?.(screen) ?? {};
  return { state: store?.getState() ?? null, open, refresh };
}

export function getViewInput(screen: Screen, name: ViewName): ViewInput<unknown> {
  const { marked } = screen.view.getState();
  const cluster = screen.cluster();
  return {
    cluster,
    viewState: getViewDataSource(screen, name).state,
    nodes: marked.length > 0 ? marked : cluster.nodes.ids,
    now: cluster.clock,
  };
}

interface CachedViewData {
  readonly inputs: readonly unknown[];
  readonly rows: readonly unknown[];
  readonly table: SheetSection;
}

/** The data is cached until one of its inputs changes, because every key and footer line needs it. */
const viewDataCache = new WeakMap<Screen, Map<ViewName, CachedViewData>>();

function getViewData(screen: Screen, name: ViewName): CachedViewData {
  const input = getViewInput(screen, name);
  const { filter } = getPageViewState(screen, name);
  const inputs = [input.cluster, input.viewState, input.nodes, filter];
  const cache = viewDataCache.get(screen) ?? new Map<ViewName, CachedViewData>();
  const cached = cache.get(name);
  if (cached?.inputs.every((cachedInput, at) => cachedInput === inputs[at])) return cached;
  const view = getViewDefinition(name);
  const whole = view.table(input);
  const [table = whole] = filterSheet({ summary: '', sections: [whole], notes: [] }, filter).sections;
  const keys = new Set(table.rows.map(({ key }) => key));
  const data = { inputs, rows: view.rows(input).filter((row) => keys.has(view.getKey(row))), table };
  viewDataCache.set(screen, cache.set(name, data));
  return data;
}

export const getFilteredViewTable = (screen: Screen, name: ViewName): SheetSection => getViewData(screen, name).table;

/** Returns the top page if it is the node tab that shows this view's rows, and otherwise the view's own page. */
export function getPageShowingView(screen: Screen, name: ViewName): PageName {
  const { tab } = getViewDefinition(name);
  const page = tab && toTabPageName(tab);
  return page !== undefined && getTopPage(screen) === page ? page : name;
}

export function getViewRowAtCursor(screen: Screen, name: ViewName): unknown {
  const view = getViewDefinition(name);
  const { rows } = getViewData(screen, name);
  const pageName = getPageShowingView(screen, name);
  const { cursor } = getPageViewState(screen, pageName);
  const { address } = screen.view.getState().node;
  const isDefaultRow = (row: unknown): boolean =>
    pageName === name ? (view.isInitial?.(row) ?? false) : view.getNodes(row).includes(address ?? '');
  return rows.find((row) => view.getKey(row) === cursor) ?? rows.find(isDefaultRow) ?? rows[0];
}

/** If the row is about several nodes, this prefers the selected node and falls back to the first. */
export function getViewNodeAtCursor(screen: Screen, name: ViewName): string | null {
  const row = getViewRowAtCursor(screen, name);
  const addresses = row === undefined ? [] : getViewDefinition(name).getNodes(row);
  const selected = screen.selectedId();
  return addresses.find((address) => address === selected) ?? addresses[0] ?? null;
}
