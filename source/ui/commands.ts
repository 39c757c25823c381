import { layoutScreen, nextShare } from './format/layout.ts';
import type { Screen } from './screen.ts';
import { type Pane, panes } from './view-state.ts';

export function focusPane(screen: Screen, pane: Pane): void {
  screen.view.setState({ pane });
}

/** Moves the focus to the next or previous pane, wrapping around. */
export function cyclePane(screen: Screen, direction: 1 | -1): void {
  screen.view.setState(({ pane }) => {
    const next = (panes.indexOf(pane) + direction + panes.length) % panes.length;
    return { pane: panes[next] ?? 'table' };
  });
}

/** Makes the table taller or shorter. */
export function changeShare(screen: Screen, direction: 1 | -1): void {
  screen.view.setState({ tableShare: nextShare(screen.layout(), direction) });
}

/** Why the table cannot become taller (or shorter); null if it can. */
export function whyNoShare(screen: Screen, direction: 1 | -1): string | null {
  const layout = screen.layout();
  if (layout.table === 0 || layout.log === 0) return 'only one pane fits';
  const { table } = layoutScreen({ ...layout.needs, tableShare: nextShare(layout, direction) });
  if (table !== layout.table) return null;
  return direction === 1 ? 'the node table cannot grow further' : 'the node table cannot shrink further';
}

export function openFaults({ faults, view }: Screen, address: string): void {
  if (faults)
    view.setState({ dialog: 'faults', faults: faults.list(address), faultIndex: 0, faultsOf: address });
}

/** Toggles the selected fault and refreshes everything to show its effect. */
export function switchFault(screen: Screen): void {
  const { faults, faultIndex, faultsOf: address } = screen.view.getState();
  const fault = faults[faultIndex];
  if (!screen.faults || !fault) return;
  screen.faults.toggle(fault.name, address);
  screen.view.setState({ faults: screen.faults.list(address) });
  screen.refresh();
}
