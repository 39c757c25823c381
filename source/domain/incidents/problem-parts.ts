import { minuteMs } from '../base/duration.ts';
import type { Fault } from '../base/mutes.ts';
import { toFindingFault } from '../doctor/finding.ts';
import type { ClusterProblem, ProblemPart } from '../problems/problems.ts';

/** A problem's cause or one of its effects. Incidents and mutes remember these. */
export interface ListedFault extends Fault {
  readonly part: ProblemPart;
  /** etcd has lost a member or its quorum. */
  readonly isEtcdLoss: boolean;
}

/**
 * When a node last went down or booted, as the cluster dates it, or null if that is unknown. It shows that a node has
 * recovered and failed again while nobody was watching.
 */
export type OutageDates = (address: string) => number | null;

/** Kubernetes dates an outage up to a minute late, and by its own clock. */
export const datingToleranceMs = 2 * minuteMs;

type HasSubject = Pick<ProblemPart, 'subject'>;

export const getSubjectName = ({ subject }: HasSubject): string => ('name' in subject ? subject.name : subject.kind);

/** A silent node may be known only by its address. */
export const getSubjectId = ({ subject }: HasSubject): string =>
  subject.kind === 'node' ? subject.address : getSubjectName({ subject });

export const hasSameSubject = (a: HasSubject, b: HasSubject): boolean => getSubjectId(a) === getSubjectId(b);

export function toListedFault(part: ProblemPart): ListedFault {
  const { key, finding, severity } = part;
  const ownLevel = finding ? toFindingFault(finding).level : part.level;
  const level = ownLevel ?? (severity === 'unhealthy' ? 'bad' : 'warning');
  return { key, level, part, isEtcdLoss: finding?.name === 'etcd-quorum' };
}

/** The loss of a member has a key of its own, because it shows in many findings, or in none. */
function listLostMembers({ reasons }: ClusterProblem): readonly ListedFault[] {
  return reasons.flatMap((reason) => {
    const { origin, address, severity } = reason;
    if (origin !== 'etcd' || address === null || severity === 'unknown') return [];
    const part = { ...reason, subject: { kind: 'node', address, name: address } } as const;
    return { key: `${address} member`, level: 'bad', part, isEtcdLoss: true } as const;
  });
}

/** The cause comes first. */
export const listProblemFaults = (problem: ClusterProblem): readonly [ListedFault, ...ListedFault[]] => [
  toListedFault(problem),
  ...problem.effects.map(toListedFault),
  ...listLostMembers(problem),
];

/** When the outage that this fault belongs to began. It is null for any other fault, or if that is unknown. */
export function getOutageDate(
  { part: { subject, finding }, isEtcdLoss }: ListedFault,
  dates: OutageDates,
): number | null {
  return subject.kind === 'node' && (isEtcdLoss || finding?.name === 'not-responding') ? dates(subject.address) : null;
}
