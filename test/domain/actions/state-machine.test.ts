import { describe, expect, it } from 'vitest';
import { planAction } from '../../../source/domain/actions/plan-action.ts';
import { createInitialActionState, reduceActionEvent } from '../../../source/domain/actions/state-machine.ts';
import type { ActionEvent, ActionState, ActionStep } from '../../../source/domain/actions/types.ts';
import { inputOf, intel, ryzen, serviceRequest } from './lab.ts';

const plan = planAction(serviceRequest('kubelet', 'restart', intel, ryzen), inputOf());
const [first, second] = plan.steps as [ActionStep, ActionStep];

/** An event without its ticket gets the one that is waited for. */
type Told<E> = E extends { readonly ticket: number } ? Omit<E, 'ticket'> & { readonly ticket?: number } : E;

function stateAfter(...events: readonly Told<ActionEvent>[]): ActionState {
  return events.reduce(
    (state, event) => reduceActionEvent(state, { ticket: state.ticket, ...event } as ActionEvent, 1000).state,
    createInitialActionState(plan).state,
  );
}

const checked = { type: 'checked', step: first } as const;
const confirmed = { type: 'confirmed', typed: 'intel' } as const;
const taken = { type: 'ended', end: { kind: 'taken' } } as const;
const watched = { type: 'watched', isGoalReached: true, text: 'kubelet runs and is healthy' } as const;
const states = ({ progress }: ActionState) => progress.map(({ state }) => state);

it('checks, confirms, runs and verifies each step before starting the next', () => {
  const begun = createInitialActionState(plan);
  expect(begun.effects).toEqual([{ type: 'check', ticket: 1, index: 0 }]);
  const asked = reduceActionEvent(begun.state, { ...checked, ticket: 1 }, 10);
  expect([states(asked.state), asked.effects]).toEqual([['confirming', 'waiting'], []]);
  const started = reduceActionEvent(asked.state, { ...confirmed, ticket: 2 }, 20);
  expect(started.effects).toEqual([{ type: 'start', ticket: 3, step: first }]);
  expect(started.state.progress[0]).toMatchObject({ state: 'working', startedAt: 20 });
  const watching = reduceActionEvent(started.state, { ...taken, ticket: 3 }, 30);
  expect(watching.effects).toEqual([{ type: 'watch', ticket: 4, step: first, lost: null, startedAt: 20 }]);
  const next = reduceActionEvent(watching.state, { ...watched, ticket: 4 }, 40);
  expect(next.state.progress[0]).toEqual({
    state: 'done',
    text: 'kubelet runs and is healthy',
    startedAt: 20,
    endedAt: 40,
  });
  expect(next.effects).toEqual([{ type: 'check', ticket: 5, index: 1 }]);
});

it('ends after the last step', () => {
  const last = { type: 'checked', step: second } as const;
  const state = stateAfter(checked, confirmed, taken, watched, last, { ...confirmed, typed: 'ryzen' }, taken, watched);
  expect(state).toMatchObject({ at: 2, isOver: true });
  expect(states(state)).toEqual(['done', 'done']);
});

it.each(['', 'y', 'Intel', 'intel ', ' intel', 'ryzen', 'inte'])('%j does not confirm', (typed) => {
  const asked = stateAfter(checked);
  expect(reduceActionEvent(asked, { type: 'confirmed', ticket: asked.ticket, typed }, 0)).toEqual({
    state: asked,
    effects: [],
  });
});

it('ignores events with an outdated ticket', () => {
  const asked = stateAfter(checked);
  const working = stateAfter(checked, confirmed);
  expect(reduceActionEvent(asked, { ...confirmed, ticket: asked.ticket - 1 }, 0).state).toBe(asked);
  expect(reduceActionEvent(working, { ...confirmed, ticket: asked.ticket }, 0).state).toBe(working);
  expect(reduceActionEvent(working, { ...taken, ticket: asked.ticket }, 0).state).toBe(working);
});

describe('a refused step', () => {
  const blocked = ['intel is upgrading; wait until it is running'];
  const refused = { type: 'checked', step: { ...first, blocked } } as const;

  it('holds up the remaining steps until it is retried', () => {
    const state = stateAfter(refused);
    expect(state.progress[0]).toMatchObject({ state: 'failed', text: blocked[0], startedAt: null });
    expect(state.plan.steps[0]?.blocked).toEqual(blocked);
    expect(reduceActionEvent(state, { ...confirmed, ticket: state.ticket }, 0).effects).toEqual([]);
    const again = reduceActionEvent(state, { type: 'retried' }, 0);
    expect(again.effects).toEqual([{ type: 'check', ticket: state.ticket + 1, index: 0 }]);
  });

  it('can be skipped', () => {
    const state = stateAfter(refused, { type: 'skipped' });
    expect(states(state)).toEqual(['skipped', 'checking']);
  });

  it('results from a check that returns no command, no confirmation word or a different step', () => {
    expect(stateAfter({ type: 'checked', step: { ...first, command: null } }).progress[0]?.text).toBe(
      'no command for this action',
    );
    expect(states(stateAfter({ type: 'checked', step: second }))).toEqual(['failed', 'waiting']);
    expect(stateAfter({ type: 'checked', step: { ...first, word: '' } }).progress[0]?.state).toBe('failed');
  });

  it('records the kind of refusal, and clears it on retry', () => {
    const end = { kind: 'refused', text: 'not yet', refusal: 'too-early' } as const;
    const state = stateAfter(checked, confirmed, { type: 'ended', end });
    expect(state.progress[0]?.refusal).toBe('too-early');
    expect(reduceActionEvent(state, { type: 'retried' }, 0).state.progress[0]?.refusal).toBeUndefined();
  });

  it("fails with talosctl's message if talosctl refused it", () => {
    const state = stateAfter(checked, confirmed, {
      type: 'ended',
      end: { kind: 'refused', text: 'not authorized' },
    });
    expect(state.progress[0]).toEqual({
      state: 'failed',
      text: 'not authorized',
      startedAt: 1000,
      endedAt: 1000,
    });
  });
});

it('reports a lost response and checks the outcome', () => {
  const asked = stateAfter(checked, confirmed);
  const end = { kind: 'lost', text: 'no response within 120 s' } as const;
  const lost = reduceActionEvent(asked, { type: 'ended', ticket: asked.ticket, end }, 50);
  expect(lost.effects).toMatchObject([{ type: 'watch', lost: 'no response within 120 s' }]);
  expect(lost.state.progress[0]?.text).toBe('the response was lost (no response within 120 s); checking again');
});

it('shows progress text while verifying, but ignores it while awaiting confirmation', () => {
  const reported = { type: 'told', text: 'Preparing: Running pre state' } as const;
  expect(stateAfter(checked, confirmed, taken, reported).progress[0]?.text).toBe(reported.text);
  expect(stateAfter(checked, reported).progress[0]?.text).toBeNull();
  expect(stateAfter(checked, reported).progress[1]?.text).toBeNull();
});

it('rechecks a step whose confirmation prompt is outdated', () => {
  const state = stateAfter(checked);
  const { state: next, effects } = reduceActionEvent(state, { type: 'outdated', ticket: state.ticket }, 0);
  expect([states(next), effects]).toEqual([
    ['checking', 'waiting'],
    [{ type: 'check', ticket: state.ticket + 1, index: 0 }],
  ]);
});

it('a step in progress cannot be skipped or retried', () => {
  for (const state of [stateAfter(checked, confirmed), stateAfter(checked, confirmed, taken)]) {
    expect(reduceActionEvent(state, { type: 'skipped' }, 0).state).toBe(state);
    expect(reduceActionEvent(state, { type: 'retried' }, 0).state).toBe(state);
  }
});

describe('closing the action', () => {
  it('skips the steps that have not started', () => {
    const state = stateAfter(checked, { type: 'closed' });
    expect([states(state), state.isOver]).toEqual([['skipped', 'skipped'], true]);
    expect(reduceActionEvent(state, { ...confirmed, ticket: state.ticket }, 0).effects).toEqual([]);
    expect(stateAfter(checked, { type: 'closed' }, { type: 'retried' })).toEqual(state);
  });

  it('lets the step in progress finish and skips the rest', () => {
    const state = stateAfter(checked, confirmed, { type: 'closed' });
    expect([states(state), state.isOver]).toEqual([['working', 'skipped'], true]);
    const ended = stateAfter(checked, confirmed, { type: 'closed' }, taken, watched);
    expect([states(ended), ended.isOver]).toEqual([['done', 'skipped'], true]);
  });

  it('keeps failed steps marked as failed', () => {
    const end = { kind: 'refused', text: 'not authorized' } as const;
    const state = stateAfter(checked, confirmed, { type: 'ended', end }, { type: 'closed' });
    expect(state.progress[0]).toMatchObject({ state: 'failed', text: 'not authorized' });
  });
});

it('rejects a plan with a duplicate step', () => {
  expect(() => createInitialActionState({ ...plan, steps: [first, first] })).toThrow(RangeError);
});

it('an empty plan ends immediately', () => {
  expect(createInitialActionState({ ...plan, steps: [] })).toMatchObject({ state: { isOver: true }, effects: [] });
});
