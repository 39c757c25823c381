import type { ContainerHistory } from '../../domain/logs/exited.ts';
import { callKubernetes } from '../../state/preflight/call-kubernetes.ts';
import type { Engine } from '../engine.ts';

const timeoutMs = 10_000;

/** Asks Kubernetes about the containers of a pod, "NAMESPACE/NAME". Empty if it cannot be read. */
export type PodHistoryReader = (pod: string) => Promise<readonly ContainerHistory[]>;

export function createPodHistoryReader({ kubernetes, kubernetesCalls }: Engine): PodHistoryReader {
  const { readContainerHistories } = kubernetesCalls;
  return (pod) =>
    callKubernetes(
      kubernetes,
      (kubeconfig, limits) => readContainerHistories(kubeconfig, limits, pod),
      AbortSignal.timeout(timeoutMs),
    ).catch(() => []);
}
