import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { planAction } from '../../../source/domain/actions/plan-action.ts';
import {
  createInitialActionState,
  isActionInProgress,
  reduceActionEvent,
} from '../../../source/domain/actions/state-machine.ts';
import type {
  ActionCommandOutcome,
  ActionEvent,
  ActionState,
  ActionTransition,
} from '../../../source/domain/actions/types.ts';
import { inputOf, intel, m1mac, ryzen, serviceRequest } from './lab.ts';

const plan = planAction(serviceRequest('kubelet', 'restart', intel, ryzen, m1mac), inputOf());

/** expect() is too slow for so many claims. */
function hold(claim: boolean, rule: string): void {
  if (!claim) throw new Error(rule);
}

/** What an event is made of, before it is known how the request stands. */
interface Draw {
  readonly type: ActionEvent['type'] | 'apt';
  /** What is added to the ticket that is waited for. */
  readonly off: number;
  readonly word: 'right' | 'wrong' | 'next' | 'empty';
  readonly isBlocked: boolean;
  readonly isOther: boolean;
  readonly isGoalReached: boolean;
  readonly end: ActionCommandOutcome;
}

const draws: fc.Arbitrary<Draw> = fc.record({
  type: fc.oneof(
    { weight: 100, arbitrary: fc.constant('apt' as const) },
    {
      weight: 40,
      arbitrary: fc.constantFrom(
        ...(['checked', 'confirmed', 'outdated', 'ended', 'watched', 'told', 'retried', 'skipped'] as const),
      ),
    },
    { weight: 1, arbitrary: fc.constant('closed' as const) },
  ),
  off: fc.oneof({ weight: 12, arbitrary: fc.constant(0) }, { weight: 1, arbitrary: fc.integer({ min: -4, max: 2 }) }),
  word: fc.oneof(
    { weight: 4, arbitrary: fc.constant('right' as const) },
    { weight: 1, arbitrary: fc.constantFrom('wrong' as const, 'next' as const, 'empty' as const) },
  ),
  isBlocked: fc.integer({ min: 0, max: 5 }).map((number) => number === 0),
  isOther: fc.integer({ min: 0, max: 9 }).map((number) => number === 0),
  isGoalReached: fc.integer({ min: 0, max: 3 }).map((number) => number > 0),
  end: fc.constantFrom<ActionCommandOutcome>(
    { kind: 'taken' },
    { kind: 'taken' },
    { kind: 'refused', text: 'no' },
    { kind: 'lost', text: 'gone' },
  ),
});

const apt: Readonly<Record<string, ActionEvent['type']>> = {
  checking: 'checked',
  confirming: 'confirmed',
  working: 'ended',
  watching: 'watched',
  failed: 'retried',
};

function eventOf(draw: Draw, { plan: { steps }, at, progress, ticket }: ActionState): ActionEvent {
  const type = draw.type === 'apt' ? (apt[progress[at]?.state ?? ''] ?? 'skipped') : draw.type;
  const own = steps[Math.min(at, steps.length - 1)];
  const step = draw.isOther ? steps[(at + 1) % steps.length] : own;
  if (!own || !step) throw new Error('no step');
  const words = {
    right: own.word,
    wrong: `${own.word}x`,
    next: steps[(at + 1) % steps.length]?.word ?? '',
    empty: '',
  };
  const late = { ticket: ticket + draw.off };
  switch (type) {
    case 'checked':
      return {
        type,
        ...late,
        step: draw.isBlocked ? { ...step, blocked: ['no'] } : { ...step, blocked: [] },
      };
    case 'confirmed':
      return { type, ...late, typed: words[draw.word] };
    case 'ended':
      return { type, ...late, end: draw.end };
    case 'watched':
      return { type, ...late, isGoalReached: draw.isGoalReached, text: 'looked' };
    case 'told':
      return { type, ...late, text: 'told' };
    case 'outdated':
      return { type, ...late };
    default:
      return { type };
  }
}

interface Onlooker {
  /** What was started, by key, and how often it was confirmed to the letter. */
  readonly started: Map<string, number>;
  readonly confirmed: Map<string, number>;
}

const add = (counts: Map<string, number>, key: string) => counts.set(key, (counts.get(key) ?? 0) + 1);

function noteStarts(before: ActionState, effects: ActionTransition['effects'], seen: Onlooker): void {
  for (const effect of effects) {
    if (effect.type !== 'start') continue;
    add(seen.started, effect.step.key);
    hold(effect.step.blocked.length === 0, 'what is blocked is never started');
    hold(!isActionInProgress(before), 'one step at a time');
  }
  for (const [key, count] of seen.started) {
    hold(count <= (seen.confirmed.get(key) ?? 0), `${key} was started without a confirmation`);
  }
}

function claims(before: ActionState, event: ActionEvent, { state, effects }: ActionTransition, seen: Onlooker): void {
  const own = before.plan.steps[before.at];
  const isAsked = before.progress[before.at]?.state === 'confirming';
  if (event.type === 'confirmed' && isAsked && event.ticket === before.ticket && event.typed === own?.word) {
    if (!before.isOver) add(seen.confirmed, own.key);
  }
  if ('ticket' in event && event.ticket !== before.ticket) hold(state === before, 'a late answer changes nothing');
  noteStarts(before, effects, seen);
  const atWork = state.progress.filter(({ state: how }) => how === 'working' || how === 'watching');
  hold(atWork.length <= 1, 'at most one step under way');
  if (isActionInProgress(before) && event.type !== 'ended' && event.type !== 'watched') {
    hold(isActionInProgress(state) && state.at === before.at, 'what is under way is never dropped');
  }
  hold(state.ticket >= before.ticket, 'tickets only grow');
  hold(!before.isOver || state.isOver, 'what is over stays over');
  hold(!before.isOver || effects.every(({ type }) => type === 'watch'), 'nothing begins after the end');
  hold(
    state.progress.every((one) => one.state !== 'done' || one.endedAt !== null),
    'what is done has an end',
  );
}

it('the action state machine keeps its invariants for any sequence of events', async () => {
  const reached = { over: 0, done: 0, started: 0 };
  await fc.assert(
    fc.property(fc.array(draws, { minLength: 1, maxLength: 80, size: 'max' }), (sequence) => {
      const seen: Onlooker = { started: new Map(), confirmed: new Map() };
      let { state } = createInitialActionState(plan);
      sequence.forEach((draw, index) => {
        const event = eventOf(draw, state);
        const next = reduceActionEvent(state, event, index);
        claims(state, event, next, seen);
        state = next.state;
      });
      reached.started += seen.started.size;
      reached.over += Number(state.isOver);
      reached.done += Number(state.progress.every(({ state: how }) => how === 'done'));
      // From wherever it stands, answers and skips bring it to its end.
      for (let left = 0; left < 20 && (!state.isOver || isActionInProgress(state)); left += 1) {
        const { ticket } = state;
        const end: ActionEvent =
          state.progress[state.at]?.state === 'working'
            ? { type: 'ended', ticket, end: { kind: 'refused', text: 'no' } }
            : { type: 'watched', ticket, isGoalReached: false, text: 'no' };
        state = reduceActionEvent(state, isActionInProgress(state) ? end : { type: 'skipped' }, 0).state;
      }
      hold(state.isOver && !isActionInProgress(state), 'it ends');
    }),
    { numRuns: 3000 },
  );
  // The draws have led somewhere.
  expect(reached.started).toBeGreaterThan(2000);
  expect(reached.over).toBeGreaterThan(500);
  expect(reached.done).toBeGreaterThan(20);
});
