import { expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import { findEtcdMemberId } from '../../../source/domain/cluster/etcd/etcd.ts';
import type { EtcdMemberView } from '../../../source/domain/cluster/etcd/etcd-members.ts';
import {
  emptyReplacementHistory,
  nextReplacementStep,
  type ReplacementHistory,
  type ReplacementObservation,
  recordStep,
} from '../../../source/domain/recovery/replacement.ts';
import { denied, failingContact, homelabNode, ok } from '../../helpers/nodes.ts';

const alive = homelabNode('m1mac');
const dead = { ...alive, contact: failingContact(3) };
const member = { id: 'b985', name: 'm1mac', role: 'member', health: 'unhealthy' } as EtcdMemberView;
const object = (name: string, ready = false, address = '192.168.1.9') =>
  ({ name, role: 'controlplane', ready, addresses: [address] }) as const;
const remains: ReplacementObservation = {
  node: dead,
  nodes: [homelabNode('intel'), dead],
  member,
  members: [member],
  listed: ['b985', 'dfd3'],
  objects: ok([object('m1mac'), object('intel', true)]),
  findBlockers: () => [],
};
const ready = { objects: ok([object('m1mac', true)]) };
const waited = { waitsSince: 0 };

const next = (seen: Partial<ReplacementObservation>, done: Partial<ReplacementHistory> = {}, now = 0) =>
  nextReplacementStep({ ...remains, ...seen }, { ...emptyReplacementHistory, ...done }, now, formatUnboundStep);

/** All steps, if each succeeds and the lists stay as they are. */
function stepsFor(seen: Partial<ReplacementObservation>, history = emptyReplacementHistory): readonly string[] {
  const step = next(seen, history);
  if (!('request' in step)) return ['cause' in step ? step.cause : step.kind];
  const name = step.kind === 'remove' ? step.request.kind : step.kind;
  return [name, ...stepsFor(seen, recordStep(history, step, 0))];
}

it('saves a snapshot, removes the member, deletes the Node object; then the new machine can join', () => {
  expect(stepsFor({})).toEqual(['snapshot', 'remove member', 'delete node', 'join']);
});

it('removes nothing on a Talos that is newer than our tests, until that is overridden', () => {
  const onTalos = (talosVersion: string) => ({
    nodes: [homelabNode('intel', { version: { talosVersion, architecture: null, platform: null } }), dead],
  });
  const allSteps = ['snapshot', 'remove member', 'delete node', 'join'];
  expect(stepsFor(onTalos('v1.16.0'))).toEqual(['untested']);
  expect(stepsFor(onTalos('v1.16.0'), { ...emptyReplacementHistory, acceptsUntestedTalos: true })).toEqual(allSteps);
  expect(stepsFor(onTalos('v1.15.9'))).toEqual(allSteps);
  expect(stepsFor({ ...onTalos('v1.16.0'), listed: ['dfd3'], objects: ok([]) })).toEqual(['join']);
});

it.each([
  { version: null, health: 'unhealthy', awaited: ['ryzen'] },
  { version: '3.6.10', health: 'unhealthy', awaited: ['ryzen'] },
  { version: '3.6.11', health: 'unhealthy', awaited: [] },
  { version: '3.6.10', health: 'healthy', awaited: [] },
])('with etcd $version and another member that is $health, the new one waits for $awaited', (one) => {
  const members = [
    member,
    { id: 'dfd3', name: 'intel', role: 'leader', health: 'healthy', status: { protocolVersion: one.version } },
    { id: 'f629', name: 'ryzen', role: 'member', health: one.health, status: null },
  ] as EtcdMemberView[];
  expect(next({ members, listed: ['dfd3', 'f629'], objects: ok([]) })).toEqual({ kind: 'join', awaited: one.awaited });
});

it('waits two minutes for a Node that is Ready, then blocks', () => {
  expect(next(ready).kind).toBe('wait');
  expect(next(ready, waited, 119_000).kind).toBe('wait');
  expect(next(ready, waited, 120_000)).toMatchObject({ kind: 'blocked', cause: 'ready' });
  expect(next({}, waited, 30_000).kind).toBe('snapshot');
});

it('asks the user when Kubernetes is unreadable, and does not report the cleanup as complete', () => {
  expect(stepsFor({ objects: denied })).toEqual(['ask', 'snapshot', 'remove member', 'kubernetes unknown']);
  expect(next({ objects: denied }, waited, 30_000).kind).toBe('wait');
  expect(next({ objects: denied }, waited, 120_000).kind).toBe('ask');
  expect(next(ready, { isDeathConfirmed: true }).kind).toBe('wait');
});

it('needs the member list, except for a worker', () => {
  expect(stepsFor({ listed: null })).toEqual(['etcd unknown']);
  const node = homelabNode('m1mac', { machineType: 'worker' }, { contact: dead.contact });
  expect(stepsFor({ node, member: null, listed: null })).toEqual(['delete node', 'join']);
});

it('refuses to start if the last step, deleting the Node object, is blocked', () => {
  expect(stepsFor({ findBlockers: ({ kind }) => (kind === 'delete node' ? ['no'] : []) })).toEqual(['refused']);
});

it('also finds the Node object by its address', () => {
  const objects = ok([object('m1mac.lan', false, dead.address)]);
  expect(next({ member: null, objects })).toMatchObject({ request: { name: 'm1mac.lan' } });
});

it('keeps the Node object if the replacement machine already uses its name', () => {
  const successor = { ...alive, address: '192.168.1.104' };
  expect(stepsFor({ ...ready, nodes: [dead, successor] })).toEqual(['snapshot', 'remove member', 'join']);
});

it.each<[string, Partial<EtcdMemberView>]>([
  ['responds: shut it down or reset it first', {}],
  ['responds, and is a healthy member of etcd', { health: 'healthy' }],
  ['has joined etcd, and does not vote yet', { health: 'healthy', role: 'learner' }],
])('refuses to remove a machine that %s', (words, changes) => {
  const step = next({ node: alive, member: { ...member, ...changes } });
  expect(step).toEqual({ kind: 'blocked', cause: 'responds', message: expect.stringContaining(words) });
});

it("does not match a dead node to its replacement's etcd member, even with the same hostname", () => {
  const successor = {
    id: 'a4',
    hostname: 'm1mac',
    hosts: ['192.168.1.104'],
    clientHosts: [],
    learner: false,
  };
  const { facts, ...node } = homelabNode('m1mac');
  const announced = { hostname: 'm1mac', role: 'controlplane', addresses: ['192.168.1.103'] } as const;
  const silent = { ...node, announced, facts: { ...facts, etcdMemberId: loadingState, etcdStatus: loadingState } };
  expect(findEtcdMemberId(silent, [successor])).toBeNull();
  expect(findEtcdMemberId({ ...silent, announced: { ...announced, addresses: [] } }, [successor])).toBe('a4');
});
