import { type LogChunk, markLevelCode } from './chunk.ts';
import { findOpenEntriesStart } from './entry-index.ts';
import type { CompiledLogFilter } from './filter.ts';
import type { RingLineSet } from './order.ts';
import { binarySearchFirst, findChunkIndex, type LogRing } from './ring.ts';
import { scanLines } from './scan.ts';

/** The matching lines in the part of a chunk that has been scanned. */
interface ChunkHits {
  readonly chunk: LogChunk;
  /** The line numbers in `members` are relative to this line. */
  readonly base: number;
  /** Lines [from, to) were scanned. */
  from: number;
  to: number;
  /** The matching lines in ascending order, each stored as twice its number relative to `base`, plus 1 for a mark. */
  members: Uint32Array;
  size: number;
  /** The number of members that are not marks. */
  count: number;
}

/** Scanning this many bytes takes well under a millisecond for most filters. */
const scanStepBytes = 8 * 1024;

function createChunkHits(chunk: LogChunk): ChunkHits {
  const end = chunk.first + chunk.count;
  return { chunk, base: chunk.first, from: end, to: end, members: new Uint32Array(0), size: 0, count: 0 };
}

function withPrependedChunks(all: ChunkHits[], chunks: readonly LogChunk[]): ChunkHits[] {
  const count = all[0] ? chunks.indexOf(all[0].chunk) : 0;
  return count > 0 ? [...chunks.slice(0, count).map(createChunkHits), ...all] : all;
}

function isFullyScanned({ chunk, from, to }: ChunkHits): boolean {
  return from <= chunk.first && to >= chunk.first + chunk.count;
}

function trimDroppedHits(hits: ChunkHits): void {
  const { first } = hits.chunk;
  if (first <= hits.from) return;
  const gone = findMemberIndex(hits, first);
  hits.members = hits.members.slice(gone, hits.size);
  hits.size -= gone;
  hits.count = hits.members.reduce((sum, member) => sum + 1 - (member & 1), 0);
  hits.from = first;
  hits.to = Math.max(hits.to, first);
}

/** Forgets the hits from a line on, and returns how many of them were matches at or after line `since`. */
function forgetHits(hits: ChunkHits, line: number, since: number): number {
  const size = findMemberIndex(hits, line);
  const matches = hits.members.subarray(size, hits.size).filter((member) => (member & 1) === 0);
  hits.size = size;
  hits.count -= matches.length;
  hits.from = Math.min(hits.from, line);
  return matches.filter((member) => member / 2 + hits.base >= since).length;
}

/** Scans new lines first, then older ones, and returns the number of matches at or after line `since`. */
function scanNextStep(hits: ChunkHits, test: CompiledLogFilter, withMarks: boolean, since: number): number {
  const { chunk, from, to } = hits;
  const hasNewLines = to < chunk.first + chunk.count;
  const start = hasNewLines ? findOpenEntriesStart(chunk, to - chunk.first) : findStepStart(chunk, from - chunk.first);
  const end = hasNewLines ? findStepEnd(chunk, to - chunk.first) : from - chunk.first;
  const counted = hasNewLines ? forgetHits(hits, chunk.first + start, since) : 0;
  const offset = chunk.first - hits.base;
  const found: number[] = [];
  scanLines(test, chunk, start, end, (line) => found.push((line + offset) * 2));
  hits.count += found.length;
  const fresh = found.reduce((sum, member) => sum + (member / 2 + hits.base >= since ? 1 : 0), 0);
  const members = withMarks ? withChunkMarks(chunk, start, end, offset, found) : found;
  if (hasNewLines) {
    appendMembers(hits, members);
    hits.to = chunk.first + end;
  } else {
    const all = new Uint32Array(members.length + hits.size);
    all.set(members);
    all.set(hits.members.subarray(0, hits.size), members.length);
    hits.members = all;
    hits.size = all.length;
    hits.from = chunk.first + start;
  }
  return Math.max(0, fresh - counted);
}

/** Returns the index of the first member at or after a line. */
function findMemberIndex({ members, size, base }: ChunkHits, line: number): number {
  const target = (line - base) * 2;
  return binarySearchFirst(0, size, (index) => (members[index] as number) >= target);
}

/** Returns null if the index is out of range. */
function getMemberLine({ members, size, base }: ChunkHits, index: number): number | null {
  return index >= 0 && index < size ? ((members[index] as number) >>> 1) + base : null;
}

function withChunkMarks(
  chunk: LogChunk,
  start: number,
  end: number,
  offset: number,
  found: readonly number[],
): readonly number[] {
  let mark = chunk.levels.indexOf(markLevelCode, start);
  if (mark < 0 || mark >= end) return found;
  const marks: number[] = [];
  for (; mark >= 0 && mark < end; mark = chunk.levels.indexOf(markLevelCode, mark + 1)) {
    marks.push((mark + offset) * 2 + 1);
  }
  return [...found, ...marks].sort((a, b) => a - b);
}

function appendMembers(hits: ChunkHits, members: readonly number[]): void {
  const size = hits.size + members.length;
  if (size > hits.members.length) {
    const grown = new Uint32Array(Math.max(size, hits.members.length * 2));
    grown.set(hits.members.subarray(0, hits.size));
    hits.members = grown;
  }
  hits.members.set(members, hits.size);
  hits.size = size;
}

export function findStepEnd({ starts, count }: LogChunk, start: number): number {
  const limit = (starts[start] as number) + scanStepBytes;
  return binarySearchFirst(start + 1, count, (line) => (starts[line] as number) >= limit);
}

function findStepStart({ starts, count, used }: LogChunk, end: number): number {
  const limit = (end < count ? (starts[end] as number) : used) - scanStepBytes;
  return binarySearchFirst(0, end - 1, (line) => (starts[line] as number) >= limit);
}

/** The matching lines in the part of a ring that has been scanned. */
export interface RingHits extends RingLineSet {
  /** The number of matches, excluding marks. */
  readonly count: number;
  /** The number of lines that were scanned and are still retained, including marks. */
  readonly scanRevision: number;
  /** Adds new lines and forgets dropped ones. Call it after the ring changed, before anything else. */
  sync(): void;
  /** Returns the sort time of the newest unscanned line, or null if there is none. */
  nextTime(): number | null;
  /** Scans some more lines, newest first, and returns how many of the matches are new arrivals. */
  scanMore(): number;
}

/** Lines before line `since` do not count as new. */
export function createRingHits(ring: LogRing, test: CompiledLogFilter, withMarks: boolean, since: number): RingHits {
  const { chunks } = ring;
  /** There is one entry per chunk. */
  let all: ChunkHits[] = [];
  /** All chunks after this index are fully scanned. */
  let newest = -1;
  let count = 0;
  let looked = 0;

  function sync(): void {
    all = withPrependedChunks(all, chunks);
    const gone = chunks.length === 0 ? all.length : all.findIndex(({ chunk }) => chunk === chunks[0]);
    const left = gone < 0 ? all.length : gone;
    if (left > 0) {
      for (const hits of all.slice(0, left)) adjustCounts(hits, -1);
      all = all.slice(left);
    }
    for (const hits of all.filter(({ chunk, from }) => chunk.first > from)) {
      adjustCounts(hits, -1);
      trimDroppedHits(hits);
      adjustCounts(hits, 1);
    }
    for (const chunk of chunks.slice(all.length)) all.push(createChunkHits(chunk));
    newest = all.length - 1;
  }

  function adjustCounts(hits: ChunkHits, sign: 1 | -1): void {
    count += sign * hits.count;
    looked += sign * (hits.to - hits.from);
  }

  function next(): ChunkHits | undefined {
    while (newest >= 0 && isFullyScanned(all[newest] as ChunkHits)) newest--;
    return all[newest];
  }

  return {
    ring,
    get count() {
      return count;
    },
    get scanRevision() {
      return looked;
    },
    sync,
    nextTime: () => {
      const hits = next();
      if (hits === undefined) return null;
      const { chunk, from, to } = hits;
      const line = to < chunk.first + chunk.count ? chunk.count : from - chunk.first;
      return chunk.times[line - 1] as number;
    },
    scanMore: () => {
      const hits = next();
      if (hits === undefined) return 0;
      adjustCounts(hits, -1);
      const fresh = scanNextStep(hits, test, withMarks, since);
      adjustCounts(hits, 1);
      return fresh;
    },
    atOrAfter: (line) => {
      for (let index = Math.max(0, findChunkIndex(chunks, line)); index < all.length; index++) {
        const hits = all[index] as ChunkHits;
        const found = getMemberLine(hits, findMemberIndex(hits, line));
        if (found !== null) return found;
      }
      return null;
    },
    atOrBefore: (line) => {
      for (let index = findChunkIndex(chunks, line); index >= 0; index--) {
        const hits = all[index] as ChunkHits;
        const found = getMemberLine(hits, findMemberIndex(hits, line + 1) - 1);
        if (found !== null) return found;
      }
      return null;
    },
  };
}
