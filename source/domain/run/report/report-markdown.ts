import { formatCountOfTotal, formatNameList, pluralize } from '../../base/count-text.ts';
import { formatDuration } from '../../base/duration.ts';
import { quoteForShell } from '../../base/shell-quote.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import { kubernetesPartLabels } from '../../upgrade-k8s/images.ts';
import { hasUnverifiedWipe } from '../kinds/power.ts';
import { getRunUnit, infoByAction } from '../kinds.ts';
import { getConditionLabel } from '../overview/condition-text.ts';
import { formatFacts, listAllFacts } from '../page/page.ts';
import type { PageNode, RunPageData } from '../page/types.ts';
import { describeDamage } from '../verify/breakage.ts';
import { describeComparison } from '../verify/comparison.ts';
import { type EvidenceRow, formatEvidence } from '../verify/evidence.ts';
import type { ReportCommand, ReportNode, RunReport } from './report.ts';
import { describeDowntimes } from './report-downtime.ts';

/** The report includes untrusted content, which must never become markup, a link or a line of its own. */

/** This matches control, bidirectional and invisible characters, and all line breaks. */
const unprintablePattern = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu;

const toSingleLine = (value: string): string => value.replace(unprintablePattern, ' ').trim();

/** "://" and "@" are included because they turn addresses into links. */
const inlineMarkupPattern = /[\\`*_[\]<>|~&!#$@]|:(?=\/\/)/g;

/** At the start of a line, these characters begin a heading or a list. */
const blockMarkupPattern = /^(?=[-+=])|^\d+(?=[.)](?: |$))/;

function escapeText(value: string): string {
  return toSingleLine(value)
    .replace(inlineMarkupPattern, '\\$&')
    .replace(/www\./gi, (match) => match.replace('.', '\\.'))
    .replace(blockMarkupPattern, '$&\\');
}

/** The fence must be longer than any run of backticks inside the value. */
function buildBacktickFence(value: string, minLength: number): string {
  const longest = Math.max(0, ...(value.match(/`+/g) ?? []).map((run) => run.length));
  return '`'.repeat(Math.max(minLength, longest + 1));
}

/** Formats the value as inline code. A value that may contain `|` must not be put in a table this way. */
function inlineCode(value: string): string {
  const content = toSingleLine(value);
  const fence = buildBacktickFence(content, 1);
  if (content === '') return '–';
  const needsSpace = content.startsWith('`') || content.endsWith('`');
  return needsSpace ? `${fence} ${content} ${fence}` : `${fence}${content}${fence}`;
}

function codeBlockLines(value: string, language: string): readonly string[] {
  const content = value.split('\n').map((line) => line.replace(unprintablePattern, ' '));
  const fence = buildBacktickFence(value, 3);
  return [`${fence}${language}`, ...content, fence];
}

const outcomeLabels: Readonly<Record<RunReport['outcome'], string>> = {
  complete: 'complete',
  'ended with problems': 'ended with problems',
  aborted: 'ended early',
  'not ended': 'unfinished',
};

/** Formats an ISO 8601 time as e.g. "2026-11-23 04:20:11 UTC". */
const formatUtcTime = (iso: string): string => `${iso.slice(0, 10)} ${iso.slice(11, 19)} UTC`;

const bulletLines = (items: readonly string[]): readonly string[] => items.map((item) => `- ${item}`);

/** An empty section is left out, including its title. */
function sectionLines(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ['', `## ${title}`, '', ...lines];
}

/** The stored task and conditions say "upgrade" in either direction. */
const goesBack = ({ from, to }: Pick<RunReport, 'from' | 'to'>): boolean =>
  from !== null && to !== null && isDowngrade({ from, to });

const getReportParticiple = (report: RunReport): string =>
  goesBack(report) ? 'downgraded' : infoByAction[report.task].participle;

const isDowngradeStep = ({ versionBefore, versionPlanned }: ReportNode): boolean =>
  goesBack({ from: versionBefore, to: versionPlanned });

function formatCondition(node: ReportNode): string {
  if (node.condition === 'untouched' && node.commands.length > 0) return `not ${infoByAction[node.task].participle}`;
  return node.condition === 'upgraded' && isDowngradeStep(node) ? 'downgraded' : getConditionLabel(node.condition);
}

function summaryLines(report: RunReport): readonly string[] {
  const { outcome, title, nodes } = report;
  const done = nodes.filter(({ state }) => state === 'done').length;
  const unit = getRunUnit(nodes);
  const hasSkipped = outcome === 'complete' && done < nodes.length;
  const ending = hasSkipped ? `ended, ${nodes.length - done} skipped` : outcomeLabels[outcome];
  const unverified = nodes.filter((node) => node.state === 'done' && hasUnverifiedWipe(node)).length;
  const proof = unverified > 0 ? ` (${unverified} not verified)` : ' and verified';
  return [
    `# ${escapeText(title)}, ${ending}`,
    '',
    ...bulletLines([
      ...(report.wayBack ? [`After going back, ${escapeText(report.wayBack.text)}`] : []),
      ...describeDamage(report, Number.POSITIVE_INFINITY).map(escapeText),
      `Outcome: ${ending}, ${formatCountOfTotal(done, nodes.length, unit)} ${unit === 'step' ? 'done' : getReportParticiple(report)}${proof}`,
    ]),
  ];
}

/** The later sections have the rest. */
const maxItemsInShort = 8;

const pageLines = (page: RunPageData): readonly string[] =>
  bulletLines(formatFacts(listAllFacts(page), maxItemsInShort).map(escapeText));

function listRunFacts({ cluster, snapshot, startedAt, endedAt, seconds, journal }: RunReport): readonly string[] {
  const taken =
    snapshot && `${inlineCode(snapshot.path)}, ${snapshot.bytes} bytes, SHA-256 ${inlineCode(snapshot.sha256)}`;
  return [
    `Cluster: ${escapeText(cluster.name)}, id ${inlineCode(cluster.id)}`,
    `Started: ${formatUtcTime(startedAt)}`,
    `Ended: ${formatUtcTime(endedAt)}, after ${formatDuration(seconds * 1000)}`,
    `etcd snapshot: ${taken ?? 'none'}`,
    `Journal: ${inlineCode(journal)}`,
  ];
}

/** Returns the node's name, followed by the step's name if a node has several steps or the steps differ. */
const formatStepName = ({ name, task, part }: ReportNode, nodes: readonly ReportNode[]): string =>
  escapeText(
    part || getRunUnit(nodes) === 'step'
      ? `${name}, ${part ? kubernetesPartLabels[part] : infoByAction[task].noun}`
      : name,
  );

const tableRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

const isStepNotReached = ({ state, commands, reasons }: ReportNode): boolean =>
  state === 'waiting' && commands.length === 0 && reasons.length === 0;

/** Beyond this many steps that the run did not reach, one sentence replaces their table rows. */
const maxUnreachedRows = 5;

function nodeTableLines(nodes: readonly ReportNode[], pageNodes: readonly PageNode[] = []): readonly string[] {
  // The version columns show Talos versions, which a Kubernetes upgrade does not change.
  const hasVersions = nodes.some(({ part }) => !part);
  const faults = new Map(
    pageNodes.flatMap(({ at, mark, status }) => (mark === 'faulty' && at !== null ? [[nodes[at], status]] : [])),
  );
  const row = (node: ReportNode): string => {
    const took = node.seconds === null ? '–' : formatDuration(node.seconds * 1000);
    const fault = node.state === 'done' ? faults.get(node) : undefined;
    const condition = `${formatCondition(node)}${fault ? `; ${escapeText(fault)}` : ''}`;
    return tableRow([
      formatStepName(node, nodes),
      escapeText(node.address),
      ...(hasVersions ? [escapeText(node.versionBefore), escapeText(node.versionAfter ?? 'unknown')] : []),
      took,
      node.state === 'skipped' ? `skipped, ${condition}` : condition,
    ]);
  };
  const titles = ['Node', 'Address', ...(hasVersions ? ['Before', 'After'] : []), 'Time', 'Condition'];
  const heading = [tableRow(titles), tableRow(titles.map(() => '---'))];
  const unreached = nodes.filter(isStepNotReached);
  if (unreached.length <= maxUnreachedRows) return [...heading, ...nodes.map(row)];
  const rows = nodes.filter((node) => !isStepNotReached(node)).map(row);
  const unit = getRunUnit(nodes);
  const names = formatNameList([...new Set(unreached.map(({ name }) => escapeText(name)))]);
  return [
    ...(rows.length > 0 ? [...heading, ...rows, ''] : []),
    `The run did not reach ${pluralize(unreached.length, unit)}${unit === 'step' ? ' on' : ':'} ${names}.`,
  ];
}

function describeCommandEnd({ end, exitCode, endedAt }: ReportCommand): string {
  const when = endedAt === null ? '' : `, ${formatUtcTime(endedAt)}`;
  switch (end) {
    case 'exit code':
      return `exited with code ${exitCode}${when}`;
    case 'not known':
      return `unknown how it exited${when}`;
    case 'not ended':
      return 'still running when last seen';
    case 'never started':
      return 'never started';
  }
}

/** E.g. "rollback from v1.13.9 to v1.13.3". */
function describeCommand({ action, from, to }: ReportCommand): string {
  const noun = action === 'upgrade' && isDowngrade({ from, to }) ? 'downgrade' : infoByAction[action].noun;
  return from === to ? noun : `${noun} from ${escapeText(from)} to ${escapeText(to)}`;
}

function commandLines(command: ReportCommand): readonly string[] {
  const { action, words, confirmedAt, confirmedBy, startedAt, does, warnings } = command;
  const changes = action === 'apply' || action === 'keep' ? does : [];
  const started = startedAt === null ? [] : [`started ${formatUtcTime(startedAt)}`];
  return [
    '',
    ...codeBlockLines(quoteForShell(words), 'sh'),
    '',
    ...bulletLines([
      `${describeCommand(command)}, confirmed with ${inlineCode(confirmedBy)} at ${formatUtcTime(confirmedAt)}`,
      [...started, describeCommandEnd(command)].join('; '),
      ...changes.map(escapeText),
      ...warnings.map((warning) => `warning: ${escapeText(warning)}`),
    ]),
  ];
}

function formatPlannedVersions({ versionBefore, versionPlanned }: ReportNode): string {
  if (versionBefore === versionPlanned) return escapeText(versionBefore);
  return `${escapeText(versionBefore)} → ${escapeText(versionPlanned)} planned`;
}

function nodeDetailLines(node: ReportNode, _: number, nodes: readonly ReportNode[]): readonly string[] {
  // A node without commands or reasons needs no details, because its table row says everything.
  if (node.commands.length === 0 && node.reasons.length === 0) return [];
  const turn = [
    ...(node.startedAt === null ? [] : [`started ${formatUtcTime(node.startedAt)}`]),
    ...(node.endedAt === null ? [] : [`ended ${formatUtcTime(node.endedAt)}`]),
  ];
  return [
    '',
    `### ${formatStepName(node, nodes)}`,
    '',
    ...bulletLines([
      ...(node.part ? [] : [`${formatPlannedVersions(node)}; after it: ${escapeText(node.versionAfter ?? 'unknown')}`]),
      `Condition: ${formatCondition(node)}`,
      ...node.reasons.map(escapeText),
      ...describeComparison(node.comparison, node.name).map(escapeText),
      ...(node.image === null ? [] : [`Image: ${inlineCode(node.image)}`]),
      ...(turn.length > 0 ? [`Time: ${turn.join(', ')}`] : []),
      ...(node.commands.length === 0 ? ['No command was run'] : []),
    ]),
    ...node.commands.flatMap(commandLines),
  ];
}

function staleImageLines({ stale, notRead }: RunReport['installImages']): readonly string[] {
  const unread =
    notRead.length > 0 ? bulletLines([`Could not be read, check by hand: ${notRead.map(escapeText).join(', ')}`]) : [];
  if (stale.length === 0) return unread;
  return [
    'An upgrade does not change the installer image in the machine configuration. On these nodes, it is still an older one, which a reinstall would use. Also change it in your configuration files.',
    ...stale.flatMap(({ name, image, patch, patchFile, command }) => [
      '',
      `${escapeText(name)} has ${inlineCode(image)}. Save as ${inlineCode(patchFile)}:`,
      '',
      ...codeBlockLines(patch.trimEnd(), 'yaml'),
      '',
      ...codeBlockLines(quoteForShell(command), 'sh'),
    ]),
    ...(unread.length > 0 ? ['', ...unread] : []),
  ];
}

/**
 * Untrusted content is escaped, and all times are in UTC.
 * @param undoHints - how to undo the run
 */
export function formatReportMarkdown(
  report: RunReport,
  undoHints: readonly string[] = [],
  page: RunPageData | null = null,
  evidence: readonly EvidenceRow[] = [],
): string {
  const { from, to, left } = report;
  const lines = [
    ...summaryLines(report),
    ...sectionLines('In short', page ? pageLines(page) : []),
    ...sectionLines('Downtime of applications', bulletLines(describeDowntimes(report.downtime, true).map(escapeText))),
    ...sectionLines('Why it ended early', bulletLines(report.reasons.map(escapeText))),
    ...sectionLines('Problems in the cluster', bulletLines(report.problems.map(escapeText))),
    ...sectionLines('Left running, cordoned or unfinished', bulletLines(left.map(escapeText))),
    ...sectionLines('This run', bulletLines(listRunFacts(report))),
    ...sectionLines('Nodes', [...nodeTableLines(report.nodes, page?.nodes), ...report.nodes.flatMap(nodeDetailLines)]),
    ...sectionLines(
      'New and old nodes',
      bulletLines(formatEvidence(evidence, from && to ? { from, to } : null).map(escapeText)),
    ),
    ...sectionLines('Accepted differences', bulletLines(report.accepted.map(escapeText))),
    ...sectionLines('Overridden', bulletLines(report.overrides.map(escapeText))),
    ...sectionLines(
      'Decisions and problems',
      bulletLines(report.interruptions.map(({ at, words }) => `${formatUtcTime(at)}: ${escapeText(words)}`)),
    ),
    ...sectionLines('Install images', staleImageLines(report.installImages)),
    ...sectionLines('To undo', undoHints.map(escapeText)),
    ...sectionLines('Next', report.next === null ? [] : [escapeText(report.next)]),
  ];
  return `${lines.join('\n')}\n`;
}
