/** What the budget (state/reader/budget.ts) lets readers spend. They name the kind of their read, and never judge the load. */
export interface ReadAllowance {
  /** Reads that nobody waits for: graphs, drift, the timeline's log scans, a new diagnosis. */
  readonly background: boolean;
  /** Reads that only bring news sooner than the next poll would. */
  readonly early: boolean;
  /** How old another reader's response may be if it decides nothing. */
  readonly sharedAgeMs: number;
  /** A poll that somebody waits for cannot pause, but it can slow down. */
  readonly intervalFactor: number;
  /** Why background reads wait. */
  readonly reason: string | null;
}

export const fullAllowance: ReadAllowance = {
  background: true,
  early: true,
  sharedAgeMs: 0,
  intervalFactor: 1,
  reason: null,
};

const tight = { background: false, early: false, sharedAgeMs: 60_000, intervalFactor: 4 };

export const tightAllowances = {
  run: { ...tight, reason: 'slow nodes are spared during a run' },
  timeouts: { ...tight, reason: 'health checks time out on slow nodes' },
} as const satisfies Record<string, ReadAllowance>;
