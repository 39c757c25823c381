import { etcdTroubles } from '../doctor/etcd.ts';
import type { EtcdSummary } from '../etcd.ts';
import { tooFewRead } from '../etcd.ts';
import type { HealthVerdict } from '../health.ts';
import { worst } from '../health.ts';

/** etcd's part in the cluster's health. A learner, an alarm or a lost member means degraded; no quorum is worse. */
export function assessEtcd(etcd: EtcdSummary): HealthVerdict {
  if (etcd.isPending) return { health: 'unknown', reasons: [] };
  if (!etcd.quorum || !etcd.members) {
    return etcd.error
      ? { health: 'unknown', reasons: [`etcd cannot be read: ${etcd.error.message}`] }
      : { health: 'healthy', reasons: [] };
  }
  const lines = [
    ...(etcd.quorum.held ? [] : ['etcd has no quorum']),
    ...[tooFewRead(etcd)].filter((words) => words !== null),
    ...etcdTroubles(etcd).map(({ sentence }) => sentence),
  ];
  if (!etcd.quorum.held) return { health: 'unhealthy', reasons: lines };
  return { health: lines.length > 0 ? 'degraded' : 'healthy', reasons: lines };
}

/** The cluster is only as healthy as its worst node and etcd. */
export function assessCluster(
  nodes: readonly { readonly name: string; readonly verdict: HealthVerdict }[],
  etcd: EtcdSummary,
): HealthVerdict {
  const ofEtcd = assessEtcd(etcd);
  const healths = nodes.map((node) => node.verdict.health);
  if (healths.every((health) => health === 'unknown')) {
    return { health: 'unknown', reasons: nodes.flatMap(nodeReasons) };
  }
  return {
    health: worst([...healths, ofEtcd.health]),
    reasons: [...ofEtcd.reasons, ...nodes.flatMap(nodeReasons)],
  };
}

function nodeReasons({
  name,
  verdict,
}: {
  readonly name: string;
  readonly verdict: HealthVerdict;
}): string[] {
  return verdict.reasons.map((reason) => `${name}: ${reason}`);
}
