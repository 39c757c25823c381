import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { findingRulesByName, getImpliedHealth, hasTrait } from '../cluster/status/finding-kinds.ts';
import { type DoctorFinding, getShortText, isAboutEtcd, type StatusReason, toFindingFault } from '../doctor/finding.ts';
import type { ProblemPart, ProblemReason, ProblemSubject } from './problems.ts';

// The words of a finding for its row, and for the `reasons` of a report.

export interface ReasonSources {
  /** By address. */
  readonly nodes: ReadonlyMap<string, NodeRecord>;
  /** What the nodes, etcd and the API servers say about themselves. */
  readonly statuses: readonly DoctorFinding[];
}

function toNodeSubject(address: string, { nodes }: ReasonSources): ProblemSubject {
  const node = nodes.get(address);
  return { kind: 'node', address, name: node ? nodeName(node) : address };
}

function getSubject(finding: DoctorFinding, sources: ReasonSources): ProblemSubject {
  const { name, node } = finding;
  if (node !== null) return toNodeSubject(node, sources);
  if (name === 'access') return { kind: 'link' };
  if (name === 'storage' || name.startsWith('data-')) return { kind: 'storage' };
  return { kind: isAboutEtcd(finding) ? 'etcd' : 'cluster' };
}

export function toProblemPart(finding: DoctorFinding, sources: ReasonSources): ProblemPart {
  const { text } = finding;
  const health = getImpliedHealth(finding);
  return {
    key: toFindingFault(finding).key,
    subject: getSubject(finding, sources),
    // A notice is listed only as the cause of a problem.
    severity: health === 'healthy' ? 'degraded' : health,
    short: getShortText(finding),
    text,
    finding,
  };
}

function getReasonSubject({ origin, address }: StatusReason, sources: ReasonSources): ProblemSubject {
  if (origin === 'etcd') return { kind: 'etcd' };
  if (address !== null) return toNodeSubject(address, sources);
  return { kind: origin === 'data' ? 'storage' : 'cluster' };
}

export const getReasonId = ({ origin, address, key }: StatusReason | ProblemReason): string =>
  `${origin} ${address} ${key}`;

/** Repeats a problem of the cluster in the rows of the nodes that have it. */
function listRowMarks(finding: DoctorFinding, sources: ReasonSources): readonly ProblemReason[] {
  if (!hasTrait(finding.name, 'marks rows')) return [];
  const part = toProblemPart(finding, sources);
  const short = findingRulesByName[finding.name].label ?? part.short;
  return (finding.concerns ?? []).map((address) => {
    return { ...part, short, text: short, subject: toNodeSubject(address, sources), address, origin: 'member' };
  });
}

export function createReasonReader(sources: ReasonSources) {
  const stated = sources.statuses.flatMap(({ reasons = [] }) => reasons);
  const ranks = new Map(stated.map((reason, index) => [getReasonId(reason), index]));
  const ailing = new Set(stated.flatMap(({ origin, address }) => (origin === 'node' ? address : [])));

  /** Returns the words that the finding carries from its subject. */
  const listStated = ({ reasons = [] }: DoctorFinding): readonly ProblemReason[] =>
    reasons.map((reason) => ({
      ...reason,
      subject: getReasonSubject(reason, sources),
      rank: ranks.get(getReasonId(reason)),
    }));

  function repeatsItsSubject({ name, node, reasons = [] }: DoctorFinding): boolean {
    if (name === 'unknown' || reasons.some(({ origin }) => origin !== 'node')) return true;
    const hasSubjectSpoken = node === null ? stated.length > 0 : ailing.has(node);
    return hasSubjectSpoken && hasTrait(name, 'self-reported');
  }

  /** Adds the finding's own text, unless that only repeats what its subject says. */
  function listAll(finding: DoctorFinding): readonly ProblemReason[] {
    const reasons = [...listStated(finding), ...listRowMarks(finding, sources)];
    if (repeatsItsSubject(finding)) return reasons;
    return [...reasons, { ...toProblemPart(finding, sources), address: finding.node, origin: 'rule' }];
  }

  return { listStated, listAll, isBlind: stated.length > 0 && stated.every(({ severity }) => severity === 'unknown') };
}
