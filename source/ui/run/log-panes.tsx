import { Box, Text } from 'ink';
import { type ReactElement, useMemo } from 'react';
import { isHarmlessMessage } from '../../domain/doctor/logs/harmless-messages.ts';
import type { LogRing } from '../../domain/logs/ring.ts';
import { createKernelLogSource, getLogSourceKey } from '../../domain/logs/source.ts';
import type { RunPlanNode } from '../../domain/run/types.ts';
import { selectNodeNameLookup } from '../../state/selectors.ts';
import { truncate } from '../../text/width.ts';
import { TitleRule } from '../components/lines.tsx';
import { initialLogView } from '../core/log-view.ts';
import type { RunLogName } from '../core/page-states.ts';
import { useCluster, useLogReader, useLogState, useView } from '../core/stores.tsx';
import { createLineRenderer, LogRow } from '../logs/log-row.tsx';
import { buildLogPaneLayout } from '../logs/window.ts';
import { minWidthForBothLogs } from '../pages/run-view.ts';

interface PaneSizeProps {
  readonly columns: number;
  readonly rows: number;
}

const unselectedRowProps = { isCursor: false, isChosen: false, isMarked: false } as const;

/** A drain makes the kernel log every pod's link, which would hide the reboot. */
function listLastLines(ring: LogRing, count: number) {
  const first = Math.max(ring.first, ring.next - 10 * count);
  return Array.from({ length: ring.next - first }, (_, index) => ({ ring, line: first + index }))
    .filter(({ line }) => !isHarmlessMessage('kernel', ring.text(line)))
    .slice(-count);
}

function KernelLogPane({ node, columns, rows }: PaneSizeProps & { readonly node: RunPlanNode }): ReactElement | null {
  const isAskedFor = useView((view) => view.upgrade.run.log !== null);
  const log = useLogState();
  const reader = useLogReader();
  const clock = useCluster((state) => state.clock);
  const nodeNames = useCluster(selectNodeNameLookup);
  const draw = useMemo(() => createLineRenderer(reader, nodeNames), [reader, nodeNames]);
  const source = createKernelLogSource(node.address);
  const own = log.sources.filter((one) => getLogSourceKey(one.source) === getLogSourceKey(source));
  const ring = reader.archive.ring(source);
  const positions = ring ? listLastLines(ring, rows - 1) : [];
  const format = buildLogPaneLayout({ ...log, sources: own }, initialLogView, { columns, rows }, { nodeNames, clock });
  const isSilent = own[0]?.status === 'waiting';
  if (positions.length === 0 && !isAskedFor) return null;
  return (
    <Box flexDirection="column" width={columns} height={rows} overflow="hidden">
      <TitleRule title={`kernel log · ${node.name}${isSilent ? ' · trying again' : ''}`} columns={columns} />
      {draw(positions, format).map((drawn, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: by place: a new line changes texts, no row moves.
        <LogRow key={index} drawn={drawn} row={0} columns={columns} focused={false} {...unselectedRowProps} />
      ))}
    </Box>
  );
}

/** Shows the last lines of talosctl's output. */
function TalosctlOutputPane({
  lines,
  columns,
  rows,
}: PaneSizeProps & { readonly lines: readonly string[] }): ReactElement {
  const shown = rows > 1 ? lines.slice(1 - rows) : [];
  return (
    <Box flexDirection="column" width={columns} height={rows} overflow="hidden">
      <TitleRule title="talosctl says" columns={columns} />
      {shown.map((line, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: by place, see above.
        <Text key={index} wrap="truncate">{` ${truncate(line, columns - 2) || ' '}`}</Text>
      ))}
    </Box>
  );
}

interface RunLogPanesProps extends PaneSizeProps {
  readonly node: RunPlanNode;
  readonly output: readonly string[];
  /** This log is shown if there is space for only one. */
  readonly shown: RunLogName;
}

/** Shows talosctl's output and the node's kernel log. */
export function RunLogPanes({ node, output, shown, columns, rows }: RunLogPanesProps): ReactElement {
  if (columns < minWidthForBothLogs || output.length === 0) {
    return shown === 'kernel' || output.length === 0 ? (
      <KernelLogPane node={node} columns={columns} rows={rows} />
    ) : (
      <TalosctlOutputPane lines={output} columns={columns} rows={rows} />
    );
  }
  const left = Math.floor(columns / 2);
  return (
    <Box height={rows} overflow="hidden">
      <TalosctlOutputPane lines={output} columns={left} rows={rows} />
      <KernelLogPane node={node} columns={columns - left} rows={rows} />
    </Box>
  );
}
