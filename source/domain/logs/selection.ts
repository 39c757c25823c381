import type { LogArchive } from './archive.ts';
import type { CompiledLogFilter } from './filter.ts';
import { createRingHits, type RingHits } from './hits.ts';
import {
  type LogSequence,
  listPositionsAfter,
  listPositionsBefore,
  listPositionsFromTime,
  type RingLineSet,
} from './order.ts';
import type { LogRing } from './ring.ts';

/**
 * The lines that pass a filter. Scanning is incremental: iteration skips unscanned lines, the counts grow as it
 * proceeds, and the next `advance` picks up new lines.
 */
export interface FilteredLogSequence extends LogSequence {
  /** Scans more lines, newest first, for about `budgetMs` by the clock `now`. Returns true if some are left. */
  advance(budgetMs: number, now: () => number): boolean;
  /** The scanned share of the retained lines, from 0 to 1. */
  readonly progress: number;
}

/** With `withMarks`, the sequence includes marks, but never counts them. */
export function createFilteredSequence(
  archive: LogArchive,
  test: CompiledLogFilter,
  options: { readonly withMarks: boolean } = { withMarks: false },
): FilteredLogSequence {
  const starts = new Map<LogRing, number>(archive.rings.map((ring) => [ring, ring.next]));
  const hitsByRing = new Map<LogRing, RingHits>();
  let ringHits: readonly RingHits[] = [];
  let syncedRings: LogArchive['rings'] = [];
  let syncedVersion = -1;
  let arrived = 0;

  function getHits(ring: LogRing): RingHits {
    const own = test.byAddress?.get(ring.source.address) ?? test;
    return hitsByRing.getOrInsertComputed(ring, () =>
      createRingHits(ring, own, options.withMarks, starts.get(ring) ?? 0),
    );
  }

  function syncRings(): readonly RingHits[] {
    if (archive.version === syncedVersion) return ringHits;
    syncedVersion = archive.version;
    if (archive.rings !== syncedRings) {
      syncedRings = archive.rings;
      ringHits = syncedRings.map(getHits);
      const closed = [...hitsByRing.keys()].filter((ring) => !syncedRings.includes(ring));
      for (const ring of closed) hitsByRing.delete(ring);
    }
    for (const ringHit of ringHits) ringHit.sync();
    return ringHits;
  }

  const around = options.withMarks ? test.around : 0;
  const listShown = () => (around ? syncRings().map((hits) => withLinesAround(hits, around)) : syncRings());

  return {
    after: (position, count) => listPositionsAfter(listShown(), position, count),
    before: (position, count) => listPositionsBefore(listShown(), position, count),
    from: (time, count) => listPositionsFromTime(listShown(), time, count),
    get count() {
      return syncRings().reduce((sum, ringHit) => sum + ringHit.count, 0);
    },
    get arrived() {
      return arrived;
    },
    get progress() {
      const retained = syncRings().reduce((sum, { ring }) => sum + ring.next - ring.first, 0);
      return retained === 0 ? 1 : ringHits.reduce((sum, ringHit) => sum + ringHit.scanRevision, 0) / retained;
    },
    advance: (budgetMs, now) => {
      syncRings();
      const end = now() + budgetMs;
      for (let ringHit = findNextRingToScan(ringHits); ringHit !== null; ringHit = findNextRingToScan(ringHits)) {
        arrived += ringHit.scanMore();
        if (now() >= end) return findNextRingToScan(ringHits) !== null;
      }
      return false;
    },
  };
}

/** Returns the ring with the newest unscanned line, or null if everything has been scanned. */
function findNextRingToScan(ringHits: readonly RingHits[]): RingHits | null {
  let newest: RingHits | null = null;
  let newestTime = Number.NEGATIVE_INFINITY;
  for (const ringHit of ringHits) {
    const time = ringHit.nextTime();
    if (time === null || (newest !== null && time < newestTime)) continue;
    newest = ringHit;
    newestTime = time;
  }
  return newest;
}

/** Adds the neighbours of each match and mark in its own log. They are not counted. */
function withLinesAround(hits: RingLineSet, count: number): RingLineSet {
  const { ring } = hits;
  return {
    ring,
    atOrAfter(line) {
      const hit = line < ring.next ? hits.atOrAfter(Math.max(ring.first, line - count)) : null;
      return hit === null ? null : Math.max(line, hit - count, ring.first);
    },
    atOrBefore(line) {
      const hit = line >= ring.first ? hits.atOrBefore(Math.min(ring.next - 1, line + count)) : null;
      return hit === null ? null : Math.min(line, hit + count, ring.next - 1);
    },
  };
}
