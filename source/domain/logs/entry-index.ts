import type { LogChunk } from './chunk.ts';
import { type LinePlacement, maxLinesBetween } from './entry-grouper.ts';
import { noLevel } from './level.ts';

// Finds entries in a chunk. All line numbers are relative to the chunk. Lines of a container's other stream may stand
// between those of an entry.

/** The result is negative if the chunk does not have the entry's first line. */
export const getEntryHead = ({ places }: LogChunk, line: number): number => line + 1 - (places[line] || 1);

export function listChunkEntry(chunk: LogChunk, line: number): readonly number[] {
  if (chunk.places[line] === 0) return [line];
  const head = getEntryHead(chunk, line);
  const lines: number[] = [];
  let last = line;
  for (let other = Math.max(0, head); other < chunk.count && other <= last + maxLinesBetween; other++) {
    if (getEntryHead(chunk, other) !== head) continue;
    lines.push(other);
    last = Math.max(last, other);
  }
  return lines;
}

/** Returns the first line of the entries that go on at `line` or later. A filter may judge them differently now. */
export function findOpenEntriesStart(chunk: LogChunk, line: number): number {
  let start = line;
  const end = Math.min(chunk.count, line + maxLinesBetween);
  for (let later = line; later < end; later++) start = Math.min(start, getEntryHead(chunk, later));
  return Math.max(0, start);
}

/** Adds the chunk's last line to its entry. An entry's lines share their sort time, so that merging keeps them together. */
export function joinLastLine(chunk: LogChunk, { head, adopted, level }: LinePlacement): void {
  const { first, places, times, levels } = chunk;
  const last = chunk.count - 1;
  // Prepended lines may have given the entry an earlier beginning.
  const start = getEntryHead(chunk, head - first);
  for (const line of [start, ...adopted.map((number) => number - first), last]) {
    if (line < 0) continue;
    places[line] = line - start + 1;
    if (line === start) continue;
    levels[line] = level;
    if (line > 0) times[line] = times[line - 1] as number;
  }
  if (levels[start] !== level) for (const line of listChunkEntry(chunk, last)) levels[line] = level;
}

/** Returns where the chunk's last entry starts if a trace may still be added to it, or else the chunk's end. */
export function findGrowingEntryStart(chunk: LogChunk): number {
  const { count, levels, places } = chunk;
  for (let line = count - 1; line >= Math.max(0, count - maxLinesBetween); line--) {
    const level = levels[line] as number;
    if (places[line] !== 0 || (level >= 3 && level <= 5)) return findOpenEntriesStart(chunk, line);
    if (level !== noLevel) break;
  }
  return count;
}
