import type { LogArchive } from './archive.ts';
import { findFirstLineFrom, type LogRing } from './ring.ts';

export interface RingLineSet {
  readonly ring: LogRing;
  /** Returns the first line of the set at or after `line`, or null if there is none. */
  atOrAfter(line: number): number | null;
  /** Returns the last line of the set at or before `line`, or null if there is none. */
  atOrBefore(line: number): number | null;
}

type ForwardLineSet = Pick<RingLineSet, 'ring' | 'atOrAfter'>;

/** The nearest position comes first. A null `position` starts at the beginning. */
export function listPositionsAfter(
  lineSets: readonly RingLineSet[],
  position: LinePosition | null,
  count: number,
): readonly LinePosition[] {
  const cursors = position === null ? lineSets.map(({ ring }) => ring.first) : findCursors(lineSets, position);
  return mergeForwards(lineSets, position === null ? cursors : skipOwnLine(lineSets, cursors, position), count);
}

/** The latest position comes first. A null `position` starts at the end. */
export function listPositionsBefore(
  lineSets: readonly RingLineSet[],
  position: LinePosition | null,
  count: number,
): readonly LinePosition[] {
  const cursors = position === null ? lineSets.map(({ ring }) => ring.next) : findCursors(lineSets, position);
  return mergeByTime(lineSets, cursors, count, backwardDirection);
}

/** Returns the positions at or after `time` (epoch milliseconds), earliest first. */
export function listPositionsFromTime(
  lineSets: readonly RingLineSet[],
  time: number,
  count: number,
): readonly LinePosition[] {
  const cursors = lineSets.map(({ ring }) => findFirstLineFrom(ring, time, false));
  return mergeForwards(lineSets, cursors, count);
}

/** Returns the next positions, earliest first, starting each line set at its cursor. */
export function mergeForwards(
  lineSets: readonly ForwardLineSet[],
  cursors: readonly number[],
  count: number,
): readonly LinePosition[] {
  return mergeByTime(lineSets, cursors, count, forwardDirection);
}

interface MergeDirection<L> {
  /** Returns the set's nearest line from a cursor in this direction. A cursor sits just before its line. */
  readonly next: (lineSet: L, cursor: number) => number | null;
  /** Returns the cursor just past a line in this direction. */
  readonly behind: (line: number) => number;
  /** Whether a line from a later set precedes the best line so far. On equal times, the order of the sets decides. */
  readonly isFirst: (time: number, than: number) => boolean;
}

const forwardDirection: MergeDirection<ForwardLineSet> = {
  next: (lineSet, cursor) => lineSet.atOrAfter(cursor),
  behind: (line) => line + 1,
  isFirst: (time, than) => time < than,
};

const backwardDirection: MergeDirection<RingLineSet> = {
  next: (lineSet, cursor) => lineSet.atOrBefore(cursor - 1),
  behind: (line) => line,
  isFirst: (time, than) => time >= than,
};

/** Repeatedly takes the nearest line of all the sets. */
function mergeByTime<L extends ForwardLineSet>(
  lineSets: readonly L[],
  cursors: readonly number[],
  count: number,
  { next, behind, isFirst }: MergeDirection<L>,
): readonly LinePosition[] {
  const lines = lineSets.map((lineSet, index) => next(lineSet, cursors[index] as number));
  const times = Float64Array.from(lineSets, ({ ring }, index) => ring.time(lines[index] ?? 0));
  const positions: LinePosition[] = [];
  while (positions.length < count) {
    let nearest = -1;
    for (let index = 0; index < lineSets.length; index++) {
      if (lines[index] === null) continue;
      if (nearest < 0 || isFirst(times[index] as number, times[nearest] as number)) nearest = index;
    }
    const lineSet = lineSets[nearest];
    if (lineSet === undefined) break;
    const line = lines[nearest] as number;
    positions.push({ ring: lineSet.ring, line });
    const further = next(lineSet, behind(line));
    lines[nearest] = further;
    if (further !== null) times[nearest] = lineSet.ring.time(further);
  }
  return positions;
}

/** Returns the first line at or after the position for each set. */
function findCursors(lineSets: readonly RingLineSet[], { ring: own, line }: LinePosition): readonly number[] {
  const time = own.time(line);
  const rank = lineSets.findIndex(({ ring }) => ring === own);
  return lineSets.map(({ ring }, index) =>
    index === rank ? Math.max(line, ring.first) : findFirstLineFrom(ring, time, index < rank),
  );
}

/** Moves the cursor past the position's own line, if that line is still retained. */
function skipOwnLine(
  lineSets: readonly RingLineSet[],
  cursors: readonly number[],
  position: LinePosition,
): readonly number[] {
  return cursors.map((cursor, index) =>
    lineSets[index]?.ring === position.ring && cursor === position.line ? cursor + 1 : cursor,
  );
}

/** A line of a ring. It keeps its position in the order even after the line is dropped. */
export interface LinePosition {
  readonly ring: LogRing;
  readonly line: number;
}

/**
 * The lines and marks of all rings, merged by sort time, then ring order, then line number. The position of a dropped
 * line is just before the first line that its ring still has.
 */
export interface LogSequence {
  /**
   * Returns the next positions, nearest first, or those from the start for null. The given position need not be in the
   * sequence or still be retained.
   */
  after(position: LinePosition | null, count: number): readonly LinePosition[];
  /** Returns the previous positions, latest first, or those from the end for null. */
  before(position: LinePosition | null, count: number): readonly LinePosition[];
  /** Returns the positions at or after `time` (epoch milliseconds), earliest first. */
  from(time: number, count: number): readonly LinePosition[];
  /** The known number of retained lines in the sequence, excluding marks. */
  readonly count: number;
  /** The number of lines that arrived since the sequence was created, shown as e.g. "12 new". It never decreases. */
  readonly arrived: number;
}

export function createFullSequence(archive: LogArchive): LogSequence {
  const before = archive.arrived;
  const lineSets = (): readonly RingLineSet[] => archive.rings.map(toFullLineSet);
  return {
    after: (position, count) => listPositionsAfter(lineSets(), position, count),
    before: (position, count) => listPositionsBefore(lineSets(), position, count),
    from: (time, count) => listPositionsFromTime(lineSets(), time, count),
    get count() {
      return archive.rings.reduce((sum, ring) => sum + ring.count, 0);
    },
    get arrived() {
      return archive.arrived - before;
    },
  };
}

function toFullLineSet(ring: LogRing): RingLineSet {
  return {
    ring,
    atOrAfter: (line) => (line < ring.next && ring.first < ring.next ? Math.max(line, ring.first) : null),
    atOrBefore: (line) => (line >= ring.first && ring.first < ring.next ? Math.min(line, ring.next - 1) : null),
  };
}
