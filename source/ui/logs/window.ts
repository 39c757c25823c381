import type { LogArchive } from '../../domain/logs/archive.ts';
import type { LinePosition, LogSequence } from '../../domain/logs/order.ts';
import type { LogState } from '../../state/logs/log-tail.ts';
import { isSameLinePosition, type LineHeightGetter, type LogView, type LogWindowSize } from '../core/log-view.ts';
import { frameColumns } from '../text/edges.ts';
import { listCoverageRows } from './coverage.ts';
import { createLineHeightGetter } from './entry-rows.ts';
import { computeLogLayout, type LogLayout } from './format.ts';
import { getFollowedLogLabels } from './source-names.ts';

/** The window holds the visible lines. The last line may be cut off at the bottom. */
interface LogWindow {
  readonly places: readonly LinePosition[];
  /** True if the lines fill all rows. */
  readonly isFull: boolean;
}

/** Returns the given line if `order` contains it, otherwise the next line, otherwise the previous one. */
export function findNearestLine(order: LogSequence, position: LinePosition): LinePosition | null {
  const [before] = order.before(position, 1);
  return order.after(before ?? null, 1)[0] ?? before ?? null;
}

export function fillWindowFromTop(
  order: LogSequence,
  top: LinePosition | null,
  rows: number,
  heightOf: LineHeightGetter,
): LogWindow {
  const first = top === null ? null : findNearestLine(order, top);
  if (!first) return { places: [], isFull: false };
  const places: LinePosition[] = [];
  let used = 0;
  for (const position of [first, ...order.after(first, rows)]) {
    if (used >= rows) return { places, isFull: true };
    places.push(position);
    used += heightOf(position);
  }
  return { places, isFull: used > rows };
}

/** Returns the top line of a window that ends at `last` (null for the log's end), or null if the log is empty. */
export function findTopLine(
  order: LogSequence,
  last: LinePosition | null,
  rows: number,
  heightOf: LineHeightGetter,
): LinePosition | null {
  const before = order.before(last, rows);
  let top: LinePosition | null = null;
  let used = 0;
  for (const position of last === null ? before : [last, ...before]) {
    used += heightOf(position);
    if (used > rows && top !== null) break;
    top = position;
  }
  return top;
}

/** A line that is alone in the window counts as fully visible, even if it is cut off at the bottom. */
export function isLineFullyVisible(
  places: readonly LinePosition[],
  position: LinePosition,
  rows: number,
  heightOf: LineHeightGetter,
): boolean {
  const at = places.findIndex((linePosition) => isSameLinePosition(linePosition, position));
  if (at < places.length - 1 || at <= 0) return at >= 0;
  return places.reduce((sum, linePosition) => sum + heightOf(linePosition), 0) <= rows;
}

interface ScrollPosition {
  readonly top: LinePosition;
  readonly cursor: LinePosition;
}

export function scrollToCursor(
  order: LogSequence,
  { top, cursor }: ScrollPosition,
  { rows, heightOf }: Pick<LogWindowSize, 'rows' | 'heightOf'>,
  isUpwards: boolean,
): ScrollPosition {
  const { places } = fillWindowFromTop(order, top, rows, heightOf);
  if (isLineFullyVisible(places, cursor, rows, heightOf)) return { top: places[0] ?? top, cursor };
  if (isUpwards) return { top: cursor, cursor };
  return { top: findTopLine(order, cursor, rows, heightOf) ?? cursor, cursor };
}

const maxFreeRowsAfterScroll = 8;

const isFirstLine = (order: LogSequence, line: LinePosition): boolean => order.before(line, 1).length === 0;

/**
 * Creates the window of a followed log. New lines fill the free rows at the bottom. When none are left, the log scrolls
 * by several rows at once, so a slow terminal redraws less often and the text stays still for reading. After a burst of
 * lines, which would use up the freed rows anyway, no rows are left free.
 */
export function createFollowWindow(archive: LogArchive) {
  let before: {
    readonly key: string;
    readonly order: LogSequence;
    readonly top: LinePosition;
    readonly last: LinePosition;
    /** True if the window began at the first line. A filter that is still scanning may find earlier ones. */
    readonly isAtStart: boolean;
  } | null = null;

  function scrollToEnd(
    order: LogSequence,
    { rows, heightOf, key }: LogWindowSize,
    free: number,
  ): readonly LinePosition[] {
    const top = findTopLine(order, null, rows - free, heightOf);
    const { places: filled } = fillWindowFromTop(order, top, rows, heightOf);
    const last = filled.at(-1);
    before = top && last ? { key, order, top, last, isAtStart: isFirstLine(order, top) } : null;
    return filled;
  }

  function places(order: LogSequence, size: LogWindowSize): readonly LinePosition[] {
    const { rows, heightOf, key } = size;
    const known = before?.key === key && before.order === order ? before : null;
    if (!known || !archive.rings.includes(known.top.ring)) return scrollToEnd(order, size, 0);
    if (known.isAtStart && !isFirstLine(order, known.top)) return scrollToEnd(order, size, 0);
    const { places: filled, isFull } = fillWindowFromTop(order, known.top, rows, heightOf);
    const last = filled.at(-1);
    if (!isFull && last) {
      before = { ...known, last };
      return filled;
    }
    const free = Math.min(maxFreeRowsAfterScroll, Math.floor(rows / 4));
    const isBurst = order.after(known.last, free).length >= free;
    return scrollToEnd(order, size, isBurst ? 0 : free);
  }

  return {
    places,
    /** Resets the window, so that it starts with a full page when the user returns. */
    leave: (): void => {
      before = null;
    },
  };
}

interface LogFormatContext {
  readonly nodeNames: (address: string) => string;
  /** Ages are calculated from this time, in ms since the epoch. */
  readonly clock: number;
}

/** The size of the pane includes its frame, and the answer of the log page. */
export function buildLogPaneLayout(
  log: LogState,
  view: LogView,
  pane: { readonly columns: number; readonly rows: number },
  { nodeNames, clock }: LogFormatContext,
): LogLayout {
  const { sources } = log;
  const rowsAbove = Number(view.isFull) + listCoverageRows(log, view, pane, nodeNames).length;
  const rows = Math.max(1, pane.rows - rowsAbove - 2);
  const names = getFollowedLogLabels(sources)(nodeNames);
  return computeLogLayout(view, names, { columns: pane.columns - frameColumns, rows }, clock);
}

export function getLogWindowSize(format: LogLayout): LogWindowSize {
  return { rows: format.rows, heightOf: createLineHeightGetter(format), key: format.key };
}
