import { getCurrentApps } from '../../../domain/apps/summary.ts';
import type { Availability } from '../../../domain/run/report-downtime.ts';
import { getCurrentStep } from '../../../domain/run/transitions.ts';
import type { EffectHandlers, HandlerOptions } from '../effect-handlers.ts';
import { findKubernetesNodeName } from './cordon.ts';

export function createAvailabilitySampler(options: HandlerOptions): EffectHandlers['sampleAvailability'] {
  return (run, workloads) => {
    const apps = getCurrentApps(options.cluster.getState());
    if (!apps) return new Map();
    const step = getCurrentStep(run);
    // The run notices before the live view that its node is away.
    const silent = step?.nodeState.observation?.answers === false && findKubernetesNodeName(options, step.node);
    function getStatus(key: string): Availability {
      const app = apps?.get(key);
      // What was removed or scaled to 0 is no outage. An operator may also have deleted its only pod.
      if (!app) return run.workloadOwners?.[key] ? 'unknown' : 'up';
      return app.wanted === 0 || app.pods.some(({ problem, node }) => problem === null && node !== silent)
        ? 'up'
        : 'down';
    }
    const others = [...apps.keys()].filter((key) => run.workloadBaseline?.[key] && getStatus(key) === 'down');
    return new Map([...workloads, ...others].map((key) => [key, getStatus(key)]));
  };
}
