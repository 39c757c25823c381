import { getLastValue } from '../../base/loaded.ts';
import { formatNodePlanNames } from '../../preflight/answers.ts';
import { checkEtcdMembers } from '../../preflight/check-etcd.ts';
import { findPinnedEtcd } from '../../preflight/etcd-storage.ts';
import { makeFinding, makeWarning } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput, TalosUpgradeStep } from '../../preflight/plan.ts';
import { upgradePolicy } from '../../preflight/policy.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { explainRefusedEtcdFlags } from '../../talos/etcd-flags.ts';
import { compareMinors, getMinorVersion } from '../../talos/minor-versions.ts';
import { findRelease } from '../../talos/releases.ts';
import { isDowngrade } from '../path.ts';
import { getUpgradeTargets, listTargetsGoingDown, type PlanDraft, type UpgradeRule } from './check.ts';
import { warnOfMovedEtcdMetrics } from './etcd-metrics.ts';
import { checkEtcdDowngrade } from './going-back.ts';

export const etcdCheck: UpgradeRule = (input, draft) => {
  const total = input.etcd.members?.length ?? 0;
  return {
    passed: `etcd ${total}/${total} started, healthy and in sync; no alarms or learners`,
    ...checkEtcdMembers(input, listTargetsGoingDown(input, draft), upgradePolicy),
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
    const reason = `${change}: once you also upgrade ${formatNodePlanNames(staying)}, going back needs an etcd downgrade`;
    return [makeWarning('old-etcd-stays', reason, 'keep the etcd snapshot', about)];
  }
  const reason = `${change}: once ${last.name} is upgraded, going back needs an etcd downgrade`;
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

/** From this minor on, Talos passes `--feature-gates`, which an older etcd does not know. */
const oldestEtcd = { talos: '1.14', etcd: '3.6' };

function listEtcdStartBlockers(input: PlanInput, node: NodePlan, target: string): readonly Finding[] {
  const { address, name } = node;
  const { etcdImage, etcdFlags = [] } = getLastValue(getNodeSurvey(input.survey, address).configuration) ?? {};
  const version = etcdImage ? findPinnedEtcd(input, node) : getBundledEtcdVersion(input.releases, target);
  const needsNewEtcd = compareMinors(getMinorVersion(target) ?? '0.0', oldestEtcd.talos) >= 0;
  const needs = `Talos ${target} needs etcd ${oldestEtcd.etcd} or newer`;
  const findings: Finding[] = [];
  const block = (reason: string, remedy: string) =>
    findings.push(makeFinding('blocked', `etcd would not start on ${name}: ${reason}`, remedy, { address }));
  if (needsNewEtcd && version === null && etcdImage) {
    const reason = `could not check which version of etcd ${name} pins`;
    findings.push(makeWarning('etcd-pin-unknown', reason, needs, { address }));
  }
  if (needsNewEtcd && version !== null && compareMinors(version, oldestEtcd.etcd) < 0)
    block(
      `it pins etcd ${version}, and ${needs}`,
      `first pin etcd ${oldestEtcd.etcd}, and reboot the control planes one by one`,
    );
  const refusal = explainRefusedEtcdFlags(etcdFlags, target, version);
  if (refusal !== null) block(refusal, "correct or remove that in etcd's extraArgs first");
  return findings;
}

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
      ...getUpgradeTargets(draft).flatMap((node) =>
        step && isEtcdNode(node) ? listEtcdStartBlockers(input, node, step.to) : [],
      ),
      ...(pinned && images.every(Boolean) ? [] : checkEtcdVersionChange(input, draft)),
      ...(step ? warnOfMovedEtcdMetrics(input, getUpgradeTargets(draft).filter(isEtcdNode), step.to) : []),
      ...(isDowngrade(step) ? checkEtcdDowngrade(input, draft) : []),
    ],
  };
};
