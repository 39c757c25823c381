import type { ReactElement } from 'react';
import { memo } from 'react';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isUnresponsive, nodeName } from '../../domain/cluster/nodes/node.ts';
import { getNodeMeters } from '../../domain/meters/meters.ts';
import { selectMeters } from '../../state/meters/select-meters.ts';
import { selectVerdictLookup } from '../../state/problems.ts';
import { selectEtcd, selectStaleNodeAges } from '../../state/selectors.ts';
import { PaneLines } from '../components/lines.tsx';
import { useMouseArea } from '../components/mouse-areas.tsx';
import type { PaneSize } from '../components/pane.tsx';
import { FramedPane } from '../components/pane.tsx';
import { useCluster, useSelectedNode } from '../core/stores.tsx';
import { getNodeCells } from '../format/cells.ts';
import { edgeColumns } from '../text/edges.ts';
import { sectionLine } from '../text/frame-lines.ts';
import { toLine } from '../text/lines.ts';
import type { CardInput } from './card-lines.ts';
import { buildNodeCard, busiestPodLines, describeNodeFacts } from './card-lines.ts';

/** The frame and a blank on each side. */
const marginColumns = 4;
/** A click expands the selected node's services. */
const servicesArea = { pane: 'services', targetAt: () => null, wheelSteps: () => 0 } as const;

interface NodeCardProps extends PaneSize, Pick<CardInput, 'planned' | 'isExplained' | 'beside'> {
  readonly address: string | null;
}

/** Shows a node's load. */
export const NodeCard = memo(function NodeCard({ address, columns, rows, ...given }: NodeCardProps): ReactElement {
  const node = useCluster((state) => state.nodes.byId[address ?? '']);
  const meters = useCluster(selectMeters);
  const etcd = useCluster(selectEtcd);
  const getVerdict = useCluster(selectVerdictLookup);
  const late = useCluster(selectStaleNodeAges);
  const pauseReason = useCluster((state) => state.allowance.reason);
  const clock = useCluster((state) => state.clock);
  const members = useCluster((state) => getLastValue(state.etcdMembers));
  const area = useMouseArea(servicesArea);
  const cells = node && getNodeCells(node, { etcd, members, clock, late, configs: null, getVerdict });
  const size = { columns: columns - marginColumns, rows: rows - 2 };
  const input = node && cells && { ...given, ...size, node, cells, meters, pauseReason };
  const card = input && buildNodeCard(input);
  const foot = toLine(input ? describeNodeFacts(input, columns - edgeColumns) : '', 'dim');
  return (
    <FramedPane
      area={area}
      title={sectionLine(node ? nodeName(node) : '', card?.scale)}
      foot={foot}
      columns={columns}
      rows={rows}
    >
      <PaneLines lines={card?.lines ?? []} />
    </FramedPane>
  );
});

export function PodsPane({ columns, rows }: PaneSize): ReactElement {
  const node = useSelectedNode();
  const pods = useCluster((state) => getNodeMeters(selectMeters(state), node?.address ?? '').pods);
  const isPaused = useCluster((state) => Boolean(state.allowance.reason));
  const area = useMouseArea(servicesArea);
  const pending = isPaused ? 'paused' : 'not read yet';
  const unread = node && isUnresponsive(node) ? 'unknown while the node does not respond' : pending;
  const lines = pods?.length
    ? busiestPodLines(pods.slice(0, rows - 2), columns - marginColumns)
    : [toLine(pods ? 'none running' : unread, 'dim')];
  return (
    <FramedPane
      area={area}
      title={sectionLine(`busiest pods${node ? ` on ${nodeName(node)}` : ''}`, 'CPU · memory')}
      columns={columns}
      rows={rows}
    >
      <PaneLines lines={lines} />
    </FramedPane>
  );
}
