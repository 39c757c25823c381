import type { LogSource } from '../../domain/logs/source.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { raceWithAbort } from '../pause.ts';
import { buildLogCommand } from './commands.ts';
import { createOverlapFinder, type LogLineKey, type OverlapResult, toLogLineKey } from './log-overlap.ts';
import { longTailLineCount } from './log-resumer.ts';
import { createOutputParser } from './output-parser.ts';
import type { LogTrack } from './track.ts';

/** The last lines of one log on some nodes, read once. */
interface TailReading {
  /** There is one array for each source, in the same order. */
  readonly lines: readonly (readonly string[])[];
  /** The number of lines that talosctl printed, before their pieces were joined. */
  readonly printed: number;
  /** `hung` means that the read stalled, and `failed` that talosctl reported an error or was cancelled. */
  readonly outcome: 'whole' | 'hung' | 'failed';
}

/** This limit exceeds the size of any real log. */
const maxTailBytes = 16 * 1024 * 1024;

/** Reads the last lines of one log on one or more nodes, once. It does not wait for a hanging process to exit. */
export async function readLogTail(
  follow: FailoverChannel['follow'],
  sources: readonly LogSource[],
  tail: number,
  silenceMs: number,
  signal: AbortSignal,
): Promise<TailReading> {
  const [first] = sources;
  if (!first) return { lines: [], printed: 0, outcome: 'whole' };
  const nodes = sources.map(({ address }) => address);
  const lines: string[][] = sources.map(() => []);
  const intake = createOutputParser(nodes, (node, _bytes, _from, _to, text) => lines[node]?.push(text));
  const limit = new AbortController();
  const combinedSignal = AbortSignal.any([signal, limit.signal]);
  let bytes = 0;
  const startTimer = () => setTimeout(() => limit.abort(), silenceMs);
  let timer = startTimer();
  const reading = follow(nodes, {
    command: buildLogCommand(first, { tail, follow: false }),
    signal: combinedSignal,
    onWait: () => clearTimeout(timer),
    onStart() {
      timer = startTimer();
    },
    onBytes(chunk) {
      if (combinedSignal.aborted) return;
      // The timeout restarts with each chunk, because a long tail takes a while over a slow link.
      timer.refresh();
      bytes += chunk.length;
      if (bytes > maxTailBytes) limit.abort();
      else intake.push(chunk);
    },
  });
  const end = await raceWithAbort(reading, combinedSignal);
  clearTimeout(timer);
  // A container's last words may have no line feed.
  if (end?.exitCode === 0) intake.flush();
  const { printed } = intake;
  if (signal.aborted) return { lines, printed, outcome: 'failed' };
  if (!end) return { lines, printed, outcome: 'hung' };
  return { lines, printed, outcome: end.exitCode === 0 && !end.failure ? 'whole' : 'failed' };
}

/** Times a request that is unrelated to logs, in ms. Returns null if the node does not respond. */
async function measureResponseTime(
  follow: FailoverChannel['follow'],
  address: string,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<number | null> {
  const startedAt = performance.now();
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), timeoutMs);
  const combinedSignal = AbortSignal.any([signal, limit.signal]);
  const end = await raceWithAbort(
    follow([address], { command: ['version'], signal: combinedSignal, onBytes() {} }),
    combinedSignal,
  );
  clearTimeout(timer);
  return end?.exitCode === 0 ? performance.now() - startedAt : null;
}

/** Recovery requests these tail sizes in turn, until the lines overlap the known ones or a read hangs. */
const recoveryTailSizes = [1, 2, 8, 32, 128, 512, 2048, 8192, longTailLineCount];
/** A 64 KiB line makes talosctl hang. A read counts as hanging after this much silence. */
const stallTimeoutMs = 2000;
/** A node that takes longer than this for an unrelated request is slow in general. */
const slowNodeThresholdMs = 500;

function findOverlap(known: readonly LogLineKey[], lines: readonly LogLineKey[]): OverlapResult {
  if (known.length === 0 || lines.length === 0) return 'undecided';
  const join = createOverlapFinder({ known, history: lines.length, tolerance: null });
  for (const line of lines) {
    const verdict = join.push(line);
    if (verdict !== 'undecided') return verdict;
  }
  return join.silent();
}

type TailReader = (
  tail: number,
) => Promise<{ readonly texts: readonly string[]; readonly isAll: boolean } | 'hung' | 'failed'>;

/** Appends the new lines if these lines continue the known ones, and returns whether they do. */
function appendIfOverlapping(track: LogTrack, known: readonly LogLineKey[], texts: readonly string[]): boolean {
  const now = Date.now();
  const lines = texts.map((text) => toLogLineKey(track.source.kind, text, now));
  const verdict = findOverlap(known, lines);
  if (typeof verdict !== 'object') return false;
  track.fill(texts.slice(verdict.known));
  return true;
}

/** Marks the gap and appends the newest lines, so that the next process finds an overlap with the shown lines. */
async function resumeAfterLostLines(track: LogTrack, read: TailReader, count: number, since: number): Promise<boolean> {
  const newest = count === 0 ? { texts: [] } : await read(count);
  if (newest === 'failed') return false;
  track.stalled(since);
  track.fill(newest === 'hung' ? [] : newest.texts);
  return true;
}

/** The next process normally shows the restarted log. If it requests no past lines, they are added here instead. */
function handleRestartedLog(track: LogTrack, texts: readonly string[]): false {
  if (track.requestedTail() === 0) track.fill(texts);
  return false;
}

/**
 * Fetches the lines written since talosctl hung, with ever longer tails, until they overlap the known lines. If a
 * read hangs too, it has reached a 64 KiB line, so a gap is marked and only the lines after that one are added.
 * @param since - the time of the last line, in ms since the epoch.
 * @returns whether the log contains such a line, which must not be requested again.
 */
export async function recoverStalledLog(
  track: LogTrack,
  follow: FailoverChannel['follow'],
  since: number,
  signal: AbortSignal,
): Promise<boolean> {
  const requestTail = (tail: number, silenceMs: number) => readLogTail(follow, [track.source], tail, silenceMs, signal);
  const read: TailReader = async (tail) => {
    let { lines, printed, outcome } = await requestTail(tail, stallTimeoutMs);
    if (outcome === 'hung') {
      // If other requests hang too, the connection is at fault, and the log is followed again once it recovers.
      const otherMs = await measureResponseTime(follow, track.source.address, stallTimeoutMs, signal);
      if (otherMs === null) return 'failed';
      // If the node is slow in general, the log gets a longer timeout.
      if (otherMs > slowNodeThresholdMs)
        ({ lines, printed, outcome } = await requestTail(tail, stallTimeoutMs + 3 * otherMs));
    }
    return outcome === 'whole' ? { texts: lines[0] ?? [], isAll: printed < tail } : outcome;
  };
  const known = track.known();
  let count = 0;
  for (const tail of recoveryTailSizes) {
    const reading = await read(tail);
    if (reading === 'failed') return false;
    if (reading === 'hung') return resumeAfterLostLines(track, read, count, since);
    const { texts, isAll } = reading;
    if (known.length === 0 && (texts.length >= track.initialBacklog || isAll)) {
      track.fill(texts, Math.max(0, texts.length - track.initialBacklog));
      return false;
    }
    if (appendIfOverlapping(track, known, texts)) return false;
    // The whole log has none of the known lines, so it has restarted.
    if (isAll) return handleRestartedLog(track, texts);
    count = tail;
  }
  return false;
}
