import { findMatchRanges } from '../../domain/logs/filter.ts';
import { createFullSequence, type LinePosition, type LogSequence } from '../../domain/logs/order.ts';
import type { FilteredLogSequence } from '../../domain/logs/selection.ts';
import {
  isSameLinePosition,
  type LineCountsAtPause,
  type LogReader,
  type LogView,
  type LogWindowSize,
  type PausedLogPosition,
  type ScanProgress,
  type VisibleLogPage,
} from '../core/log-view.ts';
import { createLogScanner, hasLogFilter, type LogScannerOptions, parseSearchPattern } from './scanner.ts';
import {
  createFollowWindow,
  fillWindowFromTop,
  findNearestLine,
  findTopLine,
  isLineFullyVisible,
  scrollToCursor,
} from './window.ts';

/** If more lines than this have arrived, all of them count as unseen, without being checked one by one. */
const maxCountedLines = 1000;

/** Moving up by at least this many lines always goes to the first line. */
const jumpToStartThreshold = 100_000;

function countUnseenLines(order: LogSequence, arrived: number, last: LinePosition | undefined): number {
  if (!last || arrived === 0 || arrived > maxCountedLines) return arrived;
  return Math.min(arrived, order.after(last, arrived).filter(({ ring, line }) => !ring.mark(line)).length);
}

const toScanProgress = (selection: FilteredLogSequence | null): ScanProgress | null =>
  selection && { count: selection.count, progress: selection.progress };

/** Moves by `steps` lines. Moving up stops at the first line, and moving past the last line returns undefined. */
function stepFromLine(order: LogSequence, from: LinePosition, steps: number): LinePosition | undefined {
  if (steps > 0) return order.after(from, steps)[steps - 1];
  const [first] = order.after(null, 1);
  return (-steps >= jumpToStartThreshold ? first : order.before(from, -steps).at(-1)) ?? from;
}

interface PausedViewport {
  readonly top: LinePosition;
  readonly cursor: LinePosition;
  readonly places: readonly LinePosition[];
}

/**
 * Computes what a paused log shows, or null if it has no lines. If a filter, new row heights or a resize moved the
 * cursor off the screen, it is centred again. If they left free space, earlier lines fill it.
 */
function resolvePausedViewport(
  order: LogSequence,
  pause: PausedLogPosition,
  { rows, heightOf }: LogWindowSize,
  isSameOrder: boolean,
): PausedViewport | null {
  const cursor = findNearestLine(order, pause.cursor);
  if (!cursor) return null;
  const at = (position: LinePosition | null) => {
    const { places, isFull } = fillWindowFromTop(order, position, rows, heightOf);
    return { top: places[0] ?? cursor, cursor, places, isFull };
  };
  const before = at(pause.top);
  const hasFreeSpace = !before.isFull && !isSameOrder;
  if (!hasFreeSpace) {
    if (isLineFullyVisible(before.places, cursor, rows, heightOf)) return before;
    const middle = at(findTopLine(order, cursor, Math.ceil(rows / 2), heightOf));
    if (middle.isFull) return middle;
  }
  return at(findTopLine(order, null, rows, heightOf));
}

/** Gives each log sequence a numeric ID, because storing the sequence itself would keep dropped lines in memory. */
function createSequenceIdGetter(): (order: LogSequence) => number {
  const numbers = new WeakMap<LogSequence, number>();
  let last = 0;
  return (order) => {
    return numbers.getOrInsertComputed(order, () => ++last);
  };
}

export function createLogReader(options: LogScannerOptions): LogReader {
  const { archive } = options;
  const everything = createFullSequence(archive);
  const scanner = createLogScanner(options);
  const followWindow = createFollowWindow(archive);

  /** This only covers the lines scanned so far. */
  const getFilteredLines = (view: LogView): LogSequence => scanner.passed(view) ?? everything;

  const getOrderId = createSequenceIdGetter();

  const getViewport = (order: LogSequence, pause: PausedLogPosition, size: LogWindowSize): PausedViewport | null =>
    resolvePausedViewport(order, pause, size, getOrderId(order) === pause.lineCounts.order);

  /** Counts the lines since the pause. A filter that was set later only counts from then on. */
  function arrivedSince(order: LogSequence, seen: LineCountsAtPause): number {
    const all = archive.arrived - seen.all;
    if (order === everything) return all;
    return Math.min(all, order.arrived - (getOrderId(order) === seen.order ? seen.passed : 0));
  }

  function page(view: LogView, size: LogWindowSize): VisibleLogPage {
    scanner.scan(view);
    const order = getFilteredLines(view);
    const { pause } = view;
    if (!pause) return { places: followWindow.places(order, size), cursor: null, unseen: 0 };
    followWindow.leave();
    const { places, cursor } = getViewport(order, pause, size) ?? { places: [], cursor: null };
    return { places, cursor, unseen: countUnseenLines(order, arrivedSince(order, pause.lineCounts), places.at(-1)) };
  }

  function getTopLine({ pause }: LogView, order: LogSequence, size: LogWindowSize): LinePosition | undefined {
    return pause ? getViewport(order, pause, size)?.top : followWindow.places(order, size)[0];
  }

  function getLineCounts({ pause }: LogView, order: LogSequence): LineCountsAtPause {
    return pause?.lineCounts ?? { all: archive.arrived, passed: order.arrived, order: getOrderId(order) };
  }

  function pauseWithCursor(
    view: LogView,
    size: LogWindowSize,
    cursor: LinePosition,
    isUpwards: boolean,
  ): PausedLogPosition {
    const order = getFilteredLines(view);
    const top = getTopLine(view, order, size) ?? cursor;
    return { ...scrollToCursor(order, { top, cursor }, size, isUpwards), lineCounts: getLineCounts(view, order) };
  }

  function moved(view: LogView, size: LogWindowSize, steps: number): PausedLogPosition | null {
    scanner.scan(view);
    const order = getFilteredLines(view);
    // There is nothing below the newest lines.
    if (!view.pause && steps > 0) return null;
    const from = view.pause ? findNearestLine(order, view.pause.cursor) : (order.before(null, 1)[0] ?? null);
    const cursor = from && stepFromLine(order, from, steps);
    return cursor ? pauseWithCursor(view, size, cursor, steps < 0) : null;
  }

  function pausedAt(view: LogView, size: LogWindowSize, position: LinePosition): PausedLogPosition | null {
    scanner.scan(view);
    const order = getFilteredLines(view);
    const cursor = findNearestLine(order, position);
    if (!cursor) return null;
    const top = getTopLine(view, order, size) ?? cursor;
    const { places } = fillWindowFromTop(order, top, size.rows, size.heightOf);
    if (places.some((linePosition) => isSameLinePosition(linePosition, cursor)))
      return pauseWithCursor(view, size, cursor, false);
    // Centre the line the user jumped to, to show what happened around it.
    const middle = findTopLine(order, cursor, Math.ceil(size.rows / 2), size.heightOf) ?? cursor;
    return { top: middle, cursor, lineCounts: getLineCounts(view, order) };
  }

  return {
    archive,
    everything,
    lines: getFilteredLines,
    allLines: async (view) => (await scanner.finish(view)) ?? everything,
    patterns: scanner.patterns,
    page,
    cursor(view) {
      if (!view.pause) return null;
      scanner.scan(view);
      return findNearestLine(getFilteredLines(view), view.pause.cursor);
    },
    moved,
    atEnd(view, size) {
      const [last] = getFilteredLines(view).before(null, 1);
      return last ? pauseWithCursor(view, size, last, false) : null;
    },
    pausedAt,
    nextHit(view, from, direction) {
      scanner.scan(view);
      const selection = scanner.hits(view);
      if (!selection) return null;
      return (direction === 1 ? selection.after(from, 1) : selection.before(from, 1))[0] ?? null;
    },
    hits: (view) => toScanProgress(scanner.hits(view)),
    passed: (view) => (hasLogFilter(view) ? toScanProgress(scanner.passed(view)) : null),
    hidesRequests: scanner.hidesRequests,
    hitsIn(view, text) {
      const pattern = parseSearchPattern(view.search);
      return pattern ? findMatchRanges(pattern, text) : [];
    },
    lineAt: (view, time) => getFilteredLines(view).from(time, 1)[0] ?? null,
    stop: scanner.stop,
  };
}
