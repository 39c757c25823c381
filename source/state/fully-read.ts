import { getLastValue } from '../domain/base/loaded.ts';
import { needsEtcdMembership } from '../domain/cluster/etcd/activity.ts';
import { factNames, failureThreshold, getNodeRole, type NodeRecord } from '../domain/cluster/nodes/node.ts';
import { usualPatienceMs } from '../domain/cluster/nodes/node-facts.ts';
import type { ClusterState } from './cluster.ts';
import { everything, isFactNeeded, isNodeAwaited, isRespondingControlPlane, type Needs } from './needs.ts';
import { runWithTimeout, waitForState } from './pause.ts';
import type { ClusterStore } from './store.ts';

function isNodeFullyRead(node: NodeRecord, needs: Needs): boolean {
  if (node.contact.failures >= failureThreshold) return true;
  if (node.contact.state !== 'answering') return false;
  if (needsEtcdMembership(node) && !node.etcdMembership) return false;
  const isControlPlane = getNodeRole(node) === 'controlplane';
  return factNames.every((fact) => {
    if (!isFactNeeded(needs, fact)) return true;
    if (fact === 'etcdStatus' && !isControlPlane) return node.facts.machineType.status !== 'loading';
    return node.facts[fact].status !== 'loading';
  });
}

/** Returns true once all that is needed and readable has been read. */
export function isClusterFullyRead(state: ClusterState): boolean {
  const nodes = state.nodes.ids.flatMap((id) => state.nodes.byId[id] ?? []);
  const { needs = everything } = state;
  const canSpare = nodes.some(isRespondingControlPlane);
  const awaited = nodes.filter((node) => isNodeAwaited(needs, node, canSpare));
  if (!awaited.every((node) => isNodeFullyRead(node, needs))) return false;
  const hasRespondingNode = nodes.some((node) => node.contact.state === 'answering');
  if (!hasRespondingNode) return true;
  const hasControlPlane = nodes.some(
    (node) => node.contact.state === 'answering' && getLastValue(node.facts.machineType) === 'controlplane',
  );
  return (
    state.members.status !== 'loading' &&
    (state.clusterName.status !== 'loading' || !needs.lists.includes('clusterName')) &&
    (state.etcdMembers.status !== 'loading' || !needs.lists.includes('etcdMembers') || !hasControlPlane)
  );
}

/** A deadline for many reads that suits a quick cluster grows with the timeouts of a slow one. */
export const stretchDeadline = (store: Pick<ClusterStore, 'getState'> | undefined, ms: number) => (): number =>
  Math.round((ms * (store?.getState().patienceMs ?? usualPatienceMs)) / usualPatienceMs);

export const stretchInterval = (store: Pick<ClusterStore, 'getState'>, ms: number): number =>
  store.getState().allowance.intervalFactor * ms;

/**
 * Waits for a complete snapshot, or until `isEnough` holds. Returns false if `deadlineMs` (counted from now) passes
 * first, in which case the store has partial data.
 */
export async function waitUntilFullyRead(
  store: ClusterStore,
  deadlineMs: number,
  isEnough: (state: ClusterState) => boolean = isClusterFullyRead,
): Promise<boolean> {
  const never = new AbortController().signal;
  return (
    (await runWithTimeout(stretchDeadline(store, deadlineMs), never, (signal) =>
      waitForState(store, isEnough, signal),
    )) !== null
  );
}
