import { describe, expect, it } from 'vitest';
import { forecastDrain } from '../../../source/domain/forecast/forecast.ts';
import { type EvictedPods, listInterruptions } from '../../../source/domain/forecast/interruptions.ts';
import type { PlacementBudget } from '../../../source/domain/forecast/placement.ts';
import { describeInterruptions } from '../../../source/domain/forecast/text.ts';
import {
  apartFrom,
  appTerm,
  type CoreObject,
  claiming,
  container,
  controlledBy,
  deployedPod,
  deploymentObject,
  nextTo,
  nodeObject,
  podObject,
  readPlacementOf,
  readWithSurge,
  releasedFrom,
  requesting,
  spreadBy,
  volumeObjects,
} from '../../helpers/scheduling.ts';

const zone = 'topology.kubernetes.io/zone';
const nodes = [nodeObject('a', { labels: { [zone]: 'one' } }), nodeObject('b', { labels: { [zone]: 'one' } })];
const first = 'starts elsewhere first: web';
const web = (spec: object = {}, metadata: object = {}) => [
  deploymentObject('web'),
  deployedPod('web-1', 'a', spec, metadata),
];
const webWith = (parts: object) => [deploymentObject('web', 1, parts), deployedPod('web-1', 'a')];

async function forecast(
  objects: readonly CoreObject[],
  budgets: readonly PlacementBudget[] = [],
  evicted: EvictedPods = 'all',
) {
  const placement = { ...(await readWithSurge([...nodes, ...objects])), budgets };
  return describeInterruptions(listInterruptions(forecastDrain(placement, 'a'), evicted), 'a').join('; ');
}

const mounting = (source: object, mount: object = {}) => ({
  volumes: [{ name: 'data', ...source }],
  containers: [container({}, { volumeMounts: [{ name: 'data', ...mount }] })],
});
const claim = { persistentVolumeClaim: { claimName: 'data' } };
const shared = volumeObjects('data', undefined, { mode: 'ReadWriteMany' });
const surging = (maxSurge: number | string) => ({
  spec: { strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge } } },
});
const service = (selector: object) => ({
  kind: 'Service',
  metadata: { namespace: 'default', name: 'web' },
  spec: { selector },
});
const quota = (hard: object, used: object, namespace = 'default') => ({
  kind: 'ResourceQuota',
  metadata: { namespace, name: 'quota' },
  status: { hard, used },
});
const limited = {
  containers: [{ name: 'main', resources: { requests: { cpu: '100m', memory: '1Gi' }, limits: { cpu: '1' } } }],
};

it.each<[string, readonly CoreObject[]]>([
  ['has the default strategy', web()],
  ['may surge by one pod', webWith(surging(1))],
  ['may surge by 1 %', webWith(surging('1%'))],
  ...['configMap', 'secret', 'projected', 'downwardAPI', 'emptyDir', 'image'].map((type): [string, CoreObject[]] => [
    `writes to its own ${type}`,
    web(mounting({ [type]: {} })),
  ]),
  ['mounts a shared claim read-only', [...shared, ...web(mounting(claim, { readOnly: true }))]],
  [
    'has a read-only shared claim',
    [...shared, ...web(mounting({ persistentVolumeClaim: { claimName: 'data', readOnly: true } }))],
  ],
  ['reads an NFS export', web(mounting({ nfs: { readOnly: true } }))],
  ['reads a path that every node has', web(mounting({ hostPath: { path: '/etc/localtime' } }, { readOnly: true }))],
  ['has a Service', [...web(), service({ app: 'web' })]],
  ['keeps its pods on different nodes', web(apartFrom(appTerm('web')))],
  ['spreads its pods over nodes', web(spreadBy(appTerm('web')))],
  ['follows a pod on another node', [...web(nextTo(appTerm('cache'))), podObject('cache-1', 'b')]],
  [
    'has just enough quota',
    [
      ...web(limited),
      quota(
        { pods: '2', cpu: '300m', 'limits.cpu': '2', 'requests.memory': '2Gi' },
        { pods: '1', cpu: '200m', 'limits.cpu': '1', 'requests.memory': '1Gi' },
      ),
    ],
  ],
  [
    'has a full quota of something else',
    [...web(), quota({ services: '1', 'requests.storage': '1Gi' }, { services: '1', 'requests.storage': '1Gi' })],
  ],
  ['is beside a namespace whose quota is full', [...web(), quota({ pods: '1' }, { pods: '1' }, 'other')]],
])('starts the new pod first if a Deployment %s', async (_, objects) => {
  expect(await forecast(objects)).toBe(first);
});

it.each<[string, readonly CoreObject[]]>([
  ['Recreate', webWith({ spec: { strategy: { type: 'Recreate' } } })],
  ['maxSurge is 0', webWith(surging(0))],
  ['maxSurge is 0', webWith(surging('0%'))],
  ['paused rollout', webWith({ spec: { paused: true } })],
  ['rollout in progress', webWith({ metadata: { generation: 3 } })],
  ['rollout in progress', webWith({ metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } })],
  ['rollout in progress', webWith({ status: { updatedReplicas: 0 } })],
  ['rollout in progress', webWith({ status: { replicas: 2, updatedReplicas: 2 } })],
  ['not all its pods are ready', webWith({ status: { readyReplicas: 0 } })],
  ['not all its pods are ready', [deploymentObject('web'), { ...deployedPod('web-1', 'a'), status: {} } as CoreObject]],
  ['not all its pods are ready', web({}, releasedFrom('web'))],
  ['writable volume', [...shared, ...web(mounting(claim))]],
  ['writable volume', web(mounting({ nfs: {} }))],
  ['writable volume', [...shared, ...web({ ...claiming('data'), initContainers: mounting(claim).containers })]],
  [
    'writable volume',
    [...shared, ...web({ ...claiming('data'), containers: [container({}, { volumeDevices: [{ name: 'data' }] })] })],
  ],
  ['writable hostPath', web(mounting({ hostPath: { path: '/var/log' } }))],
  ['its volume attaches to one node', [...volumeObjects('data'), ...web(mounting(claim, { readOnly: true }))]],
  ['host port', web(requesting({}, { ports: [{ hostPort: 53 }] }))],
  ['host network', web({ hostNetwork: true })],
  ...[
    'k8s.v1.cni.cncf.io/networks',
    'cni.projectcalico.org/ipAddrs',
    'cni.projectcalico.org/ipAddrsNoIpam',
    'ovn.kubernetes.io/ip_pool',
  ].map((key): [string, CoreObject[]] => ['may have a fixed address', web({}, { annotations: { [key]: 'iot' } })]),
  [
    'its Service selects this very pod',
    [...web(), service({ app: 'web' }), service({ app: 'web', 'pod-template-hash': '5d8f' })],
  ],
  ['cannot be scheduled beside the old pod', web(apartFrom(appTerm('web', zone)))],
  ['no quota for one more', [...web(), quota({ pods: '1' }, { pods: '1' })]],
  ['no quota for one more', [...web(), quota({ services: '1', pods: '1' }, { services: '1', pods: '1' })]],
  ['no quota for one more', [...web(), quota({ 'count/pods': '1' }, { 'count/pods': '1' })]],
  ['no quota for one more', [...web(limited), quota({ 'limits.cpu': '1500m' }, { 'limits.cpu': '1' })]],
  ['no quota for one more', [...web(limited), quota({ 'requests.cpu': '150m' }, { 'requests.cpu': '100m' })]],
  ['no quota for one more', [...web(limited), quota({ memory: '1500Mi' }, { memory: '1Gi' })]],
  ['StatefulSet', [podObject('web-0', 'a', {}, controlledBy('StatefulSet', 'web'))]],
  ['not a Deployment', [podObject('web-0', 'a')]],
])('evicts as usual, and gives the reason "%s" (%#)', async (reason, objects) => {
  expect(await forecast(objects)).toBe(`restarts elsewhere: web (${reason})`);
});

it.each<[string, readonly CoreObject[], string | null]>([
  [
    'may also attach to many nodes',
    shared.map((one) => ({ ...one, spec: { ...one.spec, accessModes: ['ReadWriteOnce', 'ReadOnlyMany'] } })),
    null,
  ],
  ['is unknown', [], 'its volume attaches to one node'],
])('judges a read-only claim whose volume %s', async (_, volumes, blocker) => {
  const { pods } = await readWithSurge([...nodes, ...volumes, ...web(mounting(claim, { readOnly: true }))]);
  expect(pods[0]?.surge?.blocker).toBe(blocker);
});

it('gives no blocker to a pod that no drain replaces', async () => {
  const agent = podObject('agent-1', 'a', {}, controlledBy('DaemonSet', 'agent'));
  const { pods } = await readWithSurge([...nodes, agent, podObject('bare', 'a', {}, { ownerReferences: [] })]);
  expect(pods.map(({ surge }) => surge)).toEqual([undefined, undefined]);
});

it('evicts as usual if the pod would have to follow one that has not left yet', async () => {
  const objects = [...web(nextTo(appTerm('cache'))), podObject('cache-1', 'a')];
  expect(await forecast(objects)).toContain('web (cannot be scheduled beside the old pod)');
});

it('evicts as usual if the old pod would tip the spread over zones', async () => {
  const full = nodeObject('c', { labels: { [zone]: 'two' }, allocatable: { cpu: '1' } });
  expect(await forecast([full, ...web({ ...spreadBy(appTerm('web', zone)), ...requesting({ cpu: '2' }) })])).toBe(
    'restarts elsewhere: web (cannot be scheduled beside the old pod)',
  );
});

it('starts nothing first that is not sure to fit', async () => {
  const big = requesting({ cpu: '3' });
  expect(await forecast([...web(big), podObject('other-1', 'b', big)])).toBe(
    'down until a is back: web (no room elsewhere)',
  );
});

it('leaves a Deployment alone that has a ready pod elsewhere', async () => {
  expect(await forecast([deploymentObject('web', 2), deployedPod('web-1', 'a'), deployedPod('web-2', 'b')])).toBe(
    'keeps running: web',
  );
});

it("gives a namespace's last quota to one Deployment only", async () => {
  const objects = [...web(), deploymentObject('wiki'), deployedPod('wiki-1', 'a'), quota({ pods: '3' }, { pods: '2' })];
  expect(await forecast(objects)).toBe(`restarts elsewhere: wiki (no quota for one more); ${first}`);
});

describe('with a webhook that must admit its pods', () => {
  const hook = {
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'policy' },
    webhooks: [
      {
        clientConfig: { service: { namespace: 'default', name: 'web' } },
        rules: [{ apiGroups: [''], operations: ['CREATE'], resources: ['pods'] }],
      },
    ],
  };

  it("starts the webhook's own pod first, which could not be admitted after its eviction", async () => {
    expect(await forecast([...web(), service({ app: 'web' }), hook])).toBe(first);
  });

  it('starts nothing first while the webhook has no pod', async () => {
    expect(await forecast([...web(), service({ app: 'policy' }), hook])).toBe(
      'unknown if it can move: web (its webhook may be down)',
    );
  });
});

describe('with a disruption budget', () => {
  const budget = (currentHealthy: number, desiredHealthy: number, app = 'web'): PlacementBudget => ({
    ...{ namespace: 'default', selector: { matchLabels: { app }, matchExpressions: [] } },
    ...{ currentHealthy, desiredHealthy, disruptionsAllowed: Math.max(0, currentHealthy - desiredHealthy) },
  });
  const pair = (second: string, parts = {}) => [
    deploymentObject('web', 2, parts),
    deployedPod('web-1', 'a'),
    deployedPod('web-2', second),
  ];
  const stuck = 'restarts elsewhere: web (its budget allows no eviction)';

  it.each([
    ['holds its only pod', first, web(), [budget(1, 1)]],
    ['holds both its pods', first, pair('b'), [budget(2, 2)]],
    [
      'holds both pods of a Deployment that must not surge',
      'keeps running: web',
      pair('b', surging(0)),
      [budget(2, 2)],
    ],
    ['lets one of two pods go', 'keeps running: web', pair('b'), [budget(2, 1)]],
    ['lets two pods on the node go in turn', 'keeps running: web', pair('a'), [budget(2, 1)]],
    ['wants more pods than there are', stuck, web(), [budget(1, 2)]],
    ['is one of two', stuck, web(), [budget(1, 0), budget(1, 0)]],
    ['is about other pods', first, web(), [budget(0, 2, 'wiki'), { ...budget(0, 2), namespace: 'other' }]],
  ])('that %s, it says "%s"', async (_, text, objects, budgets) => {
    expect(await forecast(objects, budgets)).toBe(text);
  });
});

it('promises nothing of a drain that is not ours', async () => {
  const found = forecastDrain(await readWithSurge([...nodes, ...web()]), 'a');
  expect(describeInterruptions(listInterruptions(found, 'owned', false), 'a')).toEqual(['restarts elsewhere: web']);
  expect(await forecast(web(), [], 'none')).toBe('not evicted, stops with a: web');
});

it.each(['deployments', 'services', 'resourcequotas'])(
  'starts nothing first if the %s cannot be read',
  async (unread) => {
    const placement = await readWithSurge([...nodes, ...web()], (resource) => expect(resource).not.toBe(unread));
    expect(forecastDrain(placement, 'a')).toEqual([expect.not.objectContaining({ startsFirst: true })]);
  },
);

it('starts nothing first, and gives no reason, if the setting is off', async () => {
  const [found] = forecastDrain(await readPlacementOf([...nodes, ...web()]), 'a');
  expect([found?.startsFirst, found?.outcome, found?.reason]).toEqual([undefined, 'restarts elsewhere', null]);
});

describe("a Deployment's own rules", () => {
  const recreate = { strategy: { type: 'Recreate' } };
  const unavailable = (maxUnavailable: number | string) => ({
    strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable } },
  });
  const wishing = (value: string, spec = {}) => ({
    spec,
    metadata: { annotations: { 'talos-tui/start-first': value } },
  });
  const pairWith = (spec: object) => [
    deploymentObject('web', 2, { spec }),
    deployedPod('web-1', 'a'),
    deployedPod('web-2', 'a'),
  ];
  const restarts = (reason: string) => `restarts elsewhere: web (${reason})`;
  const selecting = (kind: string, matchLabels: object, namespace = 'default') => ({
    kind,
    metadata: { namespace, name: 'agent' },
    spec: { selector: { matchLabels } },
  });

  it.each<[string, readonly CoreObject[], string]>([
    ['a rollout that may stop its only pod', webWith({ spec: unavailable(1) }), restarts('its rollout stops it first')],
    ['the same as a percentage', webWith({ spec: unavailable('100%') }), restarts('its rollout stops it first')],
    ['a percentage that rounds down to none', webWith({ spec: unavailable('99%') }), first],
    [
      'a percentage of several pods that is all of them',
      pairWith(unavailable('100%')),
      restarts('its rollout stops it first'),
    ],
    ['a percentage that leaves one of them', pairWith(unavailable('99%')), first],
    ['an annotation about something else', webWith({ metadata: { annotations: { note: 'false' } } }), first],
    ['a yes, with Recreate', webWith(wishing('true', recreate)), first],
    ['a yes in other letters', webWith(wishing(' True', unavailable(1))), first],
    ['a no', webWith(wishing('false')), restarts('its annotation forbids two')],
    ['a misspelt value', webWith(wishing('flase')), restarts('its annotation forbids two')],
    [
      'a yes, with a writable volume',
      [...shared, deploymentObject('web', 1, wishing('true', recreate)), deployedPod('web-1', 'a', mounting(claim))],
      restarts('writable volume'),
    ],
    [
      'Recreate, and no place beside the old pod',
      [deploymentObject('web', 1, { spec: recreate }), deployedPod('web-1', 'a', apartFrom(appTerm('web', zone)))],
      restarts('cannot be scheduled beside the old pod'),
    ],
    [
      'a DaemonSet that selects its pod',
      [...web(), selecting('DaemonSet', { app: 'web' })],
      restarts('another controller would adopt it'),
    ],
    [
      'a bare ReplicaSet that does',
      [...web(), selecting('ReplicaSet', { app: 'web' })],
      restarts('another controller would adopt it'),
    ],
    ['a DaemonSet of another namespace', [...web(), selecting('DaemonSet', { app: 'web' }, 'other')], first],
    [
      'a ReplicaSet that selects by the hash',
      [...web(), selecting('ReplicaSet', { 'pod-template-hash': '5d8f' })],
      first,
    ],
  ])('are followed for %s', async (_, objects, expected) => {
    expect(await forecast(objects)).toBe(expected);
  });
});

describe('a pod without a readiness probe', () => {
  const unprobed = (more = {}) => container({}, { readinessProbe: null, ...more });
  const sending = (...ports: object[]) => ({ ...service({}), spec: { selector: { app: 'web' }, ports } });
  const http = { ports: [{ name: 'http', containerPort: 8080 }] };

  it('is named in the forecast', async () => {
    expect(await forecast(web({ containers: [unprobed()] }))).toBe(`${first} (no readiness probe)`);
  });

  it.each<[string, object[], object[], number[] | undefined]>([
    ['a named port', [unprobed(http)], [{ port: 80, targetPort: 'http' }], [8080]],
    ['a port that it does not declare', [unprobed()], [{ port: 80 }, { port: 443, targetPort: 80 }], [80]],
    ['only UDP', [unprobed()], [{ port: 53, protocol: 'UDP' }], []],
    ['a probe only in its sidecar', [container({}), unprobed(http)], [{ port: 8080 }], [8080]],
    ['a probe in the container that serves', [unprobed(), container({}, http)], [{ port: 8080 }], undefined],
    ['a named port that it lacks', [unprobed(http)], [{ port: 80, targetPort: 'web' }], []],
    [
      'the second of its ports',
      [unprobed({ ports: [{ containerPort: 9090 }, ...http.ports] })],
      [{ port: 8080 }],
      [8080],
    ],
    ['no Service port, and a probe only in its sidecar', [unprobed(), container({})], [], []],
    ['a probe behind one of two ports', [unprobed(), container({}, http)], [{ port: 9090 }, { port: 8080 }], undefined],
    ['a startup probe', [unprobed({ startupProbe: {} })], [{ port: 80 }], undefined],
  ])('has the right ports to call, with %s', async (_, containers, ports, expected) => {
    const { pods } = await readWithSurge([...nodes, ...web({ containers }), sending(...ports)]);
    expect(pods[0]?.surge?.unprobedPorts).toEqual(expected);
  });
});
