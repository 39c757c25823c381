import { type AdviceStep, type Advise, lookWithTalosTui } from '../domain/advice/steps.ts';
import { formatExactTimeSince } from '../domain/base/age.ts';
import { capitalize, formatNameList, pluralize } from '../domain/base/count-text.ts';
import { keyLabel } from '../domain/base/custom-keys.ts';
import type { Answer } from '../domain/base/frame.ts';
import { loadingState } from '../domain/base/loaded.ts';
import { hasTrait, isApplicationFinding } from '../domain/cluster/status/finding-kinds.ts';
import { formatUndo, type RecentChange } from '../domain/doctor/causes/changes-before.ts';
import type { FindingGroup } from '../domain/doctor/causes/finding-groups.ts';
import { listUnchecked } from '../domain/doctor/causes/ruled-out.ts';
import type { Diagnosis } from '../domain/doctor/diagnose.ts';
import {
  type DoctorCheck,
  type DoctorFinding,
  type FindingLink,
  getDetails,
  getFindingLink,
  getShortText,
  isPermanentFailure,
  listEvidence,
} from '../domain/doctor/finding.ts';
import { jobTestsCheckName } from '../domain/doctor/jobs/job-tests.ts';
import { podNetworkCheckName } from '../domain/doctor/jobs/pod-network.ts';
import { isSettingQuote } from '../domain/doctor/leads/error-settings.ts';
import { isAwaitingResponse } from '../domain/doctor/own-status.ts';
import { selectAdvise, selectShownAdvice } from '../state/advice.ts';
import { type DoctorState, selectDiagnosis } from '../state/doctor/select-diagnosis.ts';
import { selectClusterVerdict } from '../state/problems.ts';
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

/** Returns e.g. "lab-2: its clock is 2 h behind". */
const findingSentence = ({ finding, nodes }: Pick<DoctorRow, 'finding' | 'nodes'>): string =>
  nodes.length === 0 ? finding.text : `${formatNameList(nodes)}: ${finding.text}`;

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

/** A finding counts as quoting a piece of evidence if its text contains this many of the evidence's last characters. */
const quoteMatchLength = 30;

/** A finding about a service usually quotes its last event, which need not be repeated as evidence. */
export const listUnquotedEvidence = ({ evidence = [], text }: DoctorFinding) =>
  evidence.filter((one) => isSettingQuote(one) || !text.includes(one.text.slice(-quoteMatchLength)));

function ruledOutDetails({ ruledOut, before }: FindingGroup): readonly DetailLine[] {
  if (!ruledOut) return [];
  const lines = [
    { label: 'fine', text: ruledOut.fine.join('; ') },
    { label: 'not checked', text: ruledOut.notChecked.join('; ') },
    { label: 'before', text: before.length === 0 ? 'no change to Talos is known in the hour before' : '' },
  ];
  return lines.filter(({ text }) => text !== '');
}

function rowDetails({ finding, group, isCause }: DoctorRow, input: DoctorInput): readonly DetailLine[] {
  const undo = group.before
    .map((change) => formatUndo(change, selectAdvise(input.cluster)))
    .find((text) => text !== undefined);
  return [
    ...(isCause ? [] : [{ label: 'caused by', text: findingSentence({ finding: group.cause, nodes: group.nodes }) }]),
    ...doctorFindingDetails({ ...finding, evidence: listUnquotedEvidence(finding) }, input),
    ...(isCause ? ruledOutDetails(group) : []),
    ...(isCause ? group.before.map((change) => ({ label: 'before', text: changeText(change, input) })) : []),
    ...(isCause && undo !== undefined ? [{ label: 'undo', text: undo }] : []),
  ];
}

/** A row has room for this much at 80 columns. */
const maxRowLength = 66;

/** Returns the end of a finding that is too long for its row, which then keeps the short form. */
const findOverflow = (row: DoctorRow): string | null =>
  findingSentence(row).length > maxRowLength ? getDetails(row.finding) : null;

/** Adds to a row's details the key that asks for help, and the full node list if the row shortens it. */
function pageRowDetails(row: DoctorRow, input: DoctorInput): readonly DetailLine[] {
  const all = row.nodes.join(', ');
  const share = row.finding.isCauseUnknown ? ` To ask for help, press ${keyLabel('share', 'H')} for a report.` : '';
  // The table has a column for the age.
  const finding = { ...row.finding, next: row.finding.next + share, since: null };
  const overflow = findOverflow(row);
  const isSilent = finding.name === 'not-responding';
  // The hints of a silent node name its boot.
  const hasHint = isSilent && finding.evidence?.some(({ kind }) => kind === 'hint');
  const before = row.group.before.filter(({ kind }) => !hasHint || kind !== 'boot');
  return [
    overflow === null ? { label: null, text: finding.text } : { label: isSilent ? 'error' : 'message', text: overflow },
    ...rowDetails({ ...row, finding, group: { ...row.group, before } }, input),
    ...(all === formatNameList(row.nodes) ? [] : [{ label: 'nodes', text: all }]),
  ];
}

const buildColumns = (rows: readonly DoctorRow[]): readonly SheetColumn[] => [
  { title: rows[0]?.finding.severity === 'notice' ? 'NOTICE' : 'PROBLEM', grows: true, min: 40 },
  { title: 'SINCE', align: 'right', dropOrder: 1 },
];

function toSheetRow(row: DoctorRow, input: DoctorInput, details: typeof rowDetails): SheetRow {
  const { key, finding, isCause } = row;
  const { glyph, tone } = isCause ? getFindingStyle(finding) : ({ glyph: '  ↳', tone: 'dim' } as const);
  const text = details === pageRowDetails && findOverflow(row) !== null ? getShortText(finding) : finding.text;
  const kind = !isCause
    ? ''
    : finding.severity === 'notice'
      ? 'notice: '
      : isApplicationFinding(finding)
        ? 'application: '
        : '';
  return {
    key,
    cells: [
      `${glyph} ${kind}${findingSentence({ ...row, finding: { ...finding, text } })}`,
      findingAgeText(finding, input.now),
    ],
    tone,
    title: 'details',
    ...(isCause ? {} : { depth: 1 }),
    opens: getFindingLink(finding),
    details: () => details(row, input),
  };
}

function buildTable(input: DoctorInput, rows: readonly DoctorRow[], details: typeof rowDetails): SheetSection {
  const isDated = rows.some(({ finding }) => finding.since != null);
  return {
    key: 'troubles',
    title: null,
    columns: buildColumns(rows).slice(0, isDated ? 2 : 1),
    rows: rows.map((row) => {
      const shown = toSheetRow(row, input, details);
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

/** Returns a line per read error, e.g. "links, volumes: timed out". An error that a listed problem explains is omitted. */
function unreadCheckDetails(unread: ReturnType<typeof summarizeChecks>, input: DoctorInput): readonly DetailLine[] {
  const findings = listDoctorRows(input).map(({ finding }) => finding);
  const explained = [
    ...(findings.some(({ key }) => ['etcd:quorum', 'etcd:unknown', 'bootstrap'].includes(key)) ? etcdCheckNames : []),
    ...(findings.some(({ name }) => name === 'api-down') ? kubernetesCheckNames : []),
  ];
  const byReason = Map.groupBy(unread, ({ name, error }) => (explained.includes(name) ? null : error));
  return [...byReason].map(([error, all]) => {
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
function caveatDetails(input: DoctorInput, listsStarting = true): readonly DetailLine[] {
  const diagnosis = toDiagnosis(input);
  const summaries = summarizeChecks(diagnosis);
  const muted = Object.entries(countMutedFindings(input)).map(([name, count]) => `${name} (${count})`);
  return [
    ...unreadCheckDetails(
      summaries.filter(({ name, notRead }) => notRead > 0 && name !== podNetworkCheckName),
      input,
    ),
    ...(diagnosis.groups.length === 0
      ? [{ label: 'not checked', text: listUnchecked(diagnosis.checks).join('; ') }]
      : []),
    ...(diagnosis.starting.length === 0 || !listsStarting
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
  const counts = [
    groups.length > applicationCount
      ? pluralize(groups.length - applicationCount, 'problem')
      : 'no problem with the cluster',
    ...(applicationCount > 0 ? [pluralize(applicationCount, 'application problem')] : []),
  ];
  return { text: `${counts.join('; ')}${outageSuffixText(findings)}`, mood: isSevere ? 'failure' : 'warning' };
}

function getPageAnswer(input: DoctorInput): Answer {
  const { text, mood } = getDoctorVerdict(input);
  if (listFindingGroups(input).length > 0) {
    // Progress goes into the aside, because a line that appears and disappears would move the rows.
    const aside = pendingCheckDetails(input).length > 0 ? 'still looking …' : '';
    return { mood, text: `The doctor found ${text}.`, aside };
  }
  return { mood, text: isReadingComplete(input) ? `${capitalize(text)}.` : 'The doctor is looking …' };
}

/** What can wait does not stand above a problem. */
function listPageRemarks(input: DoctorInput): readonly DetailLine[] {
  if (listPageRows(input).length === 0) return [];
  const hasProblem = listFindingGroups(input).length > 0;
  return [
    ...listStorageDetails(input.cluster.storage ?? loadingState),
    ...caveatDetails(input, !hasProblem),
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
  table: (input) => buildTable(input, listPageRows(input), pageRowDetails),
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

/** A cause gets full details. A consequence gets at most its first piece of evidence, which may be the decisive clue. */
function reportRowDetails(row: DoctorRow, input: DoctorInput): readonly DetailLine[] {
  if (!row.isCause) {
    const isInformative =
      isPermanentFailure(row.finding) || !(row.group.cause.evidence?.length || hasTrait(row.finding.name, 'echo'));
    const quoted = row.group.cause.evidence?.map(({ text }) => text) ?? [];
    const [first] = isInformative ? listUnquotedEvidence(row.finding) : [];
    return first === undefined || quoted.includes(first.text) ? [] : [{ label: first.label, text: first.text }];
  }
  const advise = selectAdvise(input.cluster);
  const more = getSeeMoreStep(getFindingLink(row.finding), row.addresses);
  return [
    ...rowDetails(row, input),
    ...(more === null ? [] : [{ label: 'see more', text: advise(more), kind: 'value' } as const]),
    ...(row.finding.isCauseUnknown
      ? [{ label: 'ask for help', text: advise(lookWithTalosTui('doctor', '--share')), kind: 'value' } as const]
      : []),
  ];
}

/** Appends the logged message if the notice's text does not already contain it. */
function noticeLine(row: DoctorRow): string {
  const quote = listUnquotedEvidence(row.finding).find(
    ({ text }) => !row.finding.text.includes(text.slice(0, quoteMatchLength)),
  );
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
    return [{ ...buildTable(input, listDoctorRows(input), reportRowDetails), isList: true, none: '' }];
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
