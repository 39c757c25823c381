import {
  listAffinityLimits,
  listAntiAffinityLimits,
  listDomainNodes,
  listPortLimits,
  listRoomLimits,
  type PlacementLimit,
} from './limits.ts';
import type { PlacementNode, PlacementPod } from './placement.ts';
import type { DrainScene } from './scene.ts';
import { listSpreadLimits } from './spread.ts';

export const listPlacementLimits = (scene: DrainScene, pod: PlacementPod): readonly PlacementLimit[] => [
  ...listAntiAffinityLimits(scene, pod),
  ...listPortLimits(scene, pod),
  ...listRoomLimits(scene, pod),
  ...listAffinityLimits(scene, pod),
  ...listSpreadLimits(scene, pod),
];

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

/** Finds the nodes that rivals could close by this limit, and at most how many of them at once. */
function assessThreat(
  scene: DrainScene,
  rivals: readonly PlacementPod[],
  { topologyKey, getSlack, getWeight }: PlacementLimit,
  free: readonly PlacementNode[],
) {
  const weighty = rivals.filter((rival) => getWeight(rival) > 0);
  const groups = Map.groupBy(free, (node) => listDomainNodes(scene, node, topologyKey)[0]);
  const domains = [...groups].flatMap(([first, nodes]) => {
    if (!first) return [];
    const all = listDomainNodes(scene, first, topologyKey);
    const near = weighty.filter((rival) => all.some((node) => scene.mayLand(rival, node)));
    const slack = getSlack(first);
    const needed = countWithin(sortDescending(near.map(getWeight)), slack) + 1;
    return needed > near.length ? [] : [{ nodes, near, slack, needed }];
  });
  const involved = [...new Set(domains.flatMap(({ near }) => near))];
  const maxDomains = Math.min(
    countWithin(sortDescending(domains.map(({ needed }) => needed)).toReversed(), involved.length),
    countWithin(sortDescending(domains.map(({ slack }) => slack + 1)).toReversed(), sum(involved.map(getWeight))),
  );
  return {
    nodes: domains.flatMap(({ nodes }) => nodes),
    maxClosed: sum(sortDescending(domains.map(({ nodes }) => nodes.length)).slice(0, maxDomains)),
  };
}

/** Whether one of the nodes stays open to the pod wherever its rivals land. */
function hasSureNode(
  scene: DrainScene,
  pod: PlacementPod,
  limits: readonly PlacementLimit[],
  nodes: Iterable<PlacementNode>,
): boolean {
  const rivals = scene.rivals.filter((rival) => rival !== pod);
  const loads = limits.map(({ getWeight }) => sum(rivals.map(getWeight)));
  const free: PlacementNode[] = [];
  const hasEnough = (): boolean => {
    const threats = limits.map((limit) => assessThreat(scene, rivals, limit, free));
    const threatened = new Set(threats.flatMap((threat) => threat.nodes));
    return Math.min(threatened.size, sum(threats.map(({ maxClosed }) => maxClosed))) < free.length;
  };
  for (const node of nodes) {
    if (!scene.mayLand(pod, node) || scene.down.has(node.name)) continue;
    if (limits.some(({ getSlack }) => getSlack(node) < 0)) continue;
    if (limits.every(({ getSlack }, index) => getSlack(node) >= (loads[index] ?? 0))) return true;
    free.push(node);
    // In a large cluster, the first few nodes are usually proof enough.
    if ([4, 16, 64].includes(free.length) && hasEnough()) return true;
  }
  return free.length > 0 && hasEnough();
}

/** Whether a node that stays up takes the pod in every order of events, without preemption. */
export function isSureToFit(scene: DrainScene, pod: PlacementPod): boolean {
  const limits = listPlacementLimits(scene, pod);
  return (
    hasSureNode(scene, pod, limits, scene.lookup.getAdmitting(pod)) ||
    limits.some((limit) => {
      const others = limits.filter((other) => other !== limit);
      return limit.listAlternatives?.()?.every((nodes) => hasSureNode(scene, pod, others, nodes));
    })
  );
}
