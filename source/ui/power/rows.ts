import type { PowerCheck, PowerNodePlan, ResetTask } from '../../domain/power/types.ts';
import { memoize } from '../../state/selectors.ts';
import { fitToWidth, maxWidth } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { formatCheckRows, formatFoldedRow, isCheckFolded, listUnfoldedChecks } from '../text/check-lines.ts';
import { type Line, span } from '../text/lines.ts';
import { listPowerOptions, type PowerOption } from './options.ts';
import type { PowerPageData } from './plan.ts';
import { summarizeReset } from './tasks.ts';

export type PowerRow = { readonly key: string; readonly line: Line } & (
  | { readonly kind: 'story'; readonly task: ResetTask }
  | { readonly kind: 'option'; readonly option: PowerOption }
  | { readonly kind: 'node'; readonly node: PowerNodePlan }
  | { readonly kind: 'check'; readonly check: PowerCheck }
  | { readonly kind: 'folded'; readonly checks: readonly PowerCheck[] }
  | { readonly kind: 'afterwards'; readonly sentence: string }
);

const columnSeparator = '  ';

/** The answer says what every other task does. */
function resetSummaryRows({ request: { task } }: PowerPageData): readonly PowerRow[] {
  return task.kind === 'reset'
    ? [{ key: 'story', kind: 'story', task, line: [span(summarizeReset(task), 'warning')] }]
    : [];
}

function optionRows({ request, capabilities }: PowerPageData): readonly PowerRow[] {
  const options = listPowerOptions(request.task, capabilities);
  const width = maxWidth(options.map(({ label }) => label));
  return options.map((option) => ({
    key: `option ${option.key}`,
    kind: 'option',
    option,
    line: [span(fitToWidth(option.label, width) + columnSeparator, 'dim'), span(option.value)],
  }));
}

const nodeRows = ({ plan }: PowerPageData): readonly PowerRow[] =>
  plan.nodes.map((node) => ({ key: `node ${node.address}`, kind: 'node', node, line: [span(node.name)] }));

/** The row has space for only one finding, so the title shows how many there are. */
const formatCheckTitle = ({ title, findings: { length } }: PowerCheck): string =>
  length > 1 ? `${title} (${length})` : title;

function checkRows({ plan: { checks } }: PowerPageData, columns: number, selected?: string): readonly PowerRow[] {
  const own = listUnfoldedChecks(checks);
  const folded = checks.filter(isCheckFolded);
  const titled = own.map((check) => ({
    ...check,
    title: formatCheckTitle(check),
    ...(check.id === selected && { summary: '' }),
  }));
  const lines = formatCheckRows(titled, columns);
  const passed: PowerRow = { key: 'passed', kind: 'folded', checks: folded, line: formatFoldedRow(folded) };
  return [
    ...own.map((check, at): PowerRow => ({ key: `check ${check.id}`, kind: 'check', check, line: lines[at] ?? [] })),
    ...(folded.length === 0 ? [] : [passed]),
  ];
}

/** The details show the selected check in full, so its row has only its title. */
export function getSelectedRowLine(data: PowerPageData, row: PowerRow, columns: number): Line {
  if (row.kind !== 'check') return row.line;
  return checkRows(data, columns, row.check.id).find(({ key }) => key === row.key)?.line ?? row.line;
}

function followUpRows({ plan: { afterwards } }: PowerPageData): readonly PowerRow[] {
  return afterwards.map(({ words: sentence }, index) => ({
    key: `afterwards ${index}`,
    kind: 'afterwards',
    sentence,
    line: [span('then  ', 'dim'), span(sentence)],
  }));
}

function buildRows(data: PowerPageData, columns: number): readonly PowerRow[] {
  // The options stay visible because a different option may result in something to apply.
  if (data.plan.verdict === 'nothing to do') return optionRows(data);
  return [
    ...resetSummaryRows(data),
    ...optionRows(data),
    ...nodeRows(data),
    ...checkRows(data, columns),
    ...followUpRows(data),
  ];
}

/** The other rows open over the plan once the cursor reaches them. */
export const isOnPlan = ({ kind }: PowerRow): boolean => kind === 'story' || kind === 'option' || kind === 'node';

/** The rows are cached because every key shown in the footer needs them, and a plan may have 500 nodes. */
const getRowCache = memoize((_: PowerPageData) => new Map<number, readonly PowerRow[]>());

export function getPowerRows(data: PowerPageData, columns: number): readonly PowerRow[] {
  return getRowCache(data).getOrInsertComputed(columns, () => buildRows(data, columns));
}

/** Without a selection, the cursor is on what a reset wipes, or else on the first node. */
export function getSelectedPowerRow(screen: Screen, rows: readonly PowerRow[]): PowerRow | undefined {
  const { cursor } = getPageViewState(screen, 'power');
  return (
    rows.find(({ key }) => key === cursor) ?? rows.find(({ kind }) => kind === 'story' || kind === 'node') ?? rows[0]
  );
}
