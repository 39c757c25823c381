import { formatNameList } from '../../domain/base/count-text.ts';
import { listDecisiveDifferences } from '../../domain/comparison/findings.ts';
import type { PlannedCommand } from '../../domain/preflight/plan.ts';
import { listCalls } from '../../domain/preflight/split-upgrade.ts';
import {
  getChoiceName,
  getChoicePrompt,
  listAvailableChoices,
  needsTypedConfirmation,
} from '../../domain/run/choices/choices.ts';
import { canChoose } from '../../domain/run/choices/prompts.ts';
import { getAwaitedBlockers } from '../../domain/run/drain/storage-wait.ts';
import { getCurrentStep, isInFinalCheck } from '../../domain/run/machine/transitions.ts';
import { canConfirmRow, listRowWorkers } from '../../domain/run/machine/worker-row.ts';
import { getRunConfirmationText } from '../../domain/run/overview/run-text.ts';
import { formatFacts, formatPage } from '../../domain/run/page/page.ts';
import { listRowFacts } from '../../domain/run/page/question.ts';
import type { PageChoice, RunPageData } from '../../domain/run/page/types.ts';
import { getDiagnosisKey, isAwaitingDiagnosis } from '../../domain/run/stop/diagnosis.ts';
import type { RunState, RunUserChoice } from '../../domain/run/types.ts';
import { planMoveBack } from '../../domain/run/undo/move-back.ts';
import { getRecordedPage, toRunFacts } from '../../state/run/run-summary.ts';
import type { RunProgress, RunView } from '../../state/run/run-view.ts';
import { createOption, type Question, type QuestionOption } from '../shared/question.ts';
import { maxPrintedItems, type PageReader } from './page-lines.ts';

export type AnswerIntent =
  | { readonly kind: 'confirm'; readonly ticket: number; readonly word: string }
  /** The user must first confirm this choice by typing its word. */
  | { readonly kind: 'want'; readonly choice: RunUserChoice }
  | { readonly kind: 'choose'; readonly choice: RunUserChoice }
  | { readonly kind: 'pause' | 'resume' | 'support' | 'back' | 'quit' };

export interface RunQuestion {
  readonly question: Question;
  readonly typed: AnswerIntent | null;
  readonly options: readonly AnswerIntent[];
  /** Words that work too, although the prompt does not name them. */
  readonly synonyms?: ReadonlyMap<string, AnswerIntent>;
}

/** A choice that awaits confirmation. It is valid only while the run's state key is unchanged. */
export interface PendingRunChoice {
  readonly choice: RunUserChoice;
  readonly stateKey: string;
}

/** What a choice acts on. If that changes, the user must see it again. */
function listChoiceTargets(state: RunState, choice?: RunUserChoice): readonly string[] {
  if (choice === 'move back') return planMoveBack(state)?.from.map(({ address }) => address) ?? [];
  if (choice !== 'accept' && choice !== 'accept all' && choice !== 'override') return [];
  const covered = [...getAwaitedBlockers(state), ...listDecisiveDifferences(state.comparison)];
  return covered.map(({ key, extent }) => `${key} ${extent}`);
}

/** The key changes with the node, the phase, the question, or what the choice acts on. */
export const getRunStateKey = (state: RunState, choice?: RunUserChoice): string =>
  [
    state.phase,
    state.at,
    state.ticket,
    ...(state.awaitedLease ? [state.awaitedLease.since] : []),
    ...listChoiceTargets(state, choice),
  ].join(' ');

type OptionWithIntent = readonly [QuestionOption, AnswerIntent];

const toIntent = (choice: RunUserChoice): AnswerIntent =>
  needsTypedConfirmation(choice) ? { kind: 'want', choice } : { kind: 'choose', choice };

/** The option has only a label, such as "skip", and no description. */
const toChoiceOption = (choice: RunUserChoice): OptionWithIntent => [
  createOption(getChoiceName(choice)),
  toIntent(choice),
];

const pauseOption: OptionWithIntent = [createOption('pause'), { kind: 'pause' }];
const resumeOption: OptionWithIntent = [createOption('continue'), { kind: 'resume' }];

function buildQuestion(key: string, text: readonly string[], offers: readonly OptionWithIntent[]): RunQuestion {
  return {
    question: { key, text, typed: null, options: offers.map(([option]) => option), other: null, isByLabel: true },
    typed: null,
    options: offers.map(([, intent]) => intent),
  };
}

const withTypedWord = (asked: RunQuestion, typed: Question['typed'], intent: AnswerIntent): RunQuestion => ({
  ...asked,
  question: { ...asked.question, typed },
  typed: intent,
});

type CommandFormatter = (command: PlannedCommand) => string;

const describeRowOffer = (state: RunState, word: string): readonly string[] => [
  `With "${word}", ${formatNameList(listRowWorkers(state).map(({ name }) => name))} follow without a question:`,
  ...formatFacts(listRowFacts(state), maxPrintedItems),
];

function buildStepConfirmation(
  { state }: RunProgress,
  page: RunPageData,
  formatCommand: CommandFormatter,
): RunQuestion | null {
  const turn = getCurrentStep(state);
  const confirm = getRunConfirmationText(state);
  const { pendingConfirmation } = state;
  if (!turn || !confirm || !pendingConfirmation) return null;
  const { name } = turn.node;
  const rowWord = canConfirmRow(state) ? getChoicePrompt('all workers', state)?.word : undefined;
  const offers: readonly OptionWithIntent[] = [
    ...(rowWord ? [[createOption(rowWord), { kind: 'choose', choice: 'all workers' }] as const] : []),
    ...listAvailableChoices(state)
      .filter((choice) => ['skip', 'revert'].includes(choice))
      .map(toChoiceOption),
    pauseOption,
    toChoiceOption('abort'),
  ];
  const lines = formatPage(page, maxPrintedItems);
  const text = [
    ...lines,
    ...listCalls(pendingConfirmation.command).map((call) => `Will run: ${formatCommand(call)}`),
    ...(confirm.hasFollowers ? [] : [confirm.scope]),
    ...(rowWord ? describeRowOffer(state, rowWord) : []),
  ];
  const { ticket } = state;
  const { word, prompt } = confirm;
  const intent = { kind: 'confirm', ticket, word } as const;
  const asked = withTypedWord(buildQuestion(`confirm ${ticket}`, text, offers), { word, prompt }, intent);
  const synonyms = new Map<string, AnswerIntent>(word === 'y' ? [[name, intent]] : []);
  if (rowWord) for (const vague of ['all', 'all workers']) synonyms.set(vague, toIntent('all workers'));
  return { ...asked, question: { ...asked.question, synonyms: [...synonyms.keys()] }, synonyms };
}

function toStopOption({ choice, goal, cost, isRecommended }: PageChoice, isMinor: boolean): OptionWithIntent {
  const name = getChoiceName(choice);
  const description = goal === name ? cost : `${goal} (${cost})`;
  const option = createOption(name, `${description}.${isRecommended ? ' Recommended.' : ''}`);
  return [{ ...option, isMinor }, choice === 'continue' ? { kind: 'resume' } : toIntent(choice)];
}

const supportOption: OptionWithIntent = [{ ...createOption('support bundle'), isMinor: true }, { kind: 'support' }];

function stopQuestion(run: RunProgress): RunQuestion {
  const { state } = run;
  const { choices, otherChoices } = getRecordedPage(run);
  const options = [
    ...choices.map((choice) => toStopOption(choice, false)),
    ...otherChoices.map((choice) => toStopOption(choice, true)),
  ];
  const labels = options.map(([{ label }]) => label);
  const recommended = choices.find(({ isRecommended }) => isRecommended)?.choice;
  const found = state.diagnosis && getDiagnosisKey(state.diagnosis);
  const key = `${state.phase} ${getRunStateKey(state)} ${labels.join()} ${recommended} ${found}`;
  return buildQuestion(key, ['What you can do:'], state.phase === 'paused' ? options : [...options, supportOption]);
}

/** A menu takes answers, but is printed only on request. */
const toMenu = (asked: RunQuestion): RunQuestion => ({ ...asked, question: { ...asked.question, isMenu: true } });

function inProgressMenu({ state }: RunProgress): RunQuestion {
  const { pauseWanted, phase } = state;
  const choices = listAvailableChoices(state);
  const afterwards = phase === 'working' && pauseWanted !== null ? resumeOption : pauseOption;
  const offers = [...(isInFinalCheck(state) ? [] : [afterwards]), ...choices.map(toChoiceOption)];
  const key = `${phase} ${state.at} ${pauseWanted !== null} ${choices.join()}`;
  const menu = buildQuestion(
    key,
    ['Press Enter at any time for the current state and choices. A pause waits for the step in progress.'],
    offers,
  );
  return toMenu(menu);
}

/** Asks the user to confirm a choice that ends, skips or changes something. */
function buildChoiceConfirmation({ state }: RunProgress, page: RunPageData, choice: RunUserChoice): RunQuestion | null {
  const prompt = getChoicePrompt(choice, state);
  if (!prompt) return null;
  const { word, purpose } = prompt;
  const asked = buildQuestion(`${word} ${getRunStateKey(state, choice)}`, formatPage(page, maxPrintedItems), [
    [createOption('back'), { kind: 'back' }],
  ]);
  return withTypedWord(asked, { word, prompt: `Type ${word} to ${purpose}` }, { kind: 'choose', choice });
}

function ownRunQuestion(
  run: RunProgress,
  pendingChoice: PendingRunChoice | null,
  formatCommand: CommandFormatter,
  readPage: PageReader,
): RunQuestion | null {
  const { state, problem } = run;
  if (problem !== null) return buildQuestion('trouble', [], [[createOption('quit'), { kind: 'quit' }]]);
  const isChoicePending =
    pendingChoice !== null &&
    pendingChoice.stateKey === getRunStateKey(state, pendingChoice.choice) &&
    canChoose(state, pendingChoice.choice, toRunFacts(run).reported);
  if (isChoicePending)
    return buildChoiceConfirmation(run, readPage(run, { pendingChoice: pendingChoice.choice }), pendingChoice.choice);
  switch (state.phase) {
    case 'ended':
      return null;
    case 'confirming':
      return buildStepConfirmation(run, readPage(run), formatCommand);
    case 'failed':
    case 'paused':
      return isAwaitingDiagnosis(state) ? toMenu(stopQuestion(run)) : stopQuestion(run);
    default:
      return inProgressMenu(run);
  }
}

/**
 * Returns the current question, or null if there is none.
 * @param pendingChoice - the choice to confirm, which is ignored if the run has moved on
 */
export function getRunQuestion(
  view: RunView,
  pendingChoice: PendingRunChoice | null,
  formatCommand: CommandFormatter,
  readPage: PageReader,
): RunQuestion | null {
  if (view.kind === 'ours') return ownRunQuestion(view.run, pendingChoice, formatCommand, readPage);
  if (view.kind !== 'theirs') return null;
  const text = ['You can only watch from here. Press Enter for the current state.'];
  return buildQuestion('theirs', text, [[createOption('quit'), { kind: 'quit' }]]);
}
