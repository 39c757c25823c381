import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import { createStore, type StoreApi } from 'zustand/vanilla';
import { getCurrentApps, listProblemApps } from '../../domain/apps/summary.ts';
import { minuteMs } from '../../domain/base/duration.ts';
import { mapChangesToNodes, type PastChange } from '../../domain/cluster/history/history.ts';
import type { NodeContext } from '../../domain/doctor/diagnosed-node.ts';
import { readFacts } from '../../domain/doctor/differences/facts.ts';
import {
  buildTimelineEntries,
  createTimelineContext,
  findUnexpectedBoots,
  type TimelineInput,
} from '../../domain/timeline/entries.ts';
import { noteFacts } from '../../domain/timeline/fact-history.ts';
import type { KnownBoot } from '../../domain/timeline/known-boots.ts';
import { mapMachineEvents, type NotedEvent } from '../../domain/timeline/machine-events.ts';
import {
  filterByKind,
  getMachineKey,
  getNoteEndTime,
  groupByMachine,
  toMachineSnapshot,
  withoutPartialWatchNotes,
} from '../../domain/timeline/notes.ts';
import {
  buildBaselineNotes,
  type ProblemTrackingState,
  type TimelineObservation,
  trackProblemPeriods,
} from '../../domain/timeline/observe.ts';
import type { Timeline } from '../../domain/timeline/types.ts';
import { mapLatestChanges, noteApps, noteUpgraders } from '../../domain/timeline/upgrades.ts';
import type { ClusterState } from '../cluster.ts';
import { isClusterFullyRead } from '../fully-read.ts';
import { selectProblems } from '../problems.ts';
import { selectEtcd, selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import { updateStore } from '../store.ts';
import { applyVersionHistory } from '../updates.ts';
import { createHistoryReader, type HistoryReaderOptions } from './history-reader.ts';
import { openNoteStore } from './note-store.ts';
import { findNodesWorthReading, trackHealthChanges } from './read-hints.ts';

export interface TimelineRecorderOptions extends HistoryReaderOptions {
  readonly cluster: ClusterStore;
  /** See `getTimelineFolder`. */
  readonly folder: string;
  /** This process is limited to these addresses. If absent, it sees the whole cluster. */
  readonly only?: readonly string[];
  readonly readChanges: () => readonly PastChange[];
}

/** Records the timeline of one cluster. It does nothing, and reads no file, until it is used. */
export interface TimelineRecorder {
  readonly store: Pick<StoreApi<Timeline>, 'getState' | 'subscribe'>;
  /** Follows the live view until `stop`, and records that the cluster was being watched. */
  keepUpdated(): void;
  /** Reads the machines again for the history that the live view does not show. */
  again(): void;
  /** Reads the timeline once, for a CLI command. */
  read(signal: AbortSignal): Promise<Timeline>;
  /** Reads any pending logs of machines booted after `since`, then returns their unexpected boots for the doctor. */
  readUnexpectedBoots(since: number, signal: AbortSignal): Promise<ReadonlyMap<string, readonly KnownBoot[]>>;
  /** Gives the nodes their changes of version, for a command. With `readsLogs`, the machines' own records count too. */
  readVersions(readsLogs: boolean, signal: AbortSignal): Promise<void>;
  /** Notes the facts that were just read from these machines, and gives the nodes their changes. */
  noteFacts(read: readonly NodeContext[]): void;
  /** What has been noted about each machine, by address. It reads nothing from the machines. */
  listMachineEvents(): ReadonlyMap<string, readonly NotedEvent[]>;
  stop(): void;
}

export const emptyTimeline: Timeline = { entries: [], lastLookedAt: null, missing: [], isReading: true };

const tickDelayMs = 1000;
/** The history is read after this long, even if some node has neither responded nor failed. */
const initialReadTimeoutMs = 15_000;

const toTimelineObservation = (state: ClusterState, at: number): TimelineObservation => ({
  at,
  nodes: selectNodes(state.nodes),
  kubernetesNodes: state.kubernetesNodes,
  answeredAt: state.answeredAt,
  etcd: selectEtcd(state),
  members: state.etcdMembers.status === 'ok' ? state.etcdMembers.value : null,
  problem: state.accessFailure,
  apps: getCurrentApps(state) && listProblemApps(state),
  problems: selectProblems(state),
});

function openRecording(options: TimelineRecorderOptions, store: StoreApi<Timeline>) {
  const { cluster, now, only } = options;
  const book = openNoteStore(options.folder, now);
  const known = () => withoutPartialWatchNotes(book.all(), only);
  const ends = filterByKind(known(), 'watch').map(({ until }) => Math.min(until, now()));
  const lastObservedAt = ends.length === 0 ? null : Math.max(...ends);
  const history = createHistoryReader(book, options, lastObservedAt ?? 0);
  /** The reads take turns, so that the doctor and the live view never read the same file twice. */
  const inTurn = pLimit(1);
  let watching: ProblemTrackingState | null = null;
  const nodes = () => selectNodes(cluster.getState().nodes);
  const input = (): TimelineInput => ({
    notes: known(),
    nodes: nodes(),
    changes: mapChangesToNodes(options.readChanges(), nodes()),
    now: watching?.watch.until ?? now(),
  });

  function publishVersions(): void {
    const timeline = input();
    const changes = mapLatestChanges(timeline.notes, timeline.nodes, createTimelineContext(timeline));
    updateStore(cluster, (state) => applyVersionHistory(state, changes, filterByKind(timeline.notes, 'apps')));
  }

  /** When this process has last read each machine's facts. */
  const seenAtByMachine = new Map<string, number>();

  function observeFacts(read: readonly NodeContext[]): void {
    const { of } = groupByMachine(book.all(), nodes());
    const notes = read.flatMap((source) => {
      const key = getMachineKey(toMachineSnapshot(source.node));
      const note = noteFacts(
        { node: source.node, now: now(), facts: readFacts(source, 'past') },
        of(source.node),
        seenAtByMachine.get(key) ?? lastObservedAt ?? 0,
      );
      if (note) seenAtByMachine.set(key, now());
      return note ?? [];
    });
    if (book.add(notes)) publishVersions();
  }

  /** Returns true if there is news. The time of the last check is no news. */
  function observeUpgrades(isLive: boolean): boolean {
    const state = cluster.getState();
    const hasUpgraded = book.add(noteUpgraders(nodes(), state.upgraders ?? []));
    const apps = getCurrentApps(state);
    if (!isLive || !apps || only) return hasUpgraded;
    const checks = filterByKind(book.all(), 'apps');
    const notes = noteApps(checks, { nodes: nodes(), apps, upgrade: state.outsideUpgrade, now: now() });
    book.add(notes);
    return (
      hasUpgraded || notes.some((note) => !isDeepStrictEqual(note, { ...checks.at(-1), until: getNoteEndTime(note) }))
    );
  }

  /** Returns true if anything other than the time has changed. */
  function observe(isLive: boolean): boolean {
    const moment = toTimelineObservation(cluster.getState(), now());
    const { ended, watching: next } = trackProblemPeriods(watching, moment);
    const hasChanged =
      ended.length > 0 || next.open.size !== watching?.open.size || next.watch.at !== watching.watch.at;
    watching = next;
    // A CLI command sees only one moment, which says nothing about duration, so it records no periods.
    if (isLive) book.add([{ ...next.watch, ...(only && { only }) }, ...next.open.values(), ...ended]);
    const hasNewBaseline = book.add(buildBaselineNotes(moment, book.all()));
    // The check of the applications must know of a new version.
    if (hasNewBaseline) publishVersions();
    return observeUpgrades(isLive) || hasNewBaseline || hasChanged;
  }

  function publish(isLive: boolean, isReading: boolean): Timeline {
    publishVersions();
    if (observe(isLive)) publishVersions();
    const saveError = book.save();
    const notes = [...known(), ...(isLive ? [] : (watching?.open.values() ?? []))];
    const entries = buildTimelineEntries({ ...input(), notes });
    const first = 'nobody has watched this cluster from here before, so earlier outages without a reboot are unknown';
    const missing = [
      ...(saveError === null ? [] : [saveError]),
      ...history.missing(nodes()),
      ...(lastObservedAt === null ? [first] : []),
    ];
    const timeline = { entries, lastLookedAt: lastObservedAt, missing, isReading };
    if (!isDeepStrictEqual(timeline, store.getState())) store.setState(timeline, true);
    return store.getState();
  }

  return {
    book,
    input,
    observe,
    observeFacts,
    publish,
    publishVersions,
    isLogDue: () => history.isLogDue(nodes()),
    readLogs: (signal: AbortSignal, since?: number) => inTurn(() => history.readLogs(nodes(), signal, since)),
    readRecent: (some: ReadonlySet<string> | null, signal: AbortSignal) =>
      history.readRecent(nodes(), some, cluster.getState(), signal),
  };
}

type Recording = ReturnType<typeof openRecording>;

/** No file is read or written until the first tick, which comes after the first frame is drawn. */
function recordLiveView({ cluster, now }: TimelineRecorderOptions, record: () => Recording) {
  const running = new AbortController();
  const startedAt = now();
  const listChangedNodes = trackHealthChanges();
  let timer: NodeJS.Timeout | undefined;
  /** The current boot's history should be read from these addresses, or from all nodes if this is null. */
  let pending: Set<string> | null = null;
  let requestedAt = 0;
  let publishedAt: number | null = null;
  let isRequesting = false;
  let isReading = true;
  let isAskedFor = false;

  function publish(): void {
    if (running.signal.aborted) return;
    publishedAt = now();
    record().publish(true, isReading);
  }

  async function readHistory(only: ReadonlySet<string> | null): Promise<void> {
    isRequesting = true;
    await record().readLogs(running.signal);
    publish();
    await record().readRecent(only, running.signal);
    isRequesting = false;
    isReading = false;
    publish();
    if (pending === null) scheduleTick();
  }

  function readIfDue(): void {
    // The history stays on the nodes. Only the user's request does not wait.
    const { allowance, runNode } = cluster.getState();
    if ((!allowance.background || runNode !== undefined) && !isAskedFor) return;
    isAskedFor = false;
    if (pending === null || (pending.size > 0 && now() - requestedAt >= minuteMs)) {
      void readHistory(pending);
      pending = new Set();
      requestedAt = now();
    } else if (record().isLogDue()) void readHistory(new Set());
  }

  function readSoon(addresses: readonly string[]): void {
    for (const address of addresses) pending?.add(address);
  }

  function tick(): void {
    timer = undefined;
    const state = cluster.getState();
    readSoon(listChangedNodes(state));
    const isDue = Math.abs(now() - (publishedAt ?? 0)) >= minuteMs - tickDelayMs;
    const shouldGiveUp = isReading && !isRequesting && state.accessFailure !== null;
    if (shouldGiveUp) isReading = false;
    if (isDue) record().book.reload();
    if (record().observe(true) || isDue || shouldGiveUp) publish();
    if (!isClusterFullyRead(state) && now() - startedAt < initialReadTimeoutMs) scheduleTick();
    else if (!isRequesting && state.accessFailure === null) readIfDue();
  }

  function scheduleTick(): void {
    if (!running.signal.aborted) timer ??= setTimeout(tick, tickDelayMs);
  }

  function refresh(): void {
    pending = null;
    isAskedFor = true;
    scheduleTick();
  }

  const unsubscribe = cluster.subscribe((state, before) => {
    if (state.refreshed !== before.refreshed) refresh();
    if (pending !== null) readSoon(findNodesWorthReading(state, before));
    scheduleTick();
  });
  scheduleTick();
  return {
    again: refresh,
    publish,
    stop(): void {
      running.abort();
      clearTimeout(timer);
      unsubscribe();
      if (publishedAt === null) return;
      record().observe(true);
      record().book.save();
    },
  };
}

export function createTimelineRecorder(options: TimelineRecorderOptions): TimelineRecorder {
  const store = createStore<Timeline>()(() => emptyTimeline);
  let opened: Recording | undefined;
  let live: ReturnType<typeof recordLiveView> | undefined;
  const record = (): Recording => {
    if (opened) return opened;
    opened = openRecording(options, store);
    opened.publishVersions();
    return opened;
  };

  async function readLogs(signal: AbortSignal, bootedSince?: number): Promise<void> {
    record().observe(live !== undefined);
    await record().readLogs(signal, bootedSince);
  }

  return {
    store,
    keepUpdated() {
      live ??= recordLiveView(options, record);
    },
    again: () => live?.again(),
    stop: () => live?.stop(),
    async read(signal) {
      await readLogs(signal);
      await record().readRecent(null, signal);
      return record().publish(false, false);
    },
    async readVersions(readsLogs, signal) {
      await readLogs(signal, readsLogs ? undefined : Number.POSITIVE_INFINITY);
      record().publishVersions();
      if (record().observe(live !== undefined)) record().publishVersions();
    },
    noteFacts(read) {
      record().observeFacts(read);
      record().book.save();
    },
    listMachineEvents() {
      const { notes, nodes } = record().input();
      return mapMachineEvents(notes, nodes);
    },
    async readUnexpectedBoots(since, signal) {
      await readLogs(signal, since);
      // The program may be ending, and its files may already be gone.
      if (!signal.aborted) record().book.save();
      live?.publish();
      return findUnexpectedBoots(record().input());
    },
  };
}
