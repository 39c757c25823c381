import type { ServiceSlice } from '../apps/types.ts';
import { matchesLabelSelector } from '../kubernetes/label-selector.ts';
import { listNodeFilters, passesFilters } from './node-rules.ts';
import type { Placement, PlacementBudget, PlacementNode, PlacementPod, PodTerm } from './placement.ts';

/** Computes once for each input, or for each key if inputs that look alike share a result. */
export function cacheResults<I, T>(compute: (input: I) => T, getKey?: (input: I) => unknown): (input: I) => T {
  const results = new Map<unknown, T>();
  return (input) => {
    const known = results.get(input);
    if (known !== undefined) return known;
    const key = getKey ? getKey(input) : input;
    const result = results.get(key) ?? compute(input);
    results.set(input, result).set(key, result);
    return result;
  };
}

export const sumRequests = (pods: readonly PlacementPod[], resource: string): number =>
  pods.reduce((sum, { requests }) => sum + (requests[resource] ?? 0), 0);

function createPodSelection(pods: readonly PlacementPod[]): (term: PodTerm) => ReadonlySet<PlacementPod> {
  const groupByLabel = cacheResults((key: string) => Map.groupBy(pods, ({ labels }) => labels[key]));
  const narrow = ({ selector }: PodTerm) =>
    [
      ...Object.entries(selector?.matchLabels ?? {}).map(([key, value]) => ({ key, values: [value] })),
      ...(selector?.matchExpressions.filter(({ operator }) => operator === 'In') ?? []),
    ]
      .map(({ key, values }): readonly PlacementPod[] => values.flatMap((value) => groupByLabel(key).get(value) ?? []))
      .reduce((fewest, some) => (some.length < fewest.length ? some : fewest), pods);
  return cacheResults(
    (term: PodTerm) =>
      new Set(
        narrow(term).filter(
          ({ namespace, labels }) =>
            (term.namespaces?.includes(namespace) ?? true) && matchesLabelSelector(term.selector, labels),
        ),
      ),
    ({ selector, namespaces }) => JSON.stringify([selector, namespaces]),
  );
}

/** Pods that must not share a domain with a given one. */
interface AvoidedPods {
  readonly topologyKey: string;
  readonly pods: ReadonlySet<PlacementPod>;
}

/** Anti-affinity works both ways: it also keeps the selected pods away from those that declare it. */
function mapAvoidedPods(pods: readonly PlacementPod[], select: (term: PodTerm) => ReadonlySet<PlacementPod>) {
  const getAvoided = cacheResults((_: PlacementPod): AvoidedPods[] => []);
  const declared = pods.flatMap((pod) => pod.antiAffinity.map((term) => ({ pod, term })));
  for (const [selected, alike] of Map.groupBy(declared, ({ term }) => select(term))) {
    for (const [topologyKey, same] of Map.groupBy(alike, ({ term }) => term.topologyKey)) {
      const declaring = new Set(same.map(({ pod }) => pod));
      for (const pod of declaring) getAvoided(pod).push({ topologyKey, pods: selected });
      const areAllSelected = [...declaring].every((pod) => selected.has(pod));
      const unaware = [...selected].filter((pod) => !(areAllSelected && declaring.has(pod)));
      for (const pod of unaware) getAvoided(pod).push({ topologyKey, pods: declaring });
    }
  }
  return getAvoided;
}

/** A Service and the pods that are its ready endpoints. */
interface ServedBy {
  /** "NAMESPACE/NAME" */
  readonly service: string;
  readonly pods: readonly PlacementPod[];
}

function mapServices(pods: readonly PlacementPod[], slices: readonly ServiceSlice[]) {
  const podsByName = new Map(pods.map((pod) => [pod.name, pod]));
  const getServices = cacheResults((_: PlacementPod): ServedBy[] => []);
  for (const [service, own] of Map.groupBy(slices, (slice) => slice.service)) {
    if (service === null) continue;
    // With two address families, a pod is in two slices.
    const names = new Set(
      own.flatMap(({ endpoints }) => endpoints.flatMap(({ pod, isReady }) => (isReady ? pod : []))),
    );
    const served = { service, pods: [...names].flatMap((name) => podsByName.get(name) ?? []) };
    for (const pod of served.pods) getServices(pod).push(served);
  }
  return getServices;
}

function mapBudgets(budgets: readonly PlacementBudget[], select: (term: PodTerm) => ReadonlySet<PlacementPod>) {
  const getBudgets = cacheResults((_: PlacementPod): (readonly PlacementPod[])[] => []);
  for (const { namespace, selector } of budgets.filter(({ desiredHealthy }) => desiredHealthy > 0)) {
    const ready = [...select({ selector, namespaces: [namespace], topologyKey: '' })].filter(
      ({ isReady, isTerminating }) => isReady && !isTerminating,
    );
    for (const pod of ready) getBudgets(pod).push(ready);
  }
  return getBudgets;
}

function buildLookup({ nodes, pods, slices = [], budgets = [] }: Placement) {
  const nodesByName = new Map<string | null, PlacementNode>(nodes.map((node) => [node.name, node]));
  const podsByNode = Map.groupBy(pods, ({ node }) => node);
  const listPodsOn = (node: string | null): readonly PlacementPod[] => podsByNode.get(node) ?? [];
  const select = createPodSelection(pods);
  const getFreeRoom = cacheResults((resource: string) =>
    cacheResults(
      ({ name, allocatable }: PlacementNode) => (allocatable[resource] ?? 0) - sumRequests(listPodsOn(name), resource),
    ),
  );
  /** The nodes that could run the pod if they were up and empty. */
  const getAdmitting = cacheResults(
    (pod: PlacementPod): ReadonlySet<PlacementNode> => {
      const filters = listNodeFilters(pod);
      return new Set(nodes.filter((node) => passesFilters(filters, node)));
    },
    (pod) =>
      JSON.stringify([
        [pod.volumeRules, pod.isPinned && pod.node, pod.requests, pod.nodeRules, pod.tolerations],
        [...pod.affinity, ...pod.spread].map(({ topologyKey }) => topologyKey),
      ]),
  );
  return {
    nodes,
    nodesByName,
    listPodsOn,
    select,
    podsByWorkload: Map.groupBy<string, PlacementPod>(pods, ({ workload }) => workload.key),
    terminating: pods.filter(({ isTerminating }) => isTerminating),
    minPriority: pods.reduce((min, { priority }) => Math.min(min, priority), Infinity),
    listAvoided: mapAvoidedPods(pods, select),
    listServices: mapServices(pods, slices),
    /** The ready pods of each disruption budget that selects this ready pod and needs at least one. */
    listBudgets: mapBudgets(budgets, select),
    listBudgetsIn: cacheResults((namespace: string) => budgets.filter((budget) => budget.namespace === namespace)),
    groupByDomain: cacheResults((key: string) =>
      cacheResults((some: ReadonlySet<PlacementPod>) =>
        Map.groupBy(some, ({ node }) => nodesByName.get(node)?.labels[key]),
      ),
    ),
    getDomains: cacheResults((key: string) => Map.groupBy(nodes, ({ labels }) => labels[key])),
    getFreeRoom,
    getAdmitting,
    /** The admitting nodes that have room for it now. */
    listRoomy: cacheResults(
      (pod: PlacementPod) =>
        Object.entries(pod.requests).reduce(
          (left, [resource, amount]) => {
            const getFree = getFreeRoom(resource);
            return left.filter((node) => amount <= getFree(node));
          },
          [...getAdmitting(pod)],
        ),
      getAdmitting,
    ),
  };
}

/** The indexes that all forecasts of one placement share. */
export type PlacementLookup = ReturnType<typeof buildLookup>;

const lookups = new WeakMap<Placement, PlacementLookup>();

export function getPlacementLookup(placement: Placement): PlacementLookup {
  return lookups.getOrInsertComputed(placement, () => buildLookup(placement));
}
