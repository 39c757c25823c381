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
import { truncate } from '../../text/width.ts';
import { AnswerRow } from '../components/frame.tsx';
import { PaneLines, type PaneProps, TitleRule } from '../components/lines.tsx';
import { scrollWheelSteps, useMouseArea } from '../components/mouse-areas.tsx';
import { isSameLinePosition, type LogReader, type LogView, type VisibleLogPage } from '../core/log-view.ts';
import { useCluster, useLogReader, useLogState, useSelectedNode, useView } from '../core/stores.tsx';
import { type Line, toLine, wrapHanging } from '../text/lines.ts';
import { buildLogAnswer } from './answer.ts';
import { goToLogLine } from './commands.ts';
import { findEndBefore, findFilterStart, formatLocalDateTime, listCoverageRows } from './coverage.ts';
import { type DecidingEntries, decidingLogLines, findDecidingEntries } from './deciding-lines.ts';
import { foldedLogLines } from './folded-lines.ts';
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
import { formatBackgroundLabel, isLogUntouched, isServiceBrokenOnNode } from './warnings-view.ts';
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
function PlainLogLines({
  lines,
  columns,
  rows,
}: Omit<PaneProps, 'focused'> & { readonly lines: readonly Line[] }): ReactElement {
  const area = useMouseArea({
    pane: 'log',
    targetAt: () => null,
    wheelSteps: (direction) => scrollWheelSteps(direction) + (direction === 1 ? 0 : 1 - rows),
  });
  return (
    <Box ref={area} flexGrow={1} overflow="hidden">
      <PaneLines lines={lines} columns={columns} />
    </Box>
  );
}

/** A separate component, so that a log with lines does not re-render when its node changes. */
function NoLogPlaceholder({ columns, rows }: Omit<PaneProps, 'focused'>): ReactElement {
  const node = useSelectedNode();
  const isCutOff = useCluster((state) => selectConnectionFailure(state) !== null);
  const lines = wrapHanging('', isCutOff ? 'No log can be read now.' : explainMissingLog(node), columns - 2, 'dim');
  return <PaneLines lines={lines.slice(0, rows)} columns={columns} />;
}

/** `warnings` is set if the pane shows only warnings. */
function explainEmptyPane(log: LogState, view: LogView, reader: LogReader, warnings: PatternTable | null): string {
  const passed = warnings ? null : reader.passed(view);
  const lineCount = warnings?.lineCount ?? passed?.count ?? reader.everything.count;
  if (lineCount > 0 && view.hiddenPatterns.length > 0) return explainHiddenLines();
  if (warnings && lineCount > 0) return 'It has no new warnings or errors.';
  if (warnings && warnings.progress < 1) return 'No warnings so far …';
  const end = log.earlier === 'loading' ? null : findEndBefore(reader.archive.rings, findFilterStart(view.filter));
  if (end !== null) return `No lines after ${formatLocalDateTime(end)}. Esc clears the filter.`;
  if (warnings && reader.everything.count > 0) return 'The recent lines have no warnings or errors.';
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
  return <AnswerRow answer={{ ...answer, text: truncate(answer.text, columns - 4) }} columns={columns} />;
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

/** The pane needs this many rows to show its title, and its error line. */
const minPaneRows = { withTitle: 2, withProblem: 3 };

interface LogPaneProps extends PaneProps {
  /** The column of the divider between the two panes above this one. */
  readonly joint?: number | undefined;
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
  joint,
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
  const decidingMessage = deciding?.entries[deciding.index]?.quote ?? null;
  useLayoutEffect(() => {
    onDecidingLine?.(decidingMessage);
    return () => onDecidingLine?.(null);
  }, [onDecidingLine, decidingMessage]);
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
  const getPlainLines = () => (folded?.length ? folded : [toLine(explainEmptyPane(log, view, reader, table), 'dim')]);
  return (
    <Box flexDirection="column" height={rows} overflow="hidden">
      {view.isFull && <LogAnswer page={page} view={view} columns={columns} />}
      {rows < minPaneRows.withTitle ? null : (
        <TitleRule
          title={
            deciding?.title ??
            formatLogTitle(log, view, reader, page, { nodeNames, columns: columns - 6, silence, filterLabel })
          }
          columns={columns}
          focused={focused}
          joint={joint}
        />
      )}
      <CoverageNotice rows={listCoverageRows(log, view, { columns, rows }, nodeNames)} />
      {log.sources.length === 0 && !view.picked ? (
        <NoLogPlaceholder columns={columns} rows={Math.max(1, rows - 1)} />
      ) : page.places.length === 0 ? (
        <PlainLogLines lines={getPlainLines()} columns={columns} rows={format.rows} />
      ) : (
        <VisibleLogLines page={page} format={format} view={view} focused={focused} />
      )}
      {problem === null || rows < minPaneRows.withProblem ? null : (
        <Text color="yellow" wrap="truncate">{` ✖ ${truncate(problem, columns - 4)}`}</Text>
      )}
    </Box>
  );
});
