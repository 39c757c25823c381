import { expect, it } from 'vitest';
import { getBackOffMs } from '../../../source/domain/base/back-off.ts';

it.each([
  [0, 1000],
  [3, 8000],
  [5, 30_000],
  [5000, 30_000],
])('after %i earlier tries, the wait is %i ms', (earlierTries, ms) => {
  expect(getBackOffMs({ firstMs: 1000, longestMs: 30_000 }, earlierTries)).toBe(ms);
});
