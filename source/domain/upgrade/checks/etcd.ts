import { formatNodePlanNames } from '../../preflight/answers.ts';
import { checkEtcdMembers } from '../../preflight/check-etcd.ts';
import { finding } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput, TalosStep } from '../../preflight/plan.ts';
import { upgradePolicy } from '../../preflight/policy.ts';
import type { Finding } from '../../preflight/survey.ts';
import { findRelease } from '../../releases.ts';
import { type CheckRule, conclude, type Draft, getUpgradeTargets, listDownNodes } from './check.ts';

export const etcdCheck: CheckRule = (input, draft) => {
  const total = input.etcd.members?.length ?? 0;
  return conclude(
    {
      id: 'etcd',
      title: 'etcd',
      passed: `etcd ${total}/${total} started, healthy and in sync; no alarms or learners`,
      ...checkEtcdMembers(input.etcd, listDownNodes(input, draft), upgradePolicy),
    },
    input,
  );
};

const hasEtcd = ({ role }: Pick<NodePlan, 'role'>): boolean => role !== 'worker';

/** A rollback is possible for as long as one control plane keeps the old etcd. */
function stayingBehind(after: string, { releases }: PlanInput, { nodes }: Draft): readonly NodePlan[] {
  return nodes.filter(({ part, from, ...node }) => {
    if (!hasEtcd(node) || (part !== 'left out' && part !== 'not known')) return false;
    return from === null || getBundledEtcdVersion(releases, from) !== after;
  });
}

function warnEtcdRollbackLimit(
  { from, to }: NonNullable<TalosStep['etcd']>,
  input: PlanInput,
  draft: Draft,
): readonly Finding[] {
  const last = getUpgradeTargets(draft).findLast(hasEtcd);
  if (!last) return [];
  const change = `etcd goes from ${from} to ${to}`;
  const staying = stayingBehind(to, input, draft);
  const about = { address: last.address };
  if (staying.length > 0) {
    const reason = `${change}: you can go back only while ${formatNodePlanNames(staying)} runs the old version`;
    return [finding('warning', reason, 'keep the etcd snapshot', about)];
  }
  const reason = `${change}: you cannot go back after the last control plane, ${last.name}`;
  return [finding('warning', reason, 'check the others before it, and keep the etcd snapshot', about)];
}

function versionFindings(input: PlanInput, draft: Draft): readonly Finding[] {
  const { step } = draft;
  const { releases } = input;
  if (!step || !getUpgradeTargets(draft).some(hasEtcd)) return [];
  if (step.etcd) return warnEtcdRollbackLimit(step.etcd, input, draft);
  if (getBundledEtcdVersion(releases, step.from) && getBundledEtcdVersion(releases, step.to)) return [];
  const reason = `could not check: unknown which etcd comes with ${step.from} and ${step.to}`;
  return [finding('warning', reason, 'check the release notes')];
}

const getBundledEtcdVersion = (releases: PlanInput['releases'], version: string): string | null =>
  findRelease(releases, version)?.etcd ?? null;

export const etcdVersionCheck: CheckRule = (input, draft) => {
  const { step } = draft;
  const etcd = step && getBundledEtcdVersion(input.releases, step.to);
  return conclude(
    {
      id: 'etcd-version',
      title: 'etcd version',
      passed: etcd ? `etcd ${etcd} before and after` : 'etcd is not upgraded',
      isNeeded: step !== null,
      findings: versionFindings(input, draft),
    },
    input,
  );
};
