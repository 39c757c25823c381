import { formatAppTrouble, listTroubledApps } from '../../domain/apps/summary.ts';
import { formatUtcDateTime } from '../../domain/base/age.ts';
import { formatNameList, limitLines } from '../../domain/base/count-text.ts';
import { dayMs, minuteMs } from '../../domain/base/duration.ts';
import { getLastList, type Loaded } from '../../domain/base/loaded.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { nodeName } from '../../domain/cluster/nodes/node.ts';
import type { RecentChange } from '../../domain/doctor/causes/changes-before.ts';
import type { FindingGroup } from '../../domain/doctor/causes/finding-groups.ts';
import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import { type DoctorFinding, joinQuotes, listEvidence } from '../../domain/doctor/finding.ts';
import { getAppName } from '../../domain/kubernetes/workload.ts';
import { hideSecrets } from '../../domain/logs/secrets.ts';
import { anonymize } from '../../domain/share/anonymize.ts';
import { excerptLog } from '../../domain/share/log-excerpt.ts';
import { formatMarkdownReport, type ReportPart } from '../../domain/share/markdown.ts';
import type { TimelineEntry, TimelineEntryKind } from '../../domain/timeline/types.ts';
import type { ClusterState } from '../../state/cluster.ts';
import {
  selectDiagnosedNodes,
  selectDiagnosis,
  selectDoctorOnlyProblems,
} from '../../state/doctor/select-diagnosis.ts';
import { type CollectedReport, listGroupFindings, sharedLogParts } from '../../state/doctor/share-reads.ts';
import { selectNodeNameLookup } from '../../state/selectors.ts';
import { emptyTabsState } from '../../state/tabs/tab-store.ts';
import { sanitizeText } from '../../text/sanitize.ts';
import { entrySubjectText, timelineEntryText } from '../timeline/format.ts';
import {
  buildNodeDetails,
  buildNodeSummary,
  describeRead,
  listNodeTable,
  listOwnHosts,
  listSerials,
} from './node-parts.ts';
import { buildPodSpecPart } from './pod-parts.ts';

export interface SharedReportInput extends CollectedReport {
  readonly cluster: ClusterState;
  /** Oldest first. */
  readonly timeline: readonly TimelineEntry[];
  /** Why a run has stopped. */
  readonly stop?: readonly string[];
  readonly now: number;
}

const limits = { problems: 10, effects: 8, changes: 12, warnings: 20, apps: 15, kernelLines: 90, logLines: 45 };

const formatSince = ({ since }: DoctorFinding): string => (since == null ? '' : ` (since ${formatUtcDateTime(since)})`);

const describeFinding = (finding: DoctorFinding, nodes: readonly string[]): readonly string[] => [
  `${nodes.length > 0 ? `${formatNameList(nodes)}: ` : ''}${finding.text}${formatSince(finding)}`,
  ...listEvidence(finding).map(({ label, text }) => `  ${label}: ${text}`),
];

function describeGroup({ cause, nodes, follows, ruledOut }: FindingGroup, at: number): readonly string[] {
  const [first, ...evidence] = describeFinding(cause, nodes);
  const effects = follows.slice(0, limits.effects).flatMap(({ finding, nodes: names }) => {
    const [text, ...quotes] = describeFinding(finding, names);
    return [`  effect: ${text}`, ...quotes.slice(0, 2).map((line) => `  ${line}`)];
  });
  return [
    ...(at === 0 ? [] : ['']),
    `${cause.severity === 'notice' ? 'notice' : 'problem'}: ${first}`,
    ...evidence,
    ...effects,
    ...(ruledOut?.fine.length ? [`  no known fault in: ${ruledOut.fine.join('; ')}`] : []),
    ...(cause.isCauseUnknown ? ['  the doctor found no cause'] : []),
  ];
}

function listFailures({ cluster, read, scope, now }: SharedReportInput): readonly string[] {
  const { checks } = selectDiagnosis(cluster, read);
  const unread = new Map(checks.flatMap(({ name, error }) => (error ? [[error.message, name] as const] : [])));
  const more = scope.groups.length - limits.problems;
  const apps = listTroubledApps(cluster).map((app) => `application ${formatAppTrouble(getAppName(app.key), app, now)}`);
  return [
    ...(scope.groups.length === 0
      ? ['The doctor found no problem.']
      : scope.groups.slice(0, limits.problems).flatMap(describeGroup)),
    ...(more > 0 ? [`and ${more} more`] : []),
    ...(apps.length > 0 ? ['', ...limitLines(apps, limits.apps)] : []),
    ...limitLines(
      [...unread].map(([message, name]) => `not read (${name}): ${message}`),
      5,
    ),
  ];
}

/** The doctor and the timeline date the same boot a little differently. */
const sameEventMs = 2 * minuteMs;

const entryKindsByChange: Partial<Record<RecentChange['kind'], readonly TimelineEntryKind[]>> = {
  boot: ['boot', 'outage', 'upgrade'],
  reboot: ['boot'],
  upgrade: ['upgrade'],
  'upgraded elsewhere': ['upgrade'],
};

const isEntryFor = (change: RecentChange, { kind, nodes, at, endedAt }: TimelineEntry): boolean =>
  entryKindsByChange[change.kind]?.includes(kind) === true &&
  (change.node === null || nodes.some(({ address }) => address === change.node)) &&
  change.at > at - sameEventMs &&
  change.at < (endedAt ?? at) + sameEventMs;

function listChanges({ cluster, scope, timeline, now }: SharedReportInput): readonly string[] {
  const getName = selectNodeNameLookup(cluster);
  const entries = timeline.filter(({ at, kind }) => now - at < 7 * dayMs && kind !== 'unwatched');
  const before = scope.groups
    .flatMap((group) => group.before)
    .filter((change) => !entries.some((entry) => isEntryFor(change, entry)))
    .map(({ at, node, what }) => ({ at, text: `${node === null ? '' : `${getName(node)}: `}${what}` }));
  const noted = entries.map((entry) => ({
    at: entry.at,
    text: [entrySubjectText(entry), timelineEntryText(entry)].filter(Boolean).join(': '),
  }));
  const lines = [...before, ...noted]
    .sort((a, b) => a.at - b.at)
    .map(({ at, text }) => `${formatUtcDateTime(at)}  ${text}`);
  return lines.length === 0 ? ['No change is known.'] : [...new Set(lines)].slice(-limits.changes);
}

function listWarnings({ read }: SharedReportInput): readonly string[] {
  const latestFirst = getLastList(read.warnings).toSorted((a, b) => (b.lastAt ?? b.at ?? 0) - (a.lastAt ?? a.at ?? 0));
  const byText = Map.groupBy(
    latestFirst.filter(({ message }) => /\w/.test(message)),
    ({ reason, message }) => `${reason} ${message}`,
  );
  const lines = [...byText.values()].flatMap(([one]) =>
    one ? `${one.namespace} ${one.object} ${one.reason}: ${one.message}` : [],
  );
  return limitLines(lines, limits.warnings);
}

function buildLogPart(
  { node }: DiagnosedNode,
  name: string,
  log: Loaded<readonly string[]>,
  input: SharedReportInput,
): ReportPart {
  const findings = input.scope.groups
    .flatMap(listGroupFindings)
    .filter((one) => [null, node.address].includes(one.node));
  const since = findings.find((one) => one.since != null)?.since ?? null;
  const options = {
    since: since && since + node.clockDifferenceMs,
    quotes: findings.map(joinQuotes),
    now: input.now,
    maxLines: name === 'kernel' ? limits.kernelLines : limits.logLines,
  };
  const lines = describeRead(log, (all) => (all.length === 0 ? ['empty'] : excerptLog(all, options)));
  return { title: `${nodeName(node)}: log of ${name}`, lines, isFolded: true };
}

function listReportParts(input: SharedReportInput, diagnosed: readonly DiagnosedNode[]): readonly ReportPart[] {
  const { cluster, read, scope, stop = [] } = input;
  const find = (address: string) => diagnosed.filter(({ node }) => node.address === address);
  const [nodes = [], peers = []] = [scope.nodes, scope.peers].map((some) =>
    some.flatMap(({ address }) => find(address)),
  );
  const responding = nodes.filter(({ node }) => node.contact.state === 'answering');
  return [
    { title: 'Why the run has stopped', lines: stop },
    { title: 'What fails', lines: listFailures(input) },
    {
      title: 'Cluster',
      lines: listNodeTable(
        { ...cluster, diagnosed: selectDoctorOnlyProblems(cluster, read) },
        nodes.map(({ node }) => node),
      ),
    },
    ...nodes.map((one) => buildNodeSummary(one, peers)),
    { title: 'What happened before', lines: listChanges(input) },
    { title: 'Warnings from Kubernetes', lines: listWarnings(input), isFolded: true },
    ...input.podSpecs.map(buildPodSpecPart),
    ...scope.logs.flatMap(({ kind, name, address }) =>
      find(address).map((one) => buildLogPart(one, name, one.getDetail(sharedLogParts[kind], name), input)),
    ),
    ...responding.map((one) => buildLogPart(one, 'kernel', one.getDetail('kernelLog'), input)),
    ...responding.flatMap((one) => buildNodeDetails(one, read.nodes.get(one.node.address) ?? emptyTabsState, cluster)),
  ];
}

/** Separates the texts while they are anonymised together. No text holds one, as control characters are removed first. */
const separator = '\u0000';

/** Builds Markdown for a public issue. Secrets and names are replaced before anything is shortened. */
export function buildSharedReport(input: SharedReportInput): string {
  const diagnosed = selectDiagnosedNodes(input.cluster, input.read);
  const parts = listReportParts(input, diagnosed).filter(({ lines }) => lines.length > 0);
  const clean = (text: string): string => sanitizeText(text).split('\n').map(hideSecrets).join('\n');
  const texts = parts.map(({ title, lines }) => clean([title.replaceAll('\n', ' '), ...lines].join('\n')));
  const known = {
    serials: diagnosed.flatMap(listSerials),
    nodes: diagnosed.flatMap(({ node }) => [nodeName(node), getKubernetesName(node) ?? '']),
    hosts: diagnosed.flatMap(listOwnHosts),
  };
  const safe = anonymize(texts.join(separator), known)
    .split(separator)
    .map((text, at): ReportPart => {
      const [title = '', ...lines] = text.split('\n');
      return { ...parts[at], title, lines };
    });
  const intro = `Collected by talos-tui at ${formatUtcDateTime(input.now)}. Secrets of a known form are hidden. Public addresses (now 198.18.x.x and 2001:db8::), domains, serial numbers and hardware addresses are replaced, each always by the same stand-in. In logs, \`[… 12]\` stands for 12 lines that are left out.`;
  return formatMarkdownReport(intro, safe);
}
