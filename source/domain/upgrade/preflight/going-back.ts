import { formatNameList } from '../../base/count-text.ts';
import { getLastValue } from '../../base/loaded.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import { checkEtcdStorage } from '../../preflight/etcd-storage.ts';
import { type CheckResult, makeFinding, makeWarning } from '../../preflight/finding.ts';
import { checkConfigForOlderTalos } from '../../preflight/older-talos.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { isJudgedByTarget, isValidating } from '../../preflight/validation.ts';
import { isBootedWithUki } from '../../talos/boot-entries.ts';
import { compareMinors, getMinorVersion } from '../../talos/minor-versions.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { findProvenDigest, listFailingSinceUpgrade } from '../going-back.ts';
import { isDowngrade } from '../path.ts';
import { getUpgradeTargets, type PlanDraft, type UpgradeRule } from './check.ts';

const isGoingToOlderMinor = ({ from, to }: NodePlan): boolean =>
  compareMinors(getMinorVersion(to ?? '') ?? '', getMinorVersion(from ?? '') ?? '') < 0;

const isConfigLoading = ({ survey }: PlanInput, { address }: NodePlan): boolean =>
  getNodeSurvey(survey, address).configuration.status === 'loading';

/** The nodes whose configuration a downgrade still waits for. */
export const listUnreadConfigs = (input: PlanInput, draft: PlanDraft): readonly NodePlan[] =>
  isDowngrade(draft.step) ? getUpgradeTargets(draft).filter((node) => isConfigLoading(input, node)) : [];

function checkConfig(node: NodePlan, input: PlanInput): readonly Finding[] {
  const { name, address, from, to, isRollback } = node;
  const record = input.nodes.find((candidate) => candidate.address === address);
  if (!record || !from || !to || isConfigLoading(input, node)) return [];
  const provenDigest = findProvenDigest(input.survey, record, to);
  const change = { name, address, from, to, isInstalled: !isRollback };
  // The tables would block for a moment although talosctl then accepts.
  if (isValidating(input, change)) return [];
  return checkConfigForOlderTalos(input.survey, {
    ...change,
    provenDigest,
    isValidated: isJudgedByTarget(input, change),
  });
}

/** Before 1.10, only the installers for Secure Boot carry an image that systemd-boot can start. */
function checkBootLoader({ name, address, from, to }: NodePlan, { survey }: PlanInput): readonly Finding[] {
  const security = getLastValue(getNodeSurvey(survey, address).security);
  if (hasFeature('ukiBoot', to) !== false || security?.secureBoot || isBootedWithUki(security, from) === false)
    return [];
  const boots = security ? 'boots' : 'may boot';
  const reason = `${name} ${boots} with systemd-boot, which Talos ${to} supports only with Secure Boot`;
  return [makeFinding('blocked', reason, 'exclude it, or reinstall it with that version', { address })];
}

function nameFailingApps(input: PlanInput): readonly Finding[] {
  const failing = listFailingSinceUpgrade(input);
  if (failing.length === 0) return [];
  const reason = `not ready now, but ready before the upgrade: ${formatNameList(failing.map(getAppName))}`;
  return [makeWarning('failing-since-upgrade', reason, 'the run says at its end whether going back has helped')];
}

/** What a downgrade should cure, and its guards, apart from etcd and Kubernetes. */
export function checkGoingBack(input: PlanInput, draft: PlanDraft): readonly Finding[] {
  if (!isDowngrade(draft.step)) return [];
  const targets = getUpgradeTargets(draft);
  return [
    ...targets.flatMap((node) => checkConfig(node, input)),
    ...targets.filter(isGoingToOlderMinor).flatMap((node) => checkBootLoader(node, input)),
    ...nameFailingApps(input),
  ];
}

/** Blocks the first control plane whose etcd would not start. */
export const checkEtcdDowngrade = (input: PlanInput, draft: PlanDraft): readonly Finding[] =>
  getUpgradeTargets(draft)
    .filter(({ role }) => role !== 'worker')
    .flatMap((node) =>
      checkEtcdStorage(
        input,
        { ...node, to: node.to ?? '' },
        isGoingToOlderMinor(node) ? (draft.step?.etcd ?? null) : null,
      ),
    )
    .slice(0, 1);

/** What the upgrade has broken must not block the way back. Quorum, the API servers and the data have their own checks. */
export const tolerateDamage =
  (rule: UpgradeRule): UpgradeRule =>
  (input, draft): CheckResult => {
    const result = rule(input, draft);
    if (!isDowngrade(draft.step)) return result;
    const soften = (finding: Finding): Finding =>
      finding.canOverride
        ? { ...finding, status: 'warning', canOverride: false, remedy: finding.fix ?? finding.remedy }
        : finding;
    return { ...result, findings: result.findings.map(soften) };
  };
