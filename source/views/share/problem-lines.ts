import { formatAppProblem, listProblemApps } from '../../domain/apps/summary.ts';
import { formatUtcDateTime } from '../../domain/base/age.ts';
import { formatNameList, limitLines } from '../../domain/base/count-text.ts';
import { dayMs, minuteMs } from '../../domain/base/duration.ts';
import { getLastList } from '../../domain/base/loaded.ts';
import { isApplicationFinding } from '../../domain/cluster/status/finding-kinds.ts';
import type { FindingGroup } from '../../domain/doctor/causes/finding-groups.ts';
import type { FoundDifference } from '../../domain/doctor/differences/difference.ts';
import { type DoctorFinding, listEvidence } from '../../domain/doctor/finding.ts';
import { listFurtherEvidence } from '../../domain/doctor/finding-facts.ts';
import { quotesSettingValue } from '../../domain/doctor/leads/error-settings.ts';
import { isFindingAbout } from '../../domain/doctor/pods/system-pods.ts';
import { getAppName } from '../../domain/kubernetes/workload.ts';
import type { TimelineEntry, TimelineEntryKind } from '../../domain/timeline/types.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectDiagnosis } from '../../state/doctor/select-diagnosis.ts';
import { type CollectedReport, listGroupFindings } from '../../state/doctor/share-reads.ts';
import { selectNodeNameLookup } from '../../state/selectors.ts';
import { entrySubjectText, timelineEntryText } from '../timeline/format.ts';

export interface SharedReportInput extends CollectedReport {
  readonly cluster: ClusterState;
  /** Oldest first. */
  readonly timeline: readonly TimelineEntry[];
  /** Why a run has stopped. */
  readonly stop?: readonly string[];
  readonly now: number;
}

/** How many of each a list of problems has. */
interface ProblemLimits {
  readonly problems: number;
  readonly effects: number;
  readonly quotes: number;
  readonly effectQuotes: number;
  readonly apps: number;
  readonly hasSettings: boolean;
}

const limitsByLength: Readonly<Record<'short' | 'whole', ProblemLimits>> = {
  short: { problems: 4, effects: 2, quotes: 3, effectQuotes: 1, apps: 3, hasSettings: false },
  whole: { problems: 20, effects: 10, quotes: 10, effectQuotes: 10, apps: 20, hasSettings: true },
};
const maxWarnings = 20;

const formatSince = ({ since }: DoctorFinding): string => (since == null ? '' : ` (since ${formatUtcDateTime(since)})`);
const indent = (line: string): string => `  ${line}`;

function describeFinding(finding: DoctorFinding, nodes: readonly string[], limits: ProblemLimits): readonly string[] {
  const quotes = listEvidence({ ...finding, evidence: listFurtherEvidence(finding) })
    .filter((item) => limits.hasSettings || !quotesSettingValue(item))
    .map(({ label, text }) => `${label}: ${text}`);
  return [
    `${nodes.length > 0 ? `${formatNameList(nodes)}: ` : ''}${finding.text}${formatSince(finding)}`,
    ...limitLines(quotes, limits.quotes).map(indent),
  ];
}

function describeGroup({ cause, nodes, follows, ruledOut }: FindingGroup, limits: ProblemLimits): readonly string[] {
  const [first, ...evidence] = describeFinding(cause, nodes, limits);
  const effects = follows.map(
    ({ finding, nodes: names }) =>
      `effect: ${describeFinding(finding, names, { ...limits, quotes: limits.effectQuotes }).join('\n  ')}`,
  );
  const fine = ruledOut?.fine.length ? `, and no fault in: ${ruledOut.fine.join('; ')}` : '';
  return [
    `${cause.severity === 'notice' ? 'notice' : 'problem'}: ${first}`,
    ...evidence,
    ...limitLines(effects, limits.effects).map(indent),
    ...(cause.isCauseUnknown ? [`  the doctor found no cause${fine}`] : []),
  ];
}

const nameGroup = ({ cause, nodes }: FindingGroup): string =>
  cause.name + (nodes.length > 0 ? ` (${formatNameList(nodes)})` : '');

export function describeSharedProblems(
  { cluster, read, scope, now }: SharedReportInput,
  length: 'short' | 'whole',
): readonly string[] {
  const limits = limitsByLength[length];
  const { checks } = selectDiagnosis(cluster, read);
  const unread = new Map(checks.flatMap(({ name, error }) => (error ? [[error.message, name] as const] : [])));
  const shown = scope.groups.slice(0, limits.problems);
  const rest = [...scope.groups.slice(limits.problems), ...scope.others];
  const ofOthers = scope.others.flatMap(listGroupFindings);
  const apps = listProblemApps(cluster)
    .filter((app) => !ofOthers.some((finding) => isFindingAbout(finding, app)))
    .filter((app) => !shown.some(({ cause }) => isApplicationFinding(cause) && isFindingAbout(cause, app)))
    .map((app) => `application ${formatAppProblem(getAppName(app.key), app, now)}`);
  return [
    ...(shown.length === 0 ? ['The doctor found no problem.'] : shown.flatMap((group) => describeGroup(group, limits))),
    ...limitLines(apps, limits.apps),
    ...(rest.length > 0 ? [`also found: ${limitLines([...new Set(rest.map(nameGroup))], 8).join(', ')}`] : []),
    ...limitLines(
      [...unread].map(([message, name]) => `not read (${name}): ${message}`),
      limits.effects,
    ),
  ];
}

/** The doctor and the timeline date the same boot a little differently. */
const sameEventMs = 2 * minuteMs;

const entryKindsByChange: Partial<Record<FoundDifference['kind'], readonly TimelineEntryKind[]>> = {
  boot: ['boot', 'outage', 'upgrade'],
  reboot: ['boot'],
  upgrade: ['upgrade'],
  'upgraded elsewhere': ['upgrade'],
};

const isEntryFor = (
  change: FoundDifference & { readonly at: number },
  { kind, nodes, at, endedAt }: TimelineEntry,
): boolean =>
  entryKindsByChange[change.kind]?.includes(kind) === true &&
  (change.node === null || nodes.some(({ address }) => address === change.node)) &&
  change.at > at - sameEventMs &&
  change.at < (endedAt ?? at) + sameEventMs;

/** Oldest first. */
export function describeSharedChanges({ cluster, scope, timeline, now }: SharedReportInput): readonly string[] {
  const getName = selectNodeNameLookup(cluster);
  const entries = timeline.filter(({ at, kind }) => now - at < 7 * dayMs && kind !== 'unwatched');
  const before = scope.groups
    .flatMap((group) => group.differences)
    .flatMap(({ at, ...change }) => (at === null ? [] : { ...change, at }))
    .filter((change) => !entries.some((entry) => isEntryFor(change, entry)))
    .map(({ at, node, what }) => ({ at, text: `${node === null ? '' : `${getName(node)}: `}${what}` }));
  const noted = entries.map((entry) => ({
    at: entry.at,
    text: [entrySubjectText(entry), timelineEntryText(entry)].filter(Boolean).join(': '),
  }));
  const lines = [...before, ...noted]
    .sort((a, b) => a.at - b.at)
    .map(({ at, text }) => `${formatUtcDateTime(at)}  ${text}`);
  return lines.length === 0 ? ['No change is known.'] : [...new Set(lines)];
}

export function describeSharedWarnings({ read }: SharedReportInput): readonly string[] {
  const latestFirst = getLastList(read.warnings).toSorted((a, b) => (b.lastAt ?? b.at ?? 0) - (a.lastAt ?? a.at ?? 0));
  const byText = Map.groupBy(
    latestFirst.filter(({ message }) => /\w/.test(message)),
    ({ reason, message }) => `${reason} ${message}`,
  );
  const lines = [...byText.values()].flatMap(([warning]) =>
    warning ? `${warning.namespace} ${warning.object} ${warning.reason}: ${warning.message}` : [],
  );
  return limitLines(lines, maxWarnings);
}
