import { noApiServer } from '../api-server.ts';
import { listEtcdMemberProblems } from '../doctor/etcd.ts';
import type { EtcdSummary } from '../etcd.ts';
import { tooFewRead } from '../etcd.ts';
import { type Assessment, type HealthReason, type HealthVerdict, healthReason, worst } from '../health.ts';

/** `text` is worded to follow the name "etcd", whereas `sentence` stands alone. */
interface EtcdReason extends HealthReason {
  readonly sentence: string;
}

const ofEtcd = (reason: HealthReason): EtcdReason => ({ ...reason, sentence: `etcd ${reason.text}` });

/** A learner, an alarm or a lost member makes the cluster degraded. A lost quorum makes it unhealthy. */
export function etcdAssessment(etcd: EtcdSummary): Assessment<EtcdReason> {
  if (etcd.isPending) return { health: 'unknown', reasons: [] };
  if (!etcd.quorum || !etcd.members) {
    return etcd.error
      ? { health: 'unknown', reasons: [ofEtcd(healthReason('unread', 'cannot be read', etcd.error.message))] }
      : { health: 'healthy', reasons: [] };
  }
  const few = tooFewRead(etcd);
  const reasons = [
    ...(etcd.quorum.held ? [] : [ofEtcd(healthReason('quorum', 'has no quorum'))]),
    ...(few === null ? [] : [{ ...healthReason(`read ${etcd.readVoters}`, few), sentence: few }]),
    ...listEtcdMemberProblems(etcd).map(({ reason }) => ofEtcd(reason)),
  ];
  if (!etcd.quorum.held) return { health: 'unhealthy', reasons };
  return { health: reasons.length > 0 ? 'degraded' : 'healthy', reasons };
}

export function assessEtcd(etcd: EtcdSummary): HealthVerdict {
  const { health, reasons } = etcdAssessment(etcd);
  return { health, reasons: reasons.map(({ sentence }) => sentence) };
}

/** The cluster is only as healthy as its worst node, etcd and the Kubernetes API. */
export function assessCluster(
  nodes: readonly { readonly name: string; readonly verdict: HealthVerdict }[],
  etcd: EtcdSummary,
  hasNoApi = false,
): HealthVerdict {
  const own = assessEtcd(etcd);
  const healths = nodes.map((node) => node.verdict.health);
  if (healths.every((health) => health === 'unknown')) {
    return { health: 'unknown', reasons: nodes.flatMap(nodeReasons) };
  }
  return {
    health: hasNoApi ? 'unhealthy' : worst([...healths, own.health]),
    reasons: [...own.reasons, ...(hasNoApi ? [noApiServer] : []), ...nodes.flatMap(nodeReasons)],
  };
}

function nodeReasons({ name, verdict }: { readonly name: string; readonly verdict: HealthVerdict }): string[] {
  return verdict.reasons.map((reason) => `${name}: ${reason}`);
}
