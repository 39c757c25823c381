import type { DataSource } from './data-source.ts';

export function abortableDelay(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal?.addEventListener('abort', end);
    if (signal?.aborted) end();
  });
}

/** Waits in five steps, so that time during which the event loop is blocked (as at start-up) mostly does not count. */
export async function delayExcludingStalls(ms: number): Promise<void> {
  for (let part = 0; part < 5; part++) await abortableDelay(ms / 5);
}

/**
 * Returns the result of `work`, or null on timeout or abort. In both cases the signal passed to `work` is aborted, and
 * its clean-up is not awaited. A timeout that is a function may grow meanwhile.
 */
export async function runWithTimeout<T extends object>(
  milliseconds: number | (() => number),
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | null> {
  const controller = new AbortController();
  const ended = Promise.withResolvers<null>();
  const end = (): void => {
    // This resolves before the abort, because the work may settle as soon as it is aborted.
    ended.resolve(null);
    controller.abort();
  };
  const getLimitMs = typeof milliseconds === 'number' ? () => milliseconds : milliseconds;
  const endOrExtend = (waitedMs: number): void => {
    if (getLimitMs() <= waitedMs) end();
    else timer = setTimeout(endOrExtend, getLimitMs() - waitedMs, getLimitMs());
  };
  let timer = setTimeout(endOrExtend, getLimitMs(), getLimitMs());
  signal.addEventListener('abort', end, { once: true });
  if (signal.aborted) end();
  try {
    return await Promise.race([ended.promise, work(controller.signal)]);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', end);
    controller.abort();
  }
}

/** Resolves with the first state that passes the test, or with the current state when the signal is aborted. */
export function waitForState<T>(store: DataSource<T>, test: (state: T) => boolean, signal?: AbortSignal): Promise<T> {
  const { promise, resolve } = Promise.withResolvers<T>();
  const check = (): void => {
    const state = store.getState();
    if (signal?.aborted || test(state)) resolve(state);
  };
  const unsubscribe = store.subscribe(check);
  signal?.addEventListener('abort', check);
  check();
  return promise.finally(() => {
    unsubscribe();
    signal?.removeEventListener('abort', check);
  });
}

/** Settles with the work, or with null as soon as the signal is aborted. The work then continues in the background. */
export function raceWithAbort<T>(work: Promise<T>, signal: AbortSignal): Promise<T | null> {
  const { promise, resolve } = Promise.withResolvers<null>();
  const stop = (): void => resolve(null);
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  return Promise.race([work, promise]).finally(() => signal.removeEventListener('abort', stop));
}

/** Calls back `ms` after a read has left the queue, unless it is stopped first. */
export function createStartTimer(ms: number, callback: (startedAt: number) => void) {
  let timer: NodeJS.Timeout | undefined;
  return {
    onStart(): void {
      timer ??= setTimeout(callback, ms, Date.now());
    },
    stop: (): void => clearTimeout(timer),
  };
}

const heartbeatMs = 1000;
/** A busy computer delays a timer too, but not for this long. */
const minSleepMs = 5000;

/** Lets the work ask how long this process has stood still since it began, as in a sleep or after Ctrl+Z. */
async function measureSleep<T>(work: (getSleptMs: () => number) => Promise<T>): Promise<T> {
  let beatAt = Date.now();
  let sleptMs = 0;
  function beat(): number {
    const gapMs = Date.now() - beatAt;
    if (gapMs > minSleepMs) sleptMs += gapMs;
    beatAt += gapMs;
    return sleptMs;
  }
  const timer = setInterval(beat, heartbeatMs);
  return work(beat).finally(() => clearInterval(timer));
}

export const detectSleep = <T>(work: () => Promise<T>): Promise<{ result: T; hasSlept: boolean }> =>
  measureSleep(async (getSleptMs) => ({ result: await work(), hasSlept: getSleptMs() > 0 }));

/** Passes the work a clock that stops during a sleep, for a time limit that a sleep must not use up. */
export const withAwakeClock = <T>(now: () => number, work: (awakeNow: () => number) => Promise<T>): Promise<T> =>
  measureSleep((getSleptMs) => work(() => now() - getSleptMs()));
