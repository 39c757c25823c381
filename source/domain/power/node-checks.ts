import { liveView } from '../doctor/patient.ts';
import { examineServices } from '../doctor/services.ts';
import { getLoadError, lastValue } from '../loaded.ts';
import { getMinorVersion, isFrom, minorAfter } from '../minors.ts';
import { isContainer, isSilent, type NodeRecord } from '../node.ts';
import { getTalosVersion } from '../node-facts.ts';
import type { NodeLabel } from '../preflight/answers.ts';
import { checkClusterEndpoint, listClusterEndpoints } from '../preflight/check-endpoints.ts';
import { checkStage } from '../preflight/check-nodes.ts';
import { findDowngradeConfigBlocker } from '../preflight/documents.ts';
import { virtualHosts } from '../preflight/endpoint.ts';
import { finding } from '../preflight/finding.ts';
import { nextBootFindings, rollbackTarget } from '../preflight/next-boot.ts';
import { pendingOrUnknown } from '../preflight/pending.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { programFor } from '../preflight/planned-commands.ts';
import { repairPolicy } from '../preflight/policy.ts';
import { type Finding, getNodeSurvey } from '../preflight/survey.ts';
import { findPermissionBlocker } from '../roles.ts';
import { defaultChanges, pinImages } from '../upgrade-k8s/talos-default.ts';
import { listed } from '../words.ts';
import { rebootOfStaged, staysUp } from './apply.ts';
import type { Going } from './going-down.ts';
import { rollbackFindings } from './rollback.ts';
import { type PowerCommandTask, type PowerTask, wipesState, wipesTalos } from './types.ts';

export function sessionFindings(input: PlanInput, { kind }: PowerTask): readonly Finding[] {
  const denied = findPermissionBlocker(input, kind);
  return [
    ...(denied === null ? [] : [finding('blocked', denied, null)]),
    ...(input.trouble ? [finding('blocked', input.trouble.message, input.trouble.hint)] : []),
  ];
}

/** Whether the node next boots an unknown configuration from its disk. An apply run knows what it stored. */
export function bootsFromDisk(task: PowerTask): boolean {
  if (task.kind === 'apply' || task === rebootOfStaged) return false;
  return task.kind !== 'reset' || !wipesState(task);
}

/** Whether the node goes down and then boots its current default boot entry. */
export function bootsDefault(input: PlanInput, task: PowerTask, address: string): boolean {
  if (task.kind === 'rollback' || staysUp(input, task, address)) return false;
  return task.kind !== 'reset' || !wipesTalos(task);
}

/** Warnings of services that are not up. */
const serviceWarnings = (node: NodeRecord, name: string, now: number): readonly Finding[] =>
  examineServices(liveView(node, now)).findings.map(({ text, next }) =>
    finding('warning', `${name}: ${text}`, next, { address: node.address }),
  );

/** What only this task needs of a node that responds. An unhealthy node may be taken down: reboots exist for that. */
export function nodeFindings(input: PlanInput, task: PowerTask, { record, name }: Going): readonly Finding[] {
  if (isSilent(record)) return [];
  const version = getTalosVersion(record);
  return [
    ...checkStage(record, input.now, repairPolicy),
    ...(task.kind === 'apply' && task.upgrade ? serviceWarnings(record, name, input.now) : []),
    ...modeFindings(input, task, { name, version, address: record.address }),
    ...(task.kind === 'rollback' ? rollbackFindings(input, record, name) : []),
    ...(bootsDefault(input, task, record.address) ? nextBootFindings(input, record, name) : []),
    ...(bootsFromDisk(task) ? pendingOrUnknown(input.survey, { name, address: record.address }) : []),
  ];
}

const participles: Readonly<Record<PowerCommandTask['kind'], string>> = {
  reboot: 'rebooted',
  shutdown: 'shut down',
  rollback: 'rolled back',
  reset: 'reset',
};

/**
 * Talos in a container refuses all power commands except reset, which only stops the container and wipes nothing
 * (Mode.capabilities and Sequencer.Reset in the Talos source).
 */
export function platformFindings({ kind }: PowerCommandTask, { record, name }: Going): readonly Finding[] {
  if (!isContainer(record)) return [];
  const reason = `${name} runs in a container, which cannot be ${participles[kind]} through Talos`;
  const remedy = 'use Docker, or whatever runs the container';
  return [finding('blocked', reason, remedy, { address: record.address })];
}

function modeFindings(
  { survey }: PlanInput,
  task: PowerTask,
  { name, version, address }: { readonly name: string; readonly version: string | null; readonly address: string },
): readonly Finding[] {
  if (task.kind !== 'reboot' || task.mode !== 'force') return [];
  const program = programFor(version, survey.cluster.programs);
  const isKnown = [version, lastValue(program.version)].every((one) => isFrom('1.12', one) === true);
  if (!isKnown) {
    const reason = `${name}: the mode "force" needs Talos and talosctl 1.12 or newer`;
    return [finding('blocked', reason, 'choose another mode', { address })];
  }
  return [
    finding('warning', `${name}: nothing is stopped cleanly, and file systems are not unmounted`, null, {
      address,
    }),
  ];
}

/** From this version on, an upgrade may skip a minor, so the other installation may be two minors older. */
const firstWithLeap = '1.15';

/**
 * Checks that the previous Talos can read the stored configuration and keeps the Kubernetes version. Talos does not
 * report that version, so the oldest possible one is assumed and the blockers can be overridden.
 */
export function documentFindings(input: PlanInput, { record, name }: Going): readonly Finding[] {
  const version = getTalosVersion(record);
  const minor = version === null ? null : getMinorVersion(version);
  const previous = minor === null ? null : minorAfter(minor, isFrom(firstWithLeap, version) ? -2 : -1);
  // If `isRead` is set, the rollback boots the version that is already running.
  if (previous === null || rollbackTarget(input, record)?.isRead) return [];
  const { configuration } = getNodeSurvey(input.survey, record.address);
  // While the configuration loads, the check has the status `reading`.
  if (configuration.status === 'loading') return [];
  const reason = findDowngradeConfigBlocker(name, configuration, version, `v${previous}.0`);
  const minSafeMinor = minorAfter(previous);
  const known = minSafeMinor === minor ? minor : `${minSafeMinor} or ${minor}`;
  const remedy = `continue only if ${name} ran Talos ${known} before its last upgrade, too`;
  const { address } = record;
  const unknown = `unknown whether a rollback changes the Kubernetes version of ${name}`;
  return [
    ...(reason === null ? [] : [finding('blocked', reason, remedy, { address, key: 'documents' })]),
    ...defaultChanges(input, [{ address: record.address, to: previous }]).map(({ kind, message }) =>
      finding('blocked', `${name}: ${message}`, `${pinImages()}, or ${remedy}`, {
        address,
        key: `kubernetes-version/${kind}`,
      }),
    ),
    ...(reason === null && getLoadError(configuration)
      ? [finding('warning', unknown, null, { address: record.address })]
      : []),
  ];
}

/** Warns that kubectl will fail if the cluster endpoint is one of the nodes going down. */
export function clusterEndpointFindings(
  input: PlanInput,
  task: PowerTask,
  nodes: readonly NodeLabel[],
): readonly Finding[] {
  const isWiped = task.kind === 'reset' && wipesState(task);
  const remedy = isWiped
    ? 'first set cluster.controlPlane.endpoint on all nodes to another control plane, a virtual IP or a load balancer'
    : undefined;
  const until = isWiped ? 'until the endpoint is changed' : untilBack(task);
  return listClusterEndpoints(input, nodes).flatMap(
    (host) => checkClusterEndpoint(input, host, nodes, until, remedy) ?? [],
  );
}

/**
 * Talos moves a virtual IP only when the holder's etcd stops or a check (every 15 s) finds its API server pod gone
 * (operator/vip.go). No API call moves it, so no order of nodes avoids the outage.
 */
export function virtualIpFindings({ survey }: PlanInput): readonly Finding[] {
  const addresses = [...virtualHosts(survey)];
  if (addresses.length === 0) return [];
  const reason = `the virtual IP ${listed(addresses)} refuses kubectl for about 50 s whenever its holder's API server restarts, up to three times`;
  return [finding('warning', reason, 'to avoid that, point kubectl at another control plane or a load balancer')];
}

function untilBack(task: PowerTask): string {
  const isOff = task.kind === 'shutdown' || (task.kind === 'reset' && !task.reboot);
  return isOff ? 'until it is powered on again' : 'while it is down';
}
