import { userKey } from '../../domain/own-keys.ts';
import type { PowerCheck, PowerNode, PowerPlan } from '../../domain/power/types.ts';
import type { Finding } from '../../domain/preflight/plan.ts';
import { counted } from '../../domain/words.ts';
import { clusterTitle } from '../format/header.ts';
import { choiceDetails } from '../pages/choice-rows.ts';
import { fieldByKind } from '../pages/commands.ts';
import { confirmField } from '../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import type { Screen } from '../screen.ts';
import { hanging, type Line, labelled, piece, statusGlyphs, type Tone } from '../text/lines.ts';
import { findingLines } from '../upgrade/plan-lines.ts';
import { closePower, submitOption, targetOfUpgrade, whyNoPowerBegin } from './commands.ts';
import { askOverride, overrideHint, overrideTyped } from './override.ts';
import { findingsAbout, overridden, type PowerNow, powerNow } from './plan.ts';
import { type PowerRow, powerRowAtCursor, powerRows } from './rows.ts';
import { powerTitle, storyOf } from './tasks.ts';

function storyLines({ request, abilities }: PowerNow, columns: number): readonly Line[] {
  const { sentences, isForGood } = storyOf(request.task, abilities);
  return sentences.flatMap((sentence, index) =>
    hanging(' ', sentence, columns, isForGood && index === 0 ? 'warning' : 'plain'),
  );
}

/** With a hint on how to override it, if that is possible. */
function findingWithHint(
  screen: Screen,
  check: PowerCheck,
  one: Finding,
  name: string | null,
  columns: number,
) {
  const hint = overrideHint(screen, check, one);
  return [
    // Its built-in hint is for a key on another page.
    ...findingLines({ ...one, canOverride: false }, name, columns),
    ...(hint === null ? [] : hanging('   ! ', hint, columns, 'dim')),
  ];
}

function checkLines(screen: Screen, check: PowerCheck, columns: number): readonly Line[] {
  const { status, summary, findings } = check;
  const isTold = findings.some(({ reason }) => reason === summary);
  const own = isTold ? [] : hanging(` ${statusGlyphs[status]} `, summary, columns, status);
  return [
    ...own,
    ...findings.flatMap((one) => {
      const name = one.address === null ? null : screen.nodeName(one.address);
      return findingWithHint(screen, check, one, name, columns);
    }),
  ];
}

const askedFor: Readonly<Record<PowerNode['confirmation'], string>> = {
  y: 'type y',
  name: 'type the node’s name',
  cluster: 'type the cluster’s name, because this destroys the cluster',
};

/** Without a description, only the new configuration is missing. */
const whyNoCommand = ({ does }: PowerNode): string =>
  does.length === 0
    ? 'unknown until the new configuration is ready'
    : 'unknown, because no endpoint reaches this node';

/** Several sentences with a single label. */
function listedBelow(label: string, sentences: readonly string[], columns: number): readonly Line[] {
  return sentences.flatMap((sentence, index) => labelled(index === 0 ? label : '', sentence, columns));
}

function nodeLines(screen: Screen, plan: PowerPlan, node: PowerNode, columns: number): readonly Line[] {
  const { address, command, does, meanwhile, place, confirmation } = node;
  return [
    ...findingsAbout(plan, address).flatMap((one) =>
      findingLines({ ...one, canOverride: false }, null, columns),
    ),
    ...listedBelow('does', does, columns),
    ...(command
      ? labelled('command', screen.upgrade.shown(command), columns)
      : labelled('command', whyNoCommand(node), columns, 'dim')),
    ...listedBelow('while down', meanwhile, columns),
    ...(place === null ? [] : labelled('place', place, columns)),
    ...labelled(
      'to confirm',
      askedFor[confirmation],
      columns,
      confirmation === 'cluster' ? 'warning' : 'dim',
    ),
  ];
}

export function rowDetails(screen: Screen, now: PowerNow, row: PowerRow, columns: number): readonly Line[] {
  switch (row.kind) {
    case 'story':
      return storyLines(now, columns);
    case 'option':
      return choiceDetails(row.option, columns);
    case 'node':
      return nodeLines(screen, now.plan, row.node, columns);
    case 'check':
      return checkLines(screen, row.check, columns);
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
    case 'afterwards':
      return 'to do afterwards';
  }
}

/** The state of the plan in one or two words. */
function verdictOf({ plan }: PowerNow): { readonly text: string; readonly tone: Tone } {
  const passed = overridden(plan).length;
  const note = passed === 0 ? '' : `, ${passed} overridden`;
  if (plan.verdict === 'ready') return { text: `${statusGlyphs.passed} ready${note}`, tone: 'passed' };
  if (plan.verdict === 'reading') return { text: `${statusGlyphs.reading} reading`, tone: 'reading' };
  if (plan.verdict === 'nothing to do')
    return { text: `${statusGlyphs.passed} nothing to do`, tone: 'passed' };
  const blocked = plan.checks.filter(({ status }) => status === 'blocked').length;
  const count = blocked === 0 ? '' : `${blocked} `;
  return { text: `${statusGlyphs.blocked} ${count}blocked${note}`, tone: 'blocked' };
}

/** What the user can do next. */
function nextText(screen: Screen, { plan, request }: PowerNow): string {
  const why = whyNoPowerBegin(screen);
  const isApply = request.task.kind === 'apply';
  if (why === null) {
    const which = plan.nodes.length === 1 ? 'the' : 'each';
    return `${userKey('start-run', 'R')} starts the run; you confirm ${which} node before it ${isApply ? 'changes' : 'goes down'}`;
  }
  const target = targetOfUpgrade(screen);
  if (plan.nodes.length === 0 && target) {
    return `${userKey('upgrade', 'u')} opens the upgrade${target.image === null ? '' : ` to ${target.image}`}`;
  }
  // Its row may be below the edge of the screen.
  const blocker = plan.checks.find(({ status }) => status === 'blocked');
  return plan.verdict === 'blocked' && blocker
    ? `blocked by the check "${blocker.title}"; ${userKey('next-finding', 'n')} shows why, ${userKey('override', 'o')} overrides if allowed`
    : why;
}

function headOf(screen: Screen, now: PowerNow): readonly Line[] {
  const { task, addresses } = now.request;
  const [only] = addresses.length === 1 && task.kind !== 'apply' ? addresses : [];
  const words = only
    ? `${powerTitle(task)} ${screen.nodeName(only)} · ${clusterTitle(screen)}`
    : [powerTitle(task), clusterTitle(screen), counted(addresses.length, 'node')].join(' · ');
  const { text, tone } = verdictOf(now);
  return [[piece(` ${words} · `, 'bold'), piece(text, tone)], [piece(` ${nextText(screen, now)}`)]];
}

function content(screen: Screen, columns: number): PageContent {
  const now = powerNow(screen);
  if (!now) return { head: [], rows: [], keys: [], title: '', details: [] };
  const rows = powerRows(now, columns);
  const row = powerRowAtCursor(screen, rows);
  return {
    head: headOf(screen, now),
    rows: rows.map(({ line }) => line),
    keys: rows.map(({ key }) => key),
    title: row ? rowTitle(now, row) : '',
    details: row ? rowDetails(screen, now, row, columns) : [],
  };
}

/** The page for planning a reboot, shutdown, rollback or reset. */
export const powerPage: PageDefinition = {
  content,
  field: fieldByKind(
    { override: confirmField('power', { ask: askOverride, confirmed: overrideTyped }) },
    {
      label: () => ' user disks to wipe:',
      hint: () => '/dev/sdb, /dev/nvme1n1; leave empty for none',
      submit: submitOption,
      confirms: () => false,
    },
  ),
  onClose: closePower,
};
