import { lookWithTalosTui } from '../../advice/steps.ts';
import { formatNameList } from '../../base/count-text.ts';
import { getLastValue } from '../../base/loaded.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import { findPinBlocker, findPinnedEtcd, findStorageMinor } from '../../preflight/etcd-storage.ts';
import { type CheckResult, makeFinding, makeWarning } from '../../preflight/finding.ts';
import { checkConfigForOlderTalos } from '../../preflight/older-talos.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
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
  const record = input.nodes.find((one) => one.address === address);
  if (!record || !from || !to || isConfigLoading(input, node)) return [];
  const provenDigest = findProvenDigest(input.survey, record, to);
  return checkConfigForOlderTalos(input.survey, { name, address, from, to, provenDigest, isInstalled: !isRollback });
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

/** Talos 1.13 passes flags that etcd 3.7 has removed. */
const newestPinnedEtcd = '3.6';

/** An older etcd cannot open the storage of a newer one. A pinned etcd starts in place of the bundled one. */
function checkEtcdOfNode(node: NodePlan, input: PlanInput, { step }: PlanDraft): readonly Finding[] {
  const { name, address, to } = node;
  const bundled = isGoingToOlderMinor(node) ? step?.etcd?.to : undefined;
  const pinned = findPinnedEtcd(input, node);
  const block = (reason: string, remedy: string) => [makeFinding('blocked', reason, remedy, { address })];
  if (bundled && pinned && compareMinors(pinned, newestPinnedEtcd) > 0)
    return block(
      `the configuration of ${name} pins etcd ${pinned}, which Talos ${to} cannot start`,
      'remove the pin first',
    );
  const next = pinned ?? bundled;
  const stored = findStorageMinor(input);
  if (!next || (stored !== null && compareMinors(stored, next) <= 0)) return [];
  const downgrade = (verb: 'validate' | 'enable'): string =>
    input.advise({ action: 'downgrade etcd', node, verb, to: next });
  const steps = `take an etcd snapshot; run ${downgrade('validate')}, then ${downgrade('enable')}; plan again once ${input.advise(lookWithTalosTui('etcd'))} shows storage ${next}`;
  return block(
    findPinBlocker(input, node) ?? `etcd ${next} of Talos ${to} cannot read the storage of etcd ${step?.etcd?.from}`,
    `${pinned ? 'change the pin, or ' : ''}${steps}. Workers can go back without that`,
  );
}

/** Blocks the first control plane whose etcd would not start. */
export const checkEtcdDowngrade = (input: PlanInput, draft: PlanDraft): readonly Finding[] =>
  getUpgradeTargets(draft)
    .filter(({ role }) => role !== 'worker')
    .flatMap((node) => checkEtcdOfNode(node, input, draft))
    .slice(0, 1);

/** What the upgrade has broken must not block the way back. Quorum, the API servers and the data have their own checks. */
export const tolerateDamage =
  (rule: UpgradeRule): UpgradeRule =>
  (input, draft): CheckResult => {
    const result = rule(input, draft);
    if (!isDowngrade(draft.step)) return result;
    const soften = (one: Finding): Finding =>
      one.canOverride ? { ...one, status: 'warning', canOverride: false, remedy: one.fix ?? one.remedy } : one;
    return { ...result, findings: result.findings.map(soften) };
  };
