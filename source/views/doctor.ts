import { type Advise, lookWithTalosTui } from '../domain/advice/steps.ts';
import type { Application } from '../domain/apps/types.ts';
import { formatExactTimeSince } from '../domain/base/age.ts';
import { capitalize, formatNameList, pluralize } from '../domain/base/count-text.ts';
import type { Answer } from '../domain/base/frame.ts';
import { loadingState } from '../domain/base/loaded.ts';
import { withDetails } from '../domain/base/sentence.ts';
import { isApplicationFinding } from '../domain/cluster/status/finding-kinds.ts';
import type { FindingGroup } from '../domain/doctor/causes/finding-groups.ts';
import { listUnchecked } from '../domain/doctor/causes/ruled-out.ts';
import type { Diagnosis } from '../domain/doctor/diagnose.ts';
import type { RankedDifference } from '../domain/doctor/differences/difference.ts';
import {
  completeFinding,
  type DoctorCheck,
  type DoctorFinding,
  getFindingLink,
  listEvidence,
} from '../domain/doctor/finding.ts';
import { jobTestsCheckName } from '../domain/doctor/jobs/job-tests.ts';
import { podNetworkCheckName } from '../domain/doctor/jobs/pod-network.ts';
import { isAwaitingResponse } from '../domain/doctor/own-status.ts';
import { getAppName, parseWorkloadKey } from '../domain/kubernetes/workload.ts';
import { selectAdvise, selectShownAdvice } from '../state/advice.ts';
import { type DoctorState, selectDiagnosis } from '../state/doctor/select-diagnosis.ts';
import { selectClusterVerdict } from '../state/problems.ts';
import { listUnreadyApps } from '../state/ready-counts.ts';
import { selectReleaseNotices } from '../state/release-notices.ts';
import { selectEtcd, selectNodes } from '../state/selectors.ts';
import { hasKubernetesFailed } from '../state/unread-parts.ts';
import { exitCodes } from '../text/errors.ts';
import { truncate } from '../text/width.ts';
import {
  type DoctorInput,
  type DoctorRow,
  findingSentence,
  formatUndo,
  getRowPrefix,
  type ToldRow,
  tellInReport,
  tellOnPage,
} from './doctor-rows.ts';
import { getFindingStyle, getMostSevereStyle } from './finding-styles.ts';
import { withoutRpcWrapping } from './format.ts';
import { dueReleaseLines, summarizeDueReleases, upgradeKeyHint } from './releases.ts';
import type { DetailLine, SheetColumn, SheetRow, SheetSection } from './sheet.ts';
import { describeStorage, listStorageDetails } from './storage.ts';
import { formatReadCommand } from './tabs/diagnostics-tab.ts';
import type { CommandReport, ViewDefinition } from './view.ts';

const toDiagnosis = ({ cluster, viewState }: DoctorInput): Diagnosis => selectDiagnosis(cluster, viewState);

/** Returns the groups that concern the requested nodes or the whole cluster. */
function listFindingGroups(input: DoctorInput, list: 'groups' | 'notices' = 'groups'): readonly FindingGroup[] {
  const groups = toDiagnosis(input)[list];
  const requested = new Set(input.nodes);
  const isRequested = ({ addresses }: Pick<FindingGroup, 'addresses'>): boolean =>
    addresses.length === 0 || addresses.some((address) => requested.has(address));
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

const maxAppRows = 2;

/** Many applications that fail for one cause share a row. */
function foldAppEffects(rows: readonly DoctorRow[]): readonly DoctorRow[] {
  const effects = rows.filter(({ isCause, finding }) => !isCause && finding.name === 'application');
  const effectsByGroup = Map.groupBy(effects, ({ group }) => group);
  return rows.flatMap((row) => {
    const same = effectsByGroup.get(row.group) ?? [];
    if (same.length <= maxAppRows || !same.includes(row)) return row;
    if (row !== same[0]) return [];
    const names = same.flatMap(({ finding }) => finding.apps ?? []).map(getAppName);
    const text = withDetails(`${same.length} applications are down or degraded`, names.join(', '));
    return { ...row, finding: completeFinding({ name: 'application', text, next: 'Fix the cause first.' }) };
  });
}

/** The page also has a row for each notice, so that it can be opened and muted. */
const listPageRows = (input: DoctorInput): readonly DoctorRow[] => [
  ...foldAppEffects(listDoctorRows(input)),
  ...listDoctorRows(input, 'notices'),
];

const findingAgeText = ({ since }: DoctorFinding, now: number): string =>
  since == null ? '' : formatExactTimeSince(since, now);

function changeToJson(change: RankedDifference, advise: Advise) {
  const { at, node, kind, what, past } = change;
  const undo = formatUndo(change, advise);
  return {
    at: new Date(at ?? 0).toISOString(),
    node,
    kind,
    what,
    ...(undo !== undefined && { undo }),
    ...(past?.end === 'failed' && { hasFailed: true }),
    ...(past?.end === 'succeeded' && { hasSucceeded: true }),
    ...(past?.kind === 'remove member' && { removed: past.hosts }),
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
    const count = (state: DoctorCheck['state']): number => all.filter((check) => check.state === state).length;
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
  return `${pluralize(ofApps, 'application problem')}, and ${ofCluster === 0 ? 'none' : ofCluster} with the cluster`;
}

/** @param isAboveList - the first problem stands right below, and need not be named */
function getDoctorVerdict(input: DoctorInput, isAboveList = false): Answer {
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
  return {
    text: `${counts}${outageSuffixText(findings.slice(Number(isAboveList)))}`,
    mood: isSevere ? 'failure' : 'warning',
  };
}

function describeUnreadyApps([app, ...others]: readonly Application[]): string | null {
  if (!app) return null;
  return others.length === 0 ? `${parseWorkloadKey(app.key).name} is not up` : `${others.length + 1} apps are not up`;
}

function getPageAnswer(input: DoctorInput): Answer {
  const { text, mood } = getDoctorVerdict(input, true);
  if (listFindingGroups(input).length > 0) {
    // Progress goes into the aside, because a line that appears and disappears would move the rows.
    const aside = pendingCheckDetails(input).length > 0 ? 'still looking …' : '';
    const unexplained = describeUnreadyApps(listUnreadyApps(input.cluster).filter(({ hasProblem }) => !hasProblem));
    return { mood, text: `The doctor found ${text}${unexplained ? `; ${unexplained} yet` : ''}.`, aside };
  }
  if (!isReadingComplete(input)) return { mood, text: 'The doctor is looking …' };
  // The header counts an application as soon as it is down, which is before it is a problem.
  const apps = describeUnreadyApps(listUnreadyApps(input.cluster));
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
    ...(hasProblem ? [] : listStorageDetails(input.cluster.storage ?? loadingState)),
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
  none: 'no problem is selected',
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
      ...dueReleaseLines(
        selectAdvise(input.cluster),
        input.omitsReleases ? [] : selectReleaseNotices(input.cluster),
        input.listsChecks,
      ),
    ];
  },
  json: (input) => ({
    troubles: listFindingGroups(input).map(({ cause, nodes, addresses, follows, differences, ruledOut }) => ({
      ...findingToJson(cause, input),
      nodes: addresses,
      names: nodes,
      follows: follows.map((effect) => ({ ...findingToJson(effect.finding, input), names: effect.nodes })),
      before: differences
        .filter(({ at }) => at !== null)
        .map((change) => changeToJson(change, selectAdvise(input.cluster))),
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
