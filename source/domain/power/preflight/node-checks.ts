import { formatNameList } from '../../base/count-text.ts';
import { getLastValue, getLoadError } from '../../base/loaded.ts';
import { getEtcdService } from '../../cluster/etcd/activity.ts';
import { isContainerNode, isUnresponsive, type NodeRecord } from '../../cluster/nodes/node.ts';
import { getTalosVersion } from '../../cluster/nodes/node-facts.ts';
import { unmountTimeoutMs } from '../../cluster/status/transitions.ts';
import { toBasicDiagnosedNode } from '../../doctor/diagnosed-node.ts';
import { checkServices } from '../../doctor/machine/services.ts';
import { namePlaceOnNode } from '../../preflight/advised-place.ts';
import { isBeingRead, type NodeLabel } from '../../preflight/answers.ts';
import { checkClusterEndpoint, listClusterEndpoints } from '../../preflight/check-endpoints.ts';
import { checkStage } from '../../preflight/check-nodes.ts';
import { getVirtualIps } from '../../preflight/endpoint.ts';
import { makeFinding, makeWarning, warnAbout } from '../../preflight/finding.ts';
import { checkNextBoot } from '../../preflight/next-boot.ts';
import { checkSurveyPendingConfig } from '../../preflight/pending.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import { chooseTalosctl } from '../../preflight/planned-commands.ts';
import { repairPolicy } from '../../preflight/policy.ts';
import { listProblemTopics } from '../../preflight/problems.ts';
import { type Finding, getNodeSurvey } from '../../preflight/survey.ts';
import { getMinorVersion, getNextMinor } from '../../talos/minor-versions.ts';
import { findPermissionBlocker } from '../../talos/roles.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { findKubeDefaultChanges, formatPinImagesRemedy } from '../../upgrade-k8s/talos-default.ts';
import { isRebootFree, stagedRebootTask } from '../apply.ts';
import { isWaitingForTalosctl, type NodeGoingDown } from '../going-down.ts';
import { checkKexec } from '../kexec.ts';
import { checkRollbackBoot, checkRollbackVersion, findRollbackChange, getOldestTarget } from '../rollback.ts';
import { isStateWiped, isSystemDiskWiped, type PowerCommandTask, type PowerTask } from '../types.ts';

export function checkSessionAccess(input: PlanInput, { kind }: PowerTask): readonly Finding[] {
  const denied = findPermissionBlocker(input, kind);
  return [
    ...(denied === null ? [] : [makeFinding('blocked', denied, null)]),
    ...(input.accessFailure ? [makeFinding('blocked', input.accessFailure.message, input.accessFailure.hint)] : []),
  ];
}

/** Whether the node will boot a stored configuration that needs checking. An apply run knows what it has stored. */
export function isBootingStoredConfig(task: PowerTask): boolean {
  if (task.kind === 'apply' || task === stagedRebootTask) return false;
  return task.kind !== 'reset' || !isStateWiped(task);
}

/** Whether the node goes down and then boots its current default boot entry. */
export function isBootingDefaultEntry(input: PlanInput, task: PowerTask, address: string): boolean {
  if (task.kind === 'rollback' || isRebootFree(input, task, address)) return false;
  return task.kind !== 'reset' || !isSystemDiskWiped(task);
}

/** Returns a warning for each service that is not up. */
const warnUnhealthyServices = (node: NodeRecord, name: string, now: number): readonly Finding[] =>
  checkServices(toBasicDiagnosedNode(node, now)).findings.map((finding) =>
    makeWarning(listProblemTopics(finding), `${name}: ${finding.text}`, finding.next, { address: node.address }),
  );

/** A forced reboot is the cure for a reboot that hangs. One that has only just begun is left to finish. */
function isForcingHungReboot(task: PowerTask, record: NodeRecord, now: number): boolean {
  const { stage, changedAt = null } = getLastValue(record.facts.machineStatus) ?? {};
  if (task.kind !== 'reboot' || task.mode !== 'force' || stage !== 'rebooting' || changedAt === null) return false;
  return now - (changedAt - record.clockDifferenceMs) >= unmountTimeoutMs;
}

/** A reboot that hangs has usually stopped etcd already, so forcing it takes nothing more from etcd. */
export function isEtcdStoppedByHang(task: PowerTask, record: NodeRecord, now: number): boolean {
  const isStopped = record.facts.services.status === 'ok' && getEtcdService(record)?.state === 'Finished';
  return isStopped && isForcingHungReboot(task, record, now);
}

/** Runs the task's own checks on a responding node. An unhealthy node may go down, since a reboot can be the fix. */
export function checkNodeForTask(
  input: PlanInput,
  task: PowerTask,
  { record, name }: NodeGoingDown,
): readonly Finding[] {
  if (isUnresponsive(record)) return [];
  const version = getTalosVersion(record);
  const isVersionPending = isBeingRead(record, record.facts.version) || isWaitingForTalosctl(input, task, record);
  return [
    ...(isForcingHungReboot(task, record, input.now) ? [] : checkStage(record, input.now, repairPolicy)),
    ...(task.kind === 'apply' && task.upgrade ? warnUnhealthyServices(record, name, input.now) : []),
    ...(isVersionPending ? [] : checkRebootMode(input, task, { name, version, address: record.address })),
    ...checkKexec(input, task, record),
    ...(task.kind === 'rollback' ? checkRollbackVersion(input, record, name) : []),
    ...(isBootingDefaultEntry(input, task, record.address) ? checkNextBoot(input, record, name) : []),
    ...(isBootingStoredConfig(task) ? checkSurveyPendingConfig(input.survey, { name, address: record.address }) : []),
  ];
}

const pastParticipleByTask: Readonly<Record<PowerCommandTask['kind'], string>> = {
  reboot: 'rebooted',
  shutdown: 'shut down',
  rollback: 'rolled back',
  reset: 'reset',
};

/**
 * Talos in a container refuses all power commands except reset, which only stops the container and wipes nothing
 * (Mode.capabilities and Sequencer.Reset in the Talos source).
 */
export function checkContainerSupport({ kind }: PowerCommandTask, { record, name }: NodeGoingDown): readonly Finding[] {
  if (!isContainerNode(record)) return [];
  const reason = `${name} runs in a container, which cannot be ${pastParticipleByTask[kind]} through Talos`;
  const remedy = 'use Docker, or whatever runs the container';
  return [makeFinding('blocked', reason, remedy, { address: record.address })];
}

function checkRebootMode(
  { survey }: PlanInput,
  task: PowerTask,
  { name, version, address }: { readonly name: string; readonly version: string | null; readonly address: string },
): readonly Finding[] {
  if (task.kind !== 'reboot' || task.mode !== 'force') return [];
  const program = chooseTalosctl(version, survey.cluster.programs);
  const isKnown = [version, getLastValue(program.version)].every(
    (version) => hasFeature('forcedReboot', version) === true,
  );
  if (!isKnown) {
    const reason = `${name}: the mode "force" needs Talos and talosctl 1.12 or newer`;
    return [makeFinding('blocked', reason, 'choose another mode', { address })];
  }
  return warnAbout(address, 'forced', `${name}: nothing is stopped cleanly, and file systems are not unmounted`, null);
}

/**
 * Checks that a rollback leaves the stored configuration readable, and does not change the Kubernetes version. Talos does
 * not report its previous version, so without a record the oldest possible one is assumed and the user may override.
 */
export function checkRollbackConfig(input: PlanInput, { record, name }: NodeGoingDown): readonly Finding[] {
  const change = findRollbackChange(input, record);
  if (!change) return [];
  const minor = getMinorVersion(change.from);
  const previous = getMinorVersion(getOldestTarget(change)) ?? '';
  const { configuration } = getNodeSurvey(input.survey, record.address);
  // While the configuration loads, the check has the status `reading`.
  if (configuration.status === 'loading') return [];
  const found = checkRollbackBoot(input, record, change);
  const minSafeMinor = getNextMinor(previous);
  const safeMinors = minSafeMinor === minor ? minor : `${minSafeMinor} or ${minor}`;
  const otherwise = `, or continue only if ${name} ran Talos ${safeMinors} before its last upgrade, too`;
  const remedy = `${formatPinImagesRemedy()}${change.isAssumed ? otherwise : ''}`;
  const unknown = `unknown whether a rollback changes the Kubernetes version of ${name}`;
  return [
    ...found,
    ...(previous === minor ? [] : findKubeDefaultChanges(input, [{ address: record.address, to: previous }])).map(
      ({ kind, message }) =>
        makeFinding('blocked', `${name}: ${message}`, remedy, {
          address: record.address,
          key: `kubernetes-version/${kind}`,
        }),
    ),
    ...(found.length === 0 && getLoadError(configuration)
      ? warnAbout(record.address, 'documents-unknown', unknown, null)
      : []),
  ];
}

/** Warns that kubectl will fail if the cluster endpoint is one of the nodes going down. */
export function checkKubeEndpointOutage(
  input: PlanInput,
  task: PowerTask,
  nodes: readonly NodeLabel[],
): readonly Finding[] {
  const isWiped = task.kind === 'reset' && isStateWiped(task);
  const remedy = isWiped
    ? `first set ${namePlaceOnNode(input, nodes[0]?.address, 'endpoint')} on all nodes to another control plane, a virtual IP or a load balancer`
    : undefined;
  const until = isWiped ? 'until the endpoint is changed' : describeDowntime(task);
  return listClusterEndpoints(input, nodes).flatMap(
    (host) => checkClusterEndpoint(input, host, nodes, until, remedy) ?? [],
  );
}

/**
 * Talos moves a virtual IP only when the holder's etcd stops or a check (every 15 s) finds its API server pod gone
 * (operator/vip.go). No API call moves it, so no order of nodes avoids the outage.
 */
export function checkVirtualIpOutage({ survey }: PlanInput): readonly Finding[] {
  const addresses = [...getVirtualIps(survey)];
  if (addresses.length === 0) return [];
  const reason = `the virtual IP ${formatNameList(addresses)} refuses kubectl for about 50 s whenever its holder's API server restarts, up to three times`;
  return [
    makeWarning(
      addresses.map((address) => `virtual-ip/${address}`),
      reason,
      'to avoid that, point kubectl at another control plane or a load balancer',
    ),
  ];
}

function describeDowntime(task: PowerTask): string {
  const isOff = task.kind === 'shutdown' || (task.kind === 'reset' && !task.reboot);
  return isOff ? 'until it is powered on again' : 'while it is down';
}
