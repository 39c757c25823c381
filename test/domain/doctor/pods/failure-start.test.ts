import { describe, expect, it } from 'vitest';
import type { Application, AppPod } from '../../../../source/domain/apps/types.ts';
import { estimateFailureStart, hasBegunWith } from '../../../../source/domain/doctor/pods/failure-start.ts';

// Times are in minutes.
const toMs = (minutes: number): number => minutes * 60_000;

function estimate(pod: Partial<AppPod>, more: Partial<Application> = {}) {
  const pods = [{ problem: 'failing', createdAt: 0, changedAt: toMs(100), restarts: 0, crash: null, ...pod }];
  const { earliest, latest } = estimateFailureStart({
    state: 'down',
    since: toMs(110),
    failures: [],
    pods,
    ...more,
  } as Application);
  return { earliest: earliest / 60_000, latest: latest / 60_000 };
}

const crashAt = (minutes: number) => ({ at: toMs(minutes), reason: 'exit code 1', container: 'main' });

describe('the start of a failure', () => {
  it('is the first of the times that the pod, its owner and the record give', () => {
    expect(estimate({})).toEqual({ earliest: 100, latest: 100 });
    expect(estimate({}, { unavailableSince: toMs(90) }).latest).toBe(90);
    expect(estimate({}, { problemSince: toMs(80) }).latest).toBe(80);
    expect(estimate({}, { since: toMs(70) }).latest).toBe(70);
  });

  it('is the creation of a pod that has no Ready condition', () => {
    expect(estimate({ createdAt: toMs(95), changedAt: null }).latest).toBe(95);
  });

  it('is not the time since which the application or its pod is up between crashes', () => {
    const up = { state: 'up', since: toMs(10), trouble: 'between crashes', problemSince: toMs(105) } as const;
    expect(estimate({ problem: null }, up).latest).toBe(105);
  });

  it('reaches back through failures that are less than 15 minutes apart', () => {
    const failures = [61, 76, 90, 104].map((minutes) => ({ at: toMs(minutes) })) as unknown as Application['failures'];
    expect(estimate({}, { failures }).latest).toBe(76);
  });

  it.each([
    [3, 96.5],
    [8, 76.83],
  ])('may lie as far back as %i restarts take', (restarts, earliest) => {
    expect(estimate({ restarts, crash: crashAt(100) }).earliest).toBeCloseTo(earliest);
  });

  it('is not before the pod was created', () => {
    expect(estimate({ restarts: 8, crash: crashAt(100), createdAt: toMs(99) }).earliest).toBe(99);
  });

  it('ignores the restarts if the last exit was long before the pod became unready', () => {
    expect(estimate({ restarts: 3, crash: crashAt(84) }).earliest).toBe(100);
  });
});

it.each([
  [80, false],
  [81, true],
  [101, true],
  [102, false],
])('a change at minute %i has begun a failure of minutes 90 to 100: %s', (minutes, expected) => {
  expect(hasBegunWith(toMs(minutes), { earliest: toMs(90), latest: toMs(100) })).toBe(expected);
});
