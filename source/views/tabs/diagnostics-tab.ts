import { formatExactTimeSince } from '../../domain/base/age.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import { runBasicNodeChecks } from '../../domain/doctor/checks.ts';
import { toBasicDiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import {
  buildCheckIfFound,
  collectFindings,
  compareBySeverity,
  type DoctorCheck,
  type DoctorFinding,
  getFindingLink,
  listEvidence,
  mapFindings,
  toReadStep,
} from '../../domain/doctor/finding.ts';
import { checkApiServer } from '../../domain/doctor/kubernetes/api-server.ts';
import { withUsedPlaces } from '../../domain/doctor/remedies/used-places.ts';
import { selectAdvise, selectShownAdvice } from '../../state/advice.ts';
import { selectFindings } from '../../state/findings.ts';
import { selectEtcd, selectMembers } from '../../state/selectors.ts';
import { statusGlyphs } from '../check-text.ts';
import { getFindingStyle, getMostSevereStyle } from '../finding-styles.ts';
import type { DetailLine, LinkTarget, SheetRow } from '../sheet.ts';
import { getReadingRequestKey, readingRequest } from './reading-requests.ts';
import type { TabDefinition, TabInput } from './tab.ts';

const diagnosticReadingNames = ['diagnostics', 'mounts', 'volumes', 'links', 'timeStatus', 'timeCheck'] as const;

const listNodeChecks = ({ node, cluster, now, read }: TabInput): readonly DoctorCheck[] => [
  ...runBasicNodeChecks({
    node,
    now,
    // The cast is safe, because each part holds the value that the checks expect under the same name.
    getReading: (reading) => read(reading).loaded as never,
    member: selectMembers(cluster).find(({ address }) => address === node.address),
    etcd: selectEtcd(cluster),
  }),
  ...checkApiServer({ node }),
];

/** Adds the findings about this machine that only cluster-wide checks or the doctor's page produce. */
function listAllChecks(input: TabInput): readonly DoctorCheck[] {
  const checks = listNodeChecks(input).map((check) =>
    mapFindings(check, (finding) => withUsedPlaces(finding, [toBasicDiagnosedNode(input.node, input.now)])),
  );
  const known = new Set(collectFindings(checks).map(({ key }) => key));
  const findings = selectFindings(input.cluster).filter(
    ({ node, key, name }) => node === input.node.address && !known.has(key) && name !== 'unknown',
  );
  return [...checks, ...buildCheckIfFound('doctor', '', findings)];
}

const fullCommandText = (command = ''): string =>
  command === '' || command.startsWith('kubectl') ? command : `talosctl ${command}`;

/** Maps a condition to the finding that describes it better. The condition is hidden if that finding is present. */
const supersedingKeyByKey: Readonly<Record<string, string>> = {
  'condition:time': 'clock:sync',
  'condition:nodeReady': 'kubernetes',
};

/** The most severe problems come first. */
function listDistinctProblems(checks: readonly DoctorCheck[]): readonly DoctorFinding[] {
  const all = collectFindings(checks);
  const keys = new Set(all.map(({ key }) => key));
  return all.filter(({ key }) => !keys.has(supersedingKeyByKey[key] ?? '')).toSorted(compareBySeverity);
}

/** Returns e.g. "kubelet log" or "disks". */
function linkTargetText(opens: LinkTarget): string {
  if ('tab' in opens) return opens.tab;
  return 'log' in opens ? `${opens.log} log` : 'the resource';
}

/** Returns the command that reads the data behind a finding, for the user to copy. */
export const formatReadCommand = (
  { command, node }: Pick<DoctorFinding, 'command' | 'node'>,
  cluster: TabInput['cluster'],
): string | null => (command === undefined ? null : selectAdvise(cluster)(toReadStep({ command, node })));

/** Shows a finding's remedy and evidence. Commands are not wrapped, so that they can be copied. */
export function doctorFindingDetails(
  finding: DoctorFinding,
  { cluster, now }: Pick<TabInput, 'cluster' | 'now'>,
  { isReadMinor = false } = {},
): readonly DetailLine[] {
  const { next, steps, since } = finding;
  const { commands, blocker } = selectShownAdvice(cluster, steps);
  const readCommand = formatReadCommand(finding, cluster);
  return [
    { label: 'what to do', text: next },
    ...(blocker === null ? [] : [{ label: 'not yet', text: blocker }]),
    ...commands.map((text, index): DetailLine => ({ label: index === 0 ? 'command' : '', text, kind: 'value' })),
    ...(since == null ? [] : [{ label: 'since', text: `${formatExactTimeSince(since, now)} ago` }]),
    ...listEvidence(finding).map(({ label, text }) => ({ label, text })),
    ...(readCommand === null
      ? []
      : [{ label: 'read from', text: readCommand, kind: 'value', isMinor: isReadMinor } as const]),
  ];
}

function findingRow(found: DoctorFinding, input: TabInput): SheetRow {
  const { key, text, command } = found;
  const opens = getFindingLink(found);
  const { glyph, tone } = getFindingStyle(found);
  return {
    key: `problem:${key}`,
    cells: [`${glyph} ${text}`, linkTargetText(opens), fullCommandText(command)],
    tone,
    opens,
    details: () => [{ label: null, text: `${glyph} ${text}`, tone }, ...doctorFindingDetails(found, input)],
  };
}

type CheckResultLabel = Omit<DetailLine, 'label'> & { readonly glyph: string };

function describeCheckResult({ state, summary, error, findings }: DoctorCheck, input: TabInput): CheckResultLabel {
  const problemCount = findings.filter(({ severity }) => severity !== 'notice').length;
  const age = summary === null || error === null ? '' : `, last known state: ${error.message}`;
  if (problemCount > 0) return { ...getMostSevereStyle(findings), text: `${pluralize(problemCount, 'problem')}${age}` };
  const skipped = (text: string): CheckResultLabel => ({ glyph: statusGlyphs.skipped, text, tone: 'dim' });
  if (summary !== null && state === 'not read' && error === null) return skipped(summary);
  if (summary !== null) return { glyph: statusGlyphs.passed, text: `${summary}${age}`, tone: error ? 'dim' : 'passed' };
  if (isUnresponsive(input.node)) return skipped('the node is not responding');
  if (error?.kind === 'permission') return skipped(`not allowed: ${error.message}`);
  if (error?.kind === 'unimplemented') return skipped(error.message);
  return error === null
    ? { glyph: statusGlyphs.reading, text: 'loading', tone: 'dim' }
    : { glyph: statusGlyphs.blocked, text: `could not be read: ${error.message}`, tone: 'blocked' };
}

function checkRow(check: DoctorCheck, input: TabInput): SheetRow {
  const { name, command } = check;
  const { glyph, text: result, tone } = describeCheckResult(check, input);
  const text = `${glyph} ${result}`;
  return {
    key: `check:${name}`,
    cells: [name, text, fullCommandText(command)],
    ...(tone === undefined ? {} : { tone }),
    details: () => [
      { label: 'result', text, ...(tone === undefined ? {} : { tone }) },
      ...(command === ''
        ? []
        : [
            {
              label: 'read from',
              text: formatReadCommand({ command, node: input.node.address }, input.cluster) ?? '',
              kind: 'value',
            } as const,
          ]),
    ],
  };
}

const noProblemsText = 'no problems found';

/** Gives the number of problems, and of checks that are still running or could not run. */
function summaryText(checks: readonly DoctorCheck[], found: readonly DoctorFinding[]): string {
  const problemCount = found.filter(({ severity }) => severity !== 'notice').length;
  const count = (expected: DoctorCheck['state']): number => checks.filter(({ state }) => state === expected).length;
  const all = pluralize(checks.length, 'check');
  const reading = count('reading');
  const unread = count('not read');
  const rest = [
    ...(reading === 0 ? [] : [`${reading} of ${all} still running`]),
    ...(unread === 0 ? [] : [`${unread} of ${all} could not run`]),
  ];
  if (problemCount === 0 && count('read') === 0) return ['no data', ...rest].join('; ');
  const fine = rest.length === 0 ? noProblemsText : `${noProblemsText} in the available data`;
  return [problemCount === 0 ? fine : pluralize(problemCount, 'problem'), ...rest].join('; ');
}

/** This tab shows the machine's problems from every source, and the checks behind them. */
export const diagnosticsTab: TabDefinition = {
  everyMs: 30_000,
  readings: () => diagnosticReadingNames.map((reading) => readingRequest(reading)),
  live: () => [['get', 'machinestatus'], ['service'], ['get', 'nodestatus'], ['etcd', 'status'], ['memory']],
  sheet(input) {
    const checks = listAllChecks(input);
    const found = listDistinctProblems(checks);
    const verdict = summaryText(checks, found);
    return {
      summary: verdict,
      sections: [
        {
          key: 'problems',
          title: 'Problems',
          columns: [
            { title: 'PROBLEM', grows: true, min: 50 },
            { title: '↵ OPENS', dropOrder: 1 },
            { title: 'READ FROM', dropOrder: 2 },
          ],
          rows: found.map((finding) => findingRow(finding, input)),
          from: [],
          none: verdict === noProblemsText ? `${statusGlyphs.passed} ${noProblemsText}` : verdict,
        },
        {
          key: 'checks',
          title: 'Checks',
          columns: [
            { title: 'CHECK' },
            { title: 'RESULT', max: 100, hasTone: true },
            { title: 'READ FROM', dropOrder: 1, isLabel: true },
          ],
          rows: checks.map((check) => checkRow(check, input)),
          from: diagnosticReadingNames.map((reading) => getReadingRequestKey(reading)),
          none: '',
        },
      ],
      notes: [],
    };
  },
  json(input) {
    const checks = listAllChecks(input);
    return {
      problems: listDistinctProblems(checks).map(({ key, severity, text, next, command, evidence = [] }) => ({
        id: key,
        gravity: severity,
        text,
        next,
        details: evidence.map((item) => item.text),
        readFrom: command ?? '',
      })),
      checks: checks.map((check) => ({
        name: check.name,
        state: check.state,
        result: describeCheckResult(check, input).text,
        readFrom: check.command,
      })),
    };
  },
};
