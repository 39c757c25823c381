import { formatNameList } from '../count-text.ts';
import { minuteMs } from '../duration.ts';
import { listLostAbilities } from '../forecast/abilities.ts';
import { isWaitingForNode } from '../forecast/forecast.ts';
import type { DrainForecast, NodeTraits } from '../forecast/types.ts';
import type { ComparedNode } from './compare-node.ts';
import { type AppHistory, describeMovesBefore } from './moves.ts';
import type { Difference, Workload, WorkloadBaseline, WorkloadPod, WorkloadReading } from './types.ts';

// - A missing replica is fine if its pending pod needs a node that is away, if it was forecast to stay, or if its
//   owner wants fewer or is gone. An owner without a count wants what it had.
// - A failing pod may need a workload that is down as forecast. That excuses it only on an untouched node, or in a
//   retry.
// - A CronJob counts if it had not failed for a day, now fails only on returned nodes, and no node or whole workload
//   came back after its Job began.

export interface WorkloadComparisonInput {
  /** Undefined if Kubernetes could not be read before the run, or the journal is older. */
  readonly baseline: WorkloadBaseline | undefined;
  /** The nodes that have gone down and come back. */
  readonly nodes: readonly ComparedNode[];
  /** The Kubernetes names of the nodes that the run keeps drained or down. */
  readonly away: readonly string[];
  /** What was forecast for those nodes. */
  readonly forecast?: DrainForecast;
  /** A drain does not wait for the pods that start on nodes which the run has not touched. */
  readonly isDrained: boolean;
  /** A failed attempt may have stopped everything on the current node, also what cannot move. */
  readonly isRetry?: boolean;
  /** Absent while the applications are not seen. */
  readonly history?: AppHistory | undefined;
}

interface Scope extends WorkloadComparisonInput {
  readonly reading: WorkloadReading;
  /** The names of the returned nodes, by their names in Kubernetes. */
  readonly returned: ReadonlyMap<string | null, string>;
}

export const isPodWell = ({ problem }: WorkloadPod): boolean => problem === null;
const isBudget = (key: string): boolean => key.startsWith('PodDisruptionBudget ');
const isCronJob = (key: string): boolean => key.startsWith('CronJob ');
export const hasReplicas = (key: string): boolean => !isBudget(key) && !isCronJob(key);

/** Splits what a workload lacks into the replicas that the forecast excuses, and the pods that it does not. */
function findShortfall(key: string, before: number, { pods, wanted, isRemoved }: Workload, scope: Scope) {
  const {
    away,
    returned,
    forecast = [],
    reading: { placement },
  } = scope;
  const expected = Math.min(before, isRemoved ? pods.length : (wanted ?? before));
  const ready = pods.filter(isPodWell).length;
  const isStranded = ({ node, name }: WorkloadPod): boolean =>
    node === null
      ? placement !== undefined && isWaitingForNode(placement, name, away)
      : away.includes(node) && !returned.has(node);
  const failing = pods.filter((pod) => !isPodWell(pod) && !isStranded(pod));
  const stranded = pods.length - ready - failing.length;
  // An operator may create no pod at all while its node is away.
  const foreseen = forecast.flatMap((one) => (one.key === key ? one.pods : [])).filter(({ fate }) => fate !== 'moves');
  const absent = Math.max(0, Math.min(expected - pods.length, foreseen.length - stranded));
  return { key, expected, ready, excused: stranded + absent, failing };
}

type Shortfall = ReturnType<typeof findShortfall>;

function describeFailure({ key, expected, ready, failing }: Shortfall, { reading, returned, history }: Scope): string {
  const pod = failing.find(({ node }) => returned.has(node)) ?? failing[0];
  const reason = pod
    ? `${pod.name.split('/')[1]}${pod.node === null ? '' : ` on ${pod.node}`}: ${pod.problem}`
    : (reading.workloads.get(key)?.problem ?? 'a pod is missing');
  return `${key} has ${ready} of ${expected} ready: ${history?.apps.get(key)?.refusal ?? reason}`;
}

const getProblem = (key: string, failing: readonly WorkloadPod[], { history, returned }: Scope) =>
  history?.apps.get(key)?.refusal ?? failing.find(({ node }) => returned.has(node))?.problem;

/** Null unless a failing pod was seen ready during the run. The text says what moved before it failed, if anything. */
function explainLateFailure({ key, failing }: Shortfall, { history, returned, isRetry }: Scope): string | null {
  const app = history?.apps.get(key);
  if (!history || !app || app.isRollingOut || isRetry) return null;
  const failure = app.failures.find(
    ({ pod, at }) => at > (history.backAt ?? at) && failing.some(({ name }) => name === pod),
  );
  return failure ? describeMovesBefore(failure, history, returned) : null;
}

/** @param down - a workload that is down as forecast, which others may need */
function judgeShortfall(shortfall: Shortfall, down: string | undefined, scope: Scope): Difference {
  const { key, expected, ready, excused, failing } = shortfall;
  const { returned, reading, isDrained, isRetry } = scope;
  const about = { key, node: null, extent: Math.max(0, expected - ready) };
  const fine = (text: string): Difference => ({ ...about, verdict: 'fine', text: `${key} ${text}` });
  if (ready >= expected)
    return fine(reading.workloads.get(key)?.isRemoved ? 'was removed' : `was scaled to ${expected}`);
  if (ready + excused >= expected) return fine('waits for a node to return');
  const areAll = (test: (pod: WorkloadPod) => boolean | undefined): boolean =>
    ready + excused + failing.length >= expected && failing.every(test);
  const isElsewhere = areAll(({ node }) => node !== null && !returned.has(node));
  if (down && (isElsewhere || isRetry) && areAll(({ hasStarted }) => hasStarted))
    return fine(`may need ${down}, which is down`);
  const lateFailure = isElsewhere ? explainLateFailure(shortfall, scope) : null;
  const failsOn = [...new Set(failing.flatMap(({ node }) => returned.get(node) ?? []))];
  return {
    ...about,
    verdict: isElsewhere && isDrained && lateFailure === null ? 'fine' : 'settling',
    text: describeFailure(shortfall, scope) + (lateFailure ?? ''),
    ...(lateFailure !== null && { wasReady: true }),
    progress: [ready, ...new Set(failing.map(({ stage }) => stage).sort())].join(),
    ...(isElsewhere && { isElsewhere }),
    ...(failsOn.length > 0 && { failsOn, cause: `on ${formatNameList(failsOn)}: ${getProblem(key, failing, scope)}` }),
    ...describeActivity(failing),
  };
}

const describeActivity = (failing: readonly WorkloadPod[]): Pick<Difference, 'isPulling' | 'crashes'> => ({
  ...(failing.some(({ isPulling }) => isPulling) && { isPulling: true }),
  ...(failing.length > 0 &&
    failing.every(({ isCrashing }) => isCrashing) && { crashes: Math.min(...failing.map(({ restarts }) => restarts)) }),
});

/** While a node is away, a budget is meant to allow no further eviction. */
function compareBudget(key: string, { reading, away }: Scope): readonly Difference[] {
  const { allowed = 1, healthy = 0, expected = 0 } = reading.budgets.get(key) ?? {};
  if (allowed > 0 || healthy >= expected || away.length > 0) return [];
  const text = `${key} allows no eviction: ${healthy} of ${expected} pods are healthy`;
  return [{ key, node: null, verdict: 'settling', text, extent: expected - healthy, progress: String(healthy) }];
}

/** A workload that came back later than this after a job's start is not taken for the cause of its failure. */
const maxOutageMs = 30 * minuteMs;

/** Whether the job may have failed because the run had its node or a whole workload down. */
function isDuringOutage(startedAt: number, { baseline, reading, returned }: Scope): boolean {
  const isLater = (at = 0): boolean => at > startedAt && at - startedAt < maxOutageMs;
  return (
    [...reading.nodes].some(([name, { readySince = 0 }]) => returned.has(name) && readySince > startedAt) ||
    [...reading.workloads].some(
      ([key, { pods }]) => baseline?.[key] && pods.length > 0 && pods.every(({ readySince }) => isLater(readySince)),
    )
  );
}

function compareCronJob(key: string, scope: Scope): readonly Difference[] {
  const {
    reading: { cronJobs },
    returned,
  } = scope;
  const about = { key, node: null, verdict: 'settling', extent: 1 } as const;
  if (cronJobs && 'problem' in cronJobs) return [{ ...about, text: `${key} cannot be read: ${cronJobs.problem}` }];
  const failure = cronJobs?.get(key)?.failure;
  if (!failure?.nodes.every((node) => returned.has(node)) || isDuringOutage(failure.startedAt, scope)) return [];
  const failsOn = failure.nodes.flatMap((node) => returned.get(node) ?? []);
  return [
    { ...about, text: `${key} used to succeed, but fails on ${formatNameList(failsOn)}: ${failure.reason}`, failsOn },
  ];
}

export const getNodeTraits = ({ labels, taints, allocatable }: NodeTraits): NodeTraits => ({
  labels,
  taints,
  allocatable,
});

/** A new configuration may taint or relabel a node on purpose. */
function compareAbilities(
  { name, baseline, now, isReconfigured }: ComparedNode,
  { reading }: Scope,
): readonly Difference[] {
  const { placement } = reading;
  const node = placement?.nodes.find((one) => one.name === now.kubernetesName);
  if (isReconfigured || !placement || !node || !baseline.traits) return [];
  // Most nodes come back unchanged, and need no pass over all pods.
  if (JSON.stringify(getNodeTraits(node)) === JSON.stringify(baseline.traits)) return [];
  return listLostAbilities(placement, node.name, baseline.traits).map(({ cause, reason, workloads }) => ({
    key: `ability ${cause}`,
    node: name,
    verdict: 'settling',
    text: `it can no longer run ${formatNameList(workloads.map((key) => key.replace(/^\S+ /, '')))}: ${reason}`,
    extent: 1,
  }));
}

/** A missing replica is fine only if the forecast said so, or its owner wants it so. */
export function compareWorkloads(input: WorkloadComparisonInput, reading: WorkloadReading): readonly Difference[] {
  const returned = new Map(input.nodes.map(({ name, now }) => [now.kubernetesName ?? name, name]));
  const scope = { ...input, reading, returned };
  const entries = Object.entries(input.baseline ?? {}).filter(([, before]) => before > 0);
  const shortfalls = entries.flatMap(([key, before]) => {
    const workload = reading.workloads.get(key) ?? { pods: [] };
    return hasReplicas(key) && workload.pods.filter(isPodWell).length < before
      ? findShortfall(key, before, workload, scope)
      : [];
  });
  const down = shortfalls.find(({ ready, excused }) => ready === 0 && excused > 0)?.key;
  const keys = entries.map(([key]) => key);
  return [
    ...input.nodes.flatMap((node) => compareAbilities(node, scope)),
    ...shortfalls.map((one) => judgeShortfall(one, down, scope)),
    ...keys.filter(isBudget).flatMap((key) => compareBudget(key, scope)),
    ...(down ? [] : keys.filter(isCronJob).flatMap((key) => compareCronJob(key, scope))),
  ];
}
