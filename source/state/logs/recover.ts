import type { LogSource } from '../../domain/logs/source.ts';
import type { Channel } from '../channel.ts';
import { streamEndOf } from './child.ts';
import { logCommand } from './commands.ts';
import { createIntake } from './intake.ts';
import { createJoin, type JoinLine, type JoinVerdict, joinLine } from './join.ts';
import { longTail } from './joining.ts';
import type { Track } from './track.ts';

/** The last lines of one log on some nodes, read once. */
interface TailReading {
  /** For each of the sources, in their order. */
  readonly lines: readonly (readonly string[])[];
  /** `hung`: it stalled before the end; `failed`: talosctl reported an error, or it was canceled. */
  readonly outcome: 'whole' | 'hung' | 'failed';
}

/** Longer than any log. In bytes. */
const mostBytes = 16 * 1024 * 1024;

/**
 * Reads the last lines of the same log on one or several nodes, without following it. Does not wait for a
 * hanging child to end.
 */
export async function readTail(
  follow: Channel['follow'],
  sources: readonly LogSource[],
  tail: number,
  silenceMs: number,
  signal: AbortSignal,
): Promise<TailReading> {
  const [first] = sources;
  if (!first) return { lines: [], outcome: 'whole' };
  const nodes = sources.map(({ address }) => address);
  const lines: string[][] = sources.map(() => []);
  const intake = createIntake(nodes, (node, _bytes, _from, _to, text) => lines[node]?.push(text));
  const limit = new AbortController();
  const wanted = AbortSignal.any([signal, limit.signal]);
  let bytes = 0;
  const timer = setTimeout(() => limit.abort(), silenceMs);
  const reading = follow(nodes, {
    command: logCommand(first, { tail, follow: false }),
    signal: wanted,
    onBytes(piece) {
      if (wanted.aborted) return;
      // Over a slow line a long tail takes its time.
      timer.refresh();
      bytes += piece.length;
      if (bytes > mostBytes) limit.abort();
      else intake.push(piece);
    },
  });
  const end = await streamEndOf(reading, wanted);
  clearTimeout(timer);
  if (signal.aborted) return { lines, outcome: 'failed' };
  if (!end) return { lines, outcome: 'hung' };
  return { lines, outcome: end.exitCode === 0 && !end.failure ? 'whole' : 'failed' };
}

/** How long the node takes for a request unrelated to logs, in ms; null: it does not respond. */
async function answersWithin(
  follow: Channel['follow'],
  address: string,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<number | null> {
  const begun = performance.now();
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), timeoutMs);
  const wanted = AbortSignal.any([signal, limit.signal]);
  const end = await streamEndOf(follow([address], { command: ['version'], signal: wanted, onBytes() {} }), wanted);
  clearTimeout(timer);
  return end?.exitCode === 0 ? performance.now() - begun : null;
}

/** How many of the last lines to request, as long as each answer arrives. */
const tails = [1, 2, 8, 32, 128, 512, 2048, 8192, longTail];
/** A line of 64 KiB in the answer stalls it, which shows after this silence. In ms. */
const answerMs = 2000;
/** A node that takes longer for any other request is slow in general, in ms. */
const slowMs = 500;

function alignment(known: readonly JoinLine[], lines: readonly JoinLine[]): JoinVerdict {
  if (known.length === 0 || lines.length === 0) return 'undecided';
  const join = createJoin({ known, history: lines.length, tolerance: null });
  for (const line of lines) {
    const verdict = join.push(line);
    if (verdict !== 'undecided') return verdict;
  }
  return join.silent();
}

/** The last lines of the log. */
type ReadLines = (tail: number) => Promise<readonly string[] | 'hung' | 'failed'>;

/** Adds the new ones of these lines, if they continue the known ones. */
function joinUp(track: Track, known: readonly JoinLine[], texts: readonly string[]): boolean {
  const now = Date.now();
  const lines = texts.map((text) => joinLine(track.source.kind, text, now));
  const verdict = alignment(known, lines);
  if (typeof verdict !== 'object') return false;
  track.fill(texts.slice(verdict.known));
  return true;
}

/** The newest lines, so that the next child finds the end of the shown lines among them. */
async function giveUp(track: Track, read: ReadLines, count: number, since: number): Promise<boolean> {
  const newest = count === 0 ? [] : await read(count);
  if (newest === 'failed') return false;
  track.stalled(since);
  track.fill(newest === 'hung' ? [] : newest);
  return true;
}

/** Its child finds out what has become of it, unless it asks for no past. */
function begunAnew(track: Track, texts: readonly string[]): false {
  if (track.wantedTail() === 0) track.fill(texts);
  return false;
}

/**
 * After a stall: fetches what was written since. Where it joins up with what is known, nothing was missed; where an
 * answer stalls, too, a line of 64 KiB stands before what the last answer had, and both are told.
 *
 * @param since - when the last line came, in ms since the epoch
 * @returns whether such a line stands in the log: it is not to be asked for again.
 */
export async function recover(
  track: Track,
  follow: Channel['follow'],
  since: number,
  signal: AbortSignal,
): Promise<boolean> {
  const ask = (tail: number, silenceMs: number) => readTail(follow, [track.current], tail, silenceMs, signal);
  const read: ReadLines = async (tail) => {
    let { lines, outcome } = await ask(tail, answerMs);
    if (outcome === 'hung') {
      // Where nothing else gets through either, it is the way to the node that hangs: its log is followed again once it does.
      const otherMs = await answersWithin(follow, track.source.address, answerMs, signal);
      if (otherMs === null) return 'failed';
      // If everything is slow, so is the log.
      if (otherMs > slowMs) ({ lines, outcome } = await ask(tail, answerMs + 3 * otherMs));
    }
    return outcome === 'whole' ? (lines[0] ?? []) : outcome;
  };
  const known = track.known();
  let count = 0;
  for (const tail of tails) {
    const texts = await read(tail);
    if (texts === 'failed') return false;
    if (texts === 'hung') return giveUp(track, read, count, since);
    if (known.length === 0 && (texts.length >= track.wantedPast || texts.length < tail)) {
      track.fill(texts, Math.max(0, texts.length - track.wantedPast));
      return false;
    }
    if (joinUp(track, known, texts)) return false;
    // Less than was asked for is all there is: it has begun anew.
    if (texts.length < tail) return begunAnew(track, texts);
    count = tail;
  }
  return false;
}
