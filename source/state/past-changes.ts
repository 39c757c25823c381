import { isDeepStrictEqual } from 'node:util';
import { getLastList } from '../domain/base/loaded.ts';
import type { PastChange } from '../domain/cluster/history/history.ts';
import { getBootMarker, isUnresponsive } from '../domain/cluster/nodes/node.ts';
import type { ClusterState } from './cluster.ts';
import type { ClusterStore } from './store.ts';

const listNotes = (machines: ClusterState['kubernetesNodes']) =>
  getLastList(machines).flatMap(({ notes, bootId }) => (notes ? [{ notes, bootId }] : []));

/**
 * Reads the audit log again whenever a machine goes down, comes back or boots, or a Node gets a note. An older copy would lack the command
 * that caused this, and the user's own act would look like a failure. Returns a function that stops it.
 */
export function followPastChanges(
  cluster: ClusterStore,
  read: () => readonly PastChange[],
  publish: (changes: readonly PastChange[]) => void,
): () => void {
  return cluster.subscribe(({ nodes, kubernetesNodes }, before) => {
    const hasNewNotes =
      kubernetesNodes !== before.kubernetesNodes &&
      !isDeepStrictEqual(listNotes(kubernetesNodes), listNotes(before.kubernetesNodes));
    if (hasNewNotes) return publish(read());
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
