import type { LogArchive } from './archive.ts';
import { firstLineFrom, type LogRing } from './ring.ts';

/** The lines of one ring that belong to a sequence. */
export interface Lane {
  readonly ring: LogRing;
  /** The first of them at or after a line; null if none. */
  atOrAfter(line: number): number | null;
  /** The last of them at or before a line; null if none. */
  atOrBefore(line: number): number | null;
}

type LaneOnwards = Pick<Lane, 'ring' | 'atOrAfter'>;

/** The next places after this one (null: from the start), nearest first. */
export function placesAfter(lanes: readonly Lane[], place: LinePlace | null, count: number): readonly LinePlace[] {
  const cuts = place === null ? lanes.map(({ ring }) => ring.first) : cutsAt(lanes, place);
  return walkOn(lanes, place === null ? cuts : stepOver(lanes, cuts, place), count);
}

/** The places before this one (null: from the end), latest first. */
export function placesBefore(lanes: readonly Lane[], place: LinePlace | null, count: number): readonly LinePlace[] {
  const cuts = place === null ? lanes.map(({ ring }) => ring.next) : cutsAt(lanes, place);
  return walk(lanes, cuts, count, backwards);
}

/** The places whose order time is `time` (ms since the epoch) or later, earliest first. */
export function placesFrom(lanes: readonly Lane[], time: number, count: number): readonly LinePlace[] {
  const cuts = lanes.map(({ ring }) => firstLineFrom(ring, time, false));
  return walkOn(lanes, cuts, count);
}

/** The next places, earliest first, where each lane begins at its cut. */
export function walkOn(lanes: readonly LaneOnwards[], cuts: readonly number[], count: number): readonly LinePlace[] {
  return walk(lanes, cuts, count, forwards);
}

interface Direction<L> {
  /** The nearest line of a lane in this direction from a cut. A cut is in front of its line. */
  readonly next: (lane: L, cut: number) => number | null;
  /** The cut after a line. */
  readonly behind: (line: number) => number;
  /** Whether a lane further on comes first. Ties are resolved by lane order. */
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

/** Repeatedly takes the nearest line of all lanes. */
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

/** For each lane, the first line at or after the place. */
function cutsAt(lanes: readonly Lane[], { ring: own, line }: LinePlace): readonly number[] {
  const time = own.time(line);
  const rank = lanes.findIndex(({ ring }) => ring === own);
  return lanes.map(({ ring }, index) =>
    index === rank ? Math.max(line, ring.first) : firstLineFrom(ring, time, index < rank),
  );
}

/** What follows the place: skips the place's own line if it is still kept. */
function stepOver(lanes: readonly Lane[], cuts: readonly number[], place: LinePlace): readonly number[] {
  return cuts.map((cut, index) => (lanes[index]?.ring === place.ring && cut === place.line ? cut + 1 : cut));
}

/** A line of a ring. It keeps its position in the order even after the line is dropped. */
export interface LinePlace {
  readonly ring: LogRing;
  readonly line: number;
}

/**
 * Lines of all rings including marks, merged by order time; ties: ring order, then line number. A place whose line was
 * dropped is right before the first line its ring still has.
 */
export interface LogOrder {
  /**
   * The next places after this one, nearest first; null: from the start. The place need not be in the sequence or still
   * be kept.
   */
  after(place: LinePlace | null, count: number): readonly LinePlace[];
  /** The places before this one, latest first; null: from the end. */
  before(place: LinePlace | null, count: number): readonly LinePlace[];
  /** The places whose order time is `time` (ms since the epoch) or later, earliest first. */
  from(time: number, count: number): readonly LinePlace[];
  /** Known number of kept lines in it, without marks. */
  readonly count: number;
  /** How many lines arrived since it was created, for "12 new". Never decreases. */
  readonly arrived: number;
}

/** All kept lines. */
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
