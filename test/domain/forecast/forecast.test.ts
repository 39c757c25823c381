import { describe, expect, it } from 'vitest';
import { forecastDrain, isWaitingForNode } from '../../../source/domain/forecast/forecast.ts';
import {
  appTerm,
  type CoreObject,
  claiming,
  controlledBy,
  hostKey,
  nextTo,
  nodeObject as node,
  podObject as pod,
  readPlacementOf,
} from '../../helpers/scheduling.ts';
import { cores, getWebFate, placeOnTwoNodes, tainted, terminating } from './fate-lab.ts';

const onA = { nodeSelector: { [hostKey]: 'a' } };
const pinnedBy = (manager: string) => ({
  managedFields: [{}, { manager, fieldsV1: { 'f:spec': { 'f:nodeName': {} } } }],
});

describe('forecastDrain', () => {
  it('lists each evicted workload, worst first', async () => {
    const placement = await placeOnTwoNodes([
      pod('web-0', 'a'),
      pod('web-1', 'b'),
      pod('wiki', 'a'),
      pod('blog', 'a'),
      pod('db', 'a', onA),
      pod('debug', 'a', {}, { ownerReferences: [] }),
      pod('backup', 'a', {}, controlledBy('Job', 'backup')),
      pod('agent', 'a', {}, controlledBy('DaemonSet')),
      pod('static', 'a', {}, controlledBy('Node')),
      pod('mirror', 'a', {}, { annotations: { 'kubernetes.io/config.mirror': '' } }),
      pod('old', 'a', {}, terminating),
    ]);
    expect(
      forecastDrain(placement, 'a').map(({ key, outcome, reason, pods }) => [key, outcome, reason, ...pods]),
    ).toEqual([
      ['Pod default/debug', 'lost', 'no owner', { name: 'default/debug', fate: 'lost' }],
      ['ReplicaSet default/db', 'down', 'node selector', { name: 'default/db', fate: 'stays' }],
      ['Job default/backup', 'unknown', 'its Job may not retry', { name: 'default/backup', fate: 'unknown' }],
      ['ReplicaSet default/blog', 'restarts elsewhere', null, { name: 'default/blog', fate: 'moves' }],
      ['ReplicaSet default/wiki', 'restarts elsewhere', null, { name: 'default/wiki', fate: 'moves' }],
      ['ReplicaSet default/web', 'keeps running', null, { name: 'default/web-0', fate: 'moves' }],
    ]);
  });

  const unready = { ...pod('web-1', 'b'), status: {} };
  it.each<[string, string, ...CoreObject[]]>([
    ['is ready', 'keeps running', pod('web-1', 'b')],
    ['is not ready', 'down', unready],
    ['is stopping', 'down', pod('web-1', 'b', onA, terminating)],
    ['is on a node that is down', 'down', pod('web-1', 'b'), node('b', { isReady: false })],
    ['is on a cordoned node', 'keeps running', pod('web-1', 'b'), node('b', { spec: { unschedulable: true } })],
    ['may be preempted', 'unknown', pod('web-1', 'b', cores(3)), pod('x', 'a', { ...cores(3), priority: 1 })],
    [
      'is safe from preemption on a cordoned node',
      'keeps running',
      pod('web-1', 'b', cores(3)),
      node('b', { spec: { unschedulable: true } }),
      pod('x', 'a', { ...cores(3), priority: 1 }),
    ],
    [
      'is too small to be worth preempting',
      'keeps running',
      pod('web-1', 'b', cores(1)),
      ...['a', 'b'].map((name) => pod(name.repeat(2), name, { ...cores(3), priority: 1 })),
    ],
    ['moves', 'restarts elsewhere', pod('web-1', 'a')],
  ])('if one replica stays and the other %s: %s', async (_, outcome, ...rest) => {
    const forecast = forecastDrain(await placeOnTwoNodes([...rest, pod('web-0', 'a', onA)]), 'a');
    expect(forecast.find(({ key }) => key.endsWith('/web'))).toMatchObject({ outcome, reason: 'node selector' });
  });

  it.each([
    ['StatefulSet', 'moves', {}],
    ['ReplicationController', 'moves', {}],
    ['Cluster', 'unknown: its operator decides', {}],
    ['InstanceManager', 'stays: pinned to this node', pinnedBy('longhorn-manager')],
    ['ReplicaSet', 'stays: pinned to this node', pinnedBy('kube-controller-manager')],
    ['ReplicaSet', 'moves', pinnedBy('velero')],
  ])('a pod of a %s %s', async (kind, fate, metadata) => {
    expect(await getWebFate([pod('web', 'a', {}, { ...controlledBy(kind, 'web'), ...metadata })])).toBe(fate);
  });

  it('counts on no node that is away, and leaves room for its pods', async () => {
    const objects = [pod('web', 'a', cores(3)), node('c'), pod('x', 'c', cores(3))];
    expect(await getWebFate(objects)).toBe('moves');
    expect(await getWebFate(objects, ['c'])).toBe('unknown: tight fit');
    expect(await getWebFate(objects, ['b', 'c'])).toBe('stays: other nodes are unavailable');
  });

  it('is unknown if one replica moves and the other may be preempted', async () => {
    const objects = [pod('web-0', 'a'), pod('web-1', 'b', cores(3)), pod('x', 'a', { ...cores(3), priority: 1 })];
    expect(forecastDrain(await placeOnTwoNodes(objects), 'a')[0]).toMatchObject({
      outcome: 'unknown',
      reason: 'preemption',
      pods: [{ fate: 'moves' }],
    });
  });

  it.each([
    ['unschedulable', 'unknown: tolerates the cordon'],
    ['not-ready', 'moves'],
  ])('beside a dead, cordoned node, a pod that tolerates only %s: %s', async (taint, fate) => {
    const tolerations = [{ key: `node.kubernetes.io/${taint}`, operator: 'Exists' }];
    const dead = node('c', { isReady: false, spec: { unschedulable: true } });
    expect(await getWebFate([pod('web', 'a', { tolerations }), dead])).toBe(fate);
  });

  it('gives the reason of the replica whose fate is unknown', async () => {
    expect(await getWebFate([pod('web-0', 'a', onA), pod('web-1', 'a', { schedulerName: 'x' })])).toBe(
      'stays: another scheduler',
    );
  });

  it('tells a pinned pod from one that is otherwise the same', async () => {
    expect(await getWebFate([pod('x', 'a', {}, pinnedBy('kube-controller-manager')), pod('web', 'a')])).toBe('moves');
  });

  it('says that a cluster has only one node', async () => {
    const placement = await readPlacementOf([node('a'), pod('web', 'a')]);
    expect(forecastDrain(placement, 'a')).toMatchObject([{ outcome: 'down', reason: 'no other node' }]);
    expect(forecastDrain(placement, 'gone')).toEqual([]);
  });
});

describe('isWaitingForNode', () => {
  const taints = [{ key: 'node.kubernetes.io/not-ready', effect: 'NoExecute' }];
  const rebooting = node('a', { isReady: false, spec: { unschedulable: true, taints } });
  it.each<[string, boolean, object, ...CoreObject[]]>([
    ['needs the node', true, onA, rebooting],
    ['fits elsewhere', false, {}, rebooting],
    ['has no room elsewhere', true, cores(3), pod('x', 'b', cores(3))],
    ['has no room there either', false, cores(3), rebooting, pod('x', 'a', cores(3)), pod('y', 'b', cores(3))],
    ['is kept off by a taint', false, onA, tainted('a')],
    ['needs another node', false, { nodeSelector: { [hostKey]: 'b' } }, node('b', { isReady: false })],
    ['follows a pod that needs the node', true, nextTo(appTerm('db')), rebooting, pod('db', null, onA)],
    ['has an unknown volume', true, claiming('data')],
    ['has another scheduler', true, { schedulerName: 'volcano' }],
    ['fits elsewhere, unlike another pending one', false, {}, pod('db', null, onA)],
    ['is scheduled', false, { ...onA, nodeName: 'a' }],
  ])('a pod that %s: %s', async (_, isWaiting, spec, ...rest) => {
    expect(isWaitingForNode(await placeOnTwoNodes([...rest, pod('web', null, spec)]), 'default/web', ['a'])).toBe(
      isWaiting,
    );
  });
});
