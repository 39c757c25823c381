import { hourMs, minuteMs } from '../duration.ts';
import {
  type FindingName,
  findingNames,
  findingRulesByName,
  hasTrait,
  isApplicationFinding,
  isProblemFinding,
} from '../finding-kinds.ts';
import { getLastList } from '../loaded.ts';
import { parseTimeAndLevel } from '../logs/line.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import { compareBySeverity, type DoctorFinding, type FindingPass, isPermanentFailure } from './finding.ts';

/** A cause may show only after some timeouts and retries. */
const maxReportDelayMs = 5 * minuteMs;

/** A volume that cannot be closed keeps the time of its last phase change. */
const beganBefore = (effect: DoctorFinding, { since }: DoctorFinding): boolean =>
  effect.name !== 'volume' && effect.since != null && since != null && since - effect.since > maxReportDelayMs;

/** Logs lose their oldest lines, and start anew with each boot. */
function isAtStartOfLog(since: number, { node, getDetail }: DiagnosedNode): boolean {
  return [getDetail('kernelLog'), getDetail('serviceLog', 'controller-runtime'), getDetail('etcdLog')].some((log) => {
    const start = parseTimeAndLevel(getLastList(log)[0] ?? '', 0).time;
    return start !== null && Math.abs(since + node.clockDifferenceMs - start) < maxReportDelayMs;
  });
}

/** Talos and the kubelet keep only the last restarts, and the last update of a diagnostic. */
const isDatedByLastAttempt = (finding: DoctorFinding): boolean =>
  isPermanentFailure(finding) || ['network-pod', 'system-pod', 'diagnostic', 'address-overlap'].includes(finding.name);

/** Marks the findings whose real start may be out of sight, unless their check knows. */
export const markUnseenStarts: FindingPass = (findings, nodes) => {
  const byAddress = new Map<string | null, DiagnosedNode>(nodes.map((one) => [one.node.address, one]));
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
  !hasTrait(cause.name, 'incident') && effects.some((one) => !one.pods && beganBefore(one, cause))
    ? { ...cause, since: null }
    : cause;

const joinEvidenceText = ({ evidence = [] }: DoctorFinding): string => evidence.map(({ text }) => text).join('\n');

const getServiceId = ({ key }: DoctorFinding): string | null => /^(?:service|image):(.*)/.exec(key)?.[1] ?? null;

/** Go's resolver starts each of its errors with "lookup NAME". */
const failedLookupPattern = /\blookup [\w.-]+(?: on \S+)?: /;
/** These errors prove that the registry's name was resolved. */
const registryResponsePattern = /\b40[134]\b|NotFound|unauthorized|denied|x509/i;

/** A DNS failure only explains problems that involve a name lookup. */
function dependsOnDns(effect: DoctorFinding): boolean {
  const quotes = joinEvidenceText(effect);
  if (effect.name === 'image-pull' && !registryResponsePattern.test(quotes)) return true;
  return effect.key === 'clock:sync' || failedLookupPattern.test(quotes);
}

const servicesUnrelatedToEtcd = ['kubelet', 'dashboard', 'syslogd', 'auditd'];

const isEtcdFinding = ({ name, key }: DoctorFinding): boolean =>
  name.startsWith('etcd-') || key === 'service:etcd' || key === 'etcd:unknown';

/** etcd needs these before it even waits for a bootstrap. */
export const isEtcdStartBlocker = ({ key }: DoctorFinding): boolean => key === 'image:etcd' || key === 'clock:sync';

function dependsOnEtcd(effect: DoctorFinding, { name }: DoctorFinding): boolean {
  if (![null, 'etcd', 'trustd'].includes(getServiceId(effect))) return false;
  // Without a quorum, etcd waits. It does not crash.
  return name !== 'etcd-quorum' || !isEtcdFinding(effect) || !isPermanentFailure(effect);
}

/** A failing controller makes other components wait, but does not crash them. */
function dependsOnController(effect: DoctorFinding, { key }: DoctorFinding): boolean {
  if (isPermanentFailure(effect)) return false;
  if (key.includes('Manifest')) return ['cni', 'kubernetes', 'condition', 'stage'].includes(effect.name);
  return !isEtcdFinding(effect) || !key.startsWith('controller:k8s.');
}

const canResultFromShutdown = (effect: DoctorFinding): boolean =>
  getServiceId(effect) === null || !isPermanentFailure(effect);

/** The error of a failing job says what is wrong, so only the network and the clock can lie deeper. */
const jobCauses = ['network-card', 'link', 'route', 'address-overlap', 'virtual-ip', 'setting', 'dns', 'clock'];

function isPlausibleByKind(cause: DoctorFinding, effect: DoctorFinding): boolean {
  const isService = getServiceId(effect) !== null;
  if (cause.name === 'dns') return dependsOnDns(effect);
  if (cause.name === 'controller') return dependsOnController(effect, cause);
  // A node that goes down stops its services. It does not crash them.
  if (cause.name === 'stuck') return canResultFromShutdown(effect);
  // At warning level these explain nothing: the disk still has space, and the API may be down only for this computer.
  if (cause.name === 'disk-full' || cause.name === 'api-down') return cause.severity === 'bad';
  // A cluster-wide pull failure concerns pod images, not the images of Talos services.
  if (cause.name === 'image-pull' && cause.node === null)
    return !isService && !isEtcdFinding(effect) && !effect.name.endsWith('-pod');
  if (isService && (cause.name === 'service' || cause.name === 'extension')) {
    return joinEvidenceText(effect).includes(`"${getServiceId(cause)}"`);
  }
  if (cause.name.startsWith('etcd-') || cause.name === 'bootstrap') return dependsOnEtcd(effect, cause);
  return !isEtcdFinding(effect) || !servicesUnrelatedToEtcd.includes(getServiceId(cause) ?? '');
}

function isPlausibleByTime(cause: DoctorFinding, effect: DoctorFinding): boolean {
  // A volume's time is unreliable: if it cannot be closed, it keeps the time of its last phase change.
  if (cause.since == null || effect.since == null || effect.name === 'volume') return true;
  const lead = effect.since - cause.since;
  // A process that is killed repeatedly started failing long before the latest kill.
  if (cause.name === 'out-of-memory' && effect.evidenceLogs?.some(({ wasKilled }) => wasKilled)) return lead < hourMs;
  if (beganBefore(effect, cause) && !cause.mayBeOlder) return false;
  return cause.severity === 'bad' || !hasTrait(cause.name, 'incident') || Math.abs(lead) < hourMs;
}

const isKubeProxyFinding = ({ key }: DoctorFinding): boolean => key.endsWith(':kube-proxy');

/** Most CNIs reach the API server at its service address, which kube-proxy provides. */
const isPlausibleNetworkOrder = (cause: DoctorFinding, effect: DoctorFinding): boolean =>
  cause.name !== 'network-pod' ||
  effect.name !== 'network-pod' ||
  (isKubeProxyFinding(cause) && !isKubeProxyFinding(effect));

/** A failing extension or a node under pressure still runs the rest. Pods fail for many reasons of their own. */
function isPlausibleOnLadder(cause: DoctorFinding, effect: DoctorFinding): boolean {
  if (effect.causedBy) return effect.causedBy.includes(cause.name) && cause.node !== null;
  if (cause.name === 'extension')
    return ['extension', 'service', 'condition', 'stage'].includes(effect.name) && isPlausibleByKind(cause, effect);
  const isGrave =
    cause.name === 'image-damaged' ||
    (cause.node !== null &&
      (cause.severity === 'bad' || ['kubernetes', 'cni', 'network-pod'].includes(cause.name)) &&
      cause.severity !== 'notice' &&
      !isEtcdFinding(cause) &&
      cause.name !== 'static-pods');
  if (effect.name === 'pods' || effect.name === 'application')
    return isGrave && effect.node === null && isPlausibleByKind(cause, effect);
  return cause.name !== 'node-condition' && isPlausibleByKind(cause, effect);
}

/** Checks whether one finding can have caused another, given their kinds, times and namespaces. */
const canCause = (cause: DoctorFinding, effect: DoctorFinding): boolean =>
  isPlausibleOnLadder(cause, effect) &&
  (!effect.key.startsWith('job:') || jobCauses.includes(cause.name)) &&
  isPlausibleByTime(cause, effect) &&
  isPlausibleNetworkOrder(cause, effect) &&
  (effect.name !== 'bootstrap' || isEtcdStartBlocker(cause)) &&
  (cause.name !== 'image-damaged' || effect.damaged === 'image') &&
  (cause.name !== 'pod-security' || cause.namespace === effect.namespace);

/** Findings indexed by name and node. Cluster-wide findings have no node. */
type FindingIndex = ReadonlyMap<string, readonly DoctorFinding[]>;

const toIndexKey = (name: FindingName, node: string | null): string => `${name} ${node ?? ''}`;

/** Lists causes, best first, from the cluster, the finding's node and the nodes that it depends on. */
function listPossibleCauses(effect: DoctorFinding, index: FindingIndex): readonly DoctorFinding[] {
  const nodes = [...new Set([null, effect.node, ...(effect.concerns ?? [])])];
  return (findingRulesByName[effect.name].causes ?? [])
    .flatMap((name) => nodes.flatMap((node) => index.get(toIndexKey(name, node)) ?? []))
    .filter((one) => one !== effect && canCause(one, effect));
}

export interface CauseWithEffects {
  readonly cause: DoctorFinding;
  readonly follows: readonly DoctorFinding[];
}

const isQuorumFinding = ({ name }: DoctorFinding): boolean => name === 'etcd-quorum';

const compareByKind = (a: DoctorFinding, b: DoctorFinding): number =>
  findingNames.indexOf(a.name) - findingNames.indexOf(b.name);

/** Rank 0 is the most urgent. */
function getUrgencyRank({ cause, follows }: CauseWithEffects): number {
  const isBad = ({ severity, name }: DoctorFinding): boolean =>
    severity === 'bad' && name !== 'dns' && name !== 'unknown';
  if (isApplicationFinding(cause)) return 3;
  if ([cause, ...follows].some(isBad)) return 0;
  return follows.length === 0 && hasTrait(cause.name, 'lasting') ? 2 : 1;
}

/**
 * Lists each finding once, either as a cause or under its root cause. A lost etcd quorum always gets its own entry,
 * which is sorted directly after the entries that caused it.
 */
export function groupByRootCause(findings: readonly DoctorFinding[]): readonly CauseWithEffects[] {
  const index = Map.groupBy(
    findings.filter(({ isAlone }) => !isAlone),
    ({ name, node }) => toIndexKey(name, node),
  );
  const findRoot = (finding: DoctorFinding, visited: readonly DoctorFinding[] = []): DoctorFinding => {
    // A link without a time must not lead to a root that began too late. An application never splits a node's chain.
    const isEarlier = (one: DoctorFinding): boolean =>
      visited.every((effect) => effect.pods || !beganBefore(effect, one) || isPlausibleByTime(one, effect));
    const named = finding.causeKey === undefined ? [] : findings.filter(({ key }) => key === finding.causeKey);
    const timely = named.filter((one) => one.mayBeOlder || !beganBefore(finding, one));
    const cause = isQuorumFinding(finding)
      ? undefined
      : [...listPossibleCauses(finding, index), ...timely].find(isEarlier);
    if (cause === undefined) return finding;
    if (!visited.includes(cause)) return findRoot(cause, [...visited, finding]);
    // In a cycle of causes, the same finding must be the root wherever the search starts.
    const cycle = [...visited.slice(visited.indexOf(cause)), finding];
    return findings.filter((one) => cycle.includes(one)).toSorted(compareByKind)[0] ?? finding;
  };
  const suspects = findings
    .filter(isQuorumFinding)
    .flatMap((quorum) => listPossibleCauses(quorum, index))
    .filter(({ severity }) => severity === 'bad');
  const quorumCauses = new Set(suspects.map((one) => findRoot(one)));
  const getRank = (problem: CauseWithEffects): number =>
    isQuorumFinding(problem.cause) ? -1 : quorumCauses.has(problem.cause) ? -2 : getUrgencyRank(problem);
  const roots = new Set(findings.map((one) => findRoot(one)));
  return [...Map.groupBy(findings, (finding) => (roots.has(finding) ? finding : findRoot(finding)))]
    .map(([cause, group]) => ({ cause, follows: group.filter((one) => one !== cause).toSorted(compareByKind) }))
    .toSorted(
      (a, b) => getRank(a) - getRank(b) || compareByKind(a.cause, b.cause) || compareBySeverity(a.cause, b.cause),
    );
}

/** Checks whether a notice that is not a known cause is still worth quoting under this problem. */
export const mayExplain = (notice: DoctorFinding, problem: DoctorFinding): boolean =>
  notice.name === 'log-errors'
    ? !isApplicationFinding(problem) && (problem.node === null || problem.node === notice.node)
    : problem.node === notice.node && findingRulesByName[problem.name].causes?.includes(notice.name) === true;

/** Returns true if the cause or any effect is a problem. A notice that causes a problem thus counts as one. */
export const includesProblem = ({ cause, follows }: CauseWithEffects): boolean =>
  [cause, ...follows].some(isProblemFinding);
