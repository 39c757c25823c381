import { getLastValue } from '../../domain/base/loaded.ts';
import { getHostname, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectVerdictLookup } from '../../state/problems.ts';
import { memoizeStable, selectEtcd, selectNodes, selectStaleNodeAges } from '../../state/selectors.ts';
import { maxWidth } from '../../text/width.ts';
import {
  fitNodeNames,
  getNodeCells,
  hasAmbiguousNames,
  type NodeCells,
  type NodeCellsContext,
  selectDriftTexts,
} from './cells.ts';
import { layoutNodeColumns, type NodeColumn, preferredNameWidth } from './columns.ts';
import { type FilterAndSort, getSortArrow, type NodeSort, selectVisibleNodes } from './node-rows.ts';

/** The content of the whole table, independent of scrolling. `shown` and `cells` have one entry per row. */
interface TableContent {
  readonly shown: readonly NodeRecord[];
  readonly cells: readonly NodeCells[];
  readonly placed: readonly NodeColumn[];
}

interface TableCacheEntry extends NodeCellsContext {
  readonly content: TableContent;
  readonly columns: number;
  readonly sort: NodeSort;
  /** The row texts before the names are truncated. */
  readonly whole: readonly NodeCells[];
}

const hasSameItems = <T>(a: readonly T[], b: readonly T[]): boolean =>
  a.length === b.length && a.every((item, index) => item === b[index]);

/**
 * Key presses request the same content again, and most updates change at most one row. Reusing equal objects avoids
 * re-rendering the other rows.
 */
let cachedTable: TableCacheEntry | null = null;

/** All nodes are measured, so that filtering does not move any column. */
const measureNodeNames = memoizeStable((nodes: ClusterState['nodes']) => {
  const all = selectNodes(nodes);
  const names = all.map((node) => getHostname(node) ?? node.remembered?.hostname ?? node.address);
  return {
    nodes: all.length,
    name: maxWidth(names),
    address: maxWidth(nodes.ids),
    pool: maxWidth(all.map(({ pool = '' }) => pool)),
    areAlike: hasAmbiguousNames(names, preferredNameWidth),
  };
});

const stabilizeColumns = memoizeStable((placed: readonly NodeColumn[]) => placed);

function layoutTableColumns(
  { nodes }: ClusterState,
  columns: number,
  sort: NodeSort,
  hasConfigs: boolean,
): readonly NodeColumn[] {
  const { areAlike, ...names } = measureNodeNames(nodes);
  const sorted = sort.column === 'listed' || sort.column === 'name' || sort.column === 'health' ? [] : [sort.column];
  const urgent = [...(areAlike ? (['address'] as const) : []), ...sorted];
  // The DRIFT column's space is reserved even without a configuration folder, as that is not known at start-up.
  const placed = layoutNodeColumns({ ...names, columns, urgent }).filter(({ name }) => name !== 'config' || hasConfigs);
  return stabilizeColumns(
    placed.map((column) => {
      if (column.name !== sort.column) return column;
      const blank = column.title.length + 2 > column.width ? '' : ' ';
      return { ...column, title: `${column.title}${blank}${getSortArrow(sort)}` };
    }),
  );
}

/** Truncates the names to the width of their column while keeping them distinct. */
function withFittingNames(cells: readonly NodeCells[], placed: readonly NodeColumn[]): readonly NodeCells[] {
  const width = placed.find(({ name }) => name === 'name')?.width ?? 0;
  const names = fitNodeNames(
    cells,
    width,
    placed.some(({ name }) => name === 'address'),
  );
  return cells.map((row, index) => {
    const name = names[index] ?? row.name;
    return name === row.name ? row : { ...row, name };
  });
}

export function buildTableContent(
  state: ClusterState,
  choice: FilterAndSort,
  columns: number,
  drift: DriftState,
): TableContent {
  const { sort } = choice;
  const shown = selectVisibleNodes(state, choice);
  const etcd = selectEtcd(state);
  const members = getLastValue(state.etcdMembers);
  const late = selectStaleNodeAges(state);
  const { clock } = state;
  const getVerdict = selectVerdictLookup(state);
  const configs = selectDriftTexts(drift);
  const isSameLayout =
    cachedTable?.content.shown === shown && cachedTable.columns === columns && cachedTable.sort === sort;
  const isSame =
    isSameLayout && cachedTable?.etcd === etcd && cachedTable.members === members && cachedTable.configs === configs;
  if (
    cachedTable &&
    isSame &&
    cachedTable.clock === clock &&
    cachedTable.late === late &&
    cachedTable.getVerdict === getVerdict
  )
    return cachedTable.content;

  const context = { etcd, members, clock, late, configs, getVerdict };
  const fullCells = shown.map((node) => getNodeCells(node, context));
  if (
    cachedTable &&
    isSameLayout &&
    Boolean(cachedTable.configs?.texts) === Boolean(configs?.texts) &&
    hasSameItems(fullCells, cachedTable.whole)
  ) {
    cachedTable = { ...cachedTable, ...context };
    return cachedTable.content;
  }
  const placed = layoutTableColumns(state, columns, sort, Boolean(configs?.texts));
  const content = { shown, cells: withFittingNames(fullCells, placed), placed };
  cachedTable = { ...context, content, columns, sort, whole: fullCells };
  return content;
}
