import { expect, it } from 'vitest';
import { isClockSkewed } from '../../../source/domain/tabs/overview.ts';

it.each([
  [0, false],
  [999, false],
  [-1000, false],
  [1001, true],
  [-86_400_000, true],
])('a clock that is %i ms ahead is off: %s', (aheadMs, isOff) => {
  expect(isClockSkewed({ server: 'time.cloudflare.com', aheadMs })).toBe(isOff);
});
