import type { ContainerHistory } from '../../domain/logs/exited.ts';
import { callKubernetes } from '../../state/preflight/call-kubernetes.ts';
import type { Engine } from '../engine.ts';
import { type Transport, withDialer } from '../transport.ts';

const timeoutMs = 10_000;

/** Asks Kubernetes about the containers of a pod, "NAMESPACE/NAME". Empty if it cannot be read. */
export type PodHistoryReader = (pod: string) => Promise<readonly ContainerHistory[]>;

export function createPodHistoryReader({ kubernetes }: Engine, transport: Transport): PodHistoryReader {
  return async (pod) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const { readContainerHistories } = await import('../../kubernetes/apps/container-history.ts');
    return callKubernetes(
      kubernetes,
      (kubeconfig, limits) => readContainerHistories(kubeconfig, withDialer(transport, limits), pod),
      signal,
    ).catch(() => []);
  };
}
