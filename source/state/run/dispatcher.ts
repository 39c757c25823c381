import { advanceRun } from '../../domain/run/machine/state-machine.ts';
import type { TimedEvent } from '../../domain/run/report/report-history.ts';
import type { RunEvent, RunState, RunTransition } from '../../domain/run/types.ts';
import { AppError } from '../../text/errors.ts';
import { explainError } from '../../text/file-text.ts';

/**
 * The dispatcher is the only way to advance a run: it records the event, updates the state and then starts the effects.
 * Nothing advances without a working journal.
 */
export interface Dispatcher {
  /** Queues an event from the cluster and records it as soon as possible, in order. */
  readonly dispatch: (event: RunEvent) => void;
  /** Records a choice by the user, or drops it if it cannot be recorded at once. Returns true if accepted. */
  readonly submitChoice: (event: RunEvent) => boolean;
  /** Returns true while events are queued for recording. An observation queued now would be stale when its turn came. */
  readonly isStuck: () => boolean;
  /** Returns the reason that events cannot be recorded, or null if they can. */
  readonly getProblem: () => string | null;
  readonly stop: () => void;
}

export interface DispatcherOptions {
  /** Throws if the entry cannot be recorded. */
  readonly append: (entry: TimedEvent) => void;
  readonly state: () => RunState;
  /** Called after recording, to apply the new state and start the effects. */
  readonly onAdvance: (entry: TimedEvent, next: RunTransition) => void;
  readonly onFailure: () => void;
  readonly now: () => number;
  readonly retryMs: number;
}

interface QueuedEvent {
  readonly entry: TimedEvent;
  /** Called once the event is recorded. It is null for events that are not the user's choice. */
  readonly onTaken: (() => void) | null;
}

/** The report needs `resumed` and `availability`, even if they change nothing. */
function isNoOpEvent(state: RunState, event: RunEvent, next: RunTransition): boolean {
  return !['resumed', 'availability'].includes(event.type) && next.state === state && next.effects.length === 0;
}

export const formatErrorWithHint = (error: unknown): string =>
  error instanceof AppError ? [error.message, error.hint].filter(Boolean).join('. ') : explainError(error);

export function createDispatcher(options: DispatcherOptions): Dispatcher {
  let queue: readonly QueuedEvent[] = [];
  let recordProblem: string | null = null;
  let isAnswerDropped = false;
  let isBusy = false;
  let isStopped = false;
  let timer: NodeJS.Timeout | undefined;

  function fail(error: unknown): void {
    const rest = queue.filter(({ onTaken }) => onTaken === null);
    recordProblem = formatErrorWithHint(error);
    isAnswerDropped = rest.length < queue.length;
    queue = rest;
    if (queue.length > 0) timer = setTimeout(drain, options.retryMs);
    options.onFailure();
  }

  /** Returns false if the event cannot be written to the journal. */
  function recordEvent({ entry, onTaken }: QueuedEvent): boolean {
    const state = options.state();
    const next = advanceRun(state, entry.event);
    const hasEffect = !isNoOpEvent(state, entry.event, next);
    try {
      if (hasEffect) options.append(entry);
    } catch (error) {
      fail(error);
      return false;
    }
    queue = queue.slice(1);
    if (!hasEffect) return true;
    recordProblem = null;
    onTaken?.();
    options.onAdvance(entry, next);
    return true;
  }

  /** The guard against re-entry ensures that follow-up events are recorded after their cause. */
  function drain(): void {
    if (isBusy) return;
    isBusy = true;
    clearTimeout(timer);
    try {
      while (queue[0] && !isStopped && recordEvent(queue[0]));
    } finally {
      isBusy = false;
    }
  }

  const isStuck = (): boolean => queue.length > 0 && !isBusy;

  return {
    dispatch(event) {
      if (isStopped) return;
      queue = [...queue, { entry: { at: options.now(), event }, onTaken: null }];
      // If earlier events are stuck in the queue, the retry timer drains it.
      if (queue.length === 1) drain();
    },
    submitChoice(event) {
      const state = options.state();
      if (isStopped || isNoOpEvent(state, event, advanceRun(state, event))) return false;
      if (isStuck()) {
        isAnswerDropped = true;
        options.onFailure();
        return false;
      }
      let isRecorded = false;
      const onTaken = (): void => {
        isRecorded = true;
      };
      queue = [...queue, { entry: { at: options.now(), event }, onTaken }];
      drain();
      return isRecorded || isBusy;
    },
    isStuck,
    getProblem: () =>
      recordProblem !== null && isAnswerDropped ? `your answer was not accepted: ${recordProblem}` : recordProblem,
    stop() {
      isStopped = true;
      clearTimeout(timer);
      queue = [];
    },
  };
}
