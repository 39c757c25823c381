import { nextInCycle } from '../format/cycle.ts';
import { layoutScreen, type Pane, panesInTabOrder, stepTableShare } from '../format/layout.ts';
import type { Screen } from './screen.ts';

export function focusPane(screen: Screen, pane: Pane): void {
  // Leaving the log pane unpauses the log, because the other panes have no key for that.
  screen.view.setState(({ log }) => ({
    pane,
    log: pane === 'log' ? log : { ...log, pause: null, selectionStart: null },
  }));
}

/** Moves the focus to the next or previous pane, wrapping around. */
export function cyclePane(screen: Screen, direction: 1 | -1): void {
  focusPane(screen, nextInCycle(panesInTabOrder, screen.view.getState().pane, direction));
}

export function resizeNodeTable(screen: Screen, direction: 1 | -1): void {
  screen.view.setState({ tableShare: stepTableShare(screen.layout(), direction) });
}

export function findTableResizeBlocker(screen: Screen, direction: 1 | -1): string | null {
  const layout = screen.layout();
  if (layout.table === 0 || layout.log === 0) return 'only one pane fits';
  const { table } = layoutScreen({ ...layout.needs, tableShare: stepTableShare(layout, direction) });
  if (table !== layout.table) return null;
  return direction === 1 ? 'the node table cannot grow further' : 'the node table cannot shrink further';
}

/** The dialog offers these faults plus any that are active. `--fault` also accepts all the others. */
const featuredFaultNames: readonly string[] = [
  'node-down',
  'rebooting',
  'disk-full',
  'service-failed',
  'api-server-crashes',
  'clock-off',
  'cordoned',
  'etcd-alarm',
  'quorum-lost',
  'certificate-expired',
  'budget',
  'upgrade-rolls-back',
  'upgrade-breaks-network',
];

export function openFaultsDialog({ faults, view }: Screen, address: string): void {
  if (!faults) return;
  const all = faults.list(address);
  const shown = [
    ...featuredFaultNames.flatMap((name) => all.filter((fault) => fault.name === name)),
    ...all.filter(({ name, active }) => active && !featuredFaultNames.includes(name)),
  ];
  const before = view.getState();
  const selected = before.faults[before.faultIndex]?.name;
  const faultIndex = Math.max(
    0,
    shown.findIndex(({ name }) => name === selected),
  );
  view.setState({ dialog: 'faults', faults: shown, faultIndex, faultsNodeAddress: address });
}

/** Everything is refreshed afterwards to show the fault's effect. */
export function toggleSelectedFault(screen: Screen): void {
  const { faults, faultIndex, faultsNodeAddress: address } = screen.view.getState();
  const fault = faults[faultIndex];
  if (!screen.faults || !fault) return;
  screen.faults.toggle(fault.name, address);
  const updated = screen.faults.list(address);
  screen.view.setState({ faults: faults.map((old) => updated.find(({ name }) => name === old.name) ?? old) });
  screen.refresh();
}

export function closeDialog({ view }: Screen): void {
  view.setState({ dialog: 'none' });
}
