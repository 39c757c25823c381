import { getBackOffMs } from '../../domain/base/back-off.ts';
import { getBootMarker } from '../../domain/cluster/nodes/node.ts';
import type { NodeEvent } from '../../talosctl/parse/events.ts';
import type { StreamResult } from '../../talosctl/runner.ts';
import { defaultCallTimeoutMs } from '../call-limits.ts';
import type { ClusterState } from '../cluster.ts';
import type { FailoverChannel } from '../reader/channel.ts';
import { followEvents } from '../reader/follow-events.ts';
import type { ClusterStore } from '../store.ts';

/** Keeps one `talosctl events` stream open for all responding nodes, and restarts it when needed. */
export interface EventFeed {
  start(): void;
  /** Returns whether events are arriving, in which case the facts that they cover are polled less often. */
  isLive(): boolean;
  /** Replaces the stream, because its connection may have broken silently. */
  renew(): void;
  stop(): void;
}

interface EventFeedOptions {
  readonly store: ClusterStore;
  readonly channel: Pick<FailoverChannel, 'follow'>;
  readonly onEvents: (events: readonly NodeEvent[]) => void;
  /** Called if events may have been missed, so the facts that they cover must be read again. */
  readonly onGap: () => void;
}

/** Nodes come and go in groups (at start-up, or when a switch fails), so one restart covers the whole group. */
const restartDebounceMs = 1500;
/** If the nodes keep changing, the delay between restarts grows up to this limit. */
const maxRestartDebounceMs = 30_000;
/** The delay returns to its minimum after this long without a change. */
const debounceResetDelayMs = 60_000;
const retryBackOff = { firstMs: 1000, longestMs: 60_000 };
/** This delay applies if the role may not read events or this Talos version has none. */
const refusedRetryDelayMs = 600_000;
/** A new stream replays the events since the previous stream ended, plus this many seconds before that. */
const replayOverlapSeconds = 3;

const refusedErrorPattern = /code = (PermissionDenied|Unimplemented)/;

interface ActiveStream {
  /**
   * This maps each covered node to its boot marker. A node that goes offline or reboots does not rejoin the stream
   * (docs/dev/talos.md, "Events and logs").
   */
  readonly lastEventIds: Map<string, string | null>;
  readonly endpoint: string | null;
  readonly refreshed: number;
  readonly abort: AbortController;
  readonly startedAt: number;
  hasLines: boolean;
  isStale: boolean;
}

/** `wasConnected` means that the stream received output, or lasted longer than a failing dial would. */
export function getStreamRetryDelayMs(
  end: Pick<StreamResult, 'stderr'>,
  wasConnected: boolean,
  earlierTries: number,
): number {
  if (wasConnected) return retryBackOff.firstMs;
  if (refusedErrorPattern.test(end.stderr)) return refusedRetryDelayMs;
  return getBackOffMs(retryBackOff, earlierTries);
}

function isStreamConnected({ hasLines, startedAt }: ActiveStream): boolean {
  return hasLines || performance.now() - startedAt >= defaultCallTimeoutMs;
}

function listRespondingNodes({ nodes: { ids, byId } }: ClusterState): readonly string[] {
  return ids.filter((id) => byId[id]?.contact.state === 'answering');
}

/** Removes nodes from `heard` that the stream no longer covers. */
function dropUncoveredNodes({ lastEventIds }: ActiveStream, state: ClusterState): void {
  for (const [node, marker] of lastEventIds) {
    const now = getBootMarker(state.nodes.byId[node]);
    const hasBooted = marker !== null && now !== null && marker !== now;
    if (hasBooted || state.nodes.byId[node]?.contact.state === 'failing') lastEventIds.delete(node);
  }
}

function hasPossibleGap({ isStale, endpoint, refreshed }: ActiveStream, state: ClusterState): boolean {
  const isElsewhere = state.endpoint !== null && endpoint !== null && state.endpoint !== endpoint;
  return isStale || isElsewhere || state.refreshed !== refreshed;
}

export function createEventFeed({ store, channel, onEvents, onGap }: EventFeedOptions): EventFeed {
  let open: ActiveStream | null = null;
  let timer: NodeJS.Timeout | null = null;
  /** The streams that have ended since the last one that was connected, including that one. */
  let tries = 0;
  let pausedUntil = 0;
  let recentRestarts = 0;
  let changedAt = Number.NEGATIVE_INFINITY;
  let stopped = false;
  /** The time up to which events have been received, in ms on the monotonic clock. */
  let coveredUntil = performance.now();
  let unsubscribe = (): void => {};

  function isOutdated(): boolean {
    const state = store.getState();
    const nodes = listRespondingNodes(state);
    if (nodes.length === 0) return false;
    return !open || hasPossibleGap(open, state) || nodes.some((node) => !open?.lastEventIds.has(node));
  }

  function checkStream(): void {
    if (open) dropUncoveredNodes(open, store.getState());
    if (stopped || timer || !isOutdated()) return;
    const sinceChange = performance.now() - changedAt;
    if (sinceChange > debounceResetDelayMs) recentRestarts = 0;
    const waitMs = getBackOffMs({ firstMs: restartDebounceMs, longestMs: maxRestartDebounceMs }, recentRestarts);
    const wait = Math.max(restartDebounceMs, waitMs - sinceChange, pausedUntil - performance.now());
    timer = setTimeout(() => {
      timer = null;
      if (isOutdated()) void openStream(listRespondingNodes(store.getState()));
    }, wait);
  }

  function closeCurrentStream(): void {
    if (!open) return;
    const mayHaveMissed = hasPossibleGap(open, store.getState());
    if (!mayHaveMissed && isStreamConnected(open)) coveredUntil = performance.now();
    recentRestarts += 1;
    changedAt = performance.now();
    open.abort.abort();
    if (mayHaveMissed) onGap();
  }

  async function openStream(nodes: readonly string[]): Promise<void> {
    closeCurrentStream();
    const startedAt = performance.now();
    const gap = Math.ceil((startedAt - coveredUntil) / 1000) + replayOverlapSeconds;
    const state = store.getState();
    const { endpoint, refreshed } = state;
    const lastEventIds = new Map(nodes.map((node) => [node, getBootMarker(state.nodes.byId[node])]));
    const abort = new AbortController();
    const stream: ActiveStream = {
      lastEventIds,
      endpoint,
      refreshed,
      abort,
      startedAt,
      hasLines: false,
      isStale: false,
    };
    open = stream;
    const end = await followEvents(channel, nodes, {
      past: ['--duration', `${gap}s`],
      signal: abort.signal,
      onEvents(events) {
        stream.hasLines = true;
        onEvents(events);
      },
    });
    // This stream was replaced or is no longer needed.
    if (open !== stream || stopped) return;
    open = null;
    const wasConnected = isStreamConnected(stream);
    if (wasConnected) coveredUntil = performance.now();
    pausedUntil = performance.now() + getStreamRetryDelayMs(end, wasConnected, tries);
    tries = wasConnected ? 1 : tries + 1;
    onGap();
    checkStream();
  }

  return {
    start() {
      unsubscribe = store.subscribe(checkStream);
      checkStream();
    },
    isLive: () => open !== null && isStreamConnected(open),
    renew() {
      if (open) open.isStale = true;
      checkStream();
    },
    stop() {
      stopped = true;
      unsubscribe();
      if (timer) clearTimeout(timer);
      open?.abort.abort();
    },
  };
}
