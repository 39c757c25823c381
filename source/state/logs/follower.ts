import type { LogSource } from '../../domain/logs/source.ts';
import type { StreamResult } from '../../talosctl/runner.ts';
import { type Channel, dialledMs } from '../channel.ts';
import { pause } from '../pause.ts';
import { runChild } from './child.ts';
import { describeEnd, parseNodeLogError } from './follow-end.ts';
import { recover } from './recover.ts';
import { type Gate, watchForStall } from './stall-watch.ts';
import { type ListContainers, watchContainer } from './successor-watch.ts';
import type { Track } from './track.ts';

export interface FollowerOptions {
  /** The logs to follow, with one command for all their nodes. */
  readonly tracks: readonly Track[];
  readonly follow: Channel['follow'];
  readonly signal: AbortSignal;
  /** Calls back whenever streams from this node should restart; returns a function that stops this. */
  readonly onRenewal: (address: string, callback: () => void) => () => void;
  readonly isAnswering: (address: string) => boolean;
  readonly gate: Gate;
  readonly listContainers: ListContainers;
  /** This is called for a log that stalls its reader, and so must not share a process with others. */
  readonly onStalling: (source: LogSource) => void;
}

/** The delay before a restart doubles each time, and resets after a run that outlasts the longest delay. */
const retryMs = { first: 1000, longest: 30_000 };
/** A healthy log prints a line of its backlog within this time. */
const firstLinesMs = 1000;
/** A stream that may be dead is restarted if it prints no line within this time. */
const proofMs = 1000;
/**
 * A process that printed nothing gets this much extra time on the next attempt, doubling each time. On a busy machine
 * or through a jump host, starting can take longer than a whole request.
 */
const graceMs = { first: 5000, longest: dialledMs };
const recoveriesAtOnce = 4;

function createRetries() {
  let delay = retryMs.first;
  return {
    next(isSlow: boolean): number {
      const now = isSlow ? retryMs.longest : delay;
      delay = Math.min(retryMs.longest, now * 2);
      return now;
    },
    reset(): void {
      delay = retryMs.first;
    },
  };
}

type Retries = ReturnType<typeof createRetries>;

/** Reports to the logs why their process ended. Returns null if the whole program is exiting. */
function reportStreamEnd(tracks: readonly Track[], end: StreamResult): { readonly isSlow: boolean } | null {
  const interruptions = tracks.map((track) => ({ track, trouble: describeEnd(end, track.source) }));
  for (const { track, trouble } of interruptions) if (trouble) track.interrupt(trouble.error);
  if (interruptions.every(({ trouble }) => trouble === null)) return null;
  return { isSlow: interruptions.every(({ trouble }) => trouble?.slow ?? true) };
}

/**
 * Reports that one node failed while the others continue, then waits before the restart. An error that names no node is
 * attributed to the logs without output. Returns whether to start a new process.
 */
async function loseNode(
  tracks: readonly Track[],
  line: string,
  retries: Retries,
  during: AbortSignal,
): Promise<boolean> {
  const nodeError = parseNodeLogError(
    line,
    tracks.map(({ source }) => source),
  );
  if (!nodeError) return false;
  if (!nodeError.isNamed) await pause(firstLinesMs, during);
  if (during.aborted) return false;
  const lost = tracks.filter((track) => (nodeError.isNamed ? nodeError.of(track.source) : !track.hasLines));
  const interruptions = lost.map((track) => ({ track, ...nodeError.trouble(track.source) }));
  for (const { track, error } of interruptions) track.interrupt(error);
  await pause(retries.next(interruptions.length > 0 && interruptions.every(({ slow }) => slow)), during);
  return !during.aborted;
}

async function mendStall(options: FollowerOptions, since: number, wanted: AbortSignal): Promise<void> {
  const { tracks, follow, onStalling } = options;
  const rest = [...tracks];
  const worker = async (): Promise<void> => {
    for (let track = rest.shift(); track !== undefined; track = rest.shift()) {
      const isStalling = await recover(track, follow, since, wanted);
      if (isStalling && tracks.length > 1) onStalling(track.source);
    }
  };
  await Promise.all(Array.from({ length: recoveriesAtOnce }, worker));
}

/** Kernel messages and events do not stall. */
function canStall([first]: readonly Track[]): boolean {
  return first?.source.kind === 'service' || first?.source.kind === 'container';
}

/**
 * Follows logs until the signal aborts, with one process at a time, restarted after growing delays. Nothing is reported
 * after the abort, but the last process may take a moment to exit (see `TalosctlRunner`).
 */
export async function followLogs(options: FollowerOptions): Promise<void> {
  const { tracks, follow, signal, onRenewal, isAnswering, gate } = options;
  const retries = createRetries();
  let renewal = new AbortController();
  /** The time of the last output or of the process's start, in ms on the monotonic clock and since the epoch. */
  let last = { monotonic: 0, epoch: 0 };
  /** If true, newer lines must be read step by step, because the log has stalled or would stall. */
  let needsMending = false;

  /** The extra start-up time for the next process. See `startupGracePeriodsMs`. */
  let grace = 0;

  /** This is null unless a process is running. */
  let life: AbortController | null = null;

  const renew = (): void => renewal.abort();
  /** The stream is kept as long as lines arrive, because a new one could miss some. */
  async function doubt(track: Track): Promise<void> {
    const { heard } = track;
    const running = life;
    if (running) await pause(proofMs, running.signal);
    if (life === null || (running === life && track.heard === heard)) renew();
  }
  const touch = (): void => {
    last = { monotonic: performance.now(), epoch: Date.now() };
  };

  async function watch(during: AbortSignal): Promise<void> {
    const lastChunkAt = (): number => last.monotonic;
    const begun = lastChunkAt();
    const stalled = await watchForStall({
      tracks,
      follow,
      gate,
      isAnswering,
      lastChunkAt,
      graceMs: grace,
      signal: during,
    });
    if (!stalled || during.aborted) return;
    if (lastChunkAt() === begun) grace = Math.min(graceMs.longest, Math.max(graceMs.first, 2 * grace));
    needsMending = true;
    renew();
  }

  /** Runs one process. Returns null if it was cancelled. */
  async function once(wanted: AbortSignal): Promise<StreamResult | null> {
    touch();
    const own = new AbortController();
    life = own;
    const during = AbortSignal.any([wanted, own.signal]);
    if (canStall(tracks)) void watch(during);
    try {
      return await runChild({
        tracks,
        follow,
        wanted,
        onChunk: touch,
        onTooShort() {
          needsMending ||= tracks.some(({ needsRecovery }) => needsRecovery);
          renew();
        },
        async onError(line) {
          if (tracks.length === 1) return;
          if (await loseNode(tracks, line, retries, during)) renew();
        },
      });
    } finally {
      life = null;
      own.abort();
    }
  }

  const stops = tracks.map((track) =>
    onRenewal(track.source.address, () => {
      track.noteBoot();
      void doubt(track);
    }),
  );
  void watchContainer({ ...options, onReplaced: renew });
  while (!signal.aborted) {
    renewal = new AbortController();
    const wanted = AbortSignal.any([signal, renewal.signal]);
    if (needsMending) await mendStall(options, last.epoch, wanted);
    needsMending = false;
    const startedAt = performance.now();
    const end = await once(wanted);
    if (performance.now() - startedAt > retryMs.longest) retries.reset();
    if (!end) {
      for (const track of tracks) track.interrupt(null);
      continue;
    }
    const outcome = reportStreamEnd(tracks, end);
    if (!outcome) break;
    await pause(retries.next(outcome.isSlow), wanted);
    // A requested restart resets the backoff.
    if (renewal.signal.aborted) retries.reset();
  }
  for (const stop of stops) stop();
}
