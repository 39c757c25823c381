import { describe, expect, it } from 'vitest';
import {
  getMemoryPercent,
  stabilizeMemory,
  stabilizePercent,
} from '../../../../source/domain/cluster/nodes/smoothing.ts';

describe('stabilizePercent', () => {
  it.each([
    ['the first', null, 12, 12],
    ['the same', 12, 12, 12],
    ['a little more', 12, 14.9, 12],
    ['a little less', 12, 9.1, 12],
    ['three points more', 12, 15, 15],
    ['three points less', 12, 9, 9],
    ['nothing any more', 12, null, null],
  ])('ignores changes below three points: %s', (_, shown, now, next) => {
    expect(stabilizePercent(shown, now)).toBe(next);
  });

  it('compares with the displayed value, so slow drift eventually shows', () => {
    const drift = [10, 11, 12, 13, 14].reduce<number | null>((shown, now) => stabilizePercent(shown, now), null);
    expect(drift).toBe(13);
  });
});

describe('displayed memory usage', () => {
  const of = (usedBytes: number, totalBytes = 1000) => ({ usedBytes, totalBytes });

  it('ignores changes below three percentage points', () => {
    const shown = of(250);
    expect(stabilizeMemory(null, shown)).toBe(shown);
    expect(stabilizeMemory(shown, of(279))).toBe(shown);
    expect(stabilizeMemory(shown, of(280))).toEqual(of(280));
  });

  it('updates immediately when the total changes', () => {
    expect(stabilizeMemory(of(250), of(500, 2000))).toEqual(of(500, 2000));
  });

  it('is zero percent when the total is zero', () => {
    expect(getMemoryPercent(of(0, 0))).toBe(0);
    expect(getMemoryPercent(of(1, 4))).toBe(25);
  });
});
