import type { LogArchive } from '../../domain/logs/archive.ts';
import type { LogLinePosition, LogSequence } from '../../domain/logs/order.ts';
import { type LogReader, type LogView, samePlace } from '../core/log-view.ts';

/** Orders lines by time, then by the order of their logs, then by line number. */
function comparePlaces({ rings }: LogArchive, a: LogLinePosition, b: LogLinePosition): number {
  if (a.ring === b.ring) return a.line - b.line;
  const byTime = a.ring.time(a.line) - b.ring.time(b.line);
  return byTime === 0 ? rings.indexOf(a.ring) - rings.indexOf(b.ring) : byTime;
}

/** The earlier line comes first. */
export type RangeEnds = readonly [LogLinePosition, LogLinePosition];

/** Returns null if there is no selection. */
export function rangeEnds({ archive, cursor }: LogReader, view: LogView): RangeEnds | null {
  const { selectionStart: rangeFrom } = view;
  const to = rangeFrom && cursor(view);
  if (!to) return null;
  return comparePlaces(archive, rangeFrom, to) <= 0 ? [rangeFrom, to] : [to, rangeFrom];
}

export function isBetween(archive: LogArchive, ends: RangeEnds, place: LogLinePosition): boolean {
  return comparePlaces(archive, ends[0], place) <= 0 && comparePlaces(archive, place, ends[1]) <= 0;
}

const step = 1000;

/** Lines are fetched in batches, because there may be a million. Iteration starts after `after`, if given. */
export function* linePlacesIn(order: LogSequence, after: LogLinePosition | null = null): Generator<LogLinePosition> {
  let last = after;
  for (;;) {
    const places: readonly LogLinePosition[] = order.after(last, step);
    yield* places;
    last = places.at(-1) ?? null;
    if (places.length < step) return;
  }
}

/** Yields the lines to copy or save: the selection, or else the marked lines, or else the cursor's line. */
export function* takenPlaces(reader: LogReader, view: LogView): Generator<LogLinePosition> {
  const { archive, lines, cursor } = reader;
  const ends = rangeEnds(reader, view);
  if (ends) {
    const order = lines(view);
    for (const place of linePlacesIn(order, order.before(ends[0], 1)[0])) {
      if (comparePlaces(archive, place, ends[1]) > 0) return;
      yield place;
    }
    return;
  }
  const marks = keptMarks(archive, view);
  const under = cursor(view);
  yield* marks.length === 0 && under ? [under] : marks;
}

/** Returns the marked lines that the archive still holds, in order. */
export function keptMarks(archive: LogArchive, { marks }: LogView): readonly LogLinePosition[] {
  return marks
    .filter(({ ring, line }) => archive.rings.includes(ring) && line >= ring.first)
    .toSorted((a, b) => comparePlaces(archive, a, b));
}

/** Returns the first mark after the cursor, wrapping around, or null if there are no marks. */
export function nextMark({ archive, cursor: getCursor }: LogReader, view: LogView): LogLinePosition | null {
  const sorted = keptMarks(archive, view);
  const cursor = getCursor(view);
  const next = cursor && sorted.find((mark) => comparePlaces(archive, cursor, mark) < 0);
  return next ?? sorted[0] ?? null;
}

export function toggled(marks: readonly LogLinePosition[], place: LogLinePosition): readonly LogLinePosition[] {
  const others = marks.filter((mark) => !samePlace(mark, place));
  return others.length === marks.length ? [...marks, place] : others;
}
