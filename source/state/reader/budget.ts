import { createStore } from 'zustand/vanilla';
import { fullAllowance, tightAllowances } from '../../domain/base/allowance.ts';
import { minuteMs } from '../../domain/base/duration.ts';
import type { ReadPace } from '../../talosctl/read-pace.ts';
import { runWithTimeout, waitForState } from '../pause.ts';
import { type ClusterStore, updateStore } from '../store.ts';

/** A slow cluster may only be far away. It struggles if its health checks time out too, or a run keeps it busy. */
type ClusterLoad = 'quick' | 'slow' | 'struggling';

/** These reads wait for a turn, in this order. Guards and what the user asks for start at once, but count. */
const routinePriorities = ['health', 'followed log', 'background'] as const;

type RoutinePriority = (typeof routinePriorities)[number];

/** A routine read starts while the whole program has made fewer calls than this in the last minute. */
const maxCallsPerMinute: Readonly<Record<ClusterLoad, Readonly<Record<RoutinePriority, number>>>> = {
  quick: { health: 300, 'followed log': 200, background: 200 },
  slow: { health: 30, 'followed log': 20, background: 20 },
  struggling: { health: 7, 'followed log': 1, background: 0 },
};

/** However much the others spend, one read of each priority starts this often, unless its limit is 0. */
const maxTurnIntervalsMs = { health: 30_000, 'followed log': 10_000, background: 30_000 };

/** A cluster struggles for this long after a health check has timed out. */
const recoveryMs = 3 * minuteMs;
const reviewIntervalMs = 1000;

/** The one budget for all calls to a cluster. */
export interface CallBudget {
  /** Resolves when a read may start, or when the signal aborts. */
  awaitTurn(priority: RoutinePriority, signal?: AbortSignal): Promise<void>;
  /** Publishes what readers may spend. Call it after each response. */
  update(): void;
  noteHealthTimeout(): void;
  setRunActive(isActive: boolean): void;
  /** Those who still wait never get their turn. */
  stop(): void;
}

interface Waiter {
  readonly priority: RoutinePriority;
  readonly since: number;
  readonly start: () => void;
}

/** @param getScale - how many times the usual budget a large cluster, or short intervals in config.json, need */
export function createCallBudget(
  store: ClusterStore,
  pace: Pick<ReadPace, 'isSlow' | 'listRecentCalls'>,
  getScale: () => number,
): CallBudget {
  const waiters = new Set<Waiter>();
  const lastTurnAt = { health: 0, 'followed log': 0, background: 0 };
  let timedOutAt = Number.NEGATIVE_INFINITY;
  let isRunActive = false;
  let isStopped = false;
  /** The turns since the last review, whose calls may not have been counted yet. */
  let granted = 0;
  let timer: NodeJS.Timeout | undefined;

  function getLoad(): ClusterLoad {
    if (!pace.isSlow()) return 'quick';
    return isRunActive || performance.now() - timedOutAt < recoveryMs ? 'struggling' : 'slow';
  }

  function isDue({ priority, since }: Waiter): boolean {
    const waitedMs = performance.now() - Math.max(since, lastTurnAt[priority]);
    const limit = maxCallsPerMinute[getLoad()][priority] * getScale();
    return pace.listRecentCalls().length + granted < limit || (limit > 0 && waitedMs >= maxTurnIntervalsMs[priority]);
  }

  function review(): void {
    if (isStopped) return;
    for (const priority of routinePriorities) {
      for (const waiter of waiters) {
        if (waiter.priority !== priority || !isDue(waiter)) continue;
        granted++;
        lastTurnAt[priority] = performance.now();
        waiter.start();
      }
    }
    if (waiters.size + granted === 0) return;
    timer ??= setTimeout(() => {
      timer = undefined;
      granted = 0;
      review();
    }, reviewIntervalMs);
  }

  function update(): void {
    const allowance = getLoad() === 'struggling' ? tightAllowances[isRunActive ? 'run' : 'timeouts'] : fullAllowance;
    updateStore(store, (state) => (allowance === state.allowance ? state : { ...state, allowance }));
  }

  return {
    async awaitTurn(priority, signal) {
      if (signal?.aborted) return;
      const { promise, resolve } = Promise.withResolvers<void>();
      const waiter = { priority, since: performance.now(), start };
      function start(): void {
        waiters.delete(waiter);
        signal?.removeEventListener('abort', start);
        resolve();
      }
      signal?.addEventListener('abort', start);
      waiters.add(waiter);
      review();
      await promise;
    },
    update,
    noteHealthTimeout() {
      timedOutAt = performance.now();
      update();
    },
    setRunActive(isActive) {
      isRunActive = isActive;
      update();
    },
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}

const unwatchedTurnIntervalMs = 3 * minuteMs;

/**
 * The checks of a quiet log would take up to ten calls a minute, which an idle view needs for its rounds. So they are
 * background work while nobody watches the screen, and only then.
 */
export function createDisplayTurns(budget: Pick<CallBudget, 'awaitTurn'>) {
  const attention = createStore(() => ({ isWatched: true }));
  let nextTurnAt = 0;
  return {
    setWatched: (isWatched: boolean): void => attention.setState({ isWatched }),
    async awaitTurn(priority: RoutinePriority, signal = new AbortController().signal): Promise<void> {
      if (priority !== 'background') return budget.awaitTurn(priority, signal);
      while (!attention.getState().isWatched && !signal.aborted && performance.now() < nextTurnAt) {
        await runWithTimeout(Math.ceil(nextTurnAt - performance.now()), signal, (until) =>
          waitForState(attention, ({ isWatched }) => isWatched, until),
        );
      }
      if (signal.aborted) return;
      nextTurnAt = performance.now() + unwatchedTurnIntervalMs;
      await budget.awaitTurn(attention.getState().isWatched ? 'followed log' : priority, signal);
    },
  };
}
