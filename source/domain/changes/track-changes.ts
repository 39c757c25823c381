/** The state of a tracked subject, such as a node, at one moment. */
export interface KeyedObservation {
  /** Observations with the same key look the same to the user. */
  readonly key: string;
  /** A higher number is worse. */
  readonly severity: number;
}

/** The state that was last reported to the user, and the state that has been observed since. */
export interface TrackedChange<T extends KeyedObservation> {
  /** Null if the subject is new and nothing has been reported yet. */
  readonly reported: T | null;
  /** Null if the subject no longer exists. */
  readonly now: T | null;
  /** The time when the current state started, in ms since the epoch. */
  readonly since: number;
  /** When the state first became worse than the last reported one, or null. A lasting recovery resets this time. */
  readonly worseSince: number | null;
}

const hasSameKey = (a: KeyedObservation | null, b: KeyedObservation | null): boolean => a?.key === b?.key;

const isWorse = (observation: KeyedObservation | null, reported: KeyedObservation | null): boolean =>
  (observation?.severity ?? -1) > (reported?.severity ?? -1);

/** Records a new observation. A state must last for `steadyMs` to count. */
export function trackObservation<T extends KeyedObservation>(
  before: TrackedChange<T> | undefined,
  now: T | null,
  at: number,
  steadyMs: number,
): TrackedChange<T> {
  if (!before) return { reported: null, now, since: at, worseSince: at };
  if (now === before.now) return before;
  if (hasSameKey(now, before.now)) return { ...before, now };
  const wasCalm = hasSameKey(before.now, before.reported) && at - before.since >= steadyMs;
  const worseSince = wasCalm ? null : before.worseSince;
  return {
    ...before,
    now,
    since: at,
    worseSince: isWorse(now, before.reported) ? (worseSince ?? at) : worseSince,
  };
}

/** Returns when the current state started or, for an intermittent problem, when it first appeared. */
export function getChangeStartTime({ reported, now, since, worseSince }: TrackedChange<KeyedObservation>): number {
  return isWorse(now, reported) ? (worseSince ?? since) : since;
}

/**
 * Returns when the change may be reported, or null if nothing changed. An improvement must last without interruption.
 * An intermittent problem is also reported, but only once.
 */
export function getReportableTime(tracked: TrackedChange<KeyedObservation>, steadyMs: number): number | null {
  return hasSameKey(tracked.now, tracked.reported) ? null : getChangeStartTime(tracked) + steadyMs;
}

export const markReported = <T extends KeyedObservation>(tracked: TrackedChange<T>): TrackedChange<T> => ({
  ...tracked,
  reported: tracked.now,
  worseSince: null,
});
