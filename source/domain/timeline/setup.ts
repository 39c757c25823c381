import { getLastValue } from '../base/loaded.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import type { SetupChange } from '../cluster/nodes/setup-change.ts';
import { normalizeExtension, toReplacementKey } from '../talos/schematic-change.ts';
import { filterByKind, findChangedPairs, type TimelineNote, toMachineSnapshot } from './notes.ts';

// A machine does not remember which extensions or address it had before, so the timeline does.

const listMissing = (names: readonly string[], from: readonly string[]): readonly string[] =>
  names.filter((name) => !from.map(toReplacementKey).includes(toReplacementKey(name)));

/** Returns the note of the node's extensions and address, which is the last one if nothing has changed. */
export function noteSetup(
  node: NodeRecord,
  own: readonly TimelineNote[],
  bootedAt: number,
  now: number,
): readonly TimelineNote[] {
  const list = getLastValue(node.facts.extensions)?.list;
  const last = filterByKind(own, 'setup').findLast(({ at }) => at <= now);
  // In maintenance mode, a machine runs whatever its boot medium has.
  const isInstalled = ['booting', 'running'].includes(getLastValue(node.facts.machineStatus)?.stage ?? '');
  if (!list || !isInstalled) return last ? [last] : [];
  const extensions = list.map(({ name }) => normalizeExtension(name)).sort();
  const isSameImage = last?.extensions.join() === extensions.join();
  // A machine with several addresses may be read at any of them.
  if (last && isSameImage && [node.address, ...node.announced.addresses].includes(last.machine.address)) return [last];
  // Extensions change only with a boot.
  const at = !isSameImage && bootedAt > (last?.at ?? 0) ? Math.min(bootedAt, now) : now;
  return [{ kind: 'setup', machine: toMachineSnapshot(node), at, extensions }];
}

/** Returns the last two notes in a row that differ. */
const findLastChange = <T>(notes: readonly T[], getValue: (note: T) => string) =>
  findChangedPairs(notes, getValue).slice(-1);

/** @param own - the notes of one machine */
export function listSetupChanges(own: readonly TimelineNote[]): readonly SetupChange[] {
  const setups = filterByKind(own, 'setup');
  const kubelets = filterByKind(own, 'kubelet');
  return [
    ...findLastChange(setups, ({ extensions }) => extensions.map(toReplacementKey).sort().join()).map(
      ([before, { at, extensions }]): SetupChange => ({
        part: 'extensions',
        at,
        lost: listMissing(before.extensions, extensions),
        gained: listMissing(extensions, before.extensions),
      }),
    ),
    ...findLastChange(setups, ({ machine }) => machine.address).map(
      ([before, { at, machine }]): SetupChange => ({
        part: 'address',
        at,
        from: before.machine.address,
        to: machine.address,
      }),
    ),
    ...findLastChange(kubelets, ({ version }) => version).map(
      ([before, { at, version }]): SetupChange => ({ part: 'kubelet', at, from: before.version, to: version }),
    ),
  ];
}
