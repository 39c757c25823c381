import { expect, it } from 'vitest';
import { memberIdOf } from '../../../source/domain/etcd.ts';
import type { MemberView } from '../../../source/domain/etcd-members.ts';
import { loading } from '../../../source/domain/loaded.ts';
import type { NodeRecord } from '../../../source/domain/node.ts';
import { nextReplacement, type Remains } from '../../../source/domain/recovery/replacement.ts';
import { homelabNode } from '../../helpers/nodes.ts';

const alive = homelabNode('m1mac');
const dead = { ...alive, contact: { ...alive.contact, state: 'silent' } } as unknown as NodeRecord;
const member = { id: 'b985', role: 'member', standing: 'unhealthy' } as MemberView;
const object = (name: string, address = '192.168.1.9') =>
  ({ name, role: 'controlplane', ready: false, addresses: [address] }) as const;
const objects = [object('m1mac'), object('intel')];
const remains: Remains = { node: dead, member, listed: ['b985', 'dfd3'], objects };

it('first the member, after a snapshot; then the Node object; then the new machine joins', () => {
  expect(nextReplacement(remains)).toEqual({
    kind: 'clean up',
    request: { kind: 'remove member', memberId: 'b985' },
    needsSnapshot: true,
  });
  const withoutMember = { ...remains, listed: ['dfd3'] };
  expect(nextReplacement(withoutMember)).toEqual({
    kind: 'clean up',
    request: { kind: 'delete node', name: 'm1mac' },
    needsSnapshot: false,
  });
  expect(nextReplacement({ ...withoutMember, objects: null })).toEqual({ kind: 'unknown' });
  expect(nextReplacement({ ...withoutMember, objects: [object('intel')] })).toEqual({ kind: 'join' });
});

it('its Node object is also found by its address: it may have the full domain name', () => {
  const full = { ...remains, member: null, objects: [object('m1mac.lan', dead.address)] };
  expect(nextReplacement(full)).toMatchObject({ request: { name: 'm1mac.lan' } });
});

it('a worker has no member', () => {
  expect(nextReplacement({ ...remains, member: null })).toMatchObject({ request: { kind: 'delete node' } });
});

it.each<[string, Partial<MemberView>]>([
  ['responds: shut it down or reset it first', {}],
  ['responds, and is a healthy member of etcd', { standing: 'healthy' }],
  ['has joined etcd, and does not vote yet', { standing: 'healthy', role: 'learner' }],
])('nothing is removed of a machine that %s', (words, changes) => {
  const step = nextReplacement({ ...remains, node: alive, member: { ...member, ...changes } });
  expect(step).toEqual({ kind: 'responds', words: expect.stringContaining(words) });
});

it('the member of its successor is not its own, also under the same name', () => {
  const successor = {
    id: 'a4',
    hostname: 'm1mac',
    hosts: ['192.168.1.104'],
    clientHosts: [],
    learner: false,
  };
  const { facts, ...node } = homelabNode('m1mac');
  const announced = { hostname: 'm1mac', role: 'controlplane', addresses: ['192.168.1.103'] } as const;
  const silent = { ...node, announced, facts: { ...facts, etcdMemberId: loading, etcdStatus: loading } };
  expect(memberIdOf(silent, [successor])).toBeNull();
  expect(memberIdOf({ ...silent, announced: { ...announced, addresses: [] } }, [successor])).toBe('a4');
});
