import { Box } from 'ink';
import { memo, type ReactElement } from 'react';
import { validityText } from '../../domain/age.ts';
import { gibibytesText } from '../../domain/bytes.ts';
import { lastValue } from '../../domain/loaded.ts';
import { type NodeRecord, nodeName, roleOfNode } from '../../domain/node.ts';
import { counted } from '../../domain/words.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { memoizeSteady, selectNodes, selectVerdict } from '../../state/selectors.ts';
import { PaneLines, Rule } from '../components/lines.tsx';
import { glyphs, unknownCell } from '../format/cells.ts';
import { useCluster } from '../stores.tsx';
import { blank, type Line, piece } from '../text/lines.ts';
import { healthTones } from '../theme.ts';

/** The totals of the cluster, and the worst problem of each node. */
const selectClusterLines = memoizeSteady((state: ClusterState): readonly Line[] => {
  const nodes = selectNodes(state.nodes);
  const count = (isMeant: (node: NodeRecord) => boolean): number => nodes.filter(isMeant).length;
  const ofRole = (role: string): number => count((node) => roleOfNode(node) === role);
  const memory = (key: 'usedBytes' | 'totalBytes'): number =>
    nodes.reduce((sum, { shown }) => sum + (shown.memory?.[key] ?? 0), 0);
  const fact = (label: string, text: string): Line => [piece(label.padEnd(13), 'dim'), piece(text)];
  const problems = nodes.flatMap((node) => {
    const { health, reasons } = selectVerdict(node);
    if (health === 'healthy' || health === 'unknown') return [];
    return [[piece(`${glyphs[health]} ${nodeName(node)}`, healthTones[health]), piece(`  ${reasons[0]}`)]];
  });
  return [
    fact(
      'nodes',
      `${counted(ofRole('controlplane'), 'control plane')}, ${counted(ofRole('worker'), 'worker')}`,
    ),
    fact(
      'Kubernetes',
      `${count(({ facts }) => lastValue(facts.kubernetes)?.ready === true)} of ${nodes.length} Ready`,
    ),
    fact(
      'memory',
      memory('totalBytes') === 0
        ? unknownCell
        : `${gibibytesText(memory('usedBytes'))} of ${gibibytesText(memory('totalBytes'))}`,
    ),
    fact('certificate', validityText(state.certificateNotAfter, state.clock)),
    blank,
    ...problems,
  ];
});

interface SidePaneProps {
  readonly columns: number;
  /** Lines including the title. */
  readonly rows: number;
}

/** The pane about the whole cluster, beside the card. */
export const SidePane = memo(function SidePane({ columns, rows }: SidePaneProps): ReactElement {
  const lines = useCluster(selectClusterLines);
  return (
    <Box flexDirection="column" height={rows} overflow="hidden">
      <Rule title="cluster" columns={columns} />
      <PaneLines lines={lines.slice(0, rows - 1)} columns={columns} />
    </Box>
  );
});
