import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { createFullSequence, type LinePosition } from '../../../source/domain/logs/order.ts';
import {
  createFollowWindow,
  fillWindowFromTop,
  findNearestLine,
  findTopLine,
  isLineFullyVisible,
  scrollToCursor,
} from '../../../source/ui/logs/window.ts';
import { appendLines } from '../../helpers/log-lines.ts';
import { cases } from '../../helpers/property-seed.ts';
import { kubelet, numbered, numberOf, windowSize } from './lab.ts';

function logOf(count: number, memoryBytes = 1_000_000) {
  const archive = createLogArchive(memoryBytes);
  appendLines(archive, kubelet, numbered(0, count - 1));
  const order = createFullSequence(archive);
  const ring = archive.open(kubelet);
  const at = (line: number): LinePosition => ({ ring, line });
  return { archive, order, at };
}

const numbers = (places: readonly LinePosition[]): readonly number[] => places.map(numberOf);

/** Lines 0 to 29, with the heights of each. */
const heights = fc.array(fc.integer({ min: 1, max: 6 }), { minLength: 30, maxLength: 30 });
const sizes = fc.record({
  heights,
  rows: fc.integer({ min: 1, max: 12 }),
  line: fc.nat(29),
  cursor: fc.nat(29),
});
const log = logOf(30);
const heightsBy =
  (list: readonly number[]) =>
  ({ line }: LinePosition): number =>
    list[line] ?? 1;

/** Line by line from `line` on, until so many rows are full. */
function naiveFill(list: readonly number[], line: number, rows: number): readonly number[] {
  const filled: number[] = [];
  let used = 0;
  for (let next = line; next < list.length && used < rows; next++) {
    filled.push(next);
    used += list[next] ?? 1;
  }
  return filled;
}

describe('the lines of a window', () => {
  it('fill the available rows from the top, clipping the last line if needed', async () => {
    await fc.assert(
      fc.property(sizes, ({ heights: list, rows, line }) => {
        const window = fillWindowFromTop(log.order, log.at(line), rows, heightsBy(list));
        const naive = naiveFill(list, line, rows);
        expect(numbers(window.places)).toEqual(naive);
        const all = list.slice(line).reduce((sum, height) => sum + height, 0);
        expect(window.isFull).toBe(all > rows);
      }),
    );
  });

  it('start as early as fits when they must end at a given line', async () => {
    await fc.assert(
      fc.property(sizes, ({ heights: list, rows, line }) => {
        const top = findTopLine(log.order, log.at(line), rows, heightsBy(list));
        const first = top ? numberOf(top) : -1;
        const sum = (from: number) => list.slice(from, line + 1).reduce((all, height) => all + height, 0);
        expect(first === line || sum(first) <= rows).toBe(true);
        if (first > 0) expect(sum(first - 1)).toBeGreaterThan(rows);
      }),
    );
  });

  it('are empty for an empty log', () => {
    const empty = createFullSequence(createLogArchive(1000));
    expect(fillWindowFromTop(empty, null, 5, () => 1).places).toEqual([]);
    expect(findTopLine(empty, null, 5, () => 1)).toBeNull();
    expect(findNearestLine(empty, log.at(3))).toBeNull();
  });

  it('start at the oldest buffered line when the top line was dropped', () => {
    const small = logOf(2000, 40_000);
    const first = small.at(0).ring.first;
    expect(first).toBeGreaterThan(0);
    expect(findNearestLine(small.order, small.at(0))).toEqual(small.at(first));
    expect(numbers(fillWindowFromTop(small.order, small.at(0), 2, () => 1).places)).toEqual([first, first + 1]);
  });
});

describe('scrollToCursor', () => {
  it('makes the cursor line fully visible, scrolling only when needed', async () => {
    await fc.assert(
      fc.property(sizes, fc.boolean(), ({ heights: list, rows, line, cursor }, isUpwards) => {
        const size = { rows, heightOf: heightsBy(list) };
        const before = { top: log.at(line), cursor: log.at(cursor) };
        const after = scrollToCursor(log.order, before, size, isUpwards);
        const { places } = fillWindowFromTop(log.order, after.top, rows, size.heightOf);
        expect(after.cursor).toEqual(before.cursor);
        expect(isLineFullyVisible(places, after.cursor, rows, size.heightOf)).toBe(true);
        const wasIn = isLineFullyVisible(
          fillWindowFromTop(log.order, before.top, rows, size.heightOf).places,
          before.cursor,
          rows,
          size.heightOf,
        );
        if (wasIn) expect(after.top).toEqual(before.top);
      }),
    );
  });
});

describe('the window of a followed log', () => {
  it('fills from the top, scrolls several rows when full, and always shows the newest line', () => {
    const { archive, order } = logOf(1);
    const follow = createFollowWindow(archive);
    const turns: number[] = [];
    let top: number | null = null;
    for (let count = 1; count < 60; count++) {
      const places = numbers(follow.places(order, windowSize(10)));
      if (top !== null && places[0] !== top) turns.push(count);
      top = places[0] ?? null;
      expect(places.at(-1)).toBe(count - 1);
      expect(places.length).toBeGreaterThanOrEqual(Math.min(8, count));
      appendLines(archive, kubelet, numbered(count, count));
    }
    expect(turns).toEqual(Array.from({ length: 17 }, (_, turn) => 11 + 3 * turn));
  });

  it('starts full, and refills after a pause, a resize or a change of line sequence', () => {
    const { archive, order } = logOf(100);
    const follow = createFollowWindow(archive);
    expect(numbers(follow.places(order, windowSize(10)))[0]).toBe(90);
    appendLines(archive, kubelet, numbered(100, 100));
    expect(numbers(follow.places(order, windowSize(10)))[0]).toBe(93);
    follow.leave();
    expect(numbers(follow.places(order, windowSize(10)))[0]).toBe(91);
    expect(numbers(follow.places(order, windowSize(20)))[0]).toBe(81);
    expect(numbers(follow.places(createFullSequence(archive), windowSize(20)))[0]).toBe(81);
  });

  it('fills its free rows with the earlier lines that a filter finds later', () => {
    const { archive, order } = logOf(9);
    let firstFound = 8;
    const isFound = ({ line }: LinePosition) => line >= firstFound;
    const scanning: typeof order = {
      ...order,
      before: (from, count) => order.before(from, count).filter(isFound),
      after: (from, count) => order.after(from, 9).filter(isFound).slice(0, count),
    };
    const follow = createFollowWindow(archive);
    expect(numbers(follow.places(scanning, windowSize(20)))).toEqual([8]);
    firstFound = 0;
    expect(numbers(follow.places(scanning, windowSize(20)))).toHaveLength(9);
  });

  it('is full when more lines arrive than one scroll step makes room for', () => {
    const { archive, order } = logOf(10);
    const follow = createFollowWindow(archive);
    follow.places(order, windowSize(12));
    appendLines(archive, kubelet, numbered(10, 49));
    expect(numbers(follow.places(order, windowSize(12)))).toHaveLength(12);
  });

  it('keeps following when the oldest lines are dropped', () => {
    const { archive, order } = logOf(10, 40_000);
    const follow = createFollowWindow(archive);
    expect(numbers(follow.places(order, windowSize(50)))[0]).toBe(0);
    appendLines(archive, kubelet, numbered(10, 3000));
    expect(archive.open(kubelet).first).toBeGreaterThan(10);
    const places = numbers(follow.places(order, windowSize(50)));
    expect(places.at(-1)).toBe(3000);
    expect(places.length).toBeGreaterThanOrEqual(26);
  });

  it('always shows the newest lines without overflowing, whatever their heights', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 40 }),
        fc.integer({ min: 4, max: 12 }),
        (list, rows) => {
          const { archive, order } = logOf(1);
          const follow = createFollowWindow(archive);
          const heightOf = heightsBy(list);
          for (let count = 1; count <= list.length; count++) {
            const places = follow.places(order, windowSize(rows, heightOf));
            expect(numbers(places).at(-1)).toBe(count - 1);
            expect(places.reduce((sum, place) => sum + heightOf(place), 0)).toBeLessThanOrEqual(rows);
            appendLines(archive, kubelet, numbered(count, count));
          }
        },
      ),
      { numRuns: cases(40) },
    );
  });
});
