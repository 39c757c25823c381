import { describeStepPurpose } from '../../domain/actions/purpose.ts';
import { isActionInProgress } from '../../domain/actions/state-machine.ts';
import { forecastForQuestion } from '../../domain/actions/stop-offer.ts';
import type { ActionState, ActionStep } from '../../domain/actions/types.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { formatDuration } from '../../domain/base/duration.ts';
import type { Answer, Fact } from '../../domain/base/frame.ts';
import { forecastInterruptions } from '../../domain/forecast/interruptions.ts';
import { toWholeFact } from '../../domain/run/page/facts.ts';
import { listOutageFacts } from '../../domain/run/page/question.ts';
import { answerStopOffer, getOpenStopOffer } from '../../state/actions/stop-offer.ts';
import { fitToWidth, maxWidth, padEnd, truncateMiddle } from '../../text/width.ts';
import { clusterTitle, type Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { type ConfirmPrompt, defineConfirmField, formatConfirmHint } from '../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { compactCommandLines, fullCommandLines } from '../text/command-lines.ts';
import { forecastListLines } from '../text/forecast-lines.ts';
import { answerLines, factLines, sectionLine } from '../text/frame-lines.ts';
import { keyHintLines } from '../text/key-lines.ts';
import {
  blankLine,
  bulletLines,
  type Line,
  span,
  statusGlyphs,
  type Tone,
  toLine,
  wrapHanging,
} from '../text/lines.ts';
import { getSpinnerFrame } from '../text/progress.ts';
import {
  type ActionStepStatus,
  actionStatusGlyphs,
  actionStatusLabels,
  actionStatusTones,
  capitalize,
  describeActionProgress,
  findSelectedStepLog,
  getActionStepStatus,
  getCurrentActionStep,
  getSelectedActionStep,
  getUnfinishedAction,
  listActionSteps,
  type StepWithProgress,
} from './action-view.ts';
import { onActionPageClose, skipStepAction } from './commands.ts';

interface StepDetailsContext {
  readonly screen: Screen;
  readonly at: StepWithProgress;
  readonly columns: number;
}

const stepEffectLines = ({ at, columns }: StepDetailsContext): readonly Line[] =>
  bulletLines(at.step.does, columns, '•', 'plain');

const warningLines = ({ at, columns }: StepDetailsContext): readonly Line[] =>
  bulletLines(at.step.warnings, columns, statusGlyphs.warning, 'warning');

/** Shows the step's result, or what it is waiting for. */
function progressMessageLines({ at, columns }: StepDetailsContext, glyph: string, tone: Tone): readonly Line[] {
  return at.progress.text === null ? [] : wrapHanging(` ${glyph} `, at.progress.text, columns, tone);
}

function stepCommandLines({ screen, at, columns }: StepDetailsContext, heading: string): readonly Line[] {
  const { command, instead }: ActionStep = at.step;
  const text = command ? screen.upgrade.shown(command) : instead;
  if (text === null) return [toLine(' no command, because no endpoint reaches this node', 'dim')];
  const how = command ? ':' : ' through the Kubernetes API; same as:';
  return [toLine(` ${heading}${how}`, 'dim'), ...fullCommandLines(text, columns)];
}

function failureChoiceLines({ screen, columns }: StepDetailsContext): readonly Line[] {
  if (screen.cluster().readOnly) return [];
  return [
    blankLine,
    toLine(' What you can do:', 'bold'),
    ...keyHintLines(keyLabel('retry', 'r'), 'retry; checks and asks again', columns),
    ...(skipStepAction.unavailable(screen) === null
      ? keyHintLines(keyLabel('skip', 's'), 'skip this one', columns)
      : []),
    ...(findSelectedStepLog(screen) === null
      ? []
      : keyHintLines(keyLabel('service-log', 'l'), 'open the log', columns)),
  ];
}

function refusedLines(input: StepDetailsContext): readonly Line[] {
  const { at, columns } = input;
  // The progress message is left out if it only repeats the blockers.
  const message = at.progress.text;
  const isDuplicate = message === null || at.step.blocked.includes(message) || message === at.step.blocked.join('; ');
  return [
    ...bulletLines(at.step.blocked, columns, statusGlyphs.blocked, 'blocked'),
    ...(isDuplicate ? [] : progressMessageLines(input, '•', 'plain')),
    ...failureChoiceLines(input),
  ];
}

const isDrain = (screen: Screen): boolean => screen.sources.actions.getState()?.plan.request.kind === 'drain';

/** The answer, the hint, the node, the title, the command and the field. */
const rowsAroundQuestion = 8;

/** A drain asks in the form of a run's question. */
function drainQuestionLines({ screen, at: { step, progress }, columns }: StepDetailsContext): readonly Line[] {
  const { stopOffer, warnings, does } = step;
  const later = 'Nothing changes yet: you confirm the drain itself afterwards.';
  const facts: readonly Fact[] = [
    ...listOutageFacts(forecastForQuestion(step)),
    toWholeFact('risk', 'warning', stopOffer ? [stopOffer.text] : warnings),
    toWholeFact('effect', 'plain', stopOffer ? [later] : does),
    { label: 'now', mood: 'plain', items: progress.text === null ? [] : [progress.text] },
  ];
  const room = screen.layout().page - rowsAroundQuestion;
  return factLines(facts, columns, getPageViewState(screen, 'action').isWhole ? Infinity : room);
}

const detailBuildersByStatus: Readonly<Record<ActionStepStatus, (input: StepDetailsContext) => readonly Line[]>> = {
  waiting: (input) => [
    toLine(' Waiting for its turn. It is checked first, and you confirm it.', 'dim'),
    ...bulletLines(input.at.step.blocked, input.columns, statusGlyphs.warning, 'warning'),
    ...stepEffectLines(input),
    ...warningLines(input),
    ...stepCommandLines(input, 'Would run'),
  ],
  checking: (input) => [
    ...(input.at.progress.text === null
      ? [toLine(' … refreshing the cluster before asking')]
      : progressMessageLines(input, '…', 'plain')),
    ...stepEffectLines(input),
  ],
  confirming: (input) =>
    isDrain(input.screen)
      ? drainQuestionLines(input)
      : [
          ...warningLines(input),
          ...stepCommandLines(input, 'Will run'),
          ...stepEffectLines(input),
          ...progressMessageLines(input, '•', 'plain'),
        ],
  working: (input) => [
    ...progressMessageLines(input, '…', 'plain'),
    ...stepEffectLines(input),
    ...stepCommandLines(input, 'Running'),
  ],
  watching: (input) => [
    ...progressMessageLines(input, '…', 'plain'),
    ...stepEffectLines(input),
    ...stepCommandLines(input, 'Ran'),
  ],
  done: (input) => [...progressMessageLines(input, '✔', 'passed'), ...stepCommandLines(input, 'Ran')],
  failed: (input) => [
    ...progressMessageLines(input, '✖', 'blocked'),
    ...warningLines(input),
    ...stepCommandLines(input, 'Command'),
    ...failureChoiceLines(input),
  ],
  refused: refusedLines,
  skipped: (input) => [
    toLine(' – skipped, nothing changed'),
    ...progressMessageLines(input, '•', 'plain'),
    ...stepCommandLines(input, 'Would have run'),
  ],
};

function stepDetailLines(screen: Screen, at: StepWithProgress, columns: number): readonly Line[] {
  return detailBuildersByStatus[getActionStepStatus(at)]({ screen, at, columns });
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

/** With several steps, each row also shows its last event. A single step's event is in the details below. */
function stepRows(steps: readonly StepWithProgress[], now: number): readonly Line[] {
  const nameWidth = Math.min(maxNameWidth, maxWidth(steps.map(({ step }) => step.name)));
  const statusWidth = maxWidth(steps.map((at) => actionStatusLabels[getActionStepStatus(at)]));
  const times = steps.map((at) => stepDurationText(at, now));
  const timeWidth = maxWidth(times);
  return steps.map((at, index) => {
    const status = getActionStepStatus(at);
    const tone = actionStatusTones[status];
    const time = timeWidth === 0 ? '' : `${fitToWidth(times[index] ?? '', timeWidth, 'right')}${columnGapText}`;
    return [
      span(`${actionStatusGlyphs[status] ?? getSpinnerFrame(now)} `, tone),
      span(
        `${padEnd(truncateMiddle(at.step.name, nameWidth), nameWidth)}${columnGapText}`,
        tone === 'dim' ? 'plain' : tone,
      ),
      span(`${fitToWidth(actionStatusLabels[status], statusWidth)}${columnGapText}${time}`, tone),
      span(steps.length > 1 ? (at.progress.text ?? '') : '', 'dim'),
    ];
  });
}

function getStepQuestion(state: ActionState | null): ConfirmPrompt | null {
  const step = state && getCurrentActionStep(state)?.step;
  return step ? (step.stopOffer ?? { word: step.word, purpose: describeStepPurpose(state.plan, step) }) : null;
}

const describeOpenField = ({ stopOffer }: ActionStep): string =>
  stopOffer
    ? ` Confirm below. To leave the pod running, press Esc, then ${keyLabel('skip', 's')}.`
    : ' Confirm below, or press Esc twice to cancel.';

/** These lines show the question or the available keys, and never scroll. */
function promptLines(screen: Screen, state: ActionState, columns: number): readonly Line[] {
  const current = getCurrentActionStep(state);
  if (!current) return [toLine(' Enter goes back.', 'dim')];
  const status = getActionStepStatus(current);
  if (screen.cluster().readOnly) return [toLine(' this context is read-only', 'warning')];
  const isSingleStep = state.plan.steps.length === 1;
  if (status === 'refused' || status === 'failed') {
    if (isSingleStep) return [toLine(' Esc goes back.', 'dim')];
    const choices = `${keyLabel('retry', 'r')} retries, ${keyLabel('skip', 's')} skips, Esc cancels the rest`;
    return wrapHanging(' ', `${current.step.name}: ${choices}`, columns, 'bold');
  }
  if (status !== 'confirming') {
    const escapeHint = isActionInProgress(state)
      ? 'goes back; the action continues'
      : 'cancels; nothing has started yet';
    return [toLine(` Esc ${escapeHint}.`, 'dim')];
  }
  const { question, isHeld } = screen.view.getState().action;
  const asked = getStepQuestion(state);
  if (!asked || question === null || isHeld) return [toLine(' … preparing the question', 'dim')];
  const isOpen = getPageViewState(screen, 'action').field !== null;
  if (isSingleStep && isOpen) return [toLine(describeOpenField(current.step))];
  const hint = formatConfirmHint(asked, isOpen, 'skip');
  return wrapHanging(' ', isSingleStep ? hint : `${current.step.name}: ${hint}`, columns, 'bold');
}

const askAboutDrain = ({ name, stopOffer }: ActionStep): Answer => ({
  mood: 'plain',
  text: stopOffer ? `Stop ${stopOffer.pod} to drain ${name}?` : `Drain ${name}? It will stay cordoned.`,
});

function buildPageContent(screen: Screen, columns: number): PageContent {
  const state = screen.sources.actions.getState();
  const at = getSelectedActionStep(screen);
  if (!state || !at) {
    return {
      head: [toLine(' No action', 'bold')],
      rows: [],
      keys: [],
      title: '',
      details: [toLine(` No action is running. Press ${keyLabel('actions', 'a')} on a node to see its actions.`)],
    };
  }
  const steps = listActionSteps(state);
  const drain = findDrainToConfirm(screen);
  // With a single step, its row already shows the request's status.
  const status = steps.length === 1 ? [] : [describeActionProgress(state)];
  const title = [capitalize(state.plan.title), clusterTitle(screen), ...status].join(' · ');
  return {
    head: [
      ...(drain ? answerLines(askAboutDrain(drain), columns) : [toLine(` ${title}`, 'bold')]),
      ...promptLines(screen, state, columns),
    ],
    rows: stepRows(steps, getDisplayTime(screen)),
    keys: steps.map(({ step }) => step.key),
    initial: at.step.key,
    title: at.step.name,
    details: [
      ...(getPageViewState(screen, 'action').isWhole
        ? forecastListLines(forecastInterruptions(at.step.forecastRequest), at.step.name, columns)
        : []),
      ...stepDetailLines(screen, at, columns),
    ],
  };
}

function findDrainToConfirm(screen: Screen): ActionStep | null {
  const state = getUnfinishedAction(screen);
  const current = state && getCurrentActionStep(state);
  return current && isDrain(screen) && getActionStepStatus(current) === 'confirming' ? current.step : null;
}

function drainCommandLines(screen: Screen, columns: number): readonly Line[] {
  const { instead, stopOffer } = findDrainToConfirm(screen) ?? {};
  if (!instead || stopOffer) return [];
  return [sectionLine('through the Kubernetes API; same as', '', columns), ...compactCommandLines([instead], columns)];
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
  last: drainCommandLines,
  field: confirmationField,
  fieldFooter: (screen) => findDrainToConfirm(screen) && `Esc, then ${keyLabel('details', 'd')} lists all workloads.`,
  isTicking: needsLiveClock,
  onClose: onActionPageClose,
};
