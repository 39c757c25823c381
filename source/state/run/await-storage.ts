import { joinFirst } from '../../domain/base/count-text.ts';
import { minuteMs, secondMs } from '../../domain/base/duration.ts';
import {
  evaluateStorageWait,
  listHealedBlockers,
  type StorageReadResult,
} from '../../domain/run/drain/storage-wait.ts';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import type { RunEvent, RunState } from '../../domain/run/types.ts';
import {
  findOutdatedStatuses,
  type StatusTimesAfterReturn,
  type StorageBlocker,
  summarizeBlockers,
} from '../../domain/storage/blockers.ts';
import { explainError } from '../../text/file-text.ts';
import { abortableDelay } from '../pause.ts';
import { type EffectContext, type EffectOfType, getCurrentRunNode, isStepActive } from './effect-context.ts';

const storagePollIntervalMs = 5000;
/** Longhorn starts to rebuild a lost replica after 10 minutes, and Ceph after at most 30, so the wait allows for that. */
const minStallMinutes = 30;

/** Reads the storage status. If a blocker that the user overrode has gone, its override is ended too. */
export async function readRunStorage(
  { tools, state, dispatch }: EffectContext,
  signal: AbortSignal,
): Promise<StorageReadResult> {
  const node = getCurrentStep(state())?.node ?? getCurrentRunNode(state(), '');
  const read = await tools.handlers
    .readStorage(node, signal)
    .catch((error: unknown) => ({ problem: explainError(error) }));
  const reduced = signal.aborted ? [] : listHealedBlockers(state(), read);
  if (reduced.length > 0) dispatch({ type: 'storage improved', reduced });
  return read;
}

/** Rebuild progress is left out, so that a change in progress alone does not add a line to the journal. */
const serializeBlockers = (blockers: readonly StorageBlocker[]): string =>
  JSON.stringify(blockers.map(({ key, extent }) => [key, extent]).toSorted());

/** Returns the event that ends the wait. The event is meaningless once the signal is aborted. */
async function waitForHealthyStorage(
  context: EffectContext,
  ticket: number,
  earlyMarks: StatusTimesAfterReturn,
  signal: AbortSignal,
): Promise<RunEvent> {
  const { notify } = context.reporter(signal);
  let marks = earlyMarks;
  let last: readonly StorageBlocker[] = [];
  // This adds up the pauses instead of using the clock, so that a suspended computer does not time out.
  let stalledMs = 0;
  const stallTimeoutMinutes = Math.max(minStallMinutes, Math.round(context.tools.limits.patience / minuteMs));
  notify('checking the storage');
  while (stalledMs < stallTimeoutMinutes * minuteMs && !signal.aborted) {
    const storage = await readRunStorage(context, signal);
    if (signal.aborted) break;
    const { awaited, marks: next } = evaluateStorageWait(context.state(), storage, marks);
    if (awaited.length === 0) return { type: 'storage whole', ticket };
    notify(summarizeBlockers(awaited));
    if (serializeBlockers(awaited) !== serializeBlockers(last))
      context.dispatch({ type: 'storage awaited', ticket, awaited });
    stalledMs = JSON.stringify(awaited) === JSON.stringify(last) ? stalledMs + storagePollIntervalMs : 0;
    marks = next;
    last = awaited;
    await abortableDelay(storagePollIntervalMs, signal);
  }
  return {
    type: 'gate failed',
    ticket,
    reason: `no progress for ${stallTimeoutMinutes} min: ${joinFirst(
      last.map(({ message }) => message),
      1,
    )}`,
  };
}

/** Polls the storage until nothing blocks the current node. Pauses the run if progress stalls. */
export function startStorageWait(
  context: EffectContext,
  { ticket }: EffectOfType<'await storage'>,
  marks: StatusTimesAfterReturn,
): void {
  const isNeeded = (now: RunState): boolean => now.phase === 'between' && now.ticket === ticket;
  context.tasks.begin('question', isNeeded, async (signal) => {
    const event = await waitForHealthyStorage(context, ticket, marks, signal);
    if (!signal.aborted) context.dispatch(event);
  });
}

/** Notes the times of the storage's statuses once the node is well, so that the wait for newer ones overlaps with its steadiness. */
export class EarlyStorageMarks {
  readonly #context: EffectContext;
  #marks: StatusTimesAfterReturn | null = null;

  constructor(context: EffectContext) {
    this.#context = context;
  }

  watch(ticket: number): void {
    const { tasks, state } = this.#context;
    this.#marks = null;
    if (state().storage)
      tasks.begin(
        'storage marks',
        (now) => isStepActive(now, ticket),
        (signal) => this.#follow(signal),
      );
  }

  async #follow(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await abortableDelay(secondMs, signal)) {
      const { observation } = getCurrentStep(this.#context.state())?.nodeState ?? {};
      if (observation?.workloads?.state !== 'settling' || !observation.kubernetesReady) this.#marks = null;
      else if (!this.#marks) {
        const read = await readRunStorage(this.#context, signal);
        if (!signal.aborted)
          this.#marks = findOutdatedStatuses('problem' in read ? [] : read.readings, new Map()).marks;
      }
    }
  }

  /** They serve one wait only. */
  take(): StatusTimesAfterReturn {
    const marks = this.#marks ?? new Map();
    this.#marks = null;
    return marks;
  }
}
