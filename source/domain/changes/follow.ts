/** Something that is followed, as it looks now. */
export interface Look {
  /** Looks with the same key are the same to the user. */
  readonly key: string;
  /** Higher is worse. */
  readonly gravity: number;
}

/** What the user was told of something, and how it looks since. */
export interface Followed<T extends Look> {
  /** null: nothing yet, because it is new. */
  readonly told: T | null;
  /** null: it is gone. */
  readonly now: T | null;
  /** When it began to look like this, in ms since the epoch. */
  readonly since: number;
  /** When it first became worse than what was told, if it was never well for long since; null if it did not. */
  readonly worseSince: number | null;
}

const isSame = (a: Look | null, b: Look | null): boolean => a?.key === b?.key;

const isWorse = (look: Look | null, told: Look | null): boolean => (look?.gravity ?? -1) > (told?.gravity ?? -1);

/**
 * Takes in a new look.
 *
 * @param steadyMs - how long a look must last to count
 */
export function follow<T extends Look>(
  before: Followed<T> | undefined,
  now: T | null,
  at: number,
  steadyMs: number,
): Followed<T> {
  if (!before) return { told: null, now, since: at, worseSince: at };
  if (now === before.now) return before;
  if (isSame(now, before.now)) return { ...before, now };
  const wasCalm = isSame(before.now, before.told) && at - before.since >= steadyMs;
  const worseSince = wasCalm ? null : before.worseSince;
  return {
    ...before,
    now,
    since: at,
    worseSince: isWorse(now, before.told) ? (worseSince ?? at) : worseSince,
  };
}

/** When the present look began; for one that comes and goes, when that began. */
export function beganAt({ told, now, since, worseSince }: Followed<Look>): number {
  return isWorse(now, told) ? (worseSince ?? since) : since;
}

/**
 * From when on the change can be told; null if there is none. An improvement must last without interruption. Trouble
 * that comes and goes is told, too, but only once.
 */
export function tellableAt(followed: Followed<Look>, steadyMs: number): number | null {
  return isSame(followed.now, followed.told) ? null : beganAt(followed) + steadyMs;
}

export const asTold = <T extends Look>(followed: Followed<T>): Followed<T> => ({
  ...followed,
  told: followed.now,
  worseSince: null,
});
