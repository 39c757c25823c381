import { getBackOffMs } from '../../domain/base/back-off.ts';
/** A poll task is a read that is repeated until the program exits. */
export interface PollTask {
  readonly name: string;
  /** Returns the time from the start of one read to the start of the next. It is evaluated for every read. */
  readonly intervalMs: () => number;
  /** The delay before the first read, and defaults to one interval. */
  readonly firstMs?: number;
  /** Reads once. Returning false or throwing counts as a failure. The signal aborts when the user refreshes. */
  readonly read: (refresh: AbortSignal) => Promise<boolean>;
}

/** Repeats its tasks, never running the same one twice at once, and backs off while a task fails. */
interface PollScheduler {
  start(): void;
  /** Starts every read now (or right after its current run), and restarts the intervals. */
  now(): void;
  stop(): void;
}

/**
 * Polls start at least this far apart (8 a minute), because each needs a process and the UI may stay open for
 * months. The spacing is reduced if config.json sets intervals that need more polls than that.
 */
const maxStartSpacingMs = 7500;

/** A task due within this fraction of the spacing goes before a less frequent task that is already due. */
const dueToleranceFactor = 0.1;

/** While reads fail, the interval doubles up to this limit. An interval already above the limit is left unchanged. */
const maxBackoffIntervalMs = 30_000;

interface PollTaskState {
  readonly task: PollTask;
  /** This time is in ms, on the monotonic clock. */
  dueAt: number;
  reading: boolean;
  again: boolean;
  /** The number of reads that have failed in a row. */
  failures: number;
}

/** `random` returns a number from 0 to below 1. It adds jitter so that failing reads do not synchronise. */
export function createPollScheduler(tasks: readonly PollTask[], random: () => number): PollScheduler {
  const all: readonly PollTaskState[] = tasks.map((task) => ({
    task,
    dueAt: Number.POSITIVE_INFINITY,
    reading: false,
    again: false,
    failures: 0,
  }));
  let timer: NodeJS.Timeout | null = null;
  let lastStart = Number.NEGATIVE_INFINITY;
  let isStopped = false;
  let refresh = new AbortController();

  /** Spreads the starts evenly over the intervals, with a small reserve. */
  function spacing(): number {
    const rate = tasks.reduce((sum, task) => sum + 1 / task.intervalMs(), 0);
    return Math.min(maxStartSpacingMs, 0.95 / rate);
  }

  function getIntervalMs({ task, failures }: PollTaskState): number {
    const interval = task.intervalMs();
    if (failures === 0) return interval;
    const longer = getBackOffMs({ firstMs: interval, longestMs: Math.max(interval, maxBackoffIntervalMs) }, failures);
    return longer * (0.9 + 0.2 * random());
  }

  async function runTask(entry: PollTaskState, signal = refresh.signal): Promise<void> {
    if (entry.reading) {
      entry.again = true;
      return;
    }
    entry.reading = true;
    lastStart = performance.now();
    entry.dueAt = lastStart + getIntervalMs(entry);
    const isOk = await entry.task.read(signal).catch(() => false);
    entry.reading = false;
    const wasOk = entry.failures === 0;
    entry.failures = isOk ? 0 : entry.failures + 1;
    if (!isOk || !wasOk) entry.dueAt = performance.now() + getIntervalMs(entry);
    if (isStopped) return;
    if (entry.again) {
      entry.again = false;
      void runTask(entry, AbortSignal.abort());
    }
    scheduleTick();
  }

  /**
   * Of the tasks that are due, the most frequent one comes first, because the user relies on its interval.
   */
  function pickDueTask(at: number): PollTaskState | undefined {
    const due = all.filter((entry) => !entry.reading && entry.dueAt <= at);
    return due.sort((a, b) => a.task.intervalMs() - b.task.intervalMs() || a.dueAt - b.dueAt)[0];
  }

  function tick(): void {
    const entry = pickDueTask(performance.now() + dueToleranceFactor * spacing());
    if (entry) void runTask(entry);
    scheduleTick();
  }

  function scheduleTick(): void {
    if (timer) clearTimeout(timer);
    if (isStopped) return;
    const waiting = all.filter(({ reading }) => !reading).map(({ dueAt }) => dueAt);
    const at = Math.max(lastStart + spacing(), Math.min(...waiting));
    timer = Number.isFinite(at) ? setTimeout(tick, Math.max(0, at - performance.now())) : null;
  }

  return {
    start() {
      const now = performance.now();
      for (const entry of all) entry.dueAt = now + (entry.task.firstMs ?? entry.task.intervalMs());
      scheduleTick();
    },
    now() {
      if (isStopped) return;
      refresh.abort();
      for (const entry of all) void runTask(entry);
      refresh = new AbortController();
      scheduleTick();
    },
    stop() {
      isStopped = true;
      if (timer) clearTimeout(timer);
    },
  };
}
