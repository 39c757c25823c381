import { expect, it } from 'vitest';
import {
  getActionDirection,
  getStepDirection,
  hasStayed,
  withObservedVersion,
} from '../../../../source/domain/run/machine/direction.ts';
import { getCurrentStep } from '../../../../source/domain/run/machine/transitions.ts';
import type { RunState } from '../../../../source/domain/run/types.ts';
import { failedIn } from '../overview-lab.ts';
import { drive, newVersion, oldVersion, rolledBack, unchanged, upgraded, working } from '../run-lab.ts';

const forth = { from: oldVersion, to: newVersion };
const back = { from: newVersion, to: oldVersion };
const stepOf = (state: RunState, at = state.at) => getCurrentStep({ ...state, at }) ?? expect.unreachable();
const failed = failedIn('not well');

it('reverses a step for its rollback, unless the step is a rollback itself', () => {
  const step = stepOf(failed);
  expect([
    getActionDirection(step, 'reboot'),
    getActionDirection(step, 'rollback'),
    getActionDirection({ ...step, task: { kind: 'rollback', overrides: [] } }, 'rollback'),
  ]).toEqual([forth, back, forth]);
});

it.each([
  ['between', back],
  ['checking', back],
  ['confirming', back],
  ['failed', forth],
] as const)('has the direction of a chosen rollback only while that is prepared: %s', (phase, direction) => {
  const state: RunState = { ...failed, action: 'rollback', phase };
  expect([getStepDirection(state, stepOf(state), 0), getStepDirection(state, stepOf(state, 1), 1)]).toEqual([
    direction,
    forth,
  ]);
});

it('takes the observed version only for a step that was to change none', () => {
  const step = stepOf(failed);
  const direction = { from: oldVersion, to: oldVersion };
  const reboot = {
    ...step,
    node: { ...step.node, toVersion: oldVersion },
    nodeState: { ...step.nodeState, direction },
  };
  expect([
    withObservedVersion(step, 'v1.14.0'),
    withObservedVersion(reboot, newVersion),
    withObservedVersion(reboot, null),
  ]).toEqual([forth, forth, direction]);
});

it.each([
  ['waits for its turn', drive().state(), true],
  ['is asked about', { ...drive().state(), phase: 'confirming' as const }, false],
  ['is being upgraded', working((run) => run.see(unchanged)).state(), false],
  ['is untouched after a failure', failedIn('untouched'), true],
  ['has booted the old version again', failedIn('rolled back', { observation: rolledBack }), true],
  ['has ended on the old version without a boot', failedIn('not as planned', { observation: unchanged }), true],
  ['has only installed', failedIn('installed, not rebooted', { observation: unchanged }), false],
  ['has booted the new version', failedIn('not as planned', { observation: upgraded }), false],
])('knows whether a node has stayed if it %s', (_, state, stays) => {
  expect(hasStayed(state, stepOf(state), 0)).toBe(stays);
});
