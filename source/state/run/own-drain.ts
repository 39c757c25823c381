import { ignoresFailedDrain, shouldLeaveCordonToTalos } from '../../domain/run/drain/drain-first.ts';
import { getCurrentStep, shouldDrainForKubelet } from '../../domain/run/machine/transitions.ts';
import type { RunState } from '../../domain/run/types.ts';
import { explainError } from '../../text/file-text.ts';
import { createJournalRecord, undoTemporaryChanges } from './drain-record.ts';
import { type EffectContext, isStepActive } from './effect-context.ts';
import type { DrainCallbacks } from './effect-handlers.ts';
import type { OutageGuard } from './guards.ts';
import type { ClearedStep, StepTarget } from './step-handler.ts';

/** Returns true if the run itself drains the node before it starts talosctl for the current step. */
export const shouldDrainBeforeStep = (state: RunState): boolean =>
  getCurrentStep(state)?.nodeState.before?.isDrainedFirst === true ||
  (state.step?.action === 'apply' && shouldDrainForKubelet(state));

/** Performs the run's own drain, between the confirmation and the start of talosctl. */
export interface DrainController {
  /** Drains the node, which takes minutes, then rechecks for blockers and starts or refuses the step. */
  readonly start: (
    target: ClearedStep,
    findBlocker: () => Promise<string | null>,
    signal: AbortSignal,
  ) => Promise<void>;
  /** Adds an `undo` to the step, which removes our cordon and our temporary changes if talosctl never starts. */
  readonly withUndo: (target: StepTarget, signal: AbortSignal) => StepTarget;
  /** Cancels the drain because the user stopped the step. Returns false if no drain is running. */
  readonly cancel: () => boolean;
  /** Resolves once no drain is running and, if the step did not start, its node has been uncordoned. */
  readonly settled: () => Promise<void>;
}

interface StepRefusal {
  readonly reason: string;
  /** Whether our drain failed, in which case the user may choose to let Talos drain the node instead. */
  readonly isDrainFailed?: boolean;
}

export function createDrainController(context: EffectContext, guard: OutageGuard): DrainController {
  const { tools, tasks, stepHandler, state, reporter, showMessage } = context;
  const { handlers } = tools;
  const record = createJournalRecord(context);
  let draining: AbortController | null = null;
  let starting = Promise.resolve();

  /** A cordon that an administrator set before the step is left in place. */
  const uncordon = async ({ node }: StepTarget, signal: AbortSignal): Promise<string | null> =>
    getCurrentStep(state())?.nodeState.before?.cordoned === true
      ? null
      : handlers.setCordon(node, false, signal).catch(explainError);
  const withUndo: DrainController['withUndo'] = (target, signal) => ({
    ...target,
    async undo() {
      const problems = [await uncordon(target, signal), await undoTemporaryChanges(context, signal)];
      return problems.filter((one) => one !== null).join('; ') || null;
    },
  });

  /** Returns the reason the step must not start, or null. */
  async function drain(target: ClearedStep, warn: (problem: string) => void): Promise<StepRefusal | null> {
    const stop = new AbortController();
    const ended = Promise.withResolvers<string | null>();
    const isNeeded = (now: RunState): boolean => isStepActive(now, target.step.ticket);
    const found: { objection: string | null } = { objection: null };
    draining = stop;
    tasks.begin('drain', isNeeded, async (taskSignal) => {
      const { notify, done } = reporter(taskSignal);
      const over = new AbortController();
      const signal = AbortSignal.any([taskSignal, stop.signal, over.signal]);
      const watching = guard.watchDrain(signal).then((reason) => {
        found.objection ??= reason;
        if (reason !== null) over.abort();
      });
      const object = (reason: string | null): string | null => {
        found.objection ??= reason;
        return reason;
      };
      const blocker = () => guard.mayStart(target, false, signal).then(object);
      const awaitMoved: DrainCallbacks['awaitMoved'] = (isAll, onWait) =>
        guard.awaitSettled(target, isAll ? 'drained' : 'draining', signal, onWait).then(object);
      const problem = await handlers
        .drain(state(), target.node, { permit: target.permit, record, notify, warn, blocker, awaitMoved }, signal)
        .catch(explainError);
      over.abort();
      await watching;
      ended.resolve(problem);
      done();
    });
    const problem = await ended.promise;
    draining = null;
    if (stop.signal.aborted) return { reason: 'you stopped it before talosctl was started' };
    if (!isNeeded(state())) return { reason: 'the run has ended' };
    if (found.objection !== null) return { reason: found.objection };
    return problem === null ? null : { reason: problem, isDrainFailed: ignoresFailedDrain(target.step) };
  }

  /** Removes our cordon, because Talos sets its own within seconds. Returns a reason not to start, or null. */
  async function handOver(target: StepTarget, warn: (problem: string) => void, signal: AbortSignal) {
    if (!shouldLeaveCordonToTalos(target.step)) return null;
    const uncordonError = await uncordon(target, signal);
    if (uncordonError !== null) warn(uncordonError);
    return isStepActive(state(), target.step.ticket) ? null : 'the run has ended';
  }

  const start: DrainController['start'] = async (target, findBlocker, signal) => {
    const warnings: string[] = [];
    const warn = (problem: string) => warnings.push(problem);
    const refused = await drain(target, warn);
    if (signal.aborted) return;
    const reason = refused?.reason ?? (await findBlocker()) ?? (await handOver(target, warn, signal));
    const clearance = reason === null ? await guard.clear(target, true, signal) : { problem: reason };
    // If the program stops here, the resumed run will see that this step never started.
    if (signal.aborted) return;
    if ('problem' in clearance)
      return stepHandler.refuse(withUndo(target, signal), clearance.problem, refused?.isDrainFailed);
    if (warnings.length > 0) showMessage(warnings.join('; '));
    await stepHandler.start({ ...withUndo(target, signal), ...clearance }, signal);
  };

  return {
    start(...args) {
      starting = start(...args);
      return starting;
    },
    withUndo,
    cancel() {
      draining?.abort();
      return draining !== null;
    },
    settled: () => starting,
  };
}
