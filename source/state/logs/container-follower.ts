import { abortableDelay, raceWithAbort } from '../pause.ts';
import { catchUpContainer } from './catch-up.ts';
import { type FollowerOptions, followLogs } from './follower.ts';
import type { LogTrack } from './track.ts';

/** Once a pod is deleted, only the open stream has its last lines, so it stays until it has been silent this long. */
const drainSilenceMs = 2500;
const lastReadDelaysMs = [0, 2000, 10_000];

async function waitForSilence(track: LogTrack, signal: AbortSignal): Promise<void> {
  for (let before = -1; before !== track.receivedLines && !signal.aborted;) {
    before = track.receivedLines;
    await abortableDelay(drainSilenceMs, signal);
  }
}

/** Returns why lines may be missing, or null if the log is complete. */
async function readLastLines(track: LogTrack, options: FollowerOptions): Promise<string | null> {
  const { status } = track.followed;
  const { cursor } = track;
  cursor.isDrained ||= status === 'following' && track.hasLines && !track.isJoining;
  for (const delayMs of lastReadDelaysMs) {
    await abortableDelay(delayMs, options.signal);
    if (options.signal.aborted) return null;
    const result = await catchUpContainer(
      { ...options, track },
      delayMs === lastReadDelaysMs.at(-1) ? 'last-try' : 'ended',
    );
    if (result === 'done') return null;
    if (result === 'gone')
      return status === 'following' && !cursor.isBehind
        ? null
        : 'the container was removed before its last lines were read';
  }
  return 'the container has ended, and its last lines could not be read';
}

/** Follows a container until `ended` resolves, then reads its last lines and ends its log. */
export async function followContainer(
  track: LogTrack,
  ended: Promise<unknown>,
  options: FollowerOptions,
): Promise<void> {
  const { signal } = options;
  track.admit();
  const drained = new AbortController();
  const following = followLogs({ ...options, signal: AbortSignal.any([signal, drained.signal]) });
  await raceWithAbort(ended, signal);
  await waitForSilence(track, signal);
  drained.abort();
  await following;
  const error = await readLastLines(track, options);
  if (!signal.aborted) track.end(error);
}
