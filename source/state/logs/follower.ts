import { getBackOffMs } from '../../domain/base/back-off.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import type { StreamResult } from '../../talosctl/runner.ts';
import { defaultCallTimeoutMs } from '../call-limits.ts';
import type { ClusterFeed, FailoverChannel } from '../feed/feed.ts';
import { abortableDelay } from '../pause.ts';
import { catchUpContainer } from './catch-up.ts';
import { explainLogStreamEnd, isContainerGone, parseNodeLogError } from './log-interruptions.ts';
import { type LogProcessOptions, runFollowProcess } from './log-process.ts';
import type { NodeLister } from './node-listings.ts';
import { recoverStalledLog } from './recover.ts';
import { type ProbeRateLimiter, watchForStall } from './stall-watch.ts';
import type { LogTrack } from './track.ts';

export interface FollowerOptions {
  readonly tracks: readonly LogTrack[];
  readonly follow: FailoverChannel['follow'];
  readonly signal: AbortSignal;
  /** Calls back whenever streams from this node should restart; returns a function that stops this. */
  readonly onRenewal: (address: string, callback: () => void) => () => void;
  readonly isAnswering: (address: string) => boolean;
  /** Whether the node is known to be down, and `onRenewal` will report its return. */
  readonly isRebooting: (address: string) => boolean;
  readonly gate: ProbeRateLimiter;
  readonly awaitTurn?: ClusterFeed['awaitTurn'] | undefined;
  readonly lister: NodeLister;
  /** Called for a log that makes talosctl hang, and so must not share a process with other logs. */
  readonly onStalling: (source: LogSource) => void;
}

/** The delay before a restart doubles each time, and resets after a run that outlasts the longest delay. */
const restartBackOff = { firstMs: 1000, longestMs: 30_000 };
/** A healthy log prints a line of its backlog within this time. */
const firstLineTimeoutMs = 1000;
/** A stream that may be dead is restarted if it prints no line within this time. */
const livenessTimeoutMs = 1000;
/**
 * A process that printed nothing gets this much extra time on the next attempt, doubling each time. On a busy machine
 * or through a jump host, starting can take longer than a whole request.
 */
const startupGrace = { firstMs: 5000, longestMs: defaultCallTimeoutMs };
const maxConcurrentRecoveries = 4;

function createBackoff() {
  let tries = 0;
  return {
    next(isSlow: boolean): number {
      if (isSlow) tries = Number.POSITIVE_INFINITY;
      return getBackOffMs(restartBackOff, tries++);
    },
    reset(): void {
      tries = 0;
    },
  };
}

type RetryBackoff = ReturnType<typeof createBackoff>;

/** Reports to the logs why their process ended. Returns null if the whole program is exiting. */
function reportStreamEnd(tracks: readonly LogTrack[], end: StreamResult): { readonly isSlow: boolean } | null {
  const [first] = tracks;
  // The stream of a deleted pod ends before a listing shows why.
  if (first?.source.kind === 'container' && first.receivedLines > 0 && (end.exitCode === 0 || isContainerGone(end))) {
    first.interrupt(null);
    return { isSlow: false };
  }
  const interruptions = tracks.map((track) => ({ track, interruption: explainLogStreamEnd(end, track.source) }));
  for (const { track, interruption } of interruptions) if (interruption) track.interrupt(interruption.error);
  if (interruptions.every(({ interruption }) => interruption === null)) return null;
  return { isSlow: interruptions.every(({ interruption }) => interruption?.slow ?? true) };
}

/**
 * Reports that one node failed while the others continue, then waits before the restart. An error that names no node is
 * attributed to the logs without output. Returns whether to start a new process.
 */
async function handleNodeError(
  tracks: readonly LogTrack[],
  line: string,
  backoff: RetryBackoff,
  processSignal: AbortSignal,
): Promise<boolean> {
  const nodeError = parseNodeLogError(
    line,
    tracks.map(({ source }) => source),
  );
  if (!nodeError) return false;
  if (!nodeError.isNamed) await abortableDelay(firstLineTimeoutMs, processSignal);
  if (processSignal.aborted) return false;
  const lost = tracks.filter((track) => (nodeError.isNamed ? nodeError.appliesTo(track.source) : !track.hasLines));
  const interruptions = lost.map((track) => ({ track, ...nodeError.toInterruption(track.source) }));
  for (const { track, error } of interruptions) track.interrupt(error);
  await abortableDelay(
    backoff.next(interruptions.length > 0 && interruptions.every(({ slow }) => slow)),
    processSignal,
  );
  return !processSignal.aborted;
}

async function recoverStalledLogs(options: FollowerOptions, since: number, attemptSignal: AbortSignal): Promise<void> {
  const { tracks, follow, onStalling } = options;
  const rest = [...tracks];
  const worker = async (): Promise<void> => {
    for (let track = rest.shift(); track !== undefined; track = rest.shift()) {
      const isStalling = await recoverStalledLog(track, follow, since, attemptSignal);
      if (isStalling && tracks.length > 1) onStalling(track.source);
    }
  };
  await Promise.all(Array.from({ length: maxConcurrentRecoveries }, worker));
}

/** A container's stream that falls behind, or does not reach the cursor, has probably been rotated. */
async function fetchMissedLines(
  options: FollowerOptions,
  stalledSince: number | null,
  backoff: RetryBackoff,
  signal: AbortSignal,
): Promise<void> {
  const [track] = options.tracks;
  if (!track?.usesCursor) {
    if (stalledSince !== null) await recoverStalledLogs(options, stalledSince, signal);
    return;
  }
  const { cursor } = track;
  cursor.isDrained ||= stalledSince !== null && track.hasLines && !track.isJoining;
  cursor.isBehind = cursor.isSet;
  if ((await catchUpContainer({ ...options, track, signal })) !== 'failed' || signal.aborted) return;
  track.interrupt('the latest lines could not be read; trying again');
  await abortableDelay(backoff.next(false), signal);
}

/** After an outage, the other reads use up the budget. A log that has worked does not queue behind them. */
async function awaitRestartTurn(
  { tracks, awaitTurn, isRebooting }: FollowerOptions,
  { failure }: StreamResult,
  signal: AbortSignal,
): Promise<void> {
  if (tracks.every(({ source }) => isRebooting(source.address))) await abortableDelay(restartBackOff.longestMs, signal);
  if (!tracks.some(({ hasLines }) => hasLines) && failure?.kind !== 'jump-host') await awaitTurn?.('health', signal);
}

/** On a full link, a read of all missed lines would show nothing for minutes, and end further behind. */
type LinkLoad = Pick<LogProcessOptions, 'isLinkFull' | 'maySkip'>;

/** A log may skip from when it gives way until its lines come again, even if a process fails in between. */
function getNextLinkLoad(before: LinkLoad, tracks: readonly LogTrack[], end: StreamResult | null): LinkLoad {
  const isStillSilent = before.maySkip && !tracks.some(({ hasLines }) => hasLines);
  const maySkip = end?.hasGivenWay === true || isStillSilent;
  return { isLinkFull: end ? maySkip : before.isLinkFull, maySkip };
}

/** Only service and container logs can make talosctl hang. Kernel messages and events cannot. */
function canStall([first]: readonly LogTrack[]): boolean {
  return first?.source.kind === 'service' || first?.source.kind === 'container';
}

/**
 * Follows logs until the signal aborts, with one process at a time, restarted after growing delays. Nothing is reported
 * after the abort, but the last process may take a moment to exit (see `TalosctlRunner`).
 */
export async function followLogs(options: FollowerOptions): Promise<void> {
  const { tracks, follow, signal, onRenewal, isAnswering, gate } = options;
  const backoff = createBackoff();
  let renewal = new AbortController();
  /** The time of the last output or of the process's start, in ms on the monotonic clock and since the epoch. */
  let last = { monotonic: 0, epoch: 0 };
  /** If true, `fetchMissedLines` runs before the next process, because the log made talosctl hang or is about to. */
  let shouldRecover = false;

  /** The number of processes that stalled before they printed anything. See `startupGrace`. */
  let silentStarts = 0;

  let currentProcess: AbortController | null = null;

  let link: LinkLoad = { isLinkFull: false, maySkip: false };

  const renew = (): void => renewal.abort();
  /** The stream is kept as long as lines arrive, because a new one could miss some. */
  async function restartIfSilent(track: LogTrack): Promise<void> {
    const { receivedLines } = track;
    const running = currentProcess;
    if (running) await abortableDelay(livenessTimeoutMs, running.signal);
    if (currentProcess === null || (running === currentProcess && track.receivedLines === receivedLines)) renew();
  }
  const touch = (): void => {
    last = { monotonic: performance.now(), epoch: Date.now() };
  };

  async function watch(processSignal: AbortSignal): Promise<void> {
    const lastChunkAt = (): number => last.monotonic;
    const outputAtStart = lastChunkAt();
    const stalled = await watchForStall({
      tracks,
      follow,
      gate,
      isAnswering,
      lastChunkAt,
      graceMs: silentStarts === 0 ? 0 : getBackOffMs(startupGrace, silentStarts - 1),
      isLinkFull: link.isLinkFull,
      signal: processSignal,
    });
    if (!stalled || processSignal.aborted) return;
    if (lastChunkAt() === outputAtStart) silentStarts += 1;
    shouldRecover = true;
    renew();
  }

  async function catchUp(attemptSignal: AbortSignal): Promise<void> {
    if (shouldRecover || (!link.maySkip && tracks[0]?.cursor.isBehind))
      await fetchMissedLines(options, shouldRecover ? last.epoch : null, backoff, attemptSignal);
    shouldRecover = false;
  }

  /** Runs one process. Returns null if it was cancelled. */
  async function runOnce(attemptSignal: AbortSignal): Promise<StreamResult | null> {
    touch();
    const own = new AbortController();
    currentProcess = own;
    const processSignal = AbortSignal.any([attemptSignal, own.signal]);
    if (canStall(tracks)) void watch(processSignal);
    try {
      return await runFollowProcess({
        tracks,
        follow,
        wanted: attemptSignal,
        ...link,
        onChunk: touch,
        onTooShort() {
          shouldRecover ||= tracks.some(({ needsRecovery }) => needsRecovery);
          renew();
        },
        async onError(line) {
          if (tracks.length === 1) return;
          if (await handleNodeError(tracks, line, backoff, processSignal)) renew();
        },
      });
    } finally {
      currentProcess = null;
      own.abort();
    }
  }

  const stops = tracks.map((track) =>
    onRenewal(track.source.address, () => {
      track.noteBoot();
      void restartIfSilent(track);
    }),
  );
  while (!signal.aborted) {
    renewal = new AbortController();
    const attemptSignal = AbortSignal.any([signal, renewal.signal]);
    await catchUp(attemptSignal);
    const startedAt = performance.now();
    const end = await runOnce(attemptSignal);
    if (performance.now() - startedAt > restartBackOff.longestMs) backoff.reset();
    link = getNextLinkLoad(link, tracks, end);
    if (!end) {
      for (const track of tracks) track.interrupt(null);
      continue;
    }
    const outcome = reportStreamEnd(tracks, end);
    if (!outcome) break;
    await abortableDelay(backoff.next(outcome.isSlow), attemptSignal);
    await awaitRestartTurn(options, end, attemptSignal);
    // A requested restart resets the backoff.
    if (renewal.signal.aborted) backoff.reset();
  }
  for (const stop of stops) stop();
}
