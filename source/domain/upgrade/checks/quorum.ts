import { talosctlLine } from '../../command-line.ts';
import { clusterEtcdCheck, etcdUnknown } from '../../doctor/etcd.ts';
import { remedyOf } from '../../doctor/finding.ts';
import type { EtcdSummary } from '../../etcd.ts';
import { leaderAddressOf, memberOn } from '../../node-facts.ts';
import { etcdAgainst } from '../../preflight/etcd.ts';
import { finding } from '../../preflight/finding.ts';
import type { Finding, NodePlan, PlanInput } from '../../preflight/plan.ts';
import { counted } from '../../words.ts';
import { type CheckRule, conclude, type Draft, drainModeOf, forAll, targetsOf } from './check.ts';

/**
 * talosctl 1.13 and newer drains only if told to. An older Talos always drains itself, even if no node can take its
 * pods.
 */
function onlyMemberRemedy(node: NodePlan): string {
  const drain =
    drainModeOf(node) === 'node' ? 'the node drains itself for up to 5 minutes' : 'nothing is drained';
  return `an etcd snapshot is taken first, ${drain}, and you confirm by typing its name`;
}

function quorumRemedy({ members }: EtcdSummary): string {
  const isPair = members?.length === 2 && members.every(({ healthy, learner }) => healthy && !learner);
  return isPair
    ? 'add a third control plane, or remove one of the two'
    : 'get every etcd member healthy and voting first';
}

/** The rule for a reboot. In addition, the node's own member must be known, because it has to come back. */
function findingOf({ etcd, nodes }: PlanInput, node: NodePlan): Finding | null {
  const { name, role, address } = node;
  const record = nodes.find((one) => one.address === address);
  const memberId = record && role !== 'worker' ? memberOn(record, etcd) : null;
  const loss = { name, role, memberId, leaves: false, down: [], left: [] };
  const { unknown, breaks, warnings } = etcdAgainst(etcd, loss);
  if (unknown !== null) return finding('blocked', unknown, etcdUnknown(etcd)?.hint ?? null);
  const [lost] = clusterEtcdCheck(etcd).findings;
  if (lost) return finding('blocked', lost.text, remedyOf(lost));
  if (breaks !== null) return finding('blocked', breaks, quorumRemedy(etcd));
  if (role !== 'worker' && !etcd.members?.some(({ id }) => id === memberId)) {
    const remedy = `check its etcd: ${talosctlLine('etcd', 'status')}, ${talosctlLine('service', 'etcd')}`;
    return finding('blocked', `${name}: its etcd member is unknown`, remedy);
  }
  const [only] = warnings;
  return only === undefined ? null : finding('warning', `${name}: ${only}`, onlyMemberRemedy(node));
}

/** One finding for all nodes with the same reason: what blocks one worker blocks all. */
function refusals(input: PlanInput, draft: Draft): readonly Finding[] {
  const against = targetsOf(draft).flatMap((node) => {
    const found = findingOf(input, node);
    return found === null ? [] : [{ node, found }];
  });
  return [...Map.groupBy(against, ({ found }) => found.reason).values()].flatMap((same) =>
    forAll(
      same.map(({ node }) => node),
      () => same[0]?.found as Finding,
    ),
  );
}

/** Each leader change needs an election, during which etcd accepts no writes. One is enough. */
function leaderFindings(input: PlanInput, draft: Draft): readonly Finding[] {
  const controlPlanes = targetsOf(draft).filter(({ role }) => role === 'controlplane');
  if (controlPlanes.length < 2 || !input.etcd.members) return [];
  const leaderAddress = leaderAddressOf(input.nodes, input.etcd);
  if (leaderAddress === null) {
    return [finding('warning', 'the etcd leader is unknown, so it may be upgraded before the others', null)];
  }
  const leader = controlPlanes.find(({ address }) => address === leaderAddress);
  if (!leader || leader === controlPlanes.at(-1)) return [];
  const remedy = `move it after the other control planes, or give up its leadership: ${talosctlLine('-n', leader.address, 'etcd', 'forfeit-leadership')}`;
  return [
    finding(
      'warning',
      `${leader.name} is the etcd leader, but is not the last control plane to be upgraded`,
      remedy,
      {
        address: leader.address,
      },
    ),
  ];
}

function passedText({ etcd }: PlanInput, draft: Draft): string {
  if (targetsOf(draft).every(({ role }) => role === 'worker'))
    return 'no control plane to upgrade, so quorum is safe';
  const voters = (etcd.members ?? []).filter(({ learner }) => !learner).length;
  return `quorum is kept: ${(etcd.healthyVoters ?? voters) - 1} of ${counted(voters, 'member')} stay up while a control plane is down`;
}

export const quorumCheck: CheckRule = (input, draft) => {
  const isPending = clusterEtcdCheck(input.etcd).state === 'reading';
  return conclude(
    {
      id: 'quorum',
      title: 'Quorum',
      passed: passedText(input, draft),
      findings: isPending ? [] : [...refusals(input, draft), ...leaderFindings(input, draft)],
      reading: isPending ? 'etcd status' : null,
      isNeeded: targetsOf(draft).length > 0,
    },
    input,
  );
};
