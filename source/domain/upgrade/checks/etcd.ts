import { getLastValue } from '../../base/loaded.ts';
import { formatNodePlanNames } from '../../preflight/answers.ts';
import { checkEtcdMembers } from '../../preflight/check-etcd.ts';
import { makeWarning } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput, TalosUpgradeStep } from '../../preflight/plan.ts';
import { upgradePolicy } from '../../preflight/policy.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { findRelease } from '../../talos/releases.ts';
import { isDowngrade } from '../path.ts';
import { getUpgradeTargets, listTargetsGoingDown, type PlanDraft, type UpgradeRule } from './check.ts';
import { checkEtcdDowngrade } from './going-back.ts';

export const etcdCheck: UpgradeRule = (input, draft) => {
  const total = input.etcd.members?.length ?? 0;
  return {
    passed: `etcd ${total}/${total} started, healthy and in sync; no alarms or learners`,
    ...checkEtcdMembers(input.etcd, listTargetsGoingDown(input, draft), upgradePolicy),
  };
};

const isEtcdNode = ({ role }: Pick<NodePlan, 'role'>): boolean => role !== 'worker';

/** A rollback is possible for as long as one control plane keeps the old etcd. */
function listNodesKeepingOldEtcd(after: string, { releases }: PlanInput, { nodes }: PlanDraft): readonly NodePlan[] {
  return nodes.filter(({ part, from, ...node }) => {
    if (!isEtcdNode(node) || (part !== 'left out' && part !== 'not known')) return false;
    return from === null || getBundledEtcdVersion(releases, from) !== after;
  });
}

function warnEtcdRollbackLimit(
  { from, to }: NonNullable<TalosUpgradeStep['etcd']>,
  input: PlanInput,
  draft: PlanDraft,
): readonly Finding[] {
  const last = getUpgradeTargets(draft).findLast(isEtcdNode);
  if (!last) return [];
  const change = `etcd goes from ${from} to ${to}`;
  const staying = listNodesKeepingOldEtcd(to, input, draft);
  const about = { address: last.address };
  if (staying.length > 0) {
    const reason = `${change}: going back needs an etcd downgrade unless ${formatNodePlanNames(staying)} still runs the old version`;
    return [makeWarning('old-etcd-stays', reason, 'keep the etcd snapshot', about)];
  }
  const reason = `${change}: going back needs an etcd downgrade after the last control plane, ${last.name}`;
  return [makeWarning('last-old-etcd', reason, 'check the others before it, and keep the etcd snapshot', about)];
}

function checkEtcdVersionChange(input: PlanInput, draft: PlanDraft): readonly Finding[] {
  const { step } = draft;
  const { releases } = input;
  if (!step || !getUpgradeTargets(draft).some(isEtcdNode)) return [];
  if (step.etcd && isDowngrade(step)) return [];
  if (step.etcd) return warnEtcdRollbackLimit(step.etcd, input, draft);
  if (getBundledEtcdVersion(releases, step.from) && getBundledEtcdVersion(releases, step.to)) return [];
  const reason = `could not check: unknown which etcd comes with ${step.from} and ${step.to}`;
  return [makeWarning('etcd-version-unknown', reason, 'check the release notes')];
}

const getBundledEtcdVersion = (releases: PlanInput['releases'], version: string): string | null =>
  findRelease(releases, version)?.etcd ?? null;

export const etcdVersionCheck: UpgradeRule = (input, draft) => {
  const { step } = draft;
  const etcd = step && getBundledEtcdVersion(input.releases, step.to);
  const images = getUpgradeTargets(draft)
    .filter(isEtcdNode)
    .map(({ address }) => getLastValue(getNodeSurvey(input.survey, address).configuration)?.etcdImage);
  const pinned = images.find(Boolean);
  const unchanged = etcd ? `etcd ${etcd} before and after` : 'etcd is not upgraded';
  const bundled = step?.etcd && isDowngrade(step) ? `etcd ${etcd} can read the storage` : unchanged;
  return {
    passed: pinned ? `the machine config pins etcd to ${pinned}` : bundled,
    isNeeded: step !== null,
    findings: [
      ...(pinned && images.every(Boolean) ? [] : checkEtcdVersionChange(input, draft)),
      ...(isDowngrade(step) ? checkEtcdDowngrade(input, draft) : []),
    ],
  };
};
