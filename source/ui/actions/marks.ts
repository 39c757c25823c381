import type { NodeRecord } from '../../domain/node.ts';
import { tabOfPage } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { serviceIndex } from '../core/services.ts';
import { chosenService, moveSelection } from '../core/view-state.ts';

const toggled = (list: readonly string[], one: string): readonly string[] =>
  list.includes(one) ? list.filter((other) => other !== one) : [...list, one];

/** The node's screen counts as open even if other pages cover it. */
export function openedNode({ view }: Screen): string | null {
  const { pages, node } = view.getState();
  return pages.some((page) => tabOfPage(page) !== null) ? node.address : null;
}

/** A command acts on the node whose screen is open, or else on the marked nodes, or else on the selected one. */
export function targetNodes(screen: Screen): readonly string[] {
  const { byId } = screen.cluster().nodes;
  const opened = openedNode(screen);
  const isThere = (address: string): boolean => byId[address] !== undefined;
  if (opened !== null) return [opened].filter(isThere);
  const known = screen.view.getState().marked.filter(isThere);
  const selected = screen.selectedId();
  return known.length > 0 || selected === null ? known : [selected];
}

/** Returns undefined unless there is exactly one target node. */
export function onlyTarget(screen: Screen): NodeRecord | undefined {
  const [address, ...others] = targetNodes(screen);
  return address === undefined || others.length > 0 ? undefined : screen.cluster().nodes.byId[address];
}

/** Toggles the mark of the selected node and moves down. */
export function toggleNodeMark(screen: Screen): void {
  const selected = screen.selectedId();
  if (selected === null) return;
  const ids = screen.shownIds();
  screen.view.setState(({ marked }) => ({
    marked: toggled(marked, selected),
    selected: moveSelection(ids, selected, 1),
  }));
}

/** Nodes hidden by a filter retain their mark. */
export function markAllShown(screen: Screen): void {
  const ids = screen.shownIds();
  screen.view.setState(({ marked }) => ({ marked: [...new Set([...marked, ...ids])] }));
}

export function endNodeMarks(screen: Screen): void {
  screen.view.setState({ marked: [] });
}

/** A node that disappears loses its mark, and does not get it back if it returns. */
export function dropGoneMarks(screen: Screen): void {
  const { byId } = screen.cluster().nodes;
  const { marked } = screen.view.getState();
  const left = marked.filter((address) => byId[address] !== undefined);
  if (left.length < marked.length) screen.view.setState({ marked: left });
}

export function serviceAtCursor(screen: Screen): string | null {
  const services = screen.shownServices();
  const chosen = chosenService(screen.view.getState(), screen.selectedId() ?? undefined);
  return services[serviceIndex(services, chosen)]?.id ?? null;
}

/** Toggles the mark of the selected service and moves down. */
export function toggleServiceMark(screen: Screen): void {
  const service = serviceAtCursor(screen);
  if (service === null) return;
  const names = screen.shownServices().map(({ id }) => id);
  screen.view.setState(({ markedServices }) => ({
    markedServices: toggled(markedServices, service),
    service: moveSelection(names, service, 1),
  }));
}

export function endServiceMarks(screen: Screen): void {
  screen.view.setState({ markedServices: [] });
}
