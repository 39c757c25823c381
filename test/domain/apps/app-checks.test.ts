import { expect, it } from 'vitest';
import { type AppCheck, checkApps } from '../../../source/domain/apps/app-checks.ts';
import type { Application } from '../../../source/domain/apps/types.ts';
import { appKey } from '../../helpers/apps.ts';
import { crashingPod, minute, oldTalos, troubledApp } from '../../helpers/upgrades.ts';

const zigbee = troubledApp(1, [crashingPod('intel', 1)]);

function check(checks: readonly AppCheck[], apps: readonly Application[], now: number, changed = -10_000): AppCheck {
  const input = { apps: new Map(apps.map((app) => [app.key, app])), versions: new Map([['intel', oldTalos]]) };
  return checkApps(checks, { ...input, changedAt: minute(changed), now: minute(now) }) ?? expect.unreachable();
}

it('notes what fails, where and since when, and keeps that while it goes on failing', () => {
  const first = check([], [zigbee], 5);
  expect(first.failing).toEqual([
    { key: zigbee.key, version: oldTalos, since: minute(1), changedAt: zigbee.changedAt },
  ]);
  const restarted = troubledApp(8, [crashingPod('ryzen', 8)], { changedAt: minute(8), hasProblem: false });
  expect(check([first], [restarted], 9)).toEqual({ ...first, until: minute(9) });
});

it('takes a rollout or a first crash for no proof that it works, but leaves out what is only being moved', () => {
  const calm = { ...zigbee, hasProblem: false };
  const listBrief = (app: Application) => check([], [app], 2).failing.map(({ isBrief }) => isBrief);
  expect(listBrief(calm)).toEqual([true]);
  expect(listBrief({ ...calm, state: 'up', isRollingOut: true })).toEqual([true]);
  expect(listBrief({ ...calm, periods: [{ state: 'down', since: minute(1), isDisrupted: true }] })).toEqual([]);
  expect(listBrief({ ...calm, isFiller: true })).toEqual([]);
  expect(listBrief({ ...calm, state: 'up' })).toEqual([]);
});

it('begins a new check with a new version, and keeps it as the result from five minutes later', () => {
  const checks: AppCheck[] = [];
  for (const now of [-60, -1, 1, 4, 5, 6, 60]) {
    const next = check(checks, [], now, now < 0 ? -10_000 : 0);
    checks.splice(checks.at(-1)?.at === next.at ? -1 : checks.length, 1, next);
  }
  expect(checks.map(({ at, until }) => [at, until])).toEqual(
    [
      [-60, -1],
      [1, 5],
      [6, 60],
    ].map((span) => span.map(minute)),
  );
});

it('notes nothing while more than 200 applications fail', () => {
  const apps = (length: number) => new Map(Array.from({ length }, (_, at) => [appKey(`a${at}`), zigbee]));
  const input = { versions: new Map(), changedAt: 0, now: minute(2) };
  expect(checkApps([], { ...input, apps: apps(200) })?.count).toBe(200);
  expect(checkApps([], { ...input, apps: apps(201) })).toBeNull();
});

it('dates a failure by the pods that fail, and not before the last long run', () => {
  const since = (app: Application) => (check([], [app], 100).failing[0]?.since ?? 0) - minute(0);
  const unready = crashingPod('intel', 0, { restarts: 0, changedAt: minute(40) });
  const healthy = crashingPod('ryzen', -500, { problem: null });
  expect(since(troubledApp(99, [healthy, unready]))).toBe(40 * 60_000);
  const periods = (until: number) =>
    [
      { state: 'up', since: minute(50) },
      { state: 'down', since: minute(until) },
    ] as const;
  expect(since(troubledApp(99, [unready], { periods: periods(59) }))).toBe(40 * 60_000);
  expect(since(troubledApp(99, [unready], { periods: periods(60) }))).toBe(60 * 60_000);
});

it('gives an application no date of another, or of its own rollout', () => {
  const other = { ...zigbee, key: appKey('other') };
  const earlier = check([], [other, { ...zigbee, hasProblem: false }], 5);
  expect(check([earlier], [troubledApp(8, [crashingPod('intel', 8)])], 9).failing[0]?.since).toBe(minute(8));
});
