import { isDeepStrictEqual } from 'node:util';
import type { StoreApi } from 'zustand/vanilla';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import {
  getVersionsByNode,
  listNodesWithOtherVersions,
  type VersionsByNode,
} from '../../domain/drift/running-versions.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';

/** Remembers the versions that the nodes ran when they were compared. */
export function createVersionTracker(cluster: ClusterStore, store: StoreApi<DriftState>) {
  const getVersions = (): VersionsByNode => getVersionsByNode(selectNodes(cluster.getState().nodes));
  /** This is null while a comparison is in progress. */
  let compared: VersionsByNode | null = null;
  /** A comparison has started or is due for these versions. */
  let noticed: VersionsByNode = {};

  return {
    async track(compare: () => Promise<void>): Promise<void> {
      const versions = getVersions();
      noticed = versions;
      compared = null;
      await compare();
      compared = versions;
      // If a version has changed meanwhile, the result that was just stored must be dropped too.
      noticed = versions;
    },
    getCompared: (): VersionsByNode | null => (isDeepStrictEqual(compared, getVersions()) ? compared : null),
    /** Drops the comparisons of nodes that now run other versions. Returns true if there is such a node. */
    dropOutdated(): boolean {
      const now = getVersions();
      const changed = listNodesWithOtherVersions(noticed, now);
      if (changed.length === 0) return false;
      noticed = {
        ...noticed,
        ...Object.fromEntries(Object.entries(now).filter(([nodeAddress]) => changed.includes(nodeAddress))),
      };
      const { nodes } = store.getState();
      const dropped = changed
        .filter((nodeAddress) => nodes[nodeAddress]?.kind === 'compared')
        .map((nodeAddress) => [nodeAddress, { kind: 'reading' }]);
      if (dropped.length > 0) store.setState({ nodes: { ...nodes, ...Object.fromEntries(dropped) } });
      return true;
    },
  };
}
