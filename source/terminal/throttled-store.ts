export interface SubscribableStore<S> {
  getState(): S;
  subscribe(listener: () => void): () => void;
}

export interface ThrottledStore<S> extends SubscribableStore<S> {
  /** Ends the current interval early and publishes any pending state. */
  hurry(): void;
  close(): void;
}

export interface ThrottledStoreOptions {
  /** Returns whether a new state may be shown now. */
  isOpen(): boolean;
  /** Calls back once, asynchronously, when `isOpen` may be true again. */
  onceOpen(callback: () => void): void;
  /** Returns the minimum time between the state that is being published and the next. */
  minimumIntervalMs(): number;
}

/**
 * Wraps a store for `useSyncExternalStore` to throttle rendering. A new state is published at once. Later ones wait
 * until the interval has passed and the terminal accepts output, and then only the newest is published. The painter
 * also skips frames, but this saves the work of rendering them.
 */
export function createThrottledStore<S>(
  source: SubscribableStore<S>,
  options: ThrottledStoreOptions,
): ThrottledStore<S> {
  const listeners = new Set<() => void>();
  let published = source.getState();
  let intervalTimer: NodeJS.Timeout | null = null;
  let isWaitingForOpen = false;
  let isClosed = false;

  const publish = () => {
    if (isClosed || intervalTimer !== null || isWaitingForOpen || Object.is(published, source.getState())) return;
    if (!options.isOpen()) {
      isWaitingForOpen = true;
      options.onceOpen(() => {
        isWaitingForOpen = false;
        publish();
      });
      return;
    }
    published = source.getState();
    intervalTimer = setTimeout(() => {
      intervalTimer = null;
      publish();
    }, options.minimumIntervalMs());
    for (const listener of [...listeners]) listener();
  };

  const unsubscribe = source.subscribe(publish);

  return {
    getState: () => published,
    subscribe: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    hurry: () => {
      if (intervalTimer !== null) clearTimeout(intervalTimer);
      intervalTimer = null;
      publish();
    },
    close: () => {
      isClosed = true;
      unsubscribe();
      if (intervalTimer !== null) clearTimeout(intervalTimer);
      listeners.clear();
    },
  };
}
