import { parseBootTime } from '../../domain/base/age.ts';
import { compareNames, sortByKey } from '../../domain/base/order.ts';
import type { NodeInventory } from '../../domain/cluster/inventory/inventory.ts';
import {
  describeUnlabelled,
  hasMatchingLabels,
  listUnlabelled,
  parseNodeSelector,
} from '../../domain/cluster/inventory/selection.ts';
import { getBootMarker, getHostname, getNodeRole, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { getMemoryPercent } from '../../domain/cluster/nodes/smoothing.ts';
import { getHealthSeverity } from '../../domain/cluster/status/health.ts';
import type { LabelSelector } from '../../domain/kubernetes/label-selector.ts';
import type { NodeVerdict } from '../../domain/problems/problems.ts';
import { compareVersions } from '../../domain/talos/versions.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectVerdictLookup, type VerdictLookup } from '../../state/problems.ts';
import { memoize, selectNodes } from '../../state/selectors.ts';
import { parseRowFilter } from '../../text/row-filter.ts';
import { healthText, roleText } from './cells.ts';
import { nextInCycle } from './cycle.ts';

/** The table sorts by one of these columns. `listed` is the order of the inventory. */
export type SortColumn = 'listed' | 'health' | 'name' | 'talos' | 'cpu' | 'memory' | 'uptime';

export interface NodeSort {
  readonly column: SortColumn;
  /** True for the opposite of the column's default direction. */
  readonly reversed: boolean;
}

export const inventoryOrderSort: NodeSort = { column: 'listed', reversed: false };

interface SortRule {
  /** The label, e.g. "by health". */
  readonly text: string;
  /** True if the largest (or most severe) value comes first by default. */
  readonly largestFirst: boolean;
  readonly order: (
    nodes: readonly NodeRecord[],
    descending: boolean,
    getVerdict: VerdictLookup,
  ) => readonly NodeRecord[];
}

function createSortRule<K>(
  text: string,
  first: 'largest' | 'smallest',
  keyOf: (node: NodeRecord, getVerdict: VerdictLookup) => K | null,
  compare: (a: K, b: K) => number,
): SortRule {
  return {
    text,
    largestFirst: first === 'largest',
    order: (nodes, descending, getVerdict) => sortByKey(nodes, (node) => keyOf(node, getVerdict), compare, descending),
  };
}

const compareNumbers = (a: number, b: number): number => a - b;

function getUptimeSortKey(node: NodeRecord): number | null {
  const booted = parseBootTime(getBootMarker(node));
  return booted === null ? null : -booted;
}

/** Pressing the sort key cycles through these. CPU and memory are compared as displayed, so that rows move less often. */
const sortRulesByColumn: Readonly<Record<SortColumn, SortRule>> = {
  listed: {
    text: 'as listed',
    largestFirst: false,
    order: (nodes, descending) => (descending ? nodes.toReversed() : nodes),
  },
  health: createSortRule(
    'by health',
    'largest',
    (node, getVerdict) => getHealthSeverity(getVerdict(node.address).health),
    compareNumbers,
  ),
  name: createSortRule('by name', 'smallest', (node) => getHostname(node) ?? node.address, compareNames),
  talos: createSortRule('by Talos version', 'smallest', getTalosVersion, compareVersions),
  cpu: createSortRule('by CPU', 'largest', (node) => node.shown.cpuPercent, compareNumbers),
  memory: createSortRule(
    'by memory',
    'largest',
    ({ shown }) => (shown.memory === null ? null : getMemoryPercent(shown.memory)),
    compareNumbers,
  ),
  // Recently booted nodes come first, because users look for those.
  uptime: createSortRule('by uptime', 'smallest', getUptimeSortKey, compareNumbers),
};

const sortColumns = Object.keys(sortRulesByColumn) as readonly SortColumn[];

export function isNodeSort(value: unknown): value is NodeSort {
  const { column, reversed } = (value ?? {}) as Partial<Record<keyof NodeSort, unknown>>;
  return sortColumns.some((name) => name === column) && typeof reversed === 'boolean';
}

export function cycleSortColumn({ column }: NodeSort): NodeSort {
  return { column: nextInCycle(sortColumns, column), reversed: false };
}

export function reverseSort({ column, reversed }: NodeSort): NodeSort {
  return { column, reversed: !reversed };
}

/** Returns e.g. "by health, reversed", or null for the order of the inventory. */
export function describeSort({ column, reversed }: NodeSort): string | null {
  if (column === 'listed' && !reversed) return null;
  return `${sortRulesByColumn[column].text}${reversed ? ', reversed' : ''}`;
}

/** The arrow follows the heading of the sort column: ▼ for largest first, ▲ for smallest first. */
export function getSortArrow({ column, reversed }: NodeSort): string {
  return sortRulesByColumn[column].largestFirst !== reversed ? '▼' : '▲';
}

export function sortNodes(
  nodes: readonly NodeRecord[],
  { column, reversed }: NodeSort,
  getVerdict: VerdictLookup,
): readonly NodeRecord[] {
  const { order, largestFirst } = sortRulesByColumn[column];
  return order(nodes, largestFirst !== reversed, getVerdict);
}

export interface FilterAndSort {
  readonly filter: string;
  readonly sort: NodeSort;
}

const getSearchableTexts = memoize((node: NodeRecord) =>
  memoize((verdict: NodeVerdict): readonly [text: string, remarks: string] => {
    const { health, reasons } = verdict;
    const words = [getHostname(node) ?? '', node.address, roleText(getNodeRole(node)), node.pool ?? '', health];
    return [
      words.join(' ').toLowerCase(),
      [healthText(node, verdict), verdict.causeLabel ?? '', ...reasons].join(' ').toLowerCase(),
    ];
  }),
);

/** `pool=gpu` or `pool in (a,b)`. A lone `!word` excludes a word, as in every other filter. */
const labelConditionPattern = /\S+\s+(?:in|notin)\s*\([^)]*\)\S*|\S+=\S+/g;

function splitLabelFilter(filter: string): { readonly selector: LabelSelector | null; readonly words: string } {
  const conditions = filter.match(labelConditionPattern);
  const selector = conditions && parseNodeSelector(conditions.join(','));
  if (!selector || 'problem' in selector) return { selector: null, words: filter };
  return { selector, words: filter.replaceAll(labelConditionPattern, '') };
}

/** A filter by label hides the machines whose labels are unknown, so the note below the table names them. */
export function listFilterNotices({ nodes }: ClusterState, filter: string): readonly string[] {
  const unlabelled = splitLabelFilter(filter).selector ? listUnlabelled(selectNodes(nodes), []) : [];
  return unlabelled.length === 0 ? [] : [describeUnlabelled(unlabelled, ['the filter'])];
}

function filterNodes(nodes: readonly NodeRecord[], filter: string, getVerdict: VerdictLookup): readonly NodeRecord[] {
  const { selector, words } = splitLabelFilter(filter);
  const matches = parseRowFilter(words);
  const labelled = selector ? nodes.filter((node) => hasMatchingLabels(node, selector)) : nodes;
  return matches ? labelled.filter((node) => matches(...getSearchableTexts(node)(getVerdict(node.address)))) : labelled;
}

/** The last result is cached because every key press reads it again, usually unchanged. */
const visibleNodesCache = new WeakMap<
  NodeInventory,
  FilterAndSort & { readonly getVerdict: VerdictLookup; readonly shown: readonly NodeRecord[] }
>();

/** This many fit at 80×24. The order does not depend on the terminal, so that resizing moves no row. */
const maxNodesInSight = 11;

/** A node that is still being read keeps its place. */
function withFailingFirst(nodes: readonly NodeRecord[], getVerdict: VerdictLookup): readonly NodeRecord[] {
  const {
    unhealthy = [],
    degraded = [],
    healthy = [],
  } = Object.groupBy(nodes, ({ address }) => {
    const { health } = getVerdict(address);
    return health === 'unknown' ? 'healthy' : health;
  });
  return healthy.length === nodes.length ? nodes : [...unhealthy, ...degraded, ...healthy];
}

/** Returns the table's nodes in order. */
export function selectVisibleNodes(state: ClusterState, { filter, sort }: FilterAndSort): readonly NodeRecord[] {
  const { nodes } = state;
  const getVerdict = selectVerdictLookup(state);
  const last = visibleNodesCache.get(nodes);
  if (last?.filter === filter && last.sort === sort && last.getVerdict === getVerdict) return last.shown;
  const sorted = sortNodes(filterNodes(selectNodes(nodes), filter, getVerdict), sort, getVerdict);
  const isLong = sorted.length > maxNodesInSight && describeSort(sort) === null;
  const shown = isLong ? withFailingFirst(sorted, getVerdict) : sorted;
  visibleNodesCache.set(nodes, { filter, sort, getVerdict, shown });
  return shown;
}

/** A filtered table grows by this many rows at once, so that the panes seldom move when a node starts to match. */
const tableGrowthStep = 5;

/** While the user types a filter, the table keeps space for all nodes. */
export function countDesiredTableRows(state: ClusterState, choice: FilterAndSort, isTyping: boolean): number {
  if (choice.filter === '' || isTyping) return state.nodes.ids.length;
  const steps = Math.max(1, Math.ceil(selectVisibleNodes(state, choice).length / tableGrowthStep));
  return Math.min(state.nodes.ids.length, steps * tableGrowthStep);
}

/** Returns the same array for the same list of nodes. */
export const selectNodeAddresses = memoize((shown: readonly NodeRecord[]): readonly string[] =>
  shown.map(({ address }) => address),
);
