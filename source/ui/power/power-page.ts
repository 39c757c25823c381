import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { forecastInterruptions } from '../../domain/forecast/interruptions.ts';
import type { PowerNodePlan, PowerPlan } from '../../domain/power/types.ts';
import { displayWidth } from '../../text/width.ts';
import { listOverriddenFindings } from '../../views/check-text.ts';
import { clusterTitle, type Screen } from '../core/screen.ts';
import { choiceDetailLines } from '../pages/choice-rows.ts';
import { combineFieldsByKind, getPageViewState } from '../pages/commands.ts';
import { checkDetailLines, defineOverrides, listScreenOverrides } from '../pages/override.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import {
  findingLines,
  labelledListLines,
  listNodeFindings,
  nodeTurnLines,
  shortVerdictLabel,
} from '../pages/plan-lines.ts';
import { checkSentenceLines, foldedRowText } from '../text/check-lines.ts';
import { dimFlagsAndHashes, fullCommandLines } from '../text/command-lines.ts';
import { splitForecastLines } from '../text/forecast-lines.ts';
import { joinParagraphs, type Line, labelledLines, span, statusGlyphs, wrapHanging } from '../text/lines.ts';
import { findFolderUpgradeTarget, findPowerStartBlocker, handlePowerPageClose, submitPowerOption } from './commands.ts';
import { getPowerPageData, type PowerPageData } from './plan.ts';
import { getPowerRows, getSelectedPowerRow, type PowerRow } from './rows.ts';
import { explainPowerTask, getPowerTaskTitle } from './tasks.ts';

function taskExplanationLines(
  screen: Screen,
  { request, capabilities, plan }: PowerPageData,
  columns: number,
): readonly Line[] {
  const { sentences, isIrreversible } = explainPowerTask(request.task, capabilities, request.addresses.length > 1);
  const command = plan.nodes.length === 1 && plan.nodes[0]?.command;
  return joinParagraphs([
    sentences.flatMap((sentence, index) =>
      wrapHanging(' ', sentence, columns, isIrreversible && index === 0 ? 'warning' : 'plain'),
    ),
    command ? fullCommandLines(screen.upgrade.shown(command), columns) : [],
  ]);
}

/** If the node has no description yet, its new configuration is still being generated. */
const explainMissingCommand = ({ does }: PowerNodePlan): string =>
  does.length === 0 ? 'unknown until the new configuration is ready' : 'unknown, because no endpoint reaches this node';

function nodeDetailLines(screen: Screen, plan: PowerPlan, node: PowerNodePlan, columns: number): readonly Line[] {
  const { address, command, does } = node;
  const { noticed, rest } = splitForecastLines(forecastInterruptions(node.forecastRequest), node.name, columns);
  return [
    ...listNodeFindings(plan, address).flatMap((one) => findingLines({ ...one, canOverride: false }, null, columns)),
    ...noticed,
    ...labelledListLines('does', does, columns),
    ...(command
      ? labelledLines('command', screen.upgrade.shown(command), columns).map(dimFlagsAndHashes)
      : labelledLines('command', explainMissingCommand(node), columns, 'dim')),
    ...nodeTurnLines(node, columns),
    ...rest,
  ];
}

export function rowDetailLines(screen: Screen, data: PowerPageData, row: PowerRow, columns: number): readonly Line[] {
  switch (row.kind) {
    case 'story':
      return taskExplanationLines(screen, data, columns);
    case 'option':
      return choiceDetailLines(row.option, columns);
    case 'node':
      return nodeDetailLines(screen, data.plan, row.node, columns);
    case 'check':
      return checkDetailLines(screen, row.check, keyLabel('override', 'o'), columns);
    case 'folded':
      return checkSentenceLines(row.checks, columns);
    case 'afterwards':
      return wrapHanging(' ', row.sentence, columns);
  }
}

function getRowTitle({ request: { task } }: PowerPageData, row: PowerRow): string {
  switch (row.kind) {
    case 'story':
      return `what ${task.kind === 'apply' ? 'applying' : `a ${task.kind}`} does`;
    case 'option':
      return row.option.label;
    case 'node':
      return row.node.name === row.node.address ? row.node.name : `${row.node.name} · ${row.node.address}`;
    case 'check':
      return row.check.title;
    case 'folded':
      return foldedRowText(row.checks);
    case 'afterwards':
      return 'to do afterwards';
  }
}

/** The verdict includes the number of warnings, because their rows may be off screen. */
function verdictLine({ plan }: PowerPageData): Line {
  const overrides = listOverriddenFindings(plan.checks).length;
  const note = overrides === 0 ? '' : `, ${overrides} overridden`;
  if (plan.verdict === 'nothing to do') return [span('nothing to apply', 'bold')];
  const { text, tone } = shortVerdictLabel(plan);
  const warnings = plan.verdict === 'ready' ? plan.checks.flatMap(({ findings }) => findings).length - overrides : 0;
  const count = span(`  ${statusGlyphs.warning} ${pluralize(warnings, 'warning')}`, 'warning');
  return [span(text + note, tone), ...(warnings > 0 ? [count] : [])];
}

function describeNextStep(screen: Screen, { plan }: PowerPageData): string | null {
  // While a field is open, no shortcut is suggested, because its key would only type into the field.
  if (getPageViewState(screen, 'power').field) return 'answer below, or press Esc';
  const startBlocker = findPowerStartBlocker(screen);
  if (startBlocker === null || plan.verdict === 'reading') return null;
  const target = findFolderUpgradeTarget(screen);
  if (plan.nodes.length === 0 && target) {
    return `${keyLabel('upgrade', 'u')} opens the upgrade${target.image === null ? '' : ` to ${target.image}`}`;
  }
  if (plan.verdict === 'nothing to do') return null;
  // The blocking check is named because its row may be off screen.
  const blocker = plan.checks.find(({ status }) => status === 'blocked');
  if (!blocker) return startBlocker;
  const overrideSuffix =
    listScreenOverrides(screen, blocker).length > 0 ? `, then ${keyLabel('override', 'o')} overrides it` : '';
  return `blocked by the check "${blocker.title}"; ${keyLabel('next-finding', 'n')} shows why${overrideSuffix}`;
}

/** Explains why no node gets a new configuration. */
const nothingToApplyLines = ({ checks }: PowerPlan, columns: number): readonly Line[] =>
  (checks.find(({ id }) => id === 'configuration')?.findings ?? []).flatMap(({ reason, remedy }) => [
    ...wrapHanging(' ', reason, columns),
    ...(remedy === null ? [] : wrapHanging('   → ', remedy, columns)),
  ]);

function headerLines(screen: Screen, data: PowerPageData, columns: number): readonly Line[] {
  const { task, addresses } = data.request;
  const [only] = addresses.length === 1 ? addresses : [];
  const heading = only
    ? `${getPowerTaskTitle(task)} ${task.kind === 'apply' ? 'to ' : ''}${screen.nodeName(only)} · ${clusterTitle(screen)}`
    : [getPowerTaskTitle(task), clusterTitle(screen), pluralize(addresses.length, 'node')].join(' · ');
  const next = describeNextStep(screen, data);
  const title = [span('─', 'dim'), span(` ${heading} · `), ...verdictLine(data), span(' ')];
  const ruleWidth = columns - displayWidth(title.map(({ text }) => text).join(''));
  return [
    [...title, span('─'.repeat(Math.max(0, ruleWidth)), 'dim')],
    ...(next === null ? [] : [[span(` ${next}`)]]),
    ...(data.plan.verdict === 'nothing to do' ? nothingToApplyLines(data.plan, columns) : []),
  ];
}

function buildPowerContent(screen: Screen, columns: number): PageContent {
  const data = getPowerPageData(screen);
  if (!data) return { head: [], rows: [], keys: [], title: '', details: [] };
  const rows = getPowerRows(data, columns);
  const row = getSelectedPowerRow(screen, rows);
  const head = headerLines(screen, data, columns);
  return {
    head,
    gapAfter: head.length,
    rows: rows.map(({ line }) => line),
    keys: rows.map(({ key }) => key),
    title: row ? getRowTitle(data, row) : '',
    details: row ? rowDetailLines(screen, data, row, columns) : [],
  };
}

export const powerOverrides = defineOverrides('power', (screen) =>
  getPowerPageData(screen)?.plan.checks.find(({ id }) => `check ${id}` === getPageViewState(screen, 'power').cursor),
);

/** This page plans a reboot, shutdown, rollback, reset or configuration apply. */
export const powerPage: PageDefinition = {
  plan(screen) {
    const data = getPageViewState(screen, 'power').isWhole ? null : getPowerPageData(screen);
    return data && { kind: 'power', plan: data.plan };
  },
  content: buildPowerContent,
  field: combineFieldsByKind(
    { override: powerOverrides.field },
    {
      label: () => ' user disks to wipe:',
      hint: () => '/dev/sdb, /dev/nvme1n1; leave empty for none',
      submit: submitPowerOption,
      confirms: () => false,
    },
  ),
  onClose: handlePowerPageClose,
};
