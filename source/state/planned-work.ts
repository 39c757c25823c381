import type { NodeRecord } from '../domain/cluster/nodes/node.ts';
import { findAbsentSoleControlPlane, isOnlyMissingControlPlane } from '../domain/cluster/status/planned-outage.ts';
import type { WorkedNode } from '../domain/upgraders/outside-upgrade.ts';
import type { ClusterState } from './cluster.ts';
import { selectFindings } from './findings.ts';
import { memoize, selectNodes, selectOwnVerdict } from './selectors.ts';

/** The nodes that somebody else works on, or that still start after it. One with a real problem is left out. */
export const selectPlannedWork = memoize(
  (state: ClusterState): readonly (WorkedNode & { readonly node: NodeRecord })[] =>
    (state.outsideUpgrade?.nodes ?? []).flatMap((worked) => {
      const node = state.nodes.byId[worked.address];
      if (!node || selectFindings(state).some((one) => one.node === worked.address)) return [];
      return worked.endedAt === null || selectOwnVerdict(node).health !== 'healthy' ? { ...worked, node } : [];
    }),
);

/** Whether a change of health is only somebody else's upgrade. @param key - a node's address, or "etcd" */
export function isPlannedByOther(state: ClusterState, key: string): boolean {
  if (key === 'etcd') return Boolean(state.outsideUpgrade?.nodes.length) && selectFindings(state).length === 0;
  const isPlanned = (wanted?: string): boolean => selectPlannedWork(state).some(({ address }) => address === wanted);
  const nodes = selectNodes(state.nodes);
  const node = state.nodes.byId[key];
  if (isPlanned(key)) return true;
  return !!node && isPlanned(findAbsentSoleControlPlane(nodes)?.address) && isOnlyMissingControlPlane(node, nodes);
}
