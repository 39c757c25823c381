import { describe, expect, it } from 'vitest';
import type { EtcdMemberCondition, EtcdSummary } from '../../../source/domain/cluster/etcd/etcd.ts';
import { computeQuorum } from '../../../source/domain/cluster/etcd/quorum.ts';
import type { NodeRecord, NodeRole } from '../../../source/domain/cluster/nodes/node.ts';
import { describeAvailability } from '../../../source/domain/preflight/availability.ts';
import { failingContact, makeNode } from '../../helpers/nodes.ts';

type Fault = 'lost' | 'learner' | 'lost learner';

const voters = (count: number): Fault[] => Array<Fault>(count);

/** etcd with so many members, named m1, m2, …; a hole is a healthy voter. */
function etcdOf(faults: readonly (Fault | undefined)[]): EtcdSummary {
  const members = Array.from(faults, (fault, index): EtcdMemberCondition => {
    const name = `m${index + 1}`;
    const healthy = !fault?.startsWith('lost');
    const reason = healthy ? null : 'is not responding';
    return { id: name, name, address: name, learner: fault?.endsWith('learner') ?? false, healthy, reason };
  });
  const voting = members.filter(({ learner }) => !learner);
  const healthyVoters = voting.filter(({ healthy }) => healthy).length;
  return {
    members,
    memberCount: members.length,
    learners: members.length - voting.length,
    healthyVoters,
    quorum: computeQuorum(voting.length, healthyVoters),
    alarms: [],
    leaderId: 'm1',
    notAllowed: false,
    error: null,
    isPending: false,
    list: 'read',
  };
}

const unknown: EtcdSummary = { ...etcdOf([]), members: null, memberCount: null, quorum: null };
const controlPlane = (id: string | null = 'm1') => ({ role: 'controlplane' as NodeRole | null, memberId: id });
const worker = { role: 'worker', memberId: null } as const;

describe('availability while a node is down', () => {
  const nodeOf = (address: string, role: NodeRole, rest: Partial<NodeRecord> = {}) =>
    makeNode(address, { machineType: role, kubernetes: { name: address, ready: true, cordoned: false } }, rest);
  const names = (count: number, letter: string) => Array.from({ length: count }, (_, index) => `${letter}${index + 1}`);
  const clusterOf = (controlPlanes: number, workers: number) => [
    ...names(controlPlanes, 'm').map((name) => nodeOf(name, 'controlplane')),
    ...names(workers, 'w').map((name) => nodeOf(name, 'worker')),
  ];
  const m1 = { ...controlPlane(), address: 'm1' };
  const w1 = { ...worker, address: 'w1' };

  it.each([
    [1, ['etcd has no quorum (0 of 1)', 'no control plane is up: the Kubernetes API is down']],
    [2, ['etcd has no quorum (1 of 2)']],
    [3, ['etcd keeps quorum (2 of 3), with none to spare']],
    [5, ['etcd keeps quorum (4 of 5), with 1 to spare']],
  ])('reports what remains when one of %i control planes is down', (count, expected) => {
    expect(describeAvailability(etcdOf(voters(count)), m1, clusterOf(count, 0))).toEqual(expected);
  });

  it('does not mention etcd for a worker', () => {
    expect(describeAvailability(etcdOf(voters(3)), w1, clusterOf(3, 2))).toEqual(['1 of 2 workers stay up']);
  });

  it('does not reduce the etcd voter count for a learner', () => {
    const etcd = etcdOf(['learner', ...voters(3)]);
    expect(describeAvailability(etcd, m1, clusterOf(4, 0))[0]).toBe('etcd keeps quorum (3 of 3), with 1 to spare');
  });

  it('does not count unreachable nodes as up', () => {
    const nodes = [...clusterOf(2, 0), nodeOf('m3', 'controlplane', { contact: failingContact(2) })];
    const etcd = etcdOf([...voters(2), 'lost']);
    expect(describeAvailability(etcd, m1, nodes)).toEqual([
      'etcd has no quorum (1 of 3)',
      '1 of 3 control planes stay up',
    ]);
  });

  it.each([
    ['etcd', unknown, 'm1'],
    ['its member', etcdOf(voters(3)), null],
    ['the list of members', { ...etcdOf(voters(1)), list: 'failed' }, 'm1'],
  ] as const)('reports the etcd member count as unknown when %s is unknown', (_, etcd, id) => {
    const down = { ...controlPlane(id), address: 'm1' };
    expect(describeAvailability(etcd, down, clusterOf(3, 0))[0]).toBe('unknown how many etcd members stay up');
  });

  it("omits the node count when the node's role is unknown", () => {
    const down = { role: null, memberId: 'm1', address: 'm1' };
    expect(describeAvailability(etcdOf(voters(3)), down, clusterOf(3, 0))).toEqual([
      'etcd keeps quorum (2 of 3), with none to spare',
    ]);
  });
});
