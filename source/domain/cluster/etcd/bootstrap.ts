import { getLastValue } from '../../base/loaded.ts';
import { getNodeRole, type NodeRecord, type NodeRole } from '../nodes/node.ts';
import { isEtcdWaitingToJoin } from './activity.ts';

/** This message is meant for a new cluster, but also appears briefly while all nodes of an existing one boot. */
export const awaitingBootstrapMessage =
  'etcd has not started on any control plane: a new cluster waits for its bootstrap';

export const bootstrapHint = 'if the cluster is new, the doctor checks that, and offers the bootstrap';

/** Returns true if etcd has not run on the node since this program started watching. */
export function hasNoEtcdYet(node: NodeRecord): boolean {
  return (
    node.contact.state === 'answering' && isEtcdWaitingToJoin(node) && getLastValue(node.facts.etcdStatus) === null
  );
}

/**
 * Returns true if all control planes respond and none of them has started etcd.
 * @param discovered - a control plane that `--nodes` leaves out may run etcd, and a bootstrap would make a second cluster
 */
export function isAwaitingBootstrap(
  nodes: readonly NodeRecord[],
  discovered: readonly { readonly role: NodeRole | null }[],
): boolean {
  const controlPlanes = nodes.filter((node) => getNodeRole(node) === 'controlplane');
  const isOneLeftOut = discovered.filter(({ role }) => role === 'controlplane').length > controlPlanes.length;
  return controlPlanes.length > 0 && !isOneLeftOut && controlPlanes.every(hasNoEtcdYet);
}
