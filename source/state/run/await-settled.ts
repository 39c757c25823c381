import { isDeepStrictEqual } from 'node:util';
import { type Clock, decide } from '../../domain/comparison/clock.ts';
import {
  type Assessment,
  type Comparison,
  formatDifference,
  getOverallVerdict,
  type RunFinding,
  stopAfterPatience,
} from '../../domain/comparison/findings.ts';
import { findFinalStorageBlockers } from '../../domain/run/drain/storage-wait.ts';
import { formatCause } from '../../domain/run/stop/diagnosis.ts';
import type { RunState } from '../../domain/run/types.ts';
import { getPatienceMs } from '../../domain/run/undo/go-back.ts';
import { areOnlySignalsDue } from '../../domain/run/verify/changed-nodes.ts';
import {
  type ComparisonMoment,
  describeDecisiveDifferences,
  isComparisonDue,
  isPodWatchDue,
} from '../../domain/run/verify/comparison.ts';
import { type StatusTimesAfterReturn, summarizeProblems } from '../../domain/storage/blockers.ts';
import { explainError } from '../../text/file-text.ts';
import { abortableDelay } from '../pause.ts';
import { awaitJobs } from './await-jobs.ts';
import { readRunStorage } from './await-storage.ts';
import type { EffectContext, EffectOfType } from './effect-context.ts';
import type { ComparisonReading, StatusReporter } from './effect-handlers.ts';

const pollIntervalMs = 5000;

const toFailedComparison = (error: unknown): ComparisonReading => ({
  workloads: null,
  findings: [
    { key: 'error', subject: { kind: 'unread' }, node: null, verdict: 'stop', text: explainError(error), extent: 1 },
  ],
});

interface WaitOptions {
  readonly read: (isFirst: boolean) => Promise<ComparisonReading>;
  readonly intervalMs?: () => number;
  readonly onWait?: ((comparison: Comparison) => void) | undefined;
  /** Says until when a wait goes on although everything is fine. */
  readonly watch?: MovedPodWatch;
}

/** Watches the pods on the upgraded nodes for a while after they are ready, unless the user skips that. */
class MovedPodWatch {
  readonly #context: EffectContext;
  #until: number | null = null;
  /** See `ComparisonReading.watchedSince`. */
  since: number | undefined;

  constructor(context: EffectContext) {
    this.#context = context;
  }

  /** Returns when the watch ends, or null if it has, or there is nothing to watch. */
  #advance(): number | null {
    const { tools, state, dispatch } = this.#context;
    if (this.since === undefined || state().podWatch === 'done') return null;
    this.#until ??= this.since + tools.limits.podWatch;
    const status = tools.now() < this.#until ? 'running' : 'done';
    if (state().podWatch !== status) dispatch({ type: 'pod watch', status });
    return status === 'running' ? this.#until : null;
  }

  /**
   * Call it while everything is fine. Returns the time left in ms, or null if the wait is over.
   * @param wasWatching - the comparison began during the watch, so it has spared the machines and another must follow
   */
  report(wasWatching: boolean, notify: StatusReporter): number | null {
    const { tools, state } = this.#context;
    const until = this.#advance();
    if (until === null) return wasWatching && state().podWatch === 'done' ? 0 : null;
    notify('watching the pods that run on the new version', until);
    return until - tools.now();
  }
}

/** Compares once, and records the result. Returns null if it is aborted. */
async function compareOnce(
  { tools, state, dispatch }: EffectContext,
  { read, watch }: WaitOptions,
  last: Clock | null,
  signal: AbortSignal,
) {
  const wasWatching = state().podWatch === 'running';
  const found = await read(last === null).catch(toFailedComparison);
  if (signal.aborted) return null;
  if (watch) watch.since = found.watchedSince ?? watch.since;
  const patienceMs = getPatienceMs(state(), tools.limits.patience);
  const { comparison, clock } = decide(found, { date: tools.now(), patienceMs }, last);
  if (!isDeepStrictEqual(comparison, state().comparison ?? { workloads: null, differences: [] }))
    dispatch({ type: 'compared', comparison });
  const verdict = getOverallVerdict(comparison);
  // During a watch, a workload that is scaled up twice is not one that has never settled.
  return {
    comparison,
    verdict,
    wasWatching,
    clock: verdict === 'fine' ? { ...clock, seen: new Map(), marks: new Map() } : clock,
  };
}

/** Compares until everything is fine or something is worse. Returns null if it is aborted. */
async function compareUntilDecided(
  context: EffectContext,
  options: WaitOptions,
  signal: AbortSignal,
): Promise<Comparison | null> {
  const { watch, onWait, intervalMs = () => pollIntervalMs } = options;
  const { notify, done } = context.reporter(signal);
  let last = signal.aborted ? null : await compareOnce(context, options, null, signal);
  while (last && last.verdict !== 'worse') {
    let delayMs = intervalMs();
    if (last.verdict === 'settling') {
      onWait?.(last.comparison);
      notify(`waiting: ${summarizeProblems(describeDecisiveDifferences(last.comparison))}`);
    } else {
      const leftMs = watch?.report(last.wasWatching, notify) ?? null;
      if (leftMs === null) break;
      delayMs = Math.min(delayMs, leftMs);
    }
    await abortableDelay(delayMs, signal);
    last = signal.aborted ? null : await compareOnce(context, options, last.clock, signal);
  }
  done();
  return last?.comparison ?? null;
}

/** Waits while the cluster settles. Returns the reasons why the current node must not go down. */
export async function awaitSettled(
  context: EffectContext,
  moment: ComparisonMoment,
  signal: AbortSignal,
  onWait?: WaitOptions['onWait'],
): Promise<readonly string[]> {
  const { tools, state } = context;
  if (moment === 'start') await awaitJobs(context, signal);
  if (!isComparisonDue(state(), moment) && !(moment === 'check' && areOnlySignalsDue(state()))) return [];
  const read = (isFirst: boolean) => tools.handlers.compare(state(), moment, isFirst && moment === 'start', signal);
  const watch = isPodWatchDue(state(), moment) && { watch: new MovedPodWatch(context) };
  const comparison = await compareUntilDecided(context, { read, onWait, ...watch }, signal);
  if (state().podWatch === 'running') context.dispatch({ type: 'pod watch', status: null });
  return comparison ? describeDecisiveDifferences(comparison) : ['the comparison was stopped'];
}

async function runLastGate(
  { tools, state, reporter }: EffectContext,
  signal: AbortSignal,
): Promise<Comparison['differences']> {
  const { plan } = state();
  if (!plan.gateAtEnds) return [];
  const { notify, done } = reporter(signal);
  const text = await tools.handlers.gate({ ...plan, soak: 0 }, null, notify, signal).catch(explainError);
  done();
  return text === null
    ? []
    : [{ key: 'gate', subject: { kind: 'cluster' }, node: null, verdict: 'worse', text, extent: 1 }];
}

/** Returns what the doctor has found since the last step began. */
async function findNewProblems(
  { tools, state, stepAt }: EffectContext,
  signal: AbortSignal,
): Promise<readonly RunFinding[]> {
  const found = await tools.handlers.diagnose(state(), stepAt() ?? tools.now(), signal).catch(() => null);
  if (!found?.cause) return [];
  const text = formatCause(found.cause);
  return [{ key: found.cause.key, subject: { kind: 'cluster' }, node: null, ...stopAfterPatience, text, extent: 1 }];
}

/**
 * No preflight and no wait for the storage follow the last node, so their subjects join the comparison.
 * @param isDisturbed - something has happened during the last step that would have paused the run
 */
export function runFinalCheck(
  context: EffectContext,
  { ticket }: EffectOfType<'final check'>,
  earlyMarks: StatusTimesAfterReturn,
  isDisturbed: boolean,
): void {
  const { tools, tasks, state, dispatch } = context;
  const isNeeded = (now: RunState): boolean => now.phase === 'between' && now.ticket === ticket;
  let marks = earlyMarks;

  async function read(signal: AbortSignal): Promise<Assessment> {
    const [comparison, storage, problems] = await Promise.all([
      tools.handlers.compare(state(), 'end', false, signal),
      state().storage?.wasNodeDown ? readRunStorage(context, signal) : null,
      isDisturbed ? findNewProblems(context, signal) : [],
    ]);
    const found = storage ? findFinalStorageBlockers(state(), storage, marks) : { blockers: [], marks };
    ({ marks } = found);
    const data = found.blockers.map(
      ({ key, message, extent }): RunFinding => ({
        key,
        subject: { kind: 'cluster' },
        node: null,
        ...stopAfterPatience,
        text: message,
        extent,
        progress: message,
      }),
    );
    return { ...comparison, findings: [...comparison.findings, ...data, ...problems] };
  }

  function record({ differences }: Comparison, isFinal = false): void {
    const problems = differences
      .filter(({ verdict }) => verdict !== 'fine')
      .map((difference) => formatDifference(difference));
    if (isFinal || !isDeepStrictEqual(problems, state().finalProblems))
      dispatch({ type: 'cluster checked', ticket, problems, isFinal });
  }

  tasks.begin('question', isNeeded, async (signal) => {
    const intervalMs = (): number => tools.handlers.stretchInterval(pollIntervalMs);
    const comparison = await compareUntilDecided(
      context,
      { read: () => read(signal), intervalMs, onWait: record },
      signal,
    );
    const gate = comparison ? await runLastGate(context, signal) : [];
    if (comparison && !signal.aborted)
      record({ ...comparison, differences: [...gate, ...comparison.differences] }, true);
  });
}
