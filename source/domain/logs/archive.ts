import type { StoredLineLevel } from './chunk.ts';
import { type LineShape, maxEntryLines } from './entry-grouper.ts';
import { parseArchiveEntry } from './line.ts';
import { createLogRing, type LogMark, type LogRing, type MutableLogRing } from './ring.ts';
import { getLogSourceKey, type LogSource } from './source.ts';
import { groupEntries } from './text-entries.ts';

interface PrependOptions {
  /** The ring's lines and marks before this line give way. They do not count as dropped. */
  readonly replacesBefore?: number | undefined;
  /** This is put after the new lines. */
  readonly mark?: LogMark | undefined;
}

/** Holds all retained logs under one shared memory limit. */
export interface LogArchive {
  /** The version increases with every change to the archive. */
  readonly version: number;
  /** The number of lines ever appended to all rings, excluding marks. */
  readonly arrived: number;
  readonly freeBytes: number;
  /** The rings are in the order in which they were opened. Prepending lines makes this a new array. */
  readonly rings: readonly LogRing[];
  ring(source: LogSource): LogRing | null;
  /** Returns the existing ring or creates one. */
  open(source: LogSource): LogRing;
  close(source: LogSource): void;
  /**
   * Adds `bytes[from, to)`, one line of UTF-8 without control characters or line feed. A closed ring ignores it.
   * @param at - the sort time in epoch ms, which is raised so that it never decreases. If it is null or over a day
   * after `arrivedAt`, the previous line's time is used, or else `arrivedAt`.
   * @param shape - decides the line's entry, whose level and time it takes. Without it, the line stands alone.
   */
  append(
    ring: LogRing,
    bytes: Uint8Array,
    from: number,
    to: number,
    at: number | null,
    level: StoredLineLevel,
    arrivedAt: number,
    shape?: LineShape,
  ): void;
  /** Adds decoded lines before the ring's first, unless it has dropped any. They do not count as arrived. */
  prepend(ring: LogRing, texts: readonly string[], now: number, options?: PrependOptions): void;
  /** Frees the chunks that end before this line, except the newest. */
  dropBefore(ring: LogRing, line: number): void;
  /** The mark gets the sort time of the previous line. */
  mark(ring: LogRing, mark: LogMark): void;
  /** Replaces a mark that is still retained, e.g. if a gap turns out to be a reboot. */
  replaceMark(ring: LogRing, line: number, mark: LogMark): void;
}

const maxChunkBytes = 256 * 1024;
/** Chunks are dropped whole, so each must be a small share of the memory. Its line index can double its size. */
const minChunkCount = 64;

function buildRing(source: LogSource, chunkBytes: number, texts: readonly string[], now: number): MutableLogRing {
  const ring = createLogRing(source, chunkBytes);
  const encoder = new TextEncoder();
  for (const text of texts) {
    const bytes = encoder.encode(text);
    const { time, level, shape } = parseArchiveEntry(source, text, now);
    ring.append(bytes, 0, bytes.length, time, level, now, shape);
  }
  return ring;
}

/** A tail may have begun inside a trace. Returns the lines from `start` on that continue an earlier entry. */
function listRestOfLastEntry(earlier: readonly string[], ring: LogRing, start: number, now: number): readonly string[] {
  const before = earlier.slice(-maxEntryLines);
  const after: string[] = [];
  const end = Math.min(ring.next, start + maxEntryLines);
  for (let line = start; line < end && !ring.mark(line); line++) after.push(ring.text(line));
  const counts = groupEntries([...before, ...after], now)
    .filter(({ lines: [head = 0] }) => head < before.length)
    .map(({ lines }) => Math.max(...lines) + 1 - before.length);
  return after.slice(0, Math.max(0, ...counts));
}

/** `memoryBytes` is the limit for all lines together. */
export function createLogArchive(memoryBytes: number): LogArchive {
  const chunkBytes = Math.min(maxChunkBytes, Math.ceil(memoryBytes / minChunkCount));
  const owned = new Map<LogRing, MutableLogRing>();
  const byKey = new Map<string, MutableLogRing>();
  let rings: readonly MutableLogRing[] = [];
  let total = 0;
  let version = 0;
  let arrived = 0;

  function updateRing(ring: LogRing, act: (own: MutableLogRing) => void): void {
    const own = owned.get(ring);
    if (own === undefined) return;
    const before = own.bytes;
    act(own);
    total += own.bytes - before;
    version++;
  }

  function enforceMemoryLimit(): void {
    while (total > memoryBytes) {
      // Drop from the largest ring, so that a flooding log never pushes out the lines of a quiet one.
      const largest = rings.reduce((max, ring) => (ring.bytes > max.bytes ? ring : max));
      updateRing(largest, (own) => own.dropOldest());
    }
  }

  return {
    get version() {
      return version;
    },
    get arrived() {
      return arrived;
    },
    get freeBytes() {
      return memoryBytes - total;
    },
    get rings() {
      return rings;
    },
    ring: (source) => byKey.get(getLogSourceKey(source)) ?? null,
    open: (source) => {
      const known = byKey.get(getLogSourceKey(source));
      if (known !== undefined) return known;
      const ring = createLogRing(source, chunkBytes);
      owned.set(ring, ring);
      byKey.set(getLogSourceKey(source), ring);
      rings = [...rings, ring];
      version++;
      return ring;
    },
    close: (source) => {
      const ring = byKey.get(getLogSourceKey(source));
      if (ring === undefined) return;
      updateRing(ring, (own) => own.clear());
      owned.delete(ring);
      byKey.delete(getLogSourceKey(source));
      rings = rings.filter((other) => other !== ring);
    },
    append: (ring, bytes, from, to, at, level, arrivedAt, shape) => {
      const own = owned.get(ring);
      if (own === undefined) return;
      const before = own.bytes;
      own.append(bytes, from, to, at, level, arrivedAt, shape);
      total += own.bytes - before;
      version++;
      arrived++;
      if (total > memoryBytes) enforceMemoryLimit();
    },
    dropBefore: (ring, line) =>
      updateRing(ring, (target) => {
        while (target.chunks[1] && target.chunks[1].first <= line) target.dropOldest();
      }),
    prepend: (ring, texts, now, { replacesBefore = ring.first, mark } = {}) => {
      // Dropped lines would leave a gap.
      if ((texts.length === 0 && !mark) || ring.dropped > 0) return;
      const start = Math.min(Math.max(replacesBefore, ring.first), ring.next);
      const rest = mark ? [] : listRestOfLastEntry(texts, ring, start, now);
      const earlier = buildRing(ring.source, chunkBytes, [...texts, ...rest], now);
      if (mark) earlier.appendMark(mark);
      updateRing(ring, (target) => target.prepend(earlier, start + rest.length));
      rings = [...rings];
      enforceMemoryLimit();
    },
    mark: (ring, mark) => {
      updateRing(ring, (own) => own.appendMark(mark));
      enforceMemoryLimit();
    },
    replaceMark: (ring, line, mark) => updateRing(ring, (own) => own.replaceMark(line, mark)),
  };
}
