import {
  listAffinityLimits,
  listAntiAffinityLimits,
  listDomainNodes,
  listPortLimits,
  listRoomLimits,
  type PlacementLimit,
} from './limits.ts';
import { cacheResults } from './lookup.ts';
import { passesFilters } from './node-rules.ts';
import type { PlacementNode, PlacementPod } from './placement.ts';
import type { DrainScene } from './scene.ts';
import { listSpreadLimits } from './spread.ts';

const limitsByScene = new WeakMap<DrainScene, (pod: PlacementPod) => readonly PlacementLimit[]>();
const rules = [listAntiAffinityLimits, listPortLimits, listRoomLimits, listAffinityLimits, listSpreadLimits];

export function listPlacementLimits(scene: DrainScene, pod: PlacementPod): readonly PlacementLimit[] {
  const list = limitsByScene.getOrInsertComputed(scene, () =>
    cacheResults((placementPod: PlacementPod) => rules.flatMap((rule) => rule(scene, placementPod))),
  );
  return list(pod);
}

const mayArrive = (scene: DrainScene, rival: PlacementPod, node: PlacementNode): boolean =>
  scene.mayLand(rival, node) && (rival.hasOtherScheduler || passesFilters(listPlacementLimits(scene, rival), node));

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
const sortDescending = (values: readonly number[]): readonly number[] => values.toSorted((a, b) => b - a);

/** How many of the first values fit into the budget. */
function countWithin(values: readonly number[], budget: number): number {
  let total = 0;
  return values.filter((value) => {
    total += value;
    return total <= budget;
  }).length;
}

/** Finds the domains that rivals could close by this limit, and at most how many nodes they close at once. */
function assessThreat(
  scene: DrainScene,
  rivals: readonly PlacementPod[],
  { topologyKey, getSlack, getWeight }: PlacementLimit,
  free: readonly PlacementNode[],
) {
  const weighty = rivals.filter((rival) => getWeight(rival) > 0);
  const load = sum(weighty.map(getWeight));
  const groups = Map.groupBy(free, (node) => listDomainNodes(scene, node, topologyKey)[0]);
  const domains = [...groups].flatMap(([first, nodes]) => {
    if (!first || getSlack(first) >= load) return [];
    const all = listDomainNodes(scene, first, topologyKey);
    const near = weighty.filter((rival) => all.some((node) => mayArrive(scene, rival, node)));
    const slack = getSlack(first);
    const needed = countWithin(sortDescending(near.map(getWeight)), slack) + 1;
    return needed > near.length ? [] : [{ nodes, near, slack, needed, isOneNode: all.length === 1 }];
  });
  const involved = [...new Set(domains.flatMap(({ near }) => near))];
  const maxDomains = Math.min(
    countWithin(sortDescending(domains.map(({ needed }) => needed)).toReversed(), involved.length),
    countWithin(sortDescending(domains.map(({ slack }) => slack + 1)).toReversed(), sum(involved.map(getWeight))),
  );
  return {
    domains,
    maxClosed: sum(sortDescending(domains.map(({ nodes }) => nodes.length)).slice(0, maxDomains)),
  };
}

/** Whether the rivals are too few or too small to close all these nodes, given where each of them can go. */
function outlastsRivals(
  scene: DrainScene,
  rivals: readonly PlacementPod[],
  limits: readonly PlacementLimit[],
  free: readonly PlacementNode[],
): boolean {
  const threats = limits.map((limit) => assessThreat(scene, rivals, limit, free));
  const domains = threats.flatMap((threat) => threat.domains);
  const costs = new Map(free.map((node) => [node, Infinity]));
  for (const { nodes, needed, isOneNode } of domains)
    for (const node of nodes) costs.set(node, Math.min(costs.get(node) ?? 0, isOneNode ? needed : 0));
  return (
    sum([...costs.values()]) > new Set(domains.flatMap(({ near }) => near)).size ||
    sum(threats.map(({ maxClosed }) => maxClosed)) < free.length
  );
}

/** In a large cluster, this many nodes are usually proof enough. */
const sampleSize = 64;

/** Whether one of the nodes stays open to the pod wherever its rivals land. */
function hasSureNode(
  scene: DrainScene,
  pod: PlacementPod,
  limits: readonly PlacementLimit[],
  landings: Iterable<PlacementNode>,
): boolean {
  const rivals = scene.rivals.filter((rival) => rival !== pod);
  // The cost of a node is how many rivals must land on it to close it. This quick count lets them all go anywhere.
  const costs = limits.map(({ topologyKey, getSlack, getWeight }) => {
    const weights = rivals.map(getWeight);
    const load = sum(weights);
    const max = Math.max(...weights);
    return (node: PlacementNode): number => {
      const slack = getSlack(node);
      if (slack >= load) return Infinity;
      return listDomainNodes(scene, node, topologyKey).length > 1 ? 0 : Math.floor(slack / max) + 1;
    };
  });
  const free: PlacementNode[] = [];
  let total = 0;
  for (const node of landings) {
    if (limits.some(({ getSlack }) => getSlack(node) < 0)) continue;
    free.push(node);
    total += Math.min(...costs.map((getCost) => getCost(node)));
    if (total > rivals.length || (free.length === sampleSize && outlastsRivals(scene, rivals, limits, free)))
      return true;
  }
  return outlastsRivals(scene, rivals, limits, free);
}

/** Whether a node that stays up takes the pod in every order of events, without preemption. */
export function isSureToFit(scene: DrainScene, pod: PlacementPod): boolean {
  if (scene.findLandings(pod).next().done) return false;
  const isLanding = (node: PlacementNode): boolean => !scene.down.has(node.name) && scene.mayLand(pod, node);
  const limits = listPlacementLimits(scene, pod);
  return (
    hasSureNode(scene, pod, limits, scene.findLandings(pod)) ||
    limits.some((limit) => {
      const others = limits.filter((other) => other !== limit);
      return limit
        .listAlternatives?.((other) => isSureToFit(scene, other))
        ?.every((nodes) => hasSureNode(scene, pod, others, nodes.filter(isLanding)));
    })
  );
}
