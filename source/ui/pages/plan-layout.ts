import { pluralize } from '../../domain/base/count-text.ts';
import type { Answer, Fact } from '../../domain/base/frame.ts';
import { displayWidth, maxWidth, padEnd, truncate, truncateMiddle } from '../../text/width.ts';
import { formatAppOutage, listOutageNames, type NodeCost, rankOutage } from '../../views/plan-costs.ts';
import type { PlanPage } from '../../views/plan-page.ts';
import { answerLines, factLines } from '../text/frame-lines.ts';
import { type Span, span, wrapText } from '../text/lines.ts';

interface PlanTable {
  readonly headings: readonly string[];
  readonly rows: readonly (readonly Span[])[];
  /** Counts the nodes without a row. */
  readonly folded: string | null;
  /** The outages that the rows do not name. */
  readonly unnamed: readonly string[];
}

export interface PlanLayout {
  readonly answer: Answer;
  readonly table: PlanTable;
  readonly facts: readonly Fact[];
  readonly factRows: number;
  /** The number of empty rows above and below the facts. */
  readonly gap: number;
  readonly height: number;
}

function getHeadings(kind: PlanPage['kind']): readonly [down: string, restarts: string] {
  if (kind === 'kubernetes') return ['DOWN', 'RESTARTS'];
  return [kind === 'shutdown' || kind === 'reset' ? 'DOWN WITH IT' : 'DOWN WHILE IT REBOOTS', 'RESTARTS ELSEWHERE'];
}

const nameWidths = { min: 10, max: 24 };
const tablePadding = 6;
/** The lower pane gets half of the page, but gives up all except these rows for outages and grave risks. */
const minPaneRows = 8;
/** A smaller page has only the answer above its pane. */
const minSize = { rows: 17, columns: 50 };
const minRowsForGaps = 32;
const noTable: PlanTable = { headings: [], rows: [], folded: null, unnamed: [] };

const joinCounted = (names: readonly string[], count: number): string =>
  [...names.slice(0, count), ...(count < names.length ? [`+${names.length - count}`] : [])].join(', ');

function countFitting(names: readonly string[], width: number): number {
  let count = Math.min(names.length, width);
  while (count > 0 && displayWidth(joinCounted(names, count)) > width) count -= 1;
  return count;
}

const hasOutage = ({ down }: NodeCost): boolean => down !== null && down.length > 0;

function describeFolded(nodes: readonly NodeCost[]): string | null {
  if (nodes.length === 0) return null;
  const count = nodes.filter(hasOutage).length;
  const unknown = nodes.filter(({ down }) => down === null).length;
  const parts = [
    ...(count > 0 ? [`${count} with an outage`] : []),
    ...(unknown > 0 ? [`outages unknown${unknown < nodes.length ? ` for ${unknown}` : ''}`] : []),
  ];
  return `+${pluralize(nodes.length, 'node')}, ${parts.join(', ') || 'with nothing down'}`;
}

const getTableHeight = ({ rows, folded }: PlanTable): number =>
  rows.length === 0 ? 0 : 1 + rows.length + (folded === null ? 0 : 1);

/** `reasons` and `names` wrap to name every outage. With `counts`, a node has one row. */
type Detail = 'reasons' | 'names' | 'counts';

/** Shows the `count` nodes that cost most, in the order of the run. */
function buildTable({ kind, nodes }: PlanPage, columns: number, count: number, detail: Detail): PlanTable {
  const ranked = nodes.toSorted((a, b) => rankOutage(a.down?.[0]) - rankOutage(b.down?.[0]));
  const hidden = ranked.slice(count);
  const shown = nodes.filter((node) => ranked.indexOf(node) < count);
  const [downHeading, restartsHeading] = getHeadings(kind);
  const digits = String(nodes.length).length;
  const nameWidth = Math.min(nameWidths.max, Math.max(nameWidths.min, maxWidth(shown.map(({ name }) => name))));
  const room = columns - tablePadding - digits - 1 - nameWidth;
  const listDown = ({ down }: NodeCost) => (down ?? []).map((one) => formatAppOutage(one, detail === 'reasons'));
  const wanted = maxWidth([downHeading, 'nothing', ...shown.map((node) => listDown(node).join(', '))]);
  const downWidth = Math.min(wanted, Math.max(room - restartsHeading.length, Math.ceil(room * 0.6)));
  const unnamed = hidden.flatMap(({ down }) => down ?? []);
  const rows = shown.flatMap((node) => {
    const names = listDown(node);
    const named = detail === 'counts' ? countFitting(names, downWidth) : names.length;
    unnamed.push(...(node.down ?? []).slice(named));
    const down = joinCounted(names, named) || (node.down === null ? 'unknown' : 'nothing');
    const label = `${String(nodes.indexOf(node) + 1).padStart(digits)} ${truncateMiddle(node.name, nameWidth)}`;
    const restarts = joinCounted(node.restarts, countFitting(node.restarts, room - downWidth));
    return wrapText(down, downWidth).map((text, row) => [
      span(row === 0 ? label : ''),
      span(text, hasOutage(node) ? 'warning' : 'dim'),
      span(row === 0 ? restarts : ''),
    ]);
  });
  const headings = [
    ' '.repeat(digits + 1) + padEnd('NODE', nameWidth),
    truncate(downHeading, downWidth),
    truncate(restartsHeading, room - downWidth),
  ];
  return { headings, rows, folded: describeFolded(hidden), unnamed: listOutageNames(unnamed) };
}

const minNodeRows = 3;

/** Nodes without an outage fill `usual` rows. Outages may take `max`, and then lose their reasons first. */
function fitTable(page: PlanPage, columns: number, usual: number, max: number): PlanTable {
  const total = page.nodes.length;
  const needed = Math.max(1, page.nodes.filter(hasOutage).length);
  const wanted = Math.max(needed, minNodeRows, usual - 2);
  // A single folded node would save no row.
  const counts = [wanted + 1 >= total ? total : wanted, needed].filter((count) => count < max);
  for (const count of counts) {
    for (const detail of ['reasons', 'names'] as const) {
      const table = buildTable(page, columns, count, detail);
      if (getTableHeight(table) <= max) return table;
    }
  }
  // A row of the fact "down" holds more names than a row of the table.
  return buildTable(page, columns, Math.max(1, Math.min(needed, Math.floor(max / 2) - 1)), 'counts');
}

/** Counts the last of the grave risks only if even the whole space cannot hold them. */
function limitKept(fact: Fact, columns: number, rows: number): Fact {
  let keep = Math.min(fact.keep ?? 0, rows);
  while (keep > 0 && factLines([{ ...fact, keep }], columns, 1).length > rows) keep -= 1;
  return { ...fact, keep };
}

/** Fits the plan into the upper part of a page of `rows`. */
export function layoutPlanPage(page: PlanPage, columns: number, rows: number): PlanLayout {
  const isSmall = rows < minSize.rows || columns < minSize.columns;
  // The checks have a long blocker in full.
  const answer = { ...page.answer, text: truncate(page.answer.text, isSmall ? columns - 4 : 2 * columns - 20) };
  const answerRows = answerLines(answer, columns).length;
  if (isSmall) return { answer, table: noTable, facts: [], factRows: 0, gap: 0, height: answerRows };
  const gap = rows >= minRowsForGaps ? 1 : 0;
  const fixed = answerRows + 1 + 2 * gap;
  const usual = Math.floor(rows / 2) - fixed;
  const max = rows - minPaneRows - fixed;
  const own = page.facts.map((fact) => limitKept(fact, columns, Math.floor(max / 2) - 1));
  const vital = own.filter(({ label }) => label === 'risk' || label === 'checks');
  const vitalRows = factLines(vital, columns, 1).length;
  const table = fitTable(page, columns, usual - factLines(own, columns, Math.floor(usual / 2)).length, max - vitalRows);
  const tableRows = getTableHeight(table);
  const isCrowded = table.unnamed.length > 0;
  const room = Math.max(vitalRows, (isCrowded ? max : usual) - tableRows);
  const down: Fact = { label: 'down', mood: 'warning', items: table.unnamed, isList: true };
  const withoutKept = own.filter(({ label }) => label !== 'kept');
  const facts = isCrowded
    ? [down, ...vital]
    : ([own, withoutKept].find((some) => factLines(some, columns, 1).length <= room) ?? vital);
  const factRows = factLines(facts, columns, room).length;
  return { answer, table, facts, factRows, gap, height: fixed + tableRows + factRows };
}
