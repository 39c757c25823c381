import { getKeptForecast } from '../forecast/forecast.ts';
import { cacheResults } from '../forecast/lookup.ts';
import { type LabelSelector, matchesLabelSelector } from '../kubernetes/label-selector.ts';
import type { BlockedEviction, KubernetesReport } from './survey.ts';

/** This holds only the fields of a pod that matter for eviction. */
export interface Pod {
  readonly namespace: string;
  readonly name: string;
  /** The Kubernetes name of the pod's node, or null if the pod is not scheduled. */
  readonly node: string | null;
  readonly labels: Readonly<Record<string, string>>;
  readonly phase: string;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
  /** The kubelet creates a static pod from a file, so it cannot be evicted. */
  readonly isStatic: boolean;
  /** The kind of controller that would replace the pod, e.g. "ReplicaSet", or null if there is none. */
  readonly controller: string | null;
  /** This is `terminationGracePeriodSeconds`. It is set only if it is longer than the default. */
  readonly graceSeconds?: number;
}

/** This mirrors a PodDisruptionBudget (policy/v1). */
export interface DisruptionBudget {
  readonly namespace: string;
  readonly name: string;
  /** The kind of object that owns it. It is set if an operator manages the budget. */
  readonly ownerKind?: string;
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

/** An owner names its pods alike, but for the last part. */
const getSiblingKey = ({ controller, namespace, name }: Pod): string =>
  `${controller} ${namespace}/${name.replace(/-[^-]*$/, '')}`;

const hasStandby = (
  pod: Pod,
  [budget, second]: readonly DisruptionBudget[],
  siblings: ReadonlyMap<string, readonly Pod[]>,
): boolean =>
  pod.controller !== null &&
  !second &&
  budget?.currentHealthy === 1 &&
  (siblings.get(getSiblingKey(pod)) ?? []).some(
    (candidate) =>
      candidate.isReady && candidate.node !== pod.node && !matchesLabelSelector(budget.selector, candidate.labels),
  );

function wantsAllPods(budget: DisruptionBudget, neighbours: readonly Pod[]): boolean {
  const own = neighbours.filter(({ labels }) => matchesLabelSelector(budget.selector, labels));
  if (own.length !== budget.desiredHealthy) return false;
  // A standby that is still catching up is outside its leader's budget.
  const keys = new Set(own.map(getSiblingKey));
  return neighbours.every((pod) => pod.isReady || !keys.has(getSiblingKey(pod)));
}

export const permanentBudgetRemedy = 'add a replica, or relax the budget';

export function getEvictionRemedy({
  isIrreversible = false,
  hasStandby,
  isPermanent,
  ownerKind,
}: BlockedEviction): string {
  if (hasStandby) return 'its operator may move its role to another pod after the cordon; if not, do that yourself';
  if (ownerKind)
    return `wait for the operator that manages this budget; if it stays, check the status of its ${ownerKind}`;
  if (isPermanent) return permanentBudgetRemedy;
  return isIrreversible
    ? 'delete all but one of these budgets: Kubernetes never evicts a pod with several'
    : 'add a replica, or wait until the others are Ready';
}

const pickOwner = ({ ownerKind }: DisruptionBudget) => (ownerKind ? { ownerKind } : {});

/** Reports what a drain of each node would evict and which evictions are blocked. Unscheduled pods are ignored. */
export function buildDisruptionReport({ nodes, pods, budgets }: KubernetesState): KubernetesReport {
  const byNamespace = Map.groupBy(budgets, ({ namespace }) => namespace);
  const evictable = new Map(nodes.map(({ name }) => [name, 0]));
  const blocked: BlockedEviction[] = [];
  const unmanaged: Pick<BlockedEviction, 'node' | 'pod'>[] = [];
  const evicted = pods.filter((pod) => pod.node !== null && isEvictedByDrain(pod));
  const siblings = Map.groupBy(evicted, getSiblingKey);
  const podsByNamespace = Map.groupBy(
    pods.filter(({ phase }) => !finishedPodPhases.includes(phase)),
    ({ namespace }) => namespace,
  );
  const isPermanent = cacheResults((budget: DisruptionBudget) =>
    wantsAllPods(budget, podsByNamespace.get(budget.namespace) ?? []),
  );
  for (const pod of evicted) {
    if (pod.node === null) continue;
    evictable.set(pod.node, (evictable.get(pod.node) ?? 0) + 1);
    if (pod.controller === null) unmanaged.push({ node: pod.node, pod: `${pod.namespace}/${pod.name}` });
    const matching = findBlockingBudgets(pod, byNamespace.get(pod.namespace) ?? []);
    const [first] = matching;
    if (!first) continue;
    const budget = matching.map(({ namespace, name }) => `${namespace}/${name}`).join(' and ');
    const isIrreversible = matching.length > 1;
    blocked.push({
      node: pod.node,
      pod: `${pod.namespace}/${pod.name}`,
      budget,
      ...(isIrreversible ? { isIrreversible } : pickOwner(first)),
      ...(hasStandby(pod, matching, siblings) && { hasStandby: true }),
      ...(!isIrreversible && matching.every(isPermanent) && { isPermanent: true }),
    });
  }
  const slow = evicted.flatMap(({ node, namespace, name, graceSeconds: seconds }) =>
    node === null || seconds === undefined ? [] : [{ node, pod: `${namespace}/${name}`, seconds }],
  );
  return {
    nodes: nodes.map(({ labels: _, ...node }) => node),
    evictable: Object.fromEntries(evictable),
    blocked,
    ...(unmanaged.length > 0 && { unmanaged }),
    ...(slow.length > 0 && { slow }),
  };
}

/** A budget blocks nothing if the new pod starts first. */
export function withoutPassableBudgets(report: KubernetesReport): KubernetesReport {
  const { placement, blocked } = report;
  if (!placement) return report;
  const passing = new Set(
    [...new Set(blocked.map(({ node }) => node))]
      .flatMap((node) => getKeptForecast(placement, node))
      .flatMap(({ startsFirst, pods }) => (startsFirst ? pods.map(({ name }) => name) : [])),
  );
  for (const { name, releasedHash } of placement.pods) if (releasedHash) passing.add(name);
  return { ...report, blocked: blocked.filter(({ pod }) => !passing.has(pod)) };
}

export type LabelledNode = KubernetesReport['nodes'][number] & {
  readonly labels?: Readonly<Record<string, string>>;
};

export const hasOtherOpenNode = ({ nodes }: KubernetesReport, node: string): boolean =>
  nodes.some(({ name, ready, cordoned }) => name !== node && ready && !cordoned);
