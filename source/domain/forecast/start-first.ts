import { matchesLabelSelector } from '../kubernetes/label-selector.ts';
import { isSureToFit } from './fit.ts';
import { cacheResults } from './lookup.ts';
import type { PlacementPod } from './placement.ts';
import type { DrainScene } from './scene.ts';
import type { DrainForecast, SurgeBlocker, WorkloadForecast } from './types.ts';
import { isStrategyBlocker } from './types.ts';

// A Deployment's new pod starts before the old one is evicted if that spares it an outage, or lets a drain pass its
// disruption budget. Two copies then run for a while, so anything that speaks against that is a blocker.

/** One more ready pod lets a budget allow one eviction, unless it lacks pods already. */
function assessBudgets({ lookup }: DrainScene, pod: PlacementPod): 'free' | 'needs one more' | 'stuck' {
  const [budget, second] = lookup
    .listBudgetsIn(pod.namespace)
    .filter(({ selector }) => matchesLabelSelector(selector, pod.labels));
  if (!budget || (!second && budget.disruptionsAllowed > 0)) return 'free';
  return !second && budget.currentHealthy >= budget.desiredHealthy ? 'needs one more' : 'stuck';
}

/** The new pod is scheduled while every pod of the node is still there. */
function fitsBesideOldPods(scene: DrainScene, pod: PlacementPod): boolean {
  const dependsOnPods = pod.affinity.length + pod.spread.length + scene.lookup.listAvoided(pod).length > 0;
  return !dependsOnPods || isSureToFit(getSceneBeforeEvictions(scene), pod);
}

const scenesBeforeEvictions = new WeakMap<DrainScene, DrainScene>();

function getSceneBeforeEvictions(scene: DrainScene): DrainScene {
  const gone = () => new Set([...scene.gone].filter(({ node }) => node !== scene.drained));
  return scenesBeforeEvictions.getOrInsertComputed(scene, () => ({ ...scene, gone: gone() }));
}

type StartFirstVerdict = Pick<WorkloadForecast, 'startsFirst' | 'blocker' | 'caveat'>;

/**
 * Returns a rule for the workloads of one drain, which share their namespaces' quotas.
 * Its arguments are a workload's pods on the node, which are all sure to fit elsewhere, and whether their eviction takes it down.
 */
export function createStartFirstRule(
  scene: DrainScene,
): (pods: readonly PlacementPod[], wouldGoDown: boolean) => StartFirstVerdict {
  const getQuota = cacheResults((_namespace: string) => ({ taken: 0 }));

  function findBlocker(pods: readonly PlacementPod[], budgets: readonly string[]): SurgeBlocker | null {
    if (budgets.includes('stuck')) return 'its budget allows no eviction';
    if (pods.some(({ webhooks }) => webhooks?.some((servers) => servers?.length === 0))) return 'its webhook is down';
    return pods.every((pod) => fitsBesideOldPods(scene, pod)) ? null : 'cannot be scheduled beside the old pod';
  }

  function takeQuota({ namespace, surge }: PlacementPod): SurgeBlocker | null {
    const quota = getQuota(namespace);
    const taken = quota.taken + (surge?.quotaShare ?? 0);
    if (taken > 1) return 'no quota for one more';
    quota.taken = taken;
    return null;
  }

  return (pods, wouldGoDown) => {
    const [first] = pods;
    if (!first?.surge) return {};
    const budgets = pods.map((pod) => assessBudgets(scene, pod));
    if (!wouldGoDown && !budgets.includes('needs one more')) return {};
    const own = pods.flatMap(({ surge }) => surge?.blocker ?? []);
    // The strategy comes last, so that it is named only if an annotation would help.
    const blocker =
      own.find((blocker) => !isStrategyBlocker(blocker)) ?? findBlocker(pods, budgets) ?? own[0] ?? takeQuota(first);
    if (blocker === null)
      return { startsFirst: true, ...(first.surge.unprobedPorts && { caveat: 'no readiness probe' }) };
    return wouldGoDown ? { blocker } : {};
  };
}

/** A drain does not wait for the new pods of a workload whose failure the user has accepted. */
export const withoutAcceptedStarts = (forecast: DrainForecast, accepted: readonly string[]): DrainForecast =>
  forecast.map((workload) => {
    const { startsFirst, caveat: _, ...rest } = workload;
    return startsFirst && accepted.includes(workload.key) ? rest : workload;
  });
