import { parseBootTime } from '../../domain/age.ts';
import { getHealthSeverity } from '../../domain/health.ts';
import type { NodeInventory } from '../../domain/inventory.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { getBootMarker, getHostname, getNodeRole, type NodeRecord } from '../../domain/node.ts';
import { compareNames, sortByKey } from '../../domain/order.ts';
import { getMemoryPercent } from '../../domain/steady.ts';
import { compareVersions } from '../../domain/versions.ts';
import { memoize, selectNodes, selectNodeVerdict } from '../../state/selectors.ts';
import { healthText, roleText } from './cells.ts';

/** The table sorts by one of these columns. `listed` is the order of the inventory. */
export type SortColumn = 'listed' | 'health' | 'name' | 'talos' | 'cpu' | 'memory' | 'uptime';

export interface Sort {
  readonly column: SortColumn;
  /** This is true for the opposite of the column's default direction. */
  readonly reversed: boolean;
}

export const listedOrder: Sort = { column: 'listed', reversed: false };

interface Rule {
  /** This is the label, e.g. "by health". */
  readonly words: string;
  /** This is true if the largest (or most severe) value comes first by default. */
  readonly largestFirst: boolean;
  readonly order: (nodes: readonly NodeRecord[], descending: boolean) => readonly NodeRecord[];
}

function rule<K>(
  words: string,
  first: 'largest' | 'smallest',
  keyOf: (node: NodeRecord) => K | null,
  compare: (a: K, b: K) => number,
): Rule {
  return {
    words,
    largestFirst: first === 'largest',
    order: (nodes, descending) => sortByKey(nodes, keyOf, compare, descending),
  };
}

const byNumber = (a: number, b: number): number => a - b;

function sinceBoot(node: NodeRecord): number | null {
  const booted = parseBootTime(getBootMarker(node));
  return booted === null ? null : -booted;
}

/** The sort key cycles through these in order. Loads are compared as displayed, so that rows do not keep moving. */
const rules: Readonly<Record<SortColumn, Rule>> = {
  listed: {
    words: 'as listed',
    largestFirst: false,
    order: (nodes, descending) => (descending ? nodes.toReversed() : nodes),
  },
  health: rule('by health', 'largest', (node) => getHealthSeverity(selectNodeVerdict(node).health), byNumber),
  name: rule('by name', 'smallest', (node) => getHostname(node) ?? node.address, compareNames),
  talos: rule(
    'by Talos version',
    'smallest',
    (node) => getLastValue(node.facts.version)?.talosVersion ?? null,
    compareVersions,
  ),
  cpu: rule('by CPU', 'largest', (node) => node.shown.cpuPercent, byNumber),
  memory: rule(
    'by memory',
    'largest',
    ({ shown }) => (shown.memory === null ? null : getMemoryPercent(shown.memory)),
    byNumber,
  ),
  // Recently booted nodes come first, because users look for those.
  uptime: rule('by uptime', 'smallest', sinceBoot, byNumber),
};

const columns = Object.keys(rules) as readonly SortColumn[];

export function isSort(value: unknown): value is Sort {
  const { column, reversed } = (value ?? {}) as Partial<Record<keyof Sort, unknown>>;
  return columns.some((name) => name === column) && typeof reversed === 'boolean';
}

export function nextSort({ column }: Sort): Sort {
  const next = columns[(columns.indexOf(column) + 1) % columns.length] ?? 'listed';
  return { column: next, reversed: false };
}

export function reversedSort({ column, reversed }: Sort): Sort {
  return { column, reversed: !reversed };
}

/** Returns e.g. "by health, reversed", or null for the order of the inventory. */
export function sortText({ column, reversed }: Sort): string | null {
  if (column === 'listed' && !reversed) return null;
  return `${rules[column].words}${reversed ? ', reversed' : ''}`;
}

/** The arrow follows the heading of the sort column: ▼ for largest first, ▲ for smallest first. */
export function sortMark({ column, reversed }: Sort): string {
  return rules[column].largestFirst !== reversed ? '▼' : '▲';
}

export function sortNodes(nodes: readonly NodeRecord[], { column, reversed }: Sort): readonly NodeRecord[] {
  const { order, largestFirst } = rules[column];
  return order(nodes, largestFirst !== reversed);
}

export interface RowChoice {
  readonly filter: string;
  readonly sort: Sort;
}

const searchText = memoize((node: NodeRecord): string => {
  const { health, reasons } = selectNodeVerdict(node);
  const name = getHostname(node) ?? '';
  const words = [name, node.address, roleText(getNodeRole(node)), health, healthText(node), ...reasons];
  return words.join(' ').toLowerCase();
});

function filtered(nodes: readonly NodeRecord[], filter: string): readonly NodeRecord[] {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return nodes;
  return nodes.filter((node) => {
    const text = searchText(node);
    return words.every((word) => text.includes(word));
  });
}

/** The last result is cached because every key press reads it again, usually unchanged. */
const lastShown = new WeakMap<NodeInventory, RowChoice & { readonly shown: readonly NodeRecord[] }>();

/** Returns the table's nodes in order. A node's text must contain every word of the filter. */
export function shownNodes(nodes: NodeInventory, { filter, sort }: RowChoice): readonly NodeRecord[] {
  const last = lastShown.get(nodes);
  if (last?.filter === filter && last.sort === sort) return last.shown;
  const shown = sortNodes(filtered(selectNodes(nodes), filter), sort);
  lastShown.set(nodes, { filter, sort, shown });
  return shown;
}

/** A filtered table grows by this many rows at once, so that the panes seldom move when a node starts to match. */
const rowStep = 5;

/** While the user types a filter, the table keeps space for all nodes. */
export function wantedRows(nodes: NodeInventory, choice: RowChoice, isTyping: boolean): number {
  if (choice.filter === '' || isTyping) return nodes.ids.length;
  const steps = Math.max(1, Math.ceil(shownNodes(nodes, choice).length / rowStep));
  return Math.min(nodes.ids.length, steps * rowStep);
}

/** Returns the same array for the same list of nodes. */
export const selectNodeAddresses = memoize((shown: readonly NodeRecord[]): readonly string[] =>
  shown.map(({ address }) => address),
);
