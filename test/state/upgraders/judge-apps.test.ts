import { expect, it } from 'vitest';
import type { Application, AppPod } from '../../../source/domain/apps/types.ts';
import { trackOutsideUpgrade } from '../../../source/domain/upgraders/outside-upgrade.ts';
import { createAppJudge } from '../../../source/state/apps/judge-apps.ts';
import { appKey, appPod } from '../../helpers/apps.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { crashingPod, minute, troubledApp, tupprAt, upgradeNodes } from '../../helpers/upgrades.ts';

const nodes = upgradeNodes({ silent: 0, isCordoned: true });
const input = { nodes, upgraders: [tupprAt({ current: ['intel'] })], isOurs: () => false, now: minute(1) };
const upgrading = trackOutsideUpgrade(null, input) ?? expect.unreachable();
const rebooting = clusterOf(nodes, { outsideUpgrade: upgrading });
const starting = clusterOf(upgradeNodes(), {
  outsideUpgrade: { ...upgrading, nodes: upgrading.nodes.map((one) => ({ ...one, endedAt: minute(2) })) },
});

const waitingPod = (node: string, more: Partial<AppPod> = {}) =>
  appPod('db-1', node, { problem: 'Pending', started: 0, ...more });
const database = (node = '', since = 0, more: Partial<Application> = {}) =>
  troubledApp(since, [waitingPod(node)], { key: appKey('db'), ...more });
const toRecord = (...apps: readonly Application[]) => new Map(apps.map((app) => [app.key, app]));
const listProblemJobs = (state: typeof rebooting, ...apps: readonly Application[]) =>
  [...createAppJudge()(toRecord(...apps), state, minute(3)).values()].flatMap(({ key, hasProblem }) =>
    hasProblem ? key : [],
  );

it('raises no alarm for an application that waits for the node, or starts on it afterwards', () => {
  expect(listProblemJobs(rebooting, database())).toEqual([]);
  expect(listProblemJobs(rebooting, database('intel'))).toEqual([]);
  expect(listProblemJobs(starting, database('intel'))).toEqual([]);
  expect(listProblemJobs(clusterOf(nodes), database())).toHaveLength(1);
});

it('raises no alarm for one that starts on the uncordoned node before the controller has moved on', () => {
  const uncordoned = clusterOf(upgradeNodes(), { outsideUpgrade: upgrading });
  expect(listProblemJobs(uncordoned, database('intel'))).toEqual([]);
  expect(listProblemJobs(uncordoned, troubledApp(2, [crashingPod('intel', 2)]))).toHaveLength(1);
});

it('raises no alarm for a moved pod that pulls its image, but for one that cannot', () => {
  const periods = [{ state: 'down', since: minute(0), isDisrupted: true }] as const;
  const moved = (more: Partial<AppPod>) => troubledApp(0, [waitingPod('ryzen', more)], { periods });
  expect(listProblemJobs(rebooting, moved({}))).toEqual([]);
  expect(listProblemJobs(rebooting, moved({ message: 'Back-off pulling image' }))).toHaveLength(1);
  expect(listProblemJobs(rebooting, moved({ started: 1 }))).toHaveLength(1);
  expect(listProblemJobs(rebooting, database('ryzen'))).toHaveLength(1);
});

it('raises the alarm for a crash on the node that has just come back', () => {
  expect(listProblemJobs(starting, troubledApp(2, [crashingPod('intel', 2)]))).toHaveLength(1);
});

it('excuses an application only if all its failing pods wait for the node', () => {
  const withPod = (pod: AppPod) => troubledApp(0, [waitingPod(''), pod]);
  expect(listProblemJobs(rebooting, withPod(appPod('db-2', 'ryzen')))).toEqual([]);
  expect(listProblemJobs(rebooting, withPod(crashingPod('ryzen', 0)))).toHaveLength(1);
  expect(listProblemJobs(starting, withPod(crashingPod('intel', 0, { isInCrashLoop: false })))).toHaveLength(1);
});

it('excuses what went down after such an application, but not what did before it', () => {
  const client = (since: number) => troubledApp(since, [crashingPod('ryzen', -500)]);
  expect(listProblemJobs(rebooting, database(), client(1))).toEqual([]);
  expect(listProblemJobs(rebooting, database('', 0, { hasProblem: false }), client(0))).toEqual([]);
  expect(listProblemJobs(rebooting, database(), client(-1))).toEqual([appKey('zigbee')]);
  expect(listProblemJobs(rebooting, database('', 0, { state: 'short' }), client(1))).toEqual([appKey('zigbee')]);
});

it('waits for the back-off of a client after its server is back, until it crashes again', () => {
  const judge = createAppJudge();
  const client = (at: number) =>
    troubledApp(1, [crashingPod('ryzen', -500, { crash: { at: minute(at), reason: '', container: '' } })]);
  const hasProblem = (at: number, now: number) =>
    judge(toRecord(client(at)), clusterOf(upgradeNodes()), minute(now)).get(appKey('zigbee'))?.hasProblem;
  judge(toRecord(database(), client(2)), rebooting, minute(3));
  expect([hasProblem(2, 8.9), hasProblem(2, 9), hasProblem(4, 5)]).toEqual([false, true, true]);
});

it('gives a pod without a node a minute after its node is back, also while the next one is away', () => {
  const judge = createAppJudge();
  const record = toRecord(troubledApp(0, [waitingPod('', { createdAt: minute(0) })]));
  const next = upgradeNodes({ upgraded: 2 }, { isCordoned: true });
  const outsideUpgrade = trackOutsideUpgrade(null, {
    ...input,
    nodes: next,
    upgraders: [tupprAt({ current: ['m1mac'] })],
  });
  const hasProblem = (now: number) =>
    judge(record, clusterOf(next, { outsideUpgrade }), minute(now)).get(appKey('zigbee'))?.hasProblem;
  judge(record, rebooting, minute(2));
  expect([hasProblem(2.9), hasProblem(3)]).toEqual([false, true]);
});

it('keeps reporting what was in trouble before the node went down', () => {
  const judge = createAppJudge();
  const record = toRecord(database());
  judge(record, clusterOf(upgradeNodes()), minute(2));
  expect(judge(record, rebooting, minute(3))).toBe(record);
  expect(listProblemJobs(rebooting, database('', -28))).toHaveLength(1);
});

it('returns the same record while nothing changes', () => {
  const judge = createAppJudge();
  const record = toRecord(database());
  expect(judge(record, rebooting, minute(2))).toBe(judge(record, rebooting, minute(3)));
});

it.each([
  ['FailedCreatePodSandBox', '401 Unauthorized', 0.5, true],
  ['FailedCreatePodSandBox', '401 Unauthorized', 2, false],
  ['FailedCreatePodSandBox', 'context deadline exceeded', 0.5, false],
  ['FailedMount', 'mount.nfs: Connection refused', 0.5, false],
])(
  'with %s "%s" since minute %d, the alarm comes as soon as the node has had its time: %s',
  (reason, message, at, expected) => {
    const pod = waitingPod('intel', { phase: 'Pending', createdAt: minute(0) });
    const [namespace = '', name] = pod.id.split('/');
    const events = [{ namespace, object: `Pod/${name}`, reason, message, at: minute(at), lastAt: minute(3) }];
    const record = toRecord(troubledApp(0, [pod], { events }));
    const judge = createAppJudge();
    expect(judge(record, starting, minute(3)).get(appKey('zigbee'))?.hasProblem).toBe(false);
    expect(judge(record, clusterOf(upgradeNodes()), minute(3.1)).get(appKey('zigbee'))?.hasProblem).toBe(expected);
  },
);
