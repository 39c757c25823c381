import { describeStartFirst } from '../../domain/drain/moves.ts';
import { forecastInterruptions } from '../../domain/forecast/interruptions.ts';
import { describeStartingFirst } from '../../domain/forecast/text.ts';
import type { ImageChoice, NodePlan, UpgradePlan } from '../../domain/preflight/plan.ts';
import type { Finding } from '../../domain/preflight/survey.ts';
import { formatStepsAsScript } from '../../domain/run/machine/dialogue.ts';
import {
  describeExtensionOutcome,
  describeImageOrigin,
  formatSchematicChange,
} from '../../domain/upgrade/image-text.ts';
import { isDowngrade } from '../../domain/upgrade/path.ts';
import type { CommandLines } from '../../program/command-lines.ts';
import type { TalosctlIdentity } from '../../talosctl/commands.ts';
import { exitCodes } from '../../text/errors.ts';
import { sanitizeText } from '../../text/sanitize.ts';
import { roleText } from '../../ui/format/cells.ts';
import { findingLines, longVerdictLabel, upgradePathLines, upgradePathText } from '../../ui/pages/plan-lines.ts';
import { buildPlanTable } from '../../ui/pages/plan-table.ts';
import { lineToText } from '../../ui/text/lines.ts';
import { checkCountsText, checkTextLines, isCheckDeferred, statusGlyphs } from '../../views/check-text.ts';
import { costSummaryLines, summarizeUpgradeCosts } from '../../views/cost-summary.ts';
import { buildPlanPage } from '../../views/plan-page.ts';
import type { CommandOutput } from '../shared/print.ts';

export interface DryRunOutcome {
  readonly plan: UpgradePlan;
  /** False if no node responds, in which case nothing in the plan is reliable. */
  readonly isAnswered: boolean;
  /** Says how long the run should take. */
  readonly duration?: string | null;
}

/** A check that timed out also blocks the upgrade. */
export function getDryRunExitCode({ plan, isAnswered }: DryRunOutcome): number {
  if (!isAnswered) return exitCodes.nothingRead;
  const isFine = plan.verdict === 'ready' || plan.verdict === 'nothing to do';
  return isFine ? exitCodes.healthy : exitCodes.notHealthy;
}

const detailIndent = '     ';
const labelWidth = 12;

const formatLabelledLine = (label: string, text: string): string => `${detailIndent}${label.padEnd(labelWidth)}${text}`;

/** Describes the schematic and extensions. An unchanged schematic is omitted, because the image names it. */
function schematicDetailLines(choice: ImageChoice): readonly string[] {
  const change = formatSchematicChange(choice);
  return [
    ...(change === null ? [] : [formatLabelledLine('schematic', change)]),
    ...(choice.extensions.length === 0 ? [] : [formatLabelledLine('extensions', describeExtensionOutcome(choice))]),
  ];
}

/** The commands name the image, so this only says where an unusual one comes from. */
function imageDetailLines(choice: ImageChoice): readonly string[] {
  const { image, how, notes } = choice;
  return [
    ...(image !== null && how === 'schematic' ? [] : [formatLabelledLine('image', describeImageOrigin(choice))]),
    ...(image === null ? [] : schematicDetailLines(choice)),
    ...notes.map((note) => formatLabelledLine('note', note)),
  ];
}

function formatNodeHeading(node: NodePlan, versions: string): string {
  const name = node.name === node.address ? node.name : `${node.name}  ${node.address}`;
  return [name, roleText(node.role), versions, ...(node.place === null ? [] : [node.place])].join('  ');
}

function upgradedNodeLines(node: NodePlan, number: string): readonly string[] {
  const versions = `${node.from ?? '?'} → ${node.to ?? '?'}`;
  return [
    `  ${number}  ${formatNodeHeading(node, versions)}`,
    ...(node.image ? imageDetailLines(node.image) : []),
    ...describeStartingFirst(forecastInterruptions(node.forecastRequest) ?? [], node.name).map((text) =>
      formatLabelledLine('workloads', text),
    ),
  ];
}

/** Lists the nodes to upgrade in order with their images, and then the other nodes with the reason. */
function nodeSectionLines({ nodes }: UpgradePlan): readonly string[] {
  const toUpgrade = nodes.filter(({ part }) => part === 'upgrade');
  const others = nodes.filter(({ part }) => part !== 'upgrade');
  const numberWidth = String(toUpgrade.length).length;
  return [
    ...(toUpgrade.length === 0 ? [] : ['Nodes, in this order']),
    ...toUpgrade.flatMap((node, index) => upgradedNodeLines(node, String(index + 1).padStart(numberWidth))),
    ...(others.length === 0 ? [] : toUpgrade.length === 0 ? ['Nodes'] : ['', 'Not upgraded']),
    ...others.map((node) => `  –  ${formatNodeHeading(node, node.from ?? 'version unknown')}`),
  ];
}

/** Nothing is wrapped, because the output may be piped and each command must stay on one line. */
const unlimitedWidth = Number.POSITIVE_INFINITY;

export interface PlanClusterInfo {
  readonly clusterName: string;
  readonly identity: TalosctlIdentity;
  readonly commandLines: CommandLines;
  /** True for a practice cluster, whose commands do not work anywhere else. */
  readonly isPractice: boolean;
}

const tableWidth = 80;

function tableLines(plan: UpgradePlan): readonly string[] {
  if (!plan.nodes.some(({ part }) => part === 'upgrade')) return [];
  const { heading, rows } = buildPlanTable(buildPlanPage({ kind: 'talos', plan, duration: null }), tableWidth);
  return [...[heading, ...rows.flat()].map((line) => lineToText(line).trimEnd()), ''];
}

function pathSectionLines({ path, step }: UpgradePlan): readonly string[] {
  // The nodes show the versions of a single step.
  if (path.steps.every((other) => other === step && !other.etcd)) return [];
  return [
    `Path: ${upgradePathText(path, step)}`,
    ...upgradePathLines(path, unlimitedWidth).map((line) => ` ${lineToText(line)}`),
    '',
  ];
}

const indentedFindingLines = (finding: Finding, name: string | null): readonly string[] =>
  findingLines(finding, name, unlimitedWidth).map((line) => `   ${lineToText(line)}`);

/** Their summaries are worth reading even if they pass. */
const informativeChecks: ReadonlySet<string> = new Set(['talosctl', 'drain', 'storage', 'extensions']);

/** Checks that simply passed share a line. */
function checksSectionLines({ checks, nodes }: UpgradePlan): readonly string[] {
  const passed = checks.filter(
    (check) => check.status === 'passed' && !isCheckDeferred(check) && !informativeChecks.has(check.id),
  );
  const lines = checks
    .filter((check) => !passed.includes(check))
    .flatMap((check) =>
      checkTextLines(
        `  ${statusGlyphs[isCheckDeferred(check) ? 'skipped' : check.status]} ${check.title}`,
        check,
        nodes,
        indentedFindingLines,
      ),
    );
  if (passed.length > 0) lines.push(`  ${statusGlyphs.passed} ${passed.map(({ title }) => title).join(', ')}`);
  return [`Checks: ${checkCountsText(checks)}`, ...lines, ''];
}

function commandsSectionLines(plan: UpgradePlan, { commandLines, isPractice }: PlanClusterInfo): readonly string[] {
  if (plan.steps.length === 0) return [];
  // If the path starts with a Kubernetes upgrade, its commands are what removes the blocker, so they can run now.
  const isFirst = plan.path.steps[0]?.kind === 'kubernetes';
  const isBlocked = !isFirst && (plan.verdict === 'blocked' || plan.verdict === 'reading');
  return [
    `Commands, in this order${isBlocked ? ', once nothing blocks them' : ''}`,
    ...(isPractice ? ['# these work only on this practice cluster'] : []),
    ...formatStepsAsScript(plan, commandLines.formatPlanned),
    '',
  ];
}

function verdictText({ plan, isAnswered }: DryRunOutcome): string {
  if (!isAnswered) return '✖ no node responds';
  if (plan.verdict !== 'reading') return longVerdictLabel(plan).text;
  const unread = plan.checks.filter(({ status }) => status === 'reading').map(({ title }) => title);
  return `✖ timed out: ${unread.join(', ')}`;
}

/** Keeps the indentation, but replaces line feeds so that untrusted text cannot forge an extra output line. */
const toSingleLine = (line: string): string => sanitizeText(line).replaceAll('\n', ' ');

/** Formats the plan for people. The last line gives the verdict, which matches the exit code. */
export function buildUpgradePlanText(outcome: DryRunOutcome, clusterInfo: PlanClusterInfo): CommandOutput {
  const { plan } = outcome;
  const { version, image } = plan.target;
  const goal = [version, image].filter((part) => part !== null).join(' with ') || 'the latest release';
  const what = plan.step && isDowngrade(plan.step) ? 'Downgrade' : 'Upgrade';
  const lines = [
    `${what} of ${clusterInfo.clusterName} to ${goal}: dry run, changes nothing`,
    '',
    ...tableLines(plan),
    ...pathSectionLines(plan),
    ...nodeSectionLines(plan),
    '',
    ...checksSectionLines(plan),
    ...commandsSectionLines(plan, clusterInfo),
    ...costSummaryLines(summarizeUpgradeCosts(plan)),
    ...describeStartFirst(plan.nodes),
    ...(outcome.duration ? [outcome.duration] : []),
    verdictText(outcome),
  ];
  return { text: `${lines.map(toSingleLine).join('\n')}\n`, exitCode: getDryRunExitCode(outcome) };
}
