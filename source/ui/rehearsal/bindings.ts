import { pluralize } from '../../domain/base/count-text.ts';
import { closeDialog } from '../core/commands.ts';
import { type FaultPickerState, initialFaultPicker } from '../core/page-states.ts';
import { bindKeys, type Screen } from '../core/screen.ts';
import {
  buildFaultPickerRows,
  cycleFaultTarget,
  getFaultTarget,
  getSelectedFault,
  listChosenFaults,
  toggleFaultMark,
  withFaultCursorMoved,
} from './fault-picker-state.ts';

const getPickerState = (screen: Screen): FaultPickerState => screen.view.getState().rehearsal;

function setPickerState(screen: Screen, rehearsal: FaultPickerState): void {
  screen.view.setState({ rehearsal });
}

/** Nodes that are not part of the upgrade come last. */
const listNodesInUpgradeOrder = (screen: Screen): readonly string[] => {
  const { nodes } = screen.plan();
  const upgrading = nodes.filter(({ part }) => part === 'upgrade');
  return [...upgrading, ...nodes.filter(({ part }) => part !== 'upgrade')].map(({ address }) => address);
};

/** The default is the second node, so that the fault is neither the first nor the last thing the user sees. */
export function getDefaultFaultTarget(screen: Screen): string | null {
  const [first = null, second = first] = listNodesInUpgradeOrder(screen);
  return second;
}

/** Does nothing on a real cluster, or if the faults were given on the command line. */
export function openFaultPicker(screen: Screen): void {
  const [any = ''] = screen.cluster().nodes.ids;
  if (!screen.faults || screen.faults.wereGiven) return;
  setPickerState(screen, { ...initialFaultPicker, rows: buildFaultPickerRows(screen.faults.list(any)) });
  screen.view.setState({ dialog: 'rehearsal' });
}

export function moveFaultPickerCursor(screen: Screen, steps: number): void {
  setPickerState(screen, withFaultCursorMoved(getPickerState(screen), steps));
}

function findMoveFaultBlocker(screen: Screen): string | null {
  const row = getSelectedFault(getPickerState(screen));
  if (row?.fault === null) return 'this row sets no fault';
  if (!row?.isOfNode) return 'this fault affects the whole cluster';
  return listNodesInUpgradeOrder(screen).length < 2 ? 'no other node' : null;
}

function moveFaultToNextNode(screen: Screen, direction: 1 | -1): void {
  setPickerState(
    screen,
    cycleFaultTarget(getPickerState(screen), listNodesInUpgradeOrder(screen), getDefaultFaultTarget(screen), direction),
  );
}

function toggleSelectedFault(screen: Screen): void {
  setPickerState(screen, toggleFaultMark(getPickerState(screen), getDefaultFaultTarget(screen)));
}

function describeStart(screen: Screen): string {
  const view = getPickerState(screen);
  if (view.marked.length > 0) return `start with ${pluralize(view.marked.length, 'marked fault')}`;
  return listChosenFaults(view).length > 0 ? 'start with this fault' : 'start without faults';
}

function findStartBlocker(screen: Screen): string | null {
  const view = getPickerState(screen);
  const lacksNode = listChosenFaults(view).some(
    (row) => row.isOfNode && getFaultTarget(view, row, getDefaultFaultTarget(screen)) === null,
  );
  return lacksNode ? 'the nodes are still being read' : null;
}

function applyChosenFaults(screen: Screen): void {
  const { faults } = screen;
  const view = getPickerState(screen);
  const chosen = listChosenFaults(view);
  for (const row of chosen) {
    if (row.fault === null) continue;
    const target = getFaultTarget(view, row, getDefaultFaultTarget(screen)) ?? '';
    const isActive = faults?.list(target).some(({ name, active }) => name === row.fault && active);
    if (!isActive) faults?.toggle(row.fault, target);
  }
  screen.view.setState({ dialog: 'none' });
  if (chosen.length === 0) return;
  screen.showNote(`turned on: ${chosen.map(({ fault }) => fault).join(', ')}`);
  screen.refresh();
  screen.upgrade.refresh();
}

/** The fault picker is the first page of a practice upgrade. */
export const faultPickerBindings = bindKeys('rehearsal', [
  {
    keys: ['enter'],
    footer: 'start',
    footerNow: describeStart,
    description: 'start with the marked faults, or the selected one',
    practice: true,
    unavailable: findStartBlocker,
    run: applyChosenFaults,
  },
  {
    keys: [' '],
    footer: 'mark',
    description: 'mark or unmark a fault',
    practice: true,
    run: toggleSelectedFault,
  },
  {
    keys: ['right'],
    footer: 'node',
    description: 'move the fault to the next node',
    practice: true,
    unavailable: findMoveFaultBlocker,
    run: (screen) => moveFaultToNextNode(screen, 1),
  },
  {
    keys: ['left'],
    description: 'move the fault to the previous node',
    practice: true,
    unavailable: findMoveFaultBlocker,
    run: (screen) => moveFaultToNextNode(screen, -1),
  },
  {
    keys: ['escape', 'q'],
    footer: 'no faults',
    description: 'start without faults',
    practice: true,
    run: closeDialog,
  },
]);
