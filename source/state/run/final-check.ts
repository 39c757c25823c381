import { type FinalCheckRound, nextFinalCheckRound } from '../../domain/run/final-check.ts';
import type { RunState } from '../../domain/run/types.ts';
import { summarizeProblems } from '../../domain/storage/blockers.ts';
import { explainError } from '../../text/file-text.ts';
import { abortableDelay, waitSpeed } from '../pause.ts';
import { readRunStorage, storagePollIntervalMs } from './await-storage.ts';
import type { EffectContext, EffectOfType } from './effect-context.ts';

async function readFinalCheckRound(
  context: EffectContext,
  last: FinalCheckRound | null,
  signal: AbortSignal,
): Promise<FinalCheckRound> {
  const run = context.state();
  const [failures, storage] = await Promise.all([
    context.tools.handlers.findNewProblems(run, signal).catch((error: unknown) => [explainError(error)]),
    run.storage?.wasNodeDown ? readRunStorage(context, signal) : null,
  ]);
  return nextFinalCheckRound(context.state(), { failures, storage, pauseMs: storagePollIntervalMs }, last);
}

/** Assesses the cluster after the last node, using the same wait and checks as between two nodes. */
export function runFinalCheck(context: EffectContext, { ticket }: EffectOfType<'final check'>): void {
  const isNeeded = (now: RunState): boolean => now.phase === 'between' && now.ticket === ticket;
  context.tasks.begin('question', isNeeded, async (signal) => {
    const { notify, done } = context.reporter(signal);
    for (
      let last: FinalCheckRound | null = null;
      !signal.aborted;
      await abortableDelay(storagePollIntervalMs / waitSpeed, signal)
    ) {
      const round: FinalCheckRound = await readFinalCheckRound(context, last, signal);
      if (signal.aborted) return;
      const { problems, keys, isFinal } = round;
      if (isFinal) done();
      else notify(summarizeProblems(problems));
      if (isFinal || keys.join() !== last?.keys.join()) {
        context.dispatch({ type: 'cluster checked', ticket, problems, isFinal });
      }
      if (isFinal) return;
      last = round;
    }
  });
}
