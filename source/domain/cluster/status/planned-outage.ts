import { minuteMs } from '../../base/duration.ts';
import { isClientSideFailure } from '../../base/failure.ts';
import { getLastValue } from '../../base/loaded.ts';
import type { EtcdSummary } from '../etcd/etcd.ts';
import { getNodeRole, isUnresponsive, type NodeRecord } from '../nodes/node.ts';
import { assessNodeInDetail, listSymptoms } from './health.ts';
import { getBootTime } from './transitions.ts';

/** A planned reboot that takes longer than this counts as a problem. */
export const maxPlannedRebootMs = 15 * minuteMs;

/** Checks whether the machine has been silent, or in one stage of its reboot, for longer than a reboot takes. */
export function isRebootOverdue(node: NodeRecord, now: number): boolean {
  const isLate = (since: number | null | undefined): boolean => since != null && now - since > maxPlannedRebootMs;
  if (isUnresponsive(node)) return isLate(node.contact.since);
  const status = getLastValue(node.facts.machineStatus);
  if (!status || status.stage === 'running') return false;
  return isLate(
    status.stage === 'booting' ? getBootTime(node) : status.changedAt && status.changedAt - node.clockDifferenceMs,
  );
}

/** A node whose role is unknown may be a control plane. */
export function findSoleControlPlane(nodes: readonly NodeRecord[]): NodeRecord | null {
  const [only, ...others] = nodes.filter((node) => getNodeRole(node) !== 'worker');
  return only && others.length === 0 ? only : null;
}

/** The keys of the findings that a worker has while no API server is there to report to. */
export const notReadyFindingKeys: readonly string[] = ['kubernetes', 'condition:nodeReady'];

/** Returns the only control plane if it is down or not yet healthy. Kubernetes is then down too. */
export function findAbsentSoleControlPlane(nodes: readonly NodeRecord[]): NodeRecord | null {
  const only = findSoleControlPlane(nodes);
  if (!only) return null;
  return only.contact.state === 'failing' || assessNodeInDetail(only).health !== 'healthy' ? only : null;
}

/**
 * Checks whether the absence of the only control plane explains all that is wrong with a worker: it is reached through
 * that machine, and reports to its API server.
 */
export function isOnlyMissingControlPlane(worker: NodeRecord, nodes: readonly NodeRecord[]): boolean {
  if (isUnresponsive(worker)) {
    const { error } = worker.contact;
    // If another machine responds, the way to this one is open.
    return (error !== null && isClientSideFailure(error)) || nodes.every(({ contact }) => contact.state === 'failing');
  }
  return listSymptoms(worker).every(
    (symptom) => symptom.kind === 'kubernetes' || (symptom.kind === 'condition' && symptom.name === 'nodeReady'),
  );
}

interface OutageInput {
  readonly nodes: readonly NodeRecord[];
  readonly etcd: EtcdSummary;
  /** The addresses of the machines that the user has taken down. */
  readonly planned: readonly string[];
  readonly isHealthy: (node: NodeRecord) => boolean;
}

/** Checks that nothing is wrong but the planned machines and what follows from their absence. */
export function isOnlyPlannedDown({ nodes, etcd, planned, isHealthy }: OutageInput): boolean {
  const isPlanned = (address: string | null): boolean => address !== null && planned.includes(address);
  const voters = etcd.members?.filter(({ learner }) => !learner) ?? [];
  const plannedVoters = nodes.filter((node) => isPlanned(node.address) && getNodeRole(node) !== 'worker').length;
  const isEtcdFine =
    voters.length <= 1 ||
    (etcd.quorum?.held === true &&
      voters.filter(({ healthy, isOutdated }) => !healthy && !isOutdated).length <= plannedVoters);
  const isKubernetesAway = isPlanned(findAbsentSoleControlPlane(nodes)?.address ?? null);
  const isFine = (node: NodeRecord): boolean =>
    isPlanned(node.address) ||
    isHealthy(node) ||
    (isKubernetesAway && assessNodeInDetail(node).health !== 'healthy' && isOnlyMissingControlPlane(node, nodes));
  return isEtcdFine && !etcd.alarms?.length && nodes.every(isFine);
}
