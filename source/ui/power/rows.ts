import type { PowerCheck, PowerNodePlan, PowerPlan } from '../../domain/power/types.ts';
import { memoize } from '../../state/selectors.ts';
import { displayWidth, fitToWidth, maxWidth } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { fitNodeNames, roleText } from '../format/cells.ts';
import { getPageViewState } from '../pages/commands.ts';
import { listNodeFindings, summarizeNodeFindings } from '../pages/plan-lines.ts';
import { formatCheckRows, formatFoldedRow, isCheckFolded, listUnfoldedChecks } from '../text/check-lines.ts';
import { type Line, span, statusGlyphs } from '../text/lines.ts';
import { listPowerOptions, type PowerOption } from './options.ts';
import type { PowerPageData } from './plan.ts';
import { explainPowerTask } from './tasks.ts';

export type PowerRow = { readonly key: string; readonly line: Line } & (
  | { readonly kind: 'story' }
  | { readonly kind: 'option'; readonly option: PowerOption }
  | { readonly kind: 'node'; readonly node: PowerNodePlan }
  | { readonly kind: 'check'; readonly check: PowerCheck }
  | { readonly kind: 'folded'; readonly checks: readonly PowerCheck[] }
  | { readonly kind: 'afterwards'; readonly sentence: string }
);

const columnSeparator = '  ';
const maxNameWidth = 20;
/** On screens narrower than this, a node's role is hidden to leave space for what happens to the node. */
const minWidthForRole = 80;
/** With more nodes than this, the checks are listed first so that the nodes do not push them off the screen. */
const maxNodesBeforeChecks = 5;

function taskSummaryRow({ request, capabilities }: PowerPageData): PowerRow {
  const { short, isIrreversible } = explainPowerTask(request.task, capabilities);
  return { key: 'story', kind: 'story', line: [span(short, isIrreversible ? 'warning' : 'plain')] };
}

function optionRows({ request, capabilities }: PowerPageData): readonly PowerRow[] {
  const options = listPowerOptions(request.task, capabilities);
  const width = maxWidth(options.map(({ label }) => label));
  return options.map((option) => ({
    key: `option ${option.key}`,
    kind: 'option',
    option,
    line: [span(`${fitToWidth(option.label, width)}${columnSeparator}${option.value}`)],
  }));
}

function findingCountLine(plan: PowerPlan, address: string): Line {
  const { text, tone } = summarizeNodeFindings(listNodeFindings(plan, address));
  return text === '' ? [] : [span(`${text}${columnSeparator}`, tone)];
}

/** Descriptions of configuration changes do not end in a full stop, so they are separated by semicolons. */
const joinChanges = (does: readonly string[]): string =>
  does.map((one, at) => (at === does.length - 1 || one.endsWith('.') ? one : `${one};`)).join(' ');

function describeNodeChanges(plan: PowerPlan, { address, does }: PowerNodePlan): string {
  if (does.length > 0) return joinChanges(does);
  const isBlocked = listNodeFindings(plan, address).some(({ status }) => status === 'blocked');
  return isBlocked ? '' : `${statusGlyphs.reading} reading`;
}

const rollbackVersionsText = ({ version, rollbackVersion }: PowerNodePlan): string =>
  `${version ?? 'unknown'} → ${rollbackVersion ?? 'unknown version'}`;

function nodeRows({ plan, request }: PowerPageData, columns: number): readonly PowerRow[] {
  // Only an apply lists changes per node. Other tasks do much the same to every node, as the first row describes.
  const isApply = request.task.kind === 'apply';
  const { nodes } = plan;
  const names = fitNodeNames(nodes, maxNameWidth);
  const width = maxWidth(names);
  const roleWidth = columns < minWidthForRole ? 0 : maxWidth(nodes.map(({ role }) => roleText(role)));
  const digits = String(nodes.length).length;
  return nodes.map((node, index) => {
    const role = roleWidth === 0 ? '' : `${fitToWidth(roleText(node.role), roleWidth)}${columnSeparator}`;
    const order = fitToWidth(String(index + 1), digits, 'right');
    return {
      key: `node ${node.address}`,
      kind: 'node',
      node,
      line: [
        span(`${order}${columnSeparator}${fitToWidth(names[index] ?? '', width)}${columnSeparator}${role}`),
        ...(request.task.kind === 'rollback' ? [span(`${rollbackVersionsText(node)}${columnSeparator}`)] : []),
        // With a single node, the checks below give the same information.
        ...(nodes.length === 1 ? [] : findingCountLine(plan, node.address)),
        span(isApply ? describeNodeChanges(plan, node) : (node.place ?? ''), 'dim'),
      ],
    };
  });
}

/** The row has space for only one finding, so the title shows how many there are. */
const formatCheckTitle = ({ title, findings: { length } }: PowerCheck): string =>
  length > 1 ? `${title} (${length})` : title;

function checkRows({ plan: { checks } }: PowerPageData, columns: number): readonly PowerRow[] {
  const own = listUnfoldedChecks(checks);
  const folded = checks.filter(isCheckFolded);
  const titled = own.map((check) => ({ ...check, title: formatCheckTitle(check) }));
  const lines = formatCheckRows(titled, columns);
  const passed: PowerRow = { key: 'passed', kind: 'folded', checks: folded, line: formatFoldedRow(folded) };
  return [
    ...own.map((check, at): PowerRow => ({ key: `check ${check.id}`, kind: 'check', check, line: lines[at] ?? [] })),
    ...(folded.length === 0 ? [] : [passed]),
  ];
}

function followUpRows({ plan: { afterwards } }: PowerPageData): readonly PowerRow[] {
  return afterwards.map(({ words: sentence }, index) => ({
    key: `afterwards ${index}`,
    kind: 'afterwards',
    sentence,
    line: [span(sentence)],
  }));
}

const groupLabelsByKind: Readonly<Record<PowerRow['kind'], string>> = {
  story: 'does',
  option: 'options',
  node: 'nodes',
  check: 'checks',
  folded: 'checks',
  afterwards: 'after',
};
const groupLabelWidth = Math.max(...Object.values(groupLabelsByKind).map(displayWidth));

/** Puts each group's label at the start of its first row. */
function withGroupLabels(rows: readonly PowerRow[]): readonly PowerRow[] {
  return rows.map((row, index) => {
    const before = rows[index - 1];
    const groupLabel =
      before && groupLabelsByKind[before.kind] === groupLabelsByKind[row.kind] ? '' : groupLabelsByKind[row.kind];
    return { ...row, line: [span(`${fitToWidth(groupLabel, groupLabelWidth)}${columnSeparator}`, 'dim'), ...row.line] };
  });
}

function buildRows(data: PowerPageData, columns: number): readonly PowerRow[] {
  // The options stay visible because a different option may result in something to apply.
  if (data.plan.verdict === 'nothing to do') return withGroupLabels(optionRows(data));
  const nodes = nodeRows(data, columns);
  const checks = checkRows(data, columns);
  return withGroupLabels([
    taskSummaryRow(data),
    ...optionRows(data),
    ...(data.request.addresses.length > maxNodesBeforeChecks ? [...checks, ...nodes] : [...nodes, ...checks]),
    ...followUpRows(data),
  ]);
}

/** The rows are cached because every key shown in the footer needs them, and a plan may have 500 nodes. */
const getRowCache = memoize((_: PowerPageData) => new Map<number, readonly PowerRow[]>());

export function getPowerRows(data: PowerPageData, columns: number): readonly PowerRow[] {
  const cache = getRowCache(data);
  const rows = cache.get(columns) ?? buildRows(data, columns);
  cache.set(columns, rows);
  return rows;
}

/** Falls back to the first row if the selected one no longer exists. */
export function getSelectedPowerRow(screen: Screen, rows: readonly PowerRow[]): PowerRow | undefined {
  const { cursor } = getPageViewState(screen, 'power');
  return rows.find(({ key }) => key === cursor) ?? rows[0];
}
