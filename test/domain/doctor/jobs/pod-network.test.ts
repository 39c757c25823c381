import { describe, expect, it } from 'vitest';
import type { ReadingValues } from '../../../../source/domain/base/freshness.ts';
import type { DiagnosedNode } from '../../../../source/domain/doctor/diagnosed-node.ts';
import {
  checkPodNetwork,
  getSteadyName,
  listSteadyPods,
  type PodNetworkTest,
} from '../../../../source/domain/doctor/jobs/pod-network.ts';
import type { NetworkLink } from '../../../../source/domain/tabs/network.ts';
import { selectDiagnosedNodes, selectDiagnosis } from '../../../../source/state/doctor/select-diagnosis.ts';
import { appPod, crashLoop } from '../../../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { cardOf as link } from '../../../helpers/differences.ts';
import { addresses, type Case, doctorInput } from '../../../helpers/doctor.ts';
import { failingContact, homelabNode, ok, readAt } from '../../../helpers/nodes.ts';
import { podAt } from '../../pod-network/network-lab.ts';

const fine = { isReached: true, lostIn: [], lostOut: [] };
const loss = { lost: { pod: podAt('web@intel'), from: 'ryzen' }, reached: { pod: podAt('web@m1mac'), from: 'ryzen' } };
const testOf = (intel: typeof fine | object): PodNetworkTest => ({
  kind: 'tested',
  nodes: new Map([
    ['ryzen', fine],
    ['intel', { ...fine, ...intel }],
    ['m1mac', fine],
  ]),
});
const cutOff = testOf({ isReached: false, lostIn: [loss] });

function diagnose(wanted: Case, podNetwork = cutOff) {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosis(cluster, { ...viewState, podNetwork });
}

const setupOf = (
  card: string,
  { driver = 'igc', mtu = 1450, isOn = false, firewallRules = ['accept udp 4789'] } = {},
): Partial<ReadingValues> => ({
  links: [link(card, { driver }), link('flannel.1', { kind: 'vxlan', mtu })],
  linkFeatures: [{ link: card, features: { 'tx-checksum-ip-generic': isOn, highdma: isOn } }],
  firewallRules,
});

const listComparison = (read: NonNullable<Case['read']>) =>
  diagnose({ read }).groups[0]?.differences.map(({ what }) => what);

it('says how the card, the tunnel and the firewall differ from those of the reachable nodes', () => {
  const intel = setupOf('ens192', { driver: 'vmxnet3', mtu: 8950, isOn: true, firewallRules: ['drop by default'] });
  expect(listComparison({ intel, ryzen: setupOf('eth0'), m1mac: setupOf('eno1', { driver: 'e1000e' }) })).toEqual([
    'only this node lacks the firewall rule "accept udp 4789"',
    'ens192 is driven by vmxnet3 here, but driven by igc elsewhere',
    'flannel.1 is at MTU 8950 here, but at MTU 1450 elsewhere',
    'tx-checksum-ip-generic of ens192 is on here, but off elsewhere',
    'only this node has the firewall rule "drop by default"',
  ]);
});

it('names no difference that a reachable node shares', () => {
  const odd = setupOf('eth0', { driver: 'vmxnet3', mtu: 8950, isOn: true, firewallRules: [] });
  expect(listComparison({ intel: odd, ryzen: setupOf('eth0'), m1mac: odd })).toEqual([]);
});

it('names no difference from a node that it could not read', () => {
  expect(listComparison({ intel: setupOf('eth0') })).toEqual([]);
});

it('compares nodes only if one is cut off', () => {
  expect(diagnose({}, testOf(fine)).toCompare).toEqual([]);
  expect(diagnose({}).groups[0]?.compared).toEqual([addresses.intel, addresses.ryzen, addresses.m1mac]);
});

it('forgets the result of a node that is no longer Ready', () => {
  const intel = homelabNode('intel', { kubernetes: { name: 'intel', ready: false, cordoned: false } });
  const { problems, podReach } = diagnose({ cluster: clusterOf(homelabNodes.with(1, intel)) });
  expect(problems.map(({ name }) => name)).toEqual(['kubernetes']);
  expect(podReach.get(addresses.intel)).toBe('not tested');
});

it.each([
  ['intel', [['pods-unreachable', 'application']]],
  ['ryzen', [['pods-unreachable'], ['application']]],
])('lists an application that fails on %s as %j', (node, expected) => {
  const app = {
    ...{
      key: 'Deployment apps/shop',
      state: 'down' as const,
      since: readAt - 600_000,
      ready: 0,
      wanted: 1,
      reason: 'not ready',
      node,
    },
    ...{
      hasProblem: true,
      isRollingOut: false,
      isFiller: false,
      services: [],
      emptyServices: [],
      refusal: null,
      periods: [],
      failures: [],
    },
    pods: [appPod('shop-1', node, crashLoop)],
  } as const;
  const kubernetesNodes = ok(
    Object.entries(addresses).map(([name, address]) => ({
      name,
      role: 'controlplane' as const,
      ready: true,
      addresses: [address],
    })),
  );
  const { groups } = diagnose({
    cluster: clusterOf(homelabNodes, { kubernetesNodes, apps: ok(new Map([[app.key, app]])) }),
  });
  expect(groups.map(({ cause, follows }) => [cause.name, ...follows.map(({ finding }) => finding.name)])).toEqual(
    expected,
  );
});

const diagnoseNodes = (wanted: Case = {}): readonly DiagnosedNode[] => {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosedNodes(cluster, viewState);
};

describe('the check', () => {
  const check = (podNetwork?: PodNetworkTest, wanted?: Case) =>
    checkPodNetwork({ diagnosedNodes: diagnoseNodes(wanted), podNetwork });
  const testedOnly = (...names: string[]): PodNetworkTest => ({
    kind: 'tested',
    nodes: new Map(names.map((name) => [name, fine])),
  });

  it.each<[string, PodNetworkTest, object]>([
    ['runs', { kind: 'pending' }, { state: 'reading' }],
    ['cannot run', { kind: 'untested', reason: 'one node' }, { state: 'not read', summary: 'there is only one node' }],
    ['has reached no node', testedOnly(), { state: 'not read', summary: expect.stringContaining('too few nodes') }],
    ['took a sample', testedOnly('ryzen'), { summary: 'pods on 1 of 3 nodes are reachable; 2 not tested' }],
    ['found a loss', cutOff, { state: 'read', summary: 'pods on 2 of 3 nodes are reachable' }],
  ])('says so if the test %s', (_, test, expected) => {
    expect(check(test)).toMatchObject([expected]);
  });

  it('is left out if nobody runs the test', () => {
    expect(check()).toEqual([]);
  });

  const outward = { lost: { pod: podAt('db@m1mac'), from: 'intel' }, reached: { pod: podAt('db@m1mac'), from: null } };
  const inward = ['no response: web@intel on intel, from ryzen', 'reached: web@m1mac on m1mac, from ryzen'];

  it.each([
    [{ lostIn: [loss] }, 'other nodes cannot reach its pods', inward],
    [
      { lostOut: [outward] },
      'it cannot reach the pods of other nodes',
      ['no response: db@m1mac on m1mac, from intel', 'reached: db@m1mac on m1mac, from the cluster endpoint'],
    ],
    [
      { lostIn: [loss], lostOut: [outward] },
      'other nodes cannot reach its pods, and it cannot reach the pods of other nodes',
      inward,
    ],
  ])('names the direction of a loss, and quotes its calls: %#', (losses, text, calls) => {
    const [finding] = check(testOf(losses))[0]?.findings ?? [];
    expect(finding?.text).toBe(text);
    expect(finding?.evidence?.slice(0, 2).map((one) => `${one.label}: ${one.text}`)).toEqual(calls);
  });

  it('calls the cause unknown unless a setting differs', () => {
    const getRemedy = (mtu: number) =>
      diagnose({ read: { intel: setupOf('eth0', { mtu }), ryzen: setupOf('eth0') } }).groups[0]?.cause.next;
    expect(getRemedy(1450)).toMatch(/^No root cause was found/);
    expect(getRemedy(8950)).toMatch(/set the MTU of flannel.1 to 1450/);
  });
});

describe('the peers of a node that is cut off', () => {
  const listPeers = (workers: readonly string[], podNetwork = cutOff) => {
    const nodes = (['ryzen', 'intel', 'm1mac'] as const).map((name) =>
      homelabNode(name, workers.includes(name) ? { machineType: 'worker' } : {}),
    );
    return diagnose({ cluster: clusterOf(nodes) }, podNetwork)
      .groups.find(({ cause }) => cause.name === 'pods-unreachable')
      ?.compared.slice(1);
  };

  it('have its role, if any reachable node has', () => {
    expect(listPeers(['intel', 'm1mac'])).toEqual([addresses.m1mac]);
    expect(listPeers(['intel'])).toEqual([addresses.ryzen, addresses.m1mac]);
  });

  it('were reached themselves', () => {
    const nodes = new Map([
      ['ryzen', { ...fine, isReached: false }],
      ['intel', { ...fine, lostIn: [loss] }],
      ['m1mac', fine],
    ]);
    expect(listPeers([], { kind: 'tested', nodes })).toEqual([addresses.m1mac]);
  });
});

describe('the card that is compared', () => {
  const address = { address: `${addresses.intel}/24`, family: 'inet4', scope: 'global', flags: [] };
  const compare = (links: readonly NetworkLink[], main: string) =>
    listComparison({ intel: { links, addresses: [{ ...address, link: main }] }, ryzen: setupOf('eth0') });
  const odd = { driver: 'e1000e', mtu: 9000 };

  it('has the address of the node', () => {
    const links = [link('eth0', {}), link('eth1', odd)];
    expect(compare(links, 'eth0')).toEqual([]);
    expect(compare(links, 'eth1')).toEqual([
      'eth1 is at MTU 9000 here, but at MTU 1500 elsewhere',
      'eth1 is driven by e1000e here, but driven by igc elsewhere',
    ]);
  });

  it('is the first one that is up if a bond has the address, whose MTU counts', () => {
    const links = [
      link('bond0', { kind: 'bond', driver: 'bonding', mtu: 9000 }),
      link('eth0', { ...odd, operationalState: 'down', hasCarrier: false }),
      link('eth1', {}),
    ];
    expect(compare(links, 'bond0')).toEqual(['bond0 is at MTU 9000 here, but at MTU 1500 elsewhere']);
  });
});

it('names a firewall rule only if it sets the node apart from every peer that was read', () => {
  const withRules = (...firewallRules: string[]) => ({ firewallRules });
  const intel = withRules('a', 'b', 'c');
  expect(listComparison({ intel, ryzen: withRules('a', 'b'), m1mac: withRules('a') })?.[0]).toBe(
    'only this node has the firewall rule "c"',
  );
  expect(listComparison({ intel, m1mac: withRules('a', 'b') })?.[0]).toBe('only this node has the firewall rule "c"');
});

describe('the test calls', () => {
  const settled = readAt - 120_000;

  it.each([
    ['has been Ready for two minutes', {}, { ready: true, changedAt: settled }, 'intel'],
    ['became Ready just now', {}, { ready: true, changedAt: settled + 1 }, null],
    ['is not Ready for Kubernetes', {}, { ready: false, changedAt: settled }, null],
    ['is not responding', { contact: failingContact(3) }, { ready: true }, null],
    [
      'is booting',
      homelabNode('intel', {
        machineStatus: { stage: 'booting', ready: false, unmetConditions: [], bootMarker: null },
      }),
      {},
      null,
    ],
    ['is not registered', homelabNode('intel', { kubernetes: null }), {}, null],
  ])('a node only if it is steady: it %s', (_, changes, object, expected) => {
    const node = { ...homelabNode('intel'), ...changes };
    expect(getSteadyName({ node, now: readAt, object } as DiagnosedNode)).toBe(expected);
  });

  const { probe } = podAt('web@intel');
  const listCalled = (more: object) =>
    listSteadyPods([appPod('web-1', 'intel', { probe, changedAt: settled, ...more })], new Set(['intel']), readAt);

  it('a pod that has been ready for two minutes, even without an owner', () => {
    expect(listCalled({})).toEqual([{ name: 'apps/web-1', workload: 'Deployment apps/web', node: 'intel', probe }]);
    expect(listCalled({ workload: null })).toMatchObject([{ workload: 'Pod apps/web-1' }]);
  });

  it.each([{ probe: undefined }, crashLoop, { isLeaving: true }, { node: 'ryzen' }, { changedAt: settled + 1 }])(
    'no pod with %j',
    (more) => {
      expect(listCalled(more)).toEqual([]);
    },
  );
});
