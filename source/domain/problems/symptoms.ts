import type { Sentence } from '../base/sentence.ts';
import type { EtcdSummary } from '../cluster/etcd/etcd.ts';
import { isKubernetesApiDown, noApiServer } from '../cluster/nodes/api-server.ts';
import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getImpliedHealth, hasTrait } from '../cluster/status/finding-kinds.ts';
import { createHealthReason, type HealthAssessment } from '../cluster/status/health.ts';
import { listEtcdMemberProblems } from '../doctor/etcd/etcd.ts';
import { type DoctorFinding, getShortText, toFindingFault } from '../doctor/finding.ts';
import { assessEtcdInDetail } from '../health/cluster.ts';
import { causeLabels } from './cause-labels.ts';
import type { ProblemPart, ProblemSubject, Symptom } from './problems.ts';

export interface SymptomSources {
  /** By address, each with what it says about itself. */
  readonly nodes: ReadonlyMap<string, { readonly node: NodeRecord; readonly own: HealthAssessment }>;
  readonly etcd: EtcdSummary;
  readonly isCheckingApi: boolean;
  readonly unavailableData: readonly { readonly key: string; readonly message: string }[];
  readonly unread: readonly Sentence[];
}

type Draft = Omit<Symptom, 'rank'>;

export function toNodeSubject(address: string, { nodes }: SymptomSources): ProblemSubject {
  const node = nodes.get(address)?.node;
  return { kind: 'node', address, name: node ? nodeName(node) : address };
}

/** This includes a finding about one member, whose subject is its node. */
export const isEtcdFinding = ({ name, isAboutEtcd }: DoctorFinding): boolean =>
  isAboutEtcd === true || name === 'bootstrap' || name.startsWith('etcd-');

function getSubject(finding: DoctorFinding, sources: SymptomSources): ProblemSubject {
  const { name, node } = finding;
  if (node !== null) return toNodeSubject(node, sources);
  if (name === 'access') return { kind: 'link' };
  if (name === 'storage' || name.startsWith('data-')) return { kind: 'storage' };
  return { kind: isEtcdFinding(finding) ? 'etcd' : 'cluster' };
}

export function toProblemPart(finding: DoctorFinding, sources: SymptomSources): ProblemPart {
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

const createSymptom = (origin: Symptom['origin'], severity: Symptom['severity'], text: string): Draft => ({
  ...createHealthReason(origin, text),
  subject: { kind: origin === 'api' ? 'cluster' : origin === 'etcd' ? 'etcd' : 'storage' },
  address: null,
  origin,
  severity,
});

const toDataSymptom = ({ key, message }: SymptomSources['unavailableData'][number]): Draft => ({
  ...createSymptom('data', 'unhealthy', message),
  key,
  findingKey: key,
  findingName: 'data-unavailable',
});

function listEtcdSymptoms(etcd: EtcdSummary): readonly Draft[] {
  const { health, reasons } = assessEtcdInDetail(etcd);
  if (health === 'healthy') return [];
  const ofMembers = new Map(listEtcdMemberProblems(etcd).map((problem) => [problem.reason.key, problem]));
  return reasons.map(({ key, sentence }) => {
    const { member, name = 'etcd-quorum' } = ofMembers.get(key) ?? {};
    return { ...createSymptom('etcd', health, sentence), key, address: member?.address ?? null, findingName: name };
  });
}

/** Lists what the nodes, etcd and the API servers say about themselves. */
function listOwnSymptoms(sources: SymptomSources): readonly Draft[] {
  const { etcd, isCheckingApi } = sources;
  const nodes = [...sources.nodes.values()];
  if (nodes.length === 0) return [createSymptom('api', 'unknown', 'no node is known')];
  const ofNodes = nodes.flatMap(({ node: { address }, own: { health, reasons } }): readonly Draft[] => {
    if (health === 'healthy') return [];
    const subject = toNodeSubject(address, sources);
    return reasons.map((reason) => ({ ...reason, subject, address, origin: 'node', severity: health }));
  });
  // What is known of etcd and the API servers came from those nodes.
  if (nodes.every(({ own }) => own.health === 'unknown')) return ofNodes;
  const records = nodes.map(({ node }) => node);
  const apiDown: Draft = { ...createSymptom('api', 'unhealthy', noApiServer.text), findingName: 'api-down' };
  const ofApi = isKubernetesApiDown(records, etcd) ? [apiDown] : [];
  const all = [...listEtcdSymptoms(etcd), ...ofApi, ...ofNodes];
  if (all.length > 0) return all;
  if (etcd.isPending) return [createSymptom('etcd', 'unknown', 'etcd: still loading')];
  return isCheckingApi ? [createSymptom('api', 'unknown', 'API servers: still loading')] : [];
}

/** Repeats a member's problem for a node that calls itself healthy. A status from before an election proves nothing. */
function listMemberSymptoms(sources: SymptomSources): readonly Draft[] {
  const { etcd, nodes } = sources;
  if (etcd.isPending) return [];
  const severity = assessEtcdInDetail(etcd).health === 'unknown' ? 'unknown' : 'degraded';
  return listEtcdMemberProblems(etcd).flatMap(
    ({ name, member: { id, address }, wording, brief = wording, reason: { key } }) => {
      const isOutdated = etcd.members?.some((one) => one.id === id && one.isOutdated);
      if (address === null || isOutdated || nodes.get(address)?.own.health !== 'healthy') return [];
      return {
        ...createSymptom('member', severity, `etcd ${wording}`),
        short: `etcd ${brief}`,
        causeLabel: causeLabels[name] ?? 'etcd problem',
        key,
        findingName: name,
        address,
        subject: toNodeSubject(address, sources),
      };
    },
  );
}

/** Repeats a problem of the cluster in the rows of the nodes that have it. */
function listRowMarks(finding: DoctorFinding, sources: SymptomSources): readonly Draft[] {
  if (!hasTrait(finding.name, 'marks rows')) return [];
  const part = toProblemPart(finding, sources);
  const short = causeLabels[finding.name] ?? part.short;
  return (finding.concerns ?? []).map((address) => {
    return { ...part, short, text: short, subject: toNodeSubject(address, sources), address, origin: 'member' };
  });
}

export const isSelfReported = ({ origin }: Pick<Symptom, 'origin'>): boolean =>
  origin === 'node' || origin === 'etcd' || origin === 'api';

/** Lists each reason once: a finding adds a symptom unless it repeats what its subject says about itself. */
export function listClusterSymptoms(findings: readonly DoctorFinding[], sources: SymptomSources): readonly Symptom[] {
  const own = listOwnSymptoms(sources);
  const members = listEtcdMemberProblems(sources.etcd);
  const ofRules = findings.flatMap((finding): readonly Draft[] => {
    const { name, node } = finding;
    if (name === 'data-unavailable' || name === 'unknown') return [];
    const health = sources.nodes.get(node ?? '')?.own.health;
    const part = { ...toProblemPart(finding, sources), address: node };
    if (members.some((one) => one.name === name && (node === null || one.member.address === node))) return [];
    const hasOwnReport = health ? health !== 'healthy' : own.length > 0;
    return hasOwnReport && hasTrait(name, 'self-reported') ? [] : [{ ...part, origin: 'rule' }];
  });
  return [
    ...own,
    ...sources.unavailableData.map(toDataSymptom),
    ...ofRules,
    ...listMemberSymptoms(sources),
    ...findings.flatMap((finding) => listRowMarks(finding, sources)),
    ...sources.unread.map(({ short, text }) => ({ ...createSymptom('unread', 'unknown', text), short })),
  ].map((one, rank) => ({ ...one, rank }));
}
