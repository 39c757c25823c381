import { type AdviceStep, type Advise, lookWithTalosTui } from '../domain/advice/steps.ts';
import { formatExactTimeSince } from '../domain/base/age.ts';
import { capitalize, formatNameList, pluralize } from '../domain/base/count-text.ts';
import { keyLabel } from '../domain/base/custom-keys.ts';
import type { Answer } from '../domain/base/frame.ts';
import { loadingState } from '../domain/base/loaded.ts';
import { findingRulesByName, hasTrait, isApplicationFinding } from '../domain/cluster/status/finding-kinds.ts';
import { formatUndo, type RecentChange } from '../domain/doctor/causes/changes-before.ts';
import type { FindingGroup } from '../domain/doctor/causes/finding-groups.ts';
import { listUnchecked } from '../domain/doctor/causes/ruled-out.ts';
import type { Diagnosis } from '../domain/doctor/diagnose.ts';
import {
  type DoctorCheck,
  type DoctorFinding,
  type FindingEvidenceItem,
  type FindingLink,
  getFindingLink,
  isPermanentFailure,
  listEvidence,
} from '../domain/doctor/finding.ts';
import { divideFinding, listFurtherEvidence, type ToldFinding } from '../domain/doctor/finding-facts.ts';
import { jobTestsCheckName } from '../domain/doctor/jobs/job-tests.ts';
import { podNetworkCheckName } from '../domain/doctor/jobs/pod-network.ts';
import { isAwaitingResponse } from '../domain/doctor/own-status.ts';
import { parseWorkloadKey } from '../domain/kubernetes/workload.ts';
import { selectAdvise, selectShownAdvice } from '../state/advice.ts';
import { type DoctorState, selectDiagnosis } from '../state/doctor/select-diagnosis.ts';
import { selectClusterVerdict } from '../state/problems.ts';
import { listUnreadyApps } from '../state/ready-counts.ts';
import { selectReleaseNotices } from '../state/release-notices.ts';
import { selectEtcd, selectNodeNameLookup, selectNodes } from '../state/selectors.ts';
import { hasKubernetesFailed } from '../state/unread-parts.ts';
import { exitCodes } from '../text/errors.ts';
import { truncate } from '../text/width.ts';
import { getFindingStyle, getMostSevereStyle } from './finding-styles.ts';
import { withoutRpcWrapping } from './format.ts';
import { dueReleaseLines, summarizeDueReleases, upgradeKeyHint } from './releases.ts';
import type { DetailLine, SheetColumn, SheetRow, SheetSection } from './sheet.ts';
import { describeStorage, listStorageDetails } from './storage.ts';
import { doctorFindingDetails, formatReadCommand } from './tabs/diagnostics-tab.ts';
import type { CommandReport, ViewDefinition, ViewInput } from './view.ts';

type DoctorInput = ViewInput<DoctorState>;

export interface DoctorRow {
  readonly key: string;
  readonly group: FindingGroup;
  readonly finding: DoctorFinding;
  readonly nodes: readonly string[];
  readonly addresses: readonly string[];
  readonly isCause: boolean;
}

const toDiagnosis = ({ cluster, viewState }: DoctorInput): Diagnosis => selectDiagnosis(cluster, viewState);

/** Returns the groups that concern the requested nodes or the whole cluster. */
function listFindingGroups(input: DoctorInput, list: 'groups' | 'notices' = 'groups'): readonly FindingGroup[] {
  const groups = toDiagnosis(input)[list];
  const requested = new Set(input.nodes);
  const isRequested = ({ addresses }: Pick<FindingGroup, 'addresses'>): boolean =>
    addresses.length === 0 || addresses.some((one) => requested.has(one));
  return requested.size === 0 ? groups : groups.filter((group) => [group, ...group.follows].some(isRequested));
}

function listDoctorRows(input: DoctorInput, list: 'groups' | 'notices' = 'groups'): readonly DoctorRow[] {
  return listFindingGroups(input, list).flatMap((group) => [
    { ...group, group, finding: group.cause, isCause: true },
    ...group.follows.map(({ finding, nodes, addresses }) => ({
      key: `${group.key} ${finding.key} ${nodes.join()}`,
      group,
      finding,
      nodes,
      addresses,
      isCause: false,
    })),
  ]);
}

/** The page also has a row for each notice, so that it can be opened and muted. */
const listPageRows = (input: DoctorInput): readonly DoctorRow[] => [
  ...listDoctorRows(input),
  ...listDoctorRows(input, 'notices'),
];

const withNodeNames = (nodes: readonly string[], text: string): string =>
  nodes.length === 0 ? text : `${formatNameList(nodes)}: ${text}`;

/** Returns e.g. "lab-2: its clock is 2 h behind". */
const findingSentence = ({ finding, nodes }: Pick<DoctorRow, 'finding' | 'nodes'>): string =>
  withNodeNames(nodes, finding.text);

const findingAgeText = ({ since }: DoctorFinding, now: number): string =>
  since == null ? '' : formatExactTimeSince(since, now);

/** Returns e.g. "2 h ago: ryzen started" or "2 h ago: ryzen, API server to v1.34.5". */
function changeText(change: RecentChange, input: DoctorInput): string {
  const { at, node, what, kind } = change;
  const hasFailed = 'end' in change && change.end === 'failed';
  const nodePrefix = node === null ? '' : `${selectNodeNameLookup(input.cluster)(node)}${kind === 'boot' ? ' ' : ', '}`;
  return `${formatExactTimeSince(at, input.now)} ago: ${nodePrefix}${what}${hasFailed ? ' (failed)' : ''}`;
}

const changeToJson = (change: RecentChange, advise: Advise) => ({
  at: new Date(change.at).toISOString(),
  node: change.node,
  kind: change.kind,
  what: change.what,
  ...(change.undo !== undefined && { undo: formatUndo(change, advise) }),
  ...('end' in change && change.end === 'failed' && { hasFailed: true }),
  ...('end' in change && change.end === 'succeeded' && { hasSucceeded: true }),
  ...(change.kind === 'remove member' && { removed: change.hosts }),
});

function ruledOutDetails({ ruledOut, before }: FindingGroup): readonly DetailLine[] {
  if (!ruledOut) return [];
  const lines = [
    { label: 'fine', text: ruledOut.fine.join('; ') },
    { label: 'not checked', text: ruledOut.notChecked.join('; ') },
    { label: 'before', text: before.length === 0 ? 'no change to Talos is known in the hour before' : '' },
  ];
  return lines.filter(({ text }) => text !== '');
}

/** @param facts - what the row's sentence leaves out */
function rowDetails(row: DoctorRow, facts: readonly FindingEvidenceItem[], input: DoctorInput): readonly DetailLine[] {
  const { finding, group, isCause } = row;
  const undo = group.before
    .map((change) => formatUndo(change, selectAdvise(input.cluster)))
    .find((text) => text !== undefined);
  const own = doctorFindingDetails({ ...finding, evidence: facts }, input, { isReadMinor: true });
  if (!isCause)
    return [{ label: 'caused by', text: findingSentence({ finding: group.cause, nodes: group.nodes }) }, ...own];
  return [
    ...own,
    ...ruledOutDetails(group),
    ...group.before.map((change) => ({ label: 'before', text: changeText(change, input) })),
    ...(undo === undefined ? [] : [{ label: 'undo', text: undo }]),
  ];
}

/** A row's sentence, and the lines that say the rest. */
interface ToldRow {
  readonly sentence: string;
  details(): readonly DetailLine[];
}

function getRowPrefix({ finding, isCause }: DoctorRow): string {
  if (!isCause) return '';
  if (finding.severity === 'notice') return 'notice: ';
  return isApplicationFinding(finding) ? 'application: ' : '';
}

/** A row has room for this much at 80 columns. */
const maxRowLength = 66;
/** More names would leave too little of a row for its finding. */
const maxNamesLength = 30;

const formatRowNodes = (nodes: readonly string[]): string =>
  nodes.length > 1 && nodes.join(', ').length > maxNamesLength ? `each of ${nodes.length} nodes` : nodes.join(', ');

/** If even the short text does not fit, the row names the kind, and the first line gives the cause. */
function fitToRow(finding: DoctorFinding, room: number): ToldFinding {
  const hasLongerDetails = finding.evidence?.some(({ isLonger }) => isLonger);
  const told = divideFinding(finding, hasLongerDetails ? 0 : room);
  const { brief } = findingRulesByName[finding.name];
  if (told.sentence.length <= room || brief === undefined) return told;
  return { sentence: brief, facts: [{ key: 'cause', label: 'cause', text: told.sentence }, ...told.facts] };
}

function pageRowDetails(row: DoctorRow, facts: readonly FindingEvidenceItem[], input: DoctorInput) {
  const { finding, group, nodes } = row;
  const share = finding.isCauseUnknown ? ` To ask for help, press ${keyLabel('share', 'H')} for a report.` : '';
  // The table has a column for the age.
  const shown = { ...finding, next: finding.next + share, since: null };
  // The hints of a silent node name its boot.
  const hasHint = finding.name === 'not-responding' && facts.some(({ kind }) => kind === 'hint');
  const before = group.before.filter(({ kind }) => !hasHint || kind !== 'boot');
  // What only differs from the other nodes is a lead while nothing else explains the problem.
  const isAside = ({ kind, hasSettings }: FindingEvidenceItem) =>
    kind === 'hint' && hasSettings && !finding.isCauseUnknown;
  const first = facts.filter(({ key }) => key !== undefined);
  const rest = facts.filter((fact) => fact.key === undefined && !isAside(fact));
  return [
    ...first.map(({ label, text }) => ({ label, text })),
    ...rowDetails({ ...row, finding: shown, group: { ...group, before } }, rest, input),
    ...facts.filter(isAside).map(({ label, text }) => ({ label, text, isMinor: true })),
    ...(formatRowNodes(nodes) === nodes.join(', ') ? [] : [{ label: 'nodes', text: nodes.join(', ') }]),
  ];
}

function tellOnPage(row: DoctorRow, input: DoctorInput): ToldRow {
  const { finding, nodes, isCause } = row;
  const names = formatRowNodes(nodes);
  const room = maxRowLength - getRowPrefix(row).length - (names === '' ? 0 : names.length + 2) - (isCause ? 0 : 2);
  const { sentence, facts } = fitToRow(finding, room);
  const isClause = finding.beginsWithVerb && nodes.length === 1 && !facts.some(({ key }) => key === 'cause');
  return {
    sentence: names === '' ? sentence : `${names}${isClause ? ' ' : ': '}${sentence}`,
    details: () => [{ label: null, text: sentence, cell: 0 }, ...pageRowDetails(row, facts, input)],
  };
}

const buildColumns = (rows: readonly DoctorRow[]): readonly SheetColumn[] => [
  { title: rows[0]?.finding.severity === 'notice' ? 'NOTICE' : 'PROBLEM', grows: true, min: 40 },
  { title: 'SINCE', align: 'right', dropOrder: 1 },
];

type RowTeller = (row: DoctorRow, input: DoctorInput) => ToldRow;

function toSheetRow(row: DoctorRow, input: DoctorInput, tell: RowTeller): SheetRow {
  const { key, finding, isCause } = row;
  const { glyph, tone } = isCause ? getFindingStyle(finding) : ({ glyph: '  ↳', tone: 'dim' } as const);
  const { sentence, details } = tell(row, input);
  return {
    key,
    cells: [`${glyph} ${getRowPrefix(row)}${sentence}`, findingAgeText(finding, input.now)],
    tone,
    title: 'details',
    ...(isCause ? {} : { depth: 1 }),
    opens: getFindingLink(finding),
    details,
  };
}

function buildTable(input: DoctorInput, rows: readonly DoctorRow[], tell: RowTeller): SheetSection {
  const isDated = rows.some(({ finding }) => finding.since != null);
  return {
    key: 'troubles',
    title: null,
    columns: buildColumns(rows).slice(0, isDated ? 2 : 1),
    rows: rows.map((row) => {
      const shown = toSheetRow(row, input, tell);
      return isDated ? shown : { ...shown, cells: shown.cells.slice(0, 1) };
    }),
    from: [],
    none: getDoctorVerdict(input).text,
  };
}

/** Sums up the checks that have the same name. `error` is why some could not be read. */
function summarizeChecks({ checks }: Diagnosis) {
  return [...Map.groupBy(checks, ({ name }) => name)].map(([name, all]) => {
    const count = (state: DoctorCheck['state']): number => all.filter((one) => one.state === state).length;
    return {
      name,
      command: all[0]?.command ?? '',
      read: count('read'),
      reading: count('reading'),
      notRead: count('not read'),
      error: all.find(({ error }) => error !== null)?.error?.message ?? null,
    };
  });
}

/**
 * The checks in the first list cannot work while etcd is down, and those in the second while the Kubernetes API is
 * down.
 */
const etcdCheckNames = ['etcd', 'etcd quorum', 'speed of etcd'];
const kubernetesCheckNames = ['Node objects', 'pods that cannot start', 'storage', jobTestsCheckName];

type CheckSummary = ReturnType<typeof summarizeChecks>[number];

/** Returns the error of a check that could not be read, unless a listed problem explains that. */
function findUnexplainedError({ name, error }: CheckSummary, findings: readonly DoctorFinding[]): string | null {
  const hasKey = (...keys: readonly string[]): boolean => findings.some(({ key }) => keys.includes(key));
  if (hasKey('access')) return null;
  if (etcdCheckNames.includes(name) && hasKey('etcd:quorum', 'etcd:unknown', 'bootstrap')) return null;
  return kubernetesCheckNames.includes(name) && hasKey('api-down', 'etcd:quorum') ? null : error;
}

/** Returns a line per read error, e.g. "links, volumes: timed out". Above a problem, only an error is worth a line. */
function unreadCheckDetails(input: DoctorInput, isAboveProblem: boolean): readonly DetailLine[] {
  const findings = listDoctorRows(input).map(({ finding }) => finding);
  const unread = summarizeChecks(toDiagnosis(input)).filter(
    ({ name, notRead }) => notRead > 0 && name !== podNetworkCheckName,
  );
  const byError = Map.groupBy(unread, (check) => findUnexplainedError(check, findings));
  if (isAboveProblem) byError.delete(null);
  return [...byError].map(([error, all]) => {
    const names = all.map(({ name }) => name).join(', ');
    return { label: 'not checked', text: error === null ? names : `${names}: ${withoutRpcWrapping(error)}` };
  });
}

function countMutedFindings(input: DoctorInput): Diagnosis['muted'] {
  const counts = { ...toDiagnosis(input).muted };
  for (const name of selectReleaseNotices(input.cluster).flatMap(({ muted }) => muted))
    counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}

function dueReleaseDetails({ cluster }: DoctorInput): readonly DetailLine[] {
  const text = summarizeDueReleases(selectReleaseNotices(cluster));
  return text === '' ? [] : [{ label: 'notice', text, tone: 'dim' }];
}

/** Returns the names of the checks that got any data, and the number of nodes. */
const getCheckCoverage = (input: DoctorInput) => ({
  nodes: pluralize(selectNodes(input.cluster.nodes).length, 'node'),
  names: summarizeChecks(toDiagnosis(input)).flatMap(({ read, name }) => (read > 0 ? name : [])),
});

function pendingCheckDetails(input: DoctorInput): readonly DetailLine[] {
  const open = summarizeChecks(toDiagnosis(input)).filter(
    ({ reading }) => reading > 0 && input.viewState.readAt === null,
  );
  return open.length === 0 ? [] : [{ label: 'pending', text: pluralize(open.length, 'more check') }];
}

/** Lists the checks that could not be read, the nodes still starting or recovering, and muted findings. */
function caveatDetails(input: DoctorInput, isAboveProblem = false): readonly DetailLine[] {
  const diagnosis = toDiagnosis(input);
  const muted = Object.entries(countMutedFindings(input)).map(([name, count]) => `${name} (${count})`);
  return [
    ...unreadCheckDetails(input, isAboveProblem),
    ...(diagnosis.groups.length === 0
      ? [{ label: 'not checked', text: listUnchecked(diagnosis.checks).join('; ') }]
      : []),
    ...(diagnosis.starting.length === 0 || isAboveProblem
      ? []
      : [{ label: 'starting', text: `${formatNameList(diagnosis.starting)}: waiting a few minutes is normal` }]),
    ...diagnosis.recovering.map((text) => ({ label: 'recovering', text })),
    ...(muted.length === 0 ? [] : [{ label: 'muted', text: muted.join(', ') }]),
  ];
}

function allClearDetails(input: DoctorInput): readonly DetailLine[] {
  const { nodes, names } = getCheckCoverage(input);
  const list = selectAdvise(input.cluster)(lookWithTalosTui('doctor', '--checks'));
  return [
    { label: 'checked', text: `${nodes}, ${pluralize(names.length, 'check')} (${list} lists them)` },
    ...pendingCheckDetails(input),
    ...describeStorage(input.cluster.storage ?? loadingState),
    ...caveatDetails(input),
    ...dueReleaseDetails(input).flatMap((notice) => [notice, { ...notice, text: upgradeKeyHint() }]),
  ];
}

const isReadingComplete = ({ cluster, viewState }: DoctorInput): boolean =>
  viewState.readAt !== null && !selectEtcd(cluster).isPending && !selectNodes(cluster.nodes).some(isAwaitingResponse);

/** A cluster-wide outage is named in the headline, regardless of its position in the list. */
function outageSuffixText(findings: readonly DoctorFinding[]): string {
  if (findings.some(({ name }) => name === 'etcd-quorum')) return '; etcd has no quorum';
  const isDown = findings.some(({ name, severity }) => name === 'api-down' && severity === 'bad');
  return isDown ? '; the Kubernetes API is down' : '';
}

function countProblems(ofCluster: number, ofApps: number): string {
  if (ofApps === 0) return pluralize(ofCluster, 'problem');
  const cluster = ofCluster === 0 ? 'no problem' : pluralize(ofCluster, 'problem');
  return `${cluster} with the cluster; ${pluralize(ofApps, 'application problem')}`;
}

function getDoctorVerdict(input: DoctorInput): Answer {
  const groups = listFindingGroups(input);
  if (groups.length === 0) {
    if (!isReadingComplete(input)) return { text: 'looking …', mood: 'unknown' };
    const { starting, unread } = toDiagnosis(input);
    const { length } = starting;
    if (unread.failed.length > 0)
      return { text: `cannot read ${formatNameList(unread.failed)}; no other problem found`, mood: 'unknown' };
    if (length === 0 && unread.forbidden.length + unread.outOfReach.length > 0)
      return { text: 'no problem found in what could be read', mood: 'unknown' };
    return length === 0
      ? { text: 'nothing is wrong', mood: 'done' }
      : {
          text: `too early to assess ${pluralize(length, 'node')}; nothing else is wrong`,
          mood: 'unknown',
        };
  }
  const findings = listDoctorRows(input).map(({ finding }) => finding);
  const isSevere = getMostSevereStyle(findings).tone === 'blocked';
  const applicationCount = groups.filter(({ cause }) => isApplicationFinding(cause)).length;
  const counts = countProblems(groups.length - applicationCount, applicationCount);
  return { text: `${counts}${outageSuffixText(findings)}`, mood: isSevere ? 'failure' : 'warning' };
}

function describeUnreadyApps({ cluster }: DoctorInput): string | null {
  const [app, ...others] = listUnreadyApps(cluster);
  if (!app) return null;
  return others.length === 0 ? `${parseWorkloadKey(app.key).name} is not up` : `${others.length + 1} apps are not up`;
}

function getPageAnswer(input: DoctorInput): Answer {
  const { text, mood } = getDoctorVerdict(input);
  if (listFindingGroups(input).length > 0) {
    // Progress goes into the aside, because a line that appears and disappears would move the rows.
    const aside = pendingCheckDetails(input).length > 0 ? 'still looking …' : '';
    return { mood, text: `The doctor found ${text}.`, aside };
  }
  if (!isReadingComplete(input)) return { mood, text: 'The doctor is looking …' };
  // The header counts an application as soon as it is down, which is before it is a problem.
  const apps = describeUnreadyApps(input);
  const { starting, unread } = toDiagnosis(input);
  if (apps && mood === 'done') return { mood, text: `No problem was found, but ${apps}.` };
  if (apps && starting.length > 0 && unread.failed.length === 0)
    return { mood, text: `Too early to assess ${pluralize(starting.length, 'node')}; ${apps}.` };
  return { mood, text: `${capitalize(text)}.` };
}

/** What can wait does not stand above a problem. */
function listPageRemarks(input: DoctorInput): readonly DetailLine[] {
  if (listPageRows(input).length === 0) return [];
  const hasProblem = listFindingGroups(input).length > 0;
  return [
    ...listStorageDetails(input.cluster.storage ?? loadingState),
    ...caveatDetails(input, hasProblem),
    ...(hasProblem ? [] : dueReleaseDetails(input)),
  ];
}

/** This view shows what is wrong with the cluster, why, and what to do about it. */
export const doctorView: ViewDefinition<DoctorRow, DoctorState> = {
  title: 'Doctor',
  key: 'h',
  keyName: 'health',
  description: 'run the doctor: what is wrong, and how to fix it',
  searchNames: [
    ...(['doctor', 'health', 'problems', 'diagnose', 'popeye', 'pulse', 'pulses'] as const),
    ...['storage', 'longhorn', 'ceph', 'rook', 'cloudnativepg', 'cnpg', 'pvc', 'pv'],
  ],
  isWanted: (cluster) => ['degraded', 'unhealthy'].includes(selectClusterVerdict(cluster).health),
  refresh: 'check again',
  rows: listPageRows,
  getKey: ({ key }) => key,
  getNodes: ({ group }) => group.addresses,
  getTitle: ({ finding }) => finding.text,
  table: (input) => buildTable(input, listPageRows(input), tellOnPage),
  verdict: getPageAnswer,
  remarks: listPageRemarks,
  none: 'nothing is wrong',
  waiting: allClearDetails,
  actions: [],
};

function findingToJson(finding: DoctorFinding, { cluster }: DoctorInput) {
  const { commands, blocker } = selectShownAdvice(cluster, finding.steps);
  return {
    name: finding.name,
    gravity: finding.severity,
    text: finding.text,
    next: finding.next,
    ...(commands.length > 0 && { run: commands.join('\n') }),
    ...(blocker !== null && { notYet: blocker }),
    id: finding.key,
    since: finding.since == null ? null : new Date(finding.since).toISOString(),
    evidence: listEvidence(finding).map(({ label, text }) => ({ label, text })),
    command: formatReadCommand(finding, cluster),
  };
}

/** Returns the command that shows what Enter opens on the page, or null if there is none. */
function getSeeMoreStep(opens: FindingLink, [address]: readonly string[]): AdviceStep | null {
  if ('tab' in opens && opens.tab === 'etcd') return lookWithTalosTui('etcd');
  if (address === undefined) return null;
  if ('log' in opens)
    return lookWithTalosTui('logs', address, ...(opens.log === 'kernel' ? ['--dmesg'] : ['-s', opens.log]));
  if ('type' in opens) return lookWithTalosTui('get', opens.type, opens.id, '--nodes', address);
  // There is no command for events, and an unresponsive machine has no overview.
  return ['events', 'overview'].includes(opens.tab) ? null : lookWithTalosTui(opens.tab, address);
}

/** An effect gets at most its first piece of evidence, which may be the decisive clue. */
function reportEffectDetails({ finding, group }: DoctorRow): readonly DetailLine[] {
  const { evidence: causeEvidence = [] } = group.cause;
  const isInformative = isPermanentFailure(finding) || !(causeEvidence.length > 0 || hasTrait(finding.name, 'echo'));
  const [first] = isInformative ? listFurtherEvidence(finding) : [];
  // A cause may rest on a line that its effect has logged.
  if (first === undefined || causeEvidence.some(({ text }) => text === first.text)) return [];
  return [{ label: first.label, text: first.text }];
}

function reportCauseDetails(row: DoctorRow, facts: readonly FindingEvidenceItem[], input: DoctorInput) {
  const advise = selectAdvise(input.cluster);
  const more = getSeeMoreStep(getFindingLink(row.finding), row.addresses);
  return [
    ...rowDetails(row, facts, input),
    ...(more === null ? [] : [{ label: 'see more', text: advise(more), kind: 'value' } as const]),
    ...(row.finding.isCauseUnknown
      ? [{ label: 'ask for help', text: advise(lookWithTalosTui('doctor', '--share')), kind: 'value' } as const]
      : []),
  ];
}

function tellInReport(row: DoctorRow, input: DoctorInput): ToldRow {
  if (!row.isCause) return { sentence: findingSentence(row), details: () => reportEffectDetails(row) };
  const { sentence, facts } = divideFinding(row.finding);
  return { sentence: withNodeNames(row.nodes, sentence), details: () => reportCauseDetails(row, facts, input) };
}

function noticeLine(row: DoctorRow): string {
  const quote = row.finding.evidence?.find(({ key, text }) => key === undefined && text !== '');
  return truncate(`notice: ${findingSentence(row)}${quote ? ` (${quote.text})` : ''}`, 240);
}

export const doctorReport: CommandReport<DoctorState> = {
  head(input) {
    const isPending = !isReadingComplete(input) && listFindingGroups(input).length === 0;
    return [`doctor: ${isPending ? 'nothing found so far' : getDoctorVerdict(input).text}`];
  },
  warnings: (input) => (isReadingComplete(input) ? [] : ['not everything could be read in time, so more may be wrong']),
  sections(input) {
    // The text for an empty list is blank, because the heading already says that there are no problems.
    return [{ ...buildTable(input, listDoctorRows(input), tellInReport), isList: true, none: '' }];
  },
  foot(input) {
    const { nodes, names } = getCheckCoverage(input);
    return [
      ...listDoctorRows(input, 'notices').map(noticeLine),
      `checked: ${nodes}: ${input.listsChecks ? names.join(', ') : `${pluralize(names.length, 'check')} (--checks lists them)`}`,
      ...[...pendingCheckDetails(input), ...caveatDetails(input)].map(({ label, text }) => `${label}: ${text}`),
      ...dueReleaseLines(selectAdvise(input.cluster), selectReleaseNotices(input.cluster), input.listsChecks),
    ];
  },
  json: (input) => ({
    troubles: listFindingGroups(input).map(({ cause, nodes, addresses, follows, before, ruledOut }) => ({
      ...findingToJson(cause, input),
      nodes: addresses,
      names: nodes,
      follows: follows.map((one) => ({ ...findingToJson(one.finding, input), names: one.nodes })),
      before: before.map((change) => changeToJson(change, selectAdvise(input.cluster))),
      ruledOut,
    })),
    notices: listDoctorRows(input, 'notices').map(({ finding, nodes, addresses }) => ({
      ...findingToJson(finding, input),
      nodes: addresses,
      names: nodes,
    })),
    muted: countMutedFindings(input),
    starting: toDiagnosis(input).starting,
    recovering: toDiagnosis(input).recovering,
    releases: selectReleaseNotices(input.cluster),
    checks: summarizeChecks(toDiagnosis(input)),
  }),
  exitCode(input) {
    const hasAnyResponse = selectNodes(input.cluster.nodes).some(({ contact }) => contact.state === 'answering');
    if (!hasAnyResponse) return exitCodes.nothingRead;
    // Anything that was not read in time may hide a problem.
    const isHealthy =
      listFindingGroups(input).length === 0 &&
      isReadingComplete(input) &&
      toDiagnosis(input).unread.failed.length === 0 &&
      !hasKubernetesFailed(input.cluster, input.viewState.warnings);
    return isHealthy ? exitCodes.healthy : exitCodes.notHealthy;
  },
};
