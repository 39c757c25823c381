import { describe, expect, it } from 'vitest';
import { type Loaded, loadingState } from '../../../../source/domain/base/loaded.ts';
import { type EtcdMember, summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
import {
  buildMemberViews,
  getFragmentationRatio,
  pickMemberToQuery,
} from '../../../../source/domain/cluster/etcd/etcd-members.ts';
import { describeEtcd, getAlarmRemedy } from '../../../../source/domain/cluster/etcd/etcd-text.ts';
import { createNodeRecord, type NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import { homelabNodes } from '../../../helpers/cluster.ts';
import {
  denied,
  etcdStatusOf,
  failingContact,
  homelabMembers,
  homelabNode,
  makeNode,
  member,
  memberId,
  ok,
  readAt,
  silentMember,
} from '../../../helpers/nodes.ts';

type Name = Parameters<typeof silentMember>[0];
const silentNode = (name: Name): NodeRecord => silentMember(name, 60_000);

const views = (nodes: readonly NodeRecord[], listed: Loaded<readonly EtcdMember[]> = ok(homelabMembers)) =>
  buildMemberViews(nodes, listed, summarizeEtcd(nodes, listed));
const words = (nodes: readonly NodeRecord[], listed: Loaded<readonly EtcdMember[]> = ok(homelabMembers)) =>
  describeEtcd(summarizeEtcd(nodes, listed));

describe('the members of etcd', () => {
  it('are listed in node order, with their roles and hosts', () => {
    const shown = views([...homelabNodes].reverse());
    expect(shown.map(({ name, role, health }) => `${name} ${role} ${health}`)).toEqual([
      'm1mac member healthy',
      'intel member healthy',
      'ryzen leader healthy',
    ]);
    expect(shown[2]).toMatchObject({
      id: memberId('ryzen'),
      address: '192.168.1.101',
      reason: null,
      lag: 0,
      silentSince: null,
      peerHosts: ['192.168.1.101'],
      clientHosts: ['192.168.1.101'],
    });
  });

  it('stay listed with their last known status while not responding', () => {
    const [, , dead] = views([homelabNode('ryzen'), homelabNode('intel'), silentNode('m1mac')]);
    expect(dead).toMatchObject({
      name: 'm1mac',
      health: 'unhealthy',
      reason: 'is not responding',
      silentSince: readAt - 60_000,
      lag: null,
      status: { dbBytes: 59_000_000 },
    });
  });

  it('are listed last if they have no known node', () => {
    const shown = views(homelabNodes.slice(0, 2));
    expect(shown.at(-1)).toMatchObject({ name: 'm1mac', address: null, health: 'not known' });
    expect(shown.at(-1)?.reason).toBe('has no known node');
    expect(shown[0]).toMatchObject({ health: 'not known', reason: 'responds' });
  });

  it('show "not allowed" instead of unhealthy when permission is denied', () => {
    const nodes = homelabNodes.map((node) => ({
      ...node,
      facts: { ...node.facts, etcdStatus: denied },
    }));
    expect(views(nodes).map(({ health }) => health)).toEqual(Array(3).fill('not allowed'));
    expect(words(nodes)).toEqual({ text: 'not allowed to read its status', mood: 'unknown' });
  });

  it('show "reading" until their status arrives', () => {
    const nodes = homelabNodes.map((node) => ({ ...node, facts: { ...node.facts, etcdStatus: loadingState } }));
    expect(views(nodes).map(({ health }) => health)).toEqual(Array(3).fill('reading'));
    expect(words(nodes).text).toBe('waiting for the control planes');
  });

  it('are listed along with a control plane marked as not a member', () => {
    const fourth = makeNode('192.168.1.104', {
      hostname: 'new',
      etcdMemberId: null,
      etcdStatus: {
        status: 'failed',
        at: readAt,
        error: { kind: 'unavailable', message: 'no etcd', hint: null },
      },
    });
    const shown = views([...homelabNodes, fourth]);
    expect(shown.at(-1)).toMatchObject({
      key: '192.168.1.104',
      id: null,
      name: 'new',
      health: 'unhealthy',
      role: null,
      reason: 'is not an etcd member',
    });
  });

  it('no longer count once they are removed', () => {
    const two = ok(homelabMembers.slice(0, 2));
    const shown = views([...homelabNodes.slice(0, 2), silentNode('m1mac')], two);
    expect(shown[2]).toMatchObject({ role: null, health: 'unhealthy', reason: 'is no longer an etcd member' });
    expect(words([...homelabNodes.slice(0, 2), silentNode('m1mac')], two).text).toBe(
      '2 of 2 members healthy, none to spare',
    );
    expect(views(homelabNodes, two)[2]).toMatchObject({
      role: 'member',
      health: 'not known',
      reason: 'is not in the member list',
    });
  });

  it('keep their role while not responding, whether or not the member list can be read', () => {
    const nodes = [homelabNode('ryzen'), homelabNode('intel'), silentNode('m1mac')];
    expect(views(nodes)[2]?.role).toBe('member');
    expect(views(nodes, denied)[2]?.role).toBe('member');
  });

  it('are learners if the member list says so and they do not respond', () => {
    const listed = ok(homelabMembers.map((one) => ({ ...one, learner: one.id === memberId('m1mac') })));
    expect(views([homelabNode('ryzen'), homelabNode('intel'), silentNode('m1mac')], listed)[2]?.role).toBe('learner');
  });

  it('exclude workers and nodes of unknown role', () => {
    const worker = makeNode('10.0.0.9', { machineType: 'worker', etcdMemberId: null, etcdStatus: loadingState });
    expect(views([...homelabNodes, worker, createNodeRecord('10.0.0.10', ['talosconfig'])])).toHaveLength(3);
  });

  it('are listed once for a machine with two addresses', () => {
    const twice = { ...homelabNode('ryzen'), address: '10.9.9.9' };
    expect(views([...homelabNodes, twice])).toHaveLength(3);
  });

  it('have their lag measured against the leader', () => {
    const shown = views([
      member('ryzen', { raftIndex: 1_284_300 }),
      member('intel', { raftIndex: 1_284_250 }),
      member('m1mac', { raftIndex: null, raftAppliedIndex: 1_284_249 }),
    ]);
    expect(shown.map(({ lag }) => lag)).toEqual([0, 50, 51]);
  });

  it.each([
    ['only seem to be ahead of their leader, which was read earlier', 8, [0, 0, 0]],
    ['are ahead of the leader of an old term', 9, [12, 0, 12]],
  ])('%s', (_, raftTerm, lags) => {
    const shown = views([
      member('ryzen', { raftTerm: 8, raftIndex: 100 }),
      member('intel', { raftTerm, raftIndex: 112 }),
      member('m1mac', { raftTerm: 8, raftIndex: 100 }),
    ]);
    expect(shown.map(({ lag }) => lag)).toEqual(lags);
  });

  it('show their own alarms, whichever member reports them', () => {
    const alarms = [{ memberId: memberId('intel'), alarm: 'NOSPACE' }];
    const shown = views([homelabNode('ryzen'), homelabNode('intel'), member('m1mac', { alarms })]);
    expect(shown.map((view) => view.alarms)).toEqual([[], ['NOSPACE'], []]);
  });
});

describe('fragmentation', () => {
  it.each([
    [59_000_000, 21_334_400, 0.6384],
    [100, 100, 0],
    [100, 120, 0],
    [0, 0, null],
    [null, 5, null],
    [5, null, null],
  ])('is computed from a size of %s bytes with %s in use', (dbBytes, inUseBytes, expected) => {
    const share = getFragmentationRatio({ ...etcdStatusOf('ryzen'), dbBytes, inUseBytes });
    expect(share === null ? null : Number(share.toFixed(4))).toBe(expected);
  });
});

describe('choosing the node for etcd requests', () => {
  const nameOf = (nodes: readonly NodeRecord[], preferred?: Name): string | undefined => {
    const shown = views(nodes);
    return pickMemberToQuery(
      shown,
      shown.find(({ name }) => name === preferred),
    )?.name;
  };

  it.each<[string, readonly NodeRecord[], Name | undefined, string | undefined]>([
    ['the one that is preferred, where it is well', homelabNodes, 'm1mac', 'm1mac'],
    ['the first that is well', [silentNode('ryzen'), ...homelabNodes.slice(1)], 'ryzen', 'intel'],
    ['no learner', [member('ryzen', { learner: true }), homelabNode('intel'), homelabNode('m1mac')], 'ryzen', 'intel'],
    ['one that answers, where not all are asked', homelabNodes.slice(0, 2), 'intel', 'intel'],
    [
      'one that may not tell',
      homelabNodes.map((n) => ({ ...n, facts: { ...n.facts, etcdStatus: denied } })),
      'intel',
      'intel',
    ],
    ['nobody, where none answers', [silentNode('ryzen'), silentNode('intel'), silentNode('m1mac')], 'ryzen', undefined],
  ])('%s', (_, nodes, preferred, expected) => {
    expect(nameOf(nodes, preferred)).toBe(expected);
  });
});

describe('the etcd summary text', () => {
  const learner = ok(homelabMembers.map((one) => ({ ...one, learner: one.hostname === 'm1mac' })));
  const alarms = [{ memberId: memberId('intel'), alarm: 'NOSPACE' }];
  const unheard = (name: 'intel' | 'm1mac') =>
    homelabNode(name, { machineStatus: loadingState }, { contact: failingContact(2) });
  it.each([
    ['well', words(homelabNodes), '3 of 3 members healthy, can lose 1', 'done'],
    [
      'one lost',
      words([...homelabNodes.slice(0, 2), silentNode('m1mac')]),
      '2 of 3 members healthy, none to spare',
      'warning',
    ],
    [
      'no quorum',
      words([member('ryzen', { leaderId: null }), silentNode('intel'), silentNode('m1mac')]),
      'no quorum: 1 of 3 running, 2 needed',
      'failure',
    ],
    [
      'two out of reach',
      words([homelabNode('ryzen'), unheard('intel'), unheard('m1mac')]),
      'only 1 of 3 etcd members could be read',
      'warning',
    ],
    [
      'a learner',
      words([...homelabNodes.slice(0, 2), member('m1mac', { learner: true })], learner),
      '2 of 2 members healthy + 1 learner, none to spare',
      'warning',
    ],
    [
      'an alarm',
      words([...homelabNodes.slice(0, 2), member('m1mac', { alarms })]),
      '3 of 3 members healthy, can lose 1',
      'warning',
    ],
    ['some nodes only', words(homelabNodes.slice(0, 2)), 'the status of some members is unknown', 'unknown'],
    ['nobody', words([], loadingState), 'unknown', 'unknown'],
  ] as const)('%s', (_, reported, text, mood) => {
    expect(reported).toEqual({ text, mood });
  });

  it.each(['NOSPACE', 'CORRUPT', 'OTHER'])('has a remedy for the alarm %s', (alarm) => {
    expect(getAlarmRemedy(alarm)).toMatch(/\.$/);
  });
});
