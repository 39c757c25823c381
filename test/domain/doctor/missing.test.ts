import { describe, expect, it } from 'vitest';
import type { Application } from '../../../source/domain/apps/types.ts';
import { listIdleComponents } from '../../../source/domain/health/idle-components.ts';
import type { IdleComponent } from '../../../source/domain/node.ts';
import type { Container } from '../../../source/domain/tabs/containers.ts';
import type { PodWarning } from '../../../source/domain/tabs/pods.ts';
import { machineSchema } from '../../../source/kubernetes/schemas.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { selectDiagnosis, selectLacksDevice } from '../../../source/state/doctor/select-diagnosis.ts';
import { selectClusterVerdict } from '../../../source/state/findings.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../helpers/doctor.ts';
import { ago, causesOf, every, iso, talos } from '../../helpers/doctor-findings.ts';
import { homelabNode, ok, readAt } from '../../helpers/nodes.ts';

/** The keys of each cause and its effects. */
function chainsOf(wanted: Case) {
  const { cluster, viewState } = doctorInput(wanted);
  const { groups } = selectDiagnosis(cluster, viewState);
  return groups.map(({ cause, follows }) => [cause.key, ...follows.map(({ finding }) => finding.key)]);
}

const pending = (message: string): PodWarning => ({
  namespace: 'apps',
  object: 'Pod/web',
  reason: '',
  message: `0/3 nodes are available: ${message}. preemption: 0/3 nodes are available: 3 Preemption is not helpful.`,
  at: ago(20),
  held: { state: 'Pending', node: '' },
});

const appOn = (node: string, changes: Partial<Application> = {}) =>
  ({
    key: 'Deployment apps/db',
    state: 'up',
    since: ago(20),
    reason: '',
    node,
    pods: [{ id: 'apps/db-1', node, problem: node === '' ? 'not scheduled' : null, warnings: [] }],
    ...changes,
  }) as Application;

const withApps = (...apps: Application[]) => ({ apps: ok(new Map(apps.map((one) => [one.key, one]))) });

/** The three Node objects, of which intel's has these fields. */
function withNodes(own: {
  taints?: object[];
  allocatable?: object;
  readyFor?: number;
  ready?: string;
}): Partial<ClusterState> {
  const objects = Object.entries(addresses).map(([name, address]) => {
    const { taints, allocatable, readyFor = 60, ready = 'True' } = name === 'intel' ? own : {};
    const conditions = [{ type: 'Ready', status: ready, lastTransitionTime: iso(readyFor) }];
    const status = { conditions, allocatable, addresses: [{ type: 'InternalIP', address }] };
    return machineSchema.parse({ metadata: { name }, spec: { taints }, status });
  });
  return { kubernetesNodes: ok(objects) };
}

describe('a scheduler', () => {
  const running = (name: string): Container => {
    const id = `kube-system/${name}-ryzen:${name}:abc`;
    return { namespace: 'k8s.io', id, name: id, isInPod: true, image: '', pid: 1, status: 'CONTAINER_RUNNING' };
  };
  const others = [running('kube-apiserver'), running('kube-controller-manager')];
  function statesOf(containers: Container[], settings: object = {}, kubeletAge = 60, kind = 'v1alpha1') {
    const kubelet = { id: 'kubelet', state: 'Running', health: 'OK', message: '', changedAt: ago(kubeletAge) } as const;
    const node = homelabNode('ryzen', { services: [kubelet] });
    const documents = [{ kind, name: null, value: { ...settings } }];
    return listIdleComponents(node, { containers, pods: [] }, documents, readAt).map(({ state }) => state);
  }

  it('is missing if it has no container beside a running API server', () => {
    expect(statesOf(others)).toEqual(['missing']);
    expect(statesOf([...others, running('kube-scheduler')])).toEqual([]);
    expect(statesOf([])).toEqual([]);
  });

  it('is not missing just after the kubelet has started, or between two runs', () => {
    expect(statesOf(others, {}, 1)).toEqual([]);
    expect(statesOf([...others, { ...running('kube-scheduler'), status: 'CONTAINER_EXITED' }])).toEqual([]);
  });

  it('may be disabled in either form of the machine config', () => {
    expect(statesOf(others, { machine: { controlPlane: { scheduler: { disabled: true } } } })).toEqual(['disabled']);
    expect(statesOf(others, { enabled: false }, 60, 'KubeSchedulerConfig')).toEqual(['disabled']);
  });

  const clusterWith = (states: IdleComponent['state'][], changes: Partial<ClusterState> = {}) =>
    clusterOf(
      homelabNodes.map((node, at) => ({
        ...node,
        idleComponents: states.slice(at, at + 1).map((state) => ({ name: 'kube-scheduler', state })),
      })),
      changes,
    );

  it.each<[IdleComponent['state'][], string]>([
    [['missing', 'missing', 'missing'], 'unhealthy'],
    [['stopped', 'disabled', 'stopped'], 'unhealthy'],
    [['missing'], 'degraded'],
    [['disabled'], 'healthy'],
    [['disabled', 'disabled', 'disabled'], 'healthy'],
  ])('that is %j on the control planes makes the cluster %s', (states, health) => {
    expect(selectClusterVerdict(clusterWith(states)).health).toBe(health);
  });

  it('that Talos refuses to create is listed under that error, with the application that waits', () => {
    const controller = 'k8s.ControlPlaneStaticPodController';
    const error =
      'error updating static pod for "SchedulerConfigs.kubernetes.talos.dev": extra arg "config" is not allowed';
    const kernelLog = every(1, 10).map((at) => talos(at, `controller failed ${JSON.stringify({ controller, error })}`));
    const waiting = withApps(appOn('', { state: 'down', isTroubled: true }));
    const wanted = { cluster: clusterWith(['missing', 'missing', 'missing'], waiting), read: { ryzen: { kernelLog } } };
    expect(chainsOf(wanted)).toEqual([
      [
        `controller:${controller}`,
        'static-pod:kube-scheduler',
        'no-component:kube-scheduler',
        'application:Deployment apps/db',
      ],
    ]);
    expect(causesOf(wanted)[0]?.next).toContain('Remove "config" from cluster.scheduler.extraArgs');
  });
});

describe('a taint', () => {
  const noRoom = pending('2 Insufficient cpu, 1 node(s) had untolerated taint(s)');
  const tainted = (key: string, warnings: PodWarning[], host = 'ryzen', readyFor = 60, effect = 'NoSchedule') => ({
    cluster: clusterOf(homelabNodes, {
      ...withNodes({ taints: [{ key, effect }], readyFor }),
      ...withApps(appOn(host)),
    }),
    warnings: ok(warnings),
  });
  const cloud = 'node.cloudprovider.kubernetes.io/uninitialized';

  it('for new Nodes is a problem after ten minutes, even if nothing waits', () => {
    expect(causesOf(tainted(cloud, []))).toMatchObject([{ text: expect.stringContaining(cloud) }]);
    expect(causesOf(tainted(cloud, [], 'ryzen', 3))).toEqual([]);
  });

  it('that keeps a node empty is the cause of pods that wait for room', () => {
    expect(chainsOf(tainted('dedicated', [noRoom]))).toEqual([['taint:intel', 'application:stuck in Pending:']]);
  });

  it.each([
    ['nothing waits', tainted('dedicated', [])],
    ['the node runs an application', tainted('dedicated', [noRoom], 'intel')],
    ['it marks a control plane', tainted('node-role.kubernetes.io/control-plane', [noRoom])],
    ['it comes from a cordon', tainted('node.kubernetes.io/unschedulable', [noRoom])],
    ['it is only a preference', tainted('dedicated', [noRoom], 'ryzen', 60, 'PreferNoSchedule')],
    ['the scheduler names another', tainted('dedicated', [pending('3 node(s) had untolerated taint {other: }')])],
    [
      'the pod has a selector',
      tainted('dedicated', [
        pending("1 node(s) had untolerated taint(s), 2 node(s) didn't match Pod's node affinity/selector"),
      ]),
    ],
  ])('is no problem if %s', (_, wanted) => {
    expect(chainsOf(wanted).flat()).not.toContain('taint:intel');
  });
});

describe('a pod that waits for a node that is not Ready', () => {
  const isListedUnder = (message: string) => {
    const intel = homelabNode('intel', { kubernetes: ok({ name: 'intel', ready: false, cordoned: false }) });
    const cluster = clusterOf(homelabNodes.with(1, intel), {
      ...withNodes({ ready: 'False', readyFor: 21 }),
      ...withApps(appOn('', { state: 'down', isTroubled: true })),
    });
    const chains = chainsOf({ cluster, warnings: ok([{ ...pending(message), object: 'Pod/db-1' }]) });
    expect(chains.flat()).toHaveLength(2);
    return chains.length === 1;
  };

  it.each([
    ['2 Insufficient cpu, 1 node(s) had untolerated taint {node.kubernetes.io/unreachable: }', true],
    ['2 Insufficient cpu, 1 node(s) had untolerated taint(s)', true],
    ['3 node(s) had untolerated taint {dedicated: gpu}', false],
    ["1 node(s) had untolerated taint(s), 2 node(s) didn't match Pod's node affinity/selector", false],
  ])('with "%s" is listed under that node: %s', (message, isListed) => {
    expect(isListedUnder(message)).toBe(isListed);
  });
});

describe('a device that a pod asks for', () => {
  const card = { kind: 'Display controller', vendor: 'NVIDIA Corporation', product: 'GA106' };
  const asking = (count: string, cards = [card], warnings = [pending('3 Insufficient nvidia.com/gpu')]): Case => ({
    cluster: clusterOf(homelabNodes, withNodes({ allocatable: { cpu: '4', 'nvidia.com/gpu': count } })),
    warnings: ok(warnings),
    read: { intel: { cards } },
  });

  it('is the cause if a node has the card and none offers it', () => {
    expect(chainsOf(asking('0'))).toEqual([['device:nvidia.com/gpu', 'pods:stuck in Pending:']]);
    expect(causesOf(asking('0'))[0]?.next).toContain('no extension with the driver');
  });

  it('is no cause if a node offers it, or none has the card', () => {
    expect(chainsOf(asking('1'))).toEqual([['pods:stuck in Pending:']]);
    expect(chainsOf(asking('0', [{ ...card, vendor: 'ASPEED' }]))).toEqual([['pods:stuck in Pending:']]);
  });

  it('makes the doctor read the cards only if no node offers it', () => {
    const reads = [asking('0'), asking('1'), asking('0', [card], [])].map((wanted) => {
      const { cluster, viewState } = doctorInput(wanted);
      return selectLacksDevice(cluster, viewState);
    });
    expect(reads).toEqual([true, false, false]);
  });
});
