import type { LogArchive } from '../../domain/logs/archive.ts';
import type { LinePlace, LogOrder } from '../../domain/logs/order.ts';
import type { LogState } from '../../state/logs/log-tail.ts';
import type { FollowedLog } from '../../state/logs/track.ts';
import { memoize } from '../../state/selectors.ts';
import { type HeightOf, type LogView, samePlace, type WindowSize } from '../core/log-view.ts';
import { logLines } from '../format/layout.ts';
import { formatOf, heightsOf, type LogFormat } from './format.ts';
import { nameSources } from './source-names.ts';
import { troubleText } from './title.ts';

/** The visible lines. The last one may be cut at the bottom. */
interface LogWindow {
  readonly places: readonly LinePlace[];
  /** True if the lines fill all rows. */
  readonly isFull: boolean;
}

/** The place itself if it is in the order, otherwise the next one, otherwise the last one before it. */
export function nearest(order: LogOrder, place: LinePlace): LinePlace | null {
  const [before] = order.before(place, 1);
  return order.after(before ?? null, 1)[0] ?? before ?? null;
}

/** The lines from `top` on that fit. */
export function fillDown(order: LogOrder, top: LinePlace | null, rows: number, heightOf: HeightOf): LogWindow {
  const first = top === null ? null : nearest(order, top);
  if (!first) return { places: [], isFull: false };
  const places: LinePlace[] = [];
  let used = 0;
  for (const place of [first, ...order.after(first, rows)]) {
    if (used >= rows) return { places, isFull: true };
    places.push(place);
    used += heightOf(place);
  }
  return { places, isFull: used > rows };
}

/** The first of the lines that fill this many rows up to `last` (null: the end); null in an empty log. */
export function topOf(order: LogOrder, last: LinePlace | null, rows: number, heightOf: HeightOf): LinePlace | null {
  const before = order.before(last, rows);
  let top: LinePlace | null = null;
  let used = 0;
  for (const place of last === null ? before : [last, ...before]) {
    used += heightOf(place);
    if (used > rows && top !== null) break;
    top = place;
  }
  return top;
}

/** Whether the line is fully visible. If it is the only one, it may be cut at the bottom. */
export function isWholeIn(places: readonly LinePlace[], place: LinePlace, rows: number, heightOf: HeightOf): boolean {
  const at = places.findIndex((one) => samePlace(one, place));
  if (at < places.length - 1 || at <= 0) return at >= 0;
  return places.reduce((sum, one) => sum + heightOf(one), 0) <= rows;
}

interface Position {
  readonly top: LinePlace;
  readonly cursor: LinePlace;
}

/** The window position for a cursor: unchanged if the cursor is visible, otherwise scrolled as little as possible. */
export function followCursor(
  order: LogOrder,
  { top, cursor }: Position,
  { rows, heightOf }: Pick<WindowSize, 'rows' | 'heightOf'>,
  isUpwards: boolean,
): Position {
  const { places } = fillDown(order, top, rows, heightOf);
  if (isWholeIn(places, cursor, rows, heightOf)) return { top: places[0] ?? top, cursor };
  if (isUpwards) return { top: cursor, cursor };
  return { top: topOf(order, cursor, rows, heightOf) ?? cursor, cursor };
}

/** Free rows at the bottom after scrolling. */
const mostFree = 8;

/**
 * The window of a followed log. New lines go into the free space at the bottom. When that is full, the log scrolls by
 * several rows at once: a slow terminal then redraws less often, and the text stays still for reading. If more lines
 * arrive than that makes space for, the page is filled.
 */
export function createFollowWindow(archive: LogArchive) {
  let before: {
    readonly key: string;
    readonly order: LogOrder;
    readonly top: LinePlace;
    /** The last visible line. */
    readonly last: LinePlace;
  } | null = null;

  function turned(order: LogOrder, { rows, heightOf, key }: WindowSize, free: number): readonly LinePlace[] {
    const top = topOf(order, null, rows - free, heightOf);
    const { places: filled } = fillDown(order, top, rows, heightOf);
    const last = filled.at(-1);
    before = top && last ? { key, order, top, last } : null;
    return filled;
  }

  function places(order: LogOrder, size: WindowSize): readonly LinePlace[] {
    const { rows, heightOf, key } = size;
    const known = before?.key === key && before.order === order ? before : null;
    if (!known || !archive.rings.includes(known.top.ring)) return turned(order, size, 0);
    const { places: filled, isFull } = fillDown(order, known.top, rows, heightOf);
    const last = filled.at(-1);
    if (!isFull && last) {
      before = { ...known, last };
      return filled;
    }
    const free = Math.min(mostFree, Math.floor(rows / 4));
    const isBurst = order.after(known.last, free).length >= free;
    return turned(order, size, isBurst ? 0 : free);
  }

  return {
    places,
    /** Starts again with a full page after the user was somewhere else. */
    leave: (): void => {
      before = null;
    },
  };
}

interface LogNames {
  /** Returns the name of a node for its address. */
  readonly nodeNames: (address: string) => string;
  /** The time to calculate ages from, in ms since the epoch. */
  readonly clock: number;
}

/** Called for each key and each new line, but only changes if other logs are shown or their state changes. */
const namesOf = memoize((logs: readonly FollowedLog[]) =>
  memoize((nodeNames: LogNames['nodeNames']) =>
    nameSources(
      logs.map(({ source }) => source),
      nodeNames,
    ),
  ),
);

/** The layout of lines in a pane of this size, including its title. */
export function logFormat(
  { sources }: LogState,
  view: LogView,
  pane: { readonly columns: number; readonly rows: number },
  { nodeNames, clock }: LogNames,
): LogFormat {
  const rows = logLines(pane.rows, troubleText(sources, nodeNames) !== null);
  const names = namesOf(sources)(nodeNames);
  return formatOf(view, names, { columns: pane.columns, rows }, clock);
}

export function windowSize(format: LogFormat): WindowSize {
  return { rows: format.rows, heightOf: heightsOf(format), key: format.key };
}
