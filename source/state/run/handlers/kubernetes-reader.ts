import { AppError } from '../../../text/errors.ts';
import type { ApiCallLimits } from '../../call-limits.ts';
import { fetchAdminKubeconfig } from '../../preflight/survey.ts';
import type { HandlerOptions } from '../effect-handlers.ts';

const apiTimeoutMs = 20_000;

/** Calls `read` with a kubeconfig, and returns either its result or the reason it failed. */
export type KubernetesReader = <T extends object>(
  read: (kubeconfig: string, limits: ApiCallLimits) => Promise<T>,
  signal: AbortSignal,
) => Promise<T | { readonly problem: string }>;

/** A run reads every few seconds, so the kubeconfig is cached in memory until a read fails. */
export function createKubernetesReader({ survey, cluster }: HandlerOptions): KubernetesReader {
  let cachedKubeconfig: string | null = null;
  return async (read, signal) => {
    const kubeconfig =
      cachedKubeconfig === null ? await fetchAdminKubeconfig(survey, cluster, signal) : { value: cachedKubeconfig };
    if ('problem' in kubeconfig) return { problem: `no kubeconfig: ${kubeconfig.problem.message}` };
    cachedKubeconfig = kubeconfig.value;
    try {
      return await read(kubeconfig.value, { signal, timeoutMs: apiTimeoutMs });
    } catch (error) {
      cachedKubeconfig = null;
      if (error instanceof AppError) return { problem: error.message };
      throw error;
    }
  };
}
