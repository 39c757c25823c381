import { createKubernetesReader, type KubernetesAccess } from '../../state/preflight/call-kubernetes.ts';
import { createUpgraderWatch, type UpgraderWatch } from '../../state/upgraders/upgrader-watch.ts';
import type { StateSetup } from '../history.ts';
import { readChangeHistory } from '../history.ts';
import type { KubernetesCalls } from '../kubernetes-calls.ts';

/** The API server may go down with the node that is being upgraded, and the next attempt should follow soon. */
const timeoutMs = 10_000;

export const openUpgraderWatch = (
  kubernetes: KubernetesAccess,
  { readUpgraders }: KubernetesCalls,
  setup: StateSetup,
): UpgraderWatch =>
  createUpgraderWatch({
    cluster: kubernetes.cluster,
    readKubernetes: createKubernetesReader(kubernetes, { timeoutMs }),
    readUpgraders,
    readChanges: () => readChangeHistory(setup, kubernetes.cluster.getState()),
  });
