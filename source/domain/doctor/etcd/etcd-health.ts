import { pluralize } from '../../base/count-text.ts';
import { getEtcdService } from '../../cluster/etcd/activity.ts';
import { describeTooFewRead, type EtcdSummary } from '../../cluster/etcd/etcd.ts';
import { describeUnknownEtcd } from '../../cluster/etcd/etcd-text.ts';
import { computeQuorum } from '../../cluster/etcd/quorum.ts';
import { getNodeRole, isUnresponsive, type NodeRecord } from '../../cluster/nodes/node.ts';
import { hasServiceFailed } from '../../cluster/nodes/service-state.ts';
import {
  createHealthReason,
  type HealthAssessment,
  type HealthReason,
  isServiceDown,
} from '../../cluster/status/health.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { completeFindings, type DoctorFinding, type Findings } from '../finding.ts';
import { tryAgainRemedy } from '../remedies/error-cures.ts';
import { describeNoQuorum, listEtcdMemberProblems, lostQuorumFields } from './etcd.ts';

/** `text` is worded to follow the name "etcd", whereas `sentence` stands alone. */
interface EtcdHealthReason extends HealthReason {
  readonly sentence: string;
}

const toEtcdReason = (reason: HealthReason): EtcdHealthReason => ({ ...reason, sentence: `etcd ${reason.text}` });

/** A learner, an alarm or a lost member makes the cluster degraded. A lost quorum makes it unhealthy. */
export function assessEtcdInDetail(etcd: EtcdSummary): HealthAssessment<EtcdHealthReason> {
  if (etcd.isAbsent) return { health: 'healthy', reasons: [] };
  if (etcd.isPending) return { health: 'unknown', reasons: [] };
  if (!etcd.quorum || !etcd.members) {
    const error = etcd.error ?? etcd.unread;
    return error
      ? { health: 'unknown', reasons: [toEtcdReason(createHealthReason('unread', 'cannot be read', error.message))] }
      : { health: 'healthy', reasons: [] };
  }
  const few = describeTooFewRead(etcd);
  const reasons = [
    ...(etcd.quorum.held ? [] : [toEtcdReason(createHealthReason('quorum', 'has no quorum'))]),
    ...(few === null ? [] : [{ ...createHealthReason(`read ${etcd.readVoters}`, few), sentence: few }]),
    ...listEtcdMemberProblems(etcd).map(({ reason }) => toEtcdReason(reason)),
  ];
  if (!etcd.quorum.held) return { health: 'unhealthy', reasons };
  if (reasons.length === 0) return { health: 'healthy', reasons };
  const isOnlyUnread = etcd.members.every(
    ({ healthy, isSlow, isOutdated, learner }) => (healthy || isSlow || isOutdated) && !learner,
  );
  return { health: isOnlyUnread && !etcd.alarms?.length ? 'unknown' : 'degraded', reasons };
}

/** Even if no member reports a status, the service lists may show that too few members are left. */
function findMissingEtcdStatus(nodes: readonly NodeRecord[], etcd: EtcdSummary): Findings {
  const controlPlanes = nodes.filter((node) => getNodeRole(node) === 'controlplane');
  // With `--nodes`, the other members are left out on purpose.
  const isPart = nodes.some(({ sources }) => sources.includes('configuration'));
  if (controlPlanes.every(isUnresponsive) || etcd.notAllowed || etcd.isPending || (isPart && etcd.error === null))
    return [];
  const down = controlPlanes.flatMap((node) => {
    const service = isUnresponsive(node) ? undefined : getEtcdService(node);
    return service && isServiceDown(service) ? [service] : [];
  });
  const voters = etcd.memberCount ?? (isPart ? null : controlPlanes.length);
  const isLost = voters !== null && down.some(hasServiceFailed) && !computeQuorum(voters, voters - down.length).held;
  const common = { ...lostQuorumFields, command: 'etcd status', concerns: controlPlanes.map(({ address }) => address) };
  if (isLost) {
    const details = `it is down on ${down.length} of ${pluralize(voters, 'control plane')}`;
    const next =
      'Kubernetes is down until enough members are back. Bring etcd back on the control planes where it is down, and do not bootstrap again.';
    return { ...common, ...describeNoQuorum(details), next };
  }
  return {
    ...common,
    name: 'unknown',
    key: 'etcd:unknown',
    subject: { kind: 'etcd' },
    text: etcd.error ? 'no etcd member reports its status' : describeUnknownEtcd(etcd),
    evidence: etcd.error ? [{ label: 'error', text: etcd.error.message }] : [],
    next: 'etcd may have lost its quorum. Check the etcd service on each control plane.',
    // Talos' own etcd health check needs a quorum, so etcd probably has one if no service is down.
    ...(etcd.error?.kind === 'timeout' && down.length === 0 && { severity: 'warning', next: tryAgainRemedy }),
  };
}

export function withMissingEtcdStatus(
  findings: readonly DoctorFinding[],
  { diagnosedNodes, etcd }: { readonly diagnosedNodes: readonly DiagnosedNode[]; readonly etcd: EtcdSummary },
): readonly DoctorFinding[] {
  const isExplained = findings.some(({ name }) => name === 'bootstrap' || name === 'etcd-quorum');
  if (etcd.members !== null || etcd.isAbsent || isExplained) return findings;
  const nodes = diagnosedNodes.map(({ node }) => node);
  return [...findings, ...completeFindings(findMissingEtcdStatus(nodes, etcd))];
}
