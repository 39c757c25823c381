import { getNodeRole, type NodeRecord } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { isBeingRead } from '../preflight/answers.ts';
import { findPinBlocker } from '../preflight/etcd-storage.ts';
import { makeFinding, warnAbout } from '../preflight/finding.ts';
import { findRollbackTarget, getDefaultBootVersion } from '../preflight/next-boot.ts';
import { checkConfigForOlderTalos, checkUnprovenRollback } from '../preflight/older-talos.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { type Finding, getNodeSurvey } from '../preflight/survey.ts';
import { getMinorVersion } from '../talos/minor-versions.ts';
import { compareVersions } from '../talos/versions.ts';
import { findProvenDigest } from '../upgrade/going-back.ts';

export function describeRollback(input: PlanInput, record: NodeRecord): string {
  const target = findRollbackTarget(input, record);
  if (target === null) return 'It boots its other Talos installation with its current configuration.';
  return target.isRead
    ? `It boots ${target.version} again, which replaces ${getDefaultBootVersion(input.survey, record.address)} as the default.`
    : `It boots its other Talos installation, last known as ${target.version}, with its current configuration.`;
}

/** Checks the configuration and a pinned etcd. `oldest` is assumed if no record names the other installation. */
export function checkRollbackBoot(
  input: PlanInput,
  record: NodeRecord,
  name: string,
  oldest: string,
): readonly Finding[] {
  const { address } = record;
  const from = getTalosVersion(record);
  const target = findRollbackTarget(input, record);
  const to = target?.version ?? oldest;
  if (from === null || compareVersions(to, from) >= 0) return [];
  const provenDigest = target ? findProvenDigest(input.survey, record, to) : undefined;
  const pin = getNodeRole(record) === 'worker' ? null : findPinBlocker(input, { name, address });
  const node = { name, address, from, to, provenDigest, isAssumed: !target };
  const found = checkConfigForOlderTalos(input.survey, node);
  return [
    ...found,
    ...(found.some(({ status }) => status === 'blocked')
      ? []
      : checkUnprovenRollback(input.survey, node, input.advise)),
    ...(pin ? [makeFinding('blocked', pin, 'change the pin first', { address })] : []),
  ];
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
