import type { Fault } from '../base/mutes.ts';
import type { FindingName } from '../cluster/status/finding-kinds.ts';
import { getWorstHealth, type Health, type HealthReason, type HealthVerdict } from '../cluster/status/health.ts';
import type { DoctorFinding, Remedy } from '../doctor/finding.ts';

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
  /** It is an application that has provably failed since an upgrade, as `short` says. */
  readonly isSinceUpgrade?: true;
  /** These two are set for an application. It is recurring if it runs only now and then. */
  readonly level?: Fault['level'];
  readonly isRecurring?: true;
}

/** One way in which a problem shows: a reason in a row, a card or a snapshot. */
export interface Symptom extends ProblemPart {
  /**
   * A `node`, `etcd` and the `api` servers report about themselves, and a `member` repeats a problem of etcd in its
   * node's row. `data` is unavailable, a `rule` is one of the doctor's, and what is `unread` may hide a problem.
   */
  readonly origin: 'etcd' | 'api' | 'node' | 'member' | 'data' | 'rule' | 'unread';
  /** The address of the node that it is about, also for an etcd member. */
  readonly address: string | null;
  /** The kind of the doctor's finding about the same thing, if `findingKey` does not name that. */
  readonly findingName?: FindingName;
  /** Its place among the reasons of the cluster. */
  readonly rank: number;
  /** Names its cause in a few words, if that is on the same node. */
  readonly causeLabel?: string;
}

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
  readonly symptoms: readonly Symptom[];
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

export const noProblemDetails = {
  since: null,
  evidence: [],
  remedy: null,
  effects: [],
  symptoms: [],
  takesDown: { apps: [], data: [] },
  excuse: null,
} as const;

/** Returns e.g. "intel: memory is nearly full". */
export const formatWithSubject = ({ subject, text }: Pick<ProblemPart, 'subject' | 'text'>): string =>
  'name' in subject ? `${subject.name}: ${text}` : text;

export const formatHealthReason = ({ compact, text }: HealthReason): string => compact ?? text;

export const collectSymptoms = (problems: readonly ClusterProblem[]): readonly Symptom[] =>
  problems.flatMap(({ symptoms }) => symptoms).sort((a, b) => a.rank - b.rank);

const getWorstSeverity = (parts: readonly ProblemPart[]): Health =>
  getWorstHealth(['healthy', ...parts.map(({ severity }) => severity)]);

export interface NodeVerdict extends HealthVerdict {
  /** The reasons with their keys. */
  readonly details: readonly HealthReason[];
  /** The cause of the first reason. */
  readonly causeLabel?: string;
}

/** A node that was not read has a symptom that says so. A muted problem stays in its node's row. */
export const toNodeVerdict = (symptoms: readonly Symptom[]): NodeVerdict => ({
  health: getWorstSeverity(symptoms),
  reasons: symptoms.map(({ text }) => text),
  details: symptoms.map(({ key, short, clause, compact, text }) => ({
    key,
    short,
    text,
    ...(clause && { clause }),
    ...(compact && { compact }),
  })),
  ...(symptoms[0]?.causeLabel && { causeLabel: symptoms[0].causeLabel }),
});

/** Applications are judged apart, and only this computer knows of an unfinished run. */
export const isAboutCluster = ({ subject }: ProblemPart): boolean => subject.kind !== 'app' && subject.kind !== 'run';

/** Planned work and a starting machine count, so that scripts can wait for them. */
export function toClusterVerdict(problems: readonly ClusterProblem[]): HealthVerdict {
  const counted = problems.filter((problem) => isAboutCluster(problem) && problem.excuse !== 'muted');
  const symptoms = collectSymptoms(counted).filter(({ origin }) => origin !== 'member');
  const reasons = symptoms.length > 0 ? symptoms : counted;
  return { health: getWorstSeverity(counted), reasons: reasons.map(formatWithSubject) };
}

/** A script sees only this verdict, so it also counts applications and an unfinished run. They degrade the cluster. */
export function toReportVerdict(problems: readonly ClusterProblem[]): HealthVerdict {
  const { health, reasons } = toClusterVerdict(problems);
  const others = problems.filter((problem) => !isAboutCluster(problem));
  if (others.length === 0) return { health, reasons };
  return { health: getWorstHealth([health, 'degraded']), reasons: [...reasons, ...others.map(formatWithSubject)] };
}
