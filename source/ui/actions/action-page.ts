import { describeStepGoal, describeStepPurpose } from '../../domain/actions/purpose.ts';
import { isActionInProgress } from '../../domain/actions/state-machine.ts';
import { forecastForQuestion } from '../../domain/actions/stop-offer.ts';
import type { ActionState, ActionStep } from '../../domain/actions/types.ts';
import { capitalize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { formatDuration } from '../../domain/base/duration.ts';
import type { Answer, Fact } from '../../domain/base/frame.ts';
import { forecastInterruptions } from '../../domain/forecast/interruptions.ts';
import { toWholeFact } from '../../domain/run/page/facts.ts';
import { listOutageFacts } from '../../domain/run/page/question.ts';
import { answerStopOffer, getOpenStopOffer } from '../../state/actions/stop-offer.ts';
import { fitToWidth, maxWidth, padEnd, truncateMiddle } from '../../text/width.ts';
import { listStepRisks, movesPods } from '../../views/cost-summary.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { type ConfirmPrompt, defineConfirmField, formatOpenFieldHint } from '../pages/confirm-field.ts';
import { emptyContent, type PageContent, type PageDefinition } from '../pages/page.ts';
import { compactCommandLines, fullCommandLines } from '../text/command-lines.ts';
import { forecastListLines } from '../text/forecast-lines.ts';
import { factLines, sectionLine } from '../text/frame-lines.ts';
import { blankLine, type Line, span, toLine, wrapHanging } from '../text/lines.ts';
import { getSpinnerFrame } from '../text/progress.ts';
import {
  type ActionStepStatus,
  describeActionOutcome,
  getActionStepStatus,
  getCurrentActionStep,
  getSelectedActionStep,
  getUnfinishedAction,
  listActionSteps,
  type StepWithProgress,
  stylesByStatus,
} from './action-view.ts';
import { onActionPageClose } from './commands.ts';

/** The answer, the title, the command and the field, with the rows between them. */
const rowsAroundQuestion = 8;

const listEffects = ({ does, goal, outage }: ActionStep): readonly string[] =>
  does.filter((text) => text !== goal && text !== outage);

function listQuestionFacts(step: ActionStep, isDrain: boolean): readonly Fact[] {
  const { stopOffer } = step;
  const later = 'The pod stops only during the drain, which you confirm next.';
  return [
    ...(isDrain ? listOutageFacts(forecastForQuestion(step)) : []),
    toWholeFact('risk', 'warning', stopOffer ? [stopOffer.text] : listStepRisks(step)),
    toWholeFact('effect', 'plain', stopOffer ? [later] : listEffects(step)),
  ];
}

function listStepFacts({ plan }: ActionState, at: StepWithProgress): readonly Fact[] {
  const { step, progress } = at;
  const news = progress.text === null ? [] : [progress.text];
  const now = toWholeFact('now', 'plain', news);
  const blocked = toWholeFact('blocked', 'failure', step.blocked);
  const risk = toWholeFact('risk', 'warning', step.warnings);
  const effect = toWholeFact('effect', 'plain', listEffects(step));
  switch (getActionStepStatus(at)) {
    case 'waiting':
      return [blocked, toWholeFact('risk', 'warning', listStepRisks(step)), effect];
    case 'confirming':
      return [...listQuestionFacts(step, movesPods(plan.request, step)), now];
    case 'failed':
      return [toWholeFact('error', 'failure', news), risk];
    case 'refused':
      return progress.hasChanged ? [blocked, now] : [blocked];
    case 'done':
      return [toWholeFact('effect', 'plain', news)];
    case 'skipped':
      return [now];
    default:
      return [now, toWholeFact('risk', 'warning', step.outage ? [step.outage] : []), effect];
  }
}

const columnGapText = '  ';
const maxNameWidth = 40;

function needsLiveClock(screen: Screen): boolean {
  const state = getUnfinishedAction(screen);
  return state !== null && (isActionInProgress(state) || getCurrentActionStep(state)?.progress.state === 'checking');
}

const getDisplayTime = (screen: Screen): number => (needsLiveClock(screen) ? screen.now() : screen.cluster().clock);

function stepDurationText({ progress: { startedAt, endedAt, state } }: StepWithProgress, now: number): string {
  const end = endedAt ?? (state === 'working' || state === 'watching' ? now : null);
  return startedAt === null || end === null ? '' : formatDuration(end - startedAt);
}

/** The question in row 2 says that the step waits. */
const describeRowStatus = (status: ActionStepStatus): string =>
  status === 'confirming' ? 'next' : stylesByStatus[status].label;

/** Each row shows its last event, except for the selected one, whose event is among the facts. */
function stepRows(steps: readonly StepWithProgress[], selected: StepWithProgress, now: number): readonly Line[] {
  const nameWidth = Math.min(maxNameWidth, maxWidth(steps.map(({ step }) => step.name)));
  const statusWidth = maxWidth(steps.map((at) => describeRowStatus(getActionStepStatus(at))));
  const times = steps.map((at) => stepDurationText(at, now));
  const timeWidth = maxWidth(times);
  return steps.map((at, index) => {
    const status = getActionStepStatus(at);
    const { glyph, tone } = stylesByStatus[status];
    const time = timeWidth === 0 ? '' : `${fitToWidth(times[index] ?? '', timeWidth, 'right')}${columnGapText}`;
    return [
      span(`${glyph ?? getSpinnerFrame(now)} `, tone),
      span(
        `${padEnd(truncateMiddle(at.step.name, nameWidth), nameWidth)}${columnGapText}`,
        tone === 'dim' ? 'plain' : tone,
      ),
      span(`${fitToWidth(describeRowStatus(status), statusWidth)}${columnGapText}${time}`, tone),
      span(at.index === selected.index ? '' : (at.progress.text ?? ''), 'dim'),
    ];
  });
}

function getStepQuestion(state: ActionState | null): ConfirmPrompt | null {
  const step = state && getCurrentActionStep(state)?.step;
  return step ? (step.stopOffer ?? { word: step.word, purpose: describeStepPurpose(state.plan, step) }) : null;
}

function askAboutStep({ plan }: ActionState, step: ActionStep): string {
  if (step.stopOffer) return `Stop ${step.stopOffer.pod} to drain ${step.name}?`;
  return `${capitalize(describeStepGoal(plan, step))}?`;
}

function getActionAnswer(state: ActionState, now: number): Answer {
  const steps = listActionSteps(state);
  const at = steps.length === 1 ? steps[0] : getCurrentActionStep(state);
  if (!at) {
    const mood = steps.every(({ progress }) => progress.state === 'done') ? 'done' : 'warning';
    return { mood, text: `${capitalize(state.plan.title)}: ${describeActionOutcome(state)}.` };
  }
  const status = getActionStepStatus(at);
  const aside = steps.length === 1 ? stepDurationText(at, now) : `step ${at.index + 1} of ${steps.length}`;
  if (status === 'confirming') return { mood: 'plain', text: askAboutStep(state, at.step), aside };
  const text = `${capitalize(describeStepGoal(state.plan, at.step))}: ${stylesByStatus[status].label}.`;
  return { mood: stylesByStatus[status].mood, text, aside };
}

const getCommandText = (screen: Screen, { command, instead }: ActionStep): string | null =>
  command ? screen.upgrade.shown(command) : instead;

function buildPageContent(screen: Screen, columns: number): PageContent {
  const state = screen.sources.actions.getState();
  const at = getSelectedActionStep(screen);
  if (!state || !at) {
    const text = `No action is running. Press ${keyLabel('actions', 'a')} on a node to see its actions.`;
    return { ...emptyContent, answer: { mood: 'plain', text } };
  }
  const steps = listActionSteps(state);
  // The answer says all that a single step's row would.
  const listed = steps.length === 1 ? [] : steps;
  const now = getDisplayTime(screen);
  const { isWhole } = getPageViewState(screen, 'action');
  const room = isWhole ? Infinity : screen.layout().page - rowsAroundQuestion;
  const forecast = isWhole
    ? forecastListLines(forecastInterruptions(at.step.forecastRequest), at.step.name, columns)
    : [];
  const details = [...forecast, ...factLines(listStepFacts(state, at), columns, room)];
  return {
    answer: getActionAnswer(state, now),
    head: [],
    rows: stepRows(listed, at, now),
    keys: listed.map(({ step }) => step.key),
    initial: at.step.key,
    title: details.length === 0 ? '' : stylesByStatus[getActionStepStatus(at)].title,
    details,
  };
}

function commandSectionLines(screen: Screen, columns: number): readonly Line[] {
  const step = getSelectedActionStep(screen)?.step;
  if (!step || step.stopOffer) return [];
  const text = getCommandText(screen, step);
  if (text === null) return [];
  const hint = step.command ? '' : 'talos-tui does the same through the Kubernetes API';
  const lines = getPageViewState(screen, 'action').isWhole
    ? fullCommandLines(text, columns)
    : compactCommandLines([text], columns);
  // Row 2 asks about the current step, which need not be the selected one.
  const state = getUnfinishedAction(screen);
  const isAnother = state && getCurrentActionStep(state)?.step !== step;
  return [blankLine, sectionLine(isAnother ? `command for ${step.name}` : 'command', hint), ...lines];
}

/** An open field stands under these lines. */
function promptLines(screen: Screen, columns: number): readonly Line[] {
  const state = getUnfinishedAction(screen);
  const current = state && getCurrentActionStep(state);
  if (!current) return [];
  if (screen.cluster().readOnly) return [blankLine, toLine(' This context is read-only.', 'warning')];
  if (current.progress.state === 'failed' && current.index < state.plan.steps.length - 1)
    return [blankLine, toLine(' Going back cancels the remaining steps.', 'dim')];
  const asked = getStepQuestion(state);
  if (current.progress.state !== 'confirming' || !asked) return [];
  if (getPageViewState(screen, 'action').field) return [blankLine];
  const { question, isHeld } = screen.view.getState().action;
  if (question === null || isHeld) return [blankLine, toLine(' … preparing the question', 'dim')];
  return [blankLine, ...wrapHanging(' ▸ ', formatOpenFieldHint(asked), columns, 'bold')];
}

const confirmationField = defineConfirmField('action', {
  ask: (screen) => getStepQuestion(getUnfinishedAction(screen)),
  confirmed({ sources: { actions } }, { ticket, state }) {
    const now = actions.getState();
    if (now?.ticket === ticket && getOpenStopOffer(now)) return answerStopOffer(actions, true);
    return actions.confirm(ticket, state.text) ? null : 'something has changed; checking again';
  },
});

/** This page shows a running action's steps, confirmation question and results. */
export const actionPage: PageDefinition = {
  source: ({ sources }) => ({ store: sources.actions }),
  content: buildPageContent,
  last: (screen, columns) => [...commandSectionLines(screen, columns), ...promptLines(screen, columns)],
  field: confirmationField,
  fieldFooter: () => blankLine,
  isTicking: needsLiveClock,
  onClose: onActionPageClose,
};
