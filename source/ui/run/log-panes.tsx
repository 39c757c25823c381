import { Box } from 'ink';
import { type ReactElement, useMemo } from 'react';
import { isHarmlessMessage } from '../../domain/doctor/logs/harmless-messages.ts';
import type { LogRing } from '../../domain/logs/ring.ts';
import { createKernelLogSource, getLogSourceKey } from '../../domain/logs/source.ts';
import type { RunPlanNode } from '../../domain/run/types.ts';
import { selectNodeNameLookup } from '../../state/selectors.ts';
import { PaneLines } from '../components/lines.tsx';
import type { PaneSize } from '../components/pane.tsx';
import { FramedPane } from '../components/pane.tsx';
import { initialLogView } from '../core/log-view.ts';
import type { RunLogName } from '../core/page-states.ts';
import { useCluster, useLogReader, useLogState } from '../core/stores.tsx';
import { createLineRenderer, LogRow } from '../logs/log-row.tsx';
import { buildLogPaneLayout } from '../logs/window.ts';
import { minWidthForBothLogs } from '../pages/run-view.ts';
import { sectionLine } from '../text/frame-lines.ts';
import { toLine } from '../text/lines.ts';

const unselectedRowProps = { isCursor: false, isChosen: false, isMarked: false } as const;

/** A drain makes the kernel log every pod's link, which would hide the reboot. */
function listLastLines(ring: LogRing, count: number) {
  const first = Math.max(ring.first, ring.next - 10 * count);
  return Array.from({ length: ring.next - first }, (_, index) => ({ ring, line: first + index }))
    .filter(({ line }) => !isHarmlessMessage('kernel', ring.text(line)))
    .slice(-count);
}

function KernelLogPane({ node, columns, rows }: PaneSize & { readonly node: RunPlanNode }): ReactElement {
  const log = useLogState();
  const reader = useLogReader();
  const clock = useCluster((state) => state.clock);
  const nodeNames = useCluster(selectNodeNameLookup);
  const draw = useMemo(() => createLineRenderer(reader, nodeNames), [reader, nodeNames]);
  const source = createKernelLogSource(node.address);
  const own = log.sources.filter((followedLog) => getLogSourceKey(followedLog.source) === getLogSourceKey(source));
  const ring = reader.archive.ring(source);
  const positions = ring ? listLastLines(ring, rows - 2) : [];
  const format = buildLogPaneLayout({ ...log, sources: own }, initialLogView, { columns, rows }, { nodeNames, clock });
  const isSilent = own[0]?.status === 'waiting';
  return (
    <FramedPane
      title={sectionLine(`kernel log · ${node.name}`, isSilent ? 'trying again' : '')}
      columns={columns}
      rows={rows}
    >
      {draw(positions, format).map((drawn, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: by place: a new line changes texts, no row moves.
        <LogRow key={index} drawn={drawn} row={0} columns={format.columns} focused={false} {...unselectedRowProps} />
      ))}
    </FramedPane>
  );
}

/** Shows the last lines of talosctl's output. */
function TalosctlOutputPane({ lines, columns, rows }: PaneSize & { readonly lines: readonly string[] }): ReactElement {
  return (
    <FramedPane title={sectionLine('talosctl says')} columns={columns} rows={rows}>
      <PaneLines lines={lines.slice(2 - rows).map((line) => toLine(line))} />
    </FramedPane>
  );
}

interface RunLogPanesProps extends PaneSize {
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
