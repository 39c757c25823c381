export interface PollerOptions {
  readonly signal: AbortSignal;
  readonly read: () => Promise<void>;
  /** Called after each read. Null ends the polling until the next refresh. */
  readonly getIntervalMs: () => number | null;
  /** While this is true, only `refresh` reads. */
  readonly isPaused?: () => boolean;
}

const pauseCheckMs = 2000;

/** Runs one read at a time. */
export function createPoller({ signal, read, getIntervalMs, isPaused }: PollerOptions) {
  let timer: NodeJS.Timeout | undefined;
  let dueAt = Number.POSITIVE_INFINITY;
  let currentRead: Promise<void> | null = null;
  let nextRead: Promise<void> | null = null;

  function cancelTimer(): void {
    clearTimeout(timer);
    dueAt = Number.POSITIVE_INFINITY;
  }

  /** Refreshes after this time, unless a read begins sooner. */
  function refreshWithin(delayMs: number): void {
    const at = performance.now() + delayMs;
    if (signal.aborted || at >= dueAt) return;
    clearTimeout(timer);
    dueAt = at;
    timer = setTimeout(() => {
      cancelTimer();
      if (isPaused?.()) refreshWithin(pauseCheckMs);
      else void refresh();
    }, delayMs);
  }

  function endRead(): void {
    currentRead = null;
    const intervalMs = getIntervalMs();
    if (intervalMs !== null) refreshWithin(intervalMs);
  }

  function startRead(): Promise<void> {
    nextRead = null;
    if (signal.aborted) return Promise.resolve();
    cancelTimer();
    // A read may change the store at once, and so cause a refresh. It must count as in progress by then.
    const { promise, resolve } = Promise.withResolvers<void>();
    currentRead = promise.finally(endRead);
    resolve(read());
    return currentRead;
  }

  /** Reads now. A read in progress may have missed the news, so one more follows it. Resolves after that one. */
  function refresh(): Promise<void> {
    if (currentRead) nextRead ??= currentRead.then(startRead, startRead);
    return nextRead ?? startRead();
  }

  signal.addEventListener('abort', cancelTimer);
  return {
    refresh,
    refreshWithin,
    /** The last read that was requested, or null if it has ended. A caller without news can wait for it. */
    getPendingRead: (): Promise<void> | null => nextRead ?? currentRead,
  };
}
