import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getTabForPage } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { getServiceCursorIndex } from '../core/services.ts';
import { getSelectedService, moveSelection } from '../core/view-state.ts';

const toggleItem = (list: readonly string[], item: string): readonly string[] =>
  list.includes(item) ? list.filter((other) => other !== item) : [...list, item];

/** Returns the address of the node whose screen is open, even if other pages cover it, or null if there is none. */
export function getOpenNodeAddress({ view }: Screen): string | null {
  const { pages, node } = view.getState();
  return pages.some((page) => getTabForPage(page) !== null) ? node.address : null;
}

/** Returns the nodes that a command acts on. An open node screen wins over marks, and marks win over the selection. */
export function getTargetAddresses(screen: Screen): readonly string[] {
  const { byId } = screen.cluster().nodes;
  const opened = getOpenNodeAddress(screen);
  const isKnown = (address: string): boolean => byId[address] !== undefined;
  if (opened !== null) return [opened].filter(isKnown);
  const known = screen.view.getState().marked.filter(isKnown);
  const selected = screen.selectedId();
  return known.length > 0 || selected === null ? known : [selected];
}

/** Returns undefined unless there is exactly one target node. */
export function getSingleTargetNode(screen: Screen): NodeRecord | undefined {
  const [address, ...others] = getTargetAddresses(screen);
  return address === undefined || others.length > 0 ? undefined : screen.cluster().nodes.byId[address];
}

export function toggleNodeMark(screen: Screen): void {
  const selected = screen.selectedId();
  if (selected === null) return;
  const ids = screen.shownIds();
  screen.view.setState(({ marked }) => ({
    marked: toggleItem(marked, selected),
    selected: moveSelection(ids, selected, 1),
  }));
}

/** Nodes hidden by a filter retain their mark. */
export function markAllVisibleNodes(screen: Screen): void {
  const ids = screen.shownIds();
  screen.view.setState(({ marked }) => ({ marked: [...new Set([...marked, ...ids])] }));
}

/** A node that disappears loses its mark, and does not get it back if it returns. */
export function pruneNodeMarks(screen: Screen): void {
  const { byId } = screen.cluster().nodes;
  const { marked } = screen.view.getState();
  const remaining = marked.filter((address) => byId[address] !== undefined);
  if (remaining.length < marked.length) screen.view.setState({ marked: remaining });
}

export function getSelectedServiceId(screen: Screen): string | null {
  const services = screen.shownServices();
  const chosen = getSelectedService(screen.view.getState(), screen.selectedId() ?? undefined);
  return services[getServiceCursorIndex(services, chosen)]?.id ?? null;
}

export function toggleServiceMark(screen: Screen): void {
  const service = getSelectedServiceId(screen);
  if (service === null) return;
  const names = screen.shownServices().map(({ id }) => id);
  screen.view.setState(({ markedServices }) => ({
    markedServices: toggleItem(markedServices, service),
    service: moveSelection(names, service, 1),
  }));
}
