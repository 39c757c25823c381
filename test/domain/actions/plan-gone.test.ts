import { describe, expect, it } from 'vitest';
import { findKeptDataBlockers } from '../../../source/domain/actions/plan-etcd-members.ts';
import { summarizeEtcd } from '../../../source/domain/cluster/etcd/etcd.ts';
import { createNodeRecord, type NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { FileEntry } from '../../../source/domain/tabs/files.ts';
import { failingContact, homelabMembers, homelabNode, memberId, ok } from '../../helpers/nodes.ts';
import { controlPlanes, makeInput } from '../../helpers/plans.ts';
import { inputOf, intel, m1mac, ryzen, serviceOf, silent, status, stepOf } from './lab.ts';

const gone = (name: 'ryzen' | 'intel' | 'm1mac') => homelabNode(name, {}, silent);

/** So many control planes, the last ones of them dead. */
function fleet(all: number, dead: number): readonly NodeRecord[] {
  return controlPlanes(all).map((node, index) => (index < all - dead ? node : { ...node, ...silent }));
}
const idOf = (number: number) => `c${number}`.padStart(16, '0');
const remove = (id: string) => ({ kind: 'remove member', memberId: id }) as const;

describe('removing an etcd member', () => {
  it('sends the request for a dead member to a healthy one', () => {
    const step = stepOf(remove(memberId('m1mac')), inputOf({ m1mac: gone('m1mac') }));
    expect(step).toMatchObject({
      address: ryzen,
      name: 'etcd member m1mac',
      command: { command: ['etcd', 'remove-member', '00000000000000a3'], endpoint: intel, node: ryzen },
      blocked: [],
      warnings: ['etcd cannot lose another member after that'],
      word: 'm1mac',
    });
    expect(step.does).toContain('etcd will have 2 of 2 members, none to spare.');
  });

  it('is blocked if its node still responds', () => {
    expect(stepOf(remove(memberId('m1mac'))).blocked).toEqual([
      'm1mac is healthy; reset its node instead, which also removes the member',
    ]);
    const ill = homelabNode('m1mac', { etcdStatus: status('m1mac', { raftAppliedIndex: 1 }) });
    expect(stepOf(remove(memberId('m1mac')), inputOf({ m1mac: ill })).blocked).toEqual([
      'm1mac lags behind, but its node responds; reset its node instead, which also removes the member',
    ]);
  });

  it('does not say of a member that reports its status that etcd is not running', () => {
    expect(stepOf(remove(memberId('m1mac'))).warnings.join()).not.toContain('not running');
  });

  it('is blocked after only one missed response, which may be a lost packet', () => {
    const error = { kind: 'timeout', message: 'no response within 10 s', hint: null } as const;
    const stale = { status: 'stale', value: status('m1mac'), at: 0, error } as const;
    const once = homelabNode('m1mac', { etcdStatus: stale }, { contact: failingContact(1) });
    expect(stepOf(remove(memberId('m1mac')), inputOf({ m1mac: once })).blocked).toEqual([
      'still checking whether m1mac responds; try again in a moment',
    ]);
  });

  it('warns that a recently lost node may only be rebooting', () => {
    const away = homelabNode('m1mac', {}, { contact: failingContact(2) });
    expect(stepOf(remove(memberId('m1mac')), inputOf({ m1mac: away })).warnings[0]).toBe(
      'm1mac stopped responding <1 min ago; it may be rebooting, and could not rejoin etcd afterwards',
    );
  });

  it('warns that the downtime is unknown if the node never responded in this session', () => {
    const unseen = { ...createNodeRecord(m1mac, ['etcd']), contact: failingContact(2) };
    const nodes = [homelabNode('ryzen'), homelabNode('intel'), unseen];
    const input = makeInput({ nodes, etcd: summarizeEtcd(nodes, ok(homelabMembers)) });
    expect(stepOf(remove(memberId('m1mac')), input).warnings[0]).toMatch(/^it is unknown how long .* has been down;/);
  });

  it('is allowed with a warning if its node was wiped and is back (siderolabs/talos#9789)', () => {
    const error = { kind: 'unavailable', message: 'failed to create etcd client', hint: null } as const;
    const failed = { status: 'failed', at: 0, error } as const;
    const facts = { etcdStatus: failed, services: [serviceOf('etcd', { state: 'Preparing', health: '?' })] };
    const listed = inputOf({ m1mac: gone('m1mac') });
    const back = homelabNode('m1mac', { ...facts, etcdMemberId: { status: 'ok', value: null, at: 0 } });
    const nodes = listed.nodes.map((node) => (node.address === back.address ? back : node));
    const step = stepOf(remove(memberId('m1mac')), { ...listed, nodes });
    expect(step.blocked).toEqual([]);
    expect(step.warnings[0]).toBe('m1mac responds, but etcd is not running on it');
    // etcd that has merely failed keeps its member.
    const failing = homelabNode('m1mac', facts);
    const others = listed.nodes.map((node) => (node.address === back.address ? failing : node));
    expect(stepOf(remove(memberId('m1mac')), { ...listed, nodes: others }).blocked).toHaveLength(1);
  });

  it('needs proof that a machine which responds has lost its data', () => {
    const empty = { isFolder: true, entries: [], mayBeIncomplete: false };
    const unknown = ['m1mac responds, and may still have its etcd data: /var/lib/etcd cannot be read; try again'];
    expect(findKeptDataBlockers('m1mac', empty)).toEqual([]);
    expect(findKeptDataBlockers('m1mac', { ...empty, entries: [{ name: 'member' } as FileEntry] })).toEqual([
      'm1mac responds and still has its etcd data; find out why etcd does not run there',
    ]);
    expect(findKeptDataBlockers('m1mac', { ...empty, mayBeIncomplete: true })).toEqual(unknown);
    expect(findKeptDataBlockers('m1mac', undefined)).toEqual(unknown);
  });

  it.each([
    // all, dead, which, what stands against it
    [3, 1, 3, null],
    [3, 2, 3, /has no quorum \(1 of 3 healthy, 2 needed\)/],
    [4, 1, 4, null],
    [5, 2, 5, null],
    [5, 3, 5, /has no quorum/],
    [2, 1, 2, /has no quorum \(1 of 2 healthy, 2 needed\)/],
    [6, 2, 6, null],
    [7, 3, 7, null],
  ])('checks the quorum of %d members with %d dead', (all, dead, which, reason) => {
    const { blocked } = stepOf(remove(idOf(which)), makeInput({ nodes: fleet(all, dead) }));
    expect(blocked.join('; ')).toMatch(reason ?? /^$/);
  });

  it('is allowed for a learner, which has no vote', () => {
    const nodes = inputOf({
      ryzen: homelabNode('ryzen', { etcdStatus: status('ryzen') }),
      m1mac: homelabNode('m1mac', { etcdStatus: status('m1mac', { learner: true }) }, silent),
    });
    const step = stepOf(remove(memberId('m1mac')), nodes);
    expect(step.blocked).toEqual([]);
    expect(step.does).toContain('It is not a voting member, so the quorum does not change.');
  });

  it('is blocked for an unknown member, without the member list, or with no other healthy member', () => {
    expect(stepOf(remove('ffffffffffffffff')).blocked).toEqual(['etcd has no member ffffffffffffffff']);
    const input = inputOf({ m1mac: gone('m1mac') });
    const unlisted = { ...input, etcd: { ...input.etcd, list: 'failed' as const } };
    expect(stepOf(remove(memberId('m1mac')), unlisted)).toMatchObject({ command: null, blocked: [/./] });
    const { blocked } = stepOf(remove(idOf(1)), makeInput({ nodes: controlPlanes(1) }));
    expect(blocked).toContain('cp-1 is the only voting member; without it, etcd would be lost');
    expect(blocked).toContain('no control plane with a healthy member responds');
  });

  it('is blocked for os:operator', () => {
    const input = inputOf({ m1mac: gone('m1mac') }, { roles: ['os:operator'] });
    expect(stepOf(remove(memberId('m1mac')), input).blocked).toEqual([
      'the talosconfig has os:operator, removing an etcd member needs os:admin',
    ]);
  });
});

describe('deleting a Node object', () => {
  const request = { kind: 'delete node', name: 'm1mac' } as const;
  const inputWith = (node: NodeRecord) =>
    makeInput({
      nodes: [homelabNode('ryzen'), homelabNode('intel'), node],
      memberAddresses: [['192.168.1.101'], ['192.168.1.102']],
    });

  it('is allowed for a dead machine, with a warning about its etcd member', () => {
    const step = stepOf(request, inputWith(gone('m1mac')));
    expect(step).toMatchObject({
      address: null,
      command: null,
      instead: 'kubectl delete node m1mac',
      blocked: [],
      warnings: ['etcd still has a member m1mac; remove it, too'],
      word: 'm1mac',
    });
  });

  it('is allowed for a machine that is no longer known', () => {
    const input = makeInput({ nodes: [homelabNode('ryzen')] });
    expect(stepOf(request, input)).toMatchObject({ blocked: [], warnings: [] });
  });

  it('only warns if discovery still lists the machine, as it may after a wipe', () => {
    const input = inputWith(gone('m1mac'));
    const step = stepOf(request, { ...input, memberAddresses: [['192.168.1.101'], ['192.168.1.103']] });
    expect(step.blocked).toEqual([]);
    expect(step.warnings[0]).toBe(
      'discovery still lists m1mac (talosctl get members); if it is only down, it will register again when it is back',
    );
    // What it was known by once is of no account.
    const before = { ...gone('m1mac'), sources: ['talosconfig', 'members'] as const };
    expect(stepOf(request, inputWith(before)).warnings).toEqual(['etcd still has a member m1mac; remove it, too']);
  });

  it('is blocked if the machine responds or is still being checked', () => {
    expect(stepOf(request, inputWith(homelabNode('m1mac'))).blocked).toEqual([
      'm1mac still responds; reset it or shut it down first',
    ]);
    const once = homelabNode('m1mac', {}, { contact: { ...silent.contact, failures: 1 } });
    expect(stepOf(request, inputWith(once)).blocked).toEqual([
      'still checking whether m1mac responds; try again in a moment',
    ]);
  });

  it('is blocked for os:operator', () => {
    const input = { ...inputWith(gone('m1mac')), roles: ['os:operator'] };
    expect(stepOf(request, input).blocked).toEqual([
      'the talosconfig has os:operator, deleting a Node object needs os:admin',
    ]);
  });
});
