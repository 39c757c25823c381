import type { FaultLine, RehearsalRow, RehearsalView } from '../core/page-states.ts';

const nothing: RehearsalRow = { fault: null, seen: 'Nothing goes wrong.', isOfNode: false };

/** These other faults also suit an upgrade. The value is true if the fault affects a single node. */
const alsoOfUpgrades: Readonly<Record<string, boolean>> = {
  'etcd-lost': true,
  'rebuild-hangs': true,
  'api-down': false,
};

/** Lists the practice cluster's faults that suit an upgrade, with the upgrade faults first. */
export function rehearsalRows(faults: readonly FaultLine[]): readonly RehearsalRow[] {
  const isOfUpgrade = (name: string): boolean => name.startsWith('upgrade-');
  const others = Object.keys(alsoOfUpgrades).flatMap((wanted) => faults.filter(({ name }) => name === wanted));
  return [
    nothing,
    ...[...faults.filter(({ name }) => isOfUpgrade(name)), ...others].map(({ name, description }) => ({
      fault: name,
      seen: description,
      isOfNode: alsoOfUpgrades[name] ?? true,
    })),
  ];
}

/** Returns the address of the fault's node, or null if the fault does not affect a single node. */
export function faultPlace({ places }: RehearsalView, row: RehearsalRow, usual: string | null): string | null {
  if (row.fault === null || !row.isOfNode) return null;
  return places[row.fault] ?? usual;
}

export const faultAtCursor = ({ rows, cursor }: RehearsalView): RehearsalRow | null => rows[cursor] ?? null;

export function moveCursor(view: RehearsalView, steps: number): RehearsalView {
  return { ...view, cursor: Math.min(view.rows.length - 1, Math.max(0, view.cursor + steps)) };
}

/** Moves the selected fault to the next or previous node, wrapping around. */
export function movePlace(
  view: RehearsalView,
  addresses: readonly string[],
  usual: string | null,
  direction: 1 | -1,
): RehearsalView {
  const row = faultAtCursor(view);
  if (!row?.fault || !row.isOfNode || addresses.length === 0) return view;
  const at = addresses.indexOf(faultPlace(view, row, usual) ?? '');
  const next = addresses[(Math.max(0, at) + direction + addresses.length) % addresses.length];
  return next === undefined ? view : { ...view, places: { ...view.places, [row.fault]: next } };
}

/** Toggles the selected fault. Its node stays the same even if the default changes. */
export function toggleFault(view: RehearsalView, usual: string | null): RehearsalView {
  const row = faultAtCursor(view);
  if (!row) return view;
  const { fault } = row;
  if (fault === null) return { ...view, marked: [] };
  if (view.marked.includes(fault)) return { ...view, marked: view.marked.filter((name) => name !== fault) };
  const place = faultPlace(view, row, usual);
  if (row.isOfNode && place === null) return view;
  const places = place === null ? view.places : { ...view.places, [fault]: place };
  return { ...view, places, marked: [...view.marked, fault] };
}
