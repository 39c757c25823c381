import type { Advise } from '../../domain/advice/steps.ts';
import { minuteMs, secondMs } from '../../domain/base/duration.ts';
import type { PlannedCommand } from '../../domain/preflight/plan.ts';
import { maxNodeSilenceMs } from '../../domain/run/preflight/missing-node.ts';
import { terminateStep } from '../../run-step/end-step.ts';
import { followStep } from '../../run-step/follow-step.ts';
import { startStep } from '../../run-step/start-step.ts';
import { getStepEndTime, type StepCommand, withdrawPendingStep } from '../../run-step/step-state.ts';
import type { AuditLog } from '../audit.ts';
import type { EffectHandlers } from './effect-handlers.ts';

/** All values are in ms. */
export interface RunTimings {
  /** The intervals between observations of the current node, and of a node that has failed. */
  readonly observe: number;
  readonly observeFailed: number;
  /** While the current node does not change, `observe` grows up to this. */
  readonly observeCalm: number;
  /** The interval between checks of the other etcd members, until the current node reboots. */
  readonly members: number;
  /** A run stops waiting for a node that has been silent, or on its way down, for this long. */
  readonly silence: number;
  /** A run stops waiting if talosctl has exited and the node has shown no change for this long. */
  readonly quiet: number;
  /** This limits the total wait for a node. */
  readonly maxWait: number;
  /** A run waits this long when only talosctl's exit or an uncordon is still missing, since either may never happen. */
  readonly grace: number;
  /** How long the cluster may settle without progress (`upgrade.patience`). */
  readonly patience: number;
  /** `upgrade.podWatchTime` */
  readonly podWatch: number;
  /** `upgrade.jobWaitTime` */
  readonly jobWait: number;
  /** A question is withdrawn, and the node checked again, once its check is older than this. */
  readonly question: number;
  /** The delay before a failed journal write is retried. */
  readonly retry: number;
  /** The interval between repaints of talosctl's output. */
  readonly publish: number;
  /** The interval between reads of another talos-tui's journal. */
  readonly view: number;
}

export const defaultRunTimings: RunTimings = {
  observe: 2.5 * secondMs,
  observeFailed: 15 * secondMs,
  observeCalm: 10 * secondMs,
  members: 5 * secondMs,
  silence: maxNodeSilenceMs,
  quiet: 10 * minuteMs,
  maxWait: 60 * minuteMs,
  grace: 30 * secondMs,
  patience: 5 * minuteMs,
  podWatch: 2 * minuteMs,
  jobWait: 15 * minuteMs,
  question: 10 * minuteMs,
  retry: 5 * secondMs,
  publish: 100,
  view: secondMs,
};

/** These functions control a step's supervisor. Tests replace them. */
export interface StepSupervisorApi {
  readonly startStep: typeof startStep;
  readonly settleStep: typeof withdrawPendingStep;
  readonly followStep: typeof followStep;
  readonly endStep: typeof terminateStep;
  readonly endOfStep: typeof getStepEndTime;
}

export const stepSupervisorApi: StepSupervisorApi = {
  startStep,
  settleStep: withdrawPendingStep,
  followStep,
  endStep: terminateStep,
  endOfStep: getStepEndTime,
};

export interface RunDependencies {
  readonly handlers: EffectHandlers;
  readonly steps: StepSupervisorApi;
  readonly stepCommandOf: (command: PlannedCommand) => StepCommand;
  readonly audit: AuditLog;
  readonly advise: Advise;
  /** Returns the time in ms since the epoch. */
  readonly now: () => number;
  readonly limits: RunTimings;
}
