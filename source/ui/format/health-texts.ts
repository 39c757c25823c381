import { listProblemApps, summarizeApps } from '../../domain/apps/summary.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { getLoadError } from '../../domain/base/loaded.ts';
import { describeTooFewRead, type EtcdSummary } from '../../domain/cluster/etcd/etcd.ts';
import type { EtcdDoubt } from '../../domain/cluster/etcd/etcd-doubt.ts';
import type { Quorum } from '../../domain/cluster/etcd/quorum.ts';
import type { Health } from '../../domain/cluster/status/health.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectLinkLoss } from '../../state/link-loss.ts';
import { selectClusterVerdict, selectExcuse, selectNodeVerdict, selectReasons } from '../../state/problems.ts';
import { selectEtcd, selectEtcdDoubt, selectNodes } from '../../state/selectors.ts';
import { healthGlyphs } from './cells.ts';

/** "etcd 3/3, can lose 1" gives the healthy voters, all voters, and how many more may fail. */
function etcdTexts(state: ClusterState): readonly (string | null)[] {
  const etcd = selectEtcd(state);
  if (etcd.notAllowed) return ['etcd: not allowed'];
  if (etcd.isPending) return [etcd.memberCount === null ? null : 'etcd: loading'];
  if (etcd.isAbsent) return ['no etcd'];
  if (!etcd.quorum || !etcd.members) return [etcd.error && 'etcd: not responding'];
  // Without the member list, the counts are a guess.
  if (!etcd.quorum.held && etcd.list !== 'read') return ['etcd: no quorum'];
  const voters = etcd.members.filter((member) => !member.learner).length;
  if (etcd.quorum.held && selectLinkLoss(state)) return [`etcd ?/${voters}`];
  return etcdCountTexts(etcd, etcd.quorum, voters, selectEtcdDoubt(state));
}

function etcdCountTexts(
  etcd: EtcdSummary,
  { held, tolerates }: Quorum,
  voters: number,
  doubt: EtcdDoubt | null,
): readonly (string | null)[] {
  const learners = etcd.learners ? ` + ${pluralize(etcd.learners, 'learner')}` : '';
  const alarms = etcd.alarms?.length ? `, alarm ${etcd.alarms[0]?.alarm}` : '';
  if (doubt && held) {
    const text = `etcd ?/${voters}${learners}, ${doubt.age ? `read ${doubt.age} ago` : 'check fails'}${alarms}`;
    return [text];
  }
  const toleranceText = describeTooFewRead(etcd) === null ? `can lose ${tolerates}` : 'others not readable';
  const quorum = held ? toleranceText : 'no quorum';
  return [`etcd ${etcd.healthyVoters}/${voters}${learners}, ${quorum}${alarms}`];
}

/** Says why the cluster's health is unknown although that of every node is known. */
function describeUnknownPart(state: ClusterState): string | null {
  const etcd = selectEtcd(state);
  if (etcd.isPending) return 'waiting for etcd';
  if (state.isReport && selectReasons(state, 'unread').length > 0) return 'unknown';
  if (state.isCheckingApi || state.isKubernetesSlow) return 'waiting for Kubernetes';
  if (selectReasons(state, 'etcd', 'api', 'node').length === 0) return 'storage unknown';
  return etcd.quorum || etcd.error || state.nodes.ids.length === 0 ? null : 'etcd unknown';
}

/** Shows the cluster's health with the number of affected nodes, followed by the other problem states. */
function healthTexts(state: ClusterState, health: Health): readonly (string | null)[] {
  if (selectLinkLoss(state)) return [`${healthGlyphs.unknown} unknown`];
  const excuse = selectExcuse(state);
  if (excuse) {
    const text = `${excuse.kind === 'muted' ? `${health}, ` : ''}${excuse.count} ${excuse.kind}`;
    return [`${healthGlyphs[health]} ${text}`];
  }
  const apiError = getLoadError(state.kubernetesNodes);
  // This may only be a firewall in front of this computer, so the health stays, but it covers only the nodes.
  if (health === 'healthy' && apiError && apiError.kind !== 'permission') {
    return [`${healthGlyphs.healthy} healthy nodes`, 'Kubernetes not reached'];
  }
  if (health === 'healthy' && listProblemApps(state).length > 0) return [`${healthGlyphs.healthy} nodes healthy`];
  const byHealth = Map.groupBy(selectNodes(state.nodes), ({ address }) => selectNodeVerdict(state, address).health);
  const count = (kind: Health): string =>
    kind !== 'healthy' && byHealth.has(kind)
      ? `${healthGlyphs[kind]} ${byHealth.get(kind)?.length}`
      : healthGlyphs[kind];
  const describe = (kind: Health): string => `${count(kind)} ${kind}`;
  const others = (['unhealthy', 'degraded', 'unknown'] as const).filter(
    (kind) => kind !== health && byHealth.has(kind),
  );
  const awaited = health === 'unknown' && !byHealth.has(health) ? describeUnknownPart(state) : null;
  return [awaited ? `${count(health)} ${awaited}` : describe(health), others.map(describe).join('  ')];
}

/** Plain output has no answer row, so its first line words the applications, etcd and the health. */
export function listHealthTexts(state: ClusterState): readonly string[] {
  const texts = [
    summarizeApps(state)?.text,
    ...etcdTexts(state),
    ...healthTexts(state, selectClusterVerdict(state).health),
  ];
  return texts.flatMap((text) => text || []);
}
