import { minuteMs } from '../../base/duration.ts';

/** The clock of whoever wrote a note may be this much ahead of ours. */
export const maxClockLeadMs = minuteMs;

export const notedKinds = ['shutdown', 'reset', 'reboot', 'configure'] as const;

/** What a Node says about one change. The fields are those of a `PastChange`. */
export interface WorkNote {
  readonly at: number;
  readonly endedAt: number | null;
  readonly end: 'succeeded' | 'failed' | 'unknown';
  readonly restarts: boolean;
  readonly waits: boolean;
  /** E.g. "admin@laptop". */
  readonly by: string;
  readonly kind: (typeof notedKinds)[number];
  /** The Node's boot ID when the work began. */
  readonly bootId: string;
  readonly keepsConfiguration?: boolean | undefined;
  readonly isStaged?: boolean | undefined;
  readonly trialMs?: number | undefined;
}
