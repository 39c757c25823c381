import type { KubernetesAccess } from '../../source/state/preflight/call-kubernetes.ts';
import { createClusterStore } from '../../source/state/store.ts';
import { clusterOf, homelabNodes } from './cluster.ts';

/** Leads `callKubernetes` to the server of this kubeconfig, with time to spare on a busy computer. */
export const accessTo = (kubeconfig: string): KubernetesAccess => ({
  survey: {
    programVersion: async () => null,
    readKubeconfig: async () => ({ value: kubeconfig }),
    doubtKubeconfig() {},
  },
  cluster: createClusterStore(clusterOf(homelabNodes)),
  client: { pace: { patienceMs: () => 60_000 } } as KubernetesAccess['client'],
});
