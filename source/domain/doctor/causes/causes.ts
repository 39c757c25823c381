import { getLastList } from '../../base/loaded.ts';
import {
  type FindingName,
  findingNames,
  findingRulesByName,
  hasTrait,
  isApplicationFinding,
  isProblemFinding,
  statusCauses,
} from '../../cluster/status/finding-kinds.ts';
import { parseTimeAndLevel } from '../../logs/line.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import {
  compareBySeverity,
  type DoctorFinding,
  type FindingPass,
  hasTopic,
  isAboutEtcd,
  isAlone,
  isEtcdStatus,
  isPermanentFailure,
} from '../finding.ts';
import { beganBefore, dependsOn, fitsInTime, maxReportDelayMs } from './dependence.ts';

/** Logs lose their oldest lines, and start anew with each boot. */
function isAtStartOfLog(since: number, { node, getReading }: DiagnosedNode): boolean {
  return [getReading('kernelLog'), getReading('serviceLog', 'controller-runtime'), getReading('etcdLog')].some(
    (log) => {
      const start = parseTimeAndLevel(getLastList(log)[0] ?? '', 0).time;
      return start !== null && Math.abs(since + node.clockDifferenceMs - start) < maxReportDelayMs;
    },
  );
}

/** Talos and the kubelet keep only the last restarts, and the last update of a diagnostic. */
const isDatedByLastAttempt = (finding: DoctorFinding): boolean =>
  isPermanentFailure(finding) || ['network-pod', 'system-pod', 'diagnostic', 'address-overlap'].includes(finding.name);

/** Marks the findings whose real start may be out of sight, unless their check knows. */
export const markUnseenStarts: FindingPass = (findings, { diagnosedNodes: nodes }) => {
  const byAddress = new Map<string | null, DiagnosedNode>(
    nodes.map((diagnosed) => [diagnosed.node.address, diagnosed]),
  );
  return findings.map((finding) => {
    const { name, since, node } = finding;
    const diagnosed = byAddress.get(node);
    if (since == null || finding.mayBeOlder !== undefined || hasTrait(name, 'dated')) return finding;
    // Kubernetes' events tell only when they last occurred.
    const mayBeOlder = isDatedByLastAttempt(finding) || !diagnosed || isAtStartOfLog(since, diagnosed);
    return mayBeOlder ? { ...finding, mayBeOlder } : finding;
  });
};

/** An earlier effect shows that the cause's time is not its start. Pods may have failed earlier on their own. */
export const withoutRefutedStart = (cause: DoctorFinding, effects: readonly DoctorFinding[]): DoctorFinding =>
  !hasTrait(cause.name, 'one-off') && effects.some((finding) => !finding.pods && beganBefore(finding, cause))
    ? { ...cause, since: null }
    : cause;

/** Findings indexed by name and node. Cluster-wide findings have no node. */
type FindingIndex = ReadonlyMap<string, readonly DoctorFinding[]>;

const toIndexKey = (name: FindingName, node: string | null): string => `${name} ${node ?? ''}`;

/** A shutdown has the same effects before it counts as stuck, and no cause. */
const getCausalName = (finding: DoctorFinding): FindingName => (hasTopic(finding, 'shutdown') ? 'stuck' : finding.name);

/**
 * The one rule: a lower rung is a cause only if it still holds (see `markBystanders`), and the effect depends on it.
 * Lists such causes, best first, from the cluster, the finding's node and the nodes that it concerns.
 */
function listPossibleCauses(effect: DoctorFinding, index: FindingIndex): readonly DoctorFinding[] {
  const nodes = [...new Set([null, effect.node, ...(effect.concerns ?? [])])];
  return (findingRulesByName[getCausalName(effect)].causes ?? [])
    .flatMap((name) => nodes.flatMap((node) => index.get(toIndexKey(name, node)) ?? []))
    .filter((finding) => finding !== effect && dependsOn(effect, finding));
}

/** Returns a function that gives the cause of a status among these findings. Only etcd's can lie outside its node. */
export function createStatusCauseLookup(findings: readonly DoctorFinding[]) {
  const index: FindingIndex = Map.groupBy(findings, ({ name, node }) => toIndexKey(name, node));
  const listOn = (node: string | null, names: readonly FindingName[]) =>
    names.flatMap((name) => index.get(toIndexKey(name, node)) ?? []);
  return (status: DoctorFinding): DoctorFinding | undefined => {
    const names = isEtcdStatus(status) ? statusCauses.etcd : statusCauses.node;
    const onNode = status.node === null ? [] : listOn(status.node, names);
    const inCluster = isEtcdStatus(status) ? listOn(null, names).filter(isAboutEtcd) : [];
    return onNode[0] ?? inCluster[0];
  };
}

export interface CauseWithEffects {
  readonly cause: DoctorFinding;
  readonly follows: readonly DoctorFinding[];
}

const isQuorumFinding = ({ name }: DoctorFinding): boolean => name === 'etcd-quorum';

const compareByKind = (a: DoctorFinding, b: DoctorFinding): number =>
  findingNames.indexOf(a.name) - findingNames.indexOf(b.name);

/** Rank 0 is the most urgent. Among warnings, those that have broken something else come first. */
function getUrgencyRank({ cause, follows }: CauseWithEffects): number {
  const isBad = ({ severity, name }: DoctorFinding): boolean =>
    severity === 'bad' && name !== 'dns' && name !== 'unknown';
  if (isApplicationFinding(cause)) return 5;
  // It stops all writes, in the whole cluster.
  if (cause.name === 'etcd-alarm') return 0;
  // A full data volume does not endanger its node.
  if (cause.name === 'disk-full' && cause.isAlone) return 3;
  if ([cause, ...follows].some(isBad)) return 1;
  if (follows.length > 0) return 2;
  return hasTrait(cause.name, 'lasting') ? 4 : 3;
}

/**
 * Lists each finding once, either as a cause or under its root cause. A lost etcd quorum always gets its own entry,
 * which is sorted directly after the entries that caused it.
 */
export function groupByRootCause(findings: readonly DoctorFinding[]): readonly CauseWithEffects[] {
  const index = Map.groupBy(
    findings.filter((finding) => !isAlone(finding)),
    (finding) => toIndexKey(getCausalName(finding), finding.node),
  );
  const findRoot = (finding: DoctorFinding, visited: readonly DoctorFinding[] = []): DoctorFinding => {
    // A link without a time must not lead to a root that began too late. An application never splits a node's chain.
    const isEarlier = (doctorFinding: DoctorFinding): boolean =>
      visited.every(
        (effect) => effect.pods || !beganBefore(effect, doctorFinding) || fitsInTime(effect, doctorFinding),
      );
    const named = finding.causeKey === undefined ? [] : findings.filter(({ key }) => key === finding.causeKey);
    const timely = named.filter((doctorFinding) => doctorFinding.mayBeOlder || !beganBefore(finding, doctorFinding));
    const cause = isQuorumFinding(finding)
      ? undefined
      : [...listPossibleCauses(finding, index), ...timely].find(isEarlier);
    if (cause === undefined) return finding;
    if (!visited.includes(cause)) return findRoot(cause, [...visited, finding]);
    // In a cycle of causes, the same finding must be the root wherever the search starts.
    const cycle = [...visited.slice(visited.indexOf(cause)), finding];
    return findings.filter((doctorFinding) => cycle.includes(doctorFinding)).toSorted(compareByKind)[0] ?? finding;
  };
  const suspects = findings
    .filter(isQuorumFinding)
    .flatMap((quorum) => listPossibleCauses(quorum, index))
    .filter(({ severity }) => severity === 'bad');
  const quorumCauses = new Set(suspects.map((finding) => findRoot(finding)));
  const getRank = (problem: CauseWithEffects): number =>
    isQuorumFinding(problem.cause) ? -1 : quorumCauses.has(problem.cause) ? -2 : getUrgencyRank(problem);
  const roots = new Set(findings.map((finding) => findRoot(finding)));
  return [...Map.groupBy(findings, (finding) => (roots.has(finding) ? finding : findRoot(finding)))]
    .map(([cause, group]) => ({ cause, follows: group.filter((finding) => finding !== cause).toSorted(compareByKind) }))
    .toSorted(
      (a, b) => getRank(a) - getRank(b) || compareByKind(a.cause, b.cause) || compareBySeverity(a.cause, b.cause),
    );
}

/** Checks whether a notice that is not a known cause is still worth quoting under this problem. */
export const mayExplain = (notice: DoctorFinding, problem: DoctorFinding): boolean =>
  notice.name === 'log-errors'
    ? !isApplicationFinding(problem) && (problem.node === null || problem.node === notice.node)
    : problem.node === notice.node &&
      findingRulesByName[problem.name].causes?.includes(notice.name) === true &&
      dependsOn(problem, { ...notice, severity: 'warning' });

/** Returns true if the cause or any effect is a problem. A notice that causes a problem thus counts as one. */
export const includesProblem = ({ cause, follows }: CauseWithEffects): boolean =>
  [cause, ...follows].some(isProblemFinding);
