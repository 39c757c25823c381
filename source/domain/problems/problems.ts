import type { Fault } from '../base/mutes.ts';
import { getWorstHealth, type Health, type HealthReason, type HealthVerdict } from '../cluster/status/health.ts';
import type { DoctorFinding, Remedy, StatusReason } from '../doctor/finding.ts';

export type ProblemSubject =
  | { readonly kind: 'node'; readonly address: string; readonly name: string }
  | { readonly kind: 'app'; readonly name: string }
  /** An unfinished run, with a sentence for each thing that it has left behind, and the healthy node that it would uncordon. */
  | { readonly kind: 'run'; readonly leftovers: readonly string[]; readonly nodeToUncordon?: string }
  | { readonly kind: 'etcd' | 'storage' | 'link' | 'cluster' };

export type ProblemSeverity = Exclude<Health, 'healthy'>;

/** Its texts omit the name of its node or application. */
export interface ProblemPart extends HealthReason {
  readonly subject: ProblemSubject;
  readonly severity: ProblemSeverity;
  /** What the doctor's rules say about it, if anything. */
  readonly finding?: DoctorFinding;
  /** An application has provably failed since an upgrade, as `short` says. */
  readonly isSinceUpgrade?: true;
  /** This field and the next are set for an application. One that runs only now and then is recurring. */
  readonly level?: Fault['level'];
  readonly isRecurring?: true;
}

/** One way in which a problem shows in a row, a card or a snapshot. */
export interface ProblemReason extends ProblemPart, Pick<StatusReason, 'address' | 'causeLabel'> {
  /** Besides those of a status: a `rule` gives the text of a finding, and what is `unread` may hide a problem. */
  readonly origin: StatusReason['origin'] | 'rule' | 'unread';
  /** The reason’s place among those of its origin. Reasons without a rank come last. */
  readonly rank?: number | undefined;
}

export const isSelfReported = ({ origin }: ProblemReason): boolean =>
  origin === 'node' || origin === 'etcd' || origin === 'api';

/** Why a problem is no alarm. An `unconfirmed` one is still loading, or too fresh for the doctor's rules. */
export type ProblemExcuse = 'planned' | 'starting' | 'muted' | 'unconfirmed';

/** One fault, with all that it causes. Its key is unique, and lasts while only details change. */
export interface ClusterProblem extends ProblemPart {
  /** In ms since the epoch, or null if it is unknown. */
  readonly since: number | null;
  readonly evidence: NonNullable<DoctorFinding['evidence']>;
  readonly remedy: Pick<Remedy, 'next' | 'steps' | 'isCauseUnknown'> | null;
  /** Says why its only application fails, e.g. "its volume is full". */
  readonly appCause?: string;
  /** Each has the key that it would have as a problem of its own. */
  readonly effects: readonly ProblemPart[];
  readonly reasons: readonly ProblemReason[];
  /** Applications as NAMESPACE/NAME, and a sentence for each piece of unavailable data. */
  readonly takesDown: { readonly apps: readonly string[]; readonly data: readonly string[] };
  readonly excuse: ProblemExcuse | null;
  /** The beginning of its incident, which the record keeps even if the cluster does not. */
  readonly knownSince?: number | undefined;
  /** A later incident gets the screen before this one. */
  readonly isOld?: true;
  /** The keys of the mutes that hide it. This is unset if config.json does. */
  readonly mutedBy?: readonly string[];
}

/** With an alarm, etcd takes no writes. Every node may look healthy, but nothing in the cluster can move or heal. */
export const stopsAllWrites = ({ finding, excuse }: ClusterProblem): boolean =>
  finding?.name === 'etcd-alarm' && excuse === null;

export const noProblemDetails = {
  since: null,
  evidence: [],
  remedy: null,
  effects: [],
  reasons: [],
  takesDown: { apps: [], data: [] },
  excuse: null,
} as const;

/** Returns e.g. "intel: memory is nearly full". */
export const formatWithSubject = ({ subject, text }: Pick<ProblemPart, 'subject' | 'text'>): string =>
  'name' in subject ? `${subject.name}: ${text}` : text;

export const formatHealthReason = ({ compact, text }: HealthReason): string => compact ?? text;

const originOrder: readonly ProblemReason['origin'][] = ['etcd', 'api', 'node', 'data', 'rule', 'member', 'unread'];

const getRank = ({ rank = Number.MAX_SAFE_INTEGER }: ProblemReason): number => rank;

export const compareReasons = (a: ProblemReason, b: ProblemReason): number =>
  originOrder.indexOf(a.origin) - originOrder.indexOf(b.origin) || getRank(a) - getRank(b);

export const collectReasons = (problems: readonly ClusterProblem[]): readonly ProblemReason[] =>
  problems.flatMap(({ reasons }) => reasons).sort(compareReasons);

const getWorstSeverity = (parts: readonly ProblemPart[]): Health =>
  getWorstHealth(['healthy', ...parts.map(({ severity }) => severity)]);

export interface NodeVerdict extends HealthVerdict {
  /** The reasons with their keys. */
  readonly details: readonly HealthReason[];
  /** The cause of the first reason. */
  readonly causeLabel?: string;
}

/** A node that was not read has a reason that says so. A muted problem stays in its node's row. */
export const toNodeVerdict = (reasons: readonly ProblemReason[]): NodeVerdict => ({
  health: getWorstSeverity(reasons),
  reasons: reasons.map(({ text }) => text),
  details: reasons.map(({ key, symptom, short, clause, compact, text }) => ({
    key,
    short,
    text,
    ...(symptom && { symptom }),
    ...(clause && { clause }),
    ...(compact && { compact }),
  })),
  ...(reasons[0]?.causeLabel && { causeLabel: reasons[0].causeLabel }),
});

/** Applications are judged apart, and only this computer knows of an unfinished run. */
export const isAboutCluster = ({ subject }: ProblemPart): boolean => subject.kind !== 'app' && subject.kind !== 'run';

/** Planned work and a starting machine count, so that scripts can wait for them. */
export function toClusterVerdict(problems: readonly ClusterProblem[]): HealthVerdict {
  const counted = problems.filter((problem) => isAboutCluster(problem) && problem.excuse !== 'muted');
  const stated = collectReasons(counted).filter(({ origin }) => origin !== 'member');
  const reasons = stated.length > 0 ? stated : counted;
  return { health: getWorstSeverity(counted), reasons: reasons.map(formatWithSubject) };
}

/** A script sees only this verdict, so it also counts applications and an unfinished run. They degrade the cluster. */
export function toReportVerdict(problems: readonly ClusterProblem[]): HealthVerdict {
  const { health, reasons } = toClusterVerdict(problems);
  const others = problems.filter((problem) => !isAboutCluster(problem));
  if (others.length === 0) return { health, reasons };
  return { health: getWorstHealth([health, 'degraded']), reasons: [...reasons, ...others.map(formatWithSubject)] };
}
