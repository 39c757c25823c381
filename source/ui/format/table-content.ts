import type { DriftState } from '../../domain/drift/drift-state.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { getHostname, type NodeRecord } from '../../domain/node.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { memoizeStable, selectEtcd, selectNodes, selectStaleNodeAges } from '../../state/selectors.ts';
import { displayWidth } from '../../text/width.ts';
import { configTexts, fitNames, hasAmbiguousNames, type NodeCells, nodeCells, type Surroundings } from './cells.ts';
import { type NodeColumn, placeNodeColumns, wishedName } from './columns.ts';
import { type RowChoice, type Sort, shownNodes, sortMark } from './rows.ts';

/** The content of the whole table, independent of scrolling. `shown` and `cells` have one entry per row. */
interface TableContent {
  readonly shown: readonly NodeRecord[];
  readonly cells: readonly NodeCells[];
  readonly placed: readonly NodeColumn[];
  /** The drift summary, shown if the DRIFT column does not fit. It is null if there is nothing to report. */
  readonly configs: string | null;
}

interface Remembered extends Surroundings {
  readonly content: TableContent;
  readonly columns: number;
  readonly sort: Sort;
  /** The row texts before the names are truncated. */
  readonly whole: readonly NodeCells[];
}

const sameItems = <T>(a: readonly T[], b: readonly T[]): boolean =>
  a.length === b.length && a.every((item, index) => item === b[index]);

/**
 * Key presses request the same content again, and most updates change at most one row. Reusing equal objects avoids
 * re-rendering the other rows.
 */
let last: Remembered | null = null;

/** All nodes are measured, so that filtering does not move any column. */
const measureNodeNames = memoizeStable((nodes: ClusterState['nodes']) => {
  const all = selectNodes(nodes);
  const names = all.map((node) => getHostname(node) ?? node.remembered?.hostname ?? node.address);
  const maxWidth = (texts: readonly string[]): number => Math.max(0, ...texts.map(displayWidth));
  return {
    nodes: all.length,
    name: maxWidth(names),
    address: maxWidth(nodes.ids),
    areAlike: hasAmbiguousNames(names, wishedName),
  };
});

const steady = memoizeStable((placed: readonly NodeColumn[]) => placed);

function layoutTableColumns(
  { nodes }: ClusterState,
  columns: number,
  sort: Sort,
  hasConfigs: boolean,
): readonly NodeColumn[] {
  const { areAlike, ...names } = measureNodeNames(nodes);
  const sorted = sort.column === 'listed' || sort.column === 'name' || sort.column === 'health' ? [] : [sort.column];
  const urgent = [...(areAlike ? (['address'] as const) : []), ...sorted];
  // The DRIFT column's space is reserved even without a configuration folder, as that is not known at start-up.
  const placed = placeNodeColumns({ ...names, columns, urgent }).filter(({ name }) => name !== 'config' || hasConfigs);
  return steady(
    placed.map((column) => {
      if (column.name !== sort.column) return column;
      const blank = column.title.length + 2 > column.width ? '' : ' ';
      return { ...column, title: `${column.title}${blank}${sortMark(sort)}` };
    }),
  );
}

/** Truncates the names to the width of their column while keeping them distinct. */
function withFittingNames(cells: readonly NodeCells[], placed: readonly NodeColumn[]): readonly NodeCells[] {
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

export function tableContent(state: ClusterState, choice: RowChoice, columns: number, drift: DriftState): TableContent {
  const { sort } = choice;
  const shown = shownNodes(state.nodes, choice);
  const etcd = selectEtcd(state);
  const members = getLastValue(state.etcdMembers);
  const late = selectStaleNodeAges(state);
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
  const placed = layoutTableColumns(state, columns, sort, Boolean(configs?.texts));
  const isPlaced = placed.some(({ name }) => name === 'config');
  const summary = isPlaced ? null : (configs?.summary ?? null);
  const content = { shown, cells: withFittingNames(whole, placed), placed, configs: summary };
  last = { ...surroundings, content, columns, sort, whole };
  return content;
}
