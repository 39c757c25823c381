import { expect, it } from 'vitest';
import {
  holdsOwnCordon,
  isClosedToPods,
  isReadyAfterReboot,
  shouldUncordonBeforeStart,
  shouldUncordonOnQuit,
} from '../../../../source/domain/run/drain/own-cordon.ts';
import type { RunState, StepAttempt } from '../../../../source/domain/run/types.ts';
import { unchanged, upgraded, working } from '../run-lab.ts';

/** A run that has drained its first node. */
function drained({ step = {}, before = {}, node = {}, run = {} }): RunState {
  const state = working().state();
  const nodes = state.nodes.map((old) => ({
    ...old,
    before: { ...old.before, isDrainedFirst: true, ...before },
    ...node,
  }));
  return { ...state, nodes, step: { ...state.step, isStarted: true, ...step }, ...run } as RunState;
}

it.each([
  [{}, true],
  [{ run: { phase: 'failed' } }, true],
  [{ run: { phase: 'ended' } }, false],
  [{ run: { step: null } }, false],
  [{ run: { undo: { pods: { emptied: ['10.0.0.3'] } } } }, false],
  [{ step: { isCordonLifted: true } }, false],
  [{ step: { withheldReboot: 'refused' } }, false],
  [{ step: { action: 'apply' } }, false],
  [{ before: { cordoned: true } }, false],
  [{ before: { isDrainedFirst: false } }, false],
  [{ node: { before: null } }, false],
])('with %j, the run holds a cordon: %s', (change, holds) => {
  expect(holdsOwnCordon(drained(change))).toBe(holds);
});

it.each([
  [{}, false],
  [{ isStarted: false }, true],
  [{ isStarted: false, isCordonLifted: true }, false],
  [{ command: { drainByRun: 'all' } }, true],
  [{ action: 'rollback' }, true],
])('in the step %j, a quit uncordons: %s', (step, uncordons) => {
  expect(shouldUncordonOnQuit(drained({ step }))).toBe(uncordons);
});

it.each([
  ['shutdown', undefined, true],
  ['reset', undefined, true],
  ['reboot', 'movable', true],
  ['reboot', 'all', false],
])('before a %s that drains %s, the node is uncordoned: %s', (action, drainByRun, uncordons) => {
  expect(shouldUncordonBeforeStart({ action, command: { drainByRun } } as StepAttempt)).toBe(uncordons);
});

it('takes a node for back only if it has rebooted and is Ready', () => {
  const observations = [upgraded, { ...upgraded, kubernetesReady: false }, unchanged, null];
  expect(observations.map((observation) => isReadyAfterReboot(drained({ node: { observation } })))).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

it('does not take the taint of the cordon itself for that of a node that is down', () => {
  const cordon = 'node.kubernetes.io/unschedulable';
  expect(isClosedToPods([cordon])).toBe(false);
  expect(isClosedToPods([cordon, 'node.kubernetes.io/not-ready'])).toBe(true);
});
