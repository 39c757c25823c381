import { expect, it } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import { summarizeEtcd } from '../../../source/domain/cluster/etcd/etcd.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { isOutsideEtcd } from '../../../source/domain/cluster/nodes/node-facts.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PowerPlan, PowerTask } from '../../../source/domain/power/types.ts';
import { failingContact, ok } from '../../helpers/nodes.ts';
import { controlPlanes, makeInput, membersOf } from '../../helpers/plans.ts';
import { resetVar } from '../run/power-lab.ts';

const [first, second, third] = controlPlanes(3) as [NodeRecord, NodeRecord, NodeRecord];
const refused = { status: 'failed', at: 0, error: { kind: 'refused', message: 'refused', hint: null } } as const;
const removed: NodeRecord = { ...third, facts: { ...third.facts, etcdMemberId: ok(null), etcdStatus: refused } };
const members = membersOf([first, second]);

function planWipe(node: NodeRecord): PowerPlan {
  const nodes = [first, second, removed];
  const input = makeInput({ nodes, etcd: summarizeEtcd(nodes, ok(members)) });
  const task = { ...resetVar, graceful: false } as PowerTask;
  return buildPowerPlan(input, { task, addresses: [node.address], overrides: [] });
}

const getQuorumStatus = ({ checks }: PowerPlan) => checks.find(({ id }) => id === 'quorum')?.status;

it('wipes a control plane that etcd has removed, and says nothing of its member', () => {
  expect(getQuorumStatus(planWipe(removed))).toBe('passed');
  expect(planWipe(removed).nodes[0]?.meanwhile).toEqual(['etcd keeps quorum (2 of 2), with none to spare']);
  expect(JSON.stringify(planWipe(removed))).not.toContain('stays in the list');
});

it.each<[string, NodeRecord]>([
  ['does not respond', { ...removed, contact: failingContact(3) }],
  ['has not reported its member yet', { ...removed, facts: { ...removed.facts, etcdMemberId: loadingState } }],
  ['has not reported its status yet', { ...removed, facts: { ...removed.facts, etcdStatus: loadingState } }],
])('is not sure that a control plane has no member if it %s', (_, node) => {
  expect(isOutsideEtcd(node, summarizeEtcd([first, second, node], ok(members)))).toBe(false);
});

it('is not sure that a control plane has no member if a listed one has no known node', () => {
  const unknown = { id: 'f'.repeat(16), hostname: 'other', hosts: ['10.9.9.9'], clientHosts: [], learner: false };
  expect(isOutsideEtcd(removed, summarizeEtcd([first, second, removed], ok([...members, unknown])))).toBe(false);
});

it('blocks the wipe of one of two members', () => {
  expect(getQuorumStatus(planWipe(first))).toBe('blocked');
});
