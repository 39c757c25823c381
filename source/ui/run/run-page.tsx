import { Box, Text } from 'ink';
import { type ReactElement, useMemo } from 'react';
import { isHarmlessMessage } from '../../domain/doctor/logs/harmless-messages.ts';
import type { LogRing } from '../../domain/logs/ring.ts';
import { createKernelLogSource, getLogSourceKey } from '../../domain/logs/source.ts';
import { isAwaitingStorage } from '../../domain/run/machine/transitions.ts';
import type { RunPlanNode } from '../../domain/run/types.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import { selectNodeNameLookup } from '../../state/selectors.ts';
import { truncate } from '../../text/width.ts';
import { Dialog } from '../components/dialog.tsx';
import { LineList, LineText, TitleRule } from '../components/lines.tsx';
import { findTextTarget, scrollWheelSteps, useMouseArea } from '../components/mouse-areas.tsx';
import { ShortTable } from '../components/short-table.tsx';
import { initialLogView } from '../core/log-view.ts';
import type { RunLogName } from '../core/page-states.ts';
import type { PageProps } from '../core/screen.ts';
import { useCluster, useLogReader, useLogState, useView } from '../core/stores.tsx';
import { createLineRenderer, LogRow } from '../logs/log-row.tsx';
import { buildLogPaneLayout } from '../logs/window.ts';
import { getActiveRunNode, getRunProgress, getVisibleRunLog, minWidthForBothLogs } from '../pages/run-view.ts';
import { wizardStepsLine } from '../upgrade/target-page.ts';
import { changeHeadings, listChangeRows } from './comparison-lines.ts';
import { quitDialogLines } from './quit.ts';
import { layoutRunPage } from './run-layout.ts';
import { isNodeLate } from './step-progress.ts';
import { useNow, useRun } from './use-run.ts';

interface PaneSizeProps {
  readonly columns: number;
  readonly rows: number;
}

/** A gap, the title and the headings. */
const changeTableExtraRows = 3;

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
function RunLogPanes({ node, output, shown, columns, rows }: RunLogPanesProps): ReactElement {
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

/** Returns e.g. "before intel goes down · lines 1–7 of 12". */
function withLineRange(title: string, from: number, shown: number, all: number): string {
  const range = shown >= all ? '' : `lines ${from + 1}–${Math.min(all, from + shown)} of ${all}`;
  return [title, range].filter(Boolean).join(' · ');
}

/** A step, the wait for the storage and a trial each have a clock. A question or a stop has none, and is drawn once. */
const showsSeconds = ({ state, trialEndsAt }: RunProgress): boolean =>
  state.phase === 'working' || isAwaitingStorage(state) || trialEndsAt !== null;

/** Shows the run's nodes, the current step or prompt, and the logs of talosctl and the node. */
export function RunPage({
  screen,
  columns,
  rows,
  field,
}: PageProps & { readonly field: ReactElement | null }): ReactElement {
  const view = useRun(screen.upgrade.run);
  const run = getRunProgress(view);
  const now = useNow(screen, run !== null && showsSeconds(run));
  const isLate = run !== null && isNodeLate(run, now);
  const shownLog = useView((state) => getVisibleRunLog(state.upgrade.run, view, isLate));
  const steps = wizardStepsLine(screen, columns);
  const layout = layoutRunPage(screen, columns, rows, now);
  const { above, body, top, bodyRows, logRows, forecast, question } = layout;
  const node = getActiveRunNode(view);
  const isCurrentStep = run?.step?.ticket === run?.state.step?.ticket;
  const changes = run ? listChangeRows(run.state) : [];
  const hasChangeTable = changes.length > 0 && changes.length + changeTableExtraRows <= bodyRows - body.lines.length;
  const area = useMouseArea({
    pane: null,
    targetAt: (line, column) => (line === 0 ? findTextTarget(steps, column) : null),
    wheelSteps: scrollWheelSteps,
  });
  return (
    <Box ref={area} flexDirection="column" height={rows} overflow="hidden">
      {steps.length === 0 ? null : <LineText line={steps} />}
      <LineList lines={above} />
      {body.lines.length === 0 ? null : (
        <TitleRule title={withLineRange(body.title, top, bodyRows, body.lines.length)} columns={columns} />
      )}
      <Box flexDirection="column" height={Math.min(bodyRows, body.lines.length)} flexShrink={0} overflow="hidden">
        <LineList lines={body.lines.slice(top, top + bodyRows)} />
      </Box>
      <LineList lines={forecast} />
      {field ?? (question && <LineText line={question} />)}
      {hasChangeTable && (
        <Box flexDirection="column" marginTop={1}>
          <TitleRule title="side effects" columns={columns} />
          <ShortTable headings={changeHeadings} rows={changes} columns={columns} />
        </Box>
      )}
      {logRows === 0 || !node ? null : (
        <RunLogPanes
          node={node}
          output={(isCurrentStep && run?.step?.output) || []}
          shown={shownLog}
          columns={columns}
          rows={logRows}
        />
      )}
    </Box>
  );
}

/** Explains what quitting would leave behind while a run or an action is in progress. */
export function QuitDialog({ screen, columns, rows }: PageProps): ReactElement {
  useRun(screen.upgrade.run);
  return <Dialog title="quit?" columns={columns} rows={rows} lines={quitDialogLines(screen, columns)} top={0} />;
}
