import { isSureToFit, listPlacementLimits } from './fit.ts';
import { getPlacementLookup } from './lookup.ts';
import { listNodeFilters, type NodeFilter, passesFilters } from './node-rules.ts';
import type { Placement, PlacementNode, PlacementPod } from './placement.ts';
import { buildSceneWithVictims, findContenders, listPreemptors } from './preemption.ts';
import { buildDrainScene, type DrainScene, type SceneChanges } from './scene.ts';
import { isKeptByBudget, listInterruptedServices } from './services.ts';
import { createStartFirstRule } from './start-first.ts';
import { findSuccessorDoubt } from './successors.ts';
import { compareByHarm, type DrainForecast, type DrainOutcome, type PodFate } from './types.ts';

interface Verdict {
  readonly fate: PodFate;
  readonly reason: string | null;
}

/** The reason of the filter that rules out the last of the nodes, or null if one passes all. */
function findBlocker(nodes: readonly PlacementNode[], filters: readonly NodeFilter[]): string | null {
  let last = -1;
  for (const node of nodes) {
    const failed = filters.findIndex(({ mayPass }) => !mayPass(node));
    if (failed === -1) return null;
    last = Math.max(last, failed);
  }
  return filters[last]?.reason ?? 'no other node';
}

const unknown = (reason: string): Verdict => ({ fate: 'unknown', reason });

function judgeFittingPod(scene: DrainScene, pod: PlacementPod): Verdict {
  const mayGoDown = [...scene.down].some((name) => {
    const node = scene.lookup.nodesByName.get(name);
    return node && scene.mayLand(pod, node);
  });
  if (mayGoDown) return unknown('tolerates the cordon');
  return pod.doubt === null ? { fate: 'moves', reason: null } : unknown(pod.doubt);
}

function judgePod(scene: DrainScene, pod: PlacementPod, areVictimsKnown: boolean): Verdict {
  if (!pod.hasOwner) return { fate: 'lost', reason: 'no owner' };
  if (areVictimsKnown && !pod.hasOtherScheduler && isSureToFit(scene, pod)) return judgeFittingPod(scene, pod);
  const { lookup, down, drained } = scene;
  const admitting = lookup.getAdmitting(pod);
  const open = lookup.nodes.find((node) => admitting.has(node) && !down.has(node.name) && scene.isOpen(pod, node));
  if (!open) {
    const others = lookup.nodes.filter(({ name }) => name !== drained);
    return { fate: 'stays', reason: findBlocker(others, listNodeFilters(pod)) ?? 'other nodes are unavailable' };
  }
  if (pod.hasOtherScheduler) return unknown('another scheduler');
  if (!areVictimsKnown) return unknown('preemption');
  const limits = listPlacementLimits(scene, pod);
  // If all nodes are full, any open one gives the reason.
  const reason = findBlocker([open, ...scene.findLandings(pod)], limits);
  if (reason !== null) return { fate: 'stays', reason };
  return unknown(pod.affinity.length > 0 ? 'pod affinity' : 'tight fit');
}

function getOutcome({ lookup, unsettled, down }: DrainScene, key: string, fates: readonly PodFate[]): DrainOutcome {
  if (fates.includes('lost')) return 'lost';
  const spare = lookup.podsByWorkload
    .get(key)
    ?.filter((pod) => pod.isReady && !pod.isTerminating && !down.has(pod.node));
  if (spare?.some((pod) => !unsettled.has(pod))) return 'keeps running';
  if (spare?.length) return 'unknown';
  if (fates.includes('moves')) return 'restarts elsewhere';
  return fates.includes('unknown') ? 'unknown' : 'down';
}

const findPullCaveat = (pods: readonly PlacementPod[]) =>
  pods.some(({ hasPullSecret }) => hasPullSecret) && { caveat: 'its image needs a secret, so it is not pulled first' };

function forecastWorkloads(scene: DrainScene, node: string, areVictimsKnown: boolean): DrainForecast {
  const evicted = scene.lookup.listPodsOn(node).filter(({ isDaemon, isTerminating }) => !isDaemon && !isTerminating);
  const byPod = new Map(evicted.map((pod) => [pod, judgePod(scene, pod, areVictimsKnown)]));
  // A new pod that starts first is admitted while all webhooks are still up.
  const fitting = new Set(evicted.filter((pod) => byPod.get(pod)?.fate === 'moves'));
  const decideStart = createStartFirstRule(scene);
  // The second pass finds the pods whose webhook the first has put in doubt.
  for (const pod of [...evicted, ...evicted]) {
    const doubt =
      byPod.get(pod)?.fate === 'moves' &&
      findSuccessorDoubt(scene, pod, (placementPod) => byPod.get(placementPod)?.fate);
    if (doubt) byPod.set(pod, unknown(doubt));
  }
  return [...Map.groupBy(byPod, ([{ workload }]) => workload.key)].map(([key, pods]) => {
    const verdicts = pods.map(([{ name }, verdict]) => ({ name, ...verdict }));
    const outcome = getOutcome(
      scene,
      key,
      verdicts.map(({ fate }) => fate),
    );
    const weight = pods[0]?.[0].weight;
    const telling = verdicts.find(({ fate }) => fate === 'unknown') ?? verdicts.find(({ fate }) => fate !== 'moves');
    const own = pods.map(([pod]) => pod);
    const services = outcome === 'keeps running' && listInterruptedServices(scene, own);
    const isKept = outcome === 'restarts elsewhere' && !telling && isKeptByBudget(scene, own);
    const wouldGoDown = outcome !== 'keeps running' && !isKept;
    const start = own.every((pod) => fitting.has(pod)) ? decideStart(own, wouldGoDown) : {};
    return {
      key,
      outcome,
      ...(services && { services }),
      ...(isKept && { isKeptByBudget: true }),
      ...(wouldGoDown && outcome === 'restarts elsewhere' && !start.startsFirst && findPullCaveat(own)),
      ...start,
      ...(weight && { weight }),
      reason: telling?.reason ?? (outcome === 'unknown' ? 'preemption' : (start.blocker ?? null)),
      pods: verdicts.map(({ name, fate }) => ({ name, fate })),
    };
  });
}

const maxNamedVictims = 10;

/** Adds the victims on other nodes, and gives the bystanders of a preemption their own fates back. */
function refineForPreemption(
  placement: Placement,
  scene: DrainScene,
  changes: Required<Pick<SceneChanges, 'drained' | 'away'>>,
  all: DrainForecast,
): DrainForecast {
  const victims = [...scene.unsettled].filter((pod) => !scene.down.has(pod.node) && !pod.isTerminating);
  const preemptors = victims.length === 0 ? [] : listPreemptors(scene.lookup, changes);
  if (preemptors.length === 0) return all;
  const contenders = findContenders(scene, preemptors);
  const rest = contenders
    ? forecastDrain(
        { ...placement, pods: placement.pods.filter((pod) => !contenders.includes(pod)) },
        changes.drained,
        changes.away,
      )
    : [];
  const isInvolved = (key: string): boolean => (contenders ?? victims).some(({ workload }) => workload.key === key);
  const elsewhere = [...new Set(victims.map(({ workload }) => workload.key))].filter(
    (key) => isInvolved(key) && !all.some((workload) => workload.key === key),
  );
  return [
    ...all.map((workload) =>
      workload.outcome === 'down' || isInvolved(workload.key)
        ? workload
        : (rest.find(({ key }) => key === workload.key) ?? workload),
    ),
    ...elsewhere
      .slice(0, maxNamedVictims)
      .map((key) => ({ key, outcome: 'unknown', reason: 'may be preempted', pods: [] }) as const),
  ];
}

/**
 * Says what a drain does to each workload on a node. A definite fate holds in any order of eviction.
 * @param node - its name in Kubernetes; it may be cordoned already
 * @param away - the nodes that are down at the same time
 */
export function forecastDrain(placement: Placement, node: string, away: readonly string[] = []): DrainForecast {
  const lookup = getPlacementLookup(placement);
  const changes = { drained: node, away };
  const withVictims = buildSceneWithVictims(lookup, changes);
  const all = forecastWorkloads(withVictims ?? buildDrainScene(lookup, changes), node, withVictims !== null);
  return (withVictims ? refineForPreemption(placement, withVictims, changes, all) : all).toSorted(compareByHarm);
}

const forecastsByPlacement = new WeakMap<Placement, Map<string, DrainForecast>>();

/** `forecastDrain`, computed once for each reading of the cluster. */
export function getKeptForecast(placement: Placement, node: string, away: readonly string[] = []): DrainForecast {
  const known = forecastsByPlacement.get(placement) ?? new Map<string, DrainForecast>();
  const key = [node, ...away].join(' ');
  const forecast = known.get(key) ?? forecastDrain(placement, node, away);
  forecastsByPlacement.set(placement, known.set(key, forecast));
  return forecast;
}

/** Whether this unscheduled pod could run on an `away` node if that were back, and is not sure to fit elsewhere. */
export function isWaitingForNode(placement: Placement, podName: string, away: readonly string[]): boolean {
  const lookup = getPlacementLookup(placement);
  const pod = lookup.listPodsOn(null).find(({ name }) => name === podName);
  if (!pod) return false;
  const limits = listPlacementLimits(buildDrainScene(lookup, { back: away }), pod);
  return (
    [...lookup.getAdmitting(pod)].some((node) => away.includes(node.name) && passesFilters(limits, node)) &&
    (pod.doubt !== null || pod.hasOtherScheduler || !isSureToFit(buildDrainScene(lookup, { away }), pod))
  );
}
