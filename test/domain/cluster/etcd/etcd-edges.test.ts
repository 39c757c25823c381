import { expect, it } from 'vitest';
import type { FailureKind } from '../../../../source/domain/base/failure.ts';
import { getLastList, loadingState } from '../../../../source/domain/base/loaded.ts';
import {
  buildEtcdRestoreArgs,
  buildEtcdWipeArgs,
  describeTooFewRead,
  findEtcdMemberId,
  hasEtcdPartition,
  summarizeEtcd,
} from '../../../../source/domain/cluster/etcd/etcd.ts';
import type { VolumeStatus } from '../../../../source/domain/cluster/nodes/disks.ts';
import { createNodeRecord, type NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import { homelabNodes } from '../../../helpers/cluster.ts';
import {
  denied,
  type FactOverrides,
  failingContact,
  homelabMembers,
  homelabNode,
  makeNode,
  member,
  memberId,
  ok,
  readAt,
} from '../../../helpers/nodes.ts';
import { workers } from '../../../helpers/plans.ts';

const listed = ok(homelabMembers);
const failed = (kind: FailureKind) =>
  ({ status: 'failed', at: readAt, error: { kind, message: kind, hint: null } }) as const;
const readLater = (node: NodeRecord): NodeRecord => ({
  ...node,
  facts: { ...node.facts, etcdStatus: { ...node.facts.etcdStatus, at: readAt + 1 } as never },
});
const away = (name: 'intel' | 'm1mac', kind: FailureKind = 'no-route', facts: FactOverrides = {}) =>
  homelabNode(name, facts, { contact: { ...failingContact(3), error: failed(kind).error } });

it.each([
  ['ETCD', '/dev/sda5', true],
  ['ETCD', null, false],
  ['EPHEMERAL', '/dev/sda4', false],
])('takes the volume %s at %s for a partition of etcd: %s', (name, path, has) => {
  expect(
    hasEtcdPartition([
      { name: 'STATE', path: null },
      { name, path },
    ] as VolumeStatus[]),
  ).toBe(has);
});

it('wipes only the data of etcd, and skips the checksum only of a copy', () => {
  expect(buildEtcdWipeArgs(true)).toEqual(['reset', '--graceful=false', '--reboot', '--system-labels-to-wipe=ETCD']);
  expect(buildEtcdRestoreArgs({ file: 'a.db', isCopy: false })).toEqual(['bootstrap', '--recover-from=a.db']);
  expect(buildEtcdRestoreArgs({ file: 'a.db', isCopy: true }).at(-1)).toBe('--recover-skip-hash-check');
});

it('tells members with one name apart by their address', () => {
  const twins = homelabMembers.map((one) => ({ ...one, hostname: one.hostname === 'ryzen' ? 'ryzen' : 'twin' }));
  expect(summarizeEtcd(homelabNodes, ok(twins)).members?.map(({ name }) => name)).toEqual([
    'ryzen',
    '192.168.1.102',
    '192.168.1.103',
  ]);
  expect(
    findEtcdMemberId(makeNode('10.9.9.9', { hostname: 'twin', etcdMemberId: null, etcdStatus: denied }), twins),
  ).toBeNull();
});

it('names a member that has not started after its node', () => {
  const unstarted = ok(homelabMembers.map((one) => ({ ...one, hostname: '' })));
  expect(summarizeEtcd(homelabNodes, unstarted).members?.map(({ name, healthy }) => healthy && name)).toEqual([
    'ryzen',
    'intel',
    'm1mac',
  ]);
});

it.each([
  ['etcd', undefined],
  ['apid', true],
  [null, true],
])('with a failing check of %s, takes a timeout for slowness: %s', (failingId, isSlow) => {
  const all = getLastList(homelabNode('intel').facts.services);
  const services = failingId
    ? all.map((one) => (one.id === failingId ? { ...one, health: 'Fail' as const } : one))
    : denied;
  const nodes = [member('ryzen'), homelabNode('intel', { services, etcdStatus: failed('timeout') }), member('m1mac')];
  expect(summarizeEtcd(nodes, listed).members?.[1]?.isSlow).toBe(isSlow);
});

it.each([
  [loadingState, true],
  [denied, false],
])('waits for a node of unknown role only while that is being read', (machineType, isPending) => {
  const stranger = makeNode('10.9.9.9', {
    machineType,
    etcdMemberId: null,
    etcdStatus: loadingState,
    services: [],
    hostname: 'new',
  });
  expect(summarizeEtcd([...homelabNodes, stranger], listed).isPending).toBe(isPending);
});

it('without a list, counts neither workers nor strangers', () => {
  expect(summarizeEtcd([...homelabNodes, ...workers(1)], denied).memberCount).toBe(3);
  expect(summarizeEtcd(workers(1), denied).memberCount).toBeNull();
  expect(summarizeEtcd([away('intel')], denied).memberCount).toBeNull();
  const nodes = [member('ryzen', { leaderId: null }), away('intel'), createNodeRecord('10.9.9.9', [])];
  expect(summarizeEtcd(nodes, denied).memberCount).toBe(2);
});

it('does not judge members that were left out, or are behind a lost jump host', () => {
  expect(summarizeEtcd(homelabNodes.slice(1), listed).members).toBeNull();
  expect(summarizeEtcd([member('ryzen'), member('intel'), away('m1mac', 'jump-host')], listed)).toMatchObject({
    members: null,
    error: { kind: 'jump-host' },
  });
});

it('counts a lagging member as read only if its status is the latest', () => {
  const leader = member('ryzen');
  const lagging = member('intel', { raftAppliedIndex: 1 });
  expect(summarizeEtcd([readLater(leader), lagging, member('m1mac')], listed).readVoters).toBe(2);
  expect(summarizeEtcd([leader, readLater(lagging), member('m1mac')], listed).readVoters).toBe(3);
});

it.each([
  ['was seen after they were lost', readLater(member('ryzen')), 'no-route', {}, true],
  ['was seen before that', member('ryzen'), 'no-route', {}, false],
  ['is gone', readLater(member('ryzen', { leaderId: null })), 'no-route', {}, false],
  ['was seen, and they only time out', member('ryzen'), 'timeout', {}, true],
  ['was seen, and they were never reached', member('ryzen'), 'no-route', { machineStatus: loadingState }, true],
] as const)('with two members away, judges the quorum by a leader that %s', (_, first, kind, facts, isHeld) => {
  const summary = summarizeEtcd([first, away('intel', kind, facts), away('m1mac', kind, facts)], listed);
  expect([summary.quorum?.held, describeTooFewRead(summary) !== null]).toEqual([isHeld, isHeld]);
});

it('does not excuse a lost quorum if enough members were read', () => {
  const summary = summarizeEtcd(
    [member('ryzen'), member('intel', { errors: ['corrupt'] }), away('m1mac', 'timeout')],
    listed,
  );
  expect(summary.quorum?.held).toBe(false);
});

it('takes the leader that most members name', () => {
  const leaderOf = (leaderId: string | null) =>
    summarizeEtcd([member('ryzen'), member('intel', { leaderId }), member('m1mac', { leaderId })], listed).leaderId;
  expect([leaderOf(memberId('intel')), leaderOf(null)]).toEqual([memberId('intel'), memberId('ryzen')]);
});

it("never reports a worker's error as etcd's", () => {
  expect(summarizeEtcd([...workers(1, { etcdStatus: failed('other') }), away('intel')], listed).error?.kind).toBe(
    'no-route',
  );
});
