import { cacheResults, type PlacementLookup, sumRequests } from './lookup.ts';
import { canTolerate, cordonTaint, isOutageTaint, notReadyTaint } from './node-rules.ts';
import type { PlacementNode, PlacementPod } from './placement.ts';
import type { NodeTaint } from './types.ts';

export interface SceneChanges {
  readonly drained?: string;
  /** These nodes are cordoned, and their pods may leave. */
  readonly away?: readonly string[];
  /** These nodes count as ready and uncordoned. */
  readonly back?: readonly string[];
  /** These pods may be preempted. */
  readonly victims?: readonly PlacementPod[];
}

/** The taints of each node that is cordoned or not ready. A controller sets them, and may lag. */
function mapOutages(nodes: readonly PlacementNode[], { drained, away = [], back = [] }: SceneChanges) {
  const outages = new Map<PlacementNode, readonly NodeTaint[]>();
  for (const node of nodes.filter(({ name }) => !back.includes(name))) {
    const taints = node.taints.filter(isOutageTaint);
    if (node.isCordoned || node.name === drained || away.includes(node.name)) taints.push(cordonTaint);
    if (!node.isReady) taints.push(notReadyTaint);
    if (taints.length > 0) outages.set(node, taints);
  }
  return outages;
}

function findMovingPods(lookup: PlacementLookup, down: ReadonlySet<string | null>, changes: SceneChanges) {
  const evictable = [...down].flatMap(lookup.listPodsOn).filter(({ isDaemon }) => !isDaemon);
  const unsettled = new Set([...evictable, ...lookup.terminating, ...(changes.victims ?? [])]);
  // A Deployment has already replaced a pod that is terminating or released. Other owners wait until it is gone.
  const replaced = [...unsettled].filter(
    ({ hasOwner, isTerminating, releasedHash, workload }) =>
      hasOwner && !releasedHash && !(isTerminating && workload.kind === 'Deployment'),
  );
  return {
    /** These pods may leave their nodes. */
    unsettled,
    /** These are sure to. */
    gone: new Set(
      [...unsettled].filter(
        ({ node, isTerminating }) => node === changes.drained || (isTerminating && !down.has(node)),
      ),
    ),
    /** These, or their successors, may look for a node. */
    rivals: [...replaced, ...lookup.listPodsOn(null).filter(({ isTerminating }) => !isTerminating)],
  };
}

export function buildDrainScene(lookup: PlacementLookup, changes: SceneChanges) {
  const { drained, away = [], back = [] } = changes;
  const down = new Set<string | null>(
    lookup.nodes
      .filter(({ name, isReady }) => name === drained || away.includes(name) || !(isReady || back.includes(name)))
      .map(({ name }) => name),
  );
  const outages = mapOutages(lookup.nodes, changes);
  const moving = findMovingPods(lookup, down, changes);
  const isOpen = (pod: PlacementPod, node: PlacementNode): boolean =>
    outages.get(node)?.every((taint) => canTolerate(pod, taint)) ?? true;
  const countRoomWithout = (pods: ReadonlySet<PlacementPod>) => {
    const byNode = Map.groupBy(pods, ({ node }) => lookup.nodesByName.get(node));
    return cacheResults((resource: string) => {
      const getFree = lookup.getFreeRoom(resource);
      return (node: PlacementNode): number => {
        const leaving = byNode.get(node);
        return getFree(node) + (leaving ? sumRequests(leaving, resource) : 0);
      };
    });
  };
  const getMaxRoom = countRoomWithout(moving.unsettled);
  const getLandingCheck = cacheResults((pod: PlacementPod) => {
    const admitting = lookup.getAdmitting(pod);
    const needs = Object.entries(pod.requests).map(([resource, amount]) => ({ getRoom: getMaxRoom(resource), amount }));
    return (node: PlacementNode): boolean =>
      admitting.has(node) &&
      (pod.isPinned || isOpen(pod, node)) &&
      needs.every(({ getRoom, amount }) => amount <= getRoom(node));
  });
  const vacated = new Set([...moving.unsettled].flatMap(({ node }) => lookup.nodesByName.get(node) ?? []));
  /** Yields the nodes that stay up and that `mayLand` allows, without looking at the full ones. */
  function* findLandings(pod: PlacementPod): Generator<PlacementNode> {
    for (const node of vacated) if (!down.has(node.name) && getLandingCheck(pod)(node)) yield node;
    for (const node of lookup.listRoomy(pod))
      if (!vacated.has(node) && !down.has(node.name) && isOpen(pod, node)) yield node;
  }
  return {
    ...moving,
    findLandings,
    lookup,
    drained,
    down,
    isOpen,
    getMaxRoom,
    getMinRoom: countRoomWithout(moving.gone),
    /** False only if the pod's successor cannot get there. */
    mayLand: (pod: PlacementPod, node: PlacementNode): boolean => getLandingCheck(pod)(node),
  };
}

/** The cluster while some nodes are down: what is certain, and what is in motion. */
export type DrainScene = ReturnType<typeof buildDrainScene>;
