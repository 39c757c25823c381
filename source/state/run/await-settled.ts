import { isDeepStrictEqual } from 'node:util';
import { sortDifferences } from '../../domain/compare/compare.ts';
import { formatDifference, getOverallVerdict, type Patience, trackPatience } from '../../domain/compare/patience.ts';
import type { Comparison, Difference } from '../../domain/compare/types.ts';
import { type ComparisonMoment, describeDecisiveDifferences, isComparisonDue } from '../../domain/run/comparison.ts';
import { findFinalStorageBlockers } from '../../domain/run/storage-wait.ts';
import type { RunState } from '../../domain/run/types.ts';
import { type StatusTimesAfterReturn, summarizeProblems } from '../../domain/storage/blockers.ts';
import { explainError } from '../../text/file-text.ts';
import { abortableDelay, waitSpeed } from '../pause.ts';
import { readRunStorage } from './await-storage.ts';
import type { EffectContext, EffectOfType } from './effect-context.ts';

const pollIntervalMs = 5000 / waitSpeed;

const toFailedComparison = (error: unknown): Comparison => ({
  workloads: null,
  differences: [{ key: 'error', node: null, verdict: 'worse', text: explainError(error), extent: 1 }],
});

/** Compares until everything is fine or something is worse. Returns null if it is aborted. */
async function compareUntilDecided(
  { tools, state, dispatch, reporter }: EffectContext,
  read: (isFirst: boolean) => Promise<Comparison>,
  signal: AbortSignal,
  onWait: (comparison: Comparison) => void = () => {},
): Promise<Comparison | null> {
  const { notify, done } = reporter(signal);
  for (let last: Patience | null = null; ; await abortableDelay(pollIntervalMs, signal)) {
    const found: Comparison | null = signal.aborted ? null : await read(last === null).catch(toFailedComparison);
    if (!found || signal.aborted) break;
    const { comparison, patience } = trackPatience(
      { comparison: found, date: tools.now(), patienceMs: tools.limits.patience },
      last,
    );
    last = patience;
    if (!isDeepStrictEqual(comparison, state().comparison ?? { workloads: null, differences: [] }))
      dispatch({ type: 'compared', comparison });
    if (getOverallVerdict(comparison) !== 'settling') {
      done();
      return comparison;
    }
    onWait(comparison);
    notify(`waiting: ${summarizeProblems(describeDecisiveDifferences(comparison))}`);
  }
  done();
  return null;
}

/** Waits while the cluster settles. Returns the reasons why the current node must not go down. */
export async function awaitSettled(
  context: EffectContext,
  moment: ComparisonMoment,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { tools, state } = context;
  if (!isComparisonDue(state(), moment)) return [];
  // The controllers need a moment to create and schedule the new pods.
  if (moment === 'drained') await abortableDelay(pollIntervalMs, signal);
  const read = (isFirst: boolean) => tools.handlers.compare(state(), moment, isFirst && moment === 'start', signal);
  const comparison = await compareUntilDecided(context, read, signal);
  return comparison ? describeDecisiveDifferences(comparison) : ['the comparison was stopped'];
}

/** No preflight and no wait for the storage follow the last node, so their subjects join the comparison. */
export function runFinalCheck(context: EffectContext, { ticket }: EffectOfType<'final check'>): void {
  const { tools, tasks, state, dispatch } = context;
  const isNeeded = (now: RunState): boolean => now.phase === 'between' && now.ticket === ticket;
  let marks: StatusTimesAfterReturn = new Map();

  async function read(signal: AbortSignal): Promise<Comparison> {
    const [comparison, storage] = await Promise.all([
      tools.handlers.compare(state(), 'end', false, signal),
      state().storage?.wasNodeDown ? readRunStorage(context, signal) : null,
    ]);
    const found = storage ? findFinalStorageBlockers(state(), storage, marks) : { blockers: [], marks };
    ({ marks } = found);
    const data = found.blockers.map(
      ({ key, message, extent }): Difference => ({
        key,
        node: null,
        verdict: 'settling',
        text: message,
        extent,
        progress: message,
      }),
    );
    return { ...comparison, differences: sortDifferences([...comparison.differences, ...data]) };
  }

  function record({ differences }: Comparison, isFinal = false): void {
    const problems = differences.filter(({ verdict }) => verdict !== 'fine').map((one) => formatDifference(one));
    if (isFinal || !isDeepStrictEqual(problems, state().finalProblems))
      dispatch({ type: 'cluster checked', ticket, problems, isFinal });
  }

  tasks.begin('question', isNeeded, async (signal) => {
    const comparison = await compareUntilDecided(context, () => read(signal), signal, record);
    if (comparison) record(comparison, true);
  });
}
