import { ignoresFailedDrain } from '../../domain/run/drain/drain-first.ts';
import { isCordonInherited, shouldUncordonBeforeStart } from '../../domain/run/drain/own-cordon.ts';
import { hasInstalled } from '../../domain/run/machine/installation.ts';
import { getCurrentStep, shouldDrainForKubelet } from '../../domain/run/machine/transitions.ts';
import type { RunState } from '../../domain/run/types.ts';
import { explainError } from '../../text/file-text.ts';
import { raceWithAbort } from '../pause.ts';
import { createJournalRecord, undoTemporaryChanges } from './drain-record.ts';
import { type EffectContext, isStepActive } from './effect-context.ts';
import type { DrainCallbacks } from './effect-handlers.ts';
import type { OutageGuard } from './guards.ts';
import { findTargetMismatch } from './guards.ts';
import { abortedMessage } from './handlers/read.ts';
import { liftOwnCordon } from './lift-cordon.ts';
import type { ClearedStep, StepTarget } from './step-process.ts';

/** Returns true if the run itself drains the node before it starts talosctl for the current step. */
export const shouldDrainBeforeStep = (state: RunState): boolean =>
  getCurrentStep(state)?.nodeState.before?.isDrainedFirst === true ||
  (state.step?.action === 'apply' && shouldDrainForKubelet(state));

/** Drains and installs, between the confirmation and the start of the command that takes the node down. */
export interface DrainController {
  /** Takes minutes, then rechecks for blockers and starts or refuses the step. */
  readonly start: (
    target: ClearedStep,
    findBlocker: () => Promise<string | null>,
    signal: AbortSignal,
  ) => Promise<void>;
  /** Adds an `undo` to the step, which removes our cordon and our temporary changes if talosctl never starts. */
  readonly withUndo: (target: StepTarget, signal: AbortSignal) => StepTarget;
  /** Cancels that work because the user stopped the step. Returns false if there is none. */
  readonly cancel: () => boolean;
  /** Resolves once no drain is running and, if the step did not start, its node has been uncordoned. */
  readonly settled: () => Promise<void>;
}

interface StepRefusal {
  readonly reason: string;
  /** Whether our drain failed, in which case the user may choose to go on without it. */
  readonly isDrainFailed?: boolean;
}

type DrainHooks = Pick<DrainCallbacks, 'warn'>;

/** Resolves when the installation has ended, with the reason why no reboot may follow, or null. */
async function install(
  { state, dispatch, stepHandler }: EffectContext,
  target: ClearedStep,
  signal: AbortSignal,
): Promise<string | null> {
  if (signal.aborted) return abortedMessage;
  dispatch({ type: 'install started', address: target.node.address, ticket: target.step.ticket });
  if (!state().step?.install) return 'the journal cannot be written';
  const problem = await raceWithAbort(stepHandler.install(target), signal);
  return signal.aborted ? abortedMessage : (problem ?? null);
}

const findMissingInstallation = ({ step }: RunState): string | null =>
  step?.command.parts && !(step.install && hasInstalled(step.install))
    ? 'the journal does not show a finished installation'
    : null;

async function installOnly(
  context: EffectContext,
  target: ClearedStep,
  signal: AbortSignal,
): Promise<StepRefusal | null> {
  const reason = await install(context, target, signal);
  return reason === null ? null : { reason };
}

/** A failed installation, or a risk to the last copy of some data, ends the drain at once. */
async function drain(
  context: EffectContext,
  guard: OutageGuard,
  target: ClearedStep,
  hooks: DrainHooks,
  until: AbortSignal,
): Promise<StepRefusal | null> {
  const { notify, done } = context.reporter(until);
  const over = new AbortController();
  const signal = AbortSignal.any([until, over.signal]);
  const found: { objection: string | null } = { objection: null };
  function object(reason: string | null): string | null {
    if (!signal.aborted) found.objection ??= reason;
    return reason;
  }
  function interrupt(reason: string | null): string | null {
    if (object(reason) !== null) over.abort();
    return reason;
  }
  const watching = guard.watchDrain(signal).then(interrupt);
  let installing: Promise<string | null> = Promise.resolve(null);
  const callbacks: DrainCallbacks = {
    ...hooks,
    permit: target.permit,
    record: createJournalRecord(context),
    notify,
    blocker: () => guard.mayStart(target, false, signal).then(object),
    awaitMoved: (isAll, onWait) =>
      guard.awaitSettled(target, isAll ? 'drained' : 'draining', signal, onWait).then(object),
    stepStages: {
      async 'begin install'() {
        const mismatch = await findTargetMismatch(context, target, signal);
        const clearance = mismatch === null ? await guard.clear(target, true, signal) : { problem: mismatch };
        if ('problem' in clearance) return object(clearance.problem);
        context.onPodMove(true);
        installing = install(context, { ...target, ...clearance }, signal).then(interrupt);
        return null;
      },
      'await install'() {
        done();
        context.onPodMove(false);
        return installing;
      },
      check: () => guard.mayStart(target, true, signal).then(object),
    },
  };
  const problem = await context.tools.handlers
    .drain(context.state(), target.node, callbacks, signal)
    .catch(explainError);
  over.abort();
  await watching;
  done();
  if (found.objection !== null) return { reason: found.objection };
  return problem === null ? null : { reason: problem, isDrainFailed: ignoresFailedDrain(target.step) };
}

export function createDrainController(context: EffectContext, guard: OutageGuard): DrainController {
  const { tasks, stepHandler, state, showMessage } = context;
  let preparing: AbortController | null = null;
  let starting = Promise.resolve();

  const withUndo: DrainController['withUndo'] = (target, signal) => ({
    ...target,
    async undo() {
      const cordonProblem = isCordonInherited(target.step) ? null : await liftOwnCordon(context, signal);
      const problems = [cordonProblem, await undoTemporaryChanges(context, signal)];
      return problems.filter((problem) => problem !== null).join('; ') || null;
    },
  });

  /** Returns the reason the step must not start, or null. */
  async function prepare(target: ClearedStep, hooks: DrainHooks): Promise<StepRefusal | null> {
    const stop = new AbortController();
    const ended = Promise.withResolvers<StepRefusal | null>();
    const isNeeded = (now: RunState): boolean => isStepActive(now, target.step.ticket);
    preparing = stop;
    tasks.begin('drain', isNeeded, async (taskSignal) => {
      const signal = AbortSignal.any([taskSignal, stop.signal]);
      const work = shouldDrainBeforeStep(state())
        ? drain(context, guard, target, hooks, signal)
        : installOnly(context, target, signal);
      ended.resolve(await work.catch((error: unknown) => ({ reason: explainError(error) })));
    });
    const refusal = await ended.promise;
    preparing = null;
    if (stop.signal.aborted) return { reason: 'you stopped it before talosctl was started' };
    return isNeeded(state()) ? refusal : { reason: 'the run has ended' };
  }

  /** Removes our cordon, if Talos sets its own. Returns a reason not to start, or null. */
  async function handOver(target: StepTarget, warn: (problem: string) => void, signal: AbortSignal) {
    if (!shouldDrainBeforeStep(state()) || !shouldUncordonBeforeStart(target.step)) return null;
    const uncordonError = await liftOwnCordon(context, signal);
    if (uncordonError !== null) warn(uncordonError);
    return isStepActive(state(), target.step.ticket) ? null : 'the run has ended';
  }

  const start: DrainController['start'] = async (target, findBlocker, signal) => {
    const warnings: string[] = [];
    const warn = (problem: string) => warnings.push(problem);
    const isDrained = shouldDrainBeforeStep(state());
    const undoable = isDrained ? withUndo(target, signal) : target;
    const refused = await prepare(target, { warn });
    if (signal.aborted) return;
    const reason =
      refused?.reason ??
      findMissingInstallation(state()) ??
      (await findBlocker()) ??
      (await handOver(target, warn, signal));
    const clearance = reason === null ? await guard.clear(target, isDrained, signal) : { problem: reason };
    // If the program stops here, the resumed run will see that this step never started.
    if (signal.aborted) return;
    if ('problem' in clearance)
      return stepHandler.refuse(undoable, clearance.problem, {
        isDrainFailed: refused?.isDrainFailed,
        isByJudge: guard.hasJudgeRefused(target),
      });
    if (warnings.length > 0) showMessage(warnings.join('; '));
    await stepHandler.start({ ...undoable, ...clearance }, signal);
  };

  return {
    start(...args) {
      starting = start(...args);
      return starting;
    },
    withUndo,
    cancel() {
      preparing?.abort();
      return preparing !== null;
    },
    settled: () => starting,
  };
}
