import { expect, it } from 'vitest';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { endsTalosctlFirst, getScreenPrompt } from '../../../../source/domain/run/choices/prompts.ts';
import { describeAbortLeftovers } from '../../../../source/domain/run/preflight/leftovers.ts';
import type { NodeObservation } from '../../../../source/domain/run/types.ts';
import { buildObservation } from '../../../../source/domain/run/verify/health.ts';
import { afterFirstNode, failingOn, stopAtGate } from '../overview-lab.ts';
import { drive, unchanged, upgraded, working } from '../run-lab.ts';

function stopCordoned(seen: NodeObservation) {
  const run = working();
  run.see({ ...seen, cordoned: true });
  run.timeIsUp();
  return run.state();
}

it('ends talosctl as a part of an uncordon once the node has rebooted', () => {
  const state = stopCordoned(upgraded);
  expect(listAvailableChoices(state)).not.toContain('uncordon');
  expect(endsTalosctlFirst(state, 'uncordon')).toBe(true);
  expect(getScreenPrompt(state, 'uncordon')?.text).toBe('Press Enter to uncordon m1mac');
});

it('offers no uncordon while talosctl may still reboot the node', () => {
  expect(getScreenPrompt(stopCordoned(unchanged), 'uncordon')).toBeNull();
});

it('offers no skip while talosctl may still reboot a silent node', () => {
  const run = working();
  run.see(buildObservation({ member: null }));
  run.timeIsUp();
  expect(getScreenPrompt(run.state(), 'skip')).toBeNull();
});

it('ends a stopped run on Enter if it leaves nothing behind, and still takes its word', () => {
  const state = stopAtGate(afterFirstNode(), failingOn('m1mac')).state();
  expect(getScreenPrompt(state, 'abort')?.answers).toEqual(['', 'end']);
});

it('needs a word to end a run that leaves something behind', () => {
  expect(getScreenPrompt(stopCordoned(upgraded), 'abort')?.answers).toEqual(['end']);
});

it.each([
  [false, ['talos-tui uncordons m1mac first', 'the drain stops, unless talosctl upgrade of m1mac has just started']],
  [true, ['the drain stops, unless talosctl upgrade of m1mac has just started']],
])('promises an uncordon on an abort only for the cordon of the run: cordoned before is %s', (cordoned, expected) => {
  const run = drive();
  run.toQuestion({ isDrainedFirst: true, cordoned });
  run.confirm();
  expect(describeAbortLeftovers(run.state())).toEqual(expected);
});
