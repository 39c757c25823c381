import { Box, useApp, useInput, usePaste, useWindowSize } from 'ink';
import { type ReactElement, useEffect } from 'react';
import { ErrorBoundary } from './components/error-boundary.tsx';
import { LineList } from './components/lines.tsx';
import type { Screen } from './core/screen.ts';
import { useCluster, useView } from './core/stores.tsx';
import { getFocus, isOverviewFocused } from './core/view-state.ts';
import { DeployBreadcrumbs } from './deploy/steps.tsx';
import { layoutScreen, type ScreenLayout } from './format/layout.ts';
import { countDesiredTableRows } from './format/node-rows.ts';
import { splitInputIntoKeys } from './input/keys.ts';
import { handleKey, handlePaste } from './keys/handle-key.ts';
import { LogLinePage } from './logs/log-line.tsx';
import { LogPickerPage } from './logs/log-sources.tsx';
import { isLogInBackground } from './logs/warnings-view.ts';
import { ClusterAnswer } from './overview/answer-row.tsx';
import { useExplanation } from './overview/explanation-pane.tsx';
import { Overview } from './overview/overview.tsx';
import { fitNoteLines, noticeLines } from './overview/table-note.ts';
import { Page } from './router/page-view.tsx';
import { QuitDialog } from './run/quit-dialog.tsx';
import { useRunText } from './run/use-run.ts';
import { FaultPickerDialog, PracticeFaultsPage } from './screens/fault-picker.tsx';
import { FieldOnPage, Footer } from './screens/footer.tsx';
import { Header } from './screens/header.tsx';
import { HelpDialog } from './screens/help.tsx';
import { frameColumns } from './text/edges.ts';

export interface AppProps {
  readonly screen: Screen;
  /** False with NO_COLOR. Nothing may depend on colours then, not even the text cursor. */
  readonly colours: boolean;
  /** Passes Ink's suspend function to the terminal layer. */
  readonly onSuspender: (suspend: ReturnType<typeof useApp>['suspendTerminal']) => void;
}

interface AppBodyProps {
  readonly screen: Screen;
  readonly layout: ScreenLayout;
  readonly notice: readonly string[];
  readonly colours: boolean;
}

function AppBody({ screen, layout, notice, colours }: AppBodyProps): ReactElement {
  const dialog = useView((view) => view.dialog);
  const top = useView((view) => view.pages.at(-1));
  const { page, pageColumns: columns } = layout;
  if (dialog === 'help') return <HelpDialog screen={screen} columns={columns} rows={page} />;
  if (dialog === 'quit') return <QuitDialog screen={screen} columns={columns} rows={page} />;
  if (dialog === 'faults') return <PracticeFaultsPage columns={columns} rows={page} />;
  if (dialog === 'rehearsal') return <FaultPickerDialog screen={screen} columns={columns} rows={page} />;
  if (dialog === 'line') return <LogLinePage screen={screen} columns={columns} rows={page} />;
  if (dialog === 'sources') {
    return <LogPickerPage screen={screen} columns={columns} rows={page} colours={colours} />;
  }
  const field = <FieldOnPage screen={screen} columns={columns} colours={colours} />;
  if (top) return <Page key={top} field={field} name={top} screen={screen} columns={columns} rows={page} />;
  return <Overview screen={screen} columns={columns + frameColumns} layout={layout} notice={notice} />;
}

function useLayout(screen: Screen, columns: number, rows: number, noticeLines: number): ScreenLayout {
  const pane = useView((view) => view.pane);
  const tableShare = useView((view) => view.tableShare);
  const isLogFull = useView((view) => view.log.isFull);
  const isInBackground = useView(isLogInBackground);
  const filter = useView((view) => view.filter);
  const sort = useView((view) => view.sort);
  const isTyping = useView((view) => view.filterField !== null);
  const nodes = useCluster((state) => countDesiredTableRows(state, { filter, sort }, isTyping));
  const explanation = useExplanation(screen);
  const hasAnswerAbove = useCluster(() => screen.hasAnswerAbove());
  return layoutScreen({
    hasFault: explanation !== null,
    hasAnswerAbove,
    columns,
    rows,
    noticeLines,
    nodes,
    tableShare,
    pane,
    isLogFull,
    isLogInBackground: isInBackground,
  });
}

export function App({ screen, colours, onSuspender }: AppProps): ReactElement {
  const { columns, rows } = useWindowSize();
  const { suspendTerminal } = useApp();
  // This re-renders when the run changes, so that an unfinished run is announced until the user has seen it.
  useRunText(screen.upgrade.run, ({ kind }) => kind);
  // This re-renders on focus changes, because the notice names a key only where that key works and is useful.
  useView(getFocus);
  const notice = useCluster((state) => screen.notice(state));
  const lines = noticeLines(notice, columns);
  const layout = useLayout(screen, columns, rows, lines.length);
  const hasTable = useView(isOverviewFocused) && layout.table > 0;
  const hasAnswer = !hasTable && layout.page + layout.notice < rows - 3;

  useEffect(() => onSuspender(suspendTerminal), [onSuspender, suspendTerminal]);
  useInput((input, key) => {
    const keys = splitInputIntoKeys(input, key);
    if (keys.length > 0) screen.sources.meters.wake();
    for (const name of keys) handleKey(name, screen, keys.length === 1);
  });
  // This hook is always mounted so that the terminal marks pasted text, which must never act as keys.
  usePaste((text) => handlePaste(text, screen));

  // The width is a percentage because, after a resize, Ink lays out the old tree before rendering the new one.
  return (
    <Box flexDirection="column" width="100%" height={rows} overflow="hidden">
      <ErrorBoundary pane="the header">
        {screen.deploy ? <DeployBreadcrumbs screen={screen} /> : <Header columns={columns} screen={screen} />}
        {hasAnswer ? <ClusterAnswer columns={columns} run={screen.upgrade.run} /> : null}
        {hasTable ? null : <LineList lines={fitNoteLines(lines, columns, layout.notice)} />}
      </ErrorBoundary>
      <ErrorBoundary pane="this page">
        <AppBody screen={screen} layout={layout} notice={lines} colours={colours} />
      </ErrorBoundary>
      <ErrorBoundary pane="the footer">
        <Footer screen={screen} columns={columns} colours={colours} />
      </ErrorBoundary>
    </Box>
  );
}
