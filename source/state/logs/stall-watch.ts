import type { Channel } from '../channel.ts';
import { pause } from '../pause.ts';
import { readTail } from './recover.ts';
import type { Track } from './track.ts';

/** Allows at most one check per second across all followers. */
export type Gate = (signal: AbortSignal) => Promise<void>;

const betweenProbesMs = 1000;

export function createGate(): Gate {
  let next = Number.NEGATIVE_INFINITY;
  return async (signal) => {
    const now = performance.now();
    const at = Math.max(now, next);
    next = at + betweenProbesMs;
    await pause(at - now, signal);
  };
}

/**
 * A follower is checked after a silence of `first`. Each false alarm adds `more`, up to `longest`, so that a log with a
 * line every few seconds is not checked constantly.
 */
const patience = { first: 3000, more: 1000, longest: 5000 };
/** The longer a silence lasts, the less often it is rechecked. Times are in ms. */
const again = [
  { until: 60_000, every: 6000 },
  { until: 600_000, every: 30_000 },
  { until: Number.POSITIVE_INFINITY, every: 60_000 },
] as const;
const probeMs = 4000;
/** The follower may be about to receive the same lines, so it gets this much time. */
const inFlightGraceMs = 1000;

export interface StallWatchOptions {
  /** The logs of one process. */
  readonly tracks: readonly Track[];
  readonly follow: Channel['follow'];
  readonly gate: Gate;
  /** Returns whether the node responds to other requests. If it does, the log itself causes the hang. */
  readonly isAnswering: (address: string) => boolean;
  /** Returns when the process last printed something or started, in ms on the monotonic clock. */
  readonly lastChunkAt: () => number;
  /** The extra time that the process gets for its first output, because an earlier one was stopped too soon. */
  readonly graceMs: number;
  readonly signal: AbortSignal;
}

/** The result of comparing a silent follower with the end of its logs. */
type Finding = 'well' | 'behind' | 'hung';

async function probeLogTail(options: StallWatchOptions): Promise<Finding> {
  const { tracks, follow, isAnswering, signal } = options;
  const sources = tracks.map(({ current }) => current);
  const { lines, outcome } = await readTail(follow, sources, 1, probeMs, signal);
  const isBehind = tracks.some((track, index) => {
    const last = lines[index]?.at(-1);
    return last !== undefined && last !== track.lastText;
  });
  if (isBehind) return 'behind';
  // If a log has no known line, its last line is the one that stalled it before, so a hang proves nothing.
  const mayHang = tracks.every(({ lastText, source }) => lastText !== null && isAnswering(source.address));
  return outcome === 'hung' && mayHang ? 'hung' : 'well';
}

/** Checks whether a silence is a stall. Returns null if lines arrive in the meantime. */
async function checkSilence(options: StallWatchOptions): Promise<Finding | null> {
  const { gate, lastChunkAt, signal } = options;
  const begun = lastChunkAt();
  const isBroken = (): boolean => signal.aborted || lastChunkAt() !== begun;
  await gate(signal);
  if (isBroken()) return null;
  const requestedAt = performance.now();
  const finding = await probeLogTail(options);
  // A follower that has just started may need as long as the probe took.
  const inFlightMs = Math.max(inFlightGraceMs, performance.now() - requestedAt);
  if (finding === 'behind' && !isBroken()) await pause(inFlightMs, signal);
  return isBroken() ? null : finding;
}

function pauseAfter(silence: number): number {
  return again.find(({ until }) => silence < until)?.every ?? 0;
}

/** Waits until the process prints something or its grace period ends. */
async function untilBegun({ lastChunkAt, graceMs, signal }: StallWatchOptions): Promise<void> {
  const begun = lastChunkAt();
  const isBeginning = (): boolean => lastChunkAt() === begun && performance.now() < begun + graceMs;
  while (!signal.aborted && isBeginning()) await pause(betweenProbesMs, signal);
}

/**
 * A 64 KiB line silences talosctl permanently (docs/dev/talos.md, "Events and logs"), so a silent follower is compared
 * with a fresh read of its logs' last line. Returns true if it has stalled, or false if aborted.
 */
export async function watchForStall(options: StallWatchOptions): Promise<boolean> {
  const { lastChunkAt, signal } = options;
  await untilBegun(options);
  let wait: number = patience.first;
  let silentSince = lastChunkAt();
  let next = performance.now() + wait;
  let before: Finding | null = null;
  while (!signal.aborted) {
    await pause(Math.max(0, next - performance.now()), signal);
    const isOther = lastChunkAt() !== silentSince;
    if (isOther && before === 'well') wait = Math.min(patience.longest, wait + patience.more);
    const finding = isOther || signal.aborted ? null : await checkSilence(options);
    if (finding === 'behind' || (finding === 'hung' && before === 'hung')) return true;
    before = finding;
    const now = performance.now();
    if (finding === null) {
      silentSince = lastChunkAt();
      next = silentSince + wait;
    } else if (finding === 'well') {
      next = now + pauseAfter(now - silentSince);
    }
  }
  return false;
}
