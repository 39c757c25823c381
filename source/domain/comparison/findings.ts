import { joinFirst, pluralize } from '../base/count-text.ts';
import { getAppName, parseWorkloadKey } from '../kubernetes/workload.ts';
import { itemKinds, type NetworkCounts } from './types.ts';

/**
 * Besides a node's items and Kubernetes' objects: `pods` that crash or fail, a `log` with errors, any other `signal`,
 * what was `unread`, and whatever else is wrong with a `node` or the `cluster`.
 */
export const subjectKinds = [
  ...itemKinds,
  ...(['workload', 'budget', 'CronJob', 'pods', 'log', 'signal', 'pod network'] as const),
  ...(['kernel', 'untried', 'unread', 'node', 'cluster'] as const),
] as const;

export interface Subject {
  readonly kind: (typeof subjectKinds)[number];
  /** "NAMESPACE/NAME" of the application, if it is about one. */
  readonly app?: string | undefined;
}

/** An application waits for a volume that an unchanged node still holds, which says nothing about the change. */
export const isHeldVolume = ({ kind, app }: Subject): boolean => kind === 'volume' && app !== undefined;

const kindsByOwner: Readonly<Record<string, Subject['kind']>> = {
  DaemonSet: 'DaemonSet pod',
  PodDisruptionBudget: 'budget',
  CronJob: 'CronJob',
};

/** @param id - "KIND NAMESPACE/NAME" */
export function toWorkloadSubject(id: string): Subject {
  const kind = kindsByOwner[parseWorkloadKey(id).kind] ?? 'workload';
  return kind === 'budget' ? { kind } : { kind, app: getAppName(id) };
}

interface Description {
  /** Only an id. It is the same on every node, so that it can be accepted for all. */
  readonly key: string;
  readonly subject: Subject;
  /** The node's name, or null for the cluster. */
  readonly node: string | null;
  /** The names of the changed nodes on which an application has it. */
  readonly failsOn?: readonly string[] | undefined;
  readonly text: string;
  /** The same without the node, for the first line of a stop, e.g. "apps/web keeps crashing". */
  readonly brief?: string | undefined;
  /** What the text adds to the brief. */
  readonly detail?: string | undefined;
  /** How much is missing. Accepting it does not cover more. */
  readonly extent: number;
  /** Where and how its pod fails. Workloads that share this are named together. */
  readonly cause?: string | undefined;
  /** Only a new pod fails, and the one that it was to replace still runs. */
  readonly isOldPodServing?: boolean | undefined;
  /** The workload’s pods on those nodes are only starting. */
  readonly isStarting?: boolean | undefined;
  /** The workload has no ready pod. */
  readonly isDown?: boolean | undefined;
  /** When it was first seen, in ms since the epoch. */
  readonly since?: number | undefined;
}

/** What every rule returns, whether it compares lasting state or counts signals. */
export interface RunFinding extends Description {
  /** A `note` is odd, but does no harm. */
  readonly verdict: 'pass' | 'note' | 'stop';
  /** Before it stops, the run waits for this to end: until this time, or until its patience is over. */
  readonly waitUntil?: number | 'patience' | undefined;
  /** A value that was not seen before renews the patience. */
  readonly progress?: string | undefined;
  readonly isPulling?: boolean | undefined;
  /** Only pods on nodes that the run has not touched are affected. */
  readonly isElsewhere?: boolean | undefined;
  /** A signal's own words, e.g. "crashed with exit code 1". */
  readonly reason?: string | undefined;
  /** E.g. "2 times on intel; never on other nodes, never before". */
  readonly counts?: string | undefined;
}

/** For what time can heal. */
export const stopAfterPatience = { verdict: 'stop', waitUntil: 'patience' } as const;

export const isFinalStop = ({ verdict, waitUntil }: Pick<RunFinding, 'verdict' | 'waitUntil'>): boolean =>
  verdict === 'stop' && waitUntil === undefined;

/** What could not be read proves nothing, so it holds the run. */
export function toUnreadFinding(key: string, text: string): RunFinding {
  return { key, subject: { kind: 'unread' }, node: null, text, extent: 1, ...stopAfterPatience };
}

/** Everything that the rules have found at one moment. */
export interface Assessment extends Omit<Comparison, 'differences'> {
  readonly findings: readonly RunFinding[];
}

/** As journals and JSON have them: the run goes on, waits, or stops. */
export const differenceVerdicts = ['fine', 'settling', 'worse'] as const;

export type DifferenceVerdict = (typeof differenceVerdicts)[number];

/** A finding after the clock has had its say. */
export interface Difference extends Description {
  readonly verdict: DifferenceVerdict;
  readonly isNote?: boolean | undefined;
  /** Something has happened once, and only time can tell whether it happens again. */
  readonly isInDoubt?: boolean | undefined;
}

/** A null `extent` covers the difference on every node, however large. */
export interface AcceptedDifference extends Pick<Difference, 'key' | 'subject' | 'node' | 'text'> {
  readonly extent: number | null;
}

export interface Comparison {
  /** Absent if the test is turned off, or no pod has an HTTP probe. */
  readonly network?: NetworkCounts | undefined;
  /** Null if Kubernetes was not read. */
  readonly workloads: { readonly back: number; readonly total: number } | null;
  /** The worst come first. */
  readonly differences: readonly Difference[];
}

export const getOverallVerdict = ({ differences }: Comparison): DifferenceVerdict => differences[0]?.verdict ?? 'fine';

/** The differences that hold the run up: the worse ones, or else those that it waits for. */
export const listDecisiveDifferences = (comparison: Comparison | undefined): readonly Difference[] =>
  comparison?.differences.filter(({ verdict }) => verdict !== 'fine' && verdict === getOverallVerdict(comparison)) ??
  [];

/** @param about - a node that the text around it names already */
export const formatDifference = (
  { node, text }: Pick<Difference, 'node' | 'text'>,
  about: string | null = null,
): string => (node === null || node === about ? text : `${node}: ${text}`);

/** A total would differ from the header's, which also counts what was down before, or runs only on other nodes. */
const describeReturn = (missing: number): string =>
  missing === 0 ? 'applications run as before' : `${pluralize(missing, 'application')} not back`;

/** Returns e.g. "kernel 6.18.5 → 6.18.9 · 1 application not back", and the differences that this leaves out. */
export function summarizeComparison<T extends Pick<Difference, 'subject' | 'text'>>({
  workloads,
  differences,
}: Pick<Comparison, 'workloads'> & { readonly differences: readonly T[] }) {
  const details = differences.filter(({ subject }) => subject.kind !== 'kernel');
  const parts = [
    ...differences.filter((difference) => !details.includes(difference)).map(({ text }) => text),
    workloads ? describeReturn(workloads.total - workloads.back) : 'applications not compared',
    ...(details.length === 0 ? ['nothing else changed'] : []),
  ];
  return { summary: parts.join(' · '), details };
}

export const groupByCause = (all: readonly Difference[]): readonly (readonly Difference[])[] => [
  ...Map.groupBy(all, (difference) => difference.cause ?? difference).values(),
];

/** Names a cause once, however many workloads share it. */
export const formatDifferences = (all: readonly Difference[], about: string | null = null): readonly string[] =>
  groupByCause(all).flatMap((same) => {
    if (same.length < 2) return same.map((difference) => formatDifference(difference, about));
    const names = same.flatMap(({ subject }) => subject.app ?? []);
    return `${same.length} applications are not ready ${same[0]?.cause} (${joinFirst(names, 3)})`;
  });
