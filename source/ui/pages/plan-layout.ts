import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { Fact } from '../../domain/base/frame.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { listOutageNames } from '../../views/plan-costs.ts';
import type { DiffLine } from '../../views/plan-diff.ts';
import type { PlanPage } from '../../views/plan-page.ts';
import type { PlanRow } from '../../views/plan-rows.ts';
import { getRowsAroundCursor, type ListPageContent } from '../format/layout.ts';
import { factLines, keyChoiceLines, withSectionTitle } from '../text/frame-lines.ts';
import { blankLine, type Line, toLine, wrapHanging } from '../text/lines.ts';
import type { PlanControls } from './page.ts';
import { getChecksKey } from './plan-lines.ts';
import { buildPlanTable } from './plan-table.ts';

export type PlanContent = ListPageContent & PlanControls;

export interface PlanLine {
  readonly line: Line;
  /** The index of the option or node that the line belongs to. */
  readonly row?: number;
}

/** The cursor's mark, and a blank at the right edge. */
const tableMargin = 4;
/** A heading, three nodes, and the count of the others. */
const minTableHeight = 5;
const tonesBySign = { '+': 'passed', '-': 'blocked', '~': 'warning', ' ': 'dim' } as const;

/** Shows the first items that fit, and says which key shows the others. */
function fitSection(title: string, items: readonly (readonly Line[])[], key: string, rows: number) {
  const height = Math.max(1, rows - 1);
  const { end } = getRowsAroundCursor(
    items.map(({ length }) => length),
    0,
    0,
    height,
  );
  const lines = items.slice(0, end).flat();
  const isCut = end < items.length || lines.length > height;
  return withSectionTitle(title, lines.slice(0, height), isCut ? `${key} shows all ${items.length}` : '');
}

/** The blockers or, if there are none, the changes to the selected node's configuration. */
function subjectLines(page: PlanPage, cursor: number, columns: number, rows: number): readonly Line[] {
  const { blockers, nodes } = page;
  if (blockers.length > 0) {
    const items = blockers.map(({ reason, remedy }) => [
      ...wrapHanging(' ✖ ', reason, columns, 'blocked'),
      ...(remedy === null ? [] : wrapHanging('   → ', remedy, columns)),
    ]);
    return fitSection(
      'fix first',
      items,
      getChecksKey(cursor < 0 && page.kind !== 'talos' && page.kind !== 'kubernetes'),
      rows,
    );
  }
  const { name, diff = [], nestedDiff = [] } = nodes[Math.max(0, cursor)] ?? {};
  const draw = ({ sign, depth, text }: DiffLine) =>
    wrapHanging(` ${sign} ${'  '.repeat(depth)}`, text, columns, tonesBySign[sign]);
  const nested = nestedDiff.map(draw);
  // Parent keys must not take the rows that changes need.
  const items = nested.flat().length < rows ? nested : diff.map(draw);
  return fitSection(`changes on ${name}`, items, keyLabel('details', 'd'), rows);
}

function describeHidden(nodes: readonly PlanRow[]): string {
  const count = nodes.filter(({ down }) => down?.length).length;
  const unknown = nodes.filter(({ down }) => down === null).length;
  const parts: string[] = [];
  if (count > 0) parts.push(`${count} with an outage`);
  if (unknown > 0) parts.push(`outages unknown${unknown < nodes.length ? ` for ${unknown}` : ''}`);
  return `   +${pluralize(nodes.length, 'node')}, ${parts.join(', ') || 'with nothing down'}`;
}

/** Counts the last of the grave risks only if even `rows` cannot hold them. */
function limitKept(fact: Fact, columns: number, rows: number): Fact {
  let keep = Math.min(fact.keep ?? 0, rows);
  while (keep > 0 && factLines([{ ...fact, keep }], columns, 1).length > rows) keep -= 1;
  return { ...fact, keep };
}

/** The answer has the versions if all nodes share them. */
function toScreenRows(nodes: readonly PlanRow[]): readonly PlanRow[] {
  const isNoteShared = nodes.every(({ note, skipReason }) => !skipReason && note === nodes[0]?.note);
  return isNoteShared ? nodes.map((node) => ({ ...node, note: '' })) : nodes;
}

/** A long table scrolls with the cursor, and leaves rows to name the outages that are out of sight. */
function fitTable(page: PlanPage, content: PlanContent, columns: number, rows: number, previousTop: number) {
  const { nodes } = page;
  const listOutages = (some: readonly PlanRow[]): Fact => ({
    label: 'down',
    mood: 'warning',
    isList: true,
    items: listOutageNames(some.flatMap(({ down }) => down ?? [])),
  });
  let maxLines = nodes.length < rows ? rows - nodes.length : 2;
  let table = buildPlanTable(page, columns - tableMargin, maxLines);
  while (table.rows.flat().length >= rows && maxLines > 2)
    table = buildPlanTable(page, columns - tableMargin, --maxLines);
  const isWhole = table.rows.flat().length < rows;
  const height = isWhole ? rows : rows - 2 - factLines([listOutages(nodes)], columns, Math.floor(rows / 2)).length;
  const first = content.rows.length;
  const { top, end } = getRowsAroundCursor(
    table.rows.map(({ length }) => length),
    content.cursor - first,
    previousTop,
    height,
  );
  const hidden = nodes.toSpliced(top, end - top);
  const lines: PlanLine[] = table.rows
    .slice(top, end)
    .flatMap((node, index) => node.map((line) => ({ line, row: first + top + index })));
  if (nodes.length > 0) lines.unshift({ line: [...toLine('   '), ...table.heading] });
  if (hidden.length > 0) lines.push({ line: toLine(describeHidden(hidden), 'dim') });
  return { lines, top, outages: listOutages(hidden) };
}

/** The warnings that no fact has given yet take the rows that would stay empty. */
function warningLines(page: PlanPage, facts: readonly Fact[], columns: number, rows: number): readonly Line[] {
  // Only a plan with nothing to do has no facts, and its head gives the reasons.
  if (page.facts.length === 0) return [];
  const shown = facts.flatMap(({ items }) => items);
  const items = page.warnings.flatMap((text) =>
    shown.includes(text) ? [] : [wrapHanging(' ▲ ', sanitizeLine(text), columns, 'warning')],
  );
  const checksKey = getChecksKey(page.kind !== 'talos' && page.kind !== 'kubernetes');
  return (items[0]?.length ?? rows) < rows ? fitSection('warnings', items, checksKey, rows) : [];
}

/** Lays out all that stands below the answer. `top` is the first node in sight. */
export function layoutPlanPage(page: PlanPage, content: PlanContent, columns: number, rows: number, previousTop = 0) {
  const options = content.rows.map((line, row): PlanLine => ({ line, row }));
  const choices = withSectionTitle('what now', keyChoiceLines(content.choices, columns));
  const room = rows - content.head.length - options.length - choices.length;
  const minTable = Math.min(minTableHeight, 2 * page.nodes.length + 1);
  const all = [...content.facts, ...page.facts].filter(({ items }) => items.length > 0);
  const maxRiskRows = page.blockers.length > 0 ? 2 : room - minTable - all.length;
  const facts = all.map((fact) => limitKept(fact, columns, maxRiskRows));
  const measureFacts = (max: number): number => 1 + factLines(facts, columns, max).length;
  const nodeIndex = content.cursor - options.length;
  const subject = subjectLines(page, nodeIndex, columns, room - minTable - measureFacts(1));
  const tableRoom = room - subject.length - measureFacts(Math.floor(room / 3));
  const table = fitTable(
    { ...page, nodes: toScreenRows(page.nodes) },
    content,
    columns,
    Math.max(minTable, tableRoom),
    previousTop,
  );
  const factRoom = room - subject.length - table.lines.length;
  const before = withSectionTitle('before you start', factLines([table.outages, ...facts], columns, factRoom - 1));
  const sections = [subject, before, choices].filter(({ length }) => length > 0);
  let spare = factRoom - before.length;
  // An option needs its explanation. A node's details repeat its row and the risks, so they are one key away.
  const details = withSectionTitle(content.title, content.details);
  if (details.length <= spare && nodeIndex < 0) {
    sections.push(details);
    spare -= details.length;
  }
  const warnings = warningLines(page, all, columns, spare);
  if (warnings.length > 0) sections.splice(sections.indexOf(before) + 1 || -1, 0, warnings);
  spare -= warnings.length;
  const gap = spare >= sections.length ? [blankLine] : [];
  const below = sections.flatMap((section) => [...gap, ...section]);
  const lines: readonly PlanLine[] = [
    ...content.head.map((line) => ({ line })),
    ...options,
    ...table.lines,
    ...below.map((line) => ({ line })),
  ];
  const from = Math.max(0, lines.findIndex(({ row }) => row === content.cursor) + 1 - rows);
  return { lines: lines.slice(from, from + rows), top: table.top };
}
