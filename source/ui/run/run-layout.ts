import { formatClockTime } from '../../domain/base/clock-time.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { describeRunChoice, isRunChoice } from '../../domain/run/choices/choices.ts';
import { listPendingInterruptions } from '../../domain/run/drain/pending-forecast.ts';
import { formatRunHeading } from '../../domain/run/kinds.ts';
import { describeChoiceEffects } from '../../domain/run/machine/dialogue.ts';
import { getCurrentStep, isInFinalCheck } from '../../domain/run/machine/transitions.ts';
import { describeTrialCountdown } from '../../domain/run/machine/trial.ts';
import { getRunConfirmationText } from '../../domain/run/overview/run-text.ts';
import type { Statement } from '../../domain/run/overview/statement.ts';
import { describeRunLeftovers } from '../../domain/run/recheck/leftovers.ts';
import type { RunAction, RunPhase, RunState } from '../../domain/run/types.ts';
import { describeUndoneChanges } from '../../domain/run/undo/move-back-text.ts';
import { isMovingBack } from '../../domain/run/undo/undo-state.ts';
import { getOwnStep } from '../../state/run/run-summary.ts';
import type { RunProgress, RunView } from '../../state/run/run-view.ts';
import { joinToFit } from '../../text/width.ts';
import type { RunLogName } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { formatOpenFieldHint } from '../pages/confirm-field.ts';
import { getRunPageName, getRunProgress, getVisibleRunLog } from '../pages/run-view.ts';
import { forecastSummaryLines, statementLines } from '../text/forecast-lines.ts';
import { blankLine, bulletLines, type Line, toLine, wrapHanging } from '../text/lines.ts';
import { wizardStepsLine } from '../upgrade/target-page.ts';
import { nodeListLines } from './node-list.ts';
import { buildScreenOverview } from './overview.ts';
import { lineBuildersByPhase } from './phase-lines.ts';
import { layoutQuestion } from './question-lines.ts';
import { hasSpaceForGaps, type RunBodyInput } from './run-body.ts';
import { isNodeLate, nodeProgressLines } from './step-progress.ts';

interface RunPageBody {
  readonly title: string;
  readonly lines: readonly Line[];
}

const confirmTitlesByAction: Partial<Readonly<Record<RunAction, (name: string) => string>>> = {
  apply: (name) => `before ${name} is changed`,
  keep: (name) => `the trial on ${name}`,
};

const formatConfirmTitle = (name: string, action: RunAction): string =>
  (confirmTitlesByAction[action] ?? (() => `before ${name} goes down`))(name);

const titlesByPhase: Readonly<Record<RunPhase, (name: string, action: RunAction, state: RunState) => string>> = {
  preparing: () => 'before the first node',
  checking: (name, action) => `checking ${formatConfirmTitle(name, action)}`,
  confirming: formatConfirmTitle,
  working: (name) => `${name} in progress`,
  between(name, _, state) {
    if (isMovingBack(state)) return 'moving the pods back';
    return isInFinalCheck(state) ? 'final check' : `before ${name}`;
  },
  paused: () => '',
  failed: () => '',
  ended: () => 'summary',
};

function missedEventLines({ screen, run, columns }: RunBodyInput): readonly Line[] {
  if (screen.view.getState().upgrade.run.isNewsRead || run.meanwhile.length === 0) return [];
  return [toLine(' While you were away:', 'bold'), ...bulletLines(run.meanwhile, columns, '·', 'plain'), blankLine];
}

/** The countdown shows in every phase, because a configuration on trial reverts by itself. */
function trialCountdownLines({ run, now, columns }: RunBodyInput): readonly Line[] {
  const { trialEndsAt, state } = run;
  if (trialEndsAt === null) return [];
  return wrapHanging(' ▲ ', describeTrialCountdown(state, trialEndsAt - now), columns, 'warning');
}

const isReportOpen = (screen: Screen, { state }: RunProgress): boolean =>
  state.phase === 'ended' && getPageViewState(screen, 'report').isWhole;

/** These come before the text of every phase. */
function noticeLines(input: RunBodyInput): readonly Line[] {
  const { state, problem } = input.run;
  const cannotContinue = state.phase === 'ended' ? '' : 'the run cannot continue, because it cannot be recorded: ';
  return [
    ...(problem === null ? [] : wrapHanging(' ✖ ', cannotContinue + problem, input.columns, 'blocked')),
    ...trialCountdownLines(input),
    ...missedEventLines(input),
  ];
}

function buildRunBody(input: RunBodyInput): RunPageBody {
  const { screen, run } = input;
  const { state } = run;
  const name = getCurrentStep(state)?.node.name ?? '';
  return {
    title: isReportOpen(screen, run) ? 'report' : titlesByPhase[state.phase](name, state.action, state),
    lines: [...noticeLines(input), ...lineBuildersByPhase[state.phase](input)],
  };
}

function buildBodyWithoutRun(view: Exclude<RunView, { readonly kind: 'ours' }>, columns: number): RunPageBody {
  switch (view.kind) {
    case 'looking':
      return { title: 'no run yet', lines: [toLine(' … looking for an unfinished run', 'dim')] };
    case 'none':
      return {
        title: 'no run',
        lines: wrapHanging(
          ' ',
          `No run yet. Press ${keyLabel('start-run', 'R')} on page 4 (commands) to start one. No node goes down before you confirm it.`,
          columns,
        ),
      };
    case 'theirs':
      return { title: 'another talos-tui', lines: wrapHanging(' ▲ ', view.text, columns, 'warning') };
    case 'broken':
      return { title: 'no run can start', lines: wrapHanging(' ✖ ', view.text, columns, 'blocked') };
  }
}

/** Returns the text that replaces the page while the user confirms a choice, or null at other times. */
function buildChoiceConfirmBody(screen: Screen, columns: number, isBrief: boolean): RunPageBody | null {
  const { field } = getPageViewState(screen, 'run');
  const run = getRunProgress(screen.upgrade.run.getState());
  if (!field || !isRunChoice(field.kind) || !run) return null;
  const { state } = run;
  const { label, does } = describeRunChoice(field.kind, state, getOwnStep(run)?.reported ?? null);
  // A move undoes the temporary changes itself, so the user needs no commands for that.
  const undone = field.kind === 'move back' ? describeUndoneChanges(state) : [];
  const remaining = undone.length > 0 ? { ...state, temporary: undefined } : state;
  // The description of the choice already has some of these sentences.
  const left = (['end talosctl', 'uncordon'].includes(field.kind) ? [] : describeRunLeftovers(remaining)).filter(
    (text) => !does.includes(text),
  );
  return {
    title: label,
    lines: [
      ...wrapHanging(' ', does, columns, 'warning'),
      ...statementLines(describeChoiceEffects(field.kind, state, isBrief ? 2 : Infinity), columns),
      ...undone.flatMap((text) =>
        wrapHanging(' · ', `${text} For the commands, press Esc, then ${keyLabel('details', 'd')}.`, columns),
      ),
      ...left.flatMap((text) => wrapHanging(' · ', `now: ${text}`, columns)),
      ...(isBrief && field.kind === 'all workers'
        ? [toLine(` To list all applications, press Esc twice, then ${keyLabel('details', 'd')}.`, 'dim')]
        : []),
    ],
  };
}

/** Holds the lines of the run page, fitted to the available space. */
interface RunLayout {
  /** These lines hold the run's heading and its nodes. */
  readonly above: readonly Line[];
  /** The body appears below a rule with its title, if it has any text. */
  readonly body: RunPageBody;
  /** The first visible line of the body and the number of visible lines. */
  readonly top: number;
  readonly bodyRows: number;
  /** This includes the log's title line, and is 0 if there is no space for the log. */
  readonly logRows: number;
  /** What the step will interrupt. It stands right above the prompt, and never scrolls. */
  readonly forecast: readonly Line[];
  /** The prompt line, or null if there is no prompt. The open field takes its place. */
  readonly question: Line | null;
  /** The question shows all that the user must see to confirm the remaining workers. */
  readonly isRowShown: boolean;
}

/** What the user chose has no mark. */
const headlineLines = (headline: Statement, columns: number): readonly Line[] =>
  headline.role === 'fact' ? wrapHanging(' ', headline.text, columns, 'bold') : statementLines([headline], columns);

/** E.g. "Upgrade homelab v1.13.1 → v1.13.3 · 1 of 3 done · about 6 min left · started 04:20", and how the run stands. */
function headingLines({
  run: { state, startedAt },
  overview: { progress, row, headline },
  columns,
}: RunBodyInput): readonly Line[] {
  const parts = [formatRunHeading(state.plan), ...progress, `started ${formatClockTime(startedAt)}`];
  return [
    toLine(` ${joinToFit(parts, columns - 2)}`, headline ? 'plain' : 'bold'),
    ...(row === null
      ? []
      : wrapHanging(' ', `${row}. ${keyLabel('pause', 'p')} pauses after this one.`, columns, 'accent')),
    ...(headline ? headlineLines(headline, columns) : []),
  ];
}

function confirmPromptLine(screen: Screen, run: RunProgress): Line | null {
  const prompt = getRunConfirmationText(run.state);
  const { question, isHeld } = screen.view.getState().upgrade.run;
  const { field } = getPageViewState(screen, 'run');
  if (!prompt || screen.upgrade.run.getState().kind !== 'ours' || screen.cluster().readOnly) return null;
  if (run.problem !== null) return null;
  if (question === null || isHeld) return toLine(' … preparing the question', 'dim');
  // No node prompt is shown while the open field confirms a choice such as "skip", which has its own text.
  if (field && isRunChoice(field.kind)) return null;
  return toLine(` ▸ ${formatOpenFieldHint(prompt)}`, 'bold');
}

/** A log needs a title and two lines. */
const minLogRows = 3;

/** This many rows are reserved for the text, an open log and the nodes, so that the progress bars rarely change layout. */
const usualBody = 4;
const usualLog = 8;
const minNodes = 3;

/** The heading, the title, one line of text and the prompt. */
const minRowsBesideForecast = 4;

const titleAndPromptRows = 2;

const logHeightShare = 1 / 3;

/** On a very small page, the node list gets at most this share of the height. */
const maxNodesHeightShare = 0.5;

/** talosctl has output only during a step, whereas the kernel log is always available. */
const shouldShowLog = (phase: RunPhase, log: RunLogName): boolean =>
  phase === 'working' || phase === 'failed' ? log !== 'none' : phase !== 'ended' && log === 'kernel';

/**
 * Lists the nodes, with the phases of the node in progress below its row.
 * @param below - the number of lines that the rest of the page needs
 */
function nodeLinesWithProgress(input: RunBodyInput, rows: number, below: number): readonly Line[] {
  // The report has its own table of nodes.
  if (isReportOpen(input.screen, input.run)) return [];
  const work = nodeProgressLines(input, rows - Math.min(input.overview.nodes.length, minNodes) - below);
  const share = Math.max(Math.floor(rows * maxNodesHeightShare) - work.length, work.length > 0 ? minNodes : 1);
  // The body text takes priority over the rows of waiting nodes, which get only the space that is left.
  return nodeListLines(input, Math.max(Math.min(share, minNodes), rows - work.length - below), work);
}

function pendingForecastLines(state: RunState, columns: number, rows: number): readonly Line[] {
  const lines = forecastSummaryLines(listPendingInterruptions(state), getCurrentStep(state)?.node.name ?? '', columns);
  return lines.slice(0, Math.max(0, rows - minRowsBesideForecast));
}

/** A stop, a summary or a choice that would need scrolling is cut short. The rest is one key away. */
export function layoutRunPage(screen: Screen, columns: number, pageRows: number, now: number): RunLayout {
  const whole = arrangePage(screen, columns, pageRows, now, false);
  const isNodeQuestion = whole.question !== null;
  return isNodeQuestion || whole.body.lines.length <= whole.bodyRows
    ? whole
    : arrangePage(screen, columns, pageRows, now, true);
}

/** Gives space first to the prompt, then to the nodes and the text, and last to the log. */
function arrangePage(screen: Screen, columns: number, pageRows: number, now: number, isBrief: boolean): RunLayout {
  const rows = pageRows - Math.min(1, wizardStepsLine(screen, columns).length);
  const view = screen.upgrade.run.getState();
  const run = getRunProgress(view);
  const page = screen.view.getState().upgrade.run;
  const scrolled = getPageViewState(screen, getRunPageName(view)).top;
  if (!run || view.kind === 'looking' || view.kind === 'none' || view.kind === 'broken') {
    const body = view.kind === 'ours' ? { title: '', lines: [] } : buildBodyWithoutRun(view, columns);
    return { above: [], body, top: 0, bodyRows: rows - 1, logRows: 0, forecast: [], question: null, isRowShown: false };
  }
  const overview = buildScreenOverview(screen, run, now);
  const question = confirmPromptLine(screen, run);
  const sheet = buildChoiceConfirmBody(screen, columns, isBrief);
  const interruptions = sheet ? [] : pendingForecastLines(run.state, columns, rows);
  const known = { screen, run, overview, now, columns, isBrief };
  const heading = headingLines(known);
  const gap = hasSpaceForGaps(screen) ? [blankLine] : [];
  const fixedLines = [...gap, ...heading, ...gap, ...noticeLines(known), ...interruptions];
  const fixedRows = fixedLines.length + Math.min(minNodes, overview.nodes.length) + titleAndPromptRows;
  const input = { ...known, questionRows: rows - fixedRows };
  const body = sheet ?? buildRunBody(input);
  const row = sheet ? [] : layoutQuestion(input).row;
  const forecast = [...interruptions, ...row];
  const { length } = body.lines;
  const titleRows = Math.min(1, length);
  const questionRows = forecast.length + Number(question !== null);
  const log = getVisibleRunLog(page, view, isNodeLate(run, now));
  const wantsLog = sheet === null && shouldShowLog(run.state.phase, log);
  // A log that nobody asked for gets only the rows that are left over.
  const isLogReserved = wantsLog && page.log !== null;
  const below =
    Math.max(usualBody, length + 1) +
    (isLogReserved ? Math.max(usualLog, Math.floor(rows * logHeightShare)) : 0) +
    questionRows;
  const theirs = view.kind === 'theirs' ? wrapHanging(' ▲ ', view.text, columns, 'warning') : [];
  const above = [
    ...gap,
    ...heading,
    ...theirs,
    ...nodeLinesWithProgress(input, rows - 2 * gap.length - heading.length, below),
    ...gap,
  ].slice(0, Math.max(1, rows - 2 - questionRows));
  const freeRows = Math.max(0, rows - above.length - titleRows - questionRows);
  const hasLog = wantsLog && freeRows - length >= minLogRows;
  const bodyRows = hasLog ? length : freeRows;
  return {
    above,
    body,
    top: Math.min(scrolled, Math.max(0, length - bodyRows)),
    bodyRows,
    logRows: hasLog ? freeRows - length : 0,
    forecast,
    question,
    isRowShown: row.length > 0,
  };
}
