import { isDeepStrictEqual } from 'node:util';
import { createStore } from 'zustand/vanilla';
import type { ContextEntry } from '../../domain/contexts/types.ts';
import { explainError } from '../../text/file-text.ts';
import type { DataSource } from '../data-source.ts';
import { abortableDelay } from '../pause.ts';

/** Each cluster starts dozens of processes at first. They start by the clock, so that one that hangs delays no other. */
const startIntervalMs = 300;
export const maxWatchedContexts = 20;

export type ContextReporter = (change: Partial<ContextEntry>) => void;

/** The messages of errors thrown by these methods are shown to the user. */
export interface ContextResolver {
  list(): Promise<readonly ContextEntry[]>;
  /** Reports on another cluster until the signal aborts. Resolves once all its processes have ended. */
  watch(name: string, report: ContextReporter, signal: AbortSignal): Promise<void>;
}

export interface ContextListState {
  /** Null until the contexts have been read. */
  readonly entries: readonly ContextEntry[] | null;
  /** The reason why the talosconfig cannot be read, or null if it can. */
  readonly failure: string | null;
}

interface ContextListStore extends DataSource<ContextListState> {
  /** Reads the talosconfig, and watches every other cluster until `stop`. */
  start(): void;
  stop(): void;
  /** Stops the kept ones too. */
  close(): Promise<void>;
}

const tooManyCheck = {
  kind: 'unknown',
  reason: `only ${maxWatchedContexts} clusters are checked; open it to see`,
} as const;

/** @param kept - the contexts that are watched from now on, even while the list is not shown */
export function createContextList(resolver: ContextResolver, kept: readonly string[] = []): ContextListStore {
  const store = createStore<ContextListState>()(() => ({ entries: null, failure: null }));
  const closed = new AbortController();
  let shown = new AbortController();
  const reported = new Map<string, Partial<ContextEntry>>();
  const watches = new Set<Promise<void>>();
  let listed: readonly ContextEntry[] | null = null;

  function publish(): void {
    const entries = listed?.map((entry) => ({ ...entry, ...reported.get(entry.name) })) ?? null;
    if (!isDeepStrictEqual(entries, store.getState().entries)) store.setState({ entries });
  }

  async function watchOne(name: string, index: number, signal: AbortSignal): Promise<void> {
    const report: ContextReporter = (change) => {
      if (signal.aborted) return;
      reported.set(name, { ...reported.get(name), ...change });
      publish();
    };
    if (index >= maxWatchedContexts) return report({ check: tooManyCheck });
    await abortableDelay(index * startIntervalMs, signal);
    if (signal.aborted) return;
    await resolver
      .watch(name, report, signal)
      .catch((error: unknown) => report({ check: { kind: 'unknown', reason: explainError(error) } }));
  }

  function watchAll(names: readonly string[], signal: AbortSignal): void {
    for (const [index, name] of names.entries()) {
      const watch: Promise<void> = watchOne(name, index, signal).finally(() => watches.delete(watch));
      watches.add(watch);
    }
  }

  async function readList(signal: AbortSignal): Promise<readonly ContextEntry[]> {
    try {
      const entries = await resolver.list();
      if (signal.aborted) return [];
      listed = entries;
      store.setState({ failure: null });
      publish();
      return entries;
    } catch (error) {
      if (!signal.aborted) store.setState({ failure: explainError(error) });
      return [];
    }
  }

  /** An earlier verdict may be old by the time the list is shown again. */
  function stop(): void {
    shown.abort();
    for (const name of reported.keys()) if (!kept.includes(name)) reported.delete(name);
  }

  if (kept.length > 0) void readList(closed.signal);
  watchAll(kept, closed.signal);
  return {
    getState: store.getState,
    subscribe: store.subscribe,
    start() {
      stop();
      shown = new AbortController();
      const signal = AbortSignal.any([shown.signal, closed.signal]);
      publish();
      void readList(signal).then((entries) => {
        const open = entries.filter(
          ({ name, isCurrent, check }) => !isCurrent && check.kind === 'checking' && !kept.includes(name),
        );
        watchAll(
          open.map(({ name }) => name),
          signal,
        );
      });
    },
    stop,
    async close() {
      closed.abort();
      await Promise.all(watches);
    },
  };
}
