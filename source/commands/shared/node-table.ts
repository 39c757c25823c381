import { getLastValue } from '../../domain/base/loaded.ts';
import { getCpuPercentSinceBoot } from '../../domain/cluster/nodes/cpu.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectVerdictLookup } from '../../state/problems.ts';
import { selectEtcd, selectNodes, selectStaleNodeAges } from '../../state/selectors.ts';
import { fitToWidth } from '../../text/width.ts';
import { formatPercentCell, getNodeCells, healthGlyphs } from '../../ui/format/cells.ts';
import { columnSeparatorText, sizeColumnsToContent } from '../../ui/format/columns.ts';

/** The table shows the average since boot, because current usage needs two readings 30 s apart. */
const cpuColumnTitle = 'CPU SINCE BOOT';

/** @param previewRows - set while the doctor may still find a problem, so that no node is called healthy yet */
export function formatNodeTable(state: ClusterState, now: number, previewRows?: number): readonly string[] {
  const isProved = previewRows === undefined;
  const cellContext = {
    etcd: selectEtcd(state),
    members: getLastValue(state.etcdMembers),
    clock: now,
    late: selectStaleNodeAges(state),
    configs: null,
    getVerdict: selectVerdictLookup(state),
  };
  const rows = selectNodes(state.nodes)
    .slice(0, previewRows)
    .map((node) => {
      const cpu = getLastValue(node.facts.cpu);
      const { isOld: _, verdict, shortTexts: _short, ...cells } = getNodeCells(node, cellContext);
      const health = isProved || verdict.health !== 'healthy' ? cells.health : `${healthGlyphs.unknown} checking`;
      return { ...cells, health, cpu: formatPercentCell(cpu && getCpuPercentSinceBoot(cpu)) };
    });
  const placed = sizeColumnsToContent(rows).map((column) =>
    column.name === 'cpu' ? { ...column, title: cpuColumnTitle, width: cpuColumnTitle.length } : column,
  );
  const line = (cell: (column: (typeof placed)[number]) => string): string =>
    placed
      .map((column) => fitToWidth(cell(column), column.width, column.align))
      .join(columnSeparatorText)
      .trimEnd();
  return [line((column) => column.title), ...rows.map((row) => line((column) => row[column.name]))];
}
