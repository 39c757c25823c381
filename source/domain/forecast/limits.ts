import { describeShortage, type NodeFilter } from './node-rules.ts';
import type { PlacementNode, PlacementPod } from './placement.ts';
import type { DrainScene } from './scene.ts';

/** A rule that depends on other pods. `mayPass` assumes the best order of events, and the rest the worst. */
export interface PlacementLimit extends NodeFilter {
  /** Without it, each node is a domain of its own. */
  readonly topologyKey?: string;
  /** How much rivals may take in the node's domain. It is negative if the pod may not fit even without them. */
  readonly getSlack: (node: PlacementNode) => number;
  readonly getWeight: (rival: PlacementPod) => number;
  /** If set, the rule always leaves one of these domains open. */
  readonly listAlternatives?: (
    isSureToFit: (pod: PlacementPod) => boolean,
  ) => readonly (readonly PlacementNode[])[] | null;
}

export function listDomainNodes({ lookup }: DrainScene, node: PlacementNode, key?: string): readonly PlacementNode[] {
  if (key === undefined) return [node];
  const domain = node.labels[key];
  return domain === undefined ? [] : (lookup.getDomains(key).get(domain) ?? []);
}

function listNeighbours({ lookup }: DrainScene, pods: ReadonlySet<PlacementPod>, key: string, node: PlacementNode) {
  const domain = node.labels[key];
  return domain === undefined ? [] : (lookup.groupByDomain(key)(pods).get(domain) ?? []);
}

export const listRoomLimits = (scene: DrainScene, pod: PlacementPod): readonly PlacementLimit[] =>
  Object.entries(pod.requests).map(([resource, amount]) => {
    const getMax = scene.getMaxRoom(resource);
    const getMin = scene.getMinRoom(resource);
    return {
      reason: describeShortage(resource),
      mayPass: (node) => amount <= getMax(node),
      getSlack: (node) => getMin(node) - amount,
      getWeight: ({ requests }) => requests[resource] ?? 0,
    };
  });

const buildExclusion = (
  { unsettled, gone }: DrainScene,
  isConflict: (other: PlacementPod) => boolean,
  listConflicts: (node: PlacementNode) => readonly PlacementPod[],
): Omit<PlacementLimit, 'reason'> => ({
  mayPass: (node) => listConflicts(node).every((other) => unsettled.has(other)),
  getSlack: (node) => (listConflicts(node).every((other) => gone.has(other)) ? 0 : -1),
  getWeight: (rival) => Number(isConflict(rival)),
});

export function listPortLimits(scene: DrainScene, { hostPorts }: PlacementPod): readonly PlacementLimit[] {
  if (hostPorts.length === 0) return [];
  const isConflict = (other: PlacementPod): boolean =>
    other.hostPorts.some((a) =>
      hostPorts.some((b) => a.port === b.port && (a.address === null || b.address === null || a.address === b.address)),
    );
  const listConflicts = ({ name }: PlacementNode) => scene.lookup.listPodsOn(name).filter(isConflict);
  return [{ reason: 'host port', ...buildExclusion(scene, isConflict, listConflicts) }];
}

export const listAntiAffinityLimits = (scene: DrainScene, pod: PlacementPod): readonly PlacementLimit[] =>
  scene.lookup.listAvoided(pod).map(({ topologyKey, pods }) => ({
    reason: 'anti-affinity',
    topologyKey,
    ...buildExclusion(
      scene,
      (other) => pods.has(other),
      (node) => listNeighbours(scene, pods, topologyKey, node),
    ),
  }));

/** Each domain takes a proof of its own. */
const maxFollowedDomains = 64;

/** A partner must match all terms. The first pod of a group that selects itself may go anywhere. */
export function listAffinityLimits(scene: DrainScene, pod: PlacementPod): readonly PlacementLimit[] {
  if (pod.affinity.length === 0) return [];
  const { lookup, unsettled, gone, rivals, mayLand } = scene;
  const [first = [], ...others] = pod.affinity.map(lookup.select);
  const partners = new Set([...first].filter((placementPod) => others.every((selected) => selected.has(placementPod))));
  const placed = [...partners].filter(({ node }) =>
    pod.affinity.some(({ topologyKey }) => lookup.nodesByName.get(node)?.labels[topologyKey] !== undefined),
  );
  const moving = rivals.filter((rival) => rival !== pod && partners.has(rival));
  const mayBeFirst = partners.has(pod) && placed.every((partner) => unsettled.has(partner));
  const isGroupMoving = mayBeFirst && placed.every((partner) => gone.has(partner));
  const isFirst = isGroupMoving && moving.length === 0;
  return pod.affinity.map(({ topologyKey }) => ({
    reason: 'pod affinity',
    mayPass: (node) =>
      mayBeFirst ||
      listNeighbours(scene, partners, topologyKey, node).length > 0 ||
      moving.some((partner) =>
        listDomainNodes(scene, node, topologyKey).some((placementNode) => mayLand(partner, placementNode)),
      ),
    getSlack: (node) =>
      isFirst || listNeighbours(scene, partners, topologyKey, node).some((placementPod) => !unsettled.has(placementPod))
        ? 0
        : -1,
    getWeight: () => 0,
    // The pod follows a partner that is sure to move, or the first of its own group.
    listAlternatives(isSureToFit) {
      const leader = moving.find(
        (placementPod) =>
          gone.has(placementPod) &&
          placementPod.affinity.length === 0 &&
          placementPod.doubt === null &&
          !placementPod.hasOtherScheduler &&
          isSureToFit(placementPod),
      );
      const group = isGroupMoving ? [pod, ...moving] : [];
      const targets = lookup.nodes.filter((node) =>
        (leader ? [leader] : group).some((placementPod) => mayLand(placementPod, node)),
      );
      const domains = new Set(targets.map((node) => listDomainNodes(scene, node, topologyKey)));
      return domains.size > 0 && domains.size <= maxFollowedDomains ? [...domains] : null;
    },
  }));
}
