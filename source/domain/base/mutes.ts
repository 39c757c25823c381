/** A fault gets worse by moving to a later one of these. */
export const faultLevels = ['notice', 'warning', 'bad'] as const;

/** One thing that is wrong, on one node or in one application. Its key lasts while only details change. */
export interface Fault {
  readonly key: string;
  readonly level: (typeof faultLevels)[number];
}

export const isWorseFault = (a: Pick<Fault, 'level'>, b: Pick<Fault, 'level'>): boolean =>
  faultLevels.indexOf(a.level) > faultLevels.indexOf(b.level);

export const getWorstLevel = (faults: readonly Pick<Fault, 'level'>[]): Fault['level'] =>
  faultLevels.findLast((level) => faults.some((fault) => fault.level === level)) ?? 'notice';

export const includesFault = (known: readonly Fault[], fault: Fault): boolean =>
  known.some((other) => other.key === fault.key && !isWorseFault(fault, other));

export interface Mute {
  /** The key of the problem that was muted. */
  readonly key: string;
  /** E.g. "worker-01: not responding". */
  readonly text: string;
  /** When it was muted, in ms since the epoch. */
  readonly at: number;
  /** Otherwise each of its faults is dropped when it ends, and the mute with the last of them. */
  readonly isAlways: boolean;
  /** The problem and its effects, as bad as they were then. */
  readonly faults: readonly Fault[];
}

/** An effect of a problem that is always muted may have another cause next time, so it is not muted on its own. */
export const listMutesOf = (fault: Fault, mutes: readonly Mute[]): readonly Mute[] =>
  mutes.filter(({ key, isAlways, faults }) => (!isAlways || key === fault.key) && includesFault(faults, fault));

export const isFaultMuted = (fault: Fault, mutes: readonly Mute[] = []): boolean =>
  listMutesOf(fault, mutes).length > 0;
