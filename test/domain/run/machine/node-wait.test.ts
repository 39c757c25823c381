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
  const ages = { totalMs: 1_800_000, silentMs: 0, unchangedMs: 0, inStageMs: minutes * 60_000 };
  expect(isNodeWaitOver(working().state(), { ...unchanged, stage }, ages, defaultRunTimings)).toBe(isOver);
});
