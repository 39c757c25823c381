import { describe, expect, it } from 'vitest';
import type { AppPod } from '../../../source/domain/apps/types.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { CallOutcome } from '../../../source/domain/pod-network/types.ts';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { type PodNetworkTestOptions, testPodNetwork } from '../../../source/state/doctor/test-pod-network.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { probe } from '../../domain/pod-network/network-lab.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { appPod } from '../../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, doctorInput } from '../../helpers/doctor.ts';
import { homelabNode, makeNode, ok, readAt } from '../../helpers/nodes.ts';

const worker = (name: string, index = 0): NodeRecord =>
  makeNode(`192.168.2.${index + 1}`, {
    machineType: 'worker',
    etcdMemberId: null,
    etcdStatus: { status: 'loading' },
    hostname: name,
    identity: name,
    kubernetes: { name, ready: true, cordoned: false },
  });

/** "web@intel" is a pod of the Deployment web. */
function podsOf(names: string, more: Partial<AppPod> = {}): readonly AppPod[] {
  return names.split(' ').map((id) => {
    const [name = '', node = ''] = id.split('@');
    return appPod(name, node, { id, probe, ...more });
  });
}

const everywhere = 'web@ryzen web@intel web@m1mac';

interface Situation extends Partial<Pick<PodNetworkTestOptions, 'reachPods' | 'requestReadyz' | 'readKubernetes'>> {
  readonly nodes?: readonly NodeRecord[];
  readonly pods?: readonly AppPod[];
  /** Matches calls such as "ryzen>web@intel". */
  readonly lost?: RegExp;
  /** Pods that are lost respond after all if they get this long. */
  readonly respondsAfterMs?: number;
}

async function examine({ nodes = homelabNodes, pods = podsOf(everywhere), lost, respondsAfterMs, ...more }: Situation) {
  const { cluster, viewState } = doctorInput({ cluster: clusterOf(nodes, { apps: ok(new Map()) }) });
  const calls: string[] = [];
  const waits: number[] = [];
  const options: PodNetworkTestOptions = {
    cluster: createClusterStore(cluster),
    client: { getApiServerPort: () => ({ port: 6443 }) as never },
    requestReadyz: async () => ({ kind: 'serving' }),
    readKubernetes: (read, signal) => read(toAccess('', { signal, timeoutMs: 1 })),
    async reachPods({ server, silenceMs, afterReachedMs }, called) {
      const [from = 'endpoint'] = Object.entries(addresses).find(([, address]) => address === server?.host) ?? [];
      const waitMs = afterReachedMs ?? silenceMs;
      waits.push(waitMs);
      return called.map(({ name }): CallOutcome => {
        calls.push(`${from}>${name}`);
        return lost?.test(`${from}>${name}`) && waitMs < (respondsAfterMs ?? Infinity) ? 'lost' : 'reached';
      });
    },
    listPods: () => pods,
    now: () => readAt,
    ...more,
  };
  const podNetwork = await testPodNetwork(options, viewState, new AbortController().signal);
  const { checks, podReach } = selectDiagnosis(cluster, { ...viewState, podNetwork });
  const check = checks.find(({ name }) => name === 'pod network');
  const findings = check?.findings.map(({ node, text }) => `${node}: ${text}`);
  return { podNetwork, check, findings, reach: [...podReach.values()], calls, waits };
}

const noOwnServers = { requestReadyz: async () => ({ kind: 'silent', problem: 'timed out' }) as const };

it('calls each node once from every other control plane if all is well', async () => {
  const { check, calls } = await examine({});
  expect(check).toMatchObject({ state: 'read', summary: 'pods on 3 of 3 nodes are reachable', findings: [] });
  expect(calls.toSorted().join(' ')).toBe(
    'intel>web@m1mac intel>web@ryzen m1mac>web@intel m1mac>web@ryzen ryzen>web@intel ryzen>web@m1mac',
  );
});

it('calls a sample of a large cluster, and every node that has a problem', async () => {
  const names = Array.from({ length: 60 }, (_, index) => `w${index + 10}`);
  const late = (name: string) => (name === 'w11' ? { clockDifferenceMs: 3_600_000 } : {});
  const nodes = [...homelabNodes, ...names.map((name, index) => ({ ...worker(name, index), ...late(name) }))];
  const { check, calls } = await examine({ nodes, pods: names.flatMap((name) => podsOf(`web@${name}`)) });
  expect(check?.summary).toBe('pods on 21 of 63 nodes are reachable; 42 not tested');
  expect(calls).toContain('ryzen>web@w11');
});

describe('blames', () => {
  it('a node whose pods are silent while their twins respond', async () => {
    const { findings, reach } = await examine({ lost: /@intel/ });
    expect(findings).toEqual([`${addresses.intel}: other nodes cannot reach its pods`]);
    expect(reach).toEqual(['reachable', 'unreachable', 'reachable']);
  });

  it('only the control plane that reaches nobody', async () => {
    const { findings, reach } = await examine({ lost: /^intel>/ });
    expect(findings).toEqual([`${addresses.intel}: it cannot reach the pods of other nodes`]);
    expect(reach).toEqual(['reachable', 'reachable', 'reachable']);
  });

  it('a control plane once if it is cut off both ways', async () => {
    expect((await examine({ lost: /intel/ })).findings).toEqual([
      `${addresses.intel}: other nodes cannot reach its pods, and it cannot reach the pods of other nodes`,
    ]);
  });

  it('a node whose first pods are hidden everywhere, by a later pod', async () => {
    const pods = podsOf('dns@ryzen a@intel b@intel web@intel a@m1mac b@m1mac web@m1mac');
    expect((await examine({ pods, lost: />[ab]@|@intel/ })).reach).toEqual(['reachable', 'unreachable', 'reachable']);
  });

  it('a worker through the cluster endpoint if a twin on another worker responds', async () => {
    const nodes = [...homelabNodes, worker('w1'), worker('w2', 1)];
    const { reach } = await examine({ ...noOwnServers, nodes, pods: podsOf('web@w1 web@w2'), lost: /@w2/ });
    expect(reach.slice(3)).toEqual(['reachable', 'unreachable']);
  });
});

describe('blames nobody', () => {
  const withIntel = (facts: Parameters<typeof homelabNode>[1]) => homelabNodes.with(1, homelabNode('intel', facts));
  const bootMarker = new Date(readAt - 60_000).toISOString();
  const others = podsOf('web@ryzen web@m1mac');

  it.each<[string, Situation]>([
    ['its only pod has no twin', { pods: [...others, ...podsOf('db@intel')] }],
    ['its pod’s twins are hidden too', { pods: [...others, ...podsOf('db@intel db@ryzen')], lost: />db/ }],
    ['its only pod may have a role of its own', { pods: podsOf(everywhere, { workload: 'StatefulSet apps/db' }) }],
    ['its pod has no probe', { pods: [...others, appPod('web', 'intel')] }],
    ['its pod is not ready', { pods: [...others, ...podsOf('web@intel', { problem: 'not ready' })] }],
    ['its pod is leaving', { pods: [...others, ...podsOf('web@intel', { isLeaving: true })] }],
    ['its pod has just become ready', { pods: [...others, ...podsOf('web@intel', { changedAt: readAt - 5000 })] }],
    ['it is not Ready', { nodes: withIntel({ kubernetes: { name: 'intel', ready: false, cordoned: false } }) }],
    [
      'it has just booted',
      {
        nodes: withIntel({ machineStatus: { stage: 'running', ready: true, unmetConditions: [], bootMarker } }),
        lost: /intel/,
      },
    ],
  ])('and leaves a silent node untested, without the full wait, if %s', async (_, situation) => {
    const { findings, reach, waits } = await examine({ lost: /@intel/, ...situation });
    expect(findings).toEqual([]);
    expect(reach).toEqual(['reachable', 'not tested', 'reachable']);
    expect(Math.max(...waits)).toBeLessThan(1000);
  });

  it.each([/@intel/, /^intel>/])('if the calls %s are only slow', async (lost) => {
    const { check } = await examine({ lost, respondsAfterMs: 4000 });
    expect(check).toMatchObject({ summary: 'pods on 3 of 3 nodes are reachable', findings: [] });
  });

  it.each<[string, Situation, string]>([
    ['it is turned off', { reachPods: undefined }, 'off'],
    ['there is one node', { nodes: [homelabNodes[0]] }, 'one node'],
    ['no pod has a probe', { pods: [appPod('web', 'intel')] }, 'no probes'],
    ['policies hide all pods', { lost: /./ }, 'no response'],
    ['the endpoint may reach only its own node', { ...noOwnServers, lost: /@intel|@m1mac/ }, 'no response'],
    ['the proxy is denied', { reachPods: async (_, pods) => pods.map(() => 'unknown') }, 'not called'],
    ['the API servers time out', { readKubernetes: async () => ({ problem: 'timed out' }) }, 'not called'],
  ])('and says why nothing was tested if %s', async (_, situation, reason) => {
    const { podNetwork, check } = await examine(situation);
    expect(podNetwork).toEqual({ kind: 'untested', reason });
    expect(check).toMatchObject({ state: 'not read', summary: expect.any(String), findings: [] });
  });
});
