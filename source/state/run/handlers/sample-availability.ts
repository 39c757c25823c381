import { getCurrentApps } from '../../../domain/apps/summary.ts';
import type { Application } from '../../../domain/apps/types.ts';
import { secondMs } from '../../../domain/duration.ts';
import { type Availability, isServiceKey, toServiceKey } from '../../../domain/run/report-downtime.ts';
import { getCurrentStep } from '../../../domain/run/transitions.ts';
import type { EffectHandlers, HandlerOptions } from '../effect-handlers.ts';
import { findKubernetesNodeName } from './cordon.ts';

/** A pod becomes a ready endpoint a moment after it is ready. */
const endpointLagMs = 5 * secondMs;

/** Without a ready pod, its empty Services say no more than its own outage. */
const hasSettledPod = ({ pods }: Application, now: number): boolean =>
  pods.some(({ problem, changedAt }) => problem === null && now - (changedAt ?? 0) >= endpointLagMs);

export function createAvailabilitySampler(options: HandlerOptions): EffectHandlers['sampleAvailability'] {
  return (run, workloads) => {
    const apps = getCurrentApps(options.cluster.getState());
    if (!apps) return new Map();
    const step = getCurrentStep(run);
    // The run notices before the live view that its node is away.
    const silent = step?.nodeState.observation?.answers === false && findKubernetesNodeName(options, step.node);
    const unserved = [...apps.values()].filter(({ emptyServices }) => emptyServices.length > 0);
    const emptyKeys = new Set(unserved.flatMap(({ emptyServices }) => emptyServices.map(toServiceKey)));
    function getStatus(key: string): Availability {
      const app = apps?.get(key);
      // What was removed or scaled to 0 is no outage. An operator may also have deleted its only pod.
      if (!app) return run.workloadOwners?.[key] ? 'unknown' : 'up';
      return app.wanted === 0 || app.pods.some(({ problem, node }) => problem === null && node !== silent)
        ? 'up'
        : 'down';
    }
    const others = [...apps.keys()].filter((key) => run.workloadBaseline?.[key] && getStatus(key) === 'down');
    const services = unserved
      .filter((app) => run.workloadBaseline?.[app.key] && hasSettledPod(app, options.now()))
      .filter(({ key }) => getStatus(key) === 'up')
      .flatMap(({ emptyServices }) => emptyServices.map(toServiceKey));
    const getServiceStatus = (key: string): Availability => (emptyKeys.has(key) ? 'down' : 'up');
    const keys = [...workloads, ...others, ...services];
    return new Map(keys.map((key) => [key, isServiceKey(key) ? getServiceStatus(key) : getStatus(key)]));
  };
}
