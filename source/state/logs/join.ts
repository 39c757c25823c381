import { parseTimeAndLevel } from '../../domain/logs/line.ts';
import type { LogRing } from '../../domain/logs/ring.ts';
import type { LogKind } from '../../domain/logs/source.ts';

/** The parts of a line that identify it. */
export interface JoinLine {
  readonly key: string;
  /** The time at which the line was written, in ms since the epoch, or null if it is unknown. */
  readonly at: number | null;
}

/**
 * `{ known }` means that this many of the pushed lines were already known and the rest are new. 'apart' means that the
 * lines do not overlap the known ones.
 */
export type JoinVerdict = 'undecided' | 'apart' | { readonly known: number };

/** Finds where a re-read log continues the known lines, line by line. */
export interface Join {
  push(line: JoinLine): JoinVerdict;
  /**
   * Call this when nothing has arrived for a while, which suggests that all existing lines have been read.
   * @param mayStall - more may still arrive, so lines that are older than the known ones decide nothing.
   */
  silent(mayStall?: boolean): JoinVerdict;
}

export interface JoinOptions {
  /** The last known lines, without gaps. There must be at least one. */
  readonly known: readonly JoinLine[];
  /** The number of past lines that were requested. */
  readonly history: number;
  /** How much a line's time may differ between two reads, in ms. Null means that the time is part of the key. */
  readonly tolerance: number | null;
}

/** If a read may start before the known lines, it is searched for this many of the last known ones. */
const patternLines = 50;
/** A shorter overlap of lines without timestamps could match by accident. */
const fewLines = 4;
/** Lines whose times differ by no more than this are an exact match. */
const sameMoment = 5;

/**
 * A line written `ms` after the last known one cannot precede it. It takes `lines` such lines to be sure, because a
 * single line may have a wrong time.
 */
const later = { ms: 10_000, lines: 4 };

type Same = (a: JoinLine, b: JoinLine) => boolean;

function distance(a: JoinLine, b: JoinLine): number {
  return a.at === null || b.at === null ? 0 : Math.abs(a.at - b.at);
}

/** Handles a read that starts at one of the known lines, by tracking the possible start positions. */
function createWithin({ known, history, tolerance }: JoinOptions, same: Same) {
  let places: readonly number[] = [];
  let count = 0;

  function begin(line: JoinLine): void {
    const oldest = Math.max(0, known.length - history);
    const possible = known.flatMap((one, place) => (place >= oldest && same(one, line) ? [place] : []));
    const cost = (place: number): number => distance(known[place] ?? line, line);
    places = tolerance === null ? possible : possible.toSorted((a, b) => cost(a) - cost(b));
  }

  function isWeak(place: number): boolean {
    const overlap = known.slice(place);
    return overlap.length < Math.min(fewLines, known.length) && overlap.every(({ at }) => at === null);
  }

  return {
    push(line: JoinLine): void {
      if (count === 0) begin(line);
      else
        places = places.filter((place) => {
          const one = known[place + count];
          return one === undefined || same(one, line);
        });
      count++;
    },
    /** Returns how many lines are already known, according to the best match that reaches the end of the known lines. */
    decided(isAll: boolean): number | null {
      const isThrough = (place: number): boolean => place + count >= known.length;
      places = places.filter((place) => !isThrough(place) || !isWeak(place));
      const best = isAll ? places.find(isThrough) : places[0];
      return best !== undefined && isThrough(best) ? known.length - best : null;
    },
    isPossible: () => count === 0 || places.length > 0,
  };
}

/** Handles a read that starts before the known lines, by searching it for the last of them. */
function createBefore({ known, tolerance }: JoinOptions, same: Same) {
  const pattern = known.slice(-patternLines);
  const last = pattern.at(-1);
  /** Each entry is the number of pattern lines matched so far from one possible start. */
  let begun: number[] = [];
  let count = 0;
  let best: { readonly known: number; readonly off: number } | null = null;

  return {
    push(line: JoinLine): void {
      count++;
      begun = [...begun, 0].flatMap((matched) => {
        const next = pattern[matched];
        return next && same(next, line) ? [matched + 1] : [];
      });
      if (begun[0] !== pattern.length || !last) return;
      begun.shift();
      const off = tolerance === null ? 0 : distance(last, line);
      if (best === null || off < best.off) best = { known: count, off };
    },
    /** Returns the match with the smallest time difference, once no later match can be better. */
    decided(line: JoinLine | null): number | null {
      if (!best) return null;
      const isPast = line === null || (line.at ?? 0) > (last?.at ?? 0) + best.off;
      return best.off <= sameMoment || isPast ? best.known : null;
    },
  };
}

/** Uses the timestamps to track whether the read is before the end of the known lines or well past it. */
function createProgress(known: readonly JoinLine[]) {
  const times = known.flatMap(({ at }) => at ?? []);
  const end = times.length === 0 ? null : Math.max(...times);
  let last: number | null = null;
  let count = 0;
  return {
    push({ at }: JoinLine): void {
      if (at === null || end === null) return;
      last = at;
      if (at > end + later.ms) count++;
    },
    isBefore: () => last !== null && end !== null && last < end,
    isBehind: () => count >= later.lines,
  };
}

/**
 * Aligns lines with the known ones as they arrive, without a timer. Of several matches, the one that leaves the fewest
 * new lines wins, or with a tolerance, the one with the smallest time difference.
 */
export function createJoin(options: JoinOptions): Join {
  const { known, history, tolerance } = options;
  const same: Same = (a, b) => a.key === b.key && (tolerance === null || distance(a, b) < tolerance);
  const within = createWithin(options, same);
  const before = history > known.length ? createBefore(options, same) : null;
  const progress = createProgress(known);
  let count = 0;

  function verdict(line: JoinLine | null): JoinVerdict {
    const begunWithin = within.decided(line === null);
    if (begunWithin !== null) return { known: begunWithin };
    if (within.isPossible() && line !== null) return 'undecided';
    const begunBefore = before?.decided(line) ?? null;
    if (begunBefore !== null) return { known: begunBefore };
    if (within.isPossible()) return 'undecided';
    const isOver = line === null || progress.isBehind() || count >= history + patternLines;
    return before && !isOver ? 'undecided' : 'apart';
  }

  return {
    push(line) {
      count++;
      within.push(line);
      before?.push(line);
      progress.push(line);
      return verdict(line);
    },
    silent(mayStall = false) {
      if (count === 0) return 'undecided';
      const silent = verdict(null);
      return silent === 'apart' && mayStall && progress.isBefore() ? 'undecided' : silent;
    },
  };
}

export const maxComparedLines = 1000;

/** Matches a line such as `kern: info: [2026-11-23T04:48:21.670166897Z]: eth0: Link is Up`. */
const kernelStamp = /^([^[]{0,40}\[)(\d{4}-[^\]]{10,30})(\]: .*)$/;

/**
 * A kernel message's timestamp varies by up to a second between reads, because Talos recomputes the boot time that it
 * is based on.
 */
export const kernelTolerance = 1500;

/** For `near`, see `parseTimeAndLevel`. Except for kernel lines, it only matters whether a line has a time at all. */
export function joinLine(kind: LogKind, text: string, near: number): JoinLine {
  if (kind !== 'kernel') return { key: text, at: parseTimeAndLevel(text, near).time };
  const [, before = '', stamp = '', after = ''] = kernelStamp.exec(text) ?? [];
  const at = Date.parse(stamp);
  return Number.isNaN(at) ? { key: text, at: null } : { key: `${before}${after}`, at };
}

/** Returns the lines after the last mark of missing lines, up to `maxComparedLines`, and that mark's position. */
export function linesSinceBreak(ring: LogRing): {
  readonly lines: readonly number[];
  readonly breakAt: number | null;
} {
  const lines: number[] = [];
  for (let line = ring.next - 1; line >= ring.first && lines.length < maxComparedLines; line--) {
    const mark = ring.mark(line);
    if (!mark) lines.push(line);
    else if (mark.kind !== 'resumed') return { lines: lines.reverse(), breakAt: line };
  }
  return { lines: lines.reverse(), breakAt: null };
}
