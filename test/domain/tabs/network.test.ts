import { expect, it } from 'vitest';
import { buildLinkTree, isVirtualLink, type NetworkLink } from '../../../source/domain/tabs/network.ts';

const link = (name: string, index: number, masterIndex: number | null = null): NetworkLink => ({
  name,
  index,
  type: 'ether',
  kind: '',
  operationalState: 'up',
  hasCarrier: true,
  mtu: 1500,
  mac: null,
  speedMegabits: null,
  duplex: null,
  driver: null,
  product: null,
  masterIndex,
});

const placed = (links: readonly NetworkLink[]): readonly string[] =>
  buildLinkTree(links).map(({ link: { name }, depth }) => `${depth} ${name}`);

it('nests links under their bond, and a bond under its bridge', () => {
  const links = [link('eth0', 1, 4), link('eth1', 2, 4), link('eth2', 3), link('bond0', 4, 5), link('br0', 5)];
  expect(placed(links)).toEqual(['0 br0', '1 bond0', '2 eth0', '2 eth1', '0 eth2']);
});

it('lists a link at the top level if its master is missing or part of a cycle', () => {
  expect(placed([link('eth0', 1, 9)])).toEqual(['0 eth0']);
  expect(placed([link('a', 1, 1), link('b', 2, 3), link('c', 3, 2)])).toEqual(['0 a', '0 b', '0 c']);
});

it.each([
  ['eth0', 'ether', '', false],
  ['bond0', 'ether', 'bond', false],
  ['kubespan', 'none', 'wireguard', false],
  ['lo', 'loopback', '', true],
  ['cni0', 'ether', 'bridge', true],
  ['veth1234', 'ether', 'veth', true],
  ['lxc_health', 'ether', '', true],
])('decides whether %s (%s, %s) is a virtual Kubernetes or kernel link: %s', (name, type, kind, isVirtual) => {
  expect(isVirtualLink({ name, type, kind })).toBe(isVirtual);
});

it("treats a veth named eth0, as in a container, as the node's own link", () => {
  expect(['eth0', 'veth1a2b'].map((name) => isVirtualLink({ name, type: 'ether', kind: 'veth' }))).toEqual([
    false,
    true,
  ]);
});
