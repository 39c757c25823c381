import { type LabelSelector, matchesLabelSelector } from '../label-selector.ts';
import type { BlockedEviction, KubernetesReport, PodDestinations, Taint } from './survey.ts';

export interface Toleration {
  /** A null key matches every taint. */
  readonly key: string | null;
  /** The operator is Exists or Equal. */
  readonly operator: string;
  readonly value: string;
  /** A null effect matches every effect. */
  readonly effect: string | null;
}

function isTaintCovered({ key, operator, value, effect }: Toleration, taint: Taint): boolean {
  if (effect !== null && effect !== taint.effect) return false;
  if (key === null) return operator === 'Exists';
  return key === taint.key && (operator === 'Exists' || (operator === 'Equal' && value === taint.value));
}

/** Whether the scheduler may place a pod with these tolerations on a node with these taints. */
export function isTolerated(taints: readonly Taint[], tolerations: readonly Toleration[]): boolean {
  return taints
    .filter(({ effect }) => effect !== 'PreferNoSchedule')
    .every((taint) => tolerations.some((toleration) => isTaintCovered(toleration, taint)));
}

/** A node must match both selectors. The only field that Kubernetes supports is `metadata.name`. */
export interface NodeSelectorTerm {
  readonly labels: LabelSelector;
  readonly fields: LabelSelector;
}

/** This holds only the fields of a pod that matter for eviction. */
export interface Pod {
  readonly namespace: string;
  readonly name: string;
  /** This is the Kubernetes name of the pod's node, or null if the pod is not scheduled. */
  readonly node: string | null;
  readonly labels: Readonly<Record<string, string>>;
  readonly phase: string;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
  /** The kubelet creates a static pod from a file, so it cannot be evicted. */
  readonly isStatic: boolean;
  /** This is the kind of controller that would replace the pod, e.g. "ReplicaSet", or null if there is none. */
  readonly controller: string | null;
  readonly tolerations?: readonly Toleration[];
  /** A node must match one of these terms, which come from the node selector and required affinity, if any. */
  readonly nodeTerms?: readonly NodeSelectorTerm[];
  /** This is `terminationGracePeriodSeconds`. It is set only if it is longer than the default. */
  readonly graceSeconds?: number;
}

/** This mirrors a PodDisruptionBudget (policy/v1). */
export interface DisruptionBudget {
  readonly namespace: string;
  readonly name: string;
  /** A null selector matches no pod. */
  readonly selector: LabelSelector | null;
  /** This many pods may be evicted now. */
  readonly disruptionsAllowed: number;
  readonly currentHealthy: number;
  readonly desiredHealthy: number;
  /** With `unhealthyPodEvictionPolicy: AlwaysAllow`, pods that are not ready can always be evicted. */
  readonly canEvictUnhealthy: boolean;
}

interface KubernetesState {
  readonly nodes: readonly LabelledNode[];
  readonly pods: readonly Pod[];
  readonly budgets: readonly DisruptionBudget[];
}

const finishedPodPhases: readonly string[] = ['Succeeded', 'Failed'];

export function isEvictedByDrain({
  phase,
  isStatic,
  controller,
}: Pick<Pod, 'phase' | 'isStatic' | 'controller'>): boolean {
  return !isStatic && controller !== 'DaemonSet' && !finishedPodPhases.includes(phase);
}

/**
 * Follows the API server's rules (pkg/registry/core/pod/storage/eviction.go). Pending and terminating pods are not
 * protected. Two budgets for one pod always block. An unhealthy pod may be evicted if its budget allows that, or if
 * enough other pods are healthy.
 */
function findBlockingBudgets(pod: Pod, budgets: readonly DisruptionBudget[]): readonly DisruptionBudget[] {
  if (pod.phase === 'Pending' || pod.isTerminating) return [];
  const matching = budgets.filter(({ selector }) => matchesLabelSelector(selector, pod.labels));
  const [budget] = matching;
  if (budget === undefined || matching.length > 1) return matching;
  const isMet = budget.desiredHealthy > 0 && budget.currentHealthy >= budget.desiredHealthy;
  const canEvict = budget.disruptionsAllowed > 0 || (!pod.isReady && (budget.canEvictUnhealthy || isMet));
  return canEvict ? [] : [budget];
}

export function getEvictionRemedy({ isIrreversible = false }: BlockedEviction): string {
  return isIrreversible
    ? 'delete all but one of these budgets: Kubernetes never evicts a pod with several'
    : 'add a replica, or wait until the others are Ready';
}

/** Reports what a drain of each node would evict and which evictions are blocked. Unscheduled pods are ignored. */
export function buildDisruptionReport({ nodes, pods, budgets }: KubernetesState): KubernetesReport {
  const byNamespace = Map.groupBy(budgets, ({ namespace }) => namespace);
  const evictable = new Map(nodes.map(({ name }) => [name, 0]));
  const blocked: BlockedEviction[] = [];
  const unmanaged: Pick<BlockedEviction, 'node' | 'pod'>[] = [];
  const evicted = pods.filter((pod) => pod.node !== null && isEvictedByDrain(pod));
  for (const pod of evicted) {
    if (pod.node === null) continue;
    evictable.set(pod.node, (evictable.get(pod.node) ?? 0) + 1);
    if (pod.controller === null) unmanaged.push({ node: pod.node, pod: `${pod.namespace}/${pod.name}` });
    const matching = findBlockingBudgets(pod, byNamespace.get(pod.namespace) ?? []);
    if (matching.length === 0) continue;
    const budget = matching.map(({ namespace, name }) => `${namespace}/${name}`).join(' and ');
    const isIrreversible = matching.length > 1;
    blocked.push({
      node: pod.node,
      pod: `${pod.namespace}/${pod.name}`,
      budget,
      ...(isIrreversible && { isIrreversible }),
    });
  }
  const places = computePodDestinations(nodes, evicted);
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

export type LabelledNode = KubernetesReport['nodes'][number] & {
  readonly labels?: Readonly<Record<string, string>>;
};

const isSchedulable = ({ ready, cordoned }: LabelledNode): boolean => ready && !cordoned;

const isMatchingTerm = ({ name, labels = {} }: LabelledNode, term: NodeSelectorTerm): boolean =>
  matchesLabelSelector(term.labels, labels) && matchesLabelSelector(term.fields, { 'metadata.name': name });

function findEligibleNodes(
  { tolerations = [], nodeTerms }: Pod,
  schedulable: readonly LabelledNode[],
): ReadonlySet<string> {
  const fits = (node: LabelledNode): boolean =>
    isTolerated(node.taints ?? [], tolerations) && (nodeTerms?.some((term) => isMatchingTerm(node, term)) ?? true);
  return new Set(schedulable.filter(fits).map(({ name }) => name));
}

const countExcluding = (names: ReadonlySet<string>, name: string): number => names.size - (names.has(name) ? 1 : 0);

/** Works out where each node's evicted `pods` can move. Returns null if no taint or selector restricts them. */
function computePodDestinations(
  nodes: readonly LabelledNode[],
  pods: readonly Pod[],
): Readonly<Record<string, PodDestinations>> | null {
  const schedulable = nodes.filter(isSchedulable);
  const isTainted = schedulable.some(({ taints = [] }) => taints.length > 0);
  if (!isTainted && !pods.some(({ nodeTerms }) => nodeTerms)) return null;
  // There may be thousands of pods, but most have the same tolerations and selectors.
  const cache = new Map<string, ReadonlySet<string>>();
  const getEligibleNodes = (pod: Pod): ReadonlySet<string> => {
    const key = JSON.stringify([pod.tolerations, pod.nodeTerms]);
    const names = cache.get(key) ?? findEligibleNodes(pod, schedulable);
    cache.set(key, names);
    return names;
  };
  const byNode = Map.groupBy(pods, ({ node }) => node ?? '');
  const places = [...byNode].map(([name, own]): [string, PodDestinations] => {
    const sets = [...new Set(own.map(getEligibleNodes))];
    const stuck = own.filter((pod) => countExcluding(getEligibleNodes(pod), name) === 0).length;
    const all = new Set(sets.flatMap((names) => [...names]));
    return [name, { nodes: countExcluding(all, name), stuck }];
  });
  return Object.fromEntries(places);
}

/** Returns where the pods of a drained node can move. `name` is the node's Kubernetes name. */
export function getPodDestinations({ nodes, evictable, places }: KubernetesReport, name: string): PodDestinations {
  const reported = places?.[name];
  if (reported) return reported;
  const others = nodes.filter((node) => node.name !== name && isSchedulable(node)).length;
  return { nodes: others, stuck: others === 0 ? (evictable[name] ?? 0) : 0 };
}
