import pLimit from 'p-limit';
import { createStore } from 'zustand/vanilla';
import { assessContext } from '../../domain/contexts/assess-context.ts';
import type { ContextCheck, ContextEntry } from '../../domain/contexts/types.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { Reading, RequestOptions } from '../../talosctl/reading.ts';
import type { DataSource } from '../data-source.ts';
import { abortableDelay } from '../pause.ts';

/** A machine that is switched off is detected after about 3 s, well within this timeout. */
const contextCallTimeoutMs = 6000;
/** If the first endpoint fails, the second is tried. */
const maxEndpointsToTry = 2;
/** The limit keeps the check short. */
const maxNodesToCheck = 10;

interface ClusterAddresses {
  readonly endpoints: readonly string[];
  readonly nodes: readonly string[];
}

const explainEmptyReading = ({ errors, endpointFailure }: Reading<unknown>): string =>
  endpointFailure?.message ?? [...errors.values()][0]?.message ?? 'no node responded';

/** Checks a cluster with two calls: the versions of its first nodes, and whether those that respond are ready. */
export async function checkContext(
  client: Pick<TalosClient, 'read'>,
  { endpoints, nodes }: ClusterAddresses,
  signal: AbortSignal,
): Promise<ContextCheck> {
  const requestedNodes = nodes.slice(0, maxNodesToCheck);
  let reason = 'no endpoints';
  for (const endpoint of endpoints.slice(0, maxEndpointsToTry)) {
    const via: RequestOptions = { endpoint, timeoutMs: contextCallTimeoutMs, signal };
    const versions = await client.read('version', requestedNodes, via);
    if (versions.values.size === 0) {
      reason = explainEmptyReading(versions);
      continue;
    }
    const status = await client.read('machineStatus', [...versions.values.keys()], via);
    return assessContext({
      requestedNodes,
      versions: new Map([...versions.values].map(([node, { talosVersion }]) => [node, talosVersion])),
      ready: new Map([...status.values].map(([node, { ready }]) => [node, ready])),
    });
  }
  return { kind: 'unknown', reason };
}

/** The number is limited because each check needs a process. */
const maxConcurrentChecks = 3;
const checkIntervalMs = 60_000;

export interface ResolvedContext {
  readonly entry: ContextEntry;
  /** Runs a live check of the cluster. It is null if such a check would add nothing to what the entry already shows. */
  readonly runCheck: ((signal: AbortSignal) => Promise<ContextCheck>) | null;
}

/** The messages of errors thrown by these methods are shown to the user. */
export interface ContextResolver {
  list(): Promise<readonly ContextEntry[]>;
  find(entry: ContextEntry): Promise<ResolvedContext>;
}

export interface ContextListState {
  /** Null until the contexts have been read. */
  readonly entries: readonly ContextEntry[] | null;
  /** The reason why the talosconfig cannot be read, or null if it can. */
  readonly failure: string | null;
}

/** Holds all contexts of the talosconfig. Reads happen only between `start` and `stop`. */
interface ContextListStore extends DataSource<ContextListState> {
  /** Reads the talosconfig, and checks the clusters now and every minute. */
  start(): void;
  stop(): void;
}

export function createContextList(finder: ContextResolver): ContextListStore {
  const store = createStore<ContextListState>()(() => ({ entries: null, failure: null }));
  let controller = new AbortController();

  const findPreviousEntry = (name: string): ContextEntry | undefined =>
    store.getState().entries?.find((entry) => entry.name === name);

  function updateEntry(name: string, change: Partial<ContextEntry>): void {
    store.setState(({ entries }) => ({
      entries: entries?.map((entry) => (entry.name === name ? { ...entry, ...change } : entry)) ?? null,
    }));
  }

  async function checkAll(signal: AbortSignal): Promise<void> {
    const listed = await finder.list();
    if (signal.aborted) return;
    // Earlier results stay visible until new ones arrive.
    const entries = listed.map((entry) => (entry.isCurrent ? entry : (findPreviousEntry(entry.name) ?? entry)));
    store.setState({ entries, failure: null });
    const resolved: ResolvedContext[] = [];
    for (const one of listed) {
      const { entry, runCheck } = await finder.find(one);
      if (signal.aborted) return;
      resolved.push({ entry, runCheck });
      updateEntry(
        entry.name,
        runCheck === null ? entry : { ...entry, check: findPreviousEntry(entry.name)?.check ?? entry.check },
      );
    }
    const limit = pLimit(maxConcurrentChecks);
    const checks = resolved.map(({ entry, runCheck }) =>
      limit(async () => {
        if (runCheck === null || signal.aborted) return;
        const check = await runCheck(signal);
        if (!signal.aborted) updateEntry(entry.name, { check });
      }),
    );
    await Promise.all(checks);
  }

  async function keepChecking(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await checkAll(signal).catch((error: unknown) => {
        const failure = error instanceof Error ? error.message : String(error);
        if (!signal.aborted) store.setState({ failure });
      });
      await abortableDelay(checkIntervalMs, signal);
    }
  }

  return {
    getState: store.getState,
    subscribe: store.subscribe,
    start() {
      controller.abort();
      controller = new AbortController();
      void keepChecking(controller.signal);
    },
    stop: () => controller.abort(),
  };
}
