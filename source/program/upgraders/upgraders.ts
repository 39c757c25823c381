import { createKubernetesReader, type KubernetesAccess } from '../../state/preflight/call-kubernetes.ts';
import { createUpgraderWatch, type UpgraderWatch } from '../../state/upgraders/upgrader-watch.ts';
import type { StateSetup } from '../history.ts';
import { readChangeHistory } from '../history.ts';
import type { Transport } from '../transport.ts';
import { withDialer } from '../transport.ts';

/** The API server may go down with the node that is being upgraded, and the next attempt should follow soon. */
const timeoutMs = 10_000;

export const openUpgraderWatch = (
  kubernetes: KubernetesAccess,
  setup: StateSetup & { readonly transport: Transport },
): UpgraderWatch =>
  createUpgraderWatch({
    cluster: kubernetes.cluster,
    readKubernetes: createKubernetesReader(kubernetes, { timeoutMs }),
    async readUpgraders(kubeconfig, controllers, known, limits) {
      const { readUpgraders } = await import('../../kubernetes/cluster/read-upgraders.ts');
      return readUpgraders(kubeconfig, controllers, known, withDialer(setup.transport, limits));
    },
    readChanges: () => readChangeHistory(setup, kubernetes.cluster.getState()),
  });
