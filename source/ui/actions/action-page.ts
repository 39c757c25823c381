import { isActionInProgress } from '../../domain/actions/machine.ts';
import { describeStepPurpose } from '../../domain/actions/purpose.ts';
import type { ActionState, ActionStep } from '../../domain/actions/types.ts';
import { formatDuration } from '../../domain/duration.ts';
import { actionKeyLabel } from '../../domain/own-keys.ts';
import { displayWidth, fitToWidth, padEnd, truncateMiddle } from '../../text/width.ts';
import { clusterTitle, type Screen } from '../core/screen.ts';
import { pageView } from '../pages/commands.ts';
import { type ConfirmQuestion, confirmField, confirmHint } from '../pages/confirm-field.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { exactCommandLines } from '../text/commands.ts';
import { keyLines } from '../text/key-lines.ts';
import { blank, hanging, type Line, span, statusGlyphs, type Tone, toLine } from '../text/lines.ts';
import { wheelAt } from '../text/progress.ts';
import {
  type ActionStepStatus,
  actionStatusGlyphs,
  actionStatusLabels,
  actionStatusTones,
  capital,
  describeActionProgress,
  getActionStepStatus,
  listActionSteps,
  logOfStep,
  openRequest,
  type StepAt,
  stepAtCursor,
  stepAtTurn,
} from './action-view.ts';
import { leaveAction, skipStep } from './commands.ts';

interface DetailsInput {
  readonly screen: Screen;
  readonly at: StepAt;
  readonly columns: number;
}

const items = (texts: readonly string[], sign: string, columns: number, tone: Tone): readonly Line[] =>
  texts.flatMap((text) => hanging(` ${sign} `, text, columns, tone));

const doesLines = ({ at, columns }: DetailsInput): readonly Line[] => items(at.step.does, '•', columns, 'plain');

const warningLines = ({ at, columns }: DetailsInput): readonly Line[] =>
  items(at.step.warnings, statusGlyphs.warning, columns, 'warning');

/** Shows the step's result, or what it is waiting for. */
function progressMessageLines({ at, columns }: DetailsInput, sign: string, tone: Tone): readonly Line[] {
  return at.progress.words === null ? [] : hanging(` ${sign} `, at.progress.words, columns, tone);
}

function exactly({ screen, at, columns }: DetailsInput, before: string): readonly Line[] {
  const { command, instead }: ActionStep = at.step;
  const text = command ? screen.upgrade.shown(command) : instead;
  if (text === null) return [toLine(' no command, because no endpoint reaches this node', 'dim')];
  const how = command ? ':' : ' through the Kubernetes API; same as:';
  return [toLine(` ${before}${how}`, 'dim'), ...exactCommandLines(text, columns)];
}

function choiceLines({ screen, columns }: DetailsInput): readonly Line[] {
  if (screen.cluster().readOnly) return [];
  return [
    blank,
    toLine(' What you can do:', 'bold'),
    ...keyLines(actionKeyLabel('retry', 'r'), 'retry; checks and asks again', columns),
    ...(skipStep.unavailable(screen) === null ? keyLines(actionKeyLabel('skip', 's'), 'skip this one', columns) : []),
    ...(logOfStep(screen) === null ? [] : keyLines(actionKeyLabel('service-log', 'l'), 'open the log', columns)),
  ];
}

function refusedLines(input: DetailsInput): readonly Line[] {
  const { at, columns } = input;
  // The machine's message may only repeat the blockers.
  const own = at.progress.words;
  const isDuplicate = own === null || at.step.blocked.includes(own) || own === at.step.blocked.join('; ');
  return [
    ...items(at.step.blocked, statusGlyphs.blocked, columns, 'blocked'),
    ...(isDuplicate ? [] : progressMessageLines(input, '•', 'plain')),
    ...choiceLines(input),
  ];
}

const lines: Readonly<Record<ActionStepStatus, (input: DetailsInput) => readonly Line[]>> = {
  waiting: (input) => [
    toLine(' Waiting for its turn. It is checked first, and you confirm it.', 'dim'),
    ...items(input.at.step.blocked, statusGlyphs.warning, input.columns, 'warning'),
    ...doesLines(input),
    ...warningLines(input),
    ...exactly(input, 'Would run'),
  ],
  checking: (input) => [
    ...(input.at.progress.words === null
      ? [toLine(' … refreshing the cluster before asking')]
      : progressMessageLines(input, '…', 'plain')),
    ...doesLines(input),
  ],
  confirming: (input) => [
    ...warningLines(input),
    ...exactly(input, 'Will run'),
    ...doesLines(input),
    ...progressMessageLines(input, '•', 'plain'),
  ],
  working: (input) => [...progressMessageLines(input, '…', 'plain'), ...doesLines(input), ...exactly(input, 'Running')],
  watching: (input) => [...progressMessageLines(input, '…', 'plain'), ...doesLines(input), ...exactly(input, 'Ran')],
  done: (input) => [...progressMessageLines(input, '✔', 'passed'), ...exactly(input, 'Ran')],
  failed: (input) => [
    ...progressMessageLines(input, '✖', 'blocked'),
    ...warningLines(input),
    ...exactly(input, 'Command'),
    ...choiceLines(input),
  ],
  refused: refusedLines,
  skipped: (input) => [
    toLine(' – skipped, nothing changed'),
    ...progressMessageLines(input, '•', 'plain'),
    ...exactly(input, 'Would have run'),
  ],
};

function stepDetails(screen: Screen, at: StepAt, columns: number): readonly Line[] {
  return lines[getActionStepStatus(at)]({ screen, at, columns });
}

const gap = '  ';
const maxNameWidth = 40;

function isTicking(screen: Screen): boolean {
  const state = openRequest(screen);
  return state !== null && (isActionInProgress(state) || stepAtTurn(state)?.progress.state === 'checking');
}

const getDisplayTime = (screen: Screen): number => (isTicking(screen) ? screen.now() : screen.cluster().clock);

function timeText({ progress: { startedAt, endedAt, state } }: StepAt, now: number): string {
  const end = endedAt ?? (state === 'working' || state === 'watching' ? now : null);
  return startedAt === null || end === null ? '' : formatDuration(end - startedAt);
}

/** With several steps, each row also shows its last event. A single step's event is in the details below. */
function stepRows(steps: readonly StepAt[], now: number): readonly Line[] {
  const width = (texts: readonly string[]): number => Math.max(0, ...texts.map(displayWidth));
  const nameWidth = Math.min(maxNameWidth, width(steps.map(({ step }) => step.name)));
  const statusWidth = width(steps.map((at) => actionStatusLabels[getActionStepStatus(at)]));
  const times = steps.map((at) => timeText(at, now));
  const timeWidth = width(times);
  return steps.map((at, index) => {
    const status = getActionStepStatus(at);
    const tone = actionStatusTones[status];
    const time = timeWidth === 0 ? '' : `${fitToWidth(times[index] ?? '', timeWidth, 'right')}${gap}`;
    return [
      span(`${actionStatusGlyphs[status] ?? wheelAt(now)} `, tone),
      span(`${padEnd(truncateMiddle(at.step.name, nameWidth), nameWidth)}${gap}`, tone === 'dim' ? 'plain' : tone),
      span(`${fitToWidth(actionStatusLabels[status], statusWidth)}${gap}${time}`, tone),
      span(steps.length > 1 ? (at.progress.words ?? '') : '', 'dim'),
    ];
  });
}

function getStepQuestion(state: ActionState | null): ConfirmQuestion | null {
  const step = state && stepAtTurn(state)?.step;
  return step ? { word: step.word, purpose: describeStepPurpose(state.plan, step) } : null;
}

/** These lines show the question or the available keys, and never scroll. */
function nextLine(screen: Screen, state: ActionState, columns: number): readonly Line[] {
  const turn = stepAtTurn(state);
  if (!turn) return [toLine(' Enter goes back.', 'dim')];
  const status = getActionStepStatus(turn);
  if (screen.cluster().readOnly) return [toLine(' this context is read-only', 'warning')];
  const isOnly = state.plan.steps.length === 1;
  if (status === 'refused' || status === 'failed') {
    if (isOnly) return [toLine(' Esc goes back.', 'dim')];
    const ways = `${actionKeyLabel('retry', 'r')} retries, ${actionKeyLabel('skip', 's')} skips, Esc cancels the rest`;
    return hanging(' ', `${turn.step.name}: ${ways}`, columns, 'bold');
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
  const isOpen = pageView(screen, 'action').field !== null;
  if (isOnly && isOpen) return [toLine(' Confirm below, or press Esc twice to cancel.')];
  const hint = confirmHint(asked, isOpen, 'skip');
  return hanging(' ', isOnly ? hint : `${turn.step.name}: ${hint}`, columns, 'bold');
}

function content(screen: Screen, columns: number): PageContent {
  const state = screen.sources.actions.getState();
  const at = stepAtCursor(screen);
  if (!state || !at) {
    return {
      head: [toLine(' No action', 'bold')],
      rows: [],
      keys: [],
      title: '',
      details: [toLine(` No action is running. Press ${actionKeyLabel('actions', 'a')} on a node to see its actions.`)],
    };
  }
  const steps = listActionSteps(state);
  // With a single step, its row already shows the request's status.
  const status = steps.length === 1 ? [] : [describeActionProgress(state)];
  const title = [capital(state.plan.title), clusterTitle(screen), ...status].join(' · ');
  return {
    head: [toLine(` ${title}`, 'bold'), ...nextLine(screen, state, columns)],
    rows: stepRows(steps, getDisplayTime(screen)),
    keys: steps.map(({ step }) => step.key),
    initial: at.step.key,
    title: at.step.name,
    details: stepDetails(screen, at, columns),
  };
}

const field = confirmField('action', {
  ask: (screen) => getStepQuestion(openRequest(screen)),
  confirmed: ({ sources }, { ticket, state }) =>
    sources.actions.confirm(ticket, state.text) ? null : 'something has changed; checking again',
});

/** This page shows a running action's steps, confirmation question and results. */
export const actionPage: PageDefinition = { content, field, isTicking, onClose: leaveAction };
