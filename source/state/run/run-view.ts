import type { StepSight } from '../../domain/run/node-steps.ts';
import type { ToldProgress } from '../../domain/run/progress.ts';
import type { RunCheck } from '../../domain/run/recheck-power.ts';
import type { RunReport } from '../../domain/run/report.ts';
import type { RunState } from '../../domain/run/types.ts';

/** When a node had its turn, in ms since the epoch. */
export interface TurnTimes {
  /** Its first confirmation; null before. */
  readonly startedAt: number | null;
  /** When it was done, failed for good or skipped; null before. */
  readonly endedAt: number | null;
}

/** What is done for the run now that no node shows, as in "pulling the image on intel"; one line. */
export interface Activity {
  readonly words: string;
  readonly since: number;
  /** When it is over at the latest, as with a soak; null where that is not known. */
  readonly until: number | null;
}

/** The step of talosctl that was started last, as it is followed. */
export interface FollowedStep {
  readonly ticket: number;
  readonly address: string;
  readonly told: ToldProgress;
  /** The last lines of talosctl's output, sanitised, the oldest first; bounded. */
  readonly output: readonly string[];
  /** When it was started or, by a program before this one, found; in ms. */
  readonly startedAt: number;
  readonly endedAt: number | null;
}

/** What was seen of the node at work beyond the last observation; times in ms since the epoch, null for not yet. */
export interface Sightings extends StepSight {
  /** When it last answered. */
  readonly answeredAt: number | null;
}

/** All that is known of a run. */
export interface RunProgress {
  readonly state: RunState;
  /** Path of the journal. */
  readonly journal: string;
  readonly startedAt: number;
  /** By the index of the node in the plan. */
  readonly turns: readonly TurnTimes[];
  readonly step: FollowedStep | null;
  readonly sightings: Sightings | null;
  /** When the configuration on trial reverts, in ms; null if none is on trial. */
  readonly trialEndsAt: number | null;
  readonly activity: Activity | null;
  /** Of the last preflight; empty before. */
  readonly checks: readonly RunCheck[];
  /** What happened while no talos-tui was running, one sentence each; empty if the run was not resumed. */
  readonly meanwhile: readonly string[];
  /** The report, as Markdown; null before the run has ended. */
  readonly report: string | null;
  /** The same report as data; missing before it is made. */
  readonly ended?: RunReport | undefined;
  /** What is left to do beside what the run itself has left, e.g. cordons, a sentence each; empty before the report. */
  readonly alsoLeft: readonly string[];
  /** Why the run cannot be recorded, and therefore cannot continue; null if it can. */
  readonly trouble: string | null;
}

/** The run of this cluster, as this program sees it. */
export type RunView =
  /** Nothing is known yet, because the cluster ID is still unknown. */
  | { readonly kind: 'looking' }
  | { readonly kind: 'none' }
  | { readonly kind: 'ours'; readonly run: RunProgress }
  /** Another talos-tui holds the cluster; `run` is read from its journal, null without one. */
  | { readonly kind: 'theirs'; readonly words: string; readonly run: RunProgress | null }
  /** A journal is unreadable, or the lock cannot be written: why no run can start. */
  | { readonly kind: 'broken'; readonly words: string };

/** Publishes the state of a run to the screen. */
export interface Publisher {
  readonly getState: () => RunView;
  readonly subscribe: (listener: () => void) => () => void;
  readonly now: () => void;
  /** Frequent updates are combined. */
  readonly soon: () => void;
  readonly stop: () => void;
}
