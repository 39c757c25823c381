import { Box } from 'ink';
import { memo, type ReactElement } from 'react';
import { nodeName } from '../../domain/node.ts';
import { selectMeters } from '../../state/meters/select-meters.ts';
import { PaneLines, TitleRule } from '../components/lines.tsx';
import { useCluster } from '../core/stores.tsx';
import { blankLine } from '../text/lines.ts';
import { graphLines } from './graph-lines.ts';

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

const NodeGraphs = memo(function NodeGraphs({ address, columns, rows }: StripSize & { readonly address: string }) {
  const node = useCluster((state) => state.nodes.byId[address]);
  const meters = useCluster(selectMeters);
  if (!node) return null;
  // The title, two labels and a blank line take four lines.
  const [width, cpuHeight] = [columns - 2, Math.min(rows - 5, Math.ceil((rows - 4) * 0.6))];
  const lines = [
    ...graphLines({ node, meters, name: 'cpu', width, height: cpuHeight }),
    blankLine,
    ...graphLines({ node, meters, name: 'memory', width, height: rows - 4 - cpuHeight }),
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
  return (
    <Box height={rows} flexShrink={0}>
      {addresses.map((address, at) => (
        <NodeGraphs key={address} address={address} columns={edge(at + 1) - edge(at)} rows={rows} />
      ))}
    </Box>
  );
}
