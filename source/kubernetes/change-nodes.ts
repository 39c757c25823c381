import { cordonPatch } from '../domain/kubernetes-nodes.ts';
import { isEvicted } from '../domain/preflight/disruptions.ts';
import type { KubernetesReport } from '../domain/preflight/survey.ts';
import { AppError } from '../text/errors.ts';
import { type Limits, withApi } from './api.ts';
import { nodesList, podsList, readList } from './read-kubernetes.ts';

/**
 * Cordons or uncordons a node, as `kubectl cordon` does.
 *
 * @param kubeconfig - from `talosctl kubeconfig`; it is neither kept nor written anywhere.
 * @param name - the node's name in Kubernetes.
 * @throws AppError if the API server refused it or did not answer; never contains a secret.
 */
export async function cordonNode(kubeconfig: string, name: string, cordoned: boolean, limits: Limits): Promise<void> {
  await withApi(kubeconfig, limits, (api) =>
    api.patch(`/api/v1/nodes/${encodeURIComponent(name)}`, `the node ${name}`, cordonPatch(cordoned)),
  );
}

/**
 * All Node objects. Changes nothing.
 *
 * @param kubeconfig - from `talosctl kubeconfig`; it is neither kept nor written anywhere.
 * @throws AppError with a remedy; never contains a secret.
 */
export function listNodes(kubeconfig: string, limits: Limits): Promise<KubernetesReport['nodes']> {
  return withApi(kubeconfig, limits, (api) => readList(api, nodesList));
}

/** As Kubernetes has them (RFC 1123). Of an empty one, or of dots, the path would be that of all Nodes. */
const nodeNames = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/;

/**
 * Deletes a Node object, as `kubectl delete node` does.
 *
 * @param name - the node's name in Kubernetes.
 * @throws AppError when the API server did not take it, or did not answer: then it may be deleted all the same.
 */
export async function deleteNode(kubeconfig: string, name: string, limits: Limits): Promise<void> {
  if (!nodeNames.test(name)) throw new AppError('other', `${JSON.stringify(name)} is not a valid Node name`);
  await withApi(kubeconfig, limits, (api) => api.remove(`/api/v1/nodes/${name}`, `the node ${name}`));
}

/** A pod that is still on a node that is drained. */
interface LeftPod {
  /** `NAMESPACE/NAME`. */
  readonly pod: string;
  /** Why it may not go now, in the words of the API server; null if it is being stopped. */
  readonly refusal: string | null;
}

/**
 * One round of a drain: evicts every pod on the node that is not being stopped already, as `kubectl drain` does.
 *
 * @param kubeconfig - from `talosctl kubeconfig`; it is neither kept nor written anywhere.
 * @param node - the node's name in Kubernetes.
 * @param before - called with the path of each eviction before it is sent; what it throws prevents that.
 * @param keepsUnmanaged - leaves pods without a controller in place, as the drain of Talos does.
 * @returns the pods that were there; none once the node is drained.
 * @throws AppError if the API server did not answer or does not allow it; never contains a secret.
 */
export function evictPods(
  kubeconfig: string,
  node: string,
  limits: Limits,
  before: (path: string) => void,
  keepsUnmanaged = false,
): Promise<readonly LeftPod[]> {
  const fieldSelector = `spec.nodeName=${node},${podsList.fieldSelector}`;
  return withApi(kubeconfig, limits, async (api) => {
    const pods = await readList(api, { ...podsList, fieldSelector });
    const going = pods.filter((pod) => isEvicted(pod) && !(keepsUnmanaged && pod.controller === null));
    return Promise.all(
      going.map(async ({ namespace, name, isTerminating }): Promise<LeftPod> => {
        const pod = `${namespace}/${name}`;
        if (isTerminating) return { pod, refusal: null };
        const [inNamespace, called] = [namespace, name].map(encodeURIComponent);
        const path = `/api/v1/namespaces/${inNamespace}/pods/${called}/eviction`;
        before(path);
        const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { namespace, name } };
        return { pod, refusal: await api.evict(path, `the pod ${pod}`, eviction) };
      }),
    );
  });
}
