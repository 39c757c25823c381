import type { ContainerHistory } from '../../domain/logs/exited.ts';
import type { Engine } from '../engine.ts';
import { type Transport, withDialer } from '../transport.ts';

const timeoutMs = 10_000;

/** Asks Kubernetes about the containers of a pod, "NAMESPACE/NAME". Empty if it cannot be read. */
export type PodHistoryReader = (pod: string) => Promise<readonly ContainerHistory[]>;

export function createPodHistoryReader({ readKubeconfig }: Engine, transport: Transport): PodHistoryReader {
  return async (pod) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const kubeconfig = await readKubeconfig(signal);
    if ('problem' in kubeconfig) return [];
    const { readContainerHistories } = await import('../../kubernetes/apps/container-history.ts');
    return readContainerHistories(kubeconfig.value, withDialer(transport, { signal, timeoutMs }), pod).catch(() => []);
  };
}
