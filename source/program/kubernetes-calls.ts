import type { ActionDependencies } from '../state/actions/options.ts';
import type { HandlerOptions } from '../state/run/effect-handlers.ts';
import { type Transport, withDialer } from './transport.ts';

export type KubernetesCalls = Pick<ActionDependencies, 'listNodes' | 'deleteNode' | 'readKubernetes' | 'moves'> &
  Pick<
    HandlerOptions,
    | 'setCordon'
    | 'evictPods'
    | 'listDetaching'
    | 'listNamespaces'
    | 'readStorage'
    | 'readWorkloads'
    | 'requestReadyz'
    | 'readCordons'
    | 'reachPods'
  >;

// These modules are imported lazily, because TLS and HTTP are not needed before the first call.
const importChanges = () => import('../kubernetes/drain/change-nodes.ts');
const importReader = () => import('../kubernetes/cluster/read-kubernetes.ts');
const importVolumes = () => import('../kubernetes/drain/attached-volumes.ts');
const importWorkloads = () => import('../kubernetes/apps/workloads.ts');
const importMoves = () => import('../kubernetes/drain/move-pods.ts');
const importLease = () => import('../kubernetes/cluster/lease.ts');
const importReadyz = () => import('../kubernetes/probes/readyz.ts');

/**
 * Returns the calls to the Kubernetes API, which go through the jump host if there is one.
 * @param startsPodsFirst - `upgrade.startPodsFirst`, which a forecast depends on
 */
export function createKubernetesCalls(transport: Transport, startsPodsFirst = false): KubernetesCalls {
  const dialed = <L extends object>(limits: L) => withDialer(transport, limits);
  return {
    listNodes: async (kubeconfig, limits) => (await importChanges()).listNodes(kubeconfig, dialed(limits)),
    deleteNode: async (kubeconfig, name, limits) =>
      (await importChanges()).deleteNode(kubeconfig, name, dialed(limits)),
    setCordon: async (kubeconfig, name, isCordoned, limits) =>
      (await importChanges()).cordonNode(kubeconfig, name, isCordoned, dialed(limits)),
    evictPods: async (kubeconfig, name, limits, ...rest) =>
      (await importChanges()).evictPods(kubeconfig, name, dialed(limits), ...rest),
    readKubernetes: async (kubeconfig, limits) =>
      (await import('../kubernetes/forecast/read-report.ts')).readKubernetesReport(kubeconfig, dialed(limits), {
        startsPodsFirst,
      }),
    moves: {
      isEnabled: startsPodsFirst,
      read: async (kubeconfig, namespaces, limits) =>
        (await importMoves()).readMoves(kubeconfig, namespaces, dialed(limits)),
      release: async (kubeconfig, pod, limits) => (await importMoves()).releasePod(kubeconfig, pod, dialed(limits)),
      restore: async (kubeconfig, pod, limits) => (await importMoves()).restorePod(kubeconfig, pod, dialed(limits)),
      setTaints: async (kubeconfig, nodes, isWanted, limits) =>
        (await importMoves()).setUpcomingDrainTaints(kubeconfig, nodes, isWanted, dialed(limits)),
    },
    readStorage: async (kubeconfig, limits) => (await importReader()).readStorageSystems(kubeconfig, dialed(limits)),
    listDetaching: async (kubeconfig, name, limits) =>
      (await importVolumes()).listDetachingVolumes(kubeconfig, name, dialed(limits)),
    listNamespaces: async (kubeconfig, limits) =>
      (await import('../kubernetes/apps/namespaces.ts')).listActiveNamespaces(kubeconfig, dialed(limits)),
    readWorkloads: async (kubeconfig, baseline, daemonNodes, limits, ...rest) =>
      (await importWorkloads()).readWorkloads(kubeconfig, baseline, daemonNodes, dialed(limits), ...rest),
    reachPods: async (kubeconfig, pods, limits) =>
      (await import('../kubernetes/probes/reach-pods.ts')).reachPods(kubeconfig, pods, dialed(limits)),
    readCordons: async (kubeconfig, nodes, limits) =>
      (await importLease()).readCordons(kubeconfig, nodes, dialed(limits)),

    requestReadyz: async (kubeconfig, server, limits) =>
      (await importReadyz()).checkReadyz(kubeconfig, server, dialed(limits)),
  };
}
