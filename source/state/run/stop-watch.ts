import { secondMs } from '../../domain/base/duration.ts';
import { toChosenEvent } from '../../domain/run/choices/choices.ts';
import { findLastingBlockers } from '../../domain/run/drain/storage-wait.ts';
import { advanceRun } from '../../domain/run/machine/state-machine.ts';
import { getCurrentStep, shouldAwaitStorage } from '../../domain/run/machine/transitions.ts';
import { listTransitions } from '../../domain/run/report/report-history.ts';
import { getDiagnosisKey, isSameStop, needsDiagnosis, pendingDiagnosis } from '../../domain/run/stop/diagnosis.ts';
import {
  type CheckedRemedy,
  createRemedyMemory,
  getBlameDelayMs,
  getRecheckDelayMs,
  isUsable,
  type RemedyMemory,
  weighRemedies,
  withRelapse,
} from '../../domain/run/stop/recommendation.ts';
import { isGoingOn, isUndoing, listRemedies } from '../../domain/run/stop/remedies.ts';
import { listRetryBlockers, listStartBlockers } from '../../domain/run/stop/remedy-blockers.ts';
import type { OfferedChoice, RunState, StopDiagnosis } from '../../domain/run/types.ts';
import { listStoppingDifferences, planMoveBack } from '../../domain/run/undo/move-back.ts';
import { explainError } from '../../text/file-text.ts';
import { abortableDelay } from '../pause.ts';
import type { EffectContext } from './effect-context.ts';
import { checkEmptiedNodes } from './move-back.ts';
import type { LiveRun } from './run-progress.ts';
import { getOwnStep } from './run-summary.ts';

type WatchContext = Pick<EffectContext, 'tools' | 'tasks' | 'state' | 'dispatch' | 'isStuck' | 'stepHandler'>;

type Findings = Omit<StopDiagnosis, 'remedy' | 'status' | 'blockers'>;

/** A stop is shown with its diagnosis. If that takes longer than this, it is shown with what is known. */
const firstResultMs = 15 * secondMs;
/** Changes come in bursts. */
const burstMs = 5 * secondMs;

async function findStorageBlockers(
  { tools, state }: WatchContext,
  run: RunState,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const node = getCurrentStep(run)?.node;
  if (!node || !shouldAwaitStorage(run)) return [];
  const read = await tools.handlers.readStorage(node, signal);
  return findLastingBlockers(state(), run, read).map(({ message }) => message);
}

/** Runs the checks that would follow a choice. */
async function findBlockers(
  context: WatchContext,
  choice: OfferedChoice,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { handlers } = context.tools;
  const stopped = context.state();
  const node = getCurrentStep(stopped)?.node;
  const move = choice === 'move back' && planMoveBack(stopped);
  if (move) return [(await handlers.findMoveBlocker(move, signal)) ?? []].flat();
  if (node && choice === 'uncordon') {
    const [isCordoned] = await handlers.readCordons([node], signal);
    return isCordoned === null ? ['the Kubernetes API cannot be reached'] : [];
  }
  const faults = choice === 'retry' ? listRetryBlockers(stopped) : [];
  if (faults.length > 0) return faults;
  const event =
    choice === 'continue' ? { type: 'continued' as const } : toChosenEvent(stopped, node?.address ?? '', choice);
  const { state: next } = advanceRun(stopped, event);
  if (!['preparing', 'between', 'checking'].includes(next.phase)) return [];
  const { blocked } = await checkEmptiedNodes({ ...context, state: () => next }, signal);
  if (blocked.length > 0) return blocked;
  const [checks, storage] = await Promise.all([
    handlers.findStepBlockers(next, signal),
    findStorageBlockers(context, next, signal),
  ]);
  return checks.length > 0 ? checks : storage;
}

/** Watches one stop: what has caused it, and whether a choice could help now. */
class StopWatch {
  readonly #context: WatchContext;
  readonly #begunAt: number;
  #memory: RemedyMemory;
  #changedAt: number;
  /** What an unrelated cause has broken gets time to recover, before the version is blamed for it. */
  #blameFrom = 0;
  #change = new AbortController();

  constructor(context: WatchContext, { begunAt, entries }: LiveRun) {
    this.#context = context;
    this.#begunAt = begunAt;
    this.#changedAt = context.tools.now();
    this.#memory = createRemedyMemory(listTransitions(context.state().plan, entries));
  }

  /** @param isWorse - something has broken, so what passed before proves nothing */
  noteChange(isWorse: boolean): void {
    const { diagnosis } = this.#context.state();
    if (isWorse) this.#memory = withRelapse(this.#memory);
    if (isWorse && diagnosis && isGoingOn(diagnosis.remedy) && diagnosis.status !== 'blocked')
      this.#record({ ...diagnosis, ...pendingDiagnosis });
    this.#changedAt = this.#context.tools.now();
    this.#change.abort();
  }

  #record(diagnosis: StopDiagnosis): void {
    const { state, dispatch, isStuck } = this.#context;
    const { ticket, diagnosis: last } = state();
    if (!isStuck() && (!last || getDiagnosisKey(last) !== getDiagnosisKey(diagnosis)))
      dispatch({ type: 'diagnosed', ticket, diagnosis });
  }

  async #findCause(signal: AbortSignal): Promise<Findings> {
    const { tools, state } = this.#context;
    const last = state().diagnosis;
    const [found, leaseHolder] = await Promise.all([
      // The run's own account of the stop is still shown if the doctor fails.
      tools.handlers.diagnose(state(), this.#begunAt, signal).catch(() => null),
      // Another talos-tui may be why a node has disturbed the run.
      state().disturbances.length > 0 ? tools.handlers.changeGate.findHolder(signal) : null,
    ]);
    const cause = found?.cause ?? null;
    const crash = last?.crash ?? found?.crash;
    if (cause?.isUnrelated)
      this.#blameFrom = tools.now() + getBlameDelayMs(listStoppingDifferences(state()), tools.limits.patience);
    const hadUnrelatedCause = last?.hadUnrelatedCause || cause?.isUnrelated;
    const starting = !cause && found?.starting?.length ? found.starting : null;
    return {
      cause,
      ...(crash && { crash }),
      ...(starting && { starting }),
      ...(leaseHolder && { leaseHolder }),
      ...(hadUnrelatedCause && { hadUnrelatedCause }),
    };
  }

  async #checkRemedies(found: Findings, signal: AbortSignal): Promise<readonly CheckedRemedy[]> {
    const { tools, state, stepHandler } = this.#context;
    const reported = getOwnStep({ step: stepHandler.followed(), state: state() })?.reported ?? null;
    const checked: CheckedRemedy[] = [];
    for (const choice of listRemedies(state(), found, reported)) {
      if (signal.aborted || checked.some((remedy) => isUsable(remedy, this.#memory))) break;
      if (isUndoing(choice) && tools.now() < this.#blameFrom) continue;
      const starts = listStartBlockers(state(), found, choice);
      const blockers =
        starts.length > 0
          ? starts
          : await findBlockers(this.#context, choice, signal).catch((error) => [explainError(error)]);
      checked.push({ choice, blockers });
    }
    return checked;
  }

  async #diagnose(signal: AbortSignal): Promise<StopDiagnosis> {
    const { tools, state } = this.#context;
    let known = state().diagnosis ?? pendingDiagnosis;
    const timer = setTimeout(
      () => !signal.aborted && known.status === 'checking' && this.#record(known),
      firstResultMs,
    );
    const found = await this.#findCause(signal);
    if (known.status === 'checking' || found.cause?.key !== known.cause?.key) known = { ...pendingDiagnosis, ...found };
    const checked = await this.#checkRemedies(found, signal);
    clearTimeout(timer);
    const { outlook, memory } = weighRemedies(
      checked,
      { hasCause: found.cause !== null, now: tools.now(), changedAt: this.#changedAt },
      this.#memory,
    );
    this.#memory = memory;
    return { ...found, ...outlook };
  }

  async run(signal: AbortSignal): Promise<void> {
    const { handlers, now } = this.#context.tools;
    const stopWatching = handlers.watchProblems((isWorse) => this.noteChange(isWorse));
    while (!signal.aborted) {
      this.#change = new AbortController();
      const diagnosis = await this.#diagnose(signal);
      if (signal.aborted) break;
      this.#record(diagnosis);
      const delayMs = handlers.stretchInterval(getRecheckDelayMs(diagnosis, now() - this.#changedAt));
      await abortableDelay(burstMs, signal);
      await abortableDelay(delayMs - burstMs, AbortSignal.any([signal, this.#change.signal]));
    }
    stopWatching();
  }
}

/** The returned function must be called after every event, with the state before it. */
export function createStopWatch(context: WatchContext, live: LiveRun): (before: RunState) => void {
  let watched: { readonly stop: RunState; readonly watch: StopWatch } | null = null;
  const getProgress = (run: RunState) => `${getCurrentStep(run)?.nodeState.condition} ${run.step?.end?.kind}`;
  return (before) => {
    const stop = context.state();
    if (watched && isSameStop(watched.stop, stop)) {
      // The live view lists no problem for a node that somebody else reboots.
      const isDisturbed = stop.disturbances.length > before.disturbances.length;
      if (isDisturbed || getProgress(before) !== getProgress(stop)) watched.watch.noteChange(true);
      return;
    }
    watched = needsDiagnosis(stop) ? { stop, watch: new StopWatch(context, live) } : null;
    const { watch } = watched ?? {};
    if (watch)
      context.tasks.begin(
        'stop',
        (now) => isSameStop(stop, now),
        (signal) => watch.run(signal),
      );
  };
}
