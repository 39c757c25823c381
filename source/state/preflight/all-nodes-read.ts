import { isClusterFullyRead, waitUntilFullyRead } from '../fully-read.ts';
import { everything } from '../needs.ts';
import type { ClusterStore } from '../store.ts';
import { selectControlPlanesToTry } from './cluster-sources.ts';
import type { KubernetesNodePoller } from './kubernetes-nodes.ts';

export interface ListedCluster {
  readonly store: ClusterStore;
  readonly kubernetesNodes: Pick<KubernetesNodePoller, 'prepare' | 'read'>;
  /** Resolves if Kubernetes can be read before a control plane is known to respond, and otherwise never. */
  readonly whenKubeconfigRead?: Promise<void>;
}

/**
 * Waits until all that is needed has been read, including nodes that only Kubernetes lists.
 * @returns false if the deadline (in ms from now) came first, in which case the store has partial data
 */
export async function waitForAllNodesRead(
  { store, kubernetesNodes, whenKubeconfigRead }: ListedCluster,
  deadlineMs: number,
): Promise<boolean> {
  const settled = waitUntilFullyRead(store, deadlineMs);
  const { needs = everything } = store.getState();
  if (!needs.lists.includes('kubernetesNodes')) return settled;
  kubernetesNodes.prepare();
  // Kubernetes is read early rather than last, because it may be reached through a machine that is off.
  const kubernetesReady = waitUntilFullyRead(
    store,
    deadlineMs,
    (state) => isClusterFullyRead(state) || (selectControlPlanesToTry(state) ?? []).length > 0,
  );
  const canRead = whenKubeconfigRead ? Promise.race([kubernetesReady, whenKubeconfigRead]) : kubernetesReady;
  const [wasSettled] = await Promise.all([settled, canRead.then(() => kubernetesNodes.read())]);
  return wasSettled && waitUntilFullyRead(store, deadlineMs);
}
