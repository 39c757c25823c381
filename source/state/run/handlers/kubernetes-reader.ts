import type { RunPlan } from '../../../domain/run/types.ts';
import { AppError } from '../../../text/errors.ts';
import { defaultActionTimings } from '../../actions/options.ts';
import type { KubernetesReader } from '../../pod-network/pod-caller.ts';
import { fetchAdminKubeconfig } from '../../preflight/survey.ts';
import type { HandlerOptions } from '../effect-handlers.ts';

const apiTimeoutMs = 20_000;

export function createKubernetesReader({ survey, cluster, client }: HandlerOptions): KubernetesReader {
  return async (read, signal) => {
    const kubeconfig = await fetchAdminKubeconfig(survey, cluster, signal);
    if ('problem' in kubeconfig) return { problem: `no kubeconfig: ${kubeconfig.problem.message}` };
    try {
      return await read(kubeconfig.value, { signal, timeoutMs: Math.max(apiTimeoutMs, client.pace.patienceMs()) });
    } catch (error) {
      if (!signal.aborted) survey.doubtKubeconfig();
      if (error instanceof AppError) return { problem: error.message };
      throw error;
    }
  };
}

/** Reads where the pods run now, without a baseline to compare them with. */
export const readCurrentPods = (options: HandlerOptions, signal: AbortSignal) =>
  createKubernetesReader(options)(
    (kubeconfig, limits) => options.readWorkloads(kubeconfig, {}, new Map(), limits),
    signal,
  );

/** What the code that drains for a short command needs. */
export function withDrainLimits(options: HandlerOptions, { choices }: RunPlan) {
  const command = { ...defaultActionTimings.command, drain: choices.drainTimeout * 1000 };
  const kubernetes = Math.max(apiTimeoutMs, options.client.pace.patienceMs());
  return { ...options, limits: { ...defaultActionTimings, command, kubernetes } };
}
