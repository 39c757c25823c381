import type { LogArchive } from './archive.ts';
import type { LineTest } from './filter.ts';
import { createRingHits, type RingHits } from './hits.ts';
import { type LogOrder, placesAfter, placesBefore, placesFrom } from './order.ts';
import type { LogRing } from './ring.ts';

/**
 * The lines that pass a filter. Scanning is incremental: iteration skips unscanned lines, the counts grow as it
 * proceeds, and the next `advance` picks up new lines.
 */
export interface Selection extends LogOrder {
  /** Scans more lines, newest first, for about `budgetMs` by the clock `now`. Returns true if some are left. */
  advance(budgetMs: number, now: () => number): boolean;
  /** The scanned share of the retained lines, from 0 to 1. */
  readonly progress: number;
}

/** With `withMarks`, the sequence includes marks, but never counts them. */
export function select(
  archive: LogArchive,
  test: LineTest,
  options: { readonly withMarks: boolean } = { withMarks: false },
): Selection {
  const starts = new Map<LogRing, number>(archive.rings.map((ring) => [ring, ring.next]));
  const known = new Map<LogRing, RingHits>();
  let lanes: readonly RingHits[] = [];
  let syncedRings: LogArchive['rings'] = [];
  let syncedVersion = -1;
  let arrived = 0;

  function getHits(ring: LogRing): RingHits {
    const hits = known.get(ring) ?? createRingHits(ring, test, options.withMarks, starts.get(ring) ?? 0);
    known.set(ring, hits);
    return hits;
  }

  function synced(): readonly RingHits[] {
    if (archive.version === syncedVersion) return lanes;
    syncedVersion = archive.version;
    if (archive.rings !== syncedRings) {
      syncedRings = archive.rings;
      lanes = syncedRings.map(getHits);
      const closed = [...known.keys()].filter((ring) => !syncedRings.includes(ring));
      for (const ring of closed) known.delete(ring);
    }
    for (const lane of lanes) lane.sync();
    return lanes;
  }

  return {
    after: (place, count) => placesAfter(synced(), place, count),
    before: (place, count) => placesBefore(synced(), place, count),
    from: (time, count) => placesFrom(synced(), time, count),
    get count() {
      return synced().reduce((sum, lane) => sum + lane.count, 0);
    },
    get arrived() {
      return arrived;
    },
    get progress() {
      const kept = synced().reduce((sum, { ring }) => sum + ring.next - ring.first, 0);
      return kept === 0 ? 1 : lanes.reduce((sum, lane) => sum + lane.scanRevision, 0) / kept;
    },
    advance: (budgetMs, now) => {
      synced();
      const end = now() + budgetMs;
      for (let lane = findNextRingToScan(lanes); lane !== null; lane = findNextRingToScan(lanes)) {
        arrived += lane.scanMore();
        if (now() >= end) return findNextRingToScan(lanes) !== null;
      }
      return false;
    },
  };
}

/** Returns the ring with the newest unscanned line, or null if everything has been scanned. */
function findNextRingToScan(lanes: readonly RingHits[]): RingHits | null {
  let newest: RingHits | null = null;
  let newestTime = Number.NEGATIVE_INFINITY;
  for (const lane of lanes) {
    const time = lane.nextTime();
    if (time === null || (newest !== null && time < newestTime)) continue;
    newest = lane;
    newestTime = time;
  }
  return newest;
}
