import type { AppRecord, RecordedFailure } from '../apps/types.ts';
import { formatNameList } from '../base/count-text.ts';
import { minuteMs, secondMs } from '../base/duration.ts';
import { listLostAbilities } from '../forecast/abilities.ts';
import { isWaitingForNode } from '../forecast/forecast.ts';
import type { DrainForecast, NodeTraits } from '../forecast/types.ts';
import { getAppName } from '../kubernetes/workload.ts';
import type { ComparedNode } from './compare-node.ts';
import { type RunFinding, type Subject, stopAfterPatience, toUnreadFinding, toWorkloadSubject } from './findings.ts';
import type { Workload, WorkloadBaseline, WorkloadPod, WorkloadReading } from './types.ts';

// - A missing replica passes if its pending pod needs a node that is away, if it was forecast to stay, or if its
//   owner wants fewer or is gone. An owner without a count wants what it had.
// - A failing pod may need a workload that is down as forecast. That excuses it only on an untouched node, or in a
//   retry.
// - A CronJob counts if it had not failed for a day, now fails only on returned nodes, and no node or whole workload
//   came back after its Job began.

/** What the record of applications adds to a comparison, which otherwise sees only one moment. */
export interface AppHistory {
  readonly apps: AppRecord;
  /** Since when all nodes are back, or null while one is not. */
  readonly backAt: number | null;
}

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
  /** A node is not blamed for pods on untouched nodes. The comparison before the next node waits for them. */
  readonly isVerifying?: boolean;
  /** A failed attempt may have stopped everything on the current node, also what cannot move. */
  readonly isRetry?: boolean;
  /** Absent while the applications are not seen. */
  readonly history?: AppHistory | undefined;
}

interface Scope extends Omit<WorkloadComparisonInput, 'nodes'> {
  readonly reading: WorkloadReading;
  /** The names of the returned nodes, by their names in Kubernetes. */
  readonly returned: ReadonlyMap<string | null, string>;
}

export const isPodWell = ({ problem }: WorkloadPod): boolean => problem === null;
export const hasReplicas = (key: string): boolean => !['budget', 'CronJob'].includes(toWorkloadSubject(key).kind);

const describeWorkload = (key: string) => ({ key, subject: toWorkloadSubject(key), node: null });

/** Splits what a workload lacks into the replicas that the forecast excuses, and the pods that it does not. */
function findShortfall(key: string, before: number, { pods, wanted, isRemoved }: Workload, scope: Scope) {
  const { away, returned, forecast = [] } = scope;
  const { placement } = scope.reading;
  const expected = Math.min(before, isRemoved ? pods.length : (wanted ?? before));
  const ready = pods.filter(isPodWell).length;
  const isStranded = ({ node, name }: WorkloadPod): boolean =>
    node === null
      ? placement !== undefined && isWaitingForNode(placement, name, away)
      : away.includes(node) && !returned.has(node);
  const failing = pods.filter((pod) => !isPodWell(pod) && !isStranded(pod));
  const stranded = pods.length - ready - failing.length;
  // An operator may create no pod at all while its node is away.
  const foreseen = forecast
    .flatMap((workload) => (workload.key === key ? workload.pods : []))
    .filter(({ fate }) => fate !== 'moves');
  const absent = Math.max(0, Math.min(expected - pods.length, foreseen.length - stranded));
  return { key, expected, ready, excused: stranded + absent, failing };
}

type Shortfall = ReturnType<typeof findShortfall>;

function explainShortfall(key: string, failing: readonly WorkloadPod[], { reading, returned, history }: Scope): string {
  const pod = failing.find(({ node }) => returned.has(node)) ?? failing[0];
  const reason = pod
    ? `${pod.name.split('/')[1]}${pod.node === null ? '' : ` on ${pod.node}`}: ${pod.problem}`
    : (reading.workloads.get(key)?.problem ?? 'a pod is missing');
  return history?.apps.get(key)?.refusal ?? reason;
}

const getProblem = (key: string, failing: readonly WorkloadPod[], { history, returned }: Scope) =>
  history?.apps.get(key)?.refusal ?? failing.find(({ node }) => returned.has(node))?.problem;

/** A client may fail as soon as its server is evicted, which is just before the new pod is created. */
const moveWindowMs = { before: 3 * minuteMs, after: 10 * secondMs };

/** Names the pods that came to a returned node shortly before this one failed. A shutdown only replaces those of DaemonSets. */
function describeMovesBefore({ at, pod }: RecordedFailure, { history, returned }: Scope): string {
  const isNear = (createdAt: number | null): boolean =>
    createdAt !== null && createdAt - at < moveWindowMs.after && at - createdAt < moveWindowMs.before;
  const moved = [...(history?.apps.values() ?? [])]
    .filter(({ key }) => toWorkloadSubject(key).kind === 'workload')
    .flatMap(({ key, pods }) =>
      pods
        .filter((appPod) => appPod.id !== pod && returned.has(appPod.node) && isNear(appPod.createdAt))
        .map(({ node, createdAt }) => ({ key, node, gapMs: Math.abs(at - Number(createdAt)) })),
    )
    .sort((a, b) => a.gapMs - b.gapMs);
  if (moved.length === 0) return '';
  const list = (names: readonly string[]): string => formatNameList([...new Set(names)]);
  return `; just before, ${list(moved.map(({ key }) => getAppName(key)))} moved to ${list(moved.map(({ node }) => node))}`;
}

/** A pod on an untouched node counts if it has failed since the run's nodes are back, or a step has left it unready. */
function judgeElsewhere({ key, failing }: Shortfall, scope: Scope): { readonly counts: boolean; readonly why: string } {
  const { history, isDrained, isVerifying, isRetry } = scope;
  const app = history?.apps.get(key);
  const isLater = (at: number | null): boolean => Number(at) > (history?.backAt ?? Number.POSITIVE_INFINITY);
  const isFailing = (pod: string): boolean => failing.some(({ name }) => name === pod);
  const failure =
    app?.isRollingOut || isRetry ? undefined : app?.failures.find(({ pod, at }) => isLater(at) && isFailing(pod));
  const areNew = failing.every(({ name }) => app?.pods.some(({ id, createdAt }) => id === name && isLater(createdAt)));
  return {
    counts: !isVerifying && (failure !== undefined || !(isDrained || areNew)),
    why: failure ? describeMovesBefore(failure, scope) : '',
  };
}

function awaitPods({ key, expected, ready, failing }: Shortfall, scope: Scope): Omit<RunFinding, 'text'> {
  const failsOn = [...new Set(failing.flatMap(({ node }) => scope.returned.get(node) ?? []))];
  const isStarting = failing.every((pod) => pod.isStarting || !scope.returned.has(pod.node));
  const blame = failsOn.length > 0 && {
    failsOn,
    ...(isStarting && { isStarting }),
    cause: `on ${formatNameList(failsOn)}: ${getProblem(key, failing, scope)}`,
  };
  const progress = [ready, ...new Set(failing.map(({ stage }) => stage).sort())].join();
  const isPulling = failing.some((pod) => pod.isPulling);
  return { ...describeWorkload(key), extent: expected - ready, ...stopAfterPatience, progress, isPulling, ...blame };
}

/** Nothing excuses a pod that starts first, wherever it is: the old one leaves only when it is ready. */
function judgeNewPod(shortfall: Shortfall, scope: Scope): RunFinding {
  const { key } = shortfall;
  const failing = scope.reading.workloads.get(key)?.pods.filter((pod) => !isPodWell(pod)) ?? [];
  const brief = `the new pod of ${getAppName(key)} is not ready`;
  const detail = explainShortfall(key, failing, scope);
  return {
    ...awaitPods({ ...shortfall, failing }, scope),
    text: `${brief}: ${detail}`,
    brief,
    detail,
    isOldPodServing: true,
  };
}

/** The pod's new node has had no chance to run it, so it is not blamed. */
function awaitVolume({ key, expected, ready, failing }: Shortfall): RunFinding {
  const app = getAppName(key);
  const holders = formatNameList([...new Set(failing.flatMap(({ volumeHolder }) => volumeHolder ?? []))]);
  return {
    ...describeWorkload(key),
    ...stopAfterPatience,
    subject: { kind: 'volume', app },
    extent: expected - ready,
    progress: String(ready),
    brief: `${app} waits for its volume`,
    text: `${key} cannot start: its volume is still attached to ${holders}; check the storage driver there`,
  };
}

/** @param down - a workload that is down as forecast, which others may need */
function judgeShortfall(shortfall: Shortfall, down: string | undefined, scope: Scope): RunFinding {
  const { key, expected, ready, excused, failing } = shortfall;
  const { returned, reading, isRetry } = scope;
  const about = { ...describeWorkload(key), extent: Math.max(0, expected - ready) };
  const pass = (text: string): RunFinding => ({ ...about, verdict: 'pass', text });
  if (ready >= expected)
    return pass(`${key} ${reading.workloads.get(key)?.isRemoved ? 'was removed' : `was scaled to ${expected}`}`);
  if (reading.workloads.get(key)?.oldPodOn) return judgeNewPod(shortfall, scope);
  if (ready + excused >= expected) return pass(`${key} waits for a node to return`);
  const areAll = (test: (pod: WorkloadPod) => boolean | undefined): boolean =>
    ready + excused + failing.length >= expected && failing.every(test);
  const isElsewhere = areAll(({ node }) => node !== null && !returned.has(node));
  if (down && (isElsewhere || isRetry) && areAll(({ hasStarted }) => hasStarted))
    return pass(`${key} may need ${down}, which is down`);
  const { counts = true, why = '' } = isElsewhere ? judgeElsewhere(shortfall, scope) : {};
  const detail = explainShortfall(key, failing, scope) + why;
  const text = `${key} has ${ready} of ${expected} ready: ${detail}`;
  if (!counts) return pass(text);
  if (areAll(({ volumeHolder }) => volumeHolder !== undefined && !returned.has(volumeHolder)))
    return awaitVolume(shortfall);
  return { ...awaitPods(shortfall, scope), isElsewhere, text, detail, brief: `${getAppName(key)} is not ready` };
}

/** While a node is away, a budget is meant to allow no further eviction. */
function compareBudget(key: string, { reading, away }: Scope): readonly RunFinding[] {
  const { allowed = 1, healthy = 0, expected = 0 } = reading.budgets.get(key) ?? {};
  if (allowed > 0 || healthy >= expected || away.length > 0) return [];
  const brief = `${key} allows no eviction`;
  const texts = { brief, text: `${brief}: ${healthy} of ${expected} pods are healthy`, progress: String(healthy) };
  return [{ ...describeWorkload(key), ...stopAfterPatience, ...texts, extent: expected - healthy }];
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

function compareCronJob(key: string, scope: Scope): readonly RunFinding[] {
  const { returned, reading } = scope;
  const { cronJobs } = reading;
  if (cronJobs && 'problem' in cronJobs) return [toUnreadFinding(key, `${key} cannot be read: ${cronJobs.problem}`)];
  const failure = cronJobs?.get(key)?.failure;
  if (!failure?.nodes.every((node) => returned.has(node)) || isDuringOutage(failure.startedAt, scope)) return [];
  const failsOn = failure.nodes.flatMap((node) => returned.get(node) ?? []);
  const text = `${key} used to succeed, but fails on ${formatNameList(failsOn)}: ${failure.reason}`;
  return [{ ...describeWorkload(key), ...stopAfterPatience, text, brief: `${key} fails`, extent: 1, failsOn }];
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
): readonly RunFinding[] {
  const { placement } = reading;
  const node = placement?.nodes.find((placementNode) => placementNode.name === now.kubernetesName);
  if (isReconfigured || !placement || !node || !baseline.traits) return [];
  // Most nodes come back unchanged, and need no pass over all pods.
  if (JSON.stringify(getNodeTraits(node)) === JSON.stringify(baseline.traits)) return [];
  return listLostAbilities(placement, node.name, baseline.traits).map(({ cause, reason, workloads }) => ({
    key: `ability ${cause}`,
    node: name,
    subject: { kind: 'node' },
    ...stopAfterPatience,
    text: `it can no longer run ${formatNameList(workloads.map(getAppName))}: ${reason}`,
    brief: `${formatNameList(workloads.map(getAppName))} can no longer run`,
    extent: 1,
  }));
}

function compareShortfalls(scope: Scope) {
  const { reading } = scope;
  const shortfalls = Object.entries(scope.baseline ?? {}).flatMap(([key, before]) => {
    const workload = reading.workloads.get(key) ?? { pods: [] };
    return hasReplicas(key) && workload.pods.filter(isPodWell).length < before
      ? findShortfall(key, before, workload, scope)
      : [];
  });
  const isDown = ({ key, ready, expected }: Shortfall): boolean =>
    ready === 0 && expected > 0 && !reading.workloads.get(key)?.oldPodOn;
  const down = shortfalls.find((shortfall) => isDown(shortfall) && shortfall.excused > 0)?.key;
  const findings = shortfalls.map(
    (shortfall): RunFinding => ({
      ...judgeShortfall(shortfall, down, scope),
      ...(isDown(shortfall) && { isDown: true }),
    }),
  );
  return { findings, down };
}

/** Compares only the replicas, for an upgrade that no run has recorded. */
export const compareReplicas = (
  input: Omit<WorkloadComparisonInput, 'nodes'>,
  returned: Scope['returned'],
  reading: WorkloadReading,
): readonly RunFinding[] => compareShortfalls({ ...input, returned, reading }).findings;

/** A missing replica passes only if the forecast said so, or its owner wants it so. */
export function compareWorkloads(input: WorkloadComparisonInput, reading: WorkloadReading): readonly RunFinding[] {
  const returned = new Map(input.nodes.map(({ name, now }) => [now.kubernetesName ?? name, name]));
  const scope = { ...input, reading, returned };
  const { findings, down } = compareShortfalls(scope);
  const listKeys = (kind: Subject['kind']) =>
    Object.entries(input.baseline ?? {}).flatMap(([key, before]) =>
      before > 0 && toWorkloadSubject(key).kind === kind ? key : [],
    );
  return [
    ...input.nodes.flatMap((node) => compareAbilities(node, scope)),
    ...findings,
    ...listKeys('budget').flatMap((key) => compareBudget(key, scope)),
    ...(down ? [] : listKeys('CronJob').flatMap((key) => compareCronJob(key, scope))),
  ];
}
