/** Resolves after `ms`, or as soon as the signal is aborted. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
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

/**
 * The same for an answer that may have come already: while the program is loading, nobody looks for it, and that time does
 * not count.
 */
export async function awakePause(ms: number): Promise<void> {
  for (let part = 0; part < 5; part++) await pause(ms / 5);
}

/**
 * Has some work done until a time limit, and as long as it is wanted.
 *
 * @param work - gets a signal that is aborted at either; what it does then is not waited for.
 * @returns what came of it; null when it was too late, or not wanted any more.
 */
export async function within<T extends object>(
  milliseconds: number,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | null> {
  const over = new AbortController();
  const ended = Promise.withResolvers<null>();
  const end = (): void => {
    // First: the work may settle at the signal.
    ended.resolve(null);
    over.abort();
  };
  const timer = setTimeout(end, milliseconds);
  signal.addEventListener('abort', end, { once: true });
  if (signal.aborted) end();
  try {
    return await Promise.race([ended.promise, work(over.signal)]);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', end);
    over.abort();
  }
}

/** A value that can be read, and reports changes. */
interface Watched<T> {
  readonly getState: () => T;
  readonly subscribe: (listener: () => void) => () => void;
}

/** Resolves with the first state that passes the test, or with the current state when the signal is aborted. */
export function whenIs<T>(watched: Watched<T>, test: (state: T) => boolean, signal?: AbortSignal): Promise<T> {
  const { promise, resolve } = Promise.withResolvers<T>();
  const check = (): void => {
    const state = watched.getState();
    if (signal?.aborted || test(state)) resolve(state);
  };
  const unsubscribe = watched.subscribe(check);
  signal?.addEventListener('abort', check);
  check();
  return promise.finally(() => {
    unsubscribe();
    signal?.removeEventListener('abort', check);
  });
}
