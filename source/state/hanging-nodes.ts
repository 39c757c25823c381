import { failureThreshold } from '../domain/cluster/nodes/node.ts';
import { hasContactTimedOut } from '../domain/cluster/nodes/node-facts.ts';
import type { ClusterState } from './cluster.ts';
import { selectNodes } from './selectors.ts';
import { applyContactStatuses } from './updates.ts';

/** A hanging machine counts as unresponsive long before its requests time out. */
export function markHangingAsFailed(cluster: ClusterState, now: number, patienceMs = cluster.patienceMs): ClusterState {
  const hanging = selectNodes(cluster.nodes).filter((node) => hasContactTimedOut(node, now, patienceMs));
  const contacts = hanging.map(({ address, contact }) => {
    const failures = Math.max(failureThreshold, contact.failures);
    return [
      address,
      {
        ...contact,
        state: 'failing',
        failures,
        ...(contact.state === 'waiting' && { isPending: true as const }),
      },
    ] as const;
  });
  return contacts.length === 0 ? cluster : applyContactStatuses(cluster, new Map(contacts));
}
