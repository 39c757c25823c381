import type { Sentence } from '../base/sentence.ts';
import { nodeName } from '../cluster/nodes/node.ts';
import { findingRulesByName, getImpliedHealth, hasTrait } from '../cluster/status/finding-kinds.ts';
import { createHealthReason, getHealthSeverity } from '../cluster/status/health.ts';
import type { CauseWithEffects } from '../doctor/causes/causes.ts';
import { createStatusCauseLookup } from '../doctor/causes/causes.ts';
import { removedMemberKey } from '../doctor/etcd/etcd-member.ts';
import { type DoctorFinding, hasTopic, isPermanentFailure, listEvidence } from '../doctor/finding.ts';
import { type AppProblemSources, assignApps } from './app-problems.ts';
import { type FailedCheck, toFailingChecksProblem } from './failing-checks.ts';
import {
  type ClusterProblem,
  compareReasons,
  noProblemDetails,
  type ProblemExcuse,
  type ProblemPart,
  type ProblemReason,
  type ProblemSeverity,
  stopsAllWrites,
} from './problems.ts';
import { createReasonReader, getReasonId, type ReasonSources, toProblemPart } from './reasons.ts';

export interface ProblemSources extends ReasonSources, AppProblemSources {
  /** Like `chains`, for the kinds that config.json mutes. */
  readonly mutedChains: readonly CauseWithEffects[];
  /** The addresses of the nodes that are starting. */
  readonly starting: ReadonlySet<string | null>;
  /** The run that nobody drives, if there is one. */
  readonly run: ClusterProblem | null;
  /** What could not be read, and so may hide a problem. */
  readonly unread: readonly Sentence[];
  readonly failedChecks: readonly FailedCheck[];
  /** Describes the lost link, if it is lost. */
  readonly linkLoss: string | null;
}

const affectsHealth = (finding: DoctorFinding): boolean =>
  getImpliedHealth(finding) !== 'healthy' && !hasTopic(finding, 'pod volume');

const listFindings = ({ cause, follows }: CauseWithEffects) => [cause, ...follows].filter(affectsHealth);

const compareWorstFirst = (a: ProblemPart, b: ProblemPart): number =>
  getHealthSeverity(b.severity) - getHealthSeverity(a.severity);

/** An alarm of etcd outranks the fault of any one node, but it cannot be repaired without a quorum. */
function sortWorstFirst(problems: readonly ClusterProblem[]): readonly ClusterProblem[] {
  const sorted = problems.toSorted(compareWorstFirst);
  if (problems.some(({ finding }) => finding?.name === 'etcd-quorum')) return sorted;
  return sorted.toSorted((a, b) => Number(stopsAllWrites(b)) - Number(stopsAllWrites(a)));
}

const getWorst = (parts: readonly ProblemPart[]): ProblemSeverity =>
  parts.toSorted(compareWorstFirst)[0]?.severity ?? 'unknown';

/** Planned work explains that a machine is away or not ready, but neither a crash nor a full disk. */
const isPlanned = (cause: DoctorFinding, { planned }: ProblemSources): boolean =>
  planned.has(cause.node) &&
  (cause.name === 'unknown' || hasTrait(cause.name, 'self-reported')) &&
  !isPermanentFailure(cause);

function toProblem(
  { cause, follows }: CauseWithEffects,
  reasons: readonly ProblemReason[],
  isBlind: boolean,
  sources: ProblemSources,
): ClusterProblem {
  const head = toProblemPart(cause, sources);
  const effects = follows.filter(affectsHealth).map((finding) => toProblemPart(finding, sources));
  const { next, steps, isCauseUnknown, appCause, since = null } = cause;
  const causeLabel = cause.key === removedMemberKey ? 'not in etcd' : findingRulesByName[cause.name].label;
  return {
    ...head,
    // Only the reasons tell whether a node is just unreachable from here, or a member just slow.
    severity: getWorst(isBlind ? reasons : [head, ...effects, ...reasons]),
    since,
    evidence: listEvidence(cause),
    remedy: { next, ...(steps && { steps }), ...(isCauseUnknown && { isCauseUnknown }) },
    ...(appCause && { appCause }),
    effects,
    reasons: reasons.map((reason) =>
      causeLabel && reason.address === cause.node ? { ...reason, causeLabel } : reason,
    ),
    takesDown: { apps: [], data: reasons.flatMap(({ origin, text }) => (origin === 'data' ? text : [])) },
    excuse: isPlanned(cause, sources) ? 'planned' : null,
  };
}

/** Statuses that are no problem yet, or a muted one, make one entry for each node or other subject. */
function listExcused(reasons: readonly ProblemReason[], isMuted: boolean, sources: ProblemSources): ClusterProblem[] {
  function getExcuse({ address }: ProblemReason): ProblemExcuse {
    if (isMuted) return 'muted';
    if (sources.planned.has(address)) return 'planned';
    return sources.starting.has(address) ? 'starting' : 'unconfirmed';
  }
  const bySubject = Map.groupBy(reasons.toSorted(compareReasons), ({ address, origin }) => address ?? origin);
  return [...bySubject].flatMap(([id, own]) => {
    const head = own.find(({ origin }) => origin === 'node') ?? own[0];
    if (!head) return [];
    const { subject, short, text } = head;
    return {
      ...noProblemDetails,
      key: `${id} ${isMuted ? 'muted status' : 'status'}`,
      subject,
      short,
      text,
      severity: getWorst(own),
      reasons: own,
      excuse: getExcuse(head),
    };
  });
}

const unreadStorageRemedy = {
  next: 'Check that the Kubernetes API responds, and that it lets you list the objects of the storage system.',
};

function listUnread({ unread }: ProblemSources): readonly ClusterProblem[] {
  const parts = unread.map(
    ({ short, text }): ProblemPart => ({
      key: 'unread',
      subject: { kind: 'storage' },
      severity: 'unknown',
      short,
      text,
    }),
  );
  const [first] = parts;
  if (!first) return [];
  const reasons = parts.map((part): ProblemReason => ({ ...part, origin: 'unread', address: null }));
  return [{ ...noProblemDetails, ...first, key: 'unread status', reasons, remedy: unreadStorageRemedy }];
}

const toLinkProblem = (text: string): ClusterProblem => ({
  ...noProblemDetails,
  ...createHealthReason('link', text),
  subject: { kind: 'link' },
  severity: 'unknown',
});

/** The doctor also calls unknown what the health leaves out on purpose (docs/dev/health.md, row 16). */
const isShown = ({ finding, reasons }: ClusterProblem): boolean => finding?.name !== 'unknown' || reasons.length > 0;

function listFailingChecks({ failedChecks, nodes }: ProblemSources): readonly ClusterProblem[] {
  const problem = toFailingChecksProblem(failedChecks, (address) => {
    const node = nodes.get(address);
    return node ? nodeName(node) : address;
  });
  return problem ? [problem] : [];
}

/** Groups the statuses that no listed finding carries by their cause. A start excuses one before a mute does. */
function groupLooseStatuses(
  open: readonly DoctorFinding[],
  muted: readonly DoctorFinding[],
  { statuses, starting }: ProblemSources,
): ReadonlyMap<DoctorFinding | undefined, readonly DoctorFinding[]> {
  const carried = new Set([...open, ...muted].flatMap(({ reasons = [] }) => reasons.map(getReasonId)));
  const loose = statuses.filter(({ reasons = [] }) => !reasons.some((reason) => carried.has(getReasonId(reason))));
  const findOpenCause = createStatusCauseLookup(open);
  const findMutedCause = createStatusCauseLookup(muted);
  return Map.groupBy(
    loose,
    (status) => findOpenCause(status) ?? (starting.has(status.node) ? undefined : findMutedCause(status)),
  );
}

/**
 * Lists one problem for each fault: a lost link, the cluster's (worst first), an unfinished run, applications', then
 * checks that keep failing.
 */
export function listProblems(sources: ProblemSources): readonly ClusterProblem[] {
  const chains = sources.chains.filter((chain) => listFindings(chain).length > 0);
  const muted = sources.mutedChains.flatMap(listFindings);
  const statusesByCause = groupLooseStatuses(chains.flatMap(listFindings), muted, sources);
  const { listStated, listAll, isBlind } = createReasonReader(sources);
  const listCaused = (cause: DoctorFinding | undefined) => (statusesByCause.get(cause) ?? []).flatMap(listStated);
  const ofChains = chains.map((chain) => {
    const reasons = listFindings(chain).flatMap((finding) => [...listAll(finding), ...listCaused(finding)]);
    return toProblem(chain, reasons.toSorted(compareReasons), isBlind, sources);
  });
  const mutedReasons = muted
    .flatMap((finding) => [...listStated(finding), ...listCaused(finding)])
    .filter(({ origin }) => origin !== 'data');
  const problems = [
    ...ofChains.filter(isShown),
    ...listExcused(listCaused(undefined), false, sources),
    ...listUnread(sources),
    ...listExcused(mutedReasons, true, sources),
  ];
  const { ofCluster, ofApps } = assignApps(problems, sources);
  return [
    ...(sources.linkLoss === null ? [] : [toLinkProblem(sources.linkLoss)]),
    ...sortWorstFirst(ofCluster),
    ...(sources.run ? [sources.run] : []),
    ...ofApps,
    ...listFailingChecks(sources),
  ];
}
