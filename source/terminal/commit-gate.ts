/** A zustand store satisfies this interface. */
export interface GatedStore<S> {
  getState(): S;
  subscribe(listener: () => void): () => void;
}

export interface CommitGate<S> extends GatedStore<S> {
  /** Ends the current interval early and publishes any pending state. */
  hurry(): void;
  /** Stops publishing and unsubscribes from the source. */
  close(): void;
}

export interface CommitGateOptions {
  /** Returns whether a new state may be shown now. */
  isOpen(): boolean;
  /** Calls back once, asynchronously, when `isOpen` may be true again. */
  onceOpen(callback: () => void): void;
  /** Returns the minimum time between the state that is being published and the next. */
  minimumIntervalMs(): number;
}

/**
 * Wraps a store for `useSyncExternalStore` to throttle rendering. A new state is published at once, and further ones
 * are held back for the interval and while the terminal is not reading. Then only the newest is published. The painter
 * also skips frames, but this saves the work of rendering them.
 */
export function createCommitGate<S>(source: GatedStore<S>, options: CommitGateOptions): CommitGate<S> {
  const listeners = new Set<() => void>();
  let published = source.getState();
  let pause: NodeJS.Timeout | null = null;
  let waitsForOpen = false;
  let closed = false;

  const publish = () => {
    if (closed || pause !== null || waitsForOpen || Object.is(published, source.getState())) return;
    if (!options.isOpen()) {
      waitsForOpen = true;
      options.onceOpen(() => {
        waitsForOpen = false;
        publish();
      });
      return;
    }
    published = source.getState();
    pause = setTimeout(() => {
      pause = null;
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
      if (pause !== null) clearTimeout(pause);
      pause = null;
      publish();
    },
    close: () => {
      closed = true;
      unsubscribe();
      if (pause !== null) clearTimeout(pause);
      listeners.clear();
    },
  };
}
