import type { PastChange } from '../domain/cluster/history/history.ts';
import { getBootMarker, isUnresponsive } from '../domain/cluster/nodes/node.ts';
import type { ClusterStore } from './store.ts';

/**
 * Reads the audit log again whenever a machine goes down, comes back or boots. An older copy would lack the command
 * that caused this, and the user's own act would look like a failure. Returns a function that stops it.
 */
export function followPastChanges(
  cluster: ClusterStore,
  read: () => readonly PastChange[],
  publish: (changes: readonly PastChange[]) => void,
): () => void {
  return cluster.subscribe(({ nodes }, before) => {
    if (nodes === before.nodes) return;
    const hasMoved = nodes.ids.some((address) => {
      const [old, node] = [before.nodes, nodes].map(({ byId }) => byId[address]);
      if (!old || !node || old === node) return false;
      const isRebooted = getBootMarker(old) !== null && getBootMarker(old) !== getBootMarker(node);
      return isRebooted || isUnresponsive(old) !== isUnresponsive(node);
    });
    if (hasMoved) publish(read());
  });
}
