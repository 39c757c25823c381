import { describeTooFewRead, type EtcdSummary } from '../cluster/etcd/etcd.ts';
import { createHealthReason, type HealthAssessment, type HealthReason } from '../cluster/status/health.ts';
import { listEtcdMemberProblems } from '../doctor/etcd/etcd.ts';

/** `text` is worded to follow the name "etcd", whereas `sentence` stands alone. */
interface EtcdHealthReason extends HealthReason {
  readonly sentence: string;
}

const toEtcdReason = (reason: HealthReason): EtcdHealthReason => ({ ...reason, sentence: `etcd ${reason.text}` });

/** A learner, an alarm or a lost member makes the cluster degraded. A lost quorum makes it unhealthy. */
export function assessEtcdInDetail(etcd: EtcdSummary): HealthAssessment<EtcdHealthReason> {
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
