import { isRunChoice } from '../../domain/run/choices/choices.ts';
import { canChoose } from '../../domain/run/choices/prompts.ts';
import { getRunConfirmationText } from '../../domain/run/overview/run-text.ts';
import { toRunFacts } from '../../state/run/run-summary.ts';
import type { RunView } from '../../state/run/run-view.ts';
import { createActionPromptAdapter } from '../actions/action-view.ts';
import type { ActionsSource } from '../core/data-sources.ts';
import { isWizardPage } from '../core/page-names.ts';
import { initialPageViewState, type PageField, type RunPageState } from '../core/page-states.ts';
import type { RunSource } from '../core/screen.ts';
import { getFocus, type ViewState, type ViewStore } from '../core/view-state.ts';
import type { KeyName } from '../input/keys.ts';
import { createTypeAheadGuard, type PromptPageAdapter } from '../pages/key-hold.ts';
import { getRunPageName, hasRun } from '../pages/run-view.ts';
import { createLateAnswerFilter } from './late-answer.ts';

export interface PromptGuardOptions {
  readonly view: ViewStore;
  readonly run: Pick<RunSource, 'getState'>;
  readonly actions: Pick<ActionsSource, 'getState'>;
  /** Runs a callback once after a delay, and returns a function that cancels it. */
  readonly later: (ms: number, callback: () => void) => () => void;
  /** Called to show the run page if a run appears while the wizard is open. */
  readonly onFound: () => void;
  /** Each function opens the confirmation field, if the prompt can be answered from here. */
  readonly openField: Readonly<Record<'run' | 'action', () => void>>;
}

/** Protects prompts from keys that were typed before the prompt appeared. */
export interface PromptGuard {
  /** Call this after every change to the view, the run or an action. */
  sync(): void;
  /** Returns true if the current key must be dropped. Each dropped key restarts the waiting time. */
  drops(key?: KeyName): boolean;
}

function getVisiblePromptTicket(state: ViewState, view: RunView): number | null {
  if (getFocus(state) !== 'run' || view.kind !== 'ours') return null;
  const { phase, pendingConfirmation, ticket } = view.run.state;
  return phase === 'confirming' && pendingConfirmation !== null ? ticket : null;
}

function isFieldStillRelevant({ kind, ticket }: PageField, view: RunView, question: number | null): boolean {
  if (view.kind !== 'ours') return false;
  return isRunChoice(kind) ? canChoose(view.run.state, kind, toRunFacts(view.run).reported) : ticket === question;
}

/** Returns true if the wizard is open, with no text field open and no details sheet on top of its page. */
function isWizardIdle({ pages, pageViews }: ViewState): boolean {
  const open = pages.filter(isWizardPage);
  return open.length === 1 && open.every((page) => !pageViews[page]?.field);
}

/** Adapts the run page to the interface that `createTypeAheadGuard` needs. */
function runPromptAdapter(
  view: ViewStore,
  run: Pick<RunSource, 'getState'>,
  openField: () => void,
  onDropped: (field: PageField) => void,
): PromptPageAdapter {
  const getRunView = (): RunPageState => view.getState().upgrade.run;

  return {
    question: () => getVisiblePromptTicket(view.getState(), run.getState()),
    promptHold: () => ({ question: getRunView().question, isHeld: getRunView().isHeld }),
    isFieldObsolete: (question) => {
      const field = view.getState().pageViews.run?.field ?? null;
      return field !== null && !isFieldStillRelevant(field, run.getState(), question);
    },
    isHere: () => ['run', 'report'].includes(getFocus(view.getState())),
    change: (asked) => view.setState(({ upgrade }) => ({ upgrade: { ...upgrade, run: { ...upgrade.run, ...asked } } })),
    dropField() {
      const { pageViews } = view.getState();
      if (pageViews.run?.field) onDropped(pageViews.run.field);
      view.setState({
        note: 'too late to confirm: the run has moved on',
        pageViews: { ...pageViews, run: initialPageViewState },
      });
    },
    openField,
  };
}

export function createPromptGuard({ view, run, actions, later, onFound, openField }: PromptGuardOptions): PromptGuard {
  const lateAnswer = createLateAnswerFilter(later);
  let lastWord = '';

  function expectLateAnswer({ kind, state }: PageField): void {
    if (!isRunChoice(kind)) lateAnswer.expect(lastWord.slice(state.text.length));
  }

  function noteQuestion(runView: RunView): void {
    const question = runView.kind === 'ours' ? getRunConfirmationText(runView.run.state) : null;
    if (!question) return;
    lastWord = question.word;
    lateAnswer.forget();
  }

  const silences = [
    createTypeAheadGuard(runPromptAdapter(view, run, openField.run, expectLateAnswer), later),
    createTypeAheadGuard(createActionPromptAdapter(view, actions, openField.action), later),
  ];
  let hadRun = hasRun(run.getState());

  /** Swaps the run page for the report page once the run has ended, or back for a new run. */
  function settleReport(runView: RunView): void {
    const expectedPage = getRunPageName(runView);
    const other = expectedPage === 'run' ? 'report' : 'run';
    const { pages, pageViews } = view.getState();
    if (!pages.includes(other)) return;
    view.setState({
      pages: pages.map((page) => (page === other ? expectedPage : page)),
      pageViews: { ...pageViews, report: initialPageViewState },
    });
  }

  function settle(runView: RunView): void {
    for (const silence of silences) silence.settle();
    noteQuestion(runView);
    settleReport(runView);
    const hasRunAppeared = hasRun(runView) && !hadRun;
    hadRun = hasRun(runView);
    if (!hasRunAppeared || !isWizardIdle(view.getState())) return;
    onFound();
    settle(runView);
  }

  let isSettling = false;
  return {
    sync: () => {
      // The guard's own changes to the view call this function again. Such nested calls are ignored.
      if (isSettling) return;
      isSettling = true;
      try {
        settle(run.getState());
      } finally {
        isSettling = false;
      }
    },
    drops(key) {
      const isLate = key !== undefined && lateAnswer.drops(key);
      return silences.some((silence) => silence.drops()) || isLate;
    },
  };
}
