import type { PastChange } from '../domain/cluster/history/history.ts';
import {
  findBootAfterInstallation,
  listPendingBoots,
  type PendingBoot,
} from '../domain/cluster/history/pending-boots.ts';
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
  const installation = state.unfinishedRun?.kind === 'abandoned' ? state.unfinishedRun.installation : null;
  if (changes.length === 0 && !installation) return [];
  const nodes = selectNodes(state.nodes).filter((node) => !isTakenDownByOther(node, state.outsideUpgrade));
  const audited = listPendingBoots(nodes, changes, state.clock);
  const ofRun = installation && findBootAfterInstallation(nodes, installation);
  return ofRun ? [ofRun, ...audited.filter(({ address }) => address !== ofRun.address)] : audited;
});
