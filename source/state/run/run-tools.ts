import { minute, second } from '../../domain/duration.ts';
import type { PlannedCommand } from '../../domain/preflight/plan.ts';
import { endStep } from '../../run-step/end-step.ts';
import { followStep } from '../../run-step/follow-step.ts';
import { startStep } from '../../run-step/start-step.ts';
import { endOfStep, type StepCommand, settleStep } from '../../run-step/step-state.ts';
import type { Audit } from '../audit.ts';
import type { Hands } from './hands.ts';

/** The time limits of a run, in ms. */
export interface RunLimits {
  /** Between two checks of the current node, and of a failed one. */
  readonly look: number;
  readonly slowLook: number;
  /** Between two questions to the other etcd members, until the node at work reboots. */
  readonly members: number;
  /** After this silence, a run stops waiting for a node. */
  readonly silence: number;
  /** talosctl has ended, and nothing new was seen of the node. */
  readonly quiet: number;
  /** Since the wait for the node started. */
  readonly longest: number;
  /** Everything is fine except for one thing that may never come: the end of talosctl, or of a cordon. */
  readonly grace: number;
  /** A question whose check is older is asked no more: the node is checked again. */
  readonly question: number;
  /** Until what could not be written down is tried again. */
  readonly retry: number;
  /** Between two paintings of talosctl's output. */
  readonly publish: number;
  /** Between two looks at another talos-tui's journal. */
  readonly view: number;
}

export const runLimits: RunLimits = {
  look: 2.5 * second,
  slowLook: 15 * second,
  members: 5 * second,
  silence: 15 * minute,
  quiet: 10 * minute,
  longest: 60 * minute,
  grace: 30 * second,
  question: 10 * minute,
  retry: 5 * second,
  publish: 100,
  view: second,
};

/** The supervisor's side of a step: what a test takes the place of. */
export interface Steps {
  readonly startStep: typeof startStep;
  readonly settleStep: typeof settleStep;
  readonly followStep: typeof followStep;
  readonly endStep: typeof endStep;
  readonly endOfStep: typeof endOfStep;
}

export const realSteps: Steps = { startStep, settleStep, followStep, endStep, endOfStep };

/** The dependencies of a run. */
export interface RunTools {
  readonly hands: Hands;
  readonly steps: Steps;
  /** The exact program and arguments of a command. */
  readonly stepCommandOf: (command: PlannedCommand) => StepCommand;
  readonly audit: Audit;
  /** In ms since 1970. */
  readonly now: () => number;
  readonly limits: RunLimits;
}
