import { initialRehearsal, type RehearsalView } from '../core/page-states.ts';
import type { Binding, Screen } from '../core/screen.ts';
import { faultAtCursor, faultPlace, moveCursor, movePlace, rehearsalRows, toggleFault } from './rehearsal-view.ts';

const getPickerState = (screen: Screen): RehearsalView => screen.view.getState().rehearsal;

function change(screen: Screen, rehearsal: RehearsalView): void {
  screen.view.setState({ rehearsal });
}

/** Nodes that are not part of the upgrade come last. */
const inOrder = (screen: Screen): readonly string[] => {
  const { nodes } = screen.plan();
  const going = nodes.filter(({ part }) => part === 'upgrade');
  return [...going, ...nodes.filter(({ part }) => part !== 'upgrade')].map(({ address }) => address);
};

/** The default is the second node, so that the fault is neither the first nor the last thing the user sees. */
export function usualPlace(screen: Screen): string | null {
  const [first = null, second = first] = inOrder(screen);
  return second;
}

/** Does nothing on a real cluster, or if the faults were given on the command line. */
export function openRehearsal(screen: Screen): void {
  const [any = ''] = screen.cluster().nodes.ids;
  if (!screen.faults || screen.faults.wereGiven) return;
  change(screen, { ...initialRehearsal, rows: rehearsalRows(screen.faults.list(any)) });
  screen.view.setState({ dialog: 'rehearsal' });
}

export function moveRehearsal(screen: Screen, steps: number): void {
  change(screen, moveCursor(getPickerState(screen), steps));
}

function findMoveFaultBlocker(screen: Screen): string | null {
  const row = faultAtCursor(getPickerState(screen));
  if (row?.fault === null) return 'this row sets no fault';
  if (!row?.isOfNode) return 'this fault affects the whole cluster';
  return inOrder(screen).length < 2 ? 'no other node' : null;
}

function changePlace(screen: Screen, direction: 1 | -1): void {
  change(screen, movePlace(getPickerState(screen), inOrder(screen), usualPlace(screen), direction));
}

function markRow(screen: Screen): void {
  change(screen, toggleFault(getPickerState(screen), usualPlace(screen)));
}

/** Turns on all marked faults and refreshes everything. */
function beginRehearsal(screen: Screen): void {
  const { faults } = screen;
  const view = getPickerState(screen);
  for (const row of view.rows) {
    if (row.fault === null || !view.marked.includes(row.fault)) continue;
    const place = faultPlace(view, row, usualPlace(screen)) ?? '';
    const holds = faults?.list(place).some(({ name, active }) => name === row.fault && active);
    if (!holds) faults?.toggle(row.fault, place);
  }
  screen.view.setState({ dialog: 'none' });
  if (view.marked.length === 0) return;
  screen.refresh();
  screen.upgrade.refresh();
}

function closeRehearsal(screen: Screen): void {
  screen.view.setState({ dialog: 'none' });
}

/** The fault picker is the first page of a practice upgrade. */
export const rehearsalBindings: readonly Binding[] = [
  {
    keys: ['enter'],
    focus: ['rehearsal'],
    footer: 'start',
    description: 'start the rehearsal with the marked faults',
    practice: true,
    run: beginRehearsal,
  },
  {
    keys: [' '],
    focus: ['rehearsal'],
    footer: 'mark',
    description: 'mark or unmark a fault',
    practice: true,
    run: markRow,
  },
  {
    keys: ['right'],
    focus: ['rehearsal'],
    footer: 'node',
    description: 'move the fault to the next node',
    practice: true,
    unavailable: findMoveFaultBlocker,
    run: (screen) => changePlace(screen, 1),
  },
  {
    keys: ['left'],
    focus: ['rehearsal'],
    footer: null,
    description: 'move the fault to the previous node',
    practice: true,
    unavailable: findMoveFaultBlocker,
    run: (screen) => changePlace(screen, -1),
  },
  {
    keys: ['escape', 'q'],
    focus: ['rehearsal'],
    footer: 'no faults',
    description: 'start without faults',
    practice: true,
    run: closeRehearsal,
  },
];
