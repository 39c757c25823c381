import type {
  ActionCommandOutcome,
  ActionEvent,
  ActionPlan,
  ActionState,
  ActionStep,
  ActionStepProgress,
  ActionTransition,
} from './types.ts';

type ActionEventOfType<Type extends ActionEvent['type']> = Extract<ActionEvent, { readonly type: Type }>;

const initialProgress: ActionStepProgress = { state: 'waiting', text: null, startedAt: null, endedAt: null };

const withoutEffects = (state: ActionState): ActionTransition => ({ state, effects: [] });

const getCurrentProgress = ({ progress, at }: ActionState): ActionStepProgress => progress[at] ?? initialProgress;

/** True while a command may be running or its result is being checked. This phase cannot be cancelled. */
export function isActionInProgress(state: ActionState): boolean {
  const { state: phase } = getCurrentProgress(state);
  return phase === 'working' || phase === 'watching';
}

/**
 * Returns the state and effects of a request before its first event.
 * @throws RangeError if two steps have the same key
 */
export function createInitialActionState(plan: ActionPlan): ActionTransition {
  if (new Set(plan.steps.map(({ key }) => key)).size < plan.steps.length) {
    throw new RangeError('a step is in the plan twice');
  }
  return checkCurrentStep({ plan, at: 0, progress: plan.steps.map(() => initialProgress), ticket: 0, isOver: false });
}

type StepPhase = ActionStepProgress['state'];

/** Lists the phases of the current step in which each event is valid. Null means any phase. */
const validPhasesByEvent: Readonly<Record<ActionEvent['type'], readonly StepPhase[] | null>> = {
  checked: ['checking'],
  confirmed: ['confirming'],
  outdated: ['confirming'],
  ended: ['working'],
  watched: ['watching'],
  told: ['checking', 'working', 'watching'],
  retried: ['failed'],
  skipped: ['waiting', 'checking', 'confirming', 'failed'],
  closed: null,
};

/** Rejects events with an outdated ticket, in the wrong phase, or for a request that is already over. */
function isEventExpected(state: ActionState, event: ActionEvent): boolean {
  if ('ticket' in event && event.ticket !== state.ticket) return false;
  if (state.isOver && !isActionInProgress(state)) return false;
  return validPhasesByEvent[event.type]?.includes(getCurrentProgress(state).state) ?? true;
}

/** Returns the next state and its effects. `now` is in ms since the epoch. */
export function reduceActionEvent(state: ActionState, event: ActionEvent, now: number): ActionTransition {
  if (!isEventExpected(state, event)) return withoutEffects(state);
  switch (event.type) {
    case 'checked':
      return handleChecked(state, event);
    case 'confirmed':
      return handleConfirmed(state, event, now);
    case 'ended':
      return handleCommandEnded(state, event.end, now);
    case 'watched':
      return handleWatchResult(state, event, now);
    case 'told':
      return handleProgressText(state, event.text);
    case 'outdated':
    case 'retried':
      return checkCurrentStep(state);
    case 'skipped':
      return handleSkipped(state, now);
    case 'closed':
      return handleClosed(state, now);
  }
}

function withProgress(state: ActionState, patch: Partial<ActionStepProgress>): ActionState {
  const progress = state.progress.map((stepProgress, index) =>
    index === state.at ? { ...stepProgress, ...patch } : stepProgress,
  );
  return { ...state, progress };
}

/** Starts checking the current step. The request ends if no step is left or the rest was cancelled. */
function checkCurrentStep(state: ActionState): ActionTransition {
  if (state.isOver || state.at >= state.plan.steps.length) {
    return withoutEffects({ ...state, ticket: state.ticket + 1, isOver: true });
  }
  const ticket = state.ticket + 1;
  const next = withProgress(
    { ...state, ticket },
    { ...initialProgress, state: 'checking', refusal: undefined, hasChanged: undefined },
  );
  return { state: next, effects: [{ type: 'check', ticket, index: state.at }] };
}

const moveToNextStep = (state: ActionState): ActionTransition => checkCurrentStep({ ...state, at: state.at + 1 });

function handleChecked(state: ActionState, { step }: ActionEventOfType<'checked'>): ActionTransition {
  const planned = state.plan.steps[state.at];
  // Planning returned a different step than requested, so do not run it.
  if (planned?.key !== step.key) {
    const failed = markStepFailed(state, ['the action has changed since you confirmed it']);
    return withoutEffects(withProgress(failed, { hasChanged: true }));
  }
  const steps = state.plan.steps.map((actionStep, index) => (index === state.at ? step : actionStep));
  const next = { ...state, plan: { ...state.plan, steps } };
  const blocked = findStepBlockers(step);
  if (blocked.length > 0) return withoutEffects(markStepFailed(next, blocked));
  return withoutEffects(withProgress({ ...next, ticket: next.ticket + 1 }, { state: 'confirming', text: null }));
}

/** A step with neither a command nor an equivalent to show cannot be reviewed, so it must not run. */
function findStepBlockers({ blocked, command, instead, word }: ActionStep): readonly string[] {
  if (blocked.length > 0) return blocked;
  if (command === null && instead === null) return ['no command for this action'];
  return word === '' ? ['nothing to type for confirmation'] : [];
}

function markStepFailed(state: ActionState, reasons: readonly string[], endedAt: number | null = null): ActionState {
  const next = { ...state, ticket: state.ticket + 1 };
  return withProgress(next, { state: 'failed', text: reasons.join('; '), endedAt });
}

function handleConfirmed(state: ActionState, { typed }: ActionEventOfType<'confirmed'>, now: number): ActionTransition {
  const step = state.plan.steps[state.at];
  if (!step || step.word === '' || typed !== step.word) return withoutEffects(state);
  const ticket = state.ticket + 1;
  const next = withProgress({ ...state, ticket }, { state: 'working', text: null, startedAt: now });
  return { state: next, effects: [{ type: 'start', ticket, step }] };
}

function handleCommandEnded(state: ActionState, end: ActionCommandOutcome, now: number): ActionTransition {
  const step = state.plan.steps[state.at];
  const { startedAt } = getCurrentProgress(state);
  if (!step) return withoutEffects(state);
  if (end.kind === 'refused')
    return withoutEffects(withProgress(markStepFailed(state, [end.text], now), { refusal: end.refusal }));
  const ticket = state.ticket + 1;
  const lost = end.kind === 'lost' ? end.text : null;
  const text = lost === null ? null : `the response was lost (${lost}); checking again`;
  const next = withProgress({ ...state, ticket }, { state: 'watching', text });
  return { state: next, effects: [{ type: 'watch', ticket, step, lost, startedAt: startedAt ?? now }] };
}

function handleWatchResult(
  state: ActionState,
  { isGoalReached, text }: ActionEventOfType<'watched'>,
  now: number,
): ActionTransition {
  if (!isGoalReached) return withoutEffects(markStepFailed(state, [text], now));
  return moveToNextStep(withProgress(state, { state: 'done', text, endedAt: now }));
}

function handleProgressText(state: ActionState, text: string): ActionTransition {
  return withoutEffects(getCurrentProgress(state).text === text ? state : withProgress(state, { text }));
}

/** Skips the current step. If its command was already attempted, the result text is kept. */
function handleSkipped(state: ActionState, now: number): ActionTransition {
  const { text, startedAt } = getCurrentProgress(state);
  return moveToNextStep(
    withProgress(state, { state: 'skipped', text: startedAt === null ? null : text, endedAt: now }),
  );
}

/** Steps that have not started are dropped. A running step finishes, then the request ends. */
function handleClosed(state: ActionState, now: number): ActionTransition {
  if (state.isOver) return withoutEffects(state);
  const from = isActionInProgress(state) ? state.at + 1 : state.at;
  const progress = state.progress.map((stepProgress, index): ActionStepProgress => {
    const isDropped = index >= from && (stepProgress.state !== 'failed' || stepProgress.startedAt === null);
    return isDropped ? { ...stepProgress, state: 'skipped', text: null, endedAt: now } : stepProgress;
  });
  // A new ticket makes pending responses be ignored. A running command keeps its ticket, so its result still counts.
  const ticket = isActionInProgress(state) ? state.ticket : state.ticket + 1;
  return withoutEffects({ ...state, progress, ticket, isOver: true });
}
