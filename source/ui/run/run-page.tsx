import { Box } from 'ink';
import type { ReactElement } from 'react';
import { pluralize } from '../../domain/base/count-text.ts';
import { describeTypicalDuration } from '../../domain/base/duration.ts';
import { getChoicePrompt } from '../../domain/run/choices/choices.ts';
import { isDownAfterTask } from '../../domain/run/kinds.ts';
import { getStepDurationKind } from '../../domain/run/machine/node-steps.ts';
import { getCurrentStep, isAwaitingStorage, isStopped } from '../../domain/run/machine/transitions.ts';
import { getOwnStep, listDoneNodeDurations } from '../../state/run/run-summary.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import { AnswerRow, ChoiceList, FactList, Section } from '../components/frame.tsx';
import { LineList, LineText, TitleRule } from '../components/lines.tsx';
import { scrollWheelSteps, useMouseArea } from '../components/mouse-areas.tsx';
import { ShortTable } from '../components/short-table.tsx';
import type { PageProps } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { getRunPageName, getRunProgress } from '../pages/run-view.ts';
import { adviceLines } from './advice-lines.ts';
import { getActionKey } from './choice-keys.ts';
import { findPodWithCrashLog } from './crash-log.ts';
import { RunLogPanes } from './log-panes.tsx';
import { getRunPageText } from './page-text.ts';
import { layoutRunPage, type RunLayout } from './run-layout.ts';
import { nodeProgressLines, withRunBar } from './step-lines.ts';
import { useNow, useRun } from './use-run.ts';

/** A step, the wait for the storage and a trial each have a clock. A question or a stop has none, and is drawn once. */
const showsSeconds = ({ state, trialEndsAt }: RunProgress): boolean =>
  state.phase === 'working' || isAwaitingStorage(state) || trialEndsAt !== null;

interface RunSectionListProps extends Omit<PageProps, 'rows'> {
  readonly run: RunProgress;
  readonly layout: RunLayout;
  readonly now: number;
}

function RunSectionList({ screen, run, layout, now, columns }: RunSectionListProps): ReactElement {
  const { page, steps, checklist, facts, factRows, rowFacts, command, advice, choices, gap } = layout;
  const { state } = run;
  const frame = { gap, columns };
  const countMore = (count: number, noun: string): string =>
    count > 0 ? `${pluralize(count, `more ${noun}`)} in the details` : '';
  const crashHint = findPodWithCrashLog(screen, run) && `${getActionKey(screen, 'run-crash-log')} crash log`;
  const hiddenFacts = page.facts.length + page.moreFacts.length - facts.length - Number(advice.length > 0);
  const usualTime = describeTypicalDuration(listDoneNodeDurations(run), getStepDurationKind(state));
  return (
    <>
      {steps.length > 0 && (
        <Section
          title={getCurrentStep(state)?.node.name ?? ''}
          hint={isDownAfterTask(state.plan.task) ? '' : usualTime}
          {...frame}
        >
          <LineList lines={nodeProgressLines(steps, checklist, now, columns)} />
        </Section>
      )}
      {facts.length > 0 && (
        <Section
          title={layout.table ? page.title : `▸ ${getCurrentStep(state)?.node.name} · ${page.title}`}
          hint={[crashHint, countMore(hiddenFacts, 'fact')].filter(Boolean).join('   ')}
          {...frame}
        >
          <FactList facts={facts} columns={columns} rows={factRows} />
        </Section>
      )}
      {rowFacts.length > 0 && (
        <Section
          title={`with "${getChoicePrompt('all workers', state)?.word}", one by one and without a question`}
          {...frame}
        >
          <FactList facts={rowFacts} columns={columns} rows={0} />
        </Section>
      )}
      {command.length > 0 && (
        <Section
          title="command"
          hint={state.pendingConfirmation?.command.parts ? 'checks again before the reboot' : ''}
          {...frame}
        >
          <LineList lines={command} />
        </Section>
      )}
      {advice.length + choices.length > 0 && (
        <Section
          title={isStopped(state) || state.phase === 'ended' ? 'what now' : 'if you cannot wait'}
          hint={countMore(page.otherChoices.length, 'choice')}
          {...frame}
        >
          <LineList lines={adviceLines(advice, columns)} />
          <ChoiceList choices={choices} columns={columns} />
        </Section>
      )}
    </>
  );
}

interface RunPageProps extends PageProps {
  readonly field: ReactElement | null;
}

const formatLineRange = (top: number, shown: number, all: number): string =>
  shown >= all ? '' : `lines ${top + 1}–${top + shown} of ${all}`;

function RunFrame({
  screen,
  run,
  scrolled,
  columns,
  rows,
  field,
}: RunPageProps & { readonly run: RunProgress; readonly scrolled: number }): ReactElement {
  const now = useNow(screen, showsSeconds(run));
  const layout = layoutRunPage(screen, run, columns, rows, now);
  const { page, table, height, visibleRows, prompt, gap, log, logRows } = layout;
  const top = Math.min(scrolled, height - visibleRows);
  const node = getCurrentStep(run.state)?.node;
  return (
    <>
      <Box flexDirection="column" overflow="hidden">
        <Box flexDirection="column" flexShrink={0}>
          <AnswerRow answer={withRunBar(page, columns)} columns={columns} />
          {table && <ShortTable headings={table.headings} rows={table.rows} columns={columns} />}
          <LineList lines={table?.folded ?? []} />
          <Box flexDirection="column" height={visibleRows} overflow="hidden">
            <Box flexDirection="column" flexShrink={0} marginTop={-top}>
              <RunSectionList screen={screen} run={run} layout={layout} now={now} columns={columns} />
            </Box>
          </Box>
          {visibleRows < height && <TitleRule title={formatLineRange(top, visibleRows, height)} columns={columns} />}
        </Box>
      </Box>
      {prompt && (
        <Box flexDirection="column" flexShrink={0} marginTop={gap}>
          {field ?? <LineText line={prompt} />}
        </Box>
      )}
      {logRows > 0 && node && (
        <RunLogPanes node={node} output={getOwnStep(run)?.output ?? []} shown={log} columns={columns} rows={logRows} />
      )}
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
    <Box ref={area} flexDirection="column" height={rows} overflow="hidden">
      {text && (
        <Section title={text.title} hint={formatLineRange(top, rows - 1, text.lines.length)} columns={columns}>
          <LineList lines={text.lines.slice(top, top + rows - 1)} />
        </Section>
      )}
      {run && !text && <RunFrame {...props} run={run} scrolled={scrolled} />}
    </Box>
  );
}
