/**
 * Gives the reason why the previous boot ended. `requested` means through the Talos API, `failed` that Talos gave up on
 * a boot or upgrade and rebooted itself, and `unexpected` that the log shows no orderly shutdown.
 */
export type BootCause = 'requested' | 'upgrade' | 'power-button' | 'failed' | 'unexpected' | 'unknown';

/** Talos or the kernel killed processes to free memory. */
export interface MemoryKill {
  readonly at: number;
  /** Null if the processes had no pod, or the log does not name it. */
  readonly podUid: string | null;
  readonly process: string | null;
}

/** Describes one boot of a machine, from its kernel log. Times are in ms since the epoch. */
export interface PastBoot {
  /** Null if the machine's clock was never set. */
  readonly startedAt: number | null;
  /** The time of the last log line of the previous boot, or null if it is unknown. */
  readonly previousEndedAt: number | null;
  readonly cause: BootCause;
  /** This text is shown to users, e.g. "shutdown", the version of an upgrade, or why the cause is unknown. */
  readonly detail: string | null;
  /** The reset reason that the hardware reports, in plain language, or null if it reports none. */
  readonly hardware: string | null;
  readonly memoryKills: readonly MemoryKill[];
  /** The Talos version that its log names. Notes of earlier releases lack it. */
  readonly loggedVersion?: string | undefined;
}

export type TimelineEntryKind =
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

/** Describes one fault or change, with everything that belongs to it. Times are in ms since the epoch. */
export interface TimelineEntry {
  /** The key is unique, and stable from one reading to the next. */
  readonly key: string;
  readonly kind: TimelineEntryKind;
  /** `calm` means that the event was planned or harmless. */
  readonly severity: 'bad' | 'warning' | 'calm';
  readonly at: number;
  /** Null if the entry has no duration or is still ongoing. */
  readonly endedAt: number | null;
  readonly isOngoing: boolean;
  /** If set, the event happened unobserved at some time between this and `at`. Otherwise `at` is exact. */
  readonly notBefore?: number;
  /** Empty if the entry is about the whole cluster. */
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  /** The text omits node names, e.g. "down for 4 min: no clean shutdown, reset by its thermal limit". */
  readonly text: string;
  /** Each line gives a related event or a piece of advice. */
  readonly details: readonly string[];
  /** Points to the relevant log of the first node. `isBeforeBoot` selects the last lines before the boot at `at`. */
  readonly log?: { readonly id: string; readonly at: number; readonly isBeforeBoot: boolean };
  /** When the last event began, if the entry stands for a series of them. */
  readonly lastAt?: number;
}

/** The timeline pane, page and command all show this data. */
export interface Timeline {
  /** The oldest entry comes first. */
  readonly entries: readonly TimelineEntry[];
  /** When a live view was last open before this session, or null if none ever was. */
  readonly lastLookedAt: number | null;
  /** Each line explains what cannot be known, e.g. because of the role or the Talos version. */
  readonly missing: readonly string[];
  /** True while the machines' own records are still being read. */
  readonly isReading: boolean;
}
