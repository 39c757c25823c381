import { describe, expect, it } from 'vitest';
import { buildReportText } from '../../../source/commands/views/output.ts';
import { AppRecorder } from '../../../source/domain/apps/recorder.ts';
import { listProblemApps } from '../../../source/domain/apps/summary.ts';
import { withError } from '../../../source/domain/base/loaded.ts';
import { buildTimelineEntries } from '../../../source/domain/timeline/entries.ts';
import { trackProblemPeriods } from '../../../source/domain/timeline/observe.ts';
import { type AppListState, initialAppList } from '../../../source/state/apps/app-list.ts';
import { selectEtcd } from '../../../source/state/selectors.ts';
import { cancelledFailure } from '../../../source/talosctl/runner.ts';
import { headerTexts } from '../../../source/ui/format/header.ts';
import { appsView } from '../../../source/views/apps.ts';
import { appKey, appPod, crashLoop, openRecorder } from '../../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { mutingApp } from '../../helpers/mutes.ts';
import { ok, readAt } from '../../helpers/nodes.ts';

const web = appPod('web-1', 'intel');

it('keeps when an application was up, short of replicas and down', () => {
  const { change, app } = openRecorder(web, appPod('web-2', 'ryzen'));
  change(10, 'web-1', { problem: 'not ready' });
  change(20, 'web-2', { problem: 'not ready' });
  expect(app('web', 30)?.periods.map(({ state, since }) => `${since} ${state}`)).toEqual([
    '0 up',
    '10000 short',
    '20000 down',
  ]);
});

it('counts a failed probe, its crash and the restart as one failure', () => {
  const { change, app } = openRecorder(web);
  change(100, 'web-1', { problem: 'not ready' });
  change(110, 'web-1', { crash: crashLoop.crash });
  change(112, 'web-1', { problem: null, restarts: 1 });
  expect(app('web', 120)?.failures).toMatchObject([{ at: 100_000, crash: 'exit code 1', readyMs: 100_000 }]);
});

it.each([
  ['a single restart', {}, {}, 59, false],
  ['a minute without a ready pod', {}, {}, 61, true],
  ['a crash loop', crashLoop, {}, 1, true],
  ['a slow rollout', {}, { isRollingOut: true }, 500, false],
  ['a stuck rollout', {}, { isRollingOut: true }, 700, true],
])('tells trouble from routine: %s', (_, pod, owner, seconds, hasProblem) => {
  const { own, change, app } = openRecorder(web);
  own('web', owner);
  change(0, 'web-1', { problem: 'starting', ...pod });
  expect(app('web', seconds)).toMatchObject({ state: 'down', hasProblem });
});

it('does not believe a pod on a node that is down, and wants no daemon there', () => {
  const { recorder, at } = openRecorder(web, appPod('agent', 'intel', { workload: 'DaemonSet apps/agent' }));
  recorder.setDownNodes(new Set(['intel']));
  expect([...at(5).values()]).toMatchObject([{ state: 'down', reason: 'its node is down' }, { state: 'up' }]);
});

it('records the time that it did not see', () => {
  const { recorder, app } = openRecorder(web);
  recorder.markUnseen(5000);
  expect(app('web', 60)?.periods).toMatchObject([
    { state: 'up' },
    { state: 'not seen', since: 5000 },
    { state: 'up', since: 60_000 },
  ]);
});

it('keeps an application without pods until its owner wants none', () => {
  const { recorder, own, app } = openRecorder(web);
  own('web', { problem: 'exceeded quota' });
  recorder.removePod(web.id);
  expect(app('web', 1)).toMatchObject({ state: 'down', reason: 'exceeded quota' });
  own('web', { wanted: 0 });
  expect(app('web', 2)).toBeUndefined();
});

it("gives the kubelet's reason for a pod that it refused", () => {
  const { own, change, app } = openRecorder({ ...web, phase: 'Pending', problem: 'starting' });
  own('web');
  change(1, 'web-1', { phase: 'Failed', problem: 'AppArmor' });
  expect(app('web', 2)?.reason).toBe('intel refuses its pods: AppArmor');
});

it.each([
  ['keeps', { releasedHash: '5d8f' }, 'intel refuses its pods: AppArmor'],
  ['drops', {}, null],
])("%s the kubelet's reason beside a ready pod with %j", (_, pod, refusal) => {
  const starting = { ...web, phase: 'Pending', problem: 'starting' };
  const { own, change, app } = openRecorder(starting, appPod('web-0', 'ryzen', pod));
  own('web');
  change(1, 'web-1', { phase: 'Failed', problem: 'AppArmor' });
  expect(app('web', 2)).toMatchObject({ state: 'up', refusal });
});

it('returns the same record while nothing changes', () => {
  const { at } = openRecorder(web);
  expect(at(600)).toBe(at(1));
});

describe('an application that is down', () => {
  const value = openRecorder(web, appPod('db-1', 'intel', crashLoop)).at(0);
  const cluster = { ...clusterOf(homelabNodes), apps: ok(value) };

  it('is in the header, unless it is muted or not seen', () => {
    const stale = withError(cluster.apps, cancelledFailure, 0);
    expect(headerTexts(cluster).join()).toMatch(/✖ 1 of 2 apps down.*● nodes healthy/);
    expect(headerTexts({ ...cluster, incidents: mutingApp(appKey('db')) })).toContain('1 of 2 apps up');
    expect(headerTexts({ ...cluster, apps: stale })).toContain('apps not seen');
  });

  it('comes first in the list, and decides its exit code', () => {
    const usages = new Map([[web.id, { id: web.id, memoryBytes: 2 ** 29, cpuSeconds: 0, cpuPercent: 5 }]]);
    const print = (list: Partial<AppListState>) =>
      buildReportText(appsView, { cluster, viewState: { ...initialAppList, usages, ...list }, nodes: [], now: 0 });
    expect(print({})).toEqual({
      exitCode: 1,
      text: expect.stringMatching(/db +0\/1 .*CrashLoopBackOff.*\n.*web .* 512 MiB/),
    });
    expect(print({ sort: 'memory' }).text).toMatch(/web.*\n.*db/);
    expect(print({ names: ['WEB'] }).exitCode).toBe(0);
  });

  it('gets more room for its reason, unless it is muted or the list is sorted by usage', () => {
    function getRoom(list: Partial<AppListState>, incidents?: ReturnType<typeof mutingApp>) {
      const input = {
        cluster: { ...cluster, incidents },
        viewState: { ...initialAppList, ...list },
        nodes: [],
        now: 0,
      };
      return appsView.table(input).columns.find(({ grows }) => grows)?.min;
    }
    expect([getRoom({}), getRoom({}, mutingApp(appKey('db'))), getRoom({ sort: 'cpu' })]).toEqual([36, 14, 14]);
  });

  it('enters the timeline', () => {
    const apps = listProblemApps(cluster).map((one) => ({ ...one, since: readAt - 300_000 }));
    const { watching } = trackProblemPeriods(null, {
      at: readAt,
      nodes: homelabNodes,
      etcd: selectEtcd(cluster),
      members: null,
      problem: null,
      problems: [],
      apps,
    });
    const entries = buildTimelineEntries({
      notes: [watching.watch, ...watching.open.values()],
      nodes: homelabNodes,
      changes: [],
      now: readAt,
    });
    expect(entries).toMatchObject([{ text: expect.stringContaining('apps/db down'), nodes: [{ name: 'intel' }] }]);
  });
});

it.each([
  [{ hasReadyPods: true } as const, undefined],
  [{}, 'down'],
])('calls an owner with %j and no known pod %s', (status, state) => {
  const recorder = new AppRecorder();
  const id = appKey('web');
  recorder.setOwner(id, { id, wanted: 2, isRollingOut: false, problem: null, ...status });
  expect(recorder.settle(0).get(id)?.state).toBe(state);
});

it('calls an application up again when its node is back', () => {
  const { recorder, app } = openRecorder(web);
  recorder.setDownNodes(new Set(['intel']));
  expect(app('web', 5)?.state).toBe('down');
  recorder.setDownNodes(new Set());
  expect(app('web', 10)?.state).toBe('up');
});

describe('a rollout behind a ready old pod', () => {
  it.each([
    ['is routine while the new pod starts', { problem: 'starting' }, {}, 500, ''],
    ['is stuck after ten minutes', { problem: 'starting' }, {}, 700, 'rollout is stuck: starting'],
    ['is stuck at once in a crash loop', crashLoop, {}, 1, `rollout is stuck: ${crashLoop.problem}`],
    [
      'is stuck at its own deadline',
      { problem: 'starting' },
      { isPastDeadline: true },
      30,
      'rollout is stuck: starting',
    ],
    ['names a quota', null, { isPastDeadline: true, problem: 'exceeded quota' }, 1, 'rollout is stuck: exceeded quota'],
    [
      'names the deadline if nothing else',
      null,
      { isPastDeadline: true },
      1,
      'rollout is stuck: ProgressDeadlineExceeded',
    ],
    ['is fine if the new pod is a filler', { problem: 'no room', isFiller: true }, { isPastDeadline: true }, 700, ''],
  ] as const)('%s', (_, pod, owner, seconds, reason) => {
    const { recorder, own, app } = openRecorder(web);
    own('web', { isRollingOut: true, ...owner });
    if (pod) recorder.putPod(appPod('web-2', 'ryzen', pod), 0);
    app('web', 0);
    expect(app('web', seconds)).toMatchObject({ state: 'up', reason, hasProblem: reason !== '' });
  });

  it('is in the header and the list', () => {
    const { own, at } = openRecorder(web, appPod('web-2', 'ryzen', crashLoop));
    own('web');
    const cluster = { ...clusterOf(homelabNodes), apps: ok(at(1)) };
    expect(headerTexts(cluster)).toContain('▲ 1 of 1 app degraded');
    expect(buildReportText(appsView, { cluster, viewState: initialAppList, nodes: [], now: 0 })).toEqual({
      exitCode: 1,
      text: expect.stringMatching(/web +1\/1 +▲ rollout is stuck: CrashLoopBackOff/),
    });
  });
});

it.each([
  [{ isFiller: true } as const, '1 app up'],
  [{}, '✖ 1 of 2 apps down'],
])('with a pending pod %j, the header says "%s"', (more, text) => {
  const value = openRecorder(web, appPod('filler-1', '', { problem: 'no room', ...more })).at(3000);
  expect(headerTexts({ ...clusterOf(homelabNodes), apps: ok(value) })).toContain(text);
});

it('fails the command if a name matches no application', () => {
  const cluster = { ...clusterOf(homelabNodes), apps: ok(openRecorder(web).at(0)) };
  const input = { cluster, viewState: { ...initialAppList, names: ['web', 'jelyfin'] }, nodes: [], now: 0 };
  expect([appsView.exitCode(input), appsView.warnings?.(input)]).toEqual([1, ['No application matches "jelyfin".']]);
});

it('keeps an application in trouble between its crashes, until it has run twice as long', () => {
  const { stumble, app } = openRecorder(web);
  for (const seconds of [100, 152, 204]) stumble(seconds, 'web-1');
  expect(app('web', 300)).toMatchObject({ state: 'up', hasProblem: true, trouble: 'between crashes' });
  expect(app('web', 310)).toMatchObject({ hasProblem: false, reason: '' });
});

it('ends the trouble of a single crash as soon as the pod is ready', () => {
  const { change, app } = openRecorder(web);
  change(100, 'web-1', { problem: 'not ready', crash: crashLoop.crash });
  expect(app('web', 170)?.hasProblem).toBe(true);
  change(180, 'web-1', { problem: null, restarts: 1 });
  expect(app('web', 180)?.hasProblem).toBe(false);
});

it('times a rollout from its last progress, also while its last pod starts', () => {
  const starting = ['web-2', 'web-3'].map((name) => appPod(name, 'intel', { problem: 'starting' }));
  const { own, change, app } = openRecorder(web, ...starting);
  own('web', { wanted: 3, isRollingOut: true });
  change(500, 'web-2', { problem: null });
  own('web', { wanted: 3 });
  expect(app('web', 1000)?.hasProblem).toBe(false);
  expect(app('web', 1100)?.hasProblem).toBe(true);
});

it('stays in trouble if the restarted pod shows no crash, because its sandbox was killed too', () => {
  const { change, app } = openRecorder(web);
  change(30, 'web-1', crashLoop);
  change(50, 'web-1', { problem: null, isInCrashLoop: false, crash: null });
  expect(app('web', 80)?.trouble).toBe('between crashes');
});

it('does not say that all is well while a rollout has no ready pod, unless its application is muted', () => {
  const { own, change, at } = openRecorder(web);
  own('web', { isRollingOut: true });
  change(0, 'web-1', { problem: 'starting' });
  const cluster = { ...clusterOf(homelabNodes), apps: ok(at(40)) };
  const answer = (incidents?: ReturnType<typeof mutingApp>) =>
    appsView.verdict({ cluster: { ...cluster, incidents }, viewState: initialAppList, nodes: [], now: 0 }).text;
  expect(answer()).toBe('1 application is not ready.');
  expect(answer(mutingApp(appKey('web')))).toBe('No application needs attention.');
});
