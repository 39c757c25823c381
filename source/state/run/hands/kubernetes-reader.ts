import { AppError } from '../../../text/errors.ts';
import type { ApiLimits } from '../../actions/options.ts';
import { kubeconfigNow } from '../../preflight/survey.ts';
import type { HandlerOptions } from '../hands.ts';

const apiMs = 20_000;

/** Calls `read` with a kubeconfig, and returns either its result or the reason it failed. */
export type KubernetesReader = <T extends object>(
  read: (kubeconfig: string, limits: ApiLimits) => Promise<T>,
  signal: AbortSignal,
) => Promise<T | { readonly problem: string }>;

/** A run reads every few seconds, so the kubeconfig is cached in memory until a read fails. */
export function createKubernetesReader({ survey, cluster }: HandlerOptions): KubernetesReader {
  let kept: string | null = null;
  return async (read, signal) => {
    const kubeconfig = kept === null ? await kubeconfigNow(survey, cluster, signal) : { value: kept };
    if ('problem' in kubeconfig) return { problem: `no kubeconfig: ${kubeconfig.problem.message}` };
    kept = kubeconfig.value;
    try {
      return await read(kubeconfig.value, { signal, timeoutMs: apiMs });
    } catch (error) {
      kept = null;
      if (error instanceof AppError) return { problem: error.message };
      throw error;
    }
  };
}
