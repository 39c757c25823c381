import { getAppName } from '../../apps/summary.ts';
import { talosctlLine, talosTuiLine } from '../../base/command-line.ts';
import { formatNameList } from '../../base/count-text.ts';
import { getLastValue } from '../../base/loaded.ts';
import { getNodeRole, type NodeRecord } from '../../cluster/nodes/node.ts';
import { getTalosVersion } from '../../cluster/nodes/node-facts.ts';
import { findDowngradeConfigBlocker } from '../../preflight/documents.ts';
import { type CheckResult, makeFinding, makeWarning } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { isBootedWithUki } from '../../talos/boot-entries.ts';
import { parseImage } from '../../talos/image-reference.ts';
import { compareMinors, getMinorVersion } from '../../talos/minor-versions.ts';
import { findRelease } from '../../talos/releases.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { listFailingSinceUpgrade } from '../going-back.ts';
import { isDowngrade } from '../path.ts';
import { getUpgradeTargets, type PlanDraft, type UpgradeRule } from './check.ts';

const isGoingToOlderMinor = ({ from, to }: NodePlan): boolean =>
  compareMinors(getMinorVersion(to ?? '') ?? '', getMinorVersion(from ?? '') ?? '') < 0;

function checkDocuments({ name, address, from, to }: NodePlan, { survey }: PlanInput): readonly Finding[] {
  const { configuration } = getNodeSurvey(survey, address);
  // Other checks wait for the configuration.
  const reason = configuration.status !== 'loading' && to && findDowngradeConfigBlocker(name, configuration, from, to);
  return reason
    ? [makeFinding('blocked', reason, 'first apply the configuration that it had before', { address })]
    : [];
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

/** What a downgrade should cure, and the guards of a step to an older minor, apart from etcd and Kubernetes. */
export function checkGoingBack(input: PlanInput, draft: PlanDraft): readonly Finding[] {
  if (!isDowngrade(draft.step)) return [];
  const guarded = getUpgradeTargets(draft).filter(isGoingToOlderMinor);
  return [
    ...guarded.flatMap((node) => [...checkDocuments(node, input), ...checkBootLoader(node, input)]),
    ...nameFailingApps(input),
  ];
}

function findPinnedEtcd({ survey }: PlanInput, { address }: { readonly address: string }): string | null {
  const image = getLastValue(getNodeSurvey(survey, address).configuration)?.etcdImage;
  return image ? getMinorVersion(parseImage(image)?.tag ?? '') : null;
}

/** Without a reported storage version, it has moved on once every member runs the newer etcd. */
function hasStorageMovedOn(input: PlanInput, older: string): boolean {
  const members = input.nodes.filter((node) => getNodeRole(node) !== 'worker');
  const isNewer = (minor: string | null | undefined): boolean => !minor || compareMinors(minor, older) > 0;
  const stored = members.flatMap(
    (node) => getMinorVersion(`v${getLastValue(node.facts.etcdStatus)?.storageVersion}`) ?? [],
  );
  const getEtcd = (node: NodeRecord) =>
    findPinnedEtcd(input, node) ?? findRelease(input.releases, getTalosVersion(node) ?? '')?.etcd;
  return stored.length > 0 ? stored.some(isNewer) : members.map(getEtcd).every(isNewer);
}

/** Talos 1.13 passes flags that etcd 3.7 has removed, so only an older pin lets etcd stay as it is. */
const newestPinnedEtcd = '3.6';

/** An older etcd cannot open the storage of a newer one. */
export function checkEtcdDowngrade(input: PlanInput, draft: PlanDraft): readonly Finding[] {
  const older = draft.step?.etcd?.to;
  const [first] = getUpgradeTargets(draft).filter((node) => {
    const pinned = findPinnedEtcd(input, node);
    return (
      node.role !== 'worker' && isGoingToOlderMinor(node) && (!pinned || compareMinors(pinned, newestPinnedEtcd) > 0)
    );
  });
  if (!older || !first) return [];
  const about = { address: first.address };
  const pinned = findPinnedEtcd(input, first);
  if (pinned) {
    const reason = `the configuration of ${first.name} pins etcd ${pinned}, which Talos ${first.to} cannot start`;
    return [makeFinding('blocked', reason, 'remove the pin first', about)];
  }
  if (!hasStorageMovedOn(input, older)) return [];
  const downgrade = (verb: string): string => talosctlLine('-n', first.address, 'etcd', 'downgrade', verb, older);
  const reason = `etcd ${older} of Talos ${first.to} cannot read the storage of etcd ${draft.step?.etcd?.from}`;
  const steps = `take an etcd snapshot; run ${downgrade('validate')}, then ${downgrade('enable')}; plan again once ${talosTuiLine('etcd')} shows storage ${older}`;
  return [makeFinding('blocked', reason, `${steps}. Workers can go back without that`, about)];
}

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
