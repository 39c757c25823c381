import { type ComparedNode, compareNode, getItemKey, getItemLabel, pairItems } from './compare-node.ts';
import {
  type AcceptedDifference,
  type Comparison,
  type Difference,
  differenceVerdicts,
  type Workload,
  type WorkloadBaseline,
  type WorkloadPod,
  type WorkloadReading,
} from './types.ts';

export interface ComparisonInput {
  /** Undefined if Kubernetes could not be read before the run, or the journal is older. */
  readonly baseline: WorkloadBaseline | undefined;
  readonly kubernetes: WorkloadReading | { readonly problem: string };
  /** The nodes that have gone down and come back. */
  readonly nodes: readonly ComparedNode[];
  /** The Kubernetes names of the nodes that the run keeps drained or down. Some pods have nowhere to go then. */
  readonly away: readonly string[];
  /** Right after a drain, only the pods on the nodes that have come back count. */
  readonly isDrained: boolean;
  readonly accepted: readonly AcceptedDifference[];
  readonly muted: readonly string[];
}

/** What must not restart while the latest node is being verified. */
export interface RestartCount extends Pick<Difference, 'key' | 'node'> {
  readonly label: string;
  readonly count: number;
}

const isReady = ({ problem }: WorkloadPod): boolean => problem === null;
const isBudget = (key: string): boolean => key.startsWith('PodDisruptionBudget ');

/** The pods of DaemonSets belong to the baselines of their nodes. */
function countAvailable({ workloads, budgets }: WorkloadReading): WorkloadBaseline {
  return Object.fromEntries([
    ...[...workloads]
      .filter(([key]) => !key.startsWith('DaemonSet '))
      .map(([key, { pods }]) => [key, pods.filter((pod) => isReady(pod) && !pod.isUnstable).length]),
    ...[...budgets].map(([key, { allowed }]) => [key, Math.min(1, allowed)]),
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

interface WorkloadScope {
  readonly touched: ReadonlySet<string | null>;
  /** Whether a pod that is not ready holds the run up. Null if every missing replica does. */
  readonly isAwaited: ((pod: WorkloadPod) => boolean) | null;
}

function getWorkloadScope(
  { nodes, away, isDrained, baseline }: ComparisonInput,
  { workloads }: WorkloadReading,
): WorkloadScope {
  const touched = new Set(nodes.flatMap(({ now }) => now.kubernetesName ?? []));
  if (away.length === 0) return { touched, isAwaited: null };
  const isStranded = ({ node }: WorkloadPod): boolean => node === null || away.includes(node);
  // A pod may need one that is stranded. It then only has to show that its node can start it.
  const hasStranded = [...workloads].some(
    ([key, { pods }]) => pods.filter(isReady).length < (baseline?.[key] ?? 0) && pods.some(isStranded),
  );
  return {
    touched,
    isAwaited: (pod) =>
      !isStranded(pod) && (!isDrained || touched.has(pod.node ?? '')) && !(hasStranded && pod.hasStarted),
  };
}

function compareWorkload(
  key: string,
  before: number,
  { pods, wanted, problem }: Workload,
  { touched, isAwaited }: WorkloadScope,
): Difference | null {
  const ready = pods.filter(isReady).length;
  if (ready >= before) return null;
  const expected = Math.min(before, wanted ?? pods.length);
  const about = { key, node: null, extent: 0 };
  if (ready >= expected)
    return {
      ...about,
      verdict: 'fine',
      text: `${key} was ${expected === 0 && wanted === undefined ? 'removed' : `scaled to ${expected}`}`,
    };
  const waiting = pods.filter((pod) => !isReady(pod) && (isAwaited?.(pod) ?? true));
  if (isAwaited && waiting.length === 0)
    return { ...about, verdict: 'fine', text: `${key} waits for a node to return` };
  const pod = waiting.find(({ node }) => touched.has(node)) ?? waiting[0];
  const reason = pod
    ? `${pod.name.split('/')[1]}${pod.node === null ? '' : ` on ${pod.node}`}: ${pod.problem}`
    : (problem ?? 'a pod is missing');
  return {
    ...about,
    verdict: 'settling',
    text: `${key} has ${ready} of ${expected} ready: ${reason}`,
    extent: expected - ready,
    progress: [ready, ...new Set(waiting.map(({ stage }) => stage).sort())].join(),
    ...(waiting.length > 0 &&
      waiting.every(({ node }) => node !== null && !touched.has(node)) && { isElsewhere: true }),
  };
}

function compareWorkloads(input: ComparisonInput, reading: WorkloadReading): readonly Difference[] {
  const scope = getWorkloadScope(input, reading);
  return Object.entries(input.baseline ?? {}).flatMap(([key, before]): Difference | readonly Difference[] => {
    if (!isBudget(key)) return compareWorkload(key, before, reading.workloads.get(key) ?? { pods: [] }, scope) ?? [];
    const { allowed = 1, healthy = 0, expected = 0 } = reading.budgets.get(key) ?? {};
    if (before === 0 || allowed > 0 || healthy >= expected || scope.isAwaited) return [];
    const text = `${key} allows no eviction: ${healthy} of ${expected} pods are healthy`;
    return { key, node: null, verdict: 'settling', text, extent: expected - healthy, progress: String(healthy) };
  });
}

const isAccepted = (
  { key, node, extent }: Pick<Difference, 'key' | 'node' | 'extent'>,
  accepted: readonly AcceptedDifference[],
): boolean =>
  accepted.some((one) => one.key === key && (one.extent === null || (one.node === node && extent <= one.extent)));

export const sortDifferences = (all: readonly Difference[]): readonly Difference[] =>
  all.toSorted((a, b) => differenceVerdicts.indexOf(b.verdict) - differenceVerdicts.indexOf(a.verdict));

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
  ];
  const counted = new Set([
    ...Object.entries(baseline ?? {}).flatMap(([key, count]) => (count > 0 && !isBudget(key) ? key : [])),
    ...nodes.flatMap((node) =>
      node.baseline.items
        .filter(({ kind, problem }) => kind === 'DaemonSet pod' && problem === undefined)
        .map(getItemKey),
    ),
  ]);
  const missing = new Set(
    found.filter(({ key, verdict }) => verdict !== 'fine' && counted.has(key)).map(({ key }) => key),
  );
  const latest = nodes.find(({ isLatest }) => isLatest)?.name;
  const differences = found
    .map(
      (one): Difference =>
        one.verdict !== 'fine' && isAccepted(one, accepted)
          ? { ...one, verdict: 'fine', text: `${one.text} (accepted)` }
          : one,
    )
    .filter(({ verdict, node }) => verdict !== 'fine' || node === null || node === latest);
  return {
    workloads: reading && baseline ? { back: counted.size - missing.size, total: counted.size } : null,
    differences: sortDifferences(differences),
  };
}

/** A pod without a probe looks ready between its crashes, so its restarts are counted too. */
export function listRestartCounts({ baseline, kubernetes, nodes, accepted }: ComparisonInput): readonly RestartCount[] {
  const node = nodes.find(({ isLatest }) => isLatest);
  if (!node) return [];
  const own = pairItems(node).flatMap(([before, now]) =>
    now?.restarts === undefined
      ? []
      : { key: getItemKey(before), node: node.name, label: getItemLabel(now), count: now.restarts },
  );
  const scheduled = [...('problem' in kubernetes ? [] : kubernetes.workloads)].flatMap(([key, { pods }]) =>
    pods
      .filter((pod) => pod.node === node.now.kubernetesName && isReady(pod) && (baseline?.[key] ?? 0) > 0)
      .map(({ name, restarts }) => ({ key, node: null, label: `pod ${name}`, count: restarts })),
  );
  return [...own, ...scheduled].filter((one) => !isAccepted({ ...one, extent: 1 }, accepted));
}

/** A node is not blamed for pods on nodes that the run has not touched. The comparison before the next node waits for them. */
export const excuseOtherNodes = ({ workloads, differences }: Comparison): Comparison => ({
  workloads,
  differences: sortDifferences(
    differences.map(({ isElsewhere, ...one }) => (isElsewhere ? { ...one, verdict: 'fine' } : one)),
  ),
});
