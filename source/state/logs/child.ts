import { createLineSplitter } from '../../talosctl/lines.ts';
import type { StreamResult } from '../../talosctl/runner.ts';
import { type Channel, dialledMs } from '../channel.ts';
import { logCommand } from './commands.ts';
import { createFeeder } from './intake.ts';
import { getLongTailPerLog } from './joining.ts';
import type { Track } from './track.ts';

/** Lines that have not arrived after this long are assumed not to be coming. */
const silenceMs = 1000;
/**
 * A busy log is never silent, so its backlog counts as read after `all` plus `each` per log of the process. Reading 1
 * MiB takes a while over a slow link.
 */
const pastMs = { all: 30_000, each: 1000 };

/** Standard error is ignored after this many lines, because no cluster has more nodes to report on. */
const maxErrorLines = 2000;

export interface LogChildOptions {
  /** The logs to follow, with one command for all their nodes. */
  readonly tracks: readonly Track[];
  readonly follow: Channel['follow'];
  readonly wanted: AbortSignal;
  /** This is called whenever the process prints something. */
  readonly onChunk: () => void;
  /** This is called with each complete line of standard error. */
  readonly onError: (line: string) => void;
  /** This is called if the output does not go back far enough, so a new process must read a longer backlog. */
  readonly onTooShort: () => void;
}

/** Resolves to null as soon as the stream is cancelled, because a stalled process takes a moment to exit. */
export function waitForStreamEnd(end: Promise<StreamResult>, wanted: AbortSignal): Promise<StreamResult | null> {
  const { promise, resolve } = Promise.withResolvers<null>();
  const stop = (): void => resolve(null);
  wanted.addEventListener('abort', stop);
  if (wanted.aborted) stop();
  return Promise.race([end, promise]).finally(() => wanted.removeEventListener('abort', stop));
}

/** Notifies the logs that are still joining their backlog after a silence, or after a timeout if output never stops. */
function createSilence(tracks: readonly Track[], onSilence: () => void) {
  let silence: NodeJS.Timeout | null = null;
  let past: NodeJS.Timeout | null = null;

  function stop(): void {
    if (silence) clearTimeout(silence);
    if (past) clearTimeout(past);
    silence = null;
    past = null;
  }

  function end(mayStall: boolean): void {
    if (!mayStall) stop();
    for (const track of tracks) track.silent(mayStall);
    onSilence();
  }

  return {
    stop,
    /** Call this when output arrives. */
    break(): void {
      if (!tracks.some(({ isJoining }) => isJoining)) {
        stop();
        return;
      }
      if (silence) clearTimeout(silence);
      silence = setTimeout(end, silenceMs, true);
      past ??= setTimeout(end, pastMs.all + pastMs.each * tracks.length, false);
    },
  };
}

/** A negative tail requests the whole log. */
function getLongestTail(tails: readonly number[]): number {
  return tails.some((tail) => tail < 0) ? -1 : Math.max(...tails);
}

/**
 * Runs one process that follows logs, and returns how it ended, or null if it was cancelled. A cancelled process
 * reports nothing more, but may take a moment to exit.
 */
export async function runChild(options: LogChildOptions): Promise<StreamResult | null> {
  const { tracks, follow, wanted, onChunk, onError, onTooShort } = options;
  const [first] = tracks;
  if (!first) return null;
  const isLong = tracks.some(({ needsLongTail }) => needsLongTail);
  const wantedTail = getLongestTail(tracks.map((track) => track.requestedTail()));
  const tail = isLong && wantedTail >= 0 ? getLongTailPerLog(tracks.length) : wantedTail;
  for (const track of tracks) track.begin(tail, isLong);
  const feed = createFeeder(tracks);
  const errors = createLineSplitter();
  let errorLines = 0;
  const checkTailLength = (): void => {
    const isShort = tracks.some((track) => track.needsRecovery || (!isLong && track.needsLongTail));
    if (isShort) onTooShort();
  };
  const silence = createSilence(tracks, checkTailLength);
  const quiet = setTimeout(() => {
    for (const track of tracks) track.quiet();
  }, dialledMs);
  const end = follow(
    tracks.map(({ source }) => source.address),
    {
      command: logCommand(first.current, { tail, follow: true }),
      signal: wanted,
      onBytes(chunk) {
        if (wanted.aborted) return;
        onChunk();
        feed(chunk);
        silence.break();
        checkTailLength();
      },
      onErrors(text) {
        if (wanted.aborted || errorLines >= maxErrorLines) return;
        for (const line of errors.push(Buffer.from(text))) {
          errorLines++;
          onError(line);
        }
      },
    },
  );
  try {
    return await waitForStreamEnd(end, wanted);
  } finally {
    clearTimeout(quiet);
    silence.stop();
  }
}
