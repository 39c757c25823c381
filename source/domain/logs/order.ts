import type { LogArchive } from './archive.ts';
import { firstLineFrom, type LogRing } from './ring.ts';

/** The lines of one ring that belong to a sequence. */
export interface Lane {
  readonly ring: LogRing;
  /** Returns the first line of the set at or after `line`, or null if there is none. */
  atOrAfter(line: number): number | null;
  /** Returns the last line of the set at or before `line`, or null if there is none. */
  atOrBefore(line: number): number | null;
}

type LaneOnwards = Pick<Lane, 'ring' | 'atOrAfter'>;

/** The nearest position comes first. A null `position` starts at the beginning. */
export function placesAfter(lanes: readonly Lane[], place: LinePlace | null, count: number): readonly LinePlace[] {
  const cuts = place === null ? lanes.map(({ ring }) => ring.first) : cutsAt(lanes, place);
  return walkOn(lanes, place === null ? cuts : stepOver(lanes, cuts, place), count);
}

/** The latest position comes first. A null `position` starts at the end. */
export function placesBefore(lanes: readonly Lane[], place: LinePlace | null, count: number): readonly LinePlace[] {
  const cuts = place === null ? lanes.map(({ ring }) => ring.next) : cutsAt(lanes, place);
  return walk(lanes, cuts, count, backwards);
}

/** Returns the positions at or after `time` (epoch milliseconds), earliest first. */
export function placesFrom(lanes: readonly Lane[], time: number, count: number): readonly LinePlace[] {
  const cuts = lanes.map(({ ring }) => firstLineFrom(ring, time, false));
  return walkOn(lanes, cuts, count);
}

/** Returns the next positions, earliest first, starting each line set at its cursor. */
export function walkOn(lanes: readonly LaneOnwards[], cuts: readonly number[], count: number): readonly LinePlace[] {
  return walk(lanes, cuts, count, forwards);
}

interface Direction<L> {
  /** Returns the set's nearest line from a cursor in this direction. A cursor sits just before its line. */
  readonly next: (lane: L, cut: number) => number | null;
  /** Returns the cursor just past a line in this direction. */
  readonly behind: (line: number) => number;
  /** Whether a line from a later set goes first. Ties are resolved by the order of the sets. */
  readonly isFirst: (time: number, than: number) => boolean;
}

const forwards: Direction<LaneOnwards> = {
  next: (lane, cut) => lane.atOrAfter(cut),
  behind: (line) => line + 1,
  isFirst: (time, than) => time < than,
};

const backwards: Direction<Lane> = {
  next: (lane, cut) => lane.atOrBefore(cut - 1),
  behind: (line) => line,
  isFirst: (time, than) => time >= than,
};

/** Repeatedly takes the nearest line of all the sets. */
function walk<L extends LaneOnwards>(
  lanes: readonly L[],
  cuts: readonly number[],
  count: number,
  { next, behind, isFirst }: Direction<L>,
): readonly LinePlace[] {
  const lines = lanes.map((lane, index) => next(lane, cuts[index] as number));
  const times = Float64Array.from(lanes, ({ ring }, index) => ring.time(lines[index] ?? 0));
  const places: LinePlace[] = [];
  while (places.length < count) {
    let nearest = -1;
    for (let index = 0; index < lanes.length; index++) {
      if (lines[index] === null) continue;
      if (nearest < 0 || isFirst(times[index] as number, times[nearest] as number)) nearest = index;
    }
    const lane = lanes[nearest];
    if (lane === undefined) break;
    const line = lines[nearest] as number;
    places.push({ ring: lane.ring, line });
    const further = next(lane, behind(line));
    lines[nearest] = further;
    if (further !== null) times[nearest] = lane.ring.time(further);
  }
  return places;
}

/** Returns the first line at or after the position for each set. */
function cutsAt(lanes: readonly Lane[], { ring: own, line }: LinePlace): readonly number[] {
  const time = own.time(line);
  const rank = lanes.findIndex(({ ring }) => ring === own);
  return lanes.map(({ ring }, index) =>
    index === rank ? Math.max(line, ring.first) : firstLineFrom(ring, time, index < rank),
  );
}

/** Moves the cursor past the position's own line, if that line is still retained. */
function stepOver(lanes: readonly Lane[], cuts: readonly number[], place: LinePlace): readonly number[] {
  return cuts.map((cut, index) => (lanes[index]?.ring === place.ring && cut === place.line ? cut + 1 : cut));
}

/** A line of a ring. It keeps its position in the order even after the line is dropped. */
export interface LinePlace {
  readonly ring: LogRing;
  readonly line: number;
}

/**
 * The lines and marks of all rings, merged by sort time, then ring order, then line number. The position of a dropped
 * line is just before the first line that its ring still has.
 */
export interface LogOrder {
  /**
   * Returns the next positions, nearest first, or those from the start for null. The given position need not be in the
   * sequence or still be retained.
   */
  after(place: LinePlace | null, count: number): readonly LinePlace[];
  /** Returns the previous positions, latest first, or those from the end for null. */
  before(place: LinePlace | null, count: number): readonly LinePlace[];
  /** Returns the positions at or after `time` (epoch milliseconds), earliest first. */
  from(time: number, count: number): readonly LinePlace[];
  /** The known number of retained lines in the sequence, excluding marks. */
  readonly count: number;
  /** The number of lines that arrived since the sequence was created, for "12 new". It never decreases. */
  readonly arrived: number;
}

export function allLines(archive: LogArchive): LogOrder {
  const before = archive.arrived;
  const lanes = (): readonly Lane[] => archive.rings.map(wholeLane);
  return {
    after: (place, count) => placesAfter(lanes(), place, count),
    before: (place, count) => placesBefore(lanes(), place, count),
    from: (time, count) => placesFrom(lanes(), time, count),
    get count() {
      return archive.rings.reduce((sum, ring) => sum + ring.count, 0);
    },
    get arrived() {
      return archive.arrived - before;
    },
  };
}

function wholeLane(ring: LogRing): Lane {
  return {
    ring,
    atOrAfter: (line) => (line < ring.next && ring.first < ring.next ? Math.max(line, ring.first) : null),
    atOrBefore: (line) => (line >= ring.first && ring.first < ring.next ? Math.min(line, ring.next - 1) : null),
  };
}
