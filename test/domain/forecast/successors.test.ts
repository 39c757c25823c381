import { expect, it } from 'vitest';
import { forecastDrain } from '../../../source/domain/forecast/forecast.ts';
import { listPodsToKeep } from '../../../source/domain/run/move-back.ts';
import {
  type CoreObject,
  controlledBy,
  hostKey,
  nodeObject,
  podObject,
  readPlacementOf,
  requesting,
} from '../../helpers/scheduling.ts';

const nodes = ['a', 'b', 'c'].map((name) => nodeObject(name));
const object = (kind: string, name: string, rest: object, labels = {}) => ({
  kind,
  metadata: { namespace: 'default', name, labels },
  ...rest,
});

async function forecast(...objects: readonly CoreObject[]) {
  const all = forecastDrain(await readPlacementOf([...nodes, ...objects]), 'a');
  return Object.fromEntries(all.map(({ key, reason, outcome }) => [key.split('/')[1], reason ?? outcome]));
}

const moves = 'restarts elsewhere';
const mounting = (path: string) => ({ volumes: [{ hostPath: { path } }] });
const enforcing = (level: string) =>
  object('Namespace', 'default', {}, { 'pod-security.kubernetes.io/enforce': level });
const quota = (used: string) =>
  object('ResourceQuota', 'cpu', { status: { hard: { 'requests.cpu': '1' }, used: { 'requests.cpu': used } } });

it.each([
  [mounting('/dev/ttyUSB0'), [], 'hostPath volume'],
  [mounting('/etc/localtime'), [], moves],
  [{ hostNetwork: true }, [enforcing('baseline')], 'Pod Security may refuse it'],
  [{}, [enforcing('restricted')], 'Pod Security may refuse it'],
  [{}, [enforcing('baseline')], moves],
  [{}, [quota('1500m')], 'its quota is exceeded'],
  [{}, [quota('1')], moves],
])('doubts a successor only for a reason: %j %j', async (spec, others, web) => {
  expect(await forecast(podObject('web', 'a', spec), ...others)).toEqual({ web });
});

it('does not call a pod down whose GPU comes from dynamic resources', async () => {
  const pod = {
    ...podObject('web', 'a', requesting({ 'nvidia.com/gpu': '1' })),
    status: { extendedResourceClaimStatus: {} },
  };
  expect(await forecast(pod)).toEqual({ web: 'dynamic resources' });
});

it.each([
  ['OrderedReady', 'waits for db-0'],
  ['Parallel', moves],
])('knows a StatefulSet that is %s', async (podManagementPolicy, db) => {
  const owner = controlledBy('StatefulSet', 'db');
  const unready = { ...podObject('db-0', 'b', {}, owner), status: {} };
  expect(
    await forecast(
      unready,
      podObject('db-1', 'a', {}, owner),
      object('StatefulSet', 'db', { spec: { podManagementPolicy } }),
    ),
  ).toEqual({ db });
});

it.each([
  ['a', 'Fail', 'its webhook may be down'],
  ['a', 'Ignore', moves],
  ['b', 'Fail', moves],
])('knows a webhook on %s with the policy %s', async (node, failurePolicy, web) => {
  const rules = [{ apiGroups: [''], operations: ['CREATE'], resources: ['pods'] }];
  const webhooks = [{ failurePolicy, rules, clientConfig: { service: { namespace: 'default', name: 'policy' } } }];
  const service = object('Service', 'policy', { spec: { selector: { app: 'policy' } } });
  expect(
    await forecast(
      podObject('web', 'a'),
      podObject('policy', node),
      service,
      object('ValidatingWebhookConfiguration', 'policy', { webhooks }),
    ),
  ).toMatchObject({ web });
});

it('names the victims of a preemption, and leaves the small pods their fates', async () => {
  const [large, small] = [requesting({ cpu: '2100m' }), requesting({ cpu: '100m' })];
  const pods = [
    podObject('important', 'a', { ...large, priority: 9 }),
    podObject('left', 'b', large),
    podObject('right', 'c', large),
  ];
  expect(
    await forecast(
      ...pods,
      podObject('web', 'a', small),
      podObject('dns-1', 'a', small),
      podObject('dns-2', 'b', small),
    ),
  ).toEqual({
    ...{ important: 'tight fit', left: 'may be preempted', right: 'may be preempted' },
    ...{ web: moves, dns: 'keeps running' },
  });
});

it('moving back keeps only what is ready and can run nowhere else', async () => {
  const tied = { nodeSelector: { [hostKey]: 'a' } };
  const pods = [podObject('db', 'a', tied), { ...podObject('broken', 'a', tied), status: {} }, podObject('web', 'a')];
  expect(listPodsToKeep(await readPlacementOf([...nodes, ...pods]), 'a')).toEqual(['default/db']);
});
