import type { NodeMilestoneTimes } from '../../domain/run/machine/node-steps.ts';
import type { ReportedProgress } from '../../domain/run/machine/progress.ts';
import type { RunTimes } from '../../domain/run/overview/estimate.ts';
import type { RunPageInput } from '../../domain/run/page/types.ts';
import type { RunCheck } from '../../domain/run/preflight/recheck-repair.ts';
import type { RunReport } from '../../domain/run/report/report.ts';
import type { Breakage } from '../../domain/run/verify/breakage.ts';
import type { RunEvidence } from '../../domain/run/verify/evidence.ts';
import type { DataSource } from '../data-source.ts';

/** A one-line description of current work that is not shown in any node's row, such as "pulling the image on intel". */
export interface RunActivity {
  readonly text: string;
  readonly since: number;
  /** The latest time at which the activity ends, as for a soak, or null if that is unknown. */
  readonly until: number | null;
}

/** Holds the progress and output of the talosctl step that was started last. */
export interface FollowedStep {
  /** Set while this is the first of a command's two parts, which cannot reboot. */
  readonly isInstallation?: true;
  readonly ticket: number;
  readonly address: string;
  readonly reported: ReportedProgress;
  /** The last lines of talosctl's output, sanitised, oldest first. */
  readonly output: readonly string[];
  /** When the step was started, or when it was found if an earlier talos-tui started it, in ms. */
  readonly startedAt: number;
  readonly endedAt: number | null;
}

/** Records when the current node reached each stage, in ms since the epoch, or null if it has not yet. */
export interface StepMilestones extends NodeMilestoneTimes {
  readonly answeredAt: number | null;
}

export interface RunProgress extends RunTimes {
  readonly journal: string;
  readonly startedAt: number;
  readonly step: FollowedStep | null;
  readonly milestones: StepMilestones | null;
  /** When the trial configuration reverts, in ms, or null if there is no trial. */
  readonly trialEndsAt: number | null;
  readonly activity: RunActivity | null;
  readonly podMove?: RunPageInput['podMove'];
  /** Only the talos-tui that owns the run has it, once a node has the change. */
  readonly evidence?: RunEvidence | undefined;
  /** Whether the user has confirmed anything in this talos-tui. Only the one that owns the run knows. */
  readonly isUserPresent?: boolean | undefined;
  /** These come from the last preflight, and are empty before the first. */
  readonly checks: readonly RunCheck[];
  /** These sentences say what happened while no talos-tui was running. Only a resumed run has any. */
  readonly meanwhile: readonly string[];
  /** The report is Markdown, and is null until the run has ended. */
  readonly report: string | null;
  /** The same report as data. It is absent until the report has been built. */
  readonly ended?: RunReport | undefined;
  /** What the report's `broke` says, with its times. */
  readonly breakages?: readonly Breakage[] | undefined;
  /** When each reason for a pause or a stop was recorded, by its key. */
  readonly reasonTimes?: ReadonlyMap<string, number> | undefined;
  /** These sentences list further things to do, such as other cordons. They are filled in with the report. */
  readonly alsoLeft: readonly string[];
  /** The reason the run cannot be recorded, and so cannot continue, or null. */
  readonly problem: string | null;
}

export type RunView =
  /** Nothing is known yet, because the cluster ID is still unknown. */
  | { readonly kind: 'looking' }
  | { readonly kind: 'none' }
  | { readonly kind: 'ours'; readonly run: RunProgress }
  /** Another talos-tui holds the lock. `run` is read from its journal, and is null if there is none. */
  | { readonly kind: 'theirs'; readonly text: string; readonly run: RunProgress | null }
  /** No run can start, because a journal is unreadable or the lock cannot be written. */
  | { readonly kind: 'broken'; readonly text: string };

/** Why nothing can start while the view is `looking`. */
export const stillLookingText = 'still looking for an unfinished run of this cluster';

export interface RunViewPublisher extends DataSource<RunView> {
  readonly now: () => void;
  /** Publishes after a short delay, so that frequent updates are combined. */
  readonly soon: () => void;
  readonly stop: () => void;
}

/** What a closed run has yet to do before the program exits. */
export interface ExitWait {
  readonly notice: string;
  /** Ends soon after an abort. Resolves with lines that say how it ended, and what is left to do. */
  readonly run: (signal: AbortSignal, report: (line: string) => void) => Promise<readonly string[]>;
}
