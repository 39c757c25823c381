import { isDrainedByTalos, shouldLeaveCordonToTalos } from '../../domain/run/drain-first.ts';
import { getCurrentStep, shouldDrainForKubelet } from '../../domain/run/turn.ts';
import type { RunState } from '../../domain/run/types.ts';
import { explainError } from '../../text/file-words.ts';
import { type EffectContext, isAtWork } from './effect-context.ts';
import type { OutageGuard } from './guards.ts';
import type { StepTarget } from './step-hand.ts';

/** Returns true if the run itself drains the node before it starts talosctl for the current step. */
export const hasOwnDrain = (state: RunState): boolean =>
  getCurrentStep(state)?.own.before?.isDrainedFirst === true ||
  (state.step?.action === 'apply' && shouldDrainForKubelet(state));

/** Performs the run's own drain, between the confirmation and the start of talosctl. */
export interface OwnDrain {
  /** Drains the node, which takes minutes, then rechecks for blockers and starts or refuses the step. */
  readonly start: (of: StepTarget, findBlocker: () => Promise<string | null>, signal: AbortSignal) => Promise<void>;
  /** Adds an `undo` to the step, which removes our cordon if talosctl never starts. */
  readonly withUndo: (of: StepTarget, signal: AbortSignal) => StepTarget;
  /** Cancels the drain because the user stopped the step. Returns false if no drain is running. */
  readonly cancel: () => boolean;
  /** Resolves once no drain is running, and a node whose step was not started is uncordoned. */
  readonly settled: () => Promise<void>;
}

interface Refusal {
  readonly reason: string;
  /** If the drain failed, the user may leave it to Talos instead. */
  readonly isDrainFailed?: boolean;
}

export function createOwnDrain(
  { tools: { handlers }, tasks, stepHandler, state, reporter, say }: EffectContext,
  guard: OutageGuard,
): OwnDrain {
  let draining: AbortController | null = null;
  let starting = Promise.resolve();

  /** A cordon that an administrator set before the step is left in place. */
  const uncordon = async ({ node }: StepTarget, signal: AbortSignal): Promise<string | null> =>
    getCurrentStep(state())?.own.before?.cordoned === true
      ? null
      : handlers.setCordon(node, false, signal).catch(explainError);
  const withUndo: OwnDrain['withUndo'] = (of, signal) => ({ ...of, undo: () => uncordon(of, signal) });

  /** Returns the reason the step must not start, or null. */
  async function drain(of: StepTarget, warn: (problem: string) => void): Promise<Refusal | null> {
    const stop = new AbortController();
    const ended = Promise.withResolvers<string | null>();
    const isWanted = (now: RunState): boolean => isAtWork(now, of.step.ticket);
    const found: { objection: string | null } = { objection: null };
    draining = stop;
    tasks.begin('drain', isWanted, async (wanted) => {
      const { notify, done } = reporter(wanted);
      const over = new AbortController();
      const signal = AbortSignal.any([wanted, stop.signal, over.signal]);
      const watching = guard.watchDrain(signal).then((reason) => {
        found.objection ??= reason;
        if (reason !== null) over.abort();
      });
      const findBlocker = async (): Promise<string | null> => {
        const reason = await guard.mayStart(of, false, signal);
        found.objection ??= reason;
        return reason;
      };
      const problem = await handlers
        .drain(state(), of.node, { notify, warn, blocker: findBlocker }, signal)
        .catch(explainError);
      over.abort();
      await watching;
      ended.resolve(problem);
      done();
    });
    const problem = await ended.promise;
    draining = null;
    if (stop.signal.aborted) return { reason: 'you stopped it before talosctl was started' };
    if (!isWanted(state())) return { reason: 'the run has ended' };
    if (found.objection !== null) return { reason: found.objection };
    return problem === null ? null : { reason: problem, isDrainFailed: isDrainedByTalos(of.step) };
  }

  /** Removes our cordon, because Talos sets its own within seconds. Returns a reason not to start, or null. */
  async function handOver(of: StepTarget, warn: (problem: string) => void, signal: AbortSignal) {
    if (!shouldLeaveCordonToTalos(of.step)) return null;
    const left = await uncordon(of, signal);
    if (left !== null) warn(left);
    return isAtWork(state(), of.step.ticket) ? null : 'the run has ended';
  }

  const start: OwnDrain['start'] = async (of, findBlocker, signal) => {
    const warnings: string[] = [];
    const warn = (problem: string) => warnings.push(problem);
    const refused = await drain(of, warn);
    if (signal.aborted) return;
    const reason =
      refused?.reason ??
      (await findBlocker()) ??
      (await handOver(of, warn, signal)) ??
      (await guard.mayStart(of, true, signal));
    // After an abort here, a resumed run finds a step that was never started.
    if (signal.aborted) return;
    if (reason !== null) return stepHandler.refuse(withUndo(of, signal), reason, refused?.isDrainFailed);
    if (warnings.length > 0) say(warnings.join('; '));
    await stepHandler.start(withUndo(of, signal), signal);
  };

  return {
    start(...given) {
      starting = start(...given);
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
