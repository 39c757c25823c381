import { describe, expect, it } from 'vitest';
import { findStartDisturbance } from '../../../../source/domain/run/machine/transitions.ts';
import {
  describeOtherCordons,
  describeRunLeftovers,
  getLeftoverCordons,
} from '../../../../source/domain/run/preflight/leftovers.ts';
import { disturbedBy } from '../../../helpers/reasons.ts';
import { failedIn } from '../overview-lab.ts';
import { drive, runPlan, silent, upgraded, working } from '../run-lab.ts';

const { address = '' } = runPlan().nodes[0] ?? {};
const doubt = 'm1mac may still be cordoned: kubectl uncordon m1mac';

describe("a drain of the run's own that has not led to its step", () => {
  function refuse(isUndoFailed: boolean) {
    const run = drive();
    run.toQuestion({ isDrainedFirst: true });
    run.confirm();
    run.send({
      type: 'not started',
      reason: 'no',
      address,
      ticket: run.state().step?.ticket ?? 0,
      ...(isUndoFailed && { isUndoFailed }),
    });
    return run;
  }

  it('leaves nothing if it was undone', () => {
    const state = refuse(false).state();
    expect([describeRunLeftovers(state), [...getLeftoverCordons(state)]]).toEqual([[], []]);
  });

  it('names its cordon, once, if it could not be undone', () => {
    const state = refuse(true).state();
    expect(describeRunLeftovers(state)).toEqual([doubt]);
    expect(describeOtherCordons(state, [{ address, name: 'm1mac' }], [])).toEqual([]);
  });

  it.each([
    [true, false],
    [false, true],
  ])("takes a cordon at the retry for somebody else's only if its own is gone: %s", (isUndoFailed, cordoned) => {
    const run = refuse(isUndoFailed);
    run.choose('retry');
    run.toQuestion({ cordoned: true });
    expect(run.state().pendingConfirmation?.before.cordoned).toBe(cordoned);
  });
});

it.each([
  ['a drained node that is silent', ['--drain-timeout', '5m'], silent, [doubt]],
  ['a silent node that was not drained', ['--drain=false'], silent, []],
  ['a drained node that was seen uncordoned', ['--drain-timeout', '5m'], upgraded, []],
])('doubts the cordon only where one may be left: %s', (_, flags, observation, expected) => {
  const nodes = runPlan().nodes.map((node) => ({
    ...node,
    command: { ...node.command, command: ['upgrade', ...flags] },
  }));
  expect(describeRunLeftovers(failedIn('does not answer', { observation }, { plan: runPlan({ nodes }) }))).toEqual(
    expected,
  );
});

it('keeps a node up for what has happened to another since its confirmation, but not for a pause or in a repair', () => {
  const disturbed = working((run) => run.send(disturbedBy('ryzen stopped responding'))).state();
  const paused = working((run) => run.send({ type: 'paused' })).state();
  expect([disturbed, paused, { ...disturbed, action: 'rollback' as const }].map(findStartDisturbance)).toEqual([
    'ryzen stopped responding',
    null,
    null,
  ]);
});

it("keeps an earlier run's cordon in mind, and names it, if a run could never read it", () => {
  const state = failedIn('upgraded', { observation: { ...upgraded, cordoned: null } });
  const nodes = state.nodes.map((own) => (own.before ? { ...own, before: { ...own.before, cordoned: null } } : own));
  const blind = { ...state, nodes };
  expect(getLeftoverCordons(blind).has(address)).toBe(false);
  expect(describeOtherCordons(blind, [{ address, name: 'm1mac', isInDoubt: true }], [address])).toEqual([
    'm1mac may still be cordoned, by an earlier run: kubectl uncordon m1mac',
  ]);
});
