import { expect, it } from 'vitest';
import { getChoicePrompt, needsTypedConfirmation, runChoices } from '../../../../source/domain/run/choices/choices.ts';
import { drive } from '../run-lab.ts';

// Users know these keys by heart, and scripts type these words.
it.each([
  ['move back', ['m'], 'move'],
  ['retry', ['r'], null],
  ['watch', ['w'], null],
  ['end talosctl', ['E'], 'end'],
  ['stop waiting', ['W'], null],
  ['all workers', ['Y'], expect.stringMatching(/^all \d+$/)],
  ['accept', ['a'], 'accept'],
  ['accept all', ['A'], 'all'],
  ['override', ['o'], 'm1mac'],
  ['take over', ['O'], 'take over'],
  ['revert', ['V'], null],
  ['keep', ['K'], null],
  ['reboot', ['R', 'b'], null],
  ['uncordon', ['U'], 'uncordon'],
  ['rollback', ['Z'], null],
  ['skip', ['s'], 'skip'],
  ['abort', ['x'], 'abort'],
  ['skip watch', ['n'], null],
  ['skip jobs', ['J'], null],
] as const)('the choice "%s" has the keys %j, and keeps its word to type', (choice, keys, word) => {
  const prompt = getChoicePrompt(choice, drive().state());
  expect(runChoices[choice].keys).toEqual(keys);
  expect(prompt === null ? null : prompt.word).toEqual(word);
  expect(needsTypedConfirmation(choice)).toBe(word !== null);
});

it('a word that is no choice needs no confirmation', () => {
  expect(needsTypedConfirmation('pause')).toBe(false);
});
