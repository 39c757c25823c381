import { getCurrentApps } from '../../domain/apps/summary.ts';
import type { AppPod } from '../../domain/apps/types.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { listDecisiveDifferences } from '../../domain/comparison/findings.ts';
import { findCrashedPod } from '../../domain/run/stop/root-cause.ts';
import { listBlamedNodes, listStoppingDifferences } from '../../domain/run/undo/move-back.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import type { Screen } from '../core/screen.ts';

export function findPodWithCrashLog(screen: Screen, { state, startedAt }: RunProgress): AppPod | undefined {
  const cluster = screen.cluster();
  const isWorking = state.phase === 'working';
  const suspects = isWorking ? state.plan.nodes.slice(state.at, state.at + 1) : listBlamedNodes(state);
  const blamed = suspects.map(({ address, name }) => {
    const node = cluster.nodes.byId[address];
    return (node && getKubernetesName(node)) ?? name;
  });
  const differences = isWorking ? listDecisiveDifferences(state.comparison) : listStoppingDifferences(state);
  return findCrashedPod(differences, blamed, getCurrentApps(cluster), startedAt);
}
