import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import { mergeInventory, type NodeInventory } from '../../../../source/domain/cluster/inventory/inventory.ts';
import type { DiscoveryMember } from '../../../../source/domain/cluster/inventory/kubernetes-nodes.ts';
import { createNodeRecord, type NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import { failingContact, homelabMembers, homelabNode, makeNode } from '../../../helpers/nodes.ts';

function member(hostname: string, address: string, role: DiscoveryMember['role'] = 'controlplane'): DiscoveryMember {
  return { nodeId: `identity-${hostname}`, hostname, role, addresses: [address] };
}

const members = [member('ryzen', '192.168.1.101'), member('intel', '192.168.1.102'), member('m1mac', '192.168.1.103')];

function nodesOf(...records: readonly NodeRecord[]): NodeInventory {
  return {
    ids: records.map(({ address }) => address),
    byId: Object.fromEntries(records.map((record) => [record.address, record])),
  };
}

const summary = ({ ids, byId }: NodeInventory) => ids.map((id) => `${id} ${byId[id]?.sources.join('+')}`);

describe('the inventory', () => {
  it('adds the members that the talosconfig does not name, control planes first, then by name', () => {
    const more = [member('worker-10', '10.0.0.10', 'worker'), member('worker-9', '10.0.0.9', 'worker'), ...members];
    const merged = mergeInventory(nodesOf(homelabNode('intel')), { members: more, etcdMembers: null }, false);
    expect(summary(merged)).toEqual([
      '192.168.1.102 talosconfig+members',
      '192.168.1.103 members',
      '192.168.1.101 members',
      '10.0.0.9 members',
      '10.0.0.10 members',
    ]);
    expect(merged.byId['10.0.0.9']?.announced).toEqual({
      hostname: 'worker-9',
      role: 'worker',
      addresses: ['10.0.0.9'],
      nodeId: 'identity-worker-9',
    });
  });

  it('adds no members when the user has named the nodes', () => {
    const merged = mergeInventory(nodesOf(homelabNode('intel')), { members, etcdMembers: homelabMembers }, true);
    expect(summary(merged)).toEqual(['192.168.1.102 talosconfig+members+etcd']);
  });

  it('finds an etcd member that discovery does not know', () => {
    const lists = { members: members.slice(0, 2), etcdMembers: homelabMembers };
    const merged = mergeInventory(nodesOf(homelabNode('ryzen'), homelabNode('intel')), lists, false);
    expect(summary(merged)).toEqual([
      '192.168.1.101 talosconfig+members+etcd',
      '192.168.1.102 talosconfig+members+etcd',
      '192.168.1.103 etcd',
    ]);
    expect(merged.byId['192.168.1.103']?.announced.role).toBe('controlplane');
  });

  it('works with discovery off', () => {
    const merged = mergeInventory(nodesOf(homelabNode('ryzen')), { members: [], etcdMembers: null }, false);
    expect(summary(merged)).toEqual(['192.168.1.101 talosconfig']);
  });

  it('matches a host name in the talosconfig to its member', () => {
    const named = makeNode('ryzen.lan', { identity: 'identity-ryzen', hostname: 'ryzen' });
    const merged = mergeInventory(nodesOf(named), { members, etcdMembers: null }, false);
    expect(merged.ids).toEqual(['ryzen.lan', '192.168.1.102', '192.168.1.103']);
  });

  it('merges two addresses of one node, but keeps every address the user named', () => {
    const named = makeNode('ryzen.lan', { identity: 'identity-ryzen' });
    const listed = makeNode('192.168.1.101', { identity: 'identity-ryzen' }, { sources: ['members'] });
    expect(mergeInventory(nodesOf(named, listed), { members, etcdMembers: null }, false).ids).toEqual([
      'ryzen.lan',
      '192.168.1.102',
      '192.168.1.103',
    ]);
    // The talosconfig may have been replaced after the listed ones were known.
    const later = mergeInventory(nodesOf(listed, named), { members, etcdMembers: null }, false);
    expect(later.ids).toEqual(['ryzen.lan', '192.168.1.102', '192.168.1.103']);
    // A virtual address moves about: what the user named must not disappear with it.
    const virtual = makeNode('192.168.1.100', { identity: 'identity-ryzen' });
    const both = mergeInventory(nodesOf(virtual, homelabNode('ryzen')), { members, etcdMembers: null }, true);
    expect(both.ids).toEqual(['192.168.1.100', '192.168.1.101']);
  });

  it('lists a reassigned address once, for its new machine', () => {
    const renewed = makeNode('192.168.1.101', { identity: 'identity-new' });
    const merged = mergeInventory(
      nodesOf(renewed),
      { members: [member('new', '192.168.1.101')], etcdMembers: null },
      false,
    );
    expect(merged.ids).toEqual(['192.168.1.101']);
  });

  it('keeps one row per address after a machine is reinstalled', () => {
    const again = { ...member('m1mac', '192.168.1.103'), nodeId: 'identity-of-the-new-m1mac' };
    const nodes = nodesOf(homelabNode('ryzen'), homelabNode('m1mac'));
    const merged = mergeInventory(nodes, { members: [again], etcdMembers: null }, false);
    expect(summary(merged)).toEqual(['192.168.1.101 talosconfig', '192.168.1.103 talosconfig+members']);
  });

  it('drops a stand-in endpoint once the member behind it is known', () => {
    const virtual = makeNode('192.168.1.100', { identity: 'identity-ryzen' }, { sources: ['endpoint'] });
    expect(mergeInventory(nodesOf(virtual), { members, etcdMembers: null }, false).ids).toEqual([
      '192.168.1.102',
      '192.168.1.103',
      '192.168.1.101',
    ]);
    expect(mergeInventory(nodesOf(virtual), { members: [], etcdMembers: null }, false).ids).toEqual(['192.168.1.100']);
  });

  it('keeps an endpoint that is a member', () => {
    const endpoint = makeNode('192.168.1.101', { identity: loadingState }, { sources: ['endpoint'] });
    const merged = mergeInventory(nodesOf(endpoint), { members, etcdMembers: null }, false);
    expect(summary(merged)[0]).toBe('192.168.1.101 endpoint+members');
  });

  it('drops a discovered machine that is no longer listed and does not respond', () => {
    const gone = makeNode(
      '10.0.0.9',
      { identity: 'identity-gone' },
      { sources: ['members'], contact: failingContact(2) },
    );
    const silent = makeNode('10.0.0.8', { identity: 'x' }, { sources: ['talosconfig'], contact: failingContact(9) });
    const merged = mergeInventory(nodesOf(gone, silent), { members: [], etcdMembers: null }, false);
    expect(merged.ids).toEqual(['10.0.0.8']);
  });

  it('adds the workers where the talosconfig names the control planes only', () => {
    const workers = [1, 2].map((n) => member(`worker-${n}`, `10.0.0.${n}`, 'worker'));
    const planes = (['ryzen', 'intel', 'm1mac'] as const).map((name) => homelabNode(name));
    const lists = { members: [...workers, ...members], etcdMembers: homelabMembers };
    const merged = mergeInventory(nodesOf(...planes), lists, false);
    expect(summary(merged)).toEqual([
      '192.168.1.101 talosconfig+members+etcd',
      '192.168.1.102 talosconfig+members+etcd',
      '192.168.1.103 talosconfig+members+etcd',
      '10.0.0.1 members',
      '10.0.0.2 members',
    ]);
  });

  it("lists a single-node cluster's node once, however many sources name it", () => {
    const lists = { members: members.slice(0, 1), etcdMembers: homelabMembers.slice(0, 1) };
    const merged = mergeInventory(nodesOf(createNodeRecord('192.168.1.101', ['endpoint'])), lists, false);
    expect(summary(merged)).toEqual(['192.168.1.101 endpoint+members+etcd']);
  });

  it('finds the control planes in etcd with discovery off', () => {
    const lists = { members: [], etcdMembers: homelabMembers };
    const merged = mergeInventory(nodesOf(homelabNode('ryzen')), lists, false);
    expect(summary(merged)).toEqual(['192.168.1.101 talosconfig+etcd', '192.168.1.102 etcd', '192.168.1.103 etcd']);
  });

  it('merges the rows of an unidentified machine once another of its names is known', () => {
    const listed = mergeInventory(
      nodesOf(makeNode('ryzen.lan', { identity: loadingState, hostname: loadingState, etcdMemberId: loadingState })),
      { members, etcdMembers: null },
      false,
    );
    expect(listed.ids).toEqual(['ryzen.lan', '192.168.1.102', '192.168.1.103', '192.168.1.101']);
    const named = makeNode('ryzen.lan', { identity: 'identity-ryzen' });
    const byId = { ...listed.byId, 'ryzen.lan': named };
    const merged = mergeInventory({ ...listed, byId }, { members, etcdMembers: homelabMembers }, false);
    expect(summary(merged)).toEqual([
      'ryzen.lan talosconfig+members+etcd',
      '192.168.1.102 members+etcd',
      '192.168.1.103 members+etcd',
    ]);
  });

  it('matches host names case-insensitively', () => {
    const named = makeNode('Ryzen', { identity: loadingState, hostname: loadingState, etcdMemberId: loadingState });
    const merged = mergeInventory(nodesOf(named), { members, etcdMembers: null }, false);
    expect(merged.ids).toEqual(['Ryzen', '192.168.1.102', '192.168.1.103']);
  });

  it("keeps a machine that took over another machine's former address", () => {
    const moved = makeNode(
      'a.lan',
      { identity: 'identity-a' },
      { announced: { hostname: 'a', role: 'worker', addresses: ['10.0.0.5'] } },
    );
    const lists = { members: [member('a', '10.0.0.6', 'worker'), member('b', '10.0.0.5', 'worker')] };
    const merged = mergeInventory(nodesOf(moved), { ...lists, etcdMembers: null }, false);
    expect(merged.ids).toEqual(['a.lan', '10.0.0.5']);
    const again = mergeInventory(merged, { ...lists, etcdMembers: null }, false);
    expect(again.ids).toEqual(['a.lan', '10.0.0.5']);
  });

  describe('with IPv6', () => {
    const v6 = [member('ryzen', 'fd00::1'), member('intel', 'FD00:0:0::2')];
    const unread = {
      identity: loadingState,
      hostname: loadingState,
      etcdMemberId: loadingState,
      etcdStatus: loadingState,
    } as const;

    it.each(['fd00::1', '[fd00::1]', 'FD00:0:0::1', 'fd00:0000::0001'])('matches %s to its member', (name) => {
      const etcdMembers = [{ ...homelabMembers[0], hosts: ['fd00:0::1'] }] as typeof homelabMembers;
      const merged = mergeInventory(nodesOf(makeNode(name, unread)), { members: v6, etcdMembers }, false);
      expect(summary(merged)).toEqual([`${name} talosconfig+members+etcd`, 'fd00::2 members']);
    });

    it('has one row for different spellings of the same address', () => {
      const nodes = ['fd00::1', '[FD00:0::1]', 'fd00::2'].map((address) => makeNode(address, unread));
      expect(mergeInventory(nodesOf(...nodes), { members: null, etcdMembers: null }, true).ids).toEqual([
        'fd00::1',
        'fd00::2',
      ]);
    });

    it('keeps an endpoint that is a member', () => {
      const endpoint = makeNode('FD00::1', unread, { sources: ['endpoint'] });
      const merged = mergeInventory(nodesOf(endpoint), { members: v6, etcdMembers: null }, false);
      expect(summary(merged)).toEqual(['FD00::1 endpoint+members', 'fd00::2 members']);
    });
  });

  it('reuses the objects of unchanged nodes', () => {
    const lists = { members, etcdMembers: homelabMembers };
    const once = mergeInventory(nodesOf(homelabNode('ryzen'), createNodeRecord('192.168.1.102', [])), lists, false);
    const twice = mergeInventory(once, lists, false);
    for (const id of once.ids) expect(twice.byId[id]).toBe(once.byId[id]);
  });
});

describe('the nodes that only Kubernetes lists', () => {
  const machine = (name: string, address: string, ready = true) =>
    ({ name, role: 'worker', ready, addresses: [address] }) as const;
  const worker = machine('worker-1', '10.0.0.9');
  const known = nodesOf(homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac'));
  const added = (lists: Parameters<typeof mergeInventory>[1], nodes = known) =>
    summary(mergeInventory(nodes, lists, false)).slice(3);

  it('are added when discovery is off or lists only control planes', () => {
    const kubernetes = [machine('ryzen', '192.168.1.101'), worker];
    expect(added({ members: [], etcdMembers: homelabMembers, kubernetes })).toEqual(['10.0.0.9 kubernetes']);
    expect(added({ members, etcdMembers: homelabMembers, kubernetes })).toEqual(['10.0.0.9 kubernetes']);
    const fixed = mergeInventory(known, { members, etcdMembers: null, kubernetes }, true);
    expect(fixed.ids).toEqual(known.ids);
  });

  it('are matched by name to a known machine with another address', () => {
    const kubernetes = [machine('ryzen', '172.16.0.1')];
    expect(added({ members: [], etcdMembers: null, kubernetes })).toEqual([]);
  });

  it('include a dead machine that discovery has forgotten, until its Node is deleted', () => {
    const kubernetes = [machine('worker-1', '10.0.0.9', false)];
    const lists = { members, etcdMembers: homelabMembers, kubernetes };
    expect(added(lists)).toEqual(['10.0.0.9 kubernetes']);
    expect(mergeInventory(known, lists, true).ids).toEqual(known.ids);
    const left = { ...createNodeRecord('10.0.0.9', ['members']), contact: failingContact(9) };
    const nodes = nodesOf(homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac'), left);
    expect(added(lists, nodes)).toEqual(['10.0.0.9 members+kubernetes']);
    expect(added({ ...lists, kubernetes: [] }, nodes)).toEqual([]);
  });

  it.each([
    ['has no address', { addresses: [] }],
    ['has no machine behind it', { isVirtual: true }],
    ['has left its address to another machine', { addresses: ['192.168.1.101'] }],
  ] as const)('exclude a Node that %s', (_, fields) => {
    const kubernetes = [{ ...worker, ready: false, ...fields }];
    expect(mergeInventory(known, { members, etcdMembers: null, kubernetes }, false).ids).toEqual(known.ids);
  });

  it('stay while they do not answer, until Kubernetes forgets them', () => {
    const lost = { ...createNodeRecord('10.0.0.9', ['kubernetes']), contact: failingContact(9) };
    const nodes = nodesOf(homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac'), lost);
    const kubernetes = [machine('worker-1', '10.0.0.9', false)];
    expect(added({ members, etcdMembers: null, kubernetes }, nodes)).toEqual(['10.0.0.9 kubernetes']);
    expect(added({ members, etcdMembers: null, kubernetes: [] }, nodes)).toEqual([]);
  });
});
