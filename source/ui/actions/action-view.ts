import { isActionInProgress } from '../../domain/actions/state-machine.ts';
import type { ActionState, ActionStep, ActionStepProgress } from '../../domain/actions/types.ts';
import type { Mood } from '../../domain/base/frame.ts';
import type { ActionsSource } from '../core/data-sources.ts';
import { initialPageViewState, type PageViewState } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { getFocus, type ViewStore } from '../core/view-state.ts';
import { getPageViewState } from '../pages/commands.ts';
import type { PromptPageAdapter } from '../pages/key-hold.ts';
import type { Tone } from '../text/lines.ts';

export interface StepWithProgress {
  readonly step: ActionStep;
  readonly progress: ActionStepProgress;
  readonly index: number;
}

export function listActionSteps({ plan, progress }: ActionState): readonly StepWithProgress[] {
  return plan.steps.flatMap((step, index) => {
    const stepProgress = progress[index];
    return stepProgress ? { step, progress: stepProgress, index } : [];
  });
}

/** Returns undefined once all steps are done or cancelled. */
export function getCurrentActionStep(state: ActionState): StepWithProgress | undefined {
  return state.isOver && !isActionInProgress(state) ? undefined : listActionSteps(state)[state.at];
}

export function getUnfinishedAction(screen: Screen): ActionState | null {
  const state = screen.sources.actions.getState();
  return state && getCurrentActionStep(state) ? state : null;
}

function getQuestionTicket(state: ActionState | null): number | null {
  return state && getCurrentActionStep(state)?.progress.state === 'confirming' ? state.ticket : null;
}

/** The current step until the user moves the cursor, and undefined if there is no action. */
export function getSelectedActionStep(screen: Screen): StepWithProgress | undefined {
  const state = screen.sources.actions.getState();
  if (!state) return undefined;
  const steps = listActionSteps(state);
  const { cursor } = getPageViewState(screen, 'action');
  return steps.find(({ step }) => step.key === cursor) ?? getCurrentActionStep(state) ?? steps.at(-1);
}

/** Returns the service whose log shows what the selected step did, or null if there is none. */
export function findSelectedStepLog(screen: Screen): { readonly address: string; readonly service: string } | null {
  const request = screen.sources.actions.getState()?.plan.request;
  const at = getSelectedActionStep(screen);
  if (!request || !at || at.step.address === null) return null;
  const { address } = at.step;
  if (request.kind === 'delete node') return null;
  if (request.kind !== 'service') return { address, service: 'etcd' };
  // There is one step per target, in the same order.
  const service = request.targets[at.index]?.service;
  return service === undefined ? null : { address, service };
}

/** The status shown to the user. A step that was not allowed counts as refused rather than failed. */
export type ActionStepStatus = ActionStepProgress['state'] | 'refused';

export function getActionStepStatus({ step, progress }: StepWithProgress): ActionStepStatus {
  const isRefused = progress.state === 'failed' && step.blocked.length > 0;
  return isRefused ? 'refused' : progress.state;
}

interface StatusStyle {
  readonly label: string;
  /** Null stands for the spinner. */
  readonly glyph: string | null;
  readonly tone: Tone;
  readonly mood: Mood;
  /** The title above the facts of the step. */
  readonly title: string;
}

export const stylesByStatus: Readonly<Record<ActionStepStatus, StatusStyle>> = {
  waiting: { label: 'waiting', glyph: '·', tone: 'dim', mood: 'plain', title: 'if you confirm it later' },
  checking: { label: 'checking', glyph: null, tone: 'plain', mood: 'plain', title: 'checks' },
  confirming: { label: 'waiting for confirmation', glyph: '?', tone: 'bold', mood: 'plain', title: 'if you confirm' },
  working: { label: 'in progress', glyph: null, tone: 'bold', mood: 'planned', title: 'progress' },
  watching: { label: 'watching', glyph: null, tone: 'bold', mood: 'planned', title: 'progress' },
  done: { label: 'done', glyph: '✔', tone: 'passed', mood: 'done', title: 'result' },
  failed: { label: 'failed', glyph: '✖', tone: 'blocked', mood: 'failure', title: 'why' },
  refused: { label: 'refused', glyph: '✖', tone: 'blocked', mood: 'failure', title: 'why' },
  skipped: { label: 'skipped', glyph: '–', tone: 'dim', mood: 'plain', title: 'nothing changed' },
};

/** Returns a summary such as "2 done, 1 failed, 1 skipped". */
function summarizeStepOutcomes(state: ActionState): string {
  const byLabel = Map.groupBy(listActionSteps(state), (at) =>
    at.progress.state === 'waiting' ? 'not started' : stylesByStatus[getActionStepStatus(at)].label,
  );
  return [...byLabel].map(([label, steps]) => `${steps.length} ${label}`).join(', ');
}

/** Returns "done", or counts the outcomes. */
export function describeActionOutcome(state: ActionState): string {
  const all = listActionSteps(state);
  const isDone = all.length > 0 && all.every(({ progress }) => progress.state === 'done');
  return isDone ? 'done' : summarizeStepOutcomes(state);
}

/** Returns the text for the header of other pages, e.g. "restart kubelet 1/2: kubelet on intel · in progress". */
export function actionHeaderText(state: ActionState | null): { readonly text: string; readonly short: string } | null {
  if (!state) return null;
  const current = getCurrentActionStep(state);
  if (!current) return { text: `${state.plan.title}: ${describeActionOutcome(state)}`, short: state.plan.title };
  const short = `${state.plan.title} ${current.index + 1}/${state.plan.steps.length}`;
  return { text: `${short}: ${current.step.name} · ${stylesByStatus[getActionStepStatus(current)].label}`, short };
}

/** Adapts the action page to the guard that drops keys typed before the user could have read a question. */
export function createActionPromptAdapter(
  view: ViewStore,
  actions: Pick<ActionsSource, 'getState'>,
  openField: () => void,
): PromptPageAdapter {
  const getPageView = (): PageViewState => view.getState().pageViews.action ?? initialPageViewState;
  const isHere = (): boolean => getFocus(view.getState()) === 'action';

  function changePage(change: Partial<PageViewState>, note?: string): void {
    view.setState(({ pageViews, note: before }) => ({
      note: note ?? before,
      pageViews: { ...pageViews, action: { ...initialPageViewState, ...pageViews.action, ...change } },
    }));
  }

  return {
    question: () => (isHere() ? getQuestionTicket(actions.getState()) : null),
    promptHold: () => view.getState().action,
    isFieldObsolete: (question) => {
      const { field } = getPageView();
      return field !== null && field.ticket !== question;
    },
    isHere,
    change: (asked) => {
      const isNew = asked.question !== null && asked.question !== view.getState().action.question;
      view.setState({ action: asked });
      // Resetting the cursor shows the details of the step that needs the confirmation.
      if (isNew) changePage({ cursor: null, isWhole: false, top: 0 });
    },
    dropField: () => changePage({ field: null }, isHere() ? 'the question is no longer open' : undefined),
    openField,
  };
}
