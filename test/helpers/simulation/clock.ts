import { vi } from 'vitest';
import { startFakeTimers } from '../fake-timers.ts';

const realImmediate = setImmediate;
const nextTurn = (): Promise<void> => new Promise((resolve) => realImmediate(resolve));

/** A wait this long is a hang, e.g. of a command that never exits. */
const maxWaitMs = 2 * 3_600_000;

interface Waiter {
  readonly end: number;
  isDone: boolean;
  /** Lets the test continue. */
  readonly release: () => void;
  readonly fail: (error: unknown) => void;
}

/**
 * The one clock of a scenario. It moves only while the test waits, and then jumps from timer to timer. Between two
 * timers, all tasks run one at a time and in order, so no result depends on the speed of the computer.
 */
export class Clock {
  readonly #tasks: (() => unknown)[] = [];
  readonly #waiters = new Set<Waiter>();
  readonly #onIdle: () => void;
  #isRunning = false;

  /** @param onIdle - called whenever no task is left */
  constructor(now: number, onIdle: () => void) {
    this.#onIdle = onIdle;
    startFakeTimers({
      now,
      toFake: ['Date', 'performance', 'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'],
    });
  }

  /** Runs the task before time moves on. If it returns a promise, as for a real file, everything else waits for that. */
  enqueue(task: () => unknown): void {
    this.#tasks.push(task);
  }

  /** Moves the clock until the work is done. The test continues only when no task is left. */
  wait<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, fail) => {
      const waiter = { end: Date.now() + maxWaitMs, isDone: false, release: () => resolve(work), fail };
      const finish = (): void => {
        waiter.isDone = true;
      };
      work.then(finish, finish);
      this.#waiters.add(waiter);
      if (!this.#isRunning) void this.#run();
    });
  }

  stop(): void {
    this.#waiters.clear();
    this.#tasks.length = 0;
    vi.useRealTimers();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    try {
      while (this.#waiters.size > 0) {
        await this.#runTasks();
        if (this.#waiters.size > 0 && !this.#releaseWaiters()) this.#advance();
      }
    } catch (error) {
      for (const { fail } of this.#waiters) fail(error);
      this.#waiters.clear();
    }
    this.#isRunning = false;
  }

  async #runTasks(): Promise<void> {
    for (;;) {
      // Promises and streams come to rest within one turn of the event loop.
      await nextTurn();
      if (this.#tasks.length === 0) this.#onIdle();
      const task = this.#tasks.shift();
      if (!task) return;
      await task();
    }
  }

  /** @returns whether there was one to release */
  #releaseWaiters(): boolean {
    const done = [...this.#waiters].filter(({ isDone }) => isDone);
    for (const waiter of done) {
      this.#waiters.delete(waiter);
      waiter.release();
    }
    return done.length > 0;
  }

  #advance(): void {
    if (vi.getTimerCount() === 0) throw new Error('The test waits, but nothing can happen any more.');
    if ([...this.#waiters].some(({ end }) => Date.now() > end)) throw new Error('The test has waited for two hours.');
    vi.advanceTimersToNextTimer();
  }
}
