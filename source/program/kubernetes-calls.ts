import type { Settings } from '../config/settings.ts';
import type { KubernetesClient } from '../kubernetes/client/api.ts';
import type { ReleaseRehearsal } from '../kubernetes/drain/rehearse-releases.ts';
import type { ActionDependencies } from '../state/actions/options.ts';
import type { ApiCallLimits } from '../state/call-limits.ts';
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
const importProbes = () => import('../kubernetes/probes/reach-pods.ts');
const importLease = () => import('../kubernetes/cluster/lease.ts');
const importReadyz = () => import('../kubernetes/probes/readyz.ts');

type CallSettings = Pick<Settings, 'readOnly'> & {
  readonly upgrade: Pick<Settings['upgrade'], 'startPodsFirst' | 'testPodNetwork'>;
};

/** Returns the calls to the Kubernetes API, which go through the jump host if there is one. A drain needs the settings. */
export function createKubernetesCalls(transport: Transport, settings?: CallSettings): KubernetesCalls {
  const { startPodsFirst: startsPodsFirst = false, testPodNetwork = false } = settings?.upgrade ?? {};
  const dialed = <L extends object>(limits: L) => withDialer(transport, limits);
  let rehearsal: ReleaseRehearsal | undefined;

  async function move<T>(
    kubeconfig: string,
    limits: ApiCallLimits,
    work: (moves: Awaited<ReturnType<typeof importMoves>>, api: KubernetesClient) => Promise<T>,
  ): Promise<T> {
    const [moves, { withKubernetesClient }] = await Promise.all([importMoves(), import('../kubernetes/client/api.ts')]);
    return withKubernetesClient(kubeconfig, dialed(limits), (api) => work(moves, api));
  }

  return {
    listNodes: async (kubeconfig, limits) => (await importChanges()).listNodes(kubeconfig, dialed(limits)),
    deleteNode: async (kubeconfig, name, limits) =>
      (await importChanges()).deleteNode(kubeconfig, name, dialed(limits)),
    setCordon: async (kubeconfig, name, isCordoned, limits) =>
      (await importChanges()).cordonNode(kubeconfig, name, isCordoned, dialed(limits)),
    evictPods: async (kubeconfig, name, limits, ...rest) =>
      (await importChanges()).evictPods(kubeconfig, name, dialed(limits), ...rest),
    async readKubernetes(kubeconfig, limits) {
      const { readKubernetesReport } = await import('../kubernetes/forecast/read-report.ts');
      const rehearsals = await import('../kubernetes/drain/rehearse-releases.ts');
      // A read-only session sends nothing but GET, not even a dry run.
      if (!settings?.readOnly) rehearsal ??= new rehearsals.ReleaseRehearsal();
      return readKubernetesReport(kubeconfig, dialed(limits), { startsPodsFirst, ...(rehearsal && { rehearsal }) });
    },
    moves: {
      isEnabled: startsPodsFirst,
      read: (kubeconfig, query, limits) =>
        move(kubeconfig, limits, async (_, api) =>
          (await import('../kubernetes/drain/read-moves.ts')).readMoves(api, query),
        ),
      release: (kubeconfig, pod, limits) => move(kubeconfig, limits, (moves, api) => moves.releasePod(api, pod)),
      restore: (kubeconfig, pod, limits) => move(kubeconfig, limits, (moves, api) => moves.restorePod(api, pod)),
      listReleased: (kubeconfig, node, limits) =>
        move(kubeconfig, limits, (moves, api) => moves.readReleasedPods(api, node)),
      deletePod: (kubeconfig, pod, uid, limits) =>
        move(kubeconfig, limits, (moves, api) => moves.deletePod(api, pod, uid)),
      setTaints: (kubeconfig, nodes, isWanted, limits) =>
        move(kubeconfig, limits, (moves, api) => moves.setUpcomingDrainTaints(api, nodes, isWanted)),
      ...(testPodNetwork && {
        callPorts: async (kubeconfig, ports, limits) =>
          (await importProbes()).callPodPorts(kubeconfig, ports, dialed(limits)),
      }),
    },
    readStorage: async (kubeconfig, limits) => (await importReader()).readStorageSystems(kubeconfig, dialed(limits)),
    listDetaching: async (kubeconfig, name, limits) =>
      (await importVolumes()).listDetachingVolumes(kubeconfig, name, dialed(limits)),
    listNamespaces: async (kubeconfig, limits) =>
      (await import('../kubernetes/apps/namespaces.ts')).listActiveNamespaces(kubeconfig, dialed(limits)),
    readWorkloads: async (kubeconfig, baseline, daemonNodes, limits, ...rest) =>
      (await importWorkloads()).readWorkloads(kubeconfig, baseline, daemonNodes, dialed(limits), ...rest),
    reachPods: async (kubeconfig, pods, limits) => (await importProbes()).reachPods(kubeconfig, pods, dialed(limits)),
    readCordons: async (kubeconfig, nodes, limits) =>
      (await importLease()).readCordons(kubeconfig, nodes, dialed(limits)),

    requestReadyz: async (kubeconfig, server, limits) =>
      (await importReadyz()).checkReadyz(kubeconfig, server, dialed(limits)),
  };
}
