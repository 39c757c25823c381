import { getLastValue } from '../../../domain/loaded.ts';
import { getCurrentStep } from '../../../domain/run/transitions.ts';
import { fetchAdminKubeconfig } from '../../preflight/survey.ts';
import type { EffectHandlers, HandlerOptions } from '../effect-handlers.ts';
import { findKubernetesNodeName } from './cordon.ts';

const timeoutMs = 10_000;

/** Uses the kubeconfig that the node's check has left, so that no failure leads to a call of talosctl. */
export function createAvailabilitySampler(options: HandlerOptions): EffectHandlers['sampleAvailability'] {
  let kept: { readonly at: number; readonly signal: AbortSignal; readonly value: string } | undefined;
  return async (run, workloads, signal) => {
    try {
      if (kept?.at !== run.at || kept.signal !== signal) {
        const kubeconfig = await fetchAdminKubeconfig(options.survey, options.cluster, signal);
        if ('problem' in kubeconfig) return new Map();
        kept = { at: run.at, signal, value: kubeconfig.value };
      }
      const step = getCurrentStep(run);
      const silentNode =
        step?.nodeState.observation?.answers === false ? findKubernetesNodeName(options, step.node) : null;
      const report = getLastValue(options.surveyStore.getState().cluster.kubernetes);
      const podCount = report?.placement?.pods.length ?? Number.POSITIVE_INFINITY;
      return await options.readAvailability(kept.value, { workloads, silentNode, podCount }, { signal, timeoutMs });
    } catch {
      // Only the report needs this, and it shows the gap.
      return new Map();
    }
  };
}
