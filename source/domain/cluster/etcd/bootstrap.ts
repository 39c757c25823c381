import { getLastValue } from '../../base/loaded.ts';
import { getNodeRole, type NodeRecord, type NodeRole, type TalosService } from '../nodes/node.ts';

/** This message is meant for a new cluster, but also appears briefly while all nodes of an existing one boot. */
export const awaitingBootstrapMessage =
  'etcd has not started on any control plane: a new cluster waits for its bootstrap';

export const bootstrapHint = 'if the cluster is new, the doctor checks that, and offers the bootstrap';

export const getEtcdService = ({ facts }: NodeRecord): TalosService | undefined =>
  getLastValue(facts.services)?.find(({ id }) => id === 'etcd');

/** Returns false if the services have not been read or do not include etcd. */
export const isEtcdNotRunning = (node: NodeRecord): boolean => (getEtcdService(node)?.state ?? 'Running') !== 'Running';

/** Talos starts a service in the state Failed again only at the next boot. An old reading proves nothing. */
export const hasEtcdFailed = (node: NodeRecord): boolean =>
  node.facts.services.status === 'ok' && getEtcdService(node)?.state === 'Failed';

/** An etcd without data fails after trying to join for 30 minutes (`EtcdJoinTimeout`). It can still be bootstrapped. */
export const hasGivenUpJoining = ({ state, message }: TalosService): boolean =>
  state === 'Failed' && message.includes('failed to build initial etcd cluster');

/** Returns true if etcd seems to be waiting for a bootstrap or to join. It may also still be pulling its image. */
export function isEtcdWaitingToJoin(node: NodeRecord): boolean {
  const service = getEtcdService(node);
  return service !== undefined && (service.state === 'Preparing' || hasGivenUpJoining(service));
}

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
