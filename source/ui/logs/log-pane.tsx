import { Box, Text } from 'ink';
import { memo, type ReactElement, useLayoutEffect, useMemo } from 'react';
import { minuteMs } from '../../domain/base/duration.ts';
import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import { warningLevel } from '../../domain/logs/level.ts';
import type { LinePosition } from '../../domain/logs/order.ts';
import type { PatternTable } from '../../domain/logs/pattern-table.ts';
import { getLogSourceKey } from '../../domain/logs/source.ts';
import type { Explanation } from '../../domain/problems/explain/explanation.ts';
import type { ExplanationLog } from '../../domain/problems/explain/explanation-log.ts';
import { selectLinkAnswer } from '../../state/cluster-answer.ts';
import { selectConnectionFailure, selectLinkLoss } from '../../state/link-loss.ts';
import type { LogState } from '../../state/logs/log-tail.ts';
import type { FollowedLog } from '../../state/logs/track.ts';
import { selectNodeNameLookup } from '../../state/selectors.ts';
import { LineText, PaneLines } from '../components/lines.tsx';
import { scrollWheelSteps, useMouseArea } from '../components/mouse-areas.tsx';
import type { PaneSize } from '../components/pane.tsx';
import { FramedPane } from '../components/pane.tsx';
import { isSameLinePosition, type LogReader, type LogView, type VisibleLogPage } from '../core/log-view.ts';
import { useCluster, useLogReader, useLogState, useSelectedNode, useView } from '../core/stores.tsx';
import { edgeColumns, frameColumns } from '../text/edges.ts';
import { oneAnswerLine, paneTitleLine } from '../text/frame-lines.ts';
import { asideSpan, type Line, span, toLine, wrapHanging } from '../text/lines.ts';
import { buildLogAnswer } from './answer.ts';
import { goToLogLine } from './commands.ts';
import { findEndBefore, findFilterStart, formatLocalDateTime, listCoverageRows } from './coverage.ts';
import { countDecidingRows, type DecidingEntries, decidingLogLines, findDecidingEntries } from './deciding-lines.ts';
import { countUnusualLines, foldedLogLines } from './folded-lines.ts';
import type { LogLayout } from './format.ts';
import { createLineRenderer, LogRow } from './log-row.tsx';
import { getSelectionBounds, isInSelection } from './range.ts';
import { listSelections } from './targets.ts';
import {
  describeLogErrors,
  describeSilentNodes,
  explainEmptyLog,
  explainHiddenLines,
  explainMissingLog,
  formatLogTitle,
} from './title.ts';
import { describeHiddenLines, formatBackgroundLabel, isLogUntouched, isServiceBrokenOnNode } from './warnings-view.ts';
import { buildLogPaneLayout, getLogWindowSize } from './window.ts';

interface VisibleLogLinesProps {
  readonly page: VisibleLogPage;
  readonly format: LogLayout;
  readonly view: LogView;
  readonly focused: boolean;
}

function VisibleLogLines({ page, format, view, focused }: VisibleLogLinesProps): ReactElement {
  const reader = useLogReader();
  const nodeNames = useCluster(selectNodeNameLookup);
  const draw = useMemo(() => createLineRenderer(reader, nodeNames), [reader, nodeNames]);
  const lines = draw(page.places, format);
  const ends = getSelectionBounds(reader, view);
  const rows = page.places.flatMap((position, index) => {
    const drawn = lines[index];
    if (!drawn) return [];
    const height = 'mark' in drawn ? 1 : drawn.rows.length;
    const signs = {
      isCursor: isSameLinePosition(position, page.cursor),
      isChosen: ends !== null && isInSelection(reader.archive, ends, position),
      isMarked: view.marks.some((mark: LinePosition) => isSameLinePosition(mark, position)),
    };
    return Array.from({ length: height }, (_, row) => ({ drawn, row, place: position, ...signs }));
  });
  const last = page.places.length - 1;
  const cursor = page.cursor ? page.places.findIndex((position) => isSameLinePosition(position, page.cursor)) : last;
  const area = useMouseArea({
    pane: 'log',
    targetAt(line) {
      const at = rows[line];
      // The first click only focuses the log, because selecting a line would stop it from following.
      if (!at || !focused) return null;
      return { press: at.isCursor ? 'enter' : (screen) => goToLogLine(screen, at.place) };
    },
    // The wheel moves the cursor. Adding its distance to the edge of the view makes the first wheel step scroll.
    wheelSteps: (direction) => scrollWheelSteps(direction) + (direction === 1 ? last - cursor : -cursor),
  });
  return (
    <Box ref={area} flexDirection="column" flexGrow={1} overflow="hidden">
      {rows.slice(0, format.rows).map(({ place: _place, ...row }, index) => (
        // Rows are keyed by position, so that a new line only changes texts instead of remounting every row.
        // biome-ignore lint/suspicious/noArrayIndexKey: see above.
        <LogRow key={index} {...row} columns={format.columns} focused={focused} />
      ))}
    </Box>
  );
}

/** Shows folded lines or a notice. The wheel scrolls the log behind them, which unfolds it. */
function PlainLogLines({ lines, rows }: { readonly lines: readonly Line[]; readonly rows: number }): ReactElement {
  const area = useMouseArea({
    pane: 'log',
    targetAt: () => null,
    wheelSteps: (direction) => scrollWheelSteps(direction) + (direction === 1 ? 0 : 1 - rows),
  });
  return (
    <Box ref={area} flexDirection="column" flexGrow={1} overflow="hidden">
      <PaneLines lines={lines} />
    </Box>
  );
}

/** A separate component, so that a log with lines does not re-render when its node changes. */
function NoLogPlaceholder({ columns, rows }: PaneSize): ReactElement {
  const node = useSelectedNode();
  const isCutOff = useCluster((state) => selectConnectionFailure(state) !== null);
  const lines = wrapHanging('', isCutOff ? 'No log can be read now.' : explainMissingLog(node), columns - 2, 'dim');
  return <PaneLines lines={lines.slice(0, rows)} />;
}

/** `warnings` is set if the pane shows only warnings. */
function explainEmptyPane(
  log: LogState,
  view: LogView,
  reader: LogReader,
  warnings: PatternTable | null,
  newSince?: number,
): string {
  // Beside a problem, older warnings are left out too, and those may be unusual.
  const calmText = newSince === undefined ? 'Nothing unusual.' : 'No new warnings or errors.';
  const passed = warnings ? null : reader.passed(view);
  const lineCount = warnings?.lineCount ?? passed?.count ?? reader.everything.count;
  if (lineCount > 0 && view.hiddenPatterns.length > 0) return explainHiddenLines();
  if (warnings && lineCount > 0) return calmText;
  if (warnings && warnings.progress < 1) return 'No warnings so far …';
  const end = log.earlier === 'loading' ? null : findEndBefore(reader.archive.rings, findFilterStart(view.filter));
  if (end !== null) return `No lines after ${formatLocalDateTime(end)}. Esc clears the filter.`;
  if (warnings && reader.everything.count > 0) return calmText;
  return explainEmptyLog(log, passed, reader.hidesRequests(view));
}

/** It has only one row, because a second would move the lines. */
function LogAnswer({
  page,
  view,
  columns,
}: Pick<VisibleLogLinesProps, 'page' | 'view'> & { readonly columns: number }): ReactElement {
  const log = useLogState();
  const hasSelection = listSelections(view.picked).length > 0;
  const nodeNames = useCluster(selectNodeNameLookup);
  const silence = useCluster((state) => describeSilentNodes(log.sources, state.nodes));
  const unseen = page.cursor || view.pause ? page.unseen : null;
  const answer = useCluster(selectLinkAnswer) ?? buildLogAnswer({ ...log, unseen, silence, hasSelection }, nodeNames);
  return <LineText line={oneAnswerLine(answer, columns)} />;
}

function CoverageNotice({ rows }: { readonly rows: readonly string[] }): ReactElement | null {
  if (rows.length === 0) return null;
  return (
    <Box flexShrink={0}>
      <Text color="yellow">{` ▲ ${rows.join('\n   ')}`}</Text>
    </Box>
  );
}

/** A problem is noticed up to this long after its first sign in a log. */
const problemLeadMs = 2 * minuteMs;
/** Of a problem that is older, or has no date, only recent messages are news. */
const maxNewsAgeMs = 30 * minuteMs;

const getStartOfNews = (explanation: LogPaneProps['explanation'], now: number): number | undefined =>
  explanation ? Math.max((explanation.problem.since ?? 0) - problemLeadMs, now - maxNewsAgeMs) : undefined;

const emptyPage: VisibleLogPage = { places: [], cursor: null, unseen: 0 };

interface LogPaneProps extends PaneSize {
  readonly focused: boolean;
  readonly explanation?: Pick<Explanation, 'log' | 'problem'> | null;
  /** Gets the message of the line that decides the problem, or null while the pane shows none. */
  readonly onDecidingLine?: (message: string | null) => void;
}

/** Returns null unless the pane shows this log, and a line in it decides the problem. */
function useDecidingEntries(log: ExplanationLog | null | undefined, { sources }: LogState): DecidingEntries | null {
  const { archive } = useLogReader();
  const explanationLog = useView(isLogUntouched) ? log : null;
  const clock = useCluster((state) => state.clock);
  const isShown =
    explanationLog && sources.some(({ source }) => getLogSourceKey(source) === getLogSourceKey(explanationLog.source));
  const ring = isShown ? archive.ring(explanationLog.source) : null;
  const end = ring?.next;
  return useMemo(
    () => (ring && explanationLog && end !== undefined ? findDecidingEntries(ring, explanationLog, clock) : null),
    [ring, end, explanationLog, clock],
  );
}

/** "What happened" leaves out the error that this pane shows in full. */
function useErrorInSight(
  deciding: DecidingEntries | null,
  { columns, rows }: PaneSize,
  report: LogPaneProps['onDecidingLine'],
): void {
  const quote = deciding?.entries[deciding.index]?.quote;
  const message = quote && countDecidingRows(quote, columns - frameColumns) <= rows - 2 ? quote : null;
  useLayoutEffect(() => {
    report?.(message);
    return () => report?.(null);
  }, [report, message]);
}

/** The live view explains a failed connection and silent nodes above the pane. */
function useLogError({ sources }: LogState, isFull: boolean): string | null {
  return useCluster((state) => {
    if (!isFull && selectConnectionFailure(state)) return null;
    const isExplained = ({ source, error }: FollowedLog): boolean => {
      const node = state.nodes.byId[source.address];
      return error === null || (node !== undefined && isUnresponsive(node));
    };
    if (!isFull && sources.length > 1 && sources.every(isExplained)) return null;
    const error = describeLogErrors(sources, selectNodeNameLookup(state));
    return error && (selectLinkLoss(state)?.reason.message ?? error);
  });
}

/** Shows the newest lines of the chosen logs, unless the user has scrolled up. */
export const LogPane = memo(function LogPane({
  columns,
  rows,
  focused,
  explanation,
  onDecidingLine,
}: LogPaneProps): ReactElement {
  const reader = useLogReader();
  const log = useLogState();
  const chosen = useView((state) => state.log);
  const isUntouched = useView(isLogUntouched);
  const isBroken = useCluster(({ nodes }) =>
    log.sources.some(
      ({ source }) => source.kind === 'container' || isServiceBrokenOnNode(nodes.byId[source.address], source.name),
    ),
  );
  const deciding = useDecidingEntries(explanation?.log, log);
  useErrorInSight(deciding, { columns, rows }, onDecidingLine);
  const isWarningsOnly = isUntouched && !isBroken && !deciding && log.sources.length > 0;
  const view = useMemo(
    () => ({ ...chosen, isFull: chosen.isFull && focused, ...(isWarningsOnly && { level: warningLevel }) }),
    [chosen, focused, isWarningsOnly],
  );
  const clock = useCluster((state) => state.clock);
  const nodeNames = useCluster(selectNodeNameLookup);
  const silence = useCluster((state) => describeSilentNodes(log.sources, state.nodes));
  const problem = useLogError(log, view.isFull);
  const format = buildLogPaneLayout(log, view, { columns, rows }, { nodeNames, clock });
  const table = isWarningsOnly ? reader.patterns(view) : null;
  const newSince = getStartOfNews(explanation, clock);
  // Once there are too many patterns, folding would hide every new message.
  const warnings = table?.ungroupedCount === 0 ? foldedLogLines(table, format, nodeNames, newSince) : null;
  const folded = deciding ? decidingLogLines(deciding, format) : warnings;
  const page = folded ? emptyPage : reader.page(view, getLogWindowSize(format));
  const filterLabel = formatBackgroundLabel(deciding !== null, isWarningsOnly, newSince !== undefined);
  const getPlainLines = () =>
    folded?.length ? folded : [toLine(explainEmptyPane(log, view, reader, table, newSince), 'dim')];
  const titleOptions = { nodeNames, columns: columns - edgeColumns - 2, silence, filterLabel };
  const title = deciding?.title ?? formatLogTitle(log, view, reader, page, titleOptions);
  const hiddenCount = warnings && table ? reader.everything.count - countUnusualLines(table) : 0;
  const foot = [
    span(problem ? `✖ ${problem}` : '', 'warning'),
    asideSpan(filterLabel ? describeHiddenLines(hiddenCount) : ''),
  ];
  return (
    <>
      {view.isFull && <LogAnswer page={page} view={view} columns={columns} />}
      <FramedPane
        title={paneTitleLine(title, '', focused)}
        foot={foot}
        isFocused={focused}
        columns={columns}
        rows={rows - Number(view.isFull)}
      >
        <CoverageNotice rows={listCoverageRows(log, view, { columns, rows }, nodeNames)} />
        {log.sources.length === 0 && !view.picked ? (
          <NoLogPlaceholder columns={format.columns} rows={format.rows} />
        ) : page.places.length === 0 ? (
          <PlainLogLines lines={getPlainLines()} rows={format.rows} />
        ) : (
          <VisibleLogLines page={page} format={format} view={view} focused={focused} />
        )}
      </FramedPane>
    </>
  );
});
