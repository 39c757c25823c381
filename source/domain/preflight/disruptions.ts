import { type LabelSelector, selects } from '../label-selector.ts';
import type { BlockedEviction, KubernetesReport, PodPlaces, Taint } from './survey.ts';

export interface Toleration {
  /** null: every taint. */
  readonly key: string | null;
  /** Exists or Equal. */
  readonly operator: string;
  readonly value: string;
  /** null: every effect. */
  readonly effect: string | null;
}

function covers({ key, operator, value, effect }: Toleration, taint: Taint): boolean {
  if (effect !== null && effect !== taint.effect) return false;
  if (key === null) return operator === 'Exists';
  return key === taint.key && (operator === 'Exists' || (operator === 'Equal' && value === taint.value));
}

/** Whether the scheduler may place a pod with these tolerations on a node with these taints. */
export function isTolerated(taints: readonly Taint[], tolerations: readonly Toleration[]): boolean {
  return taints
    .filter(({ effect }) => effect !== 'PreferNoSchedule')
    .every((taint) => tolerations.some((toleration) => covers(toleration, taint)));
}

/** A node must match both parts: its labels, and its fields, of which Kubernetes only knows `metadata.name`. */
export interface NodeTerm {
  readonly labels: LabelSelector;
  readonly fields: LabelSelector;
}

/** The parts of a pod that matter for its eviction. */
export interface Pod {
  readonly namespace: string;
  readonly name: string;
  /** The Kubernetes name of its node; null if it has none. */
  readonly node: string | null;
  readonly labels: Readonly<Record<string, string>>;
  /** E.g. "Running". */
  readonly phase: string;
  readonly isReady: boolean;
  /** Already deleted and shutting down. */
  readonly isTerminating: boolean;
  /** A static pod, created by the kubelet from a file: it cannot be evicted. */
  readonly isStatic: boolean;
  /** The kind of controller that replaces it, e.g. "ReplicaSet"; null if there is none. */
  readonly controller: string | null;
  /** Missing if it has none. */
  readonly tolerations?: readonly Toleration[];
  /** Its node selector and required node affinity: a node must match one of these. Missing if any node will do. */
  readonly nodeTerms?: readonly NodeTerm[];
  /** `terminationGracePeriodSeconds`; missing unless it is longer than the default. */
  readonly graceSeconds?: number;
}

/** A PodDisruptionBudget (policy/v1). */
export interface DisruptionBudget {
  readonly namespace: string;
  readonly name: string;
  /** null selects no pod. */
  readonly selector: LabelSelector | null;
  /** How many pods may be evicted now. */
  readonly disruptionsAllowed: number;
  readonly currentHealthy: number;
  readonly desiredHealthy: number;
  /** `unhealthyPodEvictionPolicy: AlwaysAllow`: pods that are not ready can always be evicted. */
  readonly letsUnhealthyGo: boolean;
}

/** The cluster according to the Kubernetes API. */
interface KubernetesState {
  readonly nodes: readonly LabelledNode[];
  readonly pods: readonly Pod[];
  readonly budgets: readonly DisruptionBudget[];
}

const ended: readonly string[] = ['Succeeded', 'Failed'];

/** Whether a drain evicts the pod: not if it belongs to a daemon set or is static. */
export function isEvicted({ phase, isStatic, controller }: Pick<Pod, 'phase' | 'isStatic' | 'controller'>): boolean {
  return !isStatic && controller !== 'DaemonSet' && !ended.includes(phase);
}

/**
 * The budgets that block the eviction, by the rules of the API server (pkg/registry/core/pod/storage/eviction.go):
 * pending and terminating pods are not protected, two budgets for one pod always block, and an unhealthy pod may go if
 * its budget is met without it or allows it.
 */
function refusing(pod: Pod, budgets: readonly DisruptionBudget[]): readonly DisruptionBudget[] {
  if (pod.phase === 'Pending' || pod.isTerminating) return [];
  const its = budgets.filter(({ selector }) => selects(selector, pod.labels));
  const [budget] = its;
  if (budget === undefined || its.length > 1) return its;
  const isMet = budget.desiredHealthy > 0 && budget.currentHealthy >= budget.desiredHealthy;
  const mayGo = budget.disruptionsAllowed > 0 || (!pod.isReady && (budget.letsUnhealthyGo || isMet));
  return mayGo ? [] : [budget];
}

/** What lets a blocked pod go. */
export function evictionRemedy({ isForGood = false }: BlockedEviction): string {
  return isForGood
    ? 'delete all but one of these budgets: Kubernetes never evicts a pod with several'
    : 'add a replica, or wait until the others are Ready';
}

/** What a drain of each node would evict, and which evictions are blocked now. Pods without a node are ignored. */
export function reportDisruptions({ nodes, pods, budgets }: KubernetesState): KubernetesReport {
  const byNamespace = Map.groupBy(budgets, ({ namespace }) => namespace);
  const evictable = new Map(nodes.map(({ name }) => [name, 0]));
  const blocked: BlockedEviction[] = [];
  const unmanaged: Pick<BlockedEviction, 'node' | 'pod'>[] = [];
  const evicted = pods.filter((pod) => pod.node !== null && isEvicted(pod));
  for (const pod of evicted) {
    if (pod.node === null) continue;
    evictable.set(pod.node, (evictable.get(pod.node) ?? 0) + 1);
    if (pod.controller === null) unmanaged.push({ node: pod.node, pod: `${pod.namespace}/${pod.name}` });
    const its = refusing(pod, byNamespace.get(pod.namespace) ?? []);
    if (its.length === 0) continue;
    const budget = its.map(({ namespace, name }) => `${namespace}/${name}`).join(' and ');
    const isForGood = its.length > 1;
    blocked.push({
      node: pod.node,
      pod: `${pod.namespace}/${pod.name}`,
      budget,
      ...(isForGood && { isForGood }),
    });
  }
  const places = placesOf(nodes, evicted);
  const slow = evicted.flatMap(({ node, namespace, name, graceSeconds: seconds }) =>
    node === null || seconds === undefined ? [] : [{ node, pod: `${namespace}/${name}`, seconds }],
  );
  return {
    nodes: nodes.map(({ labels: _, ...node }) => node),
    evictable: Object.fromEntries(evictable),
    blocked,
    ...(unmanaged.length > 0 && { unmanaged }),
    ...(slow.length > 0 && { slow }),
    ...(places && { places }),
  };
}

/** A node with its labels, which are missing if it has none. */
export type LabelledNode = KubernetesReport['nodes'][number] & {
  readonly labels?: Readonly<Record<string, string>>;
};

const isOpen = ({ ready, cordoned }: LabelledNode): boolean => ready && !cordoned;

const matches = ({ name, labels = {} }: LabelledNode, term: NodeTerm): boolean =>
  selects(term.labels, labels) && selects(term.fields, { 'metadata.name': name });

/** The open nodes that this pod tolerates and selects. */
function nodesFor({ tolerations = [], nodeTerms }: Pod, open: readonly LabelledNode[]): ReadonlySet<string> {
  const fits = (node: LabelledNode): boolean =>
    isTolerated(node.taints ?? [], tolerations) && (nodeTerms?.some((term) => matches(node, term)) ?? true);
  return new Set(open.filter(fits).map(({ name }) => name));
}

const withoutOne = (names: ReadonlySet<string>, name: string): number => names.size - (names.has(name) ? 1 : 0);

/**
 * Where the pods of each node can go, if taints or selectors keep some of them off other nodes; null if nothing does.
 *
 * @param pods - pods that a drain evicts
 */
function placesOf(nodes: readonly LabelledNode[], pods: readonly Pod[]): Readonly<Record<string, PodPlaces>> | null {
  const open = nodes.filter(isOpen);
  const isTainted = open.some(({ taints = [] }) => taints.length > 0);
  if (!isTainted && !pods.some(({ nodeTerms }) => nodeTerms)) return null;
  // There may be thousands of pods, but most have the same tolerations and selectors.
  const known = new Map<string, ReadonlySet<string>>();
  const placesFor = (pod: Pod): ReadonlySet<string> => {
    const key = JSON.stringify([pod.tolerations, pod.nodeTerms]);
    const names = known.get(key) ?? nodesFor(pod, open);
    known.set(key, names);
    return names;
  };
  const byNode = Map.groupBy(pods, ({ node }) => node ?? '');
  const places = [...byNode].map(([name, own]): [string, PodPlaces] => {
    const sets = [...new Set(own.map(placesFor))];
    const stuck = own.filter((pod) => withoutOne(placesFor(pod), name) === 0).length;
    const all = new Set(sets.flatMap((names) => [...names]));
    return [name, { nodes: withoutOne(all, name), stuck }];
  });
  return Object.fromEntries(places);
}

/**
 * Where the pods of a drained node can go.
 * @param name - its Kubernetes name
 */
export function podPlaces({ nodes, evictable, places }: KubernetesReport, name: string): PodPlaces {
  const told = places?.[name];
  if (told) return told;
  const others = nodes.filter((node) => node.name !== name && isOpen(node)).length;
  return { nodes: others, stuck: others === 0 ? (evictable[name] ?? 0) : 0 };
}
