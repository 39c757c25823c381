import type { RunCheck } from '../../domain/run/preflight/recheck-repair.ts';
import type { NodeObservation, RunEffect, RunEvent, RunPlanNode, RunState } from '../../domain/run/types.ts';
import type { StatusReporter } from './effect-handlers.ts';
import type { RunDependencies } from './run-tools.ts';
import type { StepHandler } from './step-handler.ts';

/** Manages the background tasks of a run. Each task has a unique name and an abort signal. */
export interface BackgroundTasks {
  /** Starts a task and aborts any older task of that name. `work` must not reject, and must settle soon if aborted. */
  readonly begin: (
    name: string,
    isWanted: (state: RunState) => boolean,
    work: (signal: AbortSignal) => Promise<void>,
  ) => void;
  readonly abort: (name: string) => void;
  /** Aborts the tasks that the run no longer needs. */
  readonly abortStale: (state: RunState) => void;
  /** Aborts all tasks and refuses new ones. Resolves once all have settled, even those aborted earlier. */
  readonly stop: () => Promise<void>;
}

interface BackgroundTask {
  readonly isWanted: (state: RunState) => boolean;
  readonly abort: () => void;
}

export function createBackgroundTasks(): BackgroundTasks {
  const tasks = new Map<string, BackgroundTask>();
  let isStopped = false;
  const unsettled = new Set<Promise<void>>();
  const abort = (name: string): void => {
    tasks.get(name)?.abort();
    tasks.delete(name);
  };
  return {
    begin(name, isWanted, work) {
      if (isStopped) return;
      abort(name);
      const controller = new AbortController();
      const task = { isWanted, abort: () => controller.abort() };
      tasks.set(name, task);
      const settled = work(controller.signal).finally(() => {
        unsettled.delete(settled);
        if (tasks.get(name) === task) tasks.delete(name);
      });
      unsettled.add(settled);
    },
    abort,
    abortStale(state) {
      for (const [name, task] of tasks) if (!task.isWanted(state)) abort(name);
    },
    async stop() {
      isStopped = true;
      for (const name of tasks.keys()) abort(name);
      await Promise.allSettled(unsettled);
    },
  };
}

export type EffectOfType<Type extends RunEffect['type']> = Extract<RunEffect, { readonly type: Type }>;

export interface EffectContext {
  readonly tools: RunDependencies;
  /** The path of the run's journal. */
  readonly journal: string;
  readonly tasks: BackgroundTasks;
  readonly stepHandler: StepHandler;
  readonly state: () => RunState;
  readonly dispatch: (event: RunEvent) => void;
  /** Returns true while events cannot be recorded. */
  readonly isStuck: () => boolean;
  /** Creates a reporter whose status is shown until the signal is aborted or `done` is called. */
  readonly reporter: (signal: AbortSignal) => { readonly notify: StatusReporter; readonly done: () => void };
  /** Shows a message until the run advances. */
  readonly showMessage: (text: string) => void;
  /** Says whether the run's own drain still moves pods beside the installation. */
  readonly onPodMove: (isMoving: boolean) => void;
  readonly onChecks: (checks: readonly RunCheck[]) => void;
  readonly onObservation: (observation: NodeObservation) => void;
  readonly answeredAt: () => number | null;
  /** Returns the time at which the last step started, in ms. */
  readonly stepAt: () => number | null;
  readonly report: (signal: AbortSignal) => Promise<void>;
}

export const isStepActive = ({ phase, step }: RunState, ticket: number): boolean =>
  (phase === 'working' || phase === 'failed') && step?.ticket === ticket;

/** Returns the current node, to which every effect applies. @throws RangeError if `address` is another node's */
export function getCurrentRunNode({ plan, at }: RunState, address: string): RunPlanNode {
  const node = plan.nodes[at];
  if (node?.address !== address) throw new RangeError(`it is not the turn of ${address}`);
  return node;
}
