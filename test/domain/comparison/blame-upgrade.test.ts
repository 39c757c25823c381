import { describe, expect, it } from 'vitest';
import type { AppCheck, FailingApp } from '../../../source/domain/apps/app-checks.ts';
import { formatAppProblem, summarizeApps } from '../../../source/domain/apps/summary.ts';
import type { Application } from '../../../source/domain/apps/types.ts';
import { type BlameInput, blameUpgrades } from '../../../source/domain/comparison/blame-upgrade.ts';
import { appKey, appPod } from '../../helpers/apps.ts';
import { ok } from '../../helpers/nodes.ts';
import { crashingPod, minute, newTalos, oldTalos, troubledApp, upgradeNodes } from '../../helpers/upgrades.ts';

const check = (at: number, until: number, ...failing: readonly Partial<FailingApp>[]): AppCheck => ({
  ...{ at: minute(at), until: minute(until), count: 10 },
  failing: failing.map((one) => ({ key: appKey('zigbee'), version: newTalos, since: minute(1), changedAt: 0, ...one })),
});
const evening = check(-900, -480);
const upgraded = upgradeNodes({ upgraded: 0 }, { upgraded: 5 }, { upgraded: 10 });
const zigbee = troubledApp(1, [crashingPod('intel', -2)]);

const blame = (app: Application, more: Partial<BlameInput> = {}) =>
  blameUpgrades([app], { nodes: upgraded, checks: [evening], now: minute(300), ...more }).get(app.key);
const judged = (app: Application, more: Partial<BlameInput> = {}): string => {
  const found = blame(app, more);
  return found ? `${found.node}${found.isProven ? '' : '?'}` : 'none';
};

it.each([
  [[evening], /^zigbee and 4 more have been failing since /],
  [[], /^zigbee and 4 more were not seen before .*, and fail after that/],
])('speaks of several applications in the plural (%#)', (checks, pattern) => {
  const app = { ...zigbee, blame: blame(zigbee, { checks }) ?? expect.unreachable() };
  expect(formatAppProblem('zigbee and 4 more', app, minute(300), 5)).toMatch(pattern);
});

describe('an application that ran before', () => {
  it('is tied to the upgrade of the node that it fails on, in its line and in the header', () => {
    const found = blame(zigbee) ?? expect.unreachable();
    const app = { ...zigbee, blame: found };
    expect(formatAppProblem('apps/zigbee', app, minute(300))).toMatch(
      /^apps\/zigbee has been failing since intel went from v1.13.3 to v1.13.9 \(by tuppr, .*\d\d:\d\d\): CrashLoopBackOff$/,
    );
    expect(summarizeApps({ apps: ok(new Map([[app.key, app]])) })?.text).toBe(
      '✖ 1 of 1 app down since the upgrade to v1.13.9',
    );
  });

  it('is tied to an upgraded node that it meets days later, while other nodes are old', () => {
    const late = troubledApp(3001, [crashingPod('intel', 3000)]);
    const now = minute(3010);
    expect(judged(late, { nodes: upgradeNodes({ upgraded: 0 }), now })).toBe('intel');
    expect(judged(late, { now })).toBe('none');
  });

  it('is tied to the node that evicted its pod, if that pod finds no node afterwards', () => {
    const pending = (created: number) =>
      troubledApp(created, [
        appPod('zigbee-1', '', { problem: 'Insufficient', createdAt: minute(created), changedAt: null }),
      ]);
    expect(judged(pending(3))).toBe('m1mac');
    expect(judged(pending(60))).toBe('none');
    expect(judged(pending(3), { nodes: upgradeNodes({ upgraded: 0 }, { upgraded: 5 }, { silent: 6 }) })).toBe('none');
    expect(judged(pending(-2), { nodes: upgradeNodes({ upgraded: 0, isCordoned: true }) })).toBe('none');
  });

  it('stays tied to it after the user has restarted it', () => {
    const restarted = troubledApp(290, [crashingPod('intel', 290)], { changedAt: minute(290) });
    expect(judged(restarted, { checks: [evening, check(280, 300, {})] })).toBe('intel');
    expect(judged(restarted)).toBe('none');
  });

  it('stays tied to it after a later drain has moved it to another upgraded node', () => {
    const moved = troubledApp(1, [crashingPod('m1mac', 8)]);
    expect(judged(moved, { checks: [evening, check(2, 3, {})] })).toBe('m1mac');
  });
});

describe('the upgrade is not blamed', () => {
  it.each([
    ['on the old version', oldTalos],
    ['without a node', null],
  ])('if the application failed before, %s', (_, version) => {
    expect(judged(zigbee, { checks: [check(-900, -480, { version })] })).toBe('none');
  });

  it.each([
    ['its Deployment', { ...zigbee, unavailableSince: minute(-31) }],
    ['its pod', troubledApp(1, [crashingPod('intel', -31)])],
    ['a Deployment that was unavailable before its pod was replaced', { ...zigbee, unavailableSince: minute(-3) }],
  ])('if %s shows that it failed before the drain', (_, app) => {
    expect(judged(app)).toBe('none');
  });

  it.each([-59, 0, 20])('if the application was changed %i minutes from the upgrade', (at) => {
    expect(judged({ ...zigbee, changedAt: minute(at) })).toBe('none');
  });

  it('unless it was seen running after that change', () => {
    expect(judged({ ...zigbee, changedAt: minute(-5) }, { checks: [check(-900, -5)] })).toBe('intel');
  });

  it('if the application also fails on an old node', () => {
    const both = troubledApp(1, [crashingPod('intel', -2), crashingPod('ryzen', -2, { id: 'apps/zigbee-2' })]);
    expect(judged(both, { nodes: upgradeNodes({ upgraded: 0 }) })).toBe('none');
    expect(judged(both, { nodes: upgradeNodes({ upgraded: 0 }, {}, { silent: 299 }) })).toBe('intel');
  });

  it('if its restarts show that it ran for hours on the new version', () => {
    const restarts = (count: number) =>
      troubledApp(299, [crashingPod('intel', -2, { restarts: count, changedAt: minute(299) })]);
    expect(judged(restarts(28))).toBe('none');
    expect(judged(restarts(29))).toBe('intel');
  });

  it('if it was seen running on the new version for a while', () => {
    const periods = [
      { state: 'up', since: minute(2) },
      { state: 'down', since: minute(20) },
    ] as const;
    expect(judged(troubledApp(20, [crashingPod('intel', -2)], { periods }))).toBe('none');
  });

  it('while its node is away, or has gone back', () => {
    expect(judged(zigbee, { nodes: upgradeNodes({ upgraded: 0, silent: 299 }) })).toBe('none');
    const versionChange = { from: newTalos, to: oldTalos, at: minute(0), by: 'you' };
    expect(judged(zigbee, { nodes: upgradeNodes().map((node) => ({ ...node, versionChange })) })).toBe('none');
  });

  it('if the application has all its pods', () => {
    expect(judged(troubledApp(1, [appPod('zigbee-1', 'intel')]))).toBe('none');
  });
});

describe('an application that nobody saw before', () => {
  it.each([
    ['never', []],
    ['over a week before', [check(-20_000, -10_100)]],
  ])('is named with the upgrade, but without a claim, if it was checked %s', (_, checks) => {
    expect(judged(zigbee, { checks })).toBe('intel?');
    const app = { ...zigbee, blame: blame(zigbee, { checks }) ?? expect.unreachable() };
    expect(formatAppProblem('zigbee', app, minute(300))).toContain('zigbee was not seen before intel went from');
    expect(summarizeApps({ apps: ok(new Map([[app.key, app]])) })?.text).toBe('✖ 1 of 1 app down');
  });

  it('is tied to the upgrade if its Deployment has been unavailable ever since', () => {
    const since = (at: number, now = 300) =>
      judged({ ...zigbee, unavailableSince: minute(at) }, { checks: [], now: minute(now) });
    expect(since(-2)).toBe('intel');
    // A crash loop makes it available for a moment now and then.
    expect([since(200), since(3, 4)]).toEqual(['intel?', 'intel?']);
  });
});

describe('with several nodes and applications', () => {
  it('takes neither the failure of another application, nor a rollout, for its own', () => {
    const other = { key: appKey('other'), version: oldTalos, changedAt: minute(20) };
    expect(judged(zigbee, { checks: [check(-900, -480, other), check(20, 30), check(280, 300, other)] })).toBe('intel');
    expect(judged(zigbee, { checks: [evening, check(280, 300, { isBrief: true, changedAt: minute(20) })] })).toBe(
      'intel',
    );
  });

  it('counts in the header how many of those in trouble fail since the upgrade', () => {
    const apps = [
      { ...zigbee, blame: blame(zigbee) ?? expect.unreachable() },
      { ...zigbee, key: appKey('other') },
    ];
    expect(summarizeApps({ apps: ok(new Map(apps.map((app) => [app.key, app]))) })?.short).toBe(
      '✖ 2 apps down, at least 1 since the upgrade',
    );
  });

  it('takes no check from after the upgrade for one from before', () => {
    expect(judged(zigbee, { checks: [check(280, 300)] })).toBe('intel?');
  });

  it('follows an application that met the version in the last drain of a slow upgrade', () => {
    const nodes = upgradeNodes({ upgraded: 0 }, { upgraded: 40 }, { upgraded: 80 });
    expect(judged(troubledApp(78, [crashingPod('intel', 78)]), { nodes })).toBe('intel');
    expect(judged(zigbee, { nodes })).toBe('intel');
  });

  it('names the first node, whatever the order of the list, and passes over pods that are ready or away', () => {
    const pods = [crashingPod('ryzen', 8), crashingPod('intel', -2, { id: 'apps/zigbee-2' })];
    expect(judged(troubledApp(1, pods), { nodes: upgraded.toReversed() })).toBe('intel');
    const half = troubledApp(1, [appPod('zigbee-2', 'ryzen'), crashingPod('intel', -2)]);
    expect(judged(half, { nodes: upgradeNodes({ upgraded: 0 }) })).toBe('intel');
  });

  it.each([
    [-0.5, 'intel'],
    [0.1, 'intel'],
    [0.5, 'none'],
  ])('holds a pending pod from minute %d against %s', (at, node) => {
    const pod = appPod('zigbee-1', '', { problem: 'Insufficient', createdAt: minute(at), changedAt: null });
    const app = troubledApp(at, [pod], { unavailableSince: minute(at) });
    expect(judged(app, { nodes: upgradeNodes({ upgraded: 0 }), checks: [], now: minute(5) })).toBe(node);
  });

  it('counts a Deployment as failed before if it was unavailable before its pod was evicted, but not replaced later', () => {
    const app = (created: number) => troubledApp(1, [crashingPod('intel', created)], { unavailableSince: minute(-4) });
    expect([judged(app(-2)), judged(app(1))]).toEqual(['none', 'intel']);
  });
});
