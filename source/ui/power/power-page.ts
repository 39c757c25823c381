import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { PowerCheck, PowerNodePlan, PowerPlan } from '../../domain/power/types.ts';
import type { Finding } from '../../domain/preflight/survey.ts';
import { pluralize } from '../../domain/words.ts';
import { clusterTitle, type Screen } from '../core/screen.ts';
import { choiceDetails } from '../pages/choice-rows.ts';
import { fieldByKind, pageView } from '../pages/commands.ts';
import { confirmField } from '../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { findingLines } from '../pages/plan-lines.ts';
import { foldedText, formatChecks } from '../text/check-lines.ts';
import { exactCommandLines, quieted } from '../text/commands.ts';
import { hanging, type Line, labelled, paragraphs, span, statusGlyphs } from '../text/lines.ts';
import { closePower, findPowerStartBlocker, submitOption, targetOfUpgrade } from './commands.ts';
import { getPowerOverridePrompt, listPowerOverrideWords, overrideHint, overrideTyped } from './override.ts';
import { findingsAbout, overridden, type PowerNow, powerNow } from './plan.ts';
import { type PowerRow, powerRowAtCursor, powerRows } from './rows.ts';
import { explainPowerTask, powerTitle } from './tasks.ts';

function storyLines(
  screen: Screen,
  { request, capabilities: abilities, plan }: PowerNow,
  columns: number,
): readonly Line[] {
  const { sentences, isIrreversible: isForGood } = explainPowerTask(
    request.task,
    abilities,
    request.addresses.length > 1,
  );
  const command = plan.nodes.length === 1 ? plan.nodes[0]?.command : null;
  return paragraphs([
    sentences.flatMap((sentence, index) =>
      hanging(' ', sentence, columns, isForGood && index === 0 ? 'warning' : 'plain'),
    ),
    command ? exactCommandLines(screen.upgrade.shown(command), columns) : [],
  ]);
}

/** Adds a hint on how to override the finding, if that is possible. */
function findingWithHint(screen: Screen, check: PowerCheck, one: Finding, name: string | null, columns: number) {
  const hint = overrideHint(screen, check, one);
  return [
    // The built-in hint is suppressed because it names a key of another page.
    ...findingLines({ ...one, canOverride: false }, name, columns),
    ...(hint === null ? [] : hanging('   ! ', hint, columns, 'dim')),
  ];
}

function checkLines(screen: Screen, check: PowerCheck, columns: number): readonly Line[] {
  const { status, summary, findings } = check;
  const isSummaryRepeated = findings.some(({ reason }) => reason === summary);
  const own = isSummaryRepeated ? [] : hanging(` ${statusGlyphs[status]} `, summary, columns, status);
  return [
    ...own,
    ...findings.flatMap((one) => {
      const name = one.address === null ? null : screen.nodeName(one.address);
      return findingWithHint(screen, check, one, name, columns);
    }),
  ];
}

const confirmationHints: Readonly<Record<PowerNodePlan['confirmation'], string>> = {
  y: 'type y',
  name: 'type the node’s name',
  cluster: 'type the cluster’s name, because this destroys the cluster',
};

/** If the node has no description yet, its new configuration is still being generated. */
const explainMissingCommand = ({ does }: PowerNodePlan): string =>
  does.length === 0 ? 'unknown until the new configuration is ready' : 'unknown, because no endpoint reaches this node';

/** Only the first sentence gets the label. */
function listedBelow(label: string, sentences: readonly string[], columns: number): readonly Line[] {
  return sentences.flatMap((sentence, index) => labelled(index === 0 ? label : '', sentence, columns));
}

function nodeLines(screen: Screen, plan: PowerPlan, node: PowerNodePlan, columns: number): readonly Line[] {
  const { address, command, does, meanwhile, place, confirmation } = node;
  return [
    ...findingsAbout(plan, address).flatMap((one) => findingLines({ ...one, canOverride: false }, null, columns)),
    ...listedBelow('does', does, columns),
    ...(command
      ? labelled('command', screen.upgrade.shown(command), columns).map(quieted)
      : labelled('command', explainMissingCommand(node), columns, 'dim')),
    ...listedBelow('while down', meanwhile, columns),
    ...(place === null ? [] : labelled('place', place, columns)),
    ...labelled('to confirm', confirmationHints[confirmation], columns, confirmation === 'cluster' ? 'warning' : 'dim'),
  ];
}

export function rowDetails(screen: Screen, now: PowerNow, row: PowerRow, columns: number): readonly Line[] {
  switch (row.kind) {
    case 'story':
      return storyLines(screen, now, columns);
    case 'option':
      return choiceDetails(row.option, columns);
    case 'node':
      return nodeLines(screen, now.plan, row.node, columns);
    case 'check':
      return checkLines(screen, row.check, columns);
    case 'folded':
      return formatChecks(row.checks, columns);
    case 'afterwards':
      return hanging(' ', row.sentence, columns);
  }
}

function rowTitle({ request: { task } }: PowerNow, row: PowerRow): string {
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
      return foldedText(row.checks);
    case 'afterwards':
      return 'to do afterwards';
  }
}

/** The verdict includes the number of warnings, because their rows may be off screen. */
function verdictLine({ plan }: PowerNow): Line {
  const passed = overridden(plan).length;
  const note = passed === 0 ? '' : `, ${passed} overridden`;
  switch (plan.verdict) {
    case 'ready': {
      const ready = span(`${statusGlyphs.passed} ready${note}`, 'passed');
      const warnings = plan.checks.flatMap(({ findings }) => findings).length - passed;
      if (warnings === 0) return [ready];
      return [ready, span(`  ${statusGlyphs.warning} ${pluralize(warnings, 'warning')}`, 'warning')];
    }
    case 'reading':
      return [span(`${statusGlyphs.reading} reading`, 'reading')];
    case 'nothing to do':
      return [span('nothing to apply', 'bold')];
    case 'blocked': {
      const { length } = plan.checks.filter(({ status }) => status === 'blocked');
      return [span(`${statusGlyphs.blocked} ${length} blocked${note}`, 'blocked')];
    }
  }
}

function nextText(screen: Screen, { plan, request }: PowerNow): string | null {
  // While a field is open, keys would only type into it.
  if (pageView(screen, 'power').field) return 'answer below, or press Esc';
  const startBlocker = findPowerStartBlocker(screen);
  const isApply = request.task.kind === 'apply';
  if (startBlocker === null) {
    const which = plan.nodes.length === 1 ? 'the' : 'each';
    return `${actionKeyLabel('start-run', 'R')} starts the run; you confirm ${which} node before it ${isApply ? 'changes' : 'goes down'}`;
  }
  const target = targetOfUpgrade(screen);
  if (plan.nodes.length === 0 && target) {
    return `${actionKeyLabel('upgrade', 'u')} opens the upgrade${target.image === null ? '' : ` to ${target.image}`}`;
  }
  if (plan.verdict === 'nothing to do') return null;
  // The blocking check is named because its row may be off screen.
  const blocker = plan.checks.find(({ status }) => status === 'blocked');
  if (!blocker) return startBlocker;
  const overrideSuffix =
    listPowerOverrideWords(screen, blocker).length > 0 ? `, then ${actionKeyLabel('override', 'o')} overrides it` : '';
  return `blocked by the check "${blocker.title}"; ${actionKeyLabel('next-finding', 'n')} shows why${overrideSuffix}`;
}

/** Explains why no node gets a new configuration. */
const nothingToApplyLines = ({ checks }: PowerPlan, columns: number): readonly Line[] =>
  (checks.find(({ id }) => id === 'configuration')?.findings ?? []).flatMap(({ reason, remedy }) => [
    ...hanging(' ', reason, columns),
    ...(remedy === null ? [] : hanging('   → ', remedy, columns)),
  ]);

function headerLines(screen: Screen, now: PowerNow, columns: number): readonly Line[] {
  const { task, addresses } = now.request;
  const [only] = addresses.length === 1 ? addresses : [];
  const heading = only
    ? `${powerTitle(task)} ${task.kind === 'apply' ? 'to ' : ''}${screen.nodeName(only)} · ${clusterTitle(screen)}`
    : [powerTitle(task), clusterTitle(screen), pluralize(addresses.length, 'node')].join(' · ');
  const next = nextText(screen, now);
  return [
    [span(` ${heading} · `, 'bold'), ...verdictLine(now)],
    ...(next === null ? [] : [[span(` ${next}`)]]),
    ...(now.plan.verdict === 'nothing to do' ? nothingToApplyLines(now.plan, columns) : []),
  ];
}

function content(screen: Screen, columns: number): PageContent {
  const now = powerNow(screen);
  if (!now) return { head: [], rows: [], keys: [], title: '', details: [] };
  const rows = powerRows(now, columns);
  const row = powerRowAtCursor(screen, rows);
  const head = headerLines(screen, now, columns);
  return {
    head,
    gapAfter: head.length,
    rows: rows.map(({ line }) => line),
    keys: rows.map(({ key }) => key),
    title: row ? rowTitle(now, row) : '',
    details: row ? rowDetails(screen, now, row, columns) : [],
  };
}

/** This page plans a reboot, shutdown, rollback, reset or configuration apply. */
export const powerPage: PageDefinition = {
  content,
  field: fieldByKind(
    { override: confirmField('power', { ask: getPowerOverridePrompt, confirmed: overrideTyped }) },
    {
      label: () => ' user disks to wipe:',
      hint: () => '/dev/sdb, /dev/nvme1n1; leave empty for none',
      submit: submitOption,
      confirms: () => false,
    },
  ),
  onClose: closePower,
};
