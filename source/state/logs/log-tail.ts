import { createStore, type StoreApi } from 'zustand/vanilla';
import type { LogArchive } from '../../domain/logs/archive.ts';
import type { ContainerSelection, LogTarget } from '../../domain/logs/container-selection.ts';
import { getLogSourceKey, type LogSource } from '../../domain/logs/source.ts';
import type { ClusterFeed, FailoverChannel } from '../feed/feed.ts';
import { getLogProcessLimit, type LogProcessGroup, planLogProcesses } from './commands.ts';
import { loadEarlierBootLog } from './earlier-boot.ts';
import { createEarlierLines, type EarlierLinesLoader, type EarlierLinesStatus } from './earlier-lines.ts';
import { followLogs } from './follower.ts';
import { createProbeRateLimiter } from './stall-watch.ts';
import type { ContainerLister } from './successor-watch.ts';
import { createLogTrack, type FollowedLog, type LogTrack } from './track.ts';

/** The lines themselves live in the archive, because they arrive often and must not be copied. */
export interface LogState {
  /** The value of `LogArchive.version` at the last update. A different value means that the lines have changed. */
  readonly version: number;
  /** The logs that are shown, in the order in which they were requested. */
  readonly sources: readonly FollowedLog[];
  /** The selections that match no running container, as far as the nodes have been read. */
  readonly waiting?: readonly ContainerSelection[];
  /** The addresses of the nodes whose containers cannot be listed, so that a selection may miss some. */
  readonly unlisted?: readonly string[];
  readonly earlier?: EarlierLinesStatus | undefined;
}

export type LogStore = StoreApi<LogState>;

export function createLogStore(): LogStore {
  return createStore<LogState>()(() => ({ version: 0, sources: [] }));
}

/** Fills the archive with the lines of the logs on the screen, and keeps the store up to date. */
export interface LogTailer {
  /** Follows exactly these logs from now on. Logs already followed continue, and unlisted logs lose their lines. */
  show(targets: readonly LogTarget[]): void;
  readonly loadEarlier: EarlierLinesLoader;
  stop(): void;
}

export interface LogTailerOptions {
  readonly store: LogStore;
  readonly archive: LogArchive;
  /** Each new stream goes through the endpoint that is in use at that time. */
  readonly follow: FailoverChannel['follow'];
  /** Calls back when this node's streams should restart (see talosconfig-reload.ts). Returns an unsubscribe function. */
  readonly onRenewal: (address: string, callback: () => void) => () => void;
  /** Returns a value that changes with each boot of the node, or null if it is unknown. */
  readonly bootMarker: (address: string) => string | null;
  readonly isAnswering: (address: string) => boolean;
  readonly isRebooting: (address: string) => boolean;
  readonly awaitTurn?: ClusterFeed['awaitTurn'];
  readonly listContainers: ContainerLister;
  /** The number of earlier lines to show when a log is opened. A negative number means all. */
  readonly tailLines: number;
}

/** A log is opened only after this delay, so that moving the cursor through a list does not open every log. */
const openDebounceMs = 250;
const storeUpdateIntervalMs = 100;

interface RunningLogProcess {
  readonly abort: AbortController;
  readonly tracks: readonly LogTrack[];
}

const planKey = (plan: LogProcessGroup): string => plan.map(getLogSourceKey).toSorted().join('\n');

/** Updates the store, at most as often as the screen can show it. */
function createStoreUpdater(
  store: LogStore,
  archive: LogArchive,
  getEarlierStatus: () => LogState['earlier'],
  current: () => readonly FollowedLog[],
): { soon(): void; now(): void; stop(): void } {
  let timer: NodeJS.Timeout | null = null;

  function stop(): void {
    if (timer) clearTimeout(timer);
    timer = null;
  }

  function now(): void {
    stop();
    const before = store.getState();
    const next = current();
    const isSame = next.length === before.sources.length && next.every((one, index) => one === before.sources[index]);
    const sources = isSame ? before.sources : next;
    const earlier = getEarlierStatus();
    if (isSame && before.version === archive.version && before.earlier === earlier) return;
    store.setState({ version: archive.version, sources, earlier });
  }

  return {
    soon() {
      timer ??= setTimeout(now, storeUpdateIntervalMs);
    },
    now,
    stop,
  };
}

export function createLogTailer(options: LogTailerOptions): LogTailer {
  const { store, archive, follow, onRenewal, bootMarker, isAnswering, tailLines } = options;
  const gate = createProbeRateLimiter(options.awaitTurn);
  /** The key is the source, and the order is the display order. */
  let tracks = new Map<string, LogTrack>();
  /** The key is the set of sources that the process follows. */
  const children = new Map<string, RunningLogProcess>();
  const stalling = new Set<string>();
  const earlier = createEarlierLines(options, () => updater.soon());
  const updater = createStoreUpdater(store, archive, earlier.getStatus, () =>
    [...tracks.values()].map(({ followed }) => followed),
  );
  let reconcileTimer: NodeJS.Timeout | null = null;

  function start(plan: LogProcessGroup): void {
    const abort = new AbortController();
    const followed = plan.flatMap((source) => tracks.get(getLogSourceKey(source)) ?? []);
    children.set(planKey(plan), { abort, tracks: followed });
    if (followed[0]?.source.kind === 'earlier-boot') {
      void loadEarlierBootLog(followed[0], follow, abort.signal);
      return;
    }
    void followLogs({
      tracks: followed,
      follow,
      signal: abort.signal,
      onRenewal,
      isAnswering,
      isRebooting: options.isRebooting,
      gate,
      awaitTurn: options.awaitTurn,
      listContainers: options.listContainers,
      onStalling(source) {
        stalling.add(getLogSourceKey(source));
        scheduleReconcile();
      },
    });
  }

  function reconcile(): void {
    reconcileTimer = null;
    const sources = [...tracks.values()].map(({ source }) => source);
    const plan = planLogProcesses(sources, getLogProcessLimit(sources), (source) =>
      stalling.has(getLogSourceKey(source)),
    );
    const plannedKeys = new Set(plan.children.map(planKey));
    for (const [key, child] of children) {
      // A log that was closed and reopened in the meantime has a new track, so its process must restart.
      const hasStaleTrack = child.tracks.some((track) => tracks.get(getLogSourceKey(track.source)) !== track);
      if (plannedKeys.has(key) && !hasStaleTrack) continue;
      child.abort.abort();
      children.delete(key);
    }
    for (const child of plan.children) if (!children.has(planKey(child))) start(child);
    for (const { source, error } of plan.refused) tracks.get(getLogSourceKey(source))?.refuse(error);
  }

  function scheduleReconcile(): void {
    if (reconcileTimer) clearTimeout(reconcileTimer);
    reconcileTimer = setTimeout(reconcile, openDebounceMs);
  }

  function open(source: LogSource): LogTrack {
    const marker = (): string | null => bootMarker(source.address);
    const tail = source.moment ? -1 : tailLines;
    return createLogTrack({ source, archive, tailLines: tail, bootMarker: marker, onChange: updater.soon });
  }

  /** Stops followers at once if none of their logs is on the screen. */
  function stopHiddenFollowers(): void {
    for (const [key, child] of children) {
      if (key.split('\n').some((one) => tracks.has(one))) continue;
      child.abort.abort();
      children.delete(key);
    }
  }

  function show(targets: readonly LogTarget[]): void {
    const sources = targets.filter((target) => target.kind !== 'selection');
    const before = tracks;
    tracks = new Map();
    for (const source of sources) {
      const key = getLogSourceKey(source);
      if (!tracks.has(key)) tracks.set(key, before.get(key) ?? open(source));
    }
    for (const [key, track] of before) {
      if (tracks.has(key)) continue;
      track.close();
      archive.close(track.source);
      stalling.delete(key);
    }
    stopHiddenFollowers();
    earlier.forgetClosedLogs();
    updater.now();
    const hasChanged = tracks.size !== before.size || [...tracks.keys()].some((key) => !before.has(key));
    if (hasChanged) scheduleReconcile();
  }

  return {
    show,
    loadEarlier: earlier.load,
    stop() {
      show([]);
      if (reconcileTimer) clearTimeout(reconcileTimer);
      updater.stop();
    },
  };
}
