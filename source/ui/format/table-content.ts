import type { DriftState } from '../../domain/drift/drift-state.ts';
import { lastValue } from '../../domain/loaded.ts';
import type { NodeRecord } from '../../domain/node.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectEtcd, selectLate, selectVerdict } from '../../state/selectors.ts';
import { displayWidth } from '../../text/width.ts';
import { contactText } from '../../views/words.ts';
import { type RowChoice, type Sort, shownNodes, sortText } from '../rows.ts';
import { configTexts, fitNames, lookAlike, type NodeCells, nodeCells, type Surroundings } from './cells.ts';
import { contentWidths, type PlacedNodeColumn, placeNodeColumns, wishedName } from './columns.ts';

/**
 * The line below a node's row: why it is not responding, or reasons that do not fit into its health cell; null if there
 * is nothing to add.
 *
 * @param health - the text of the health cell; `width` is the cell's width
 */
export function lineBelow(node: NodeRecord, health: string, width: number): string | null {
  const contact = contactText(node);
  if (contact !== null) return contact;
  const { reasons } = selectVerdict(node);
  const [reason, ...others] = reasons;
  const isWhole = reason !== undefined && others.length === 0 && health.endsWith(reason);
  const isToldAbove = reason === undefined || (isWhole && displayWidth(health) <= width);
  return isToldAbove ? null : reasons.join(' · ');
}

export const markWidth = 3;

/** The content of the whole table, independent of scrolling. Lists are by row. */
interface TableContent {
  readonly shown: readonly NodeRecord[];
  readonly cells: readonly NodeCells[];
  readonly placed: readonly PlacedNodeColumn[];
  /** The optional line below each row. */
  readonly below: readonly (string | null)[];
  /** Number of lines per row, including the one below. */
  readonly heights: readonly number[];
  /** Total lines of all rows. */
  readonly lines: number;
  /** The summary of the configurations if their column does not fit; null if there is nothing to say. */
  readonly configs: string | null;
}

interface Remembered extends Surroundings {
  readonly content: TableContent;
  readonly columns: number;
  readonly sort: Sort;
  readonly widths: string;
  readonly needsAddress: boolean;
  /** The row texts with full names. */
  readonly whole: readonly NodeCells[];
}

const sameItems = <T>(a: readonly T[], b: readonly T[]): boolean =>
  a.length === b.length && a.every((item, index) => item === b[index]);

/**
 * The last result. Key presses ask for the same again, and most updates change one row or none. Reusing equal objects
 * avoids re-rendering the other rows.
 */
let last: Remembered | null = null;

function placedOf(
  widths: string,
  columns: number,
  sort: Sort,
  needsAddress: boolean,
): readonly PlacedNodeColumn[] {
  const isLast = last?.widths === widths && last.needsAddress === needsAddress;
  if (last && isLast && last.columns === columns && last.sort === sort) return last.content.placed;
  return placeNodeColumns(JSON.parse(widths), columns - markWidth - 1, sort, needsAddress);
}

/** Cuts the names to the width of their column in a way that keeps them distinct. */
function withFittingNames(
  cells: readonly NodeCells[],
  placed: readonly PlacedNodeColumn[],
): readonly NodeCells[] {
  const width = placed.find(({ name }) => name === 'name')?.width ?? 0;
  const names = fitNames(
    cells,
    width,
    placed.some(({ name }) => name === 'address'),
  );
  return cells.map((row, index) => {
    const name = names[index] ?? row.name;
    return name === row.name ? row : { ...row, name };
  });
}

/**
 * @param columns - the table width in terminal columns
 * @param drift - how the configurations compare with the configuration folder
 */
export function tableContent(
  state: ClusterState,
  choice: RowChoice,
  columns: number,
  drift: DriftState,
): TableContent {
  const { sort } = choice;
  const shown = shownNodes(state.nodes, choice);
  const etcd = selectEtcd(state);
  const members = lastValue(state.etcdMembers);
  const late = selectLate(state);
  const { clock } = state;
  const configs = configTexts(drift);
  const isLast = last?.content.shown === shown && last.columns === columns && last.sort === sort;
  const isSame = isLast && last?.etcd === etcd && last.members === members && last.configs === configs;
  if (last && isSame && last.clock === clock && last.late === late) return last.content;

  const surroundings = { etcd, members, clock, late, configs };
  const whole = shown.map((node) => nodeCells(node, surroundings));
  if (last && isLast && last.configs?.summary === configs?.summary && sameItems(whole, last.whole)) {
    last = { ...last, ...surroundings };
    return last.content;
  }
  const widths = JSON.stringify(contentWidths(whole, sort));
  const names = whole.map(({ name }) => name);
  const needsAddress = lookAlike(names, wishedName);
  const placed = placedOf(widths, columns, sort, needsAddress);
  const cells = withFittingNames(whole, placed);
  const width = placed.find(({ name }) => name === 'health')?.width ?? 0;
  const below = shown.map((node, index) => lineBelow(node, cells[index]?.health ?? '', width));
  const heights = below.map((line) => (line === null ? 1 : 2));
  const lines = heights.reduce((sum, height) => sum + height, 0);
  const isPlaced = placed.some(({ name }) => name === 'config');
  const summary = isPlaced ? null : (configs?.summary ?? null);
  const content = { shown, cells, placed, below, heights, lines, configs: summary };
  last = { ...surroundings, content, columns, sort, widths, needsAddress, whole };
  return content;
}

/** An empty table has one line that says so. */
function rowLines({ lines }: TableContent): number {
  return Math.max(1, lines);
}

/** Whether the rule below the table has a text, e.g. that not all nodes are shown. */
function hasTitle(content: TableContent, sort: Sort, all: number): boolean {
  return content.shown.length < all || sortText(sort) !== null || content.configs !== null;
}

/**
 * Lines of the whole table above the panes: heading, rows with their extra lines, and the closing rule if it has a
 * text. The panes' titles have their own rule.
 *
 * @param all - the number of nodes, including those hidden by the filter
 */
export function tableLines(content: TableContent, sort: Sort, all: number): number {
  return 1 + rowLines(content) + (hasTitle(content, sort, all) ? 1 : 0);
}

/** Whether a table with this many lines above the panes ends with a rule. */
export function endsWithRule(content: TableContent, sort: Sort, all: number, lines: number): boolean {
  return hasTitle(content, sort, all) || 1 + rowLines(content) > lines;
}
