import { minuteMs } from '../../base/duration.ts';

export interface DatedSnapshot {
  readonly file: string;
  /** The time is in ms since the epoch, by the clock of the computer that saved the snapshot. */
  readonly at: number;
  /** The etcd revision, or 0 if it is unknown. */
  readonly revision: number;
}

/** The clocks of two computers that save to one directory may differ by this much. */
const maxClockSkewMs = 5 * minuteMs;

/** A date in the future means that a clock was or is wrong. */
export const isDatedInFuture = ({ at }: Pick<DatedSnapshot, 'at'>, now: number): boolean => at > now + maxClockSkewMs;

/** Revisions only grow unless etcd is restored, so the list is split at the last drop in revision. */
function splitAtRestore<T extends DatedSnapshot>(all: readonly T[]): readonly [readonly T[], readonly T[]] {
  const last = all.findLastIndex(({ revision }, index) => {
    const next = all.slice(index + 1).find((later) => later.revision > 0);
    return next !== undefined && revision > next.revision;
  });
  return [all.slice(0, last + 1), all.slice(last + 1)];
}

const compareByTime = (snapshot: DatedSnapshot, other: DatedSnapshot): number => snapshot.at - other.at;

/** Snapshots dated in the future are placed by their revision, because their dates cannot be trusted. */
function insertByRevision<T extends DatedSnapshot>(past: readonly T[], future: readonly T[]): readonly T[] {
  return future.reduce((all, snapshot) => {
    const index = all.findLastIndex(({ revision }) => revision > 0 && revision < snapshot.revision);
    return all.toSpliced(index + 1, 0, snapshot);
  }, past);
}

/** The oldest snapshot comes first. */
export function sortSnapshotsByAge<T extends DatedSnapshot>(all: readonly T[], now: number): readonly T[] {
  const sorted = all.toSorted(compareByTime);
  const future = sorted.filter((snapshot) => isDatedInFuture(snapshot, now));
  if (future.length === sorted.length) return sorted;
  const [earlier, since] = splitAtRestore(sorted.filter((snapshot) => !isDatedInFuture(snapshot, now)));
  return [...earlier, ...insertByRevision(since, future)];
}

/**
 * Finds what to delete once `newest` is verified. A drop in revision means that etcd was restored or recreated and may
 * be empty, so snapshots from before the drop are never deleted in favour of later ones.
 * @param newest - the snapshot just saved; it is not in `others` and always stays, whatever its date
 * @param keep - the number of snapshots to retain, including `newest`
 */
export function findOutdatedSnapshots(others: readonly DatedSnapshot[], newest: DatedSnapshot, keep: number) {
  const sorted = others.toSorted(compareByTime);
  const split = (isFuture: boolean) =>
    splitAtRestore([...sorted.filter((snapshot) => isDatedInFuture(snapshot, newest.at) === isFuture), newest]);
  const [pastEarlier, pastSince] = split(false);
  const [futureEarlier, futureSince] = split(true);
  const older = insertByRevision(pastSince.slice(0, -1), futureSince.slice(0, -1));
  return {
    /** These files are to be deleted. */
    expired: older.slice(0, Math.max(0, older.length + 1 - keep)).map(({ file }) => file),
    /** These files predate a restore or re-creation of etcd. Only the user can say whether they are still needed. */
    earlier: [...pastEarlier, ...futureEarlier].map(({ file }) => file),
  };
}
