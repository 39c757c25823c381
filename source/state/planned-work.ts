import type { NodeRecord } from '../domain/cluster/nodes/node.ts';
import type { WorkedNode } from '../domain/upgraders/outside-upgrade.ts';
import type { ClusterState } from './cluster.ts';
import { selectFindings } from './findings.ts';
import { memoize, selectOwnVerdict } from './selectors.ts';

/** The nodes that somebody else works on, or that still start after it. One with a real problem is left out. */
export const selectPlannedWork = memoize(
  (state: ClusterState): readonly (WorkedNode & { readonly node: NodeRecord })[] =>
    (state.outsideUpgrade?.nodes ?? []).flatMap((worked) => {
      const node = state.nodes.byId[worked.address];
      if (!node || selectFindings(state).some((finding) => finding.node === worked.address)) return [];
      return worked.endedAt === null || selectOwnVerdict(node).health !== 'healthy' ? { ...worked, node } : [];
    }),
);
