import { describe, expect, it } from 'vitest';
import { assessApp, noteFailure } from '../../../source/domain/apps/assess.ts';
import type { AppEvidence } from '../../../source/domain/apps/evidence.ts';
import type { Application, AppPod, RecordedFailure } from '../../../source/domain/apps/types.ts';
import { minuteMs } from '../../../source/domain/base/duration.ts';
import { appKey, appPod, crashLoop } from '../../helpers/apps.ts';

const now = 60 * minuteMs;
const web = (more: Partial<AppPod> = {}) => appPod('web-1', 'intel', more);
const unready = (more: Partial<AppPod> = {}) => web({ problem: 'not ready', changedAt: now, ...more });
const failure = (more: Partial<RecordedFailure> = {}): RecordedFailure => ({
  ...{ at: now, pod: 'apps/web-1', node: 'intel', crash: null, readyMs: 0 },
  ...more,
});
const { crash } = crashLoop;

function assess(pods: readonly AppPod[], more: Partial<AppEvidence> = {}, before?: Application): Application {
  const calm = {
    owner: undefined,
    services: [],
    emptyServices: [],
    refusal: null,
    failures: [],
    evictions: [],
    downNodes: new Set<string>(),
    listEvents: () => [],
  };
  return assessApp({ key: appKey('web'), pods, wanted: pods.length, ...calm, ...more }, before, now);
}

describe('failures', () => {
  it("take a crash before the first look from the pod's status", () => {
    const pod = web({ crash, restarts: 4, createdAt: 20 * minuteMs });
    expect(noteFailure([], undefined, pod, now)).toEqual([failure({ at: crash.at, crash: crash.reason })]);
    expect(noteFailure([], undefined, { ...pod, crash: null }, now)).toEqual([]);
  });

  it('count a restart of a ready pod with how long it was ready, and no other update', () => {
    const before = web({ crash, restarts: 1, changedAt: now - 5000 });
    expect(noteFailure([], before, before, now)).toEqual([]);
    expect(noteFailure([], before, { ...before, restarts: 2 }, now)).toEqual([
      failure({ crash: crash.reason, readyMs: 5000 }),
    ]);
  });

  it("add a crash to the same pod's failed probe, and count any other crash anew", () => {
    const other = failure({ pod: 'apps/web-2' });
    const crashed = failure({ crash: crash.reason });
    const note = (...all: readonly RecordedFailure[]) => noteFailure(all, unready(), unready({ crash }), now);
    expect(note(failure(), other)).toEqual([crashed, other]);
    expect(note(other)).toEqual([other, crashed]);
    expect(note(crashed)).toEqual([crashed, crashed]);
  });

  it('are limited to the latest 50', () => {
    const all = Array.from({ length: 50 }, (_, at) => failure({ at }));
    expect(noteFailure(all, web(), unready(), now).map(({ at }) => at)).toEqual([
      ...all.slice(1).map(({ at }) => at),
      now,
    ]);
  });
});

describe('the start of a state', () => {
  it.each<[string, readonly AppPod[], number]>([
    ['the last pod that failed', [unready({ changedAt: 5 }), unready({ changedAt: 7 }), web({ changedAt: 9 })], 7],
    ['the creation of a pod without conditions', [unready({ changedAt: null, createdAt: 3 })], 3],
    ['the first look, if no pod has a time', [unready({ changedAt: null })], now],
    ["the first look, if a pod's time is in the future", [unready({ changedAt: now + 1 })], now],
  ])('is dated by %s', (_, pods, since) => {
    expect(assess(pods).since).toBe(since);
  });

  it('is the first look if the application is up, even with a failing extra pod', () => {
    expect(assess([web(), unready({ changedAt: 5 })], { wanted: 1 }).since).toBe(now);
  });

  it('is put down to a move only if no pod failed and the time before was seen', () => {
    const up = assess([web()]);
    const unseen: Application = { ...up, periods: [{ state: 'not seen', since: 0 }] };
    const isDisrupted = (before: Application, failures: readonly RecordedFailure[]) =>
      assess([], { wanted: 1, failures }, before).periods.at(-1)?.isDisrupted;
    expect(isDisrupted(up, up.failures)).toBe(true);
    expect(isDisrupted(up, [failure()])).toBe(false);
    expect(isDisrupted(unseen, up.failures)).toBe(false);
  });
});

describe('trouble', () => {
  it.each([
    [3, 10 * minuteMs - 1, true],
    [2, 0, false],
    [3, 10 * minuteMs, false],
  ])('after %i failures %i ms ago, begins at once: %s', (length, ageMs, hasProblem) => {
    const failures = Array.from({ length }, () => failure({ at: now - ageMs }));
    expect(assess([unready()], { failures }).hasProblem).toBe(hasProblem);
  });

  it('begins at once if one of several pods is in a crash loop', () => {
    expect(assess([web(), unready(crashLoop)]).hasProblem).toBe(true);
  });

  it.each<[Partial<AppPod>, boolean]>([
    [{ changedAt: now - 10 * minuteMs }, true],
    [{ changedAt: now - 9 * minuteMs, createdAt: 1 }, false],
    [{ changedAt: null, createdAt: now - 10 * minuteMs }, true],
  ])('is a rollout whose new pod has %j: %s', (times, hasProblem) => {
    const owner = { id: appKey('web'), wanted: 1, isRollingOut: true, problem: null };
    expect(assess([web(), unready(times)], { owner, wanted: 1 }).hasProblem).toBe(hasProblem);
  });

  it('is not excused by a filler pod if another pod fails or is missing', () => {
    const filler = unready({ isFiller: true });
    expect(assess([filler])).toMatchObject({ isFiller: true, reason: 'waits for spare room' });
    expect(assess([filler, unready()]).isFiller).toBe(false);
    expect(assess([filler], { wanted: 2 }).isFiller).toBe(false);
  });

  it("has the pod's problem as its reason while every Service is served", () => {
    expect(assess([web(), unready()]).reason).toBe('not ready');
  });
});

it.each([
  [4000, null],
  [110_000, 'exit code 1'],
])('without a container id, takes an exit %i ms after the last one for the crash %s', (ms, reason) => {
  const first = { at: 0, reason: 'exit code 1', container: 'main' };
  const before = web({ crash: first, restarts: 1 });
  const pod = { ...before, problem: 'not ready', crash: { ...first, at: ms } };
  expect(noteFailure([], before, pod, ms)[0]?.crash).toBe(reason);
});
