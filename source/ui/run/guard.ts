import { choicesOf } from '../../domain/run/choices.ts';
import type { RunView } from '../../state/run/run-view.ts';
import { actionSilencePage } from '../actions/action-view.ts';
import type { ActionsSource } from '../core/data-sources.ts';
import { isWizardPage } from '../core/page-names.ts';
import { initialPageView, type PageField, type RunPageView } from '../core/page-states.ts';
import type { RunSource } from '../core/screen.ts';
import { focusOf, type ViewState, type ViewStore } from '../core/view-state.ts';
import { isRunThere, isTyped, pageOfRun } from '../pages/run-view.ts';
import { type AskingPage, createSilence } from '../pages/silence.ts';

export interface GuardOptions {
  readonly view: ViewStore;
  readonly run: Pick<RunSource, 'getState'>;
  readonly actions: Pick<ActionsSource, 'getState'>;
  /** Calls back once after a delay; returns a function to cancel that. */
  readonly later: (ms: number, callback: () => void) => () => void;
  /** Called if a run appears while the wizard is open, to show its page. */
  readonly onFound: () => void;
  /** Opens the field for the confirmation, if it can be answered from here. */
  readonly openField: Readonly<Record<'run' | 'action', () => void>>;
}

/** Protects questions from keys that were typed before they appeared. */
export interface Guard {
  /** Call it after every change of the view, the run or an action. */
  sync(): void;
  /** True if this key must be dropped. Each dropped key restarts the waiting time. */
  drops(): boolean;
}

/** Ticket of the visible question. */
function questionOf(state: ViewState, view: RunView): number | null {
  if (focusOf(state) !== 'run' || view.kind !== 'ours') return null;
  const { phase, asked, ticket } = view.run.state;
  return phase === 'confirming' && asked !== null ? ticket : null;
}

/** Whether the open field still has a purpose. */
function isAbout({ kind, ticket }: PageField, view: RunView, question: number | null): boolean {
  if (view.kind !== 'ours') return false;
  return isTyped(kind) ? choicesOf(view.run.state).includes(kind) : ticket === question;
}

/** True if the wizard is open, and the user is not typing or reading a sheet there. */
function isWizardIdle({ pages, pageViews }: ViewState): boolean {
  const open = pages.filter(isWizardPage);
  return open.length === 1 && open.every((page) => !pageViews[page]?.field);
}

/** The run page, as the guard sees it. */
function runSilencePage(view: ViewStore, run: Pick<RunSource, 'getState'>, openField: () => void): AskingPage {
  const pageOf = (): RunPageView => view.getState().upgrade.run;

  return {
    question: () => questionOf(view.getState(), run.getState()),
    asked: () => ({ question: pageOf().question, isHeld: pageOf().isHeld }),
    isTypedForNothing: (question) => {
      const field = view.getState().pageViews.run?.field ?? null;
      return field !== null && !isAbout(field, run.getState(), question);
    },
    isHere: () => ['run', 'report'].includes(focusOf(view.getState())),
    change: (asked) => view.setState(({ upgrade }) => ({ upgrade: { ...upgrade, run: { ...upgrade.run, ...asked } } })),
    dropField: () =>
      view.setState(({ pageViews }) => ({
        note: 'the run has moved on; the question is no longer open',
        pageViews: { ...pageViews, run: initialPageView },
      })),
    openField,
  };
}

export function createGuard({ view, run, actions, later, onFound, openField }: GuardOptions): Guard {
  const silences = [
    createSilence(runSilencePage(view, run, openField.run), later),
    createSilence(actionSilencePage(view, actions, openField.action), later),
  ];
  let wasThere = isRunThere(run.getState());

  /** After the run has ended, its page is a report. */
  function settleReport(now: RunView): void {
    const wanted = pageOfRun(now);
    const other = wanted === 'run' ? 'report' : 'run';
    const { pages, pageViews } = view.getState();
    if (!pages.includes(other)) return;
    view.setState({
      pages: pages.map((page) => (page === other ? wanted : page)),
      pageViews: { ...pageViews, report: initialPageView },
    });
  }

  function settle(now: RunView): void {
    for (const silence of silences) silence.settle();
    settleReport(now);
    const isFound = isRunThere(now) && !wasThere;
    wasThere = isRunThere(now);
    if (!isFound || !isWizardIdle(view.getState())) return;
    onFound();
    settle(now);
  }

  let isSettling = false;
  return {
    sync: () => {
      // Its own changes to the view also end up here.
      if (isSettling) return;
      isSettling = true;
      try {
        settle(run.getState());
      } finally {
        isSettling = false;
      }
    },
    drops: () => silences.some((silence) => silence.drops()),
  };
}
