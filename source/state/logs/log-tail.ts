import { createStore, type StoreApi } from 'zustand/vanilla';
import type { LogArchive } from '../../domain/logs/archive.ts';
import { type LogSource, sourceKey } from '../../domain/logs/source.ts';
import type { Channel } from '../channel.ts';
import { type ChildPlan, planChildren } from './commands.ts';
import { showEarlierBoot } from './earlier-boot.ts';
import { followLogs } from './follower.ts';
import { createGate } from './stall-watch.ts';
import type { ListContainers } from './successor-watch.ts';
import { createTrack, type FollowedLog, type Track } from './track.ts';

/**
 * The state of the logs for the screen. Their lines are in the archive, because they arrive often and are
 * never copied.
 */
export interface LogState {
  /** That of the archive (`LogArchive.version`) when it was last told: another one means other lines. */
  readonly version: number;
  /** The logs that are shown, in the order they were asked for. */
  readonly sources: readonly FollowedLog[];
}

export type LogStore = StoreApi<LogState>;

export function createLogStore(): LogStore {
  return createStore<LogState>()(() => ({ version: 0, sources: [] }));
}

/** Fills the archive with the lines of the logs on the screen, and keeps the store up to date. */
export interface LogTail {
  /**
   * Follows these logs from now on, and no others; none: `[]`. Those that are followed already go on as they
   * are. The lines of the others are dropped.
   */
  show(sources: readonly LogSource[]): void;
  stop(): void;
}

export interface LogTailOptions {
  readonly store: LogStore;
  readonly archive: LogArchive;
  /** Each start goes through the endpoint that is in use then. */
  readonly follow: Channel['follow'];
  /** Calls back when streams from this node should begin again (replaced.ts); returns how to stop that. */
  readonly onRenewal: (address: string, callback: () => void) => () => void;
  /** Changes with each boot of the node; null where it is not known (yet). */
  readonly bootMarker: (address: string) => string | null;
  readonly isAnswering: (address: string) => boolean;
  readonly listContainers: ListContainers;
  /** How many earlier lines are shown when a log is opened; negative: all. */
  readonly tailLines: number;
}

/** A log is opened only after this time, because a moving cursor passes many. In ms. */
const settleMs = 250;
/** The store is told at most this often. In ms. */
const tellMs = 100;
/** The most processes for logs. */
const mostChildren = 16;

/** The followers of these logs. */
interface RunningChild {
  readonly abort: AbortController;
  readonly tracks: readonly Track[];
}

/** Updates the store, at most as often as the screen can show it. */
function createTeller(
  store: LogStore,
  archive: LogArchive,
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
    if (!isSame || before.version !== archive.version) store.setState({ version: archive.version, sources });
  }

  return {
    soon() {
      timer ??= setTimeout(now, tellMs);
    },
    now,
    stop,
  };
}

export function createLogTail(options: LogTailOptions): LogTail {
  const { store, archive, follow, onRenewal, bootMarker, isAnswering, tailLines } = options;
  const gate = createGate();
  /** By source, in the order shown. */
  let tracks = new Map<string, Track>();
  /** By what they follow. */
  const children = new Map<string, RunningChild>();
  const stalling = new Set<string>();
  const teller = createTeller(store, archive, () => [...tracks.values()].map(({ followed }) => followed));
  let settling: NodeJS.Timeout | null = null;

  const planKey = (plan: ChildPlan): string => plan.map(sourceKey).toSorted().join('\n');

  function start(plan: ChildPlan): void {
    const abort = new AbortController();
    const followed = plan.flatMap((source) => tracks.get(sourceKey(source)) ?? []);
    children.set(planKey(plan), { abort, tracks: followed });
    if (followed[0]?.source.kind === 'earlier-boot') {
      void showEarlierBoot(followed[0], follow, abort.signal);
      return;
    }
    void followLogs({
      tracks: followed,
      follow,
      signal: abort.signal,
      onRenewal,
      isAnswering,
      gate,
      listContainers: options.listContainers,
      onStalling(source) {
        stalling.add(sourceKey(source));
        settle();
      },
    });
  }

  function reconcile(): void {
    settling = null;
    const sources = [...tracks.values()].map(({ source }) => source);
    const plan = planChildren(sources, mostChildren, (source) => stalling.has(sourceKey(source)));
    const wanted = new Set(plan.children.map(planKey));
    for (const [key, child] of children) {
      // A log may have been left out and asked for again since: that is another track.
      const isOfOthers = child.tracks.some((track) => tracks.get(sourceKey(track.source)) !== track);
      if (wanted.has(key) && !isOfOthers) continue;
      child.abort.abort();
      children.delete(key);
    }
    for (const child of plan.children) if (!children.has(planKey(child))) start(child);
    for (const { source, error } of plan.refused) tracks.get(sourceKey(source))?.refuse(error);
  }

  function settle(): void {
    if (settling) clearTimeout(settling);
    settling = setTimeout(reconcile, settleMs);
  }

  function open(source: LogSource): Track {
    const marker = (): string | null => bootMarker(source.address);
    return createTrack({
      source,
      archive,
      tailLines: source.moment ? -1 : tailLines,
      bootMarker: marker,
      onChange: teller.soon,
    });
  }

  /** Stops followers at once if none of their logs is on the screen. */
  function endUnwanted(): void {
    for (const [key, child] of children) {
      if (key.split('\n').some((one) => tracks.has(one))) continue;
      child.abort.abort();
      children.delete(key);
    }
  }

  function show(sources: readonly LogSource[]): void {
    const before = tracks;
    tracks = new Map();
    for (const source of sources) {
      const key = sourceKey(source);
      if (!tracks.has(key)) tracks.set(key, before.get(key) ?? open(source));
    }
    for (const [key, track] of before) {
      if (tracks.has(key)) continue;
      track.close();
      archive.close(track.source);
      stalling.delete(key);
    }
    endUnwanted();
    teller.now();
    const isOther = tracks.size !== before.size || [...tracks.keys()].some((key) => !before.has(key));
    if (isOther) settle();
  }

  return {
    show,
    stop() {
      show([]);
      if (settling) clearTimeout(settling);
      teller.stop();
    },
  };
}
