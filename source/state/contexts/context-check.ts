import type { ContextCheck } from '../../domain/contexts/types.ts';
import type { ClusterState } from '../cluster.ts';
import { selectClusterAnswer } from '../cluster-answer.ts';
import { isHealthKnown } from '../incidents/observe-problems.ts';
import { selectClusterVerdict } from '../problems.ts';
import { selectKubernetesVersions, selectTalosVersions } from '../selectors.ts';

/** "Healthy" needs everything that the live view reads. A problem counts as soon as it is seen. */
function isFullyChecked({ round, kubernetesNodes, storage, apps }: ClusterState): boolean {
  if (round?.endedAt == null || kubernetesNodes.status === 'loading') return false;
  return kubernetesNodes.status !== 'ok' || (storage !== undefined && apps !== undefined);
}

/** What a cluster's own live view would say in its second row. */
export function selectContextCheck(state: ClusterState): ContextCheck {
  const { health } = selectClusterVerdict(state);
  const isRead = isHealthKnown(state) && (state.accessFailure !== null || isFullyChecked(state));
  if (!isRead && (health === 'healthy' || health === 'unknown')) return { kind: 'checking' };
  const { mood, text } = selectClusterAnswer(state);
  return {
    kind: 'checked',
    health,
    summary: text,
    isAlarm: mood === 'failure' || mood === 'warning' || health === 'unknown',
    versions: selectTalosVersions(state.nodes),
    kubernetesVersions: selectKubernetesVersions(state.nodes),
  };
}
