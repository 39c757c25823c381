import { formatNameList } from '../base/count-text.ts';
import { compareNode, getItemKey } from './compare-node.ts';
import { compareWorkloads, hasReplicas, isPodWell, type WorkloadComparisonInput } from './compare-workloads.ts';
import {
  type AcceptedDifference,
  type Assessment,
  isFinalStop,
  type RunFinding,
  toUnreadFinding,
  toWorkloadSubject,
} from './findings.ts';
import { toSubject } from './signals.ts';
import type { NetworkCounts, WorkloadBaseline, WorkloadOwners, WorkloadReading } from './types.ts';

// Lasting state is compared with a baseline, and signals are counted. Both give findings, which `clock.ts` turns into
// a wait or a verdict. docs/dev/comparison.md has the reasons.

export interface NetworkReport {
  readonly findings: readonly RunFinding[];
  readonly counts: NetworkCounts;
}

export interface JudgeInput extends WorkloadComparisonInput {
  readonly kubernetes: WorkloadReading | { readonly problem: string };
  readonly accepted: readonly AcceptedDifference[];
  readonly muted: readonly string[];
  /** See `countSignals`. */
  readonly signals?: readonly RunFinding[];
  readonly network?: NetworkReport | undefined;
}

/** The pods of DaemonSets belong to the baselines of their nodes. */
function countAvailable({ workloads, budgets, cronJobs }: WorkloadReading): WorkloadBaseline {
  return Object.fromEntries([
    ...[...workloads]
      .filter(([key]) => toWorkloadSubject(key).kind === 'workload')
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

const covers = (accepted: AcceptedDifference, { key, node, extent }: RunFinding): boolean =>
  accepted.key === key && (accepted.extent === null || (accepted.node === node && extent <= accepted.extent));

export const withAccepted = (
  all: readonly RunFinding[],
  accepted: readonly AcceptedDifference[],
): readonly RunFinding[] =>
  all.map((finding) =>
    finding.verdict !== 'pass' && accepted.some((other) => covers(other, finding))
      ? { ...finding, verdict: 'pass', text: `${finding.text} (accepted)` }
      : finding,
  );

/** An application that lacks a pod and has crashed is one finding, which the user accepts once. Its crashes end the wait. */
function joinByApp(state: readonly RunFinding[], signals: readonly RunFinding[]): readonly RunFinding[] {
  const getApp = ({ subject, verdict, isElsewhere }: RunFinding) =>
    subject.app && verdict === 'stop' && !isElsewhere ? toSubject(subject.app) : null;
  const lacking = new Set(state.map(getApp));
  const joined = signals.filter(({ subject }) => subject.kind === 'pods' && lacking.has(subject.app ?? ''));
  return [
    ...state.map((finding): RunFinding => {
      const stop = joined.find((other) => isFinalStop(other) && other.subject.app === getApp(finding));
      if (!stop) return finding;
      const { brief, since, counts, reason } = stop;
      const failsOn = [...new Set([...(stop.failsOn ?? []), ...(finding.failsOn ?? [])])];
      const blame = finding.failsOn && { failsOn, cause: `on ${formatNameList(failsOn)}: ${reason}` };
      return { ...finding, ...blame, text: `${finding.brief}: ${reason}`, brief, since, counts, waitUntil: undefined };
    }),
    ...signals.filter((finding) => !joined.includes(finding)),
  ];
}

function countWorkloads({ baseline, nodes }: JudgeInput, state: readonly RunFinding[]): Assessment['workloads'] {
  const counted = new Set([
    ...Object.entries(baseline ?? {}).flatMap(([key, count]) => (count > 0 && hasReplicas(key) ? key : [])),
    ...nodes.flatMap((node) =>
      node.baseline.items
        .filter(({ kind, problem }) => kind === 'DaemonSet pod' && problem === undefined)
        .map(getItemKey),
    ),
  ]);
  const missing = new Set(
    state
      .filter(({ key, extent, isOldPodServing }) => extent > 0 && counted.has(key) && !isOldPodServing)
      .map(({ key }) => key),
  );
  return { back: counted.size - missing.size, total: counted.size };
}

export function judge(input: JudgeInput): Assessment {
  const { baseline, kubernetes, nodes, accepted, muted, signals = [], network } = input;
  const reading = 'problem' in kubernetes ? null : kubernetes;
  const state = [
    ...nodes.flatMap((node) => compareNode(node, reading, muted)),
    ...(reading ? compareWorkloads(input, reading) : []),
    ...(baseline && 'problem' in kubernetes
      ? [toUnreadFinding('unread Kubernetes', `the workloads cannot be read: ${kubernetes.problem}`)]
      : []),
    ...(network?.findings ?? []),
  ];
  const latest = nodes.find(({ isLatest }) => isLatest)?.name;
  return {
    workloads: reading && baseline ? countWorkloads(input, state) : null,
    findings: withAccepted(joinByApp(state, signals), accepted).filter(
      ({ verdict, node }) => verdict !== 'pass' || node === null || node === latest,
    ),
    network: network?.counts,
  };
}
