import { nodeName } from '../cluster/nodes/node.ts';
import { getImpliedHealth, hasTrait } from '../cluster/status/finding-kinds.ts';
import { createHealthReason, getHealthSeverity } from '../cluster/status/health.ts';
import type { CauseWithEffects } from '../doctor/causes/causes.ts';
import { removedMemberKey } from '../doctor/etcd/etcd-member.ts';
import { type DoctorFinding, isAlone, isPermanentFailure, listEvidence } from '../doctor/finding.ts';
import { type AppProblemSources, assignApps } from './app-problems.ts';
import { causeLabels } from './cause-labels.ts';
import { type FailedCheck, toFailingChecksProblem } from './failing-checks.ts';
import {
  type ClusterProblem,
  noProblemDetails,
  type ProblemExcuse,
  type ProblemPart,
  type ProblemSeverity,
  type Symptom,
} from './problems.ts';
import { isEtcdFinding, isSelfReported, listClusterSymptoms, type SymptomSources, toProblemPart } from './symptoms.ts';

export interface ProblemSources extends SymptomSources, AppProblemSources {
  /** Like `chains`, for the kinds that config.json mutes. */
  readonly mutedChains: readonly CauseWithEffects[];
  /** The addresses of the nodes that are starting. */
  readonly starting: ReadonlySet<string | null>;
  /** The run that nobody drives, if there is one. */
  readonly run: ClusterProblem | null;
  readonly failedChecks: readonly FailedCheck[];
  /** Describes the lost link, if it is lost. */
  readonly linkLoss: string | null;
}

const affectsHealth = (finding: DoctorFinding): boolean =>
  getImpliedHealth(finding) !== 'healthy' && !finding.podVolume;

const listFindings = ({ cause, follows }: CauseWithEffects) => [cause, ...follows].filter(affectsHealth);

const compareWorstFirst = (a: ProblemPart, b: ProblemPart): number =>
  getHealthSeverity(b.severity) - getHealthSeverity(a.severity);

const getWorst = (parts: readonly ProblemPart[]): ProblemSeverity =>
  parts.toSorted(compareWorstFirst)[0]?.severity ?? 'unknown';

/** By address, and null for the cluster. */
type FindingsByNode = ReadonlyMap<string | null, readonly DoctorFinding[]>;

/** Returns the finding about the same thing on the same subject. */
function findTwin(symptom: Symptom, byNode: FindingsByNode): DoctorFinding | undefined {
  const { finding, address, findingKey, findingName } = symptom;
  const near = byNode.get(address) ?? [];
  return finding ?? near.find(({ key }) => key === findingKey) ?? near.find(({ name }) => name === findingName);
}

/** The rules report some states under another kind, such as the etcd member of a silent node. */
function findStandIn({ origin, address }: Symptom, byNode: FindingsByNode): DoctorFinding | undefined {
  const isEtcdCause = (finding: DoctorFinding): boolean => isEtcdFinding(finding) && !isAlone(finding);
  const near = address === null ? [] : (byNode.get(address) ?? []);
  const ofStatus = near.find(({ name }) => name === 'unknown' || hasTrait(name, 'self-reported'));
  if (origin === 'node') return ofStatus;
  if (origin !== 'etcd' && origin !== 'member') return undefined;
  return near.find(isEtcdCause) ?? ofStatus ?? byNode.get(null)?.find(isEtcdCause);
}

/** Returns the finding that a symptom belongs to, which may be a muted one. A start excuses it before a mute does. */
function findOwner(symptom: Symptom, open: FindingsByNode, muted: FindingsByNode, { starting }: ProblemSources) {
  const owner = findTwin(symptom, open) ?? findTwin(symptom, muted) ?? findStandIn(symptom, open);
  return owner ?? (starting.has(symptom.address) ? undefined : findStandIn(symptom, muted));
}

/** Planned work explains that a machine is away or not ready, but neither a crash nor a full disk. */
const isPlanned = (cause: DoctorFinding, { planned }: ProblemSources): boolean =>
  planned.has(cause.node) &&
  (cause.name === 'unknown' || hasTrait(cause.name, 'self-reported')) &&
  !isPermanentFailure(cause);

function toProblem(
  { cause, follows }: CauseWithEffects,
  symptoms: readonly Symptom[],
  isBlind: boolean,
  sources: ProblemSources,
): ClusterProblem {
  const head = toProblemPart(cause, sources);
  const effects = follows.filter(affectsHealth).map((one) => toProblemPart(one, sources));
  const { next, steps, isCauseUnknown, appCause, since = null } = cause;
  const causeLabel = cause.key === removedMemberKey ? 'not in etcd' : causeLabels[cause.name];
  return {
    ...head,
    // Only the symptoms tell whether a node is just unreachable from here, or a member just slow.
    severity: getWorst(isBlind ? symptoms : [head, ...effects, ...symptoms]),
    since,
    evidence: listEvidence(cause),
    remedy: { next, ...(steps && { steps }), ...(isCauseUnknown && { isCauseUnknown }) },
    ...(appCause && { appCause }),
    effects,
    symptoms: symptoms.map((symptom) =>
      causeLabel && symptom.address === cause.node ? { ...symptom, causeLabel } : symptom,
    ),
    takesDown: { apps: [], data: symptoms.flatMap((one) => (one.origin === 'data' ? one.text : [])) },
    excuse: isPlanned(cause, sources) ? 'planned' : null,
  };
}

const unreadStorageRemedy = {
  next: 'Check that the Kubernetes API responds, and that it lets you list the objects of the storage system.',
};

/** Symptoms without a finding, or with a muted one, make one problem for each node or other subject. */
function listUnclaimed(symptoms: readonly Symptom[], isMuted: boolean, sources: ProblemSources): ClusterProblem[] {
  function getExcuse({ origin, address }: Symptom): ProblemExcuse | null {
    if (origin === 'unread') return null;
    if (isMuted) return 'muted';
    if (sources.planned.has(address)) return 'planned';
    return sources.starting.has(address) ? 'starting' : 'unconfirmed';
  }
  return [...Map.groupBy(symptoms, ({ address, origin }) => address ?? origin)].flatMap(([id, own]) => {
    const head = own.find(({ origin }) => origin === 'node') ?? own[0];
    if (!head) return [];
    const { subject, short, text } = head;
    const severity = getWorst(own);
    return {
      ...noProblemDetails,
      key: `${id} ${isMuted ? 'muted status' : 'status'}`,
      subject,
      short,
      text,
      severity,
      symptoms: own,
      remedy: head.origin === 'unread' ? unreadStorageRemedy : null,
      excuse: getExcuse(head),
    };
  });
}

const toLinkProblem = (text: string): ClusterProblem => ({
  ...noProblemDetails,
  ...createHealthReason('link', text),
  subject: { kind: 'link' },
  severity: 'unknown',
});

/** The doctor also calls unknown what the health leaves out on purpose (docs/dev/health.md, row 16). */
const isShown = ({ finding, symptoms }: ClusterProblem): boolean => finding?.name !== 'unknown' || symptoms.length > 0;

function listFailingChecks({ failedChecks, nodes }: ProblemSources): readonly ClusterProblem[] {
  const problem = toFailingChecksProblem(failedChecks, (address) => {
    const node = nodes.get(address)?.node;
    return node ? nodeName(node) : address;
  });
  return problem ? [problem] : [];
}

/**
 * Lists one problem for each fault: a lost link, the cluster's (worst first), an unfinished run, applications', then
 * checks that keep failing.
 */
export function listProblems(sources: ProblemSources): readonly ClusterProblem[] {
  const chains = sources.chains.filter((chain) => listFindings(chain).length > 0);
  const findings = chains.flatMap(listFindings);
  const mutedFindings = sources.mutedChains.flatMap(listFindings);
  const open = Map.groupBy(findings, ({ node }) => node);
  const muted = Map.groupBy(mutedFindings, ({ node }) => node);
  const all = listClusterSymptoms(findings, sources);
  const own = all.filter(isSelfReported);
  const isBlind = own.length > 0 && getWorst(own) === 'unknown';
  const byOwner = Map.groupBy(all, (symptom) => findOwner(symptom, open, muted, sources));
  const collect = (owners: readonly (DoctorFinding | undefined)[]) =>
    owners.flatMap((owner) => byOwner.get(owner) ?? []);
  const problems = [
    ...chains.map((chain) => toProblem(chain, collect(listFindings(chain)), isBlind, sources)).filter(isShown),
    ...listUnclaimed(collect([undefined]), false, sources),
    ...listUnclaimed(collect(mutedFindings), true, sources),
  ];
  const { ofCluster, ofApps } = assignApps(problems, sources);
  return [
    ...(sources.linkLoss === null ? [] : [toLinkProblem(sources.linkLoss)]),
    ...ofCluster.toSorted(compareWorstFirst),
    ...(sources.run ? [sources.run] : []),
    ...ofApps,
    ...listFailingChecks(sources),
  ];
}
