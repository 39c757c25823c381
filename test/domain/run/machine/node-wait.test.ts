import { expect, it } from 'vitest';
import { isNodeWaitOver } from '../../../../source/domain/run/machine/node-wait.ts';
import { defaultRunTimings } from '../../../../source/state/run/run-tools.ts';
import { unchanged, working } from '../run-lab.ts';

it.each([
  ['rebooting', 15, true],
  ['shutting down', 15, true],
  ['rebooting', 14, false],
  ['upgrading', 20, false],
  ['resetting', 20, false],
  ['running', 20, false],
])('while talosctl runs, a node that has been %s for %i min ends the wait: %s', (stage, minutes, isOver) => {
  const ages = { totalMs: 1_800_000, silentMs: 0, unchangedMs: 0, inStageMs: minutes * 60_000, noOutputMs: 0 };
  expect(isNodeWaitOver(working().state(), { ...unchanged, stage }, ages, defaultRunTimings)).toBe(isOver);
});

it.each([
  ['an installation', { isStarted: false, install: { end: null, installed: 'not known' } }, 5, true],
  ['an installation', { isStarted: false, install: { end: null, installed: 'not known' } }, 4, false],
  ['a reboot', {}, 20, false],
] as const)(
  'if talosctl has printed nothing during %s %j for %i min, the wait ends: %s',
  (_, step, minutes, isOver) => {
    const state = working().state();
    const ages = {
      totalMs: 1_800_000,
      silentMs: 0,
      unchangedMs: 1_800_000,
      inStageMs: 0,
      noOutputMs: minutes * 60_000,
    };
    const changed = { ...state, step: state.step && { ...state.step, ...step } };
    expect(isNodeWaitOver(changed, unchanged, ages, defaultRunTimings)).toBe(isOver);
  },
);
