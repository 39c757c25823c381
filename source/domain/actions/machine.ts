import type {
  ActionAdvance,
  ActionEvent,
  ActionPlan,
  ActionProgress,
  ActionState,
  ActionStep,
  CommandEnd,
} from './types.ts';

type ActionEventOfType<Type extends ActionEvent['type']> = Extract<ActionEvent, { readonly type: Type }>;

const untouched: ActionProgress = { state: 'waiting', words: null, startedAt: null, endedAt: null };

const stay = (state: ActionState): ActionAdvance => ({ state, effects: [] });

const getCurrentProgress = ({ progress, at }: ActionState): ActionProgress => progress[at] ?? untouched;

/** True while a command may be running or its result is being checked. This phase cannot be cancelled. */
export function isActionInProgress(state: ActionState): boolean {
  const { state: own } = getCurrentProgress(state);
  return own === 'working' || own === 'watching';
}

/**
 * Returns the state and effects of a request before its first event.
 * @throws RangeError if two steps have the same key
 */
export function startAction(plan: ActionPlan): ActionAdvance {
  if (new Set(plan.steps.map(({ key }) => key)).size < plan.steps.length) {
    throw new RangeError('a step is in the plan twice');
  }
  return toCheck({ plan, at: 0, progress: plan.steps.map(() => untouched), ticket: 0, isOver: false });
}

type Phase = ActionProgress['state'];

/** Lists the phases of the current step in which each event is valid. Null means any phase. */
const phases: Readonly<Record<ActionEvent['type'], readonly Phase[] | null>> = {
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

/** A cancelled request does not resume. */
function isExpected(state: ActionState, event: ActionEvent): boolean {
  if ('ticket' in event && event.ticket !== state.ticket) return false;
  if (state.isOver && !isActionInProgress(state)) return false;
  return phases[event.type]?.includes(getCurrentProgress(state).state) ?? true;
}

/** Returns the next state and its effects. `now` is in ms since the epoch. */
export function advanceAction(state: ActionState, event: ActionEvent, now: number): ActionAdvance {
  if (!isExpected(state, event)) return stay(state);
  switch (event.type) {
    case 'checked':
      return checked(state, event);
    case 'confirmed':
      return confirmed(state, event, now);
    case 'ended':
      return ended(state, event.end, now);
    case 'watched':
      return watched(state, event, now);
    case 'told':
      return handleProgressText(state, event.words);
    case 'outdated':
    case 'retried':
      return toCheck(state);
    case 'skipped':
      return skipped(state, now);
    case 'closed':
      return closed(state, now);
  }
}

function withOwn(state: ActionState, patch: Partial<ActionProgress>): ActionState {
  const progress = state.progress.map((one, index) => (index === state.at ? { ...one, ...patch } : one));
  return { ...state, progress };
}

/** Starts checking the current step. The request ends if no step is left or the rest was cancelled. */
function toCheck(state: ActionState): ActionAdvance {
  if (state.isOver || state.at >= state.plan.steps.length) {
    return stay({ ...state, ticket: state.ticket + 1, isOver: true });
  }
  const ticket = state.ticket + 1;
  const next = withOwn({ ...state, ticket }, { ...untouched, state: 'checking', refusal: undefined });
  return { state: next, effects: [{ type: 'check', ticket, index: state.at }] };
}

const toNext = (state: ActionState): ActionAdvance => toCheck({ ...state, at: state.at + 1 });

function checked(state: ActionState, { step }: ActionEventOfType<'checked'>): ActionAdvance {
  const planned = state.plan.steps[state.at];
  // Planning returned a different step than requested, so do not run it.
  if (planned?.key !== step.key) return stay(failed(state, ['the action has changed since you confirmed it']));
  const steps = state.plan.steps.map((one, index) => (index === state.at ? step : one));
  const next = { ...state, plan: { ...state.plan, steps } };
  const blocked = findStepBlockers(step);
  if (blocked.length > 0) return stay(failed(next, blocked));
  return stay(withOwn({ ...next, ticket: next.ticket + 1 }, { state: 'confirming', words: null }));
}

/** A step with neither a command nor an equivalent to show cannot be reviewed, so it must not run. */
function findStepBlockers({ blocked, command, instead, word }: ActionStep): readonly string[] {
  if (blocked.length > 0) return blocked;
  if (command === null && instead === null) return ['no command for this action'];
  return word === '' ? ['nothing to type for confirmation'] : [];
}

function failed(state: ActionState, reasons: readonly string[], endedAt: number | null = null): ActionState {
  const next = { ...state, ticket: state.ticket + 1 };
  return withOwn(next, { state: 'failed', words: reasons.join('; '), endedAt });
}

function confirmed(state: ActionState, { typed }: ActionEventOfType<'confirmed'>, now: number): ActionAdvance {
  const step = state.plan.steps[state.at];
  if (!step || step.word === '' || typed !== step.word) return stay(state);
  const ticket = state.ticket + 1;
  const next = withOwn({ ...state, ticket }, { state: 'working', words: null, startedAt: now });
  return { state: next, effects: [{ type: 'start', ticket, step }] };
}

function ended(state: ActionState, end: CommandEnd, now: number): ActionAdvance {
  const [step, { startedAt }] = [state.plan.steps[state.at], getCurrentProgress(state)];
  if (!step) return stay(state);
  if (end.kind === 'refused') return stay(withOwn(failed(state, [end.words], now), { refusal: end.refusal }));
  const ticket = state.ticket + 1;
  const lost = end.kind === 'lost' ? end.words : null;
  const words = lost === null ? null : `the response was lost (${lost}); checking again`;
  const next = withOwn({ ...state, ticket }, { state: 'watching', words });
  return { state: next, effects: [{ type: 'watch', ticket, step, lost, startedAt: startedAt ?? now }] };
}

function watched(
  state: ActionState,
  { isGoalReached: isSo, words }: ActionEventOfType<'watched'>,
  now: number,
): ActionAdvance {
  if (!isSo) return stay(failed(state, [words], now));
  return toNext(withOwn(state, { state: 'done', words, endedAt: now }));
}

function handleProgressText(state: ActionState, words: string): ActionAdvance {
  return stay(getCurrentProgress(state).words === words ? state : withOwn(state, { words }));
}

/** A step that was tried keeps its result. */
function skipped(state: ActionState, now: number): ActionAdvance {
  const { words, startedAt } = getCurrentProgress(state);
  return toNext(withOwn(state, { state: 'skipped', words: startedAt === null ? null : words, endedAt: now }));
}

/** Steps that have not started are dropped. A running step finishes, then the request ends. */
function closed(state: ActionState, now: number): ActionAdvance {
  if (state.isOver) return stay(state);
  const from = isActionInProgress(state) ? state.at + 1 : state.at;
  const progress = state.progress.map((one, index): ActionProgress => {
    const isLeft = index >= from && (one.state !== 'failed' || one.startedAt === null);
    return isLeft ? { ...one, state: 'skipped', words: null, endedAt: now } : one;
  });
  // A new ticket discards pending responses. A running command keeps its ticket.
  const ticket = isActionInProgress(state) ? state.ticket : state.ticket + 1;
  return stay({ ...state, progress, ticket, isOver: true });
}
