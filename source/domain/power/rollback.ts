import { getNodeRole, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { isBeingRead } from '../preflight/answers.ts';
import { checkEtcdStorage, findPinBlocker } from '../preflight/etcd-storage.ts';
import { makeFinding, makeOverridableBlocker, warnAbout } from '../preflight/finding.ts';
import { listBootedKubernetes, listUnsupportedKubernetes } from '../preflight/kubernetes-range.ts';
import { findRollbackTarget, getDefaultBootVersion } from '../preflight/next-boot.ts';
import { checkConfigForOlderTalos, checkUnprovenRollback } from '../preflight/older-talos.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { type Finding, getNodeSurvey } from '../preflight/survey.ts';
import { checkValidations, isJudgedByTarget, isValidating, type TalosSwitch } from '../preflight/validation.ts';
import { getMinorVersion, getNextMinor } from '../talos/minor-versions.ts';
import { findRelease } from '../talos/releases.ts';
import { hasFeature } from '../talos/talos-features.ts';
import { compareVersions } from '../talos/versions.ts';
import { findProvenDigest } from '../upgrade/going-back.ts';

export function describeRollback(input: PlanInput, record: NodeRecord): string {
  const target = findRollbackTarget(input, record);
  if (target === null) return 'It boots its other Talos installation with its current configuration.';
  return target.isRead
    ? `It boots ${target.version} again, which replaces ${getDefaultBootVersion(input.survey, record.address)} as the default.`
    : `It boots its other Talos installation, last known as ${target.version}, with its current configuration.`;
}

/** Returns null if the node boots the version that it runs. Without a record, the previous minor is assumed. */
export function findRollbackChange(input: PlanInput, record: NodeRecord): TalosSwitch | null {
  const from = getTalosVersion(record);
  const minor = getMinorVersion(from ?? '');
  const target = findRollbackTarget(input, record);
  if (from === null || minor === null || target?.isRead) return null;
  const to = target?.version ?? `v${getNextMinor(minor, -1)}.0`;
  return { name: nodeName(record), address: record.address, from, to, isAssumed: !target };
}

/** The oldest version that the rollback may boot. */
export function getOldestTarget({ from, to, isAssumed }: TalosSwitch): string {
  const canSkip = isAssumed && hasFeature('skippingUpgrade', from);
  return canSkip ? `v${getNextMinor(getMinorVersion(to) ?? '', -1)}.0` : to;
}

/** Only the user may know that the other installation is newer than assumed. */
function doubtIfAssumed(change: TalosSwitch, key: string, finding: Finding): Finding {
  if (!change.isAssumed) return finding;
  const reason = `${finding.reason}; unknown which version it boots`;
  return makeOverridableBlocker(key, reason, finding.remedy ?? 'check its last upgrade', change);
}

function checkKubernetesRange(input: PlanInput, record: NodeRecord, change: TalosSwitch): readonly Finding[] {
  const { name, address, from, to, isAssumed } = change;
  if (getMinorVersion(to) === getMinorVersion(from)) return [];
  const versions = listBootedKubernetes(input.survey, record);
  const explain = (talos: string): string | null => {
    const [first] = listUnsupportedKubernetes(input, talos, versions);
    if (!first) return null;
    const effect = hasFeature('kubernetesCheckAtBoot', talos) ? ', so it would never respond again' : '';
    return `Talos ${isAssumed ? getMinorVersion(talos) : talos} works with ${first.supported}, but ${name} has ${first.version}${effect}`;
  };
  const remedy = 'stay on a Talos that works with this Kubernetes';
  const reason = explain(to);
  if (reason !== null && (!isAssumed || hasFeature('kubernetesCheckAtBoot', to)))
    return [doubtIfAssumed(change, 'kubernetes-range', makeFinding('blocked', reason, remedy, { address }))];
  // The node boots in any case, and its other installation may well be newer than this.
  const atWorst = reason ?? explain(getOldestTarget(change));
  if (atWorst === null) return [];
  return warnAbout(address, 'kubernetes-range', `${atWorst}; unknown whether it boots that minor`, remedy);
}

function checkEtcd(input: PlanInput, change: TalosSwitch): readonly Finding[] {
  const pin = findPinBlocker(input, change);
  if (pin) return [makeFinding('blocked', pin, 'change the pin first', change)];
  const from = findRelease(input.releases, change.from)?.etcd;
  const to = findRelease(input.releases, change.to)?.etcd;
  if (!from || !to || from === to) return [];
  return checkEtcdStorage(input, change, { from, to }).map((finding) =>
    doubtIfAssumed(change, 'etcd-storage', finding),
  );
}

function checkOlderTalosReads(input: PlanInput, record: NodeRecord, change: TalosSwitch): readonly Finding[] {
  // The tables would block for a moment although talosctl then accepts.
  if (isValidating(input, change)) return [];
  const provenDigest = change.isAssumed ? undefined : findProvenDigest(input.survey, record, change.to);
  const node = { ...change, to: getOldestTarget(change), provenDigest, isValidated: isJudgedByTarget(input, change) };
  const found = checkConfigForOlderTalos(input.survey, node);
  if (found.some(({ status }) => status === 'blocked')) return found;
  return [...found, ...checkUnprovenRollback(input.survey, node, input.advise)];
}

/** Checks that the other installation can boot, by the rules of a downgrade. */
export function checkRollbackBoot(input: PlanInput, record: NodeRecord, change: TalosSwitch): readonly Finding[] {
  const findings = [...checkKubernetesRange(input, record, change), ...checkValidations(input, [change])];
  if (compareVersions(change.to, change.from) >= 0) return findings;
  findings.push(...checkOlderTalosReads(input, record, change));
  return getNodeRole(record) === 'worker' ? findings : [...findings, ...checkEtcd(input, change)];
}

/** Warns if the target version is unknown or newer, or if a control plane returns to an older minor. */
export function checkRollbackVersion(input: PlanInput, record: NodeRecord, name: string): readonly Finding[] {
  const { defaultVersion } = getNodeSurvey(input.survey, record.address);
  if (isBeingRead(record, record.facts.version) || isBeingRead(record, defaultVersion)) return [];
  const running = getTalosVersion(record);
  const target = findRollbackTarget(input, record)?.version;
  const warning = (topic: string, reason: string, remedy: string) => warnAbout(record.address, topic, reason, remedy);
  const isWorker = getNodeRole(record) === 'worker';
  const etcd = 'if it has an older etcd minor, etcd may not start';
  const minors = 'the etcd minor changed from 1.10 to 1.11 and from 1.13 to 1.14';
  if (running === null || target === undefined) {
    const reason = `unknown which Talos version ${name} boots: after an earlier rollback, it is the newer one`;
    const remedy = 'check the report of its last upgrade';
    return isWorker
      ? warning('target-unknown', reason, remedy)
      : warning('target-unknown', `${reason}; ${etcd}`, `${remedy}; ${minors}`);
  }
  if (compareVersions(target, running) > 0) {
    return warning(
      'goes-forward',
      `this rollback goes forward: ${name} runs ${running}, and its other installation is ${target}`,
      'to get an older version, upgrade to it',
    );
  }
  const isOlderMinor = getMinorVersion(target) !== getMinorVersion(running);
  return isOlderMinor && !isWorker ? warning('older-minor', `${name} goes back to ${target}; ${etcd}`, minors) : [];
}
