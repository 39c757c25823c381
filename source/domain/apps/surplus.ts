import { isInService, type KubernetesMachine } from '../cluster/inventory/kubernetes-nodes.ts';
import { listSchedulerReasons } from '../kubernetes/scheduler.ts';
import { isOfKind } from '../kubernetes/workload.ts';
import type { Application, AppPod } from './types.ts';

// Surplus pods can never run in this cluster, and their application serves without them.

/** The scheduler's reasons for a node that has a replica already. */
const keptApartPattern = /anti-affinity rules|topology spread constraints|didn't have free ports/;
/** Its reasons for a node that is not meant for the pod. */
const otherNodePattern = /untolerated taint|Pod's node affinity/;

export const listPendingReasons = ({ warnings }: AppPod): readonly string[] =>
  listSchedulerReasons(warnings.find(({ held }) => held?.state === 'Pending')?.message ?? '');

function isKeptApart(pod: AppPod): boolean {
  const reasons = listPendingReasons(pod).filter((reason) => !otherNodePattern.test(reason));
  return reasons.length > 0 && reasons.every((reason) => keptApartPattern.test(reason));
}

/** While a node is away, its return is the cure. With more pods than are wanted, a rollout is stuck. */
function listSurplusReplicas(app: Application, machines: readonly KubernetesMachine[]): readonly AppPod[] {
  if (app.state !== 'short' || app.pods.length > app.wanted) return [];
  return machines.length > 0 && machines.every(isInService) ? app.pods.filter(isKeptApart) : [];
}

export const isDaemonSetApp = ({ key }: Application): boolean => isOfKind(key, 'DaemonSet');

export function listSurplusPods(app: Application, machines: readonly KubernetesMachine[]): readonly AppPod[] {
  if (!isDaemonSetApp(app)) return listSurplusReplicas(app, machines);
  return app.pods.filter(
    ({ node, problem }) => problem !== null && machines.some(({ name, isVirtual }) => isVirtual && name === node),
  );
}

export function lacksOnlySurplus(app: Application, machines: readonly KubernetesMachine[]): boolean {
  const count = listSurplusPods(app, machines).length;
  return count > 0 && app.state === 'short' && app.ready + count >= Math.max(app.wanted, app.pods.length);
}
