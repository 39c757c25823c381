import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { getPaintIntervalMs, type PaintConditions } from '../../source/terminal/paint-throttle.ts';

const atRest: PaintConditions = {
  sinceKeyMs: 30_000,
  isUserActive: false,
  restMs: 30_000,
  framesPerSecond: 2,
  lateMs: 0,
};

describe('the minimum interval between paints', () => {
  it.each<[string, Partial<PaintConditions>, number]>([
    ['at rest', {}, 500],
    ['with --fps 0.1', { framesPerSecond: 0.1 }, 10_000],
    ['with --fps 30', { framesPerSecond: 30 }, 1000 / 30],
    ['for the echo of a key', { sinceKeyMs: 10, isUserActive: true, lateMs: 2000 }, 0],
    ['if nobody has pressed a key for a minute', { restMs: 60_000 }, 1000],
    ['for what follows from a key', { sinceKeyMs: 1000, isUserActive: true }, 100],
    ['for what follows from a key, far away', { sinceKeyMs: 1000, isUserActive: true, lateMs: 300 }, 900],
    ['on a terminal that is not far', { lateMs: 100 }, 500],
    ['on one that is far', { lateMs: 300 }, 900],
    ['on one that hardly takes anything', { lateMs: 60_000 }, 5000],
  ])('%s', (_, moment, expected) => {
    expect(getPaintIntervalMs({ ...atRest, ...moment })).toBe(expected);
  });

  it('never exceeds 5 s at 0.2 fps or more, and never shrinks as the terminal gets slower', async () => {
    const moment = fc.record({
      sinceKeyMs: fc.nat(10_000),
      isUserActive: fc.boolean(),
      restMs: fc.nat(200_000),
      framesPerSecond: fc.double({ min: 0.2, max: 30, noNaN: true }),
      lateMs: fc.nat(100_000),
    });
    await fc.assert(
      fc.property(moment, fc.nat(1000), (one, more) => {
        expect(getPaintIntervalMs(one)).toBeLessThanOrEqual(5000);
        expect(getPaintIntervalMs({ ...one, lateMs: one.lateMs + more })).toBeGreaterThanOrEqual(
          getPaintIntervalMs(one),
        );
      }),
    );
  });
});
