import type { PastChange } from '../domain/cluster/history/history.ts';
import { listPendingBoots, type PendingBoot } from '../domain/cluster/history/pending-boots.ts';
import { isTakenDownByOther } from '../domain/upgraders/outside-upgrade.ts';
import type { ClusterState } from './cluster.ts';
import { memoize, memoizeStable, selectNodes } from './selectors.ts';

/** Most lines of the audit log are evictions, and the state changes with every response. */
const selectBootChanges = memoize((changes: readonly PastChange[]) =>
  changes.some(({ kind }) => kind === 'upgrade')
    ? changes.filter(({ kind, restarts }) => restarts || kind === 'upgrade')
    : [],
);

/** Leaves out the nodes that somebody else is upgrading or rebooting. */
export const selectPendingBoots = memoizeStable((state: ClusterState): readonly PendingBoot[] => {
  const changes = state.pastChanges ? selectBootChanges(state.pastChanges) : [];
  if (changes.length === 0) return [];
  const nodes = selectNodes(state.nodes).filter((node) => !isTakenDownByOther(node, state.outsideUpgrade));
  return listPendingBoots(nodes, changes, state.clock);
});
