import type { FaultListItem, FaultPickerRow, FaultPickerState } from '../core/page-states.ts';

const noFaultRow: FaultPickerRow = { fault: null, symptom: 'Nothing goes wrong.', isOfNode: false };

/** These faults are offered besides the "upgrade-" faults. The value is true if the fault affects a single node. */
const isPerNodeByExtraFault: Readonly<Record<string, boolean>> = {
  'etcd-lost': true,
  'rebuild-hangs': true,
  'api-down': false,
};

/** Lists the practice cluster's faults that suit an upgrade, with the upgrade faults first. */
export function buildFaultPickerRows(faults: readonly FaultListItem[]): readonly FaultPickerRow[] {
  const isUpgradeFault = (name: string): boolean => name.startsWith('upgrade-');
  const others = Object.keys(isPerNodeByExtraFault).flatMap((faultName) =>
    faults.filter(({ name }) => name === faultName),
  );
  return [
    noFaultRow,
    ...[...faults.filter(({ name }) => isUpgradeFault(name)), ...others].map(({ name, description }) => ({
      fault: name,
      symptom: description,
      isOfNode: isPerNodeByExtraFault[name] ?? true,
    })),
  ];
}

/** Returns the address of the fault's node, or null if the fault does not affect a single node. */
export function getFaultTarget(
  { places }: FaultPickerState,
  row: FaultPickerRow,
  defaultTarget: string | null,
): string | null {
  if (row.fault === null || !row.isOfNode) return null;
  return places[row.fault] ?? defaultTarget;
}

export const getSelectedFault = ({ rows, cursor }: FaultPickerState): FaultPickerRow | null => rows[cursor] ?? null;

export function withFaultCursorMoved(view: FaultPickerState, steps: number): FaultPickerState {
  return { ...view, cursor: Math.min(view.rows.length - 1, Math.max(0, view.cursor + steps)) };
}

/** Moves the selected fault to the next or previous node, wrapping around. */
export function cycleFaultTarget(
  view: FaultPickerState,
  addresses: readonly string[],
  defaultTarget: string | null,
  direction: 1 | -1,
): FaultPickerState {
  const row = getSelectedFault(view);
  if (!row?.fault || !row.isOfNode || addresses.length === 0) return view;
  const at = addresses.indexOf(getFaultTarget(view, row, defaultTarget) ?? '');
  const next = addresses[(Math.max(0, at) + direction + addresses.length) % addresses.length];
  return next === undefined ? view : { ...view, places: { ...view.places, [row.fault]: next } };
}

/** Returns the faults that Enter starts with: the marked ones, or otherwise the selected one. */
export const listChosenFaults = ({ rows, marked, cursor }: FaultPickerState): readonly FaultPickerRow[] =>
  rows.filter(({ fault }, at) => fault !== null && (marked.length === 0 ? at === cursor : marked.includes(fault)));

/** Marks or unmarks the selected fault. A marked fault keeps its node even if the default node changes later. */
export function toggleFaultMark(view: FaultPickerState, defaultTarget: string | null): FaultPickerState {
  const row = getSelectedFault(view);
  if (!row) return view;
  const { fault } = row;
  if (fault === null) return { ...view, marked: [] };
  if (view.marked.includes(fault)) return { ...view, marked: view.marked.filter((name) => name !== fault) };
  const target = getFaultTarget(view, row, defaultTarget);
  if (row.isOfNode && target === null) return view;
  const places = target === null ? view.places : { ...view.places, [fault]: target };
  return { ...view, places, marked: [...view.marked, fault] };
}
