import { describe, expect, it } from 'vitest';
import {
  getChangeStartTime,
  getReportableTime,
  type KeyedObservation,
  markReported,
  type TrackedChange,
  trackObservation,
} from '../../../source/domain/changes/track-changes.ts';

const steadyMs = 10;
const well: KeyedObservation = { key: 'healthy', severity: 0 };
const bad: KeyedObservation = { key: 'degraded', severity: 2 };
const worse: KeyedObservation = { key: 'unhealthy', severity: 3 };

/** The looks at these times, after `told` was told at 0. */
function seen(
  reported: KeyedObservation,
  ...looks: readonly (readonly [number, KeyedObservation | null])[]
): TrackedChange<KeyedObservation> {
  const start = markReported(trackObservation(undefined, reported, 0, steadyMs));
  return looks.reduce((followed, [at, look]) => trackObservation(followed, look, at, steadyMs), start);
}

const toldFrom = (followed: TrackedChange<KeyedObservation>) => getReportableTime(followed, steadyMs);

describe('a change', () => {
  it('is reported once it has lasted long enough', () => {
    expect(toldFrom(seen(well, [100, bad]))).toBe(110);
  });

  it('is not reported if it reverts quickly', () => {
    expect(toldFrom(seen(well, [100, bad], [103, well]))).toBeNull();
  });

  it('keeps its original start time if it gets worse', () => {
    const followed = seen(well, [100, bad], [104, worse]);
    expect([toldFrom(followed), getChangeStartTime(followed)]).toEqual([110, 100]);
  });

  it('is reported once if it flaps', () => {
    const flapping = seen(well, [100, bad], [105, well], [108, bad]);
    expect(toldFrom(flapping)).toBe(110);
    const reported = trackObservation(markReported(flapping), well, 112, steadyMs);
    expect(toldFrom(reported)).toBe(122);
    expect(toldFrom(trackObservation(reported, bad, 117, steadyMs))).toBeNull();
  });

  it('counts as new after a stable period', () => {
    expect(toldFrom(seen(well, [100, bad], [101, well], [200, bad]))).toBe(210);
  });

  it('for the better must last without interruption', () => {
    expect(toldFrom(seen(worse, [100, well], [105, worse], [107, well]))).toBe(117);
  });
});

describe('a tracked item', () => {
  it('is reported when it appears', () => {
    expect(toldFrom(trackObservation(undefined, well, 50, steadyMs))).toBe(60);
  });

  it('is reported when it disappears', () => {
    expect(toldFrom(seen(well, [100, null]))).toBe(110);
  });

  it('keeps its object identity while unchanged', () => {
    const followed = seen(well);
    expect(trackObservation(followed, well, 5, steadyMs)).toBe(followed);
  });
});
