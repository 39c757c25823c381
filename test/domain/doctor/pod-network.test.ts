import { expect, it } from 'vitest';
import { listNetworksToCompare, type PodNetworkTest } from '../../../source/domain/doctor/pod-network.ts';
import type { ReadingValues } from '../../../source/domain/freshness.ts';
import type { NetworkLink } from '../../../source/domain/tabs/network.ts';
import { selectDiagnosedNodes, selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { appPod, crashLoop } from '../../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../helpers/doctor.ts';
import { homelabNode, ok, readAt } from '../../helpers/nodes.ts';
import { podAt } from '../pod-network/network-lab.ts';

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

function diagnose(wanted: Case) {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosis(cluster, { ...viewState, podNetwork: cutOff });
}

const link = (name: string, more: Partial<NetworkLink>): NetworkLink => ({
  ...{ name, index: 2, type: 'ether', kind: '', operationalState: 'up', hasCarrier: true, mtu: 1500, mac: null },
  ...{ speedMegabits: 1000, duplex: 'Full', driver: 'igc', product: null, masterIndex: null },
  ...more,
});

const setupOf = (
  card: string,
  { driver = 'igc', mtu = 1450, isOn = false, firewallRules = ['accept udp 4789'] } = {},
): Partial<ReadingValues> => ({
  links: [link(card, { driver }), link('flannel.1', { kind: 'vxlan', mtu })],
  linkFeatures: [{ link: card, features: { 'tx-checksum-ip-generic': isOn, highdma: isOn } }],
  firewallRules,
});

const listComparison = (read: NonNullable<Case['read']>) =>
  diagnose({ read })
    .groups[0]?.cause.evidence?.slice(2)
    .map(({ label, text }) => `${label}: ${text}`);

it('says how the card, the tunnel and the firewall differ from those of the reachable nodes', () => {
  const intel = setupOf('ens192', { driver: 'vmxnet3', mtu: 8950, isOn: true, firewallRules: ['drop by default'] });
  expect(listComparison({ intel, ryzen: setupOf('eth0'), m1mac: setupOf('eno1', { driver: 'e1000e' }) })).toEqual([
    'driver: card: vmxnet3, not igc or e1000e',
    'offloads: card tx-checksum-ip-generic: on, not off',
    'MTU: flannel.1: 8950, not 1450',
    'firewall: lacks "accept udp 4789"; has "drop by default"',
  ]);
});

it('names no difference that a reachable node shares', () => {
  const odd = setupOf('eth0', { driver: 'vmxnet3', mtu: 8950, isOn: true, firewallRules: [] });
  expect(listComparison({ intel: odd, ryzen: setupOf('eth0'), m1mac: odd })).toEqual([
    'like peers: driver, offloads, MTU, firewall',
  ]);
});

it('does not call the same what it could not read', () => {
  expect(listComparison({ intel: setupOf('eth0') })).toEqual(['not compared: driver, offloads, MTU, firewall']);
});

it('compares nodes only if one is cut off', () => {
  const { cluster, viewState } = doctorInput({});
  const diagnosedNodes = selectDiagnosedNodes(cluster, viewState);
  expect(listNetworksToCompare({ diagnosedNodes, podNetwork: testOf(fine) })).toEqual([]);
  expect(listNetworksToCompare({ diagnosedNodes, podNetwork: cutOff })).toEqual([
    addresses.intel,
    addresses.ryzen,
    addresses.m1mac,
  ]);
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
      isTroubled: true,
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
