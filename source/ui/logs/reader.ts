import { findMatchRanges } from '../../domain/logs/filter.ts';
import { createFullSequence, type LogLinePosition, type LogSequence } from '../../domain/logs/order.ts';
import type { FilteredLogSequence } from '../../domain/logs/selection.ts';
import {
  type LineCountsAtPause,
  type LogPage,
  type LogPause,
  type LogReader,
  type LogView,
  type SearchHit,
  samePlace,
  type WindowSize,
} from '../core/log-view.ts';
import { createLooker, hasFilter, type LookerOptions, parseSearchPattern } from './looker.ts';
import { createFollowWindow, fillDown, findTopLine, followCursor, isWholeIn, nearest } from './window.ts';

/** Beyond this number, new lines are not checked one by one. */
const maxCountedLines = 1000;

/** Moving up by at least this many lines always goes to the first line. */
const toTheFirst = 100_000;

function countUnseenLines(order: LogSequence, arrived: number, last: LogLinePosition | undefined): number {
  if (!last || arrived === 0 || arrived > maxCountedLines) return arrived;
  return Math.min(arrived, order.after(last, arrived).filter(({ ring, line }) => !ring.mark(line)).length);
}

const toScanProgress = (selection: FilteredLogSequence | null): SearchHit | null =>
  selection && { count: selection.count, progress: selection.progress };

/** Returns undefined if the steps go past the last line. Steps up stop at the first line. */
function stepped(order: LogSequence, from: LogLinePosition, steps: number): LogLinePosition | undefined {
  if (steps > 0) return order.after(from, steps)[steps - 1];
  const [first] = order.after(null, 1);
  return (-steps >= toTheFirst ? first : order.before(from, -steps).at(-1)) ?? from;
}

interface PausedViewport {
  readonly top: LogLinePosition;
  readonly cursor: LogLinePosition;
  readonly places: readonly LogLinePosition[];
}

/**
 * Computes what a paused log shows, or null if it has no lines. If a filter, new row heights or a resize moved the
 * cursor off the screen, it is centred again. If they left free space, earlier lines fill it.
 */
function resolvePausedViewport(
  order: LogSequence,
  pause: LogPause,
  { rows, heightOf }: WindowSize,
  isSameOrder: boolean,
): PausedViewport | null {
  const cursor = nearest(order, pause.cursor);
  if (!cursor) return null;
  const at = (place: LogLinePosition | null) => {
    const { places, isFull } = fillDown(order, place, rows, heightOf);
    return { top: places[0] ?? cursor, cursor, places, isFull };
  };
  const before = at(pause.top);
  const hasRoom = !before.isFull && !isSameOrder;
  if (!hasRoom) {
    if (isWholeIn(before.places, cursor, rows, heightOf)) return before;
    const middle = at(findTopLine(order, cursor, Math.ceil(rows / 2), heightOf));
    if (middle.isFull) return middle;
  }
  return at(findTopLine(order, null, rows, heightOf));
}

/** Each order gets a number, because storing the order itself would keep dropped lines in memory. */
function numbering(): (order: LogSequence) => number {
  const numbers = new WeakMap<LogSequence, number>();
  let last = 0;
  return (order) => {
    const number = numbers.get(order) ?? ++last;
    numbers.set(order, number);
    return number;
  };
}

export function createLogReader(options: LookerOptions): LogReader {
  const { archive } = options;
  const everything = createFullSequence(archive);
  const looker = createLooker(options);
  const followed = createFollowWindow(archive);

  /** This only covers the lines scanned so far. */
  const passing = (view: LogView): LogSequence => looker.passed(view) ?? everything;

  const getOrderId = numbering();

  const getViewport = (order: LogSequence, pause: LogPause, size: WindowSize): PausedViewport | null =>
    resolvePausedViewport(order, pause, size, getOrderId(order) === pause.seen.order);

  /** Counts the lines since the pause. A filter that was set later only counts from then on. */
  function arrivedSince(order: LogSequence, seen: LineCountsAtPause): number {
    const all = archive.arrived - seen.all;
    if (order === everything) return all;
    return Math.min(all, order.arrived - (getOrderId(order) === seen.order ? seen.passed : 0));
  }

  function page(view: LogView, size: WindowSize): LogPage {
    looker.look(view);
    const order = passing(view);
    const { pause } = view;
    if (!pause) return { places: followed.places(order, size), cursor: null, unseen: 0 };
    followed.leave();
    const { places, cursor } = getViewport(order, pause, size) ?? { places: [], cursor: null };
    const arrived = arrivedSince(order, pause.seen);
    return { places, cursor, unseen: countUnseenLines(order, arrived, places.at(-1)) };
  }

  function topNow({ pause }: LogView, order: LogSequence, size: WindowSize): LogLinePosition | undefined {
    return pause ? getViewport(order, pause, size)?.top : followed.places(order, size)[0];
  }

  function getLineCounts({ pause }: LogView, order: LogSequence): LineCountsAtPause {
    return pause?.seen ?? { all: archive.arrived, passed: order.arrived, order: getOrderId(order) };
  }

  function pausedWith(view: LogView, size: WindowSize, cursor: LogLinePosition, isUpwards: boolean): LogPause {
    const order = passing(view);
    const top = topNow(view, order, size) ?? cursor;
    return { ...followCursor(order, { top, cursor }, size, isUpwards), seen: getLineCounts(view, order) };
  }

  function moved(view: LogView, size: WindowSize, steps: number): LogPause | null {
    looker.look(view);
    const order = passing(view);
    // There is nothing below the newest lines.
    if (!view.pause && steps > 0) return null;
    const from = view.pause ? nearest(order, view.pause.cursor) : (order.before(null, 1)[0] ?? null);
    const cursor = from && stepped(order, from, steps);
    return cursor ? pausedWith(view, size, cursor, steps < 0) : null;
  }

  function pausedAt(view: LogView, size: WindowSize, place: LogLinePosition): LogPause | null {
    looker.look(view);
    const order = passing(view);
    const cursor = nearest(order, place);
    if (!cursor) return null;
    const top = topNow(view, order, size) ?? cursor;
    const { places } = fillDown(order, top, size.rows, size.heightOf);
    if (places.some((one) => samePlace(one, cursor))) return pausedWith(view, size, cursor, false);
    // Centre the line the user jumped to, to show what happened around it.
    const middle = findTopLine(order, cursor, Math.ceil(size.rows / 2), size.heightOf) ?? cursor;
    return { top: middle, cursor, seen: getLineCounts(view, order) };
  }

  return {
    archive,
    everything,
    lines: passing,
    async allLines(view) {
      await looker.finish(view);
      return passing(view);
    },
    page,
    cursor(view) {
      if (!view.pause) return null;
      looker.look(view);
      return nearest(passing(view), view.pause.cursor);
    },
    moved,
    atEnd(view, size) {
      const [last] = passing(view).before(null, 1);
      return last ? pausedWith(view, size, last, false) : null;
    },
    pausedAt,
    nextHit(view, from, direction) {
      looker.look(view);
      const selection = looker.hits(view);
      if (!selection) return null;
      return (direction === 1 ? selection.after(from, 1) : selection.before(from, 1))[0] ?? null;
    },
    hits: (view) => toScanProgress(looker.hits(view)),
    passed: (view) => (hasFilter(view) ? toScanProgress(looker.passed(view)) : null),
    hidesRequests: looker.hidesRequests,
    hitsIn(view, text) {
      const pattern = parseSearchPattern(view.search);
      return pattern ? findMatchRanges(pattern, text) : [];
    },
    lineAt: (view, time) => passing(view).from(time, 1)[0] ?? null,
    stop: looker.stop,
  };
}
