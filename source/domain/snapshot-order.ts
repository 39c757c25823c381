/** A snapshot among others of the same cluster. */
export interface DatedSnapshot {
  readonly file: string;
  /** By the clock of the computer that saved it, in ms since the epoch. */
  readonly at: number;
  /** Of etcd; 0 if it is unknown. */
  readonly revision: number;
}

/** The clocks of two computers that save to one directory may differ by this much. In ms. */
const clockSlack = 5 * 60_000;

/** Whether a clock was wrong, then or now. */
export const isInFuture = ({ at }: Pick<DatedSnapshot, 'at'>, now: number): boolean => at > now + clockSlack;

/** Splits after the last snapshot that has a higher revision than the next known one. Revisions only grow otherwise. */
function splitAtRestore<T extends DatedSnapshot>(all: readonly T[]): readonly [readonly T[], readonly T[]] {
  const last = all.findLastIndex(({ revision }, index) => {
    const next = all.slice(index + 1).find((one) => one.revision > 0);
    return next !== undefined && revision > next.revision;
  });
  return [all.slice(0, last + 1), all.slice(last + 1)];
}

const byTime = (one: DatedSnapshot, other: DatedSnapshot): number => one.at - other.at;

/** The date of a snapshot from the future says nothing, so its revision gives it its place. */
function merged<T extends DatedSnapshot>(past: readonly T[], future: readonly T[]): readonly T[] {
  return future.reduce((all, one) => {
    const index = all.findLastIndex(({ revision }) => revision > 0 && revision < one.revision);
    return all.toSpliced(index + 1, 0, one);
  }, past);
}

/** The oldest first. */
export function inOrderOfAge<T extends DatedSnapshot>(all: readonly T[], now: number): readonly T[] {
  const sorted = all.toSorted(byTime);
  const future = sorted.filter((one) => isInFuture(one, now));
  if (future.length === sorted.length) return sorted;
  const [earlier, since] = splitAtRestore(sorted.filter((one) => !isInFuture(one, now)));
  return [...earlier, ...merged(since, future)];
}

export interface Outdated {
  /** To be deleted. */
  readonly expired: readonly string[];
  /** From before etcd was restored or created again: only the user can say whether they are still needed. */
  readonly earlier: readonly string[];
}

/**
 * What is deleted once a new snapshot is verified. If the revision went back, etcd was restored, or is a new and perhaps empty
 * one: the last good snapshots must not be replaced by those of a cluster that has lost everything.
 *
 * @param others - without the new one
 * @param newest - the one that was just saved; it stays, whatever the clock said
 * @param keep - including the new one
 */
export function outdated(others: readonly DatedSnapshot[], newest: DatedSnapshot, keep: number): Outdated {
  const sorted = others.toSorted(byTime);
  const split = (isFuture: boolean) =>
    splitAtRestore([...sorted.filter((one) => isInFuture(one, newest.at) === isFuture), newest]);
  const [pastEarlier, pastSince] = split(false);
  const [futureEarlier, futureSince] = split(true);
  const older = merged(pastSince.slice(0, -1), futureSince.slice(0, -1));
  return {
    expired: older.slice(0, Math.max(0, older.length + 1 - keep)).map(({ file }) => file),
    earlier: [...pastEarlier, ...futureEarlier].map(({ file }) => file),
  };
}
