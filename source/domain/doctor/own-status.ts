import { type Sentence, withDetails } from '../base/sentence.ts';
import type { EtcdSummary } from '../cluster/etcd/etcd.ts';
import { isKubernetesApiDown, noApiServer } from '../cluster/nodes/api-server.ts';
import { isUnresponsive, type NodeRecord } from '../cluster/nodes/node.ts';
import { findingRulesByName, isApplicationFinding, isProblemFinding } from '../cluster/status/finding-kinds.ts';
import { assessNodeInDetail, createHealthReason, type HealthReason } from '../cluster/status/health.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import { listEtcdMemberProblems, lostQuorumFields, type NamedMemberProblem } from './etcd/etcd.ts';
import { assessEtcdInDetail } from './etcd/etcd-health.ts';
import { type DoctorFinding, getFindingId, isEtcdStatus, type StatusReason } from './finding.ts';
import { admitNoCause, tryAgainRemedy } from './remedies/error-cures.ts';

// What the nodes, etcd and the API servers say about themselves. Each statement is a finding that carries the words
// for its row, under the key that the checks use for the same thing. A notice here is only for the rows.

interface StatusSources {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  readonly etcd: EtcdSummary;
  /** The API servers have not been asked yet. */
  readonly isCheckingApi?: boolean | undefined;
}

export const isAwaitingResponse = (node: NodeRecord): boolean =>
  !isUnresponsive(node) && [node.facts.machineStatus, node.facts.services].some(({ status }) => status === 'loading');

function toStatusReason(
  { becomes: _becomes, ...words }: HealthReason,
  origin: StatusReason['origin'],
  address: string | null,
  severity: StatusReason['severity'],
): StatusReason {
  return { ...words, origin, address, severity };
}

/** The text of a failed contact is only its error. */
const toFullSentence = (reason: HealthReason): Sentence =>
  reason.key === 'contact' ? withDetails(reason.short, reason.text) : reason;

function joinReasons(reasons: readonly HealthReason[]): Sentence {
  const sentences = reasons.map(toFullSentence);
  return {
    short: sentences.map(({ short }) => short).join('; '),
    text: sentences.map(({ text }) => text).join('; '),
    details: sentences.flatMap(({ details }) => details ?? []).join('; ') || undefined,
  };
}

function listNodeStatus(node: NodeRecord): readonly DoctorFinding[] {
  const { health, reasons } = assessNodeInDetail(node);
  if (health === 'healthy') return [];
  const isUnknown = health === 'unknown';
  const byKey = Map.groupBy(reasons, ({ becomes }) => becomes?.key ?? 'unknown');
  return [...byKey].map(([key, same]) => ({
    name: isUnknown ? 'unknown' : 'unexplained',
    key,
    ...same[0]?.becomes,
    node: node.address,
    severity: isUnknown && isAwaitingResponse(node) ? 'notice' : 'warning',
    command: 'get machinestatus',
    ...joinReasons(same),
    ...(isUnknown ? { next: tryAgainRemedy } : admitNoCause('Check the events of the node.')),
    opens: isUnknown ? { log: 'machined' } : { tab: 'events' },
    reasons: same.map((reason) => toStatusReason(reason, 'node', node.address, health)),
  }));
}

/** The checks decide whether a state of the whole cluster is a problem. */
function toClusterStatus(key: string, reason: StatusReason): DoctorFinding {
  const { short, text } = reason;
  return { name: 'unexplained', key, node: null, severity: 'notice', short, text, next: '', reasons: [reason] };
}

function toLoadingStatus(origin: 'etcd' | 'api', text: string): DoctorFinding {
  return toClusterStatus(
    `${origin}:loading`,
    toStatusReason(createHealthReason(origin, text), origin, null, 'unknown'),
  );
}

/** Repeats a member's problem in the row of its node. A status from before an election proves nothing. */
function listMemberRow(
  { name, member: { id, address }, wording, brief = wording, reason: { key } }: NamedMemberProblem,
  etcd: EtcdSummary,
  etcdHealth: StatusReason['severity'],
): readonly StatusReason[] {
  const isOutdated = etcd.members?.some((member) => member.id === id && member.isOutdated);
  if (address === null || isOutdated) return [];
  return [
    {
      origin: 'member',
      address,
      severity: etcdHealth === 'unknown' ? 'unknown' : 'degraded',
      key,
      short: `etcd ${brief}`,
      text: `etcd ${wording}`,
      causeLabel: findingRulesByName[name].label ?? 'etcd problem',
    },
  ];
}

function toMemberStatus(problem: NamedMemberProblem, reasons: readonly StatusReason[]): DoctorFinding {
  const { name, findingKey, member, wording, brief = wording, sentence } = problem;
  return {
    name: 'unexplained',
    key: findingKey,
    subject: { kind: 'etcd' },
    node: member.address,
    // Every alarm has a check.
    severity: name === 'etcd-alarm' ? 'notice' : 'warning',
    command: 'etcd status',
    short: `etcd member ${member.name} ${brief}`,
    text: sentence,
    ...admitNoCause('Check the members, their disks and the network between them.'),
    opens: { tab: 'etcd' },
    reasons,
  };
}

/** @param ailing - the addresses of the nodes whose rows already have words of their own */
function listEtcdStatus(etcd: EtcdSummary, ailing: ReadonlySet<string | null>): readonly DoctorFinding[] {
  const { health, reasons } = assessEtcdInDetail(etcd);
  if (health === 'healthy') return [];
  const memberProblems = new Map(listEtcdMemberProblems(etcd).map((problem) => [problem.reason.key, problem]));
  return reasons.map(({ key, sentence }) => {
    const problem = memberProblems.get(key);
    const address = problem?.member.address ?? null;
    const reason = toStatusReason(createHealthReason(key, sentence), 'etcd', address, health);
    if (!problem) return { ...toClusterStatus(lostQuorumFields.key, reason), subject: { kind: 'etcd' } };
    return toMemberStatus(problem, [reason, ...(ailing.has(address) ? [] : listMemberRow(problem, etcd, health))]);
  });
}

function listApiStatus(nodes: readonly NodeRecord[], etcd: EtcdSummary): readonly DoctorFinding[] {
  if (!isKubernetesApiDown(nodes, etcd)) return [];
  const reason = toStatusReason(createHealthReason('api', noApiServer.text), 'api', null, 'unhealthy');
  return [toClusterStatus('api-down', reason)];
}

/** Lists them in the order in which rows and reports give their reasons. */
export function listStatusFindings({ diagnosedNodes, etcd, isCheckingApi }: StatusSources): readonly DoctorFinding[] {
  const nodes = diagnosedNodes.map(({ node }) => node);
  if (nodes.length === 0) return [toLoadingStatus('api', 'no node is known')];
  const ofNodes = nodes.flatMap(listNodeStatus);
  const unknown = new Set(ofNodes.flatMap(({ name, node }) => (name === 'unknown' ? [node] : [])));
  // What is known of etcd and the API servers came from those nodes.
  if (unknown.size === nodes.length) return ofNodes;
  const ailing = new Set(ofNodes.map(({ node }) => node));
  const all = [...listEtcdStatus(etcd, ailing), ...listApiStatus(nodes, etcd), ...ofNodes];
  if (all.length > 0) return all;
  if (etcd.isPending) return [toLoadingStatus('etcd', 'etcd: still loading')];
  return isCheckingApi ? [toLoadingStatus('api', 'API servers: still loading')] : [];
}

/** A status that no check has a finding for is a problem of its own, unless its subject already has one. */
function listUnexplained(statuses: readonly DoctorFinding[], problems: readonly DoctorFinding[]): DoctorFinding[] {
  const troubled = new Set(problems.flatMap(({ node }) => node ?? []));
  const isEtcdDown = problems.some(({ name }) => name === 'bootstrap' || name === 'etcd-quorum');
  const { ofEtcd = [], ofNodes = [] } = Object.groupBy(statuses, (status) =>
    isEtcdStatus(status) ? 'ofEtcd' : 'ofNodes',
  );
  const unexplained: DoctorFinding[] = [];
  for (const status of isEtcdDown ? ofNodes : [...ofNodes, ...ofEtcd]) {
    const subject = status.node ?? status.key;
    if (!isProblemFinding(status) || troubled.has(subject)) continue;
    troubled.add(subject);
    unexplained.push(status);
  }
  return unexplained;
}

/** A check's finding says more than the status with its ID, so it takes that one's place, and carries its words. */
export function withOwnStatus(
  findings: readonly DoctorFinding[],
  { statuses }: { readonly statuses: readonly DoctorFinding[] },
): readonly DoctorFinding[] {
  const waiting = Map.groupBy(statuses, getFindingId);
  const joined = findings.map((finding) => {
    const same = isProblemFinding(finding) && waiting.get(getFindingId(finding));
    if (!same) return finding;
    waiting.delete(getFindingId(finding));
    return { ...finding, reasons: same.flatMap(({ reasons = [] }) => reasons) };
  });
  const problems = joined.filter((finding) => isProblemFinding(finding) && !isApplicationFinding(finding));
  return [...joined, ...listUnexplained([...waiting.values()].flat(), problems)];
}
