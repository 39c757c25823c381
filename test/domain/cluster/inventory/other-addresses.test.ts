import { describe, expect, it } from 'vitest';
import type { EtcdMember } from '../../../../source/domain/cluster/etcd/etcd.ts';
import type { DiscoveryMember, MembershipLists } from '../../../../source/domain/cluster/inventory/kubernetes-nodes.ts';
import {
  createAddressLookup,
  findStableAddresses,
} from '../../../../source/domain/cluster/inventory/other-addresses.ts';
import { findFallbackEndpoints } from '../../../../source/domain/cluster/inventory/own-endpoint.ts';
import { homelabNode, makeNode } from '../../../helpers/nodes.ts';

const virtual = '192.168.1.100';
const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const names = ['ryzen', 'intel', 'm1mac'] as const;
const rows = names.map((name) => homelabNode(name));

const memberIdOf = (index: number) => rows[index]?.facts.etcdMemberId;

/** Every machine lists its own address, and one of them the virtual IP, too. */
function listsWith(holder: number | null, hasEtcd = true): MembershipLists {
  const members = names.map((hostname, index): DiscoveryMember => {
    const own = [ryzen, intel, m1mac][index] ?? '';
    return {
      nodeId: `identity-${hostname}`,
      hostname,
      role: 'controlplane',
      addresses: index === holder ? [virtual, own] : [own],
    };
  });
  const etcdMembers = names.map((hostname, index) => {
    const id = memberIdOf(index);
    const host = [ryzen, intel, m1mac][index] ?? '';
    const known = id?.status === 'ok' ? (id.value ?? '') : '';
    return { id: known, hostname, learner: false, hosts: [host], clientHosts: [host] } as EtcdMember;
  });
  return { members, etcdMembers: hasEtcd ? etcdMembers : null };
}

function at(address: string) {
  const [, row] = rows;
  if (!row) throw new Error('no intel');
  return { ...row, address };
}

describe('based on the member lists, a command that changes a machine is sent', () => {
  it.each([
    ['where the user says, if only this machine has the address', intel, intel],
    ['to its own address instead of a virtual IP', virtual, intel],
    ['to its own address instead of a name, which may lead anywhere', 'cluster.lan', intel],
    ['to its own address instead of a load balancer', '203.0.113.7', intel],
  ])('%s', (_, named, expected) => {
    expect(createAddressLookup([at(named)], listsWith(1))(at(named)).own).toBe(expected);
  });

  it("to the machine's own address, even if that is listed as a separate node", () => {
    expect(createAddressLookup([at(virtual), ...rows], listsWith(1))(at(virtual)).own).toBe(intel);
  });

  it('to the new address of a machine that etcd still lists at its old one', () => {
    const renewed = '192.168.1.142';
    const lists = listsWith(null);
    const members = (lists.members ?? []).map((member) =>
      member.hostname === 'intel' ? { ...member, addresses: [renewed] } : member,
    );
    expect(createAddressLookup([at(renewed)], { ...lists, members })(at(renewed))).toMatchObject({
      own: renewed,
      isVirtual: false,
    });
  });

  it('nowhere if two machines list the only address', () => {
    const lists = listsWith(null, false);
    const members = (lists.members ?? []).map((member) => ({ ...member, addresses: [virtual] }));
    expect(createAddressLookup([at(virtual)], { ...lists, members })(at(virtual)).own).toBeNull();
  });

  it('to the given address if no lists are available', () => {
    const nothing = { members: null, etcdMembers: null };
    for (const named of [intel, 'intel.lan'])
      expect(createAddressLookup([at(named)], nothing)(at(named)).own).toBe(named);
  });
});

describe('the stable addresses of a machine', () => {
  const own = ['192.168.1.102/24', `${virtual}/32`, 'fd00::2/64', 'fd00::100/128'];
  const listed = [
    ...own.map((address) => ({ address, link: 'eno1' })),
    { address: '100.64.0.2/32', link: 'tailscale0' },
    { address: '203.0.113.2/32', link: 'external' },
    { address: '127.0.0.1/8', link: 'lo' },
  ];

  it.each([
    ['an address with a network', intel, [], [intel]],
    ['an IPv6 address with a network', 'fd00::2', [], ['fd00::2']],
    ['that of a tunnel', '100.64.0.2', [intel], ['100.64.0.2']],
    ['that of its cloud', '203.0.113.2', [intel], ['203.0.113.2']],
    ['that of its kubelet instead of a virtual IP', virtual, [intel], [intel]],
    ['that of its kubelet instead of an IPv6 one', 'fd00::100', [intel, 'fd00:0::2'], [intel, 'fd00::2']],
    ['that of its kubelet instead of a name or a load balancer', 'cluster.lan', [intel], [intel]],
    ['a single address that its kubelet has, as in some clouds', virtual, [virtual], [virtual]],
    ['that of its kubelet instead of the end of a tunnel', '127.0.0.1', [intel], [intel]],
    ['none that is known', virtual, [], []],
  ])('%s', (_, host, ofKubelet, expected) => {
    expect(findStableAddresses(host, listed, ofKubelet)).toEqual(expected);
  });

  it("use the kubelet's address instead of a cloud address that may be a load balancer", () => {
    expect(findStableAddresses('203.0.113.2', listed, [intel], 'azure')).toEqual([intel]);
  });
});

describe('the endpoint for a command that changes a machine', () => {
  const lists = listsWith(1);
  const cluster = { nodes: rows, lists, addressesOf: createAddressLookup(rows, lists) };

  it.each([
    ['a virtual IP is replaced by the other control planes', virtual, [ryzen, m1mac]],
    ['a machine’s own address stays', ryzen, []],
    ['a tunnel stays', '127.0.0.1:5100', []],
    ['a name stays', 'cluster.lan', []],
  ])('%s', (_, endpoint, expected) => {
    expect(findFallbackEndpoints(endpoint, intel, cluster)).toEqual(expected);
  });

  it('is never a machine that does not respond, or a worker', () => {
    const nodes = [makeNode(ryzen), makeNode(m1mac, { machineType: 'worker' })];
    const addressesOf = createAddressLookup(nodes, lists);
    const silent = nodes.map((node) => ({
      ...node,
      contact: { ...node.contact, state: node.address === ryzen ? ('failing' as const) : node.contact.state },
    }));
    expect(findFallbackEndpoints(virtual, intel, { nodes: silent, lists, addressesOf })).toEqual([]);
  });
});
