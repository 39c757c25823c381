import type { LogArchive } from '../../domain/logs/archive.ts';
import { listEntryLines } from '../../domain/logs/entry.ts';
import type { LinePosition, LogSequence } from '../../domain/logs/order.ts';
import { isSameLinePosition, type LogReader, type LogView } from '../core/log-view.ts';

/** Orders lines by time, then by the order of their logs, then by line number. */
function compareLinePositions({ rings }: LogArchive, a: LinePosition, b: LinePosition): number {
  if (a.ring === b.ring) return a.line - b.line;
  const byTime = a.ring.time(a.line) - b.ring.time(b.line);
  return byTime === 0 ? rings.indexOf(a.ring) - rings.indexOf(b.ring) : byTime;
}

/** The earlier line comes first. */
export type SelectionBounds = readonly [LinePosition, LinePosition];

/** Returns null if there is no selection. */
export function getSelectionBounds({ archive, cursor }: LogReader, view: LogView): SelectionBounds | null {
  const { selectionStart } = view;
  const to = selectionStart && cursor(view);
  if (!to) return null;
  return compareLinePositions(archive, selectionStart, to) <= 0 ? [selectionStart, to] : [to, selectionStart];
}

export function isInSelection(archive: LogArchive, bounds: SelectionBounds, position: LinePosition): boolean {
  return (
    compareLinePositions(archive, bounds[0], position) <= 0 && compareLinePositions(archive, position, bounds[1]) <= 0
  );
}

const batchSize = 1000;

/** Lines are fetched in batches, because there may be a million. Iteration starts after `after`, if given. */
export function* iteratePositions(order: LogSequence, after: LinePosition | null = null): Generator<LinePosition> {
  let last = after;
  for (;;) {
    const places: readonly LinePosition[] = order.after(last, batchSize);
    yield* places;
    last = places.at(-1) ?? null;
    if (places.length < batchSize) return;
  }
}

/** Returns all lines of the entry to which a line belongs, such as an error and its trace. */
export const listEntryPositions = (position: LinePosition): readonly LinePosition[] =>
  listEntryLines(position).map((line) => ({ ring: position.ring, line }));

/** Yields the lines to copy or save. A selection wins over marked lines, and marked lines win over the cursor's entry. */
export function* iterateExportPositions(reader: LogReader, view: LogView): Generator<LinePosition> {
  const { archive, lines, cursor } = reader;
  const bounds = getSelectionBounds(reader, view);
  if (bounds) {
    const order = lines(view);
    for (const position of iteratePositions(order, order.before(bounds[0], 1)[0])) {
      if (compareLinePositions(archive, position, bounds[1]) > 0) return;
      yield position;
    }
    return;
  }
  const marks = listKeptMarks(archive, view);
  const cursorLine = cursor(view);
  const heads: LinePosition[] = [];
  for (const position of marks.length === 0 && cursorLine ? [cursorLine] : marks) {
    const [head = position, ...others] = listEntryPositions(position);
    if (heads.some((earlier) => isSameLinePosition(earlier, head))) continue;
    heads.push(head);
    yield* [head, ...others];
  }
}

export function listKeptMarks(archive: LogArchive, { marks }: LogView): readonly LinePosition[] {
  return marks
    .filter(({ ring, line }) => archive.rings.includes(ring) && line >= ring.first)
    .toSorted((a, b) => compareLinePositions(archive, a, b));
}

/** Returns the first mark after the cursor, wrapping around, or null if there are no marks. */
export function findNextMark({ archive, cursor: getCursor }: LogReader, view: LogView): LinePosition | null {
  const sorted = listKeptMarks(archive, view);
  const cursor = getCursor(view);
  const next = cursor && sorted.find((mark) => compareLinePositions(archive, cursor, mark) < 0);
  return next ?? sorted[0] ?? null;
}

export function withMarkToggled(marks: readonly LinePosition[], position: LinePosition): readonly LinePosition[] {
  const others = marks.filter((mark) => !isSameLinePosition(mark, position));
  return others.length === marks.length ? [...marks, position] : others;
}
