import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import {
  areSuccessorsScheduled,
  describeStartFirst,
  findReasonToStay,
  hasPodsToReplace,
  isStillRunning,
  listPodsToRelease,
  listPodsToSteer,
  type MoveReading,
  toRetireQuery,
} from '../../../source/domain/drain/moves.ts';
import {
  describeTemporaryChanges,
  findTemporaryChanges,
  withChanges,
  withoutChanges,
} from '../../../source/domain/drain/temporary-changes.ts';
import { upcomingDrainTaint } from '../../../source/domain/kubernetes/drain-marks.ts';
import { parseWorkloadKey } from '../../../source/domain/kubernetes/workload.ts';
import { withoutPassableBudgets } from '../../../source/domain/preflight/disruptions.ts';
import {
  type CoreObject,
  controlledBy,
  deployedPod,
  deploymentObject,
  nodeObject,
  podObject,
  readWithSurge,
  releasedFrom,
  requesting,
  templateHash,
} from '../../helpers/scheduling.ts';

const nodes = ['a', 'b', 'c'].map((name) => nodeObject(name));
const place = (...objects: readonly CoreObject[]) => readWithSurge([...nodes, ...objects]);
const old = { name: 'default/web-1', workload: 'Deployment default/web', hash: templateHash };
const released = deployedPod('web-1', 'a', {}, releasedFrom('web'));
const leaving = { deletionTimestamp: '2026-01-01T00:00:00Z' };
const unready = (pod: CoreObject): CoreObject => ({ ...pod, status: {} }) as CoreObject;

it('releases one pod of a Deployment at a time, and none that is leaving', async () => {
  const pods = [
    deployedPod('web-0', 'a', {}, leaving),
    deployedPod('web-1', 'a'),
    deployedPod('web-2', 'a'),
    podObject('other-1', 'a'),
  ];
  expect(
    listPodsToRelease(await place(pods[3] as CoreObject, deploymentObject('web', 2), ...pods.slice(0, 3)), 'a'),
  ).toEqual([{ ...old, deploymentUid: 'web' }]);
});

it.each([
  [true, 'can start first', [deploymentObject('web'), deployedPod('web-1', 'a')]],
  [true, 'was released earlier', [released, deployedPod('web-2', 'b')]],
  [false, 'was released, and is leaving', [deployedPod('web-1', 'a', {}, { ...releasedFrom('web'), ...leaving })]],
  [false, 'was released on another node', [deployedPod('web-1', 'b', {}, releasedFrom('web'))]],
  [false, 'cannot start first', [podObject('web-1', 'a')]],
])('a drain must be ours (%s) if a pod %s', async (isOurs, _, objects) => {
  expect(hasPodsToReplace(await place(...objects), 'a')).toBe(isOurs);
});

it('counts no budget as a blocker that a new pod will satisfy', async () => {
  const placement = await place(deploymentObject('wiki'), deployedPod('wiki-1', 'a'), released, podObject('db-0', 'a'));
  const blocked = ['wiki-1', 'web-1', 'db-0'].map((pod) => ({
    node: 'a',
    pod: `default/${pod}`,
    budget: 'default/any',
  }));
  expect(withoutPassableBudgets({ nodes: [], evictable: {}, blocked, placement }).blocked).toEqual(blocked.slice(2));
});

describe('a pod is sent to the finished nodes', () => {
  const big = requesting({ cpu: '3' });
  it.each([
    [1, 'it is the only one', ['b'], [podObject('web-1', 'a')]],
    [1, 'its replica is on an old node', ['b'], [podObject('web-1', 'a'), podObject('web-2', 'c')]],
    [1, 'its replica there is leaving', ['b'], [podObject('web-1', 'a'), podObject('web-2', 'b', {}, leaving)]],
    [1, 'one of two has no replica', ['b', 'c'], [podObject('web-1', 'a'), podObject('web-2', 'b')]],
    [2, 'each replica gets a node', ['b', 'c'], [podObject('web-1', 'a'), podObject('web-2', 'a')]],
    [0, 'its replica is on the only one', ['b'], [podObject('web-1', 'a'), podObject('web-2', 'b')]],
    [0, 'two replicas would share one', ['b'], [podObject('web-1', 'a'), podObject('web-2', 'a')]],
    [
      0,
      'the one without a replica is full',
      ['b', 'c'],
      [podObject('web-1', 'a', big), podObject('web-2', 'b'), podObject('db-0', 'c', big)],
    ],
    [
      0,
      'it may get no successor',
      ['b'],
      [podObject('job-1', 'a', {}, controlledBy('Job')), podObject('debug', 'a', {}, { ownerReferences: [] })],
    ],
    [0, 'there is none', [], [podObject('web-1', 'a')]],
    [
      0,
      'no drain evicts it',
      ['b'],
      [podObject('agent-1', 'a', {}, controlledBy('DaemonSet')), podObject('web-1', 'a', {}, leaving)],
    ],
  ])('(%i) if %s', async (count, _, preferred, pods) => {
    expect(listPodsToSteer(await place(...pods), 'a', preferred)).toHaveLength(count);
  });

  it.each([{ isReady: false }, { spec: { unschedulable: true } }])('but not to one with %j', async (parts) => {
    expect(listPodsToSteer(await place(nodeObject('d', parts), podObject('web-1', 'a')), 'a', ['d'])).toEqual([]);
  });
});

async function readMoves(
  pods: readonly CoreObject[],
  serving: readonly string[][] = [],
  replicas = 1,
): Promise<MoveReading> {
  const slices = serving.map((names, index) => ({
    ...{ id: String(index), service: 'default/web' },
    endpoints: ['web-1', 'web-2'].map((name) => ({ pod: `default/${name}`, node: '', isReady: names.includes(name) })),
  }));
  return {
    pods: (await place(...pods)).pods,
    slices,
    deployments: new Map([[old.workload, { replicas, minReadySeconds: 0 }]]),
  };
}

it('asks for the Services that have the old pod, ready or not, or for all if they are unknown', () => {
  const slices = ['web', 'wiki'].map((id) => ({
    ...{ id, service: `default/${id}` },
    endpoints: [{ pod: `default/${id}-1`, node: 'a', isReady: false }],
  }));
  expect(toRetireQuery([old], slices)).toEqual({
    workloads: [parseWorkloadKey(old.workload)],
    services: ['default/web'],
  });
  expect(toRetireQuery([old], undefined).services).toBeNull();
});

const successor = deployedPod('web-2', 'b');

it.each<[string | null, string, Parameters<typeof readMoves>]>([
  ['not created yet', 'it is alone', [[released, deployedPod('wiki-1', 'b')]]],
  ['not created yet', 'somebody has given it its label back', [[deployedPod('web-1', 'a')]]],
  ['not created yet', 'the only other pod is leaving', [[released, deployedPod('web-2', 'b', {}, leaving)]]],
  [
    'not created yet',
    'the only other pod is released too',
    [[released, deployedPod('web-2', 'b', {}, releasedFrom('web'))]],
  ],
  ['not created yet', 'only its old sibling is ready', [[released, successor], [], 2]],
  ['not scheduled', 'a new pod has no node', [[released, successor, deployedPod('web-3', null)], [], 2]],
  ['not ready', 'the new pod is starting', [[released, unready(successor)]]],
  ['not in the Service default/web yet', 'only it is an endpoint', [[released, successor], [['web-1']]]],
  [
    null,
    'the new pod is an endpoint in another slice',
    [
      [released, successor],
      [['web-1'], ['web-2']],
    ],
  ],
  [null, 'it is in no Service', [[released, successor], [[]]]],
  [null, 'its Deployment was scaled to 0', [[released], [['web-1']], 0]],
])('the old pod stays with the reason %j if %s', async (reason, _, parts) => {
  expect(findReasonToStay(await readMoves(...parts), old)).toBe(reason);
});

it('knows whether the old pod still runs', async () => {
  const lists = [[released, successor], [deployedPod('web-1', 'a', {}, leaving)], [successor]];
  expect(await Promise.all(lists.map(async (pods) => isStillRunning(await readMoves(pods), old)))).toEqual([
    true,
    false,
    false,
  ]);
});

it.each([
  [true, 'each has a node', [deployedPod('web-3', 'c'), deployedPod('wiki-2', 'c')]],
  [false, 'one is pending', [deployedPod('web-3', null), deployedPod('wiki-2', 'c')]],
  [false, 'one is missing', [deployedPod('web-3', 'c')]],
  [false, 'one is leaving again', [deployedPod('web-3', 'c', {}, leaving), deployedPod('wiki-2', 'c')]],
])('the successors count as scheduled (%s) if %s', async (isScheduled, _, added) => {
  const before = await place(
    deployedPod('web-1', 'a'),
    successor,
    deployedPod('wiki-1', 'a'),
    deployedPod('other-1', 'a'),
  );
  const now = await readMoves([released, successor, ...added]);
  expect(areSuccessorsScheduled(before, now, ['default/web-1', 'default/wiki-1'])).toBe(isScheduled);
});

describe('temporary changes', () => {
  it('are found in the cluster, except a pod that is leaving, has its label again or has no valid hash', async () => {
    const { annotations } = releasedFrom('web');
    const placement = await place(
      nodeObject('d', { spec: { taints: [{ key: 'other', effect: 'PreferNoSchedule' }, upcomingDrainTaint] } }),
      nodeObject('e', { spec: { taints: [{ key: 'other', effect: 'PreferNoSchedule' }] } }),
      released,
      deployedPod('web-2', 'a', {}, { ...releasedFrom('web'), ...leaving }),
      deployedPod('web-3', 'a', {}, { annotations }),
      deployedPod(
        'web-4',
        'a',
        {},
        { ...releasedFrom('web'), annotations: { 'talos-tui/pod-template-hash': 'a\u001b[2Jb' } },
      ),
    );
    expect(findTemporaryChanges(placement)).toEqual({ pods: [old], nodes: ['d'] });
  });

  it('are listed once, until they are undone', () => {
    const both = withChanges({ pods: [old], nodes: ['b'] }, { pods: [{ ...old }], nodes: ['b', 'c'] });
    expect(both).toEqual({ pods: [old], nodes: ['b', 'c'] });
    expect(withoutChanges(both, { nodes: ['b'] })).toEqual({ pods: [old], nodes: ['c'] });
    expect(withoutChanges(both, { pods: [{ ...old, name: 'default/web-2' }] })).toEqual(both);
  });

  it('are named with the commands that undo them', () => {
    expect(describeTemporaryChanges({ pods: [old], nodes: ['b', 'c'] }, formatUnboundStep)).toEqual([
      'pod default/web-1 runs beside its replacement; to keep only one: kubectl label pod -n default web-1 pod-template-hash=5d8f',
      'new pods avoid b, c because of a taint; to remove it: kubectl taint nodes b c talos-tui/upcoming-drain-',
    ]);
    expect(describeTemporaryChanges({ pods: [], nodes: [] }, formatUnboundStep)).toEqual([]);
  });
});

it('leaves a drain to others if the pods or the name of the node are unknown', async () => {
  const placement = await place(released, deployedPod('web-2', null, {}, releasedFrom('web')));
  expect([hasPodsToReplace(undefined, 'a'), hasPodsToReplace(placement, null)]).toEqual([false, false]);
});

it('announces new pods first only if a node is drained and some pod may run twice', async () => {
  const may = await place(deploymentObject('web'), deployedPod('web-1', 'a'), podObject('other-1', 'a'));
  const mayNot = await place(podObject('other-1', 'a'));
  const count = (...requests: readonly (object | undefined)[]) =>
    describeStartFirst(requests.map((forecastRequest) => ({ forecastRequest })) as never).length;
  expect([
    count(undefined, { evicted: 'none', placement: mayNot }, { evicted: 'all', placement: may }),
    count({ evicted: 'none', placement: may }),
    count({ evicted: 'all', placement: mayNot }),
    count(undefined),
  ]).toEqual([1, 0, 0, 0]);
});

it('does not count the pod of another workload as a successor', async () => {
  const before = await place(deployedPod('web-1', 'a'));
  const now = await readMoves([released, deployedPod('wiki-1', 'b')]);
  expect(areSuccessorsScheduled(before, now, ['default/web-1'])).toBe(false);
});
