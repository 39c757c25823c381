import { Box } from 'ink';
import { memo, type ReactElement } from 'react';
import { getLastValue } from '../../domain/base/loaded.ts';
import { nodeName } from '../../domain/cluster/nodes/node.ts';
import { selectMeters } from '../../state/meters/select-meters.ts';
import { selectVerdictLookup } from '../../state/problems.ts';
import { selectEtcd, selectStaleNodeAges } from '../../state/selectors.ts';
import { PaneLines, TitleRule } from '../components/lines.tsx';
import { useMouseArea } from '../components/mouse-areas.tsx';
import { useCluster, useSelectedNode } from '../core/stores.tsx';
import { getNodeCells } from '../format/cells.ts';
import { nodeCardLines } from './card-lines.ts';
import type { PlannedOutage } from './planned-outage.ts';

interface NodeCardProps {
  readonly columns: number;
  /** The height includes the title line. */
  readonly rows: number;
  readonly planned: readonly PlannedOutage[];
  readonly hasStrip: boolean;
  /** The address of the node that "what happened" is about. */
  readonly explained: string | null;
}

/** Shows the selected node. A click expands its services. */
export const NodeCard = memo(function NodeCard({
  columns,
  rows,
  planned,
  hasStrip,
  explained,
}: NodeCardProps): ReactElement {
  const node = useSelectedNode();
  const meters = useCluster(selectMeters);
  const etcd = useCluster(selectEtcd);
  const getVerdict = useCluster(selectVerdictLookup);
  const late = useCluster(selectStaleNodeAges);
  const pauseReason = useCluster((state) => state.allowance.reason);
  const clock = useCluster((state) => state.clock);
  const members = useCluster((state) => getLastValue(state.etcdMembers));
  const area = useMouseArea({ pane: 'services', targetAt: () => null, wheelSteps: () => 0 });
  const cells = node && getNodeCells(node, { etcd, members, clock, late, configs: null, getVerdict });
  const lines =
    node && cells
      ? nodeCardLines({
          node,
          cells,
          isExplained: node.address === explained,
          meters,
          planned,
          hasStrip,
          pauseReason,
          columns: columns - 2,
          rows: rows - 1,
        })
      : [];
  return (
    <Box ref={area} flexDirection="column" height={rows} overflow="hidden">
      <TitleRule title={node ? [...new Set([nodeName(node), node.address])].join(' ') : ''} columns={columns} />
      <PaneLines lines={lines} columns={columns} />
    </Box>
  );
});
