import { createStore, type StoreApi } from 'zustand/vanilla';
import type { DriftState, FolderReading, FoundFolder, VersionSearch } from '../../domain/drift/drift-state.ts';
import type { VersionsByNode } from '../../domain/drift/running-versions.ts';
import type { ClusterState } from '../cluster.ts';
import { waitUntilFullyRead } from '../fully-read.ts';
import { createPoller } from '../poller.ts';
import { selectNodes } from '../selectors.ts';
import { compareNodesWithFolder, type DriftCompareOptions } from './compare-nodes.ts';
import { keepNodeConfigs, type NodeConfigReader } from './kept-configs.ts';
import { listLinesAfterComparison } from './version-lines.ts';
import { createVersionTracker } from './version-tracker.ts';

// Nodes are read every 10 minutes and on `r`, because Talos does not report that a configuration was applied. A
// changed file causes a read only if it changes a configuration and the last read is over 30 seconds old.

/** This is long enough to read hundreds of nodes. After it, whatever is known is compared. */
const firstReadTimeoutMs = 60_000;
/** The nodes are polled, because no event signals that a configuration was applied. */
const refreshIntervalMs = 600_000;
/** An upgrade changes several values of a node, one after the other. */
const upgradeDebounceMs = 2000;
/** A file is saved in several steps, and an editor may save several files. */
const fileChangeDebounceMs = 300;
/** An edit is compared with what the nodes reported, if that is at most this old. */
const maxKeptAgeMs = 30_000;

/** Any file may feed a template or a command, so only the result shows whether a change was relevant. */
const serializeConfigs = (reading: FolderReading): string =>
  reading.kind === 'read'
    ? JSON.stringify(reading.entries.map(({ file, documents, layers }) => [file, documents, layers]))
    : '';

export type DriftStore = StoreApi<DriftState>;

/** Gives access to this cluster's configuration folder, wherever it is. */
export interface ConfigFolderSource {
  /** Reads or renders the folder. Values that it does not specify are taken from the running nodes. */
  read(cluster: ClusterState, readConfigs: NodeConfigReader, signal: AbortSignal): Promise<FolderReading>;
  /** Searches the repository of the folder. */
  searchVersions(reading: FoundFolder, cluster: ClusterState, signal: AbortSignal): Promise<VersionSearch>;
  /** Calls `changed` when a file in the folder changes. Returns a function that stops watching. */
  watch(path: string, changed: () => void): () => void;
}

export interface DriftReaderOptions extends DriftCompareOptions {
  readonly folder: ConfigFolderSource;
  /** Returns the schematics that earlier runs have taken off a node. */
  readonly readReplacedSchematics?: () => ReadonlySet<string>;
}

/** Compares the nodes with their configuration in the folder. */
export interface DriftReader {
  readonly store: DriftStore;
  read(): Promise<void>;
  /** Returns the versions that the stored comparison was made with, or null if the nodes no longer report exactly those. */
  getComparedVersions(): VersionsByNode | null;
  /** Reads periodically, and also when the folder or a version changes or the user refreshes. */
  keepUpdated(): void;
  /** Reads again, after any read that is in progress. */
  again(): void;
  stop(): void;
}

/** Watches one folder at a time. */
function createFolderWatch(folder: ConfigFolderSource, changed: () => void) {
  let watched: { readonly path: string; readonly end: () => void } | null = null;
  return {
    follow(path: string): void {
      if (watched?.path === path) return;
      watched?.end();
      watched = { path, end: folder.watch(path, changed) };
    },
    end: (): void => watched?.end(),
  };
}

export function createDriftReader(options: DriftReaderOptions): DriftReader {
  const { cluster, folder } = options;
  const store = createStore<DriftState>(() => ({ folder: { kind: 'reading' }, nodes: {} }));
  const stopped = new AbortController();
  const { signal } = stopped;
  const cleanups: (() => void)[] = [];
  const folderWatch = createFolderWatch(folder, scheduleFileRead);
  let isWatching = false;
  let fileTimer: NodeJS.Timeout | undefined;
  let isFileReadQueued = false;
  let queue = Promise.resolve();
  let lastConfigs = '';
  const startKeeping = () => ({ readConfigs: keepNodeConfigs(options.readConfigs), at: cluster.getState().clock });
  let kept = startKeeping();
  const versions = createVersionTracker(cluster, store);

  function readIfOutdated(): void {
    if (isWatching && versions.dropOutdated()) poller.refreshWithin(upgradeDebounceMs);
  }

  const searchVersions = (reading: FolderReading): Promise<VersionSearch> | VersionSearch =>
    reading.kind === 'none' ? { mentions: [], notes: [] } : folder.searchVersions(reading, cluster.getState(), signal);

  async function compare(reading: FolderReading, { mentions, notes }: VersionSearch): Promise<void> {
    const { readConfigs, at } = kept;
    if (reading.kind === 'read') {
      const hasSearchFailed = notes.length > 0;
      const noted = hasSearchFailed ? { ...reading, notes: [...(reading.notes ?? []), ...notes] } : reading;
      await compareNodesWithFolder(noted, { ...options, readConfigs, mentions, hasSearchFailed }, store, signal, at);
    } else store.setState({ folder: reading, nodes: {} });
    const nodes = selectNodes(cluster.getState().nodes);
    const hasSchematic = mentions.some(({ subject }) => subject === 'schematic');
    const replaced = hasSchematic ? options.readReplacedSchematics?.() : undefined;
    store.setState((state) => ({ versionLines: listLinesAfterComparison(mentions, nodes, state, replaced) }));
  }

  async function readOnce(isFileChange: boolean): Promise<void> {
    await waitUntilFullyRead(cluster, firstReadTimeoutMs);
    if (signal.aborted) return;
    if (!isFileChange) kept = startKeeping();
    const { readConfigs, at } = kept;
    const reading = await folder.read(cluster.getState(), readConfigs, signal);
    if (signal.aborted) return;
    if (isWatching && reading.kind !== 'none') folderWatch.follow(reading.path);
    const configs = serializeConfigs(reading);
    if (isFileChange && configs !== lastConfigs && cluster.getState().clock - at > maxKeptAgeMs) return readOnce(false);
    lastConfigs = configs;
    const search = await searchVersions(reading);
    if (!signal.aborted) await versions.track(() => compare(reading, search));
    readIfOutdated();
  }

  function enqueue(task: () => Promise<void>): Promise<void> {
    queue = queue.then(task, task);
    return queue;
  }

  /** This has its own timer, so that a file that keeps changing does not put off the periodic read. */
  function scheduleFileRead(): void {
    if (isFileReadQueued) return;
    clearTimeout(fileTimer);
    fileTimer = setTimeout(() => {
      isFileReadQueued = true;
      void enqueue(() => {
        isFileReadQueued = false;
        return readOnce(true);
      });
    }, fileChangeDebounceMs);
  }

  const poller = createPoller({
    signal,
    read: () => enqueue(() => readOnce(false)),
    getIntervalMs: () => (isWatching ? refreshIntervalMs : null),
    // Only the user's own request may burden a struggling cluster.
    isPaused: () => !cluster.getState().allowance.background,
  });

  return {
    store,
    read: () => poller.getPendingRead() ?? poller.refresh(),
    getComparedVersions: versions.getCompared,
    keepUpdated() {
      if (isWatching) return;
      isWatching = true;
      void poller.refresh();
      cleanups.push(
        cluster.subscribe((now, before) => {
          if (now.refreshed !== before.refreshed) void poller.refresh();
          // An upgrade leaves the folder out of date, and a prompt read lets the user update it straight away.
          else if (now.nodes !== before.nodes) readIfOutdated();
        }),
      );
    },
    again: () => void poller.refresh(),
    stop() {
      stopped.abort();
      clearTimeout(fileTimer);
      folderWatch.end();
      for (const end of cleanups) end();
    },
  };
}
