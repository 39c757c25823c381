import { durationText } from '../duration.ts';
import { quoteForShell } from '../shell-quote.ts';
import { partNames } from '../upgrade-k8s/images.ts';
import { counted, formatCountOfTotal, listed } from '../words.ts';
import { conditionLabel } from './condition-words.ts';
import { actions, getRunUnit } from './kinds.ts';
import type { ReportCommand, ReportNode, RunReport } from './report.ts';

/** The report includes untrusted content, which must never become markup, a link or a line of its own. */

/** This matches control, bidirectional and invisible characters, and all line breaks. */
const unprintable = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu;

const oneLine = (value: string): string => value.replace(unprintable, ' ').trim();

/** "://" and "@" are included because they turn addresses into links. */
const special = /[\\`*_[\]<>|~&!#$@]|:(?=\/\/)/g;

/** At the start of a line, these characters begin a heading or a list. */
const leading = /^(?=[-+=])|^\d+(?=[.)](?: |$))/;

function text(value: string): string {
  return oneLine(value)
    .replace(special, '\\$&')
    .replace(/www\./gi, (match) => match.replace('.', '\\.'))
    .replace(leading, '$&\\');
}

/** The fence must be longer than any run of backticks inside the value. */
function backticks(value: string, minLength: number): string {
  const longest = Math.max(0, ...(value.match(/`+/g) ?? []).map((run) => run.length));
  return '`'.repeat(Math.max(minLength, longest + 1));
}

/** The result must not be used in a table if it may contain a `|`. */
function code(value: string): string {
  const content = oneLine(value);
  const fence = backticks(content, 1);
  if (content === '') return '–';
  const needsSpace = content.startsWith('`') || content.endsWith('`');
  return needsSpace ? `${fence} ${content} ${fence}` : `${fence}${content}${fence}`;
}

function fenced(value: string, language: string): readonly string[] {
  const content = value.split('\n').map((line) => line.replace(unprintable, ' '));
  const fence = backticks(value, 3);
  return [`${fence}${language}`, ...content, fence];
}

const titles: Readonly<Record<RunReport['outcome'], string>> = {
  complete: 'complete',
  'ended with problems': 'ended with problems',
  aborted: 'ended early',
  'not ended': 'unfinished',
};

/** Formats an ISO 8601 time as e.g. "2026-11-23 04:20:11 UTC". */
const time = (iso: string): string => `${iso.slice(0, 10)} ${iso.slice(11, 19)} UTC`;

const bullets = (items: readonly string[]): readonly string[] => items.map((item) => `- ${item}`);

/** An empty section is left out, including its title. */
function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ['', `## ${title}`, '', ...lines];
}

function head(report: RunReport): readonly string[] {
  const { outcome, cluster, task, title, nodes, snapshot } = report;
  const done = nodes.filter(({ state }) => state === 'done').length;
  const unit = getRunUnit(nodes);
  const hasSkipped = outcome === 'complete' && done < nodes.length;
  const ending = hasSkipped ? `ended, ${nodes.length - done} skipped` : titles[outcome];
  const taken = snapshot && `${code(snapshot.path)}, ${snapshot.bytes} bytes, SHA-256 ${code(snapshot.sha256)}`;
  return [
    `# ${text(title)}, ${ending}`,
    '',
    ...bullets([
      `Outcome: ${ending}, ${formatCountOfTotal(done, nodes.length, unit)} ${unit === 'step' ? 'done' : actions[task].participle} and verified`,
      `Cluster: ${text(cluster.name)}, id ${code(cluster.id)}`,
      `Started: ${time(report.startedAt)}`,
      `Ended: ${time(report.endedAt)}, after ${durationText(report.seconds * 1000)}`,
      `etcd snapshot: ${taken ?? 'none'}`,
      `Journal: ${code(report.journal)}`,
    ]),
  ];
}

/** The step is named as well if a node has several steps or the steps differ. */
const formatStepName = ({ name, task, part }: ReportNode, nodes: readonly ReportNode[]): string =>
  text(part || getRunUnit(nodes) === 'step' ? `${name}, ${part ? partNames[part] : actions[task].noun}` : name);

const tableRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

const isUnreached = ({ state, commands, reasons }: ReportNode): boolean =>
  state === 'waiting' && commands.length === 0 && reasons.length === 0;

/** More rows of unreached steps would bury the others, so one sentence replaces them. */
const maxUnreachedRows = 5;

function table(nodes: readonly ReportNode[]): readonly string[] {
  // The version columns show Talos versions, which a Kubernetes upgrade does not change.
  const hasVersions = nodes.some(({ part }) => !part);
  const row = (node: ReportNode): string => {
    const took = node.seconds === null ? '–' : durationText(node.seconds * 1000);
    const condition = conditionLabel(node.condition);
    return tableRow([
      formatStepName(node, nodes),
      text(node.address),
      ...(hasVersions ? [text(node.versionBefore), text(node.versionAfter ?? 'unknown')] : []),
      took,
      node.state === 'skipped' ? `skipped, ${condition}` : condition,
    ]);
  };
  const titles = ['Node', 'Address', ...(hasVersions ? ['Before', 'After'] : []), 'Time', 'Condition'];
  const heading = [tableRow(titles), tableRow(titles.map(() => '---'))];
  const unreached = nodes.filter(isUnreached);
  if (unreached.length <= maxUnreachedRows) return [...heading, ...nodes.map(row)];
  const rows = nodes.filter((node) => !isUnreached(node)).map(row);
  const unit = getRunUnit(nodes);
  const names = listed([...new Set(unreached.map(({ name }) => text(name)))]);
  return [
    ...(rows.length > 0 ? [...heading, ...rows, ''] : []),
    `The run did not reach ${counted(unreached.length, unit)}${unit === 'step' ? ' on' : ':'} ${names}.`,
  ];
}

function describeCommandEnd({ end, exitCode, endedAt }: ReportCommand): string {
  const when = endedAt === null ? '' : `, ${time(endedAt)}`;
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

function commandLines(command: ReportCommand): readonly string[] {
  const { action, words, confirmedAt, confirmedBy, startedAt, does, warnings } = command;
  const changes = action === 'apply' || action === 'keep' ? does : [];
  const started = startedAt === null ? [] : [`started ${time(startedAt)}`];
  return [
    '',
    ...fenced(quoteForShell(words), 'sh'),
    '',
    ...bullets([
      `${actions[action].noun}, confirmed with ${code(confirmedBy)} at ${time(confirmedAt)}`,
      [...started, describeCommandEnd(command)].join('; '),
      ...changes.map(text),
      ...warnings.map((warning) => `warning: ${text(warning)}`),
    ]),
  ];
}

function versionsText({ versionBefore, versionPlanned }: ReportNode): string {
  if (versionBefore === versionPlanned) return text(versionBefore);
  return `${text(versionBefore)} → ${text(versionPlanned)} planned`;
}

function nodeLines(node: ReportNode, _: number, nodes: readonly ReportNode[]): readonly string[] {
  // The node's row in the table already says everything.
  if (node.commands.length === 0 && node.reasons.length === 0) return [];
  const turn = [
    ...(node.startedAt === null ? [] : [`started ${time(node.startedAt)}`]),
    ...(node.endedAt === null ? [] : [`ended ${time(node.endedAt)}`]),
  ];
  return [
    '',
    `### ${formatStepName(node, nodes)}`,
    '',
    ...bullets([
      ...(node.part ? [] : [`${versionsText(node)}; after it: ${text(node.versionAfter ?? 'unknown')}`]),
      `Condition: ${conditionLabel(node.condition)}`,
      ...node.reasons.map(text),
      ...(node.image === null ? [] : [`Image: ${code(node.image)}`]),
      ...(turn.length > 0 ? [`Time: ${turn.join(', ')}`] : []),
      ...(node.commands.length === 0 ? ['No command was run'] : []),
    ]),
    ...node.commands.flatMap(commandLines),
  ];
}

function imageLines({ stale, notRead }: RunReport['installImages']): readonly string[] {
  const unread =
    notRead.length > 0 ? bullets([`Could not be read, check by hand: ${notRead.map(text).join(', ')}`]) : [];
  if (stale.length === 0) return unread;
  return [
    'An upgrade does not change the installer image in the machine configuration. On these nodes, it is still an older one, which a reinstall would use. Also change it in your configuration files.',
    ...stale.flatMap(({ name, image, patch, patchFile, command }) => [
      '',
      `${text(name)} has ${code(image)}. Save as ${code(patchFile)}:`,
      '',
      ...fenced(patch.trimEnd(), 'yaml'),
      '',
      ...fenced(quoteForShell(command), 'sh'),
    ]),
    ...(unread.length > 0 ? ['', ...unread] : []),
  ];
}

/**
 * Untrusted content is escaped, and all times are in UTC.
 * @param undoHints - the sentences of `report.left` that only say how to undo the run and need no attention
 */
export function reportMarkdown(report: RunReport, waysBack: readonly string[] = []): string {
  const left = report.left.filter((sentence) => !waysBack.includes(sentence));
  const lines = [
    ...head(report),
    ...section('Why it ended early', bullets(report.reasons.map(text))),
    ...section('Problems in the cluster', bullets(report.problems.map(text))),
    ...section('Left running, cordoned or unfinished', bullets(left.map(text))),
    ...section('Nodes', [...table(report.nodes), ...report.nodes.flatMap(nodeLines)]),
    ...section('Overridden', bullets(report.overrides.map(text))),
    ...section(
      'Decisions and problems',
      bullets(report.incidents.map(({ at, words }) => `${time(at)}: ${text(words)}`)),
    ),
    ...section('Install images', imageLines(report.installImages)),
    ...section('To undo', waysBack.map(text)),
    ...section('Next', report.next === null ? [] : [text(report.next)]),
  ];
  return `${lines.join('\n')}\n`;
}
