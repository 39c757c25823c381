import type { DatabasePrimary, StorageReading } from '../../storage/types.ts';

// An operator lifts a primary's budget when a switchover begins, not when it ends. So the drain waits for the new
// primary itself: before the evictions, which may stop the operator too, and once more after them.

/** `system` is the id of the storage system that reports the primary. */
export type LeavingPrimary = DatabasePrimary & { readonly system: string };

const listPrimaries = (readings: readonly StorageReading[]): readonly LeavingPrimary[] =>
  readings.flatMap((system) =>
    'state' in system ? system.state.primaries.map((own) => ({ ...own, system: system.id })) : [],
  );

export const hasDatabasePrimaries = (readings: readonly StorageReading[]): boolean =>
  listPrimaries(readings).length > 0;

/** Lists the primaries on a node that an instance elsewhere can replace. `node` is the node's Kubernetes name. */
export const listLeavingPrimaries = (readings: readonly StorageReading[], node: string): readonly LeavingPrimary[] =>
  listPrimaries(readings).filter((primary) => primary.node === node && primary.leavesBy !== null);

/** A database that cannot be read is still awaited. One that was deleted is not. */
function listAwaited(
  leaving: readonly LeavingPrimary[],
  readings: readonly StorageReading[],
  isAwaited: (now: DatabasePrimary, before: DatabasePrimary) => boolean,
): readonly string[] {
  const current = listPrimaries(readings);
  return leaving
    .filter((before) => {
      const now = current.find(({ system, subject }) => system === before.system && subject === before.subject);
      return now
        ? isAwaited(now, before)
        : !readings.some((system) => system.id === before.system && 'state' in system);
    })
    .map(({ subject }) => subject);
}

/** Lists the databases whose switchover has not ended since the cordon. */
export const listAwaitedSwitchovers = (leaving: readonly LeavingPrimary[], readings: readonly StorageReading[]) =>
  listAwaited(
    leaving.filter(({ leavesBy, isBesideReplica }) => leavesBy === 'switchover' && !isBesideReplica),
    readings,
    (now, before) => !now.isServing || now.node === before.node,
  );

export const listMissingPrimaries = (leaving: readonly LeavingPrimary[], readings: readonly StorageReading[]) =>
  listAwaited(leaving, readings, ({ isServing }) => !isServing);
