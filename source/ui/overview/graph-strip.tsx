import { Box } from 'ink';
import { memo, type ReactElement } from 'react';
import { nodeName } from '../../domain/cluster/nodes/node.ts';
import { selectMeters } from '../../state/meters/select-meters.ts';
import { PaneLines, TitleRule } from '../components/lines.tsx';
import { useCluster } from '../core/stores.tsx';
import { blankLine } from '../text/lines.ts';
import { chooseStripScale, graphLines, type StripScale } from './graph-lines.ts';

const maxNodesInStrip = 3;

/** Returns the group of three table rows that contains the selected node. */
export function pickStripNodes(addresses: readonly string[], selected: string | null): readonly string[] {
  const at = Math.max(0, selected === null ? 0 : addresses.indexOf(selected));
  const start = Math.max(0, Math.min(at - (at % maxNodesInStrip), addresses.length - maxNodesInStrip));
  return addresses.slice(start, start + maxNodesInStrip);
}

interface StripSize {
  readonly columns: number;
  /** The height includes the title line. */
  readonly rows: number;
}

/** The title, two labels and a blank line take four lines. */
const linesAroundGraphs = 4;
const marginColumns = 2;

const NodeGraphs = memo(function NodeGraphs(props: StripSize & StripScale & { readonly address: string }) {
  const { address, columns, rows, cpuTop, cpuHeight, memoryHeight } = props;
  const node = useCluster((state) => state.nodes.byId[address]);
  const meters = useCluster(selectMeters);
  if (!node) return null;
  const width = columns - marginColumns;
  const lines = [
    ...graphLines({ node, meters, name: 'cpu', width, height: cpuHeight, cpuTop }),
    blankLine,
    ...graphLines({ node, meters, name: 'memory', width, height: memoryHeight }),
  ];
  return (
    <Box flexDirection="column" width={columns} height={rows} flexShrink={0} overflow="hidden">
      <TitleRule title={nodeName(node)} columns={columns} />
      <PaneLines lines={lines} columns={columns} />
    </Box>
  );
});

/** Shows the graphs of up to three nodes side by side on a large terminal. */
export function GraphStrip(props: StripSize & { readonly addresses: readonly string[] }): ReactElement {
  const { addresses, columns, rows } = props;
  const edge = (at: number): number => Math.round((at * columns) / addresses.length);
  const meters = useCluster(selectMeters);
  const graphs = addresses.map((address, at) => ({ address, width: edge(at + 1) - edge(at) - marginColumns }));
  const scale = chooseStripScale(meters, graphs, rows - linesAroundGraphs);
  return (
    <Box height={rows} flexShrink={0}>
      {graphs.map(({ address, width }) => (
        <NodeGraphs key={address} address={address} columns={width + marginColumns} rows={rows} {...scale} />
      ))}
    </Box>
  );
}
