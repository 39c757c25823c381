/**
 * Why the boot before this one ended. `requested`: through the Talos API. `failed`: Talos gave up on a boot or an upgrade,
 * and rebooted itself. `unexpected`: its log has no orderly end.
 */
export type BootCause = 'requested' | 'upgrade' | 'power-button' | 'failed' | 'unexpected' | 'unknown';

/** Talos or the kernel killed processes to free memory. */
export interface MemoryKill {
  readonly at: number;
  /** The UID of their pod; null if they had none, or the log does not say. */
  readonly podUid: string | null;
  readonly process: string | null;
}

/** One boot of a machine, from its kernel log. Times are in ms since the epoch. */
export interface PastBoot {
  /** null if its clock was never set. */
  readonly startedAt: number | null;
  /** The last line of the boot before it; null if that is unknown. */
  readonly previousEndedAt: number | null;
  readonly cause: BootCause;
  /** For people, e.g. "shutdown", the version of an upgrade, or why the cause is unknown. */
  readonly detail: string | null;
  /** The reset reason that the hardware reports, in plain words; null if it reports none. */
  readonly hardware: string | null;
  readonly memoryKills: readonly MemoryKill[];
}

export type TimelineKind =
  | 'outage'
  | 'boot'
  | 'service'
  | 'problem'
  | 'upgrade'
  | 'configuration'
  | 'etcd'
  | 'memory'
  | 'snapshot'
  | 'unwatched';

/** One incident or change, with everything that belongs to it. Times are in ms since the epoch. */
export interface TimelineEntry {
  /** Unique, and stable from one reading to the next. */
  readonly key: string;
  readonly kind: TimelineKind;
  /** `calm`: planned or harmless. */
  readonly gravity: 'bad' | 'warning' | 'calm';
  readonly at: number;
  /** null: it is a moment, or it still lasts. */
  readonly endedAt: number | null;
  readonly isOngoing: boolean;
  /** It happened at some time after this, and by `at`, while nobody watched; missing if `at` is exact. */
  readonly notBefore?: number;
  /** Empty if it is about the whole cluster. */
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  /** Without the nodes' names, e.g. "down for 4 min: no clean shutdown, reset by its thermal limit". */
  readonly text: string;
  /** What else belongs to it, and what to do; a line each. */
  readonly details: readonly string[];
  /** The log of its first node that shows it; `isBeforeBoot`: the last lines before the boot at `at`. */
  readonly log?: { readonly id: string; readonly at: number; readonly isBeforeBoot: boolean };
}

/** What the pane, the page and the command show. */
export interface Timeline {
  /** Oldest first. */
  readonly entries: readonly TimelineEntry[];
  /** When the live view was last open before this start; null if it never was. */
  readonly lastLookedAt: number | null;
  /** What cannot be known, and why, e.g. because of the role or the Talos version. */
  readonly missing: readonly string[];
  /** The machines are still being asked what they remember. */
  readonly isReading: boolean;
}
