import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { getLastValue, loadingState } from '../../../../source/domain/base/loaded.ts';
import { summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
import type { Check } from '../../../../source/domain/preflight/plan.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { denied, failingContact, homelabNode, makeNode, member, ok } from '../../../helpers/nodes.ts';
import { checkOf, controlPlanes, type InputOptions, makeInput, workers } from '../../../helpers/plans.ts';
import { cases } from '../../../helpers/property-seed.ts';

const quorumCheck = (options: InputOptions): Check => checkOf(buildUpgradePlan(makeInput(options)), 'quorum');

/** Of so many control planes, the last ones do not answer. */
function withLost(count: number, lost: number) {
  return controlPlanes(count).map((node, index) =>
    index < count - lost ? node : { ...node, contact: failingContact(4) },
  );
}

const addresses = (count: number) => Array.from({ length: count }, (_, index) => `10.0.0.${index + 1}`);

describe('quorum', () => {
  it.each([
    [1, 'warning', 'cp-1: the only etcd member, so etcd and Kubernetes are down until it is back'],
    [2, 'blocked', 'etcd would have no quorum without cp-2: 1 of 2 members healthy, 2 needed'],
    [3, 'passed', 'quorum is kept: 2 of 3 members stay up while a control plane is down'],
    [4, 'passed', 'quorum is kept: 3 of 4 members stay up while a control plane is down'],
    [5, 'passed', 'quorum is kept: 4 of 5 members stay up while a control plane is down'],
  ] as const)('is assessed for %i control planes', (count, status, summary) => {
    expect(quorumCheck({ nodes: controlPlanes(count) })).toMatchObject({ status, summary });
  });

  it('gives advice for clusters with one or two control planes', () => {
    expect(quorumCheck({ nodes: controlPlanes(1) }).findings[0]?.remedy).toBe(
      'an etcd snapshot is taken first, nothing is drained, and you confirm by typing its name',
    );
    // Talos before 1.13 drains itself, whatever talosctl is told.
    const version = { talosVersion: 'v1.12.4', architecture: 'amd64', platform: 'metal' };
    expect(quorumCheck({ nodes: controlPlanes(1, { version }) }).findings[0]?.remedy).toBe(
      'an etcd snapshot is taken first, the node drains itself for up to 5 minutes, and you confirm by typing its name',
    );
    expect(quorumCheck({ nodes: controlPlanes(2) }).findings[0]?.remedy).toBe(
      'add a third control plane, or remove one of the two',
    );
  });

  it('blocks with two voters and a learner', () => {
    const learner = member('m1mac', { learner: true });
    const { status, findings } = quorumCheck({
      nodes: [homelabNode('ryzen'), homelabNode('intel'), learner],
    });
    expect(status).toBe('blocked');
    expect(findings).toMatchObject([
      {
        status: 'blocked',
        reason:
          'm1mac is a learner without a vote, so etcd would have no quorum without intel: 1 of 2 members healthy, 2 needed',
        remedy: 'get every etcd member healthy and voting first',
      },
      { status: 'blocked', address: '192.168.1.101' },
    ]);
  });

  it('advises bringing the member back if one of two is down', () => {
    expect(quorumCheck({ nodes: withLost(2, 1) }).findings[0]?.remedy).toContain('bring etcd on cp-2 back');
  });

  it.each([1, 2])('blocks if %i members respond but the member list is unreadable', (count) => {
    const reason = 'the etcd member list is unknown, so there may be more voting members';
    const nodes = [...controlPlanes(count), ...workers(2)];
    const etcd = summarizeEtcd(nodes, denied);
    const remedy = 'check that the control planes respond, and try again';
    expect(quorumCheck({ nodes, etcd })).toMatchObject({
      status: 'blocked',
      findings: [{ reason: expect.stringContaining(reason), remedy }],
    });
    expect(quorumCheck({ nodes, etcd, choices: { leftOut: addresses(count) } })).toMatchObject({
      status: 'blocked',
      findings: [{ reason, remedy }],
    });
  });

  it('waits while the member list is loading', () => {
    const nodes = controlPlanes(3);
    expect(quorumCheck({ nodes, etcd: summarizeEtcd(nodes, loadingState) })).toMatchObject({
      status: 'reading',
      findings: [],
    });
  });

  it.each([
    [3, 1, 'blocked', 'passed'],
    [3, 2, 'blocked', 'blocked'],
    [5, 1, 'passed', 'passed'],
    [5, 2, 'blocked', 'passed'],
    [5, 3, 'blocked', 'blocked'],
  ] as const)(
    'is assessed for control planes and workers with %i members, %i of them down',
    (count, lost, forControlPlanes, forWorkers) => {
      const nodes = [...withLost(count, lost), ...workers(2)];
      expect(quorumCheck({ nodes }).status).toBe(forControlPlanes);
      expect(quorumCheck({ nodes, choices: { leftOut: addresses(count) } }).status).toBe(forWorkers);
    },
  );

  it('has a remedy for a control plane without a member', () => {
    const others = controlPlanes(3);
    const { etcd } = makeInput({ nodes: others });
    const etcdStatus = { status: 'loading' } as const;
    const bare = makeNode('10.0.0.9', { identity: 'bare', hostname: 'bare', etcdMemberId: null, etcdStatus });
    const nodes = [...others, bare];
    expect(quorumCheck({ nodes, etcd }).findings[0]).toMatchObject({
      status: 'blocked',
      reason: 'bare: its etcd member is unknown',
      remedy: 'check its etcd: talosctl service etcd -n 10.0.0.9',
    });
  });

  it('passes together with the etcd check only for three or more members, all healthy', async () => {
    const fault = fc.constantFrom('none', 'none', 'none', 'lost', 'learner');
    await fc.assert(
      fc.property(fc.array(fault, { minLength: 1, maxLength: 7 }), (faults) => {
        const nodes = controlPlanes(faults.length).map((node, index) => {
          const status = getLastValue(node.facts.etcdStatus);
          if (faults[index] === 'lost') return { ...node, contact: failingContact(4) };
          if (faults[index] === 'none' || status === null) return node;
          return { ...node, facts: { ...node.facts, etcdStatus: ok({ ...status, learner: true }) } };
        });
        const plan = buildUpgradePlan(makeInput({ nodes }));
        const isOpen = ['etcd', 'quorum'].every((id) => checkOf(plan, id as 'etcd').status === 'passed');
        if (!isOpen) return;
        expect(faults.every((one) => one === 'none')).toBe(true);
        expect(faults.length).toBeGreaterThan(2);
      }),
      { numRuns: cases(60) },
    );
  });

  it('reports one blocker for all workers', () => {
    const nodes = [...withLost(3, 2), ...workers(9)];
    expect(quorumCheck({ nodes, choices: { leftOut: addresses(3) } }).findings).toHaveLength(1);
  });

  it('passes if only workers are upgraded, even with one or two control planes', () => {
    for (const count of [1, 2]) {
      const nodes = [...controlPlanes(count), ...workers(2)];
      expect(quorumCheck({ nodes, choices: { leftOut: addresses(count) } })).toMatchObject({
        status: 'passed',
        summary: 'no control plane to upgrade, so quorum is safe',
      });
    }
  });

  it('warns if the etcd leader is not the last control plane to be upgraded', () => {
    const nodes = [...controlPlanes(3), ...workers(1)];
    expect(quorumCheck({ nodes, choices: { canary: '10.0.0.1' } })).toMatchObject({
      status: 'warning',
      summary: 'cp-1 is the etcd leader, but is not the last control plane to be upgraded',
      findings: [
        {
          address: '10.0.0.1',
          remedy: expect.stringContaining('talosctl etcd forfeit-leadership -n 10.0.0.1'),
        },
      ],
    });
    expect(quorumCheck({ nodes, choices: { canary: '10.0.1.1' } }).status).toBe('passed');
  });

  it('warns if the leader is unknown, but not if it is excluded', () => {
    const nodes = controlPlanes(3);
    const { etcd } = makeInput({ nodes });
    expect(quorumCheck({ nodes, etcd: { ...etcd, leaderId: null } })).toMatchObject({ status: 'warning' });
    expect(quorumCheck({ nodes, choices: { leftOut: ['10.0.0.1'] } }).status).toBe('passed');
  });

  it.each([
    ['cannot be told', { etcdStatus: denied }, 'blocked'],
    ['is still read', { etcdStatus: loadingState }, 'reading'],
  ] as const)('does not pass if the etcd status %s', (_, facts, status) => {
    expect(quorumCheck({ nodes: controlPlanes(3, facts) }).status).toBe(status);
  });
});
