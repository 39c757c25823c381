import { compareNode, getItemKey, getItemLabel, pairItems } from './compare-node.ts';
import { compareWorkloads, hasReplicas, isPodWell, type WorkloadComparisonInput } from './compare-workloads.ts';
import {
  type AcceptedDifference,
  type Comparison,
  type Difference,
  differenceVerdicts,
  type NetworkReport,
  type WorkloadBaseline,
  type WorkloadOwners,
  type WorkloadReading,
} from './types.ts';

// - The journal has each node's baseline once, and the workloads' as changes. After the first node it only rises, and
//   a retry keeps it, so no loss becomes normal.
// - A comparison reads all workloads, but the hardware only of the latest 6 nodes and of 24 others in turn. It keeps
//   the worst 40 differences.
// - The final check adds the nodes, etcd, the API servers and the storage. A run that takes the cluster down on
//   purpose has none.

export interface ComparisonInput extends WorkloadComparisonInput {
  readonly kubernetes: WorkloadReading | { readonly problem: string };
  readonly accepted: readonly AcceptedDifference[];
  readonly muted: readonly string[];
  /** What the judge of signals has found (see domain/canary). */
  readonly signals?: readonly Difference[];
  readonly network?: NetworkReport | undefined;
}

/** What must not restart while a node is verified, or its new pods are watched. */
export interface RestartCount extends Pick<Difference, 'key' | 'node' | 'failsOn'> {
  readonly label: string;
  readonly count: number;
}

/** The pods of DaemonSets belong to the baselines of their nodes. */
function countAvailable({ workloads, budgets, cronJobs }: WorkloadReading): WorkloadBaseline {
  return Object.fromEntries([
    ...[...workloads]
      .filter(([key]) => !key.startsWith('DaemonSet '))
      .map(([key, { pods }]) => [key, pods.filter((pod) => isPodWell(pod) && !pod.isUnstable).length]),
    ...[...budgets].map(([key, { allowed }]) => [key, Math.min(1, allowed)]),
    ...[...(!cronJobs || 'problem' in cronJobs ? [] : cronJobs)].map(([key, { isReliable }]) => [
      key,
      Number(isReliable),
    ]),
  ]);
}

/** Returns the entries to record. Once a node has gone down, the baseline only rises, so no loss becomes normal. */
export function listBaselineChanges(
  baseline: WorkloadBaseline | undefined,
  reading: WorkloadReading,
  hasBegun: boolean,
): WorkloadBaseline {
  const gone = Object.fromEntries(Object.keys(baseline ?? {}).map((key) => [key, 0]));
  const changes = Object.entries({ ...gone, ...countAvailable(reading) }).filter(([key, count]) => {
    const before = baseline?.[key] ?? 0;
    return hasBegun ? count > before : count !== before;
  });
  return Object.fromEntries(changes);
}

/** Returns the owners to record, so that they are found even when they have no pod left. */
export const listOwnerChanges = (known: WorkloadOwners | undefined, { workloads }: WorkloadReading): WorkloadOwners =>
  Object.fromEntries(
    [...workloads].flatMap(([key, { ownerApi }]) => (ownerApi && ownerApi !== known?.[key] ? [[key, ownerApi]] : [])),
  );

const isAccepted = (
  { key, node, extent }: Pick<Difference, 'key' | 'node' | 'extent'>,
  accepted: readonly AcceptedDifference[],
): boolean =>
  accepted.some((one) => one.key === key && (one.extent === null || (one.node === node && extent <= one.extent)));

export const sortDifferences = (all: readonly Difference[]): readonly Difference[] =>
  all.toSorted((a, b) => differenceVerdicts.indexOf(b.verdict) - differenceVerdicts.indexOf(a.verdict));

export const withAccepted = (
  all: readonly Difference[],
  accepted: readonly AcceptedDifference[],
): readonly Difference[] =>
  all.map((one) =>
    one.verdict !== 'fine' && isAccepted(one, accepted)
      ? { ...one, verdict: 'fine', text: `${one.text} (accepted)` }
      : one,
  );

/** Compares the cluster with its baseline. Whatever time can heal is `settling` here; `trackPatience` ends that. */
export function compareWithBaseline(input: ComparisonInput): Comparison {
  const { baseline, kubernetes, nodes, accepted, muted } = input;
  const reading = 'problem' in kubernetes ? null : kubernetes;
  const unread: readonly Difference[] =
    baseline && 'problem' in kubernetes
      ? [
          {
            key: 'unread Kubernetes',
            node: null,
            verdict: 'settling',
            text: `the workloads cannot be read: ${kubernetes.problem}`,
            extent: 1,
          },
        ]
      : [];
  const found = [
    ...nodes.flatMap((node) => compareNode(node, reading, muted)),
    ...(reading ? compareWorkloads(input, reading) : unread),
    ...(input.signals ?? []),
    ...(input.network?.differences ?? []),
  ];
  const counted = new Set([
    ...Object.entries(baseline ?? {}).flatMap(([key, count]) => (count > 0 && hasReplicas(key) ? key : [])),
    ...nodes.flatMap((node) =>
      node.baseline.items
        .filter(({ kind, problem }) => kind === 'DaemonSet pod' && problem === undefined)
        .map(getItemKey),
    ),
  ]);
  const missing = new Set(found.filter(({ key, extent }) => extent > 0 && counted.has(key)).map(({ key }) => key));
  const latest = nodes.find(({ isLatest }) => isLatest)?.name;
  const differences = withAccepted(found, accepted).filter(
    ({ verdict, node }) => verdict !== 'fine' || node === null || node === latest,
  );
  return {
    workloads: reading && baseline ? { back: counted.size - missing.size, total: counted.size } : null,
    differences: sortDifferences(differences),
    ...(input.network && { network: input.network.counts }),
  };
}

/** A pod without a probe looks ready between its crashes, so its restarts are counted too. */
export function listRestartCounts({
  baseline,
  kubernetes,
  nodes,
  accepted,
  isDrained,
}: ComparisonInput): readonly RestartCount[] {
  const node = nodes.find(({ isLatest }) => isLatest);
  if (!node) return [];
  const own = pairItems(node).flatMap(([before, now]) =>
    now?.restarts === undefined
      ? []
      : { key: getItemKey(before), node: node.name, label: getItemLabel(now), count: now.restarts },
  );
  // A drain sends its pods to any node that is done.
  const watched = new Map((isDrained ? nodes : [node]).map(({ name, now }) => [now.kubernetesName, name]));
  const scheduled = [...('problem' in kubernetes ? [] : kubernetes.workloads)].flatMap(([key, { pods }]) =>
    pods
      .filter((pod) => watched.has(pod.node) && isPodWell(pod) && (baseline?.[key] ?? 0) > 0)
      .map((pod) => ({
        key,
        node: null,
        label: `pod ${pod.name}`,
        count: pod.restarts,
        failsOn: [String(watched.get(pod.node))],
      })),
  );
  return [...own, ...scheduled].filter((one) => !isAccepted({ ...one, extent: 1 }, accepted));
}

/** A node is not blamed for pods on nodes that the run has not touched. The comparison before the next node waits for them. */
export const excuseOtherNodes = ({ differences, ...rest }: Comparison): Comparison => ({
  ...rest,
  differences: sortDifferences(
    differences.map(({ isElsewhere, ...one }) => (isElsewhere ? { ...one, verdict: 'fine' } : one)),
  ),
});
