import { pluralize } from '../../base/count-text.ts';
import { findLeaderAddress } from '../../cluster/nodes/node-facts.ts';
import { checkQuorum } from '../../preflight/check-etcd.ts';
import { type DrainMode, getDrainMode } from '../../preflight/drain-mode.ts';
import { makeWarning, warnAbout } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { upgradePolicy } from '../../preflight/policy.ts';
import { needsSnapshot } from '../../preflight/preparation.ts';
import type { Finding } from '../../preflight/survey.ts';
import { listBrokenNodes } from '../going-back.ts';
import { isDowngrade } from '../path.ts';
import { getUpgradeTargets, listTargetsGoingDown, type PlanDraft, type UpgradeRule } from './check.ts';

/** An older Talos always drains itself, even if no node can take its pods. */
const drainTexts: Readonly<Record<DrainMode, string>> = {
  talosctl: 'the node is drained',
  run: 'the node is drained',
  node: 'the node drains itself for up to 5 minutes',
  nobody: 'nothing is drained',
};

function formatSoleMemberRemedy(node: NodePlan): string {
  const snapshot = needsSnapshot([node]) ? ['an etcd snapshot is taken first'] : [];
  // The drain depends on the command, which may not be known yet.
  const drain = node.command ? [drainTexts[getDrainMode(node)]] : [];
  return `${[...snapshot, ...drain].join(', ')}, and you confirm by typing its name`;
}

/** The etcd leader should be upgraded last, so that only one election happens. etcd accepts no writes during one. */
function checkLeaderIsLast(input: PlanInput, draft: PlanDraft): readonly Finding[] {
  const controlPlanes = getUpgradeTargets(draft).filter(({ role }) => role === 'controlplane');
  if (controlPlanes.length < 2 || !input.etcd.members) return [];
  const leaderAddress = findLeaderAddress(input.nodes, input.etcd);
  if (leaderAddress === null) {
    return [makeWarning('leader-unknown', 'the etcd leader is unknown, so it may be upgraded before the others', null)];
  }
  const leader = controlPlanes.find(({ address }) => address === leaderAddress);
  if (!leader || leader === controlPlanes.at(-1)) return [];
  // A downgrade begins where pods fail, which is worth an election.
  if (isDowngrade(draft.step) && listBrokenNodes(input).includes(leader.address)) return [];
  const remedy = `move it after the other control planes, or give up its leadership: ${input.advise({ action: 'forfeit leadership', node: leader })}`;
  return warnAbout(
    leader.address,
    'leader-not-last',
    `${leader.name} is the etcd leader, but is not the last control plane to be upgraded`,
    remedy,
  );
}

function quorumPassedText({ etcd }: PlanInput, draft: PlanDraft): string {
  if (getUpgradeTargets(draft).every(({ role }) => role === 'worker'))
    return 'no control plane to upgrade, so quorum is safe';
  const voters = (etcd.members ?? []).filter(({ learner }) => !learner).length;
  return `quorum is kept: ${(etcd.healthyVoters ?? voters) - 1} of ${pluralize(voters, 'member')} stay up while a control plane is down`;
}

export const quorumCheck: UpgradeRule = (input, draft) => {
  const { findings, reading } = checkQuorum(input, listTargetsGoingDown(input, draft), upgradePolicy, (node, text) => [
    makeWarning('no-spare-member', `${node.name}: ${text}`, formatSoleMemberRemedy(node)),
  ]);
  return {
    passed: quorumPassedText(input, draft),
    findings: reading === null ? [...findings, ...checkLeaderIsLast(input, draft)] : [],
    reading,
    isNeeded: getUpgradeTargets(draft).length > 0,
  };
};
