import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import { findEtcdMemberId, summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
import type { EtcdStatus } from '../../../../source/domain/cluster/nodes/node.ts';
import { assessEtcdInDetail } from '../../../../source/domain/doctor/etcd/etcd-health.ts';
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
} from '../../../helpers/nodes.ts';

type Name = 'ryzen' | 'intel' | 'm1mac';

const conditionOf = (nodes: Parameters<typeof summarizeEtcd>[0], name: Name) =>
  summarizeEtcd(nodes, ok(homelabMembers)).members?.find((one) => one.name === name);

describe('the condition of an etcd member', () => {
  const others = [homelabNode('ryzen'), homelabNode('intel')];

  it.each([
    ['in step', {}, null],
    ['within a thousand entries', { raftAppliedIndex: 1_284_249 - 1000 }, null],
    ['further behind', { raftAppliedIndex: 1_284_249 - 1001 }, 'lags behind'],
    ['in an older term', { raftTerm: 6 }, 'lags behind'],
    ['without a leader', { leaderId: null }, 'sees no leader'],
    ['with an error', { errors: ['etcdserver: no leader'] }, 'etcdserver: no leader'],
  ])('%s', (_, changes, reason) => {
    expect(conditionOf([...others, member('m1mac', changes)], 'm1mac')).toMatchObject({
      healthy: reason === null,
      reason,
    });
  });

  it('does not say that it lags if its status is older than the others', () => {
    const old = { status: 'ok', value: { ...etcdStatusOf('m1mac'), raftTerm: 6 }, at: readAt - 60_000 } as const;
    const nodes = [...others, homelabNode('m1mac', { etcdStatus: old })];
    expect(conditionOf(nodes, 'm1mac')).toMatchObject({ healthy: false, reason: 'has an outdated status' });
    expect(assessEtcdInDetail(summarizeEtcd(nodes, ok(homelabMembers))).health).toBe('unknown');
  });

  it.each([
    ['was read before the election', 2000, true],
    ['really lags', 0, false],
  ])('counts for the quorum, with the old leader down, only if it is outdated: it %s', (_, ageMs, isHeld) => {
    const etcdStatus = { status: 'ok', value: { ...etcdStatusOf('m1mac'), raftTerm: 6 }, at: readAt - ageMs } as const;
    const nodes = [
      { ...homelabNode('ryzen'), isTakenDown: true as const },
      member('intel', { leaderId: etcdStatusOf('intel').memberId }),
      homelabNode('m1mac', { etcdStatus }),
    ];
    expect(summarizeEtcd(nodes, ok(homelabMembers)).quorum?.held).toBe(isHeld);
  });

  it('is unhealthy if its status request times out', () => {
    const stale = {
      status: 'stale',
      value: etcdStatusOf('m1mac'),
      at: readAt,
      error: { kind: 'timeout', message: 'x', hint: null },
    } as const;
    expect(conditionOf([...others, homelabNode('m1mac', { etcdStatus: stale })], 'm1mac')).toMatchObject({
      healthy: false,
      reason: 'is slow to respond',
    });
  });

  it('is unknown, and not down, if its row cannot be read', () => {
    const garbled = homelabNode('m1mac', {
      etcdStatus: { status: 'failed', error: { kind: 'parse', message: '', hint: null }, at: 0 },
    });
    expect(assessEtcdInDetail(summarizeEtcd([...others, garbled], ok(homelabMembers))).health).toBe('unknown');
  });

  it('is not assessed until its node has been queried', () => {
    const fresh = homelabNode('m1mac', { etcdStatus: loadingState });
    expect(summarizeEtcd([...others, fresh], ok(homelabMembers))).toMatchObject({
      members: null,
      memberCount: 3,
    });
    const once = homelabNode('m1mac', { etcdStatus: loadingState }, { contact: failingContact(1) });
    expect(summarizeEtcd([...others, once], ok(homelabMembers)).quorum).toBeNull();
    const silent = homelabNode('m1mac', { etcdStatus: loadingState }, { contact: failingContact(2) });
    expect(conditionOf([...others, silent], 'm1mac')).toMatchObject({ healthy: false });
  });

  it('is "has not started" for a member that was added but never ran', () => {
    const added = {
      id: memberId('m1mac'),
      hostname: '',
      hosts: ['192.168.1.103'],
      clientHosts: [],
      learner: true,
    };
    const error = { kind: 'unavailable', message: 'failed to create etcd client', hint: null } as const;
    const node = homelabNode('m1mac', { etcdStatus: { status: 'failed', at: readAt, error } });
    const etcd = summarizeEtcd([...others, node], ok([...homelabMembers.slice(0, 2), added]));
    expect(etcd.members?.[2]).toMatchObject({ reason: 'has not started' });
  });
});

describe('the etcd summary', () => {
  it('reports an unknown quorum, not a lost one, when no member responds', () => {
    const names = ['ryzen', 'intel', 'm1mac'] as const;
    const nodes = names.map((name) => homelabNode(name, {}, { contact: failingContact(2) }));
    const etcd = summarizeEtcd(nodes, ok(homelabMembers));
    expect(etcd).toMatchObject({ members: null, memberCount: 3, quorum: null, healthyVoters: null });
    expect(etcd.error?.kind).toBe('no-route');
  });

  it('reports an unknown quorum while the jump host to some members is down', () => {
    const contact = {
      ...failingContact(2),
      error: { kind: 'jump-host', message: 'lost', hint: null },
    } as const;
    const nodes = [homelabNode('ryzen'), homelabNode('intel', {}, { contact }), homelabNode('m1mac', {}, { contact })];
    expect(summarizeEtcd(nodes, ok(homelabMembers))).toMatchObject({
      quorum: null,
      error: { kind: 'jump-host' },
    });
  });

  it('does not judge the quorum when some members begin to refuse our expired certificate', () => {
    const error = { kind: 'certificate-expired', message: 'expired', hint: null } as const;
    const refusing = (name: Name) =>
      homelabNode(name, { etcdStatus: { status: 'stale', value: etcdStatusOf(name), at: readAt, error } });
    const etcd = summarizeEtcd([homelabNode('ryzen'), refusing('intel'), refusing('m1mac')], ok(homelabMembers));
    expect(etcd).toMatchObject({ quorum: null, error: { kind: 'certificate-expired' } });
  });

  it('counts the others if they were read after a certificate expired, because it is that node’s own', () => {
    const error = { kind: 'certificate-expired', message: 'expired', hint: null } as const;
    const contact = { state: 'failing', failures: 3, since: readAt - 1, error } as const;
    const nodes = [homelabNode('ryzen'), homelabNode('intel', {}, { contact }), homelabNode('m1mac')];
    expect(summarizeEtcd(nodes, ok(homelabMembers))).toMatchObject({ healthyVoters: 2, quorum: { held: true } });
  });

  it('reports an unknown quorum when some members are not among the queried nodes', () => {
    const etcd = summarizeEtcd([homelabNode('intel')], ok(homelabMembers));
    expect(etcd).toMatchObject({ memberCount: 3, members: null, quorum: null, error: null });
    expect(etcd.leaderId).toBe(memberId('ryzen'));
  });

  it('reports an unknown quorum when permission is denied for one member', () => {
    const nodes = [homelabNode('ryzen'), homelabNode('intel', { etcdStatus: denied }), homelabNode('m1mac')];
    expect(summarizeEtcd(nodes, ok(homelabMembers))).toMatchObject({
      notAllowed: true,
      quorum: null,
      error: null,
    });
  });

  it('is derived from the statuses when the member list is unavailable', () => {
    const etcd = summarizeEtcd([homelabNode('ryzen'), homelabNode('intel')], loadingState);
    expect(etcd).toMatchObject({ memberCount: 2, healthyVoters: 2, leaderId: memberId('ryzen') });
    expect(etcd.members?.map(({ name }) => name)).toEqual(['ryzen', 'intel']);
  });

  it('does not undercount when a member is unreachable and there is no member list', () => {
    const away = homelabNode('m1mac', { etcdStatus: loadingState }, { contact: failingContact(2) });
    const etcd = summarizeEtcd([homelabNode('ryzen'), homelabNode('intel'), away], loadingState);
    expect(etcd).toMatchObject({ memberCount: null, quorum: null, leaderId: memberId('ryzen') });
  });

  it('reports the member list as loading only while some node can still provide it', () => {
    const node = homelabNode('ryzen');
    const listOf = (nodes: Parameters<typeof summarizeEtcd>[0], list: Parameters<typeof summarizeEtcd>[1]) =>
      summarizeEtcd(nodes, list).list;
    const error = { kind: 'timeout', message: 'no response', hint: null } as const;
    const stale = { status: 'stale', value: homelabMembers, at: readAt, error } as const;
    expect(listOf([node], ok(homelabMembers))).toBe('read');
    expect(listOf([node], stale)).toBe('read');
    expect(listOf([node], denied)).toBe('failed');
    expect(listOf([node], loadingState)).toBe('loading');
    expect(listOf([makeNode('a', { machineType: loadingState })], loadingState)).toBe('loading');
    expect(listOf([homelabNode('ryzen', {}, { contact: failingContact(1) })], loadingState)).toBe('loading');
    expect(listOf([homelabNode('ryzen', {}, { contact: failingContact(2) })], loadingState)).toBe('failed');
    expect(listOf([makeNode('w', { machineType: 'worker' })], loadingState)).toBe('failed');
  });

  it('counts an alarm once, however many members report it', () => {
    const alarms = [{ memberId: memberId('intel'), alarm: 'NOSPACE' }];
    const nodes = (['ryzen', 'intel', 'm1mac'] as const).map((name) => member(name, { alarms }));
    expect(summarizeEtcd(nodes, ok(homelabMembers)).alarms).toEqual(alarms);
  });

  it('does not count two names of one machine as two members where there is no list', () => {
    const second = { ...homelabNode('ryzen'), address: 'ryzen.lan' };
    expect(summarizeEtcd([homelabNode('ryzen'), second], loadingState)).toMatchObject({
      memberCount: 1,
      healthyVoters: 1,
      quorum: { needed: 1 },
    });
  });

  it('includes the error when etcd cannot be read', () => {
    const error = { kind: 'unavailable', message: 'failed to create etcd client', hint: null } as const;
    const node = makeNode('a', { etcdStatus: { status: 'failed', at: readAt, error } });
    expect(summarizeEtcd([node], loadingState)).toMatchObject({ members: null, error });
  });
});

describe('the leader', () => {
  const names = ['ryzen', 'intel', 'm1mac'] as const;
  const timeout = { kind: 'timeout', message: 'no response', hint: null } as const;
  const stale = (name: Name, changes: Partial<EtcdStatus> = {}) =>
    homelabNode(name, {
      etcdStatus: {
        status: 'stale',
        value: { ...etcdStatusOf(name), ...changes },
        at: readAt,
        error: timeout,
      },
    });
  const leaderOf = (nodes: Parameters<typeof summarizeEtcd>[0]) => summarizeEtcd(nodes, ok(homelabMembers)).leaderId;

  it('is taken from the other members when its own status cannot be read', () => {
    expect(leaderOf([stale('ryzen'), homelabNode('intel'), homelabNode('m1mac')])).toBe(memberId('ryzen'));
  });

  it('keeps its last known value while no status can be read, but the quorum becomes unknown', () => {
    const nodes = names.map((name) => stale(name));
    const etcd = summarizeEtcd(nodes, ok(homelabMembers));
    expect(etcd.leaderId).toBe(memberId('ryzen'));
    expect(etcd).toMatchObject({ quorum: null, members: null, error: timeout });
    const silent = names.map((name) => homelabNode(name, {}, { contact: failingContact(2) }));
    expect(leaderOf(silent)).toBe(memberId('ryzen'));
  });

  it('is unknown when a responding member sees no leader', () => {
    expect(leaderOf([member('ryzen', { leaderId: null }), stale('intel'), stale('m1mac')])).toBeNull();
  });

  it('is unknown when stale statuses disagree, or only one has the newest term', () => {
    const other = { leaderId: memberId('intel') };
    expect(leaderOf([stale('ryzen'), stale('intel', other), stale('m1mac')])).toBeNull();
    expect(leaderOf([stale('ryzen'), stale('intel', { ...other, raftTerm: 8 }), stale('m1mac')])).toBeNull();
    const newer = { ...other, raftTerm: 8 };
    expect(leaderOf([stale('ryzen'), stale('intel', newer), stale('m1mac', newer)])).toBe(memberId('intel'));
  });

  it('of a single member is that member', () => {
    expect(leaderOf([stale('ryzen')])).toBe(memberId('ryzen'));
  });
});

describe('findEtcdMemberId', () => {
  it('uses the ID the node reports, or else matches by name or address', () => {
    const silent = { etcdMemberId: loadingState, etcdStatus: loadingState, hostname: loadingState } as const;
    expect(findEtcdMemberId(homelabNode('intel'), null)).toBe(memberId('intel'));
    expect(findEtcdMemberId(makeNode('192.168.1.102', silent), homelabMembers)).toBe(memberId('intel'));
    expect(findEtcdMemberId(makeNode('10.0.0.9', { ...silent, hostname: 'm1mac' }), homelabMembers)).toBe(
      memberId('m1mac'),
    );
    expect(findEtcdMemberId(makeNode('10.0.0.9', silent), homelabMembers)).toBeNull();
  });
});
