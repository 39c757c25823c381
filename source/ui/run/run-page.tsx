import { Box } from 'ink';
import type { ReactElement } from 'react';
import { pluralize } from '../../domain/base/count-text.ts';
import { describeTypicalDuration } from '../../domain/base/duration.ts';
import { getChoicePrompt } from '../../domain/run/choices/choices.ts';
import { isDownAfterTask } from '../../domain/run/kinds.ts';
import { getStepDurationKind } from '../../domain/run/machine/node-steps.ts';
import { getCurrentStep, isAwaitingStorage, isStopped } from '../../domain/run/machine/transitions.ts';
import { listRunHistory } from '../../domain/run/page/history.ts';
import { getOwnStep, listDoneNodeDurations } from '../../state/run/run-summary.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import { LineList, LineText } from '../components/lines.tsx';
import { scrollWheelSteps, useMouseArea } from '../components/mouse-areas.tsx';
import { FramedPane, PagePane } from '../components/pane.tsx';
import { ShortTable } from '../components/short-table.tsx';
import type { PageProps, Screen } from '../core/screen.ts';
import { formatRange } from '../format/layout.ts';
import { getPageViewState } from '../pages/commands.ts';
import { getRunPageName, getRunProgress } from '../pages/run-view.ts';
import { frameColumns, getFrameTone } from '../text/edges.ts';
import { answerLines, sectionLine, withSectionTitle } from '../text/frame-lines.ts';
import type { Line } from '../text/lines.ts';
import { asideSpan, blankLine } from '../text/lines.ts';
import { getActionKey } from './choice-keys.ts';
import { findPodWithCrashLog } from './crash-log.ts';
import { RunLogPanes } from './log-panes.tsx';
import { getRunPageText } from './page-text.ts';
import { layoutRunPage, listSectionBodies, type RunLayout } from './run-layout.ts';
import { historyLines } from './step-lines.ts';
import { useNow, useRun } from './use-run.ts';

/** A step, the wait for the storage and a trial each have a clock. A question or a stop has none, and is drawn once. */
const showsSeconds = ({ state, trialEndsAt }: RunProgress): boolean =>
  state.phase === 'working' || isAwaitingStorage(state) || trialEndsAt !== null;

const countMore = (count: number, noun: string): string =>
  count > 0 ? `${pluralize(count, `more ${noun}`)} in the details` : '';

function runSectionLines(
  screen: Screen,
  run: RunProgress,
  layout: RunLayout,
  now: number,
  columns: number,
): readonly Line[] {
  const { page } = layout;
  const bodies = listSectionBodies(layout, columns, layout.factRows, now);
  const { state } = run;
  const name = getCurrentStep(state)?.node.name ?? '';
  const crashHint = findPodWithCrashLog(screen, run) && `${getActionKey(screen, 'run-crash-log')} crash log`;
  const factsHint = [crashHint, countMore(layout.hiddenFacts, 'fact')].filter(Boolean).join('   ');
  const usualTime = isDownAfterTask(state.plan.task)
    ? ''
    : describeTypicalDuration(listDoneNodeDurations(run), getStepDurationKind(state));
  const rowTitle = `with "${getChoicePrompt('all workers', state)?.word}", one by one and without a question`;
  const choicesTitle = isStopped(state) || state.phase === 'ended' ? 'what now' : 'if you cannot wait';
  return [
    ...withSectionTitle(name, bodies.steps, usualTime),
    ...withSectionTitle(layout.table ? page.title : `▸ ${name} · ${page.title}`, bodies.facts, factsHint),
    ...withSectionTitle(rowTitle, bodies.rowFacts),
    ...withSectionTitle(choicesTitle, bodies.choices, countMore(layout.hiddenChoices, 'choice')),
  ];
}

interface RunPageProps extends PageProps {
  readonly field: ReactElement | null;
}

function rangeFoot(top: number, shown: number, total: number): Line {
  const range = formatRange(top, top + shown, total);
  return [asideSpan(range && `lines ${range}`)];
}

interface LowerPanesProps {
  readonly run: RunProgress;
  readonly layout: RunLayout;
  readonly width: number;
}

function LowerPanes({ run, layout, width }: LowerPanesProps): ReactElement {
  const { command, commandRows, facts, historyRows, logRows } = layout.last;
  const node = getCurrentStep(run.state)?.node;
  return (
    <>
      {commandRows > 0 && (
        <FramedPane title={sectionLine('the whole command')} columns={width} rows={commandRows}>
          <LineList lines={command} />
        </FramedPane>
      )}
      {historyRows > 0 && (
        <FramedPane title={sectionLine('history')} columns={width} rows={historyRows}>
          <LineList lines={[...historyLines(listRunHistory(run, layout.page)), ...facts].slice(2 - historyRows)} />
        </FramedPane>
      )}
      {node && logRows > 0 && (
        <RunLogPanes
          node={node}
          output={getOwnStep(run)?.output ?? []}
          shown={layout.log}
          columns={width}
          rows={logRows}
        />
      )}
    </>
  );
}

/** The nodes, then the step or the question, and then what has happened so far. */
function RunPanes({
  screen,
  run,
  scrolled,
  columns,
  rows,
  field,
}: RunPageProps & { readonly run: RunProgress; readonly scrolled: number }): ReactElement {
  const now = useNow(screen, showsSeconds(run));
  const layout = layoutRunPage(screen, run, columns, rows, now);
  const { page, table, headRows, isJoined, height, visibleRows, prompt, sectionRows } = layout;
  const top = Math.min(scrolled, height - visibleRows);
  const [answer = blankLine, ...answerRest] = answerLines(page.answer, columns);
  const [title = blankLine, ...sections] = runSectionLines(screen, run, layout, now, columns);
  const width = columns + frameColumns;
  const isAsking = prompt !== null;
  return (
    <>
      <FramedPane title={answer} isFocused={isJoined || !isAsking} isOpen={isJoined} columns={width} rows={headRows}>
        <LineList lines={[...answerRest, ...layout.progress]} />
        {table && <ShortTable headings={table.headings} rows={table.rows} columns={columns} />}
        <LineList lines={table?.folded ?? []} />
      </FramedPane>
      <FramedPane
        title={title}
        foot={rangeFoot(top, visibleRows, height)}
        isFocused={isAsking}
        joinedTone={isJoined ? getFrameTone(answer, true) : undefined}
        columns={width}
        rows={sectionRows}
      >
        <LineList lines={sections.slice(top, top + visibleRows - 1)} />
        {isAsking && sectionRows > visibleRows + 2 && <LineText line={blankLine} />}
        {prompt && (field ?? <LineText line={prompt} />)}
      </FramedPane>
      <LowerPanes run={run} layout={layout} width={width} />
    </>
  );
}

/** Shows the run, its report, or why there is none. */
export function RunPage(props: RunPageProps): ReactElement {
  const { screen, columns, rows } = props;
  const view = useRun(screen.upgrade.run);
  const run = getRunProgress(view);
  const text = getRunPageText(screen, columns);
  const scrolled = getPageViewState(screen, getRunPageName(view)).top;
  const top = Math.max(0, Math.min(scrolled, (text?.lines.length ?? 0) - rows + 1));
  const area = useMouseArea({ pane: null, targetAt: () => null, wheelSteps: scrollWheelSteps });
  return (
    <Box ref={area} flexDirection="column" height={rows + 1} overflow="hidden">
      {text && (
        <PagePane
          title={sectionLine(text.title)}
          foot={rangeFoot(top, rows - 1, text.lines.length)}
          columns={columns}
          rows={rows}
        >
          <LineList lines={text.lines.slice(top, top + rows - 1)} />
        </PagePane>
      )}
      {run && !text && <RunPanes {...props} run={run} scrolled={scrolled} />}
    </Box>
  );
}
