import { expect, it } from 'vitest';
import { describeClockOffset, isClockSkewed } from '../../../source/domain/tabs/overview.ts';

it.each([
  [0, false],
  [999, false],
  [-1000, false],
  [1001, true],
  [-86_400_000, true],
])('decides whether a clock offset of %i ms counts as skew: %s', (aheadMs, isOff) => {
  expect(isClockSkewed({ server: 'time.cloudflare.com', aheadMs })).toBe(isOff);
});

it.each([
  [299_980, '5 min ahead of'],
  [3_540_000, '59 min ahead of'],
  [-19_800_000, '5 h 30 min behind'],
  [-400 * 86_400_000, '400 d behind'],
])('describes a clock offset of %i ms as %s', (aheadMs, text) => {
  expect(describeClockOffset({ server: 'ntp', aheadMs })).toBe(`${text} ntp`);
});
