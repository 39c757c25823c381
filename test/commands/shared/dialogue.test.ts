import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createOption, type Question, type TypedAnswer } from '../../../source/commands/shared/question.ts';
import { aMoment, plainTerminal } from '../upgrade/plain/plain-lab.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const question = (key: string, word = 'intel'): Question => ({
  key,
  text: [],
  typed: { word, prompt: `Type ${word} to continue` },
  options: [createOption('skip')],
  other: null,
});
const prompt = 'Type intel to continue, or a number: 1 skip.';

function openTerminal() {
  const terminal = plainTerminal();
  const answers: TypedAnswer[] = [];
  const open = (key = 'one', word = 'intel') =>
    terminal.dialogue.open(question(key, word), (answer) => answers.push(answer));
  return { ...terminal, answers, open };
}

describe('reading an answer', () => {
  it('accepts a line typed after the question', async () => {
    const { open, type, answers, lines } = openTerminal();
    open();
    await type('intel');
    expect(lines()).toEqual([prompt]);
    expect(answers).toEqual([{ kind: 'typed' }]);
  });

  it('prints the status and asks again on an empty line', async () => {
    const { open, type, answers, lines, dialogue } = openTerminal();
    dialogue.setStatusLines(() => ['intel: drain since 10 s']);
    open();
    await type('');
    await type('  ');
    expect(answers).toEqual([]);
    expect(lines()).toEqual([prompt, 'intel: drain since 10 s', prompt, 'intel: drain since 10 s', prompt]);
  });

  it('drops a line entered before the question', async () => {
    const { open, type, send, answers, lines } = openTerminal();
    await type('intel');
    expect(lines()).toEqual(['Dropped "intel": there was no question.']);
    send('intel\n');
    open();
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(answers).toEqual([]);
    expect(lines().at(-2)).toBe('Dropped "intel": it came before the question.');
  });

  it('drops a line that was partly typed before the question', async () => {
    const { open, send, answers, flushes, lines } = openTerminal();
    open();
    await vi.advanceTimersByTimeAsync(1);
    expect(flushes()).toBe(1);
    // What the terminal hands over then has no end; Enter comes later.
    send('intel');
    await vi.advanceTimersByTimeAsync(aMoment);
    send('\n');
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(answers).toEqual([]);
    expect(lines()).toEqual([prompt, 'Dropped what you typed before the question. Type it again.', prompt, prompt]);
  });

  it('drops pasted lines, whether they arrive together or in quick succession', async () => {
    const { open, send, answers, lines } = openTerminal();
    open();
    await vi.advanceTimersByTimeAsync(aMoment);
    send('intel\nintel\n');
    await vi.advanceTimersByTimeAsync(aMoment);
    send('intel\n');
    await vi.advanceTimersByTimeAsync(50);
    send('\n');
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(answers).toEqual([]);
    const dropped = '2 lines came at once and were dropped, because pasting does not work.';
    expect(lines()).toEqual([prompt, dropped, prompt, dropped, prompt]);
  });

  it('drops an answer meant for the previous question', async () => {
    const { open, send, answers, lines } = openTerminal();
    open('one', 'intel');
    await vi.advanceTimersByTimeAsync(aMoment);
    send('intel\n');
    open('two', 'intel');
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(answers).toEqual([]);
    expect(lines()).toContain('Dropped "intel": it came before the question.');
  });

  it('rejects input that does not match, and echoes it sanitized and truncated', async () => {
    const { open, type, answers, lines } = openTerminal();
    open();
    await type('\x1b[31mryzen\x07');
    await type(`${'x'.repeat(2000)}`);
    expect(answers).toEqual([]);
    expect(lines()).toEqual([
      prompt,
      '"ryzen" does not match. Nothing was done.',
      prompt,
      `"${'x'.repeat(40)}..." does not match. Nothing was done.`,
      prompt,
    ]);
  });
});

it('reports the end of input when the terminal hangs up', () => {
  const { hangUp, ended } = plainTerminal();
  hangUp();
  expect(ended()).toBe(true);
});

it('ignores input after it is stopped', async () => {
  const { open, type, answers, dialogue, lines } = openTerminal();
  open();
  await vi.advanceTimersByTimeAsync(aMoment);
  dialogue.stop();
  await type('intel');
  expect(answers).toEqual([]);
  expect(lines()).toEqual([prompt]);
});

it('prints only the first of several menus, and takes the answers of the latest', async () => {
  const { dialogue, type, lines } = plainTerminal();
  const answers: TypedAnswer[] = [];
  for (const labels of [
    ['pause', 'abort'],
    ['pause', 'stop waiting', 'abort'],
  ]) {
    const menu = {
      ...question(labels.join()),
      typed: null,
      options: labels.map((one) => createOption(one)),
      isMenu: true,
      isByLabel: true,
    };
    dialogue.open(menu, (answer) => answers.push(answer));
    await vi.advanceTimersByTimeAsync(aMoment);
  }
  expect(lines()).toEqual(['Type "pause" or "abort".']);
  await type('abort');
  expect(answers).toEqual([{ kind: 'option', index: 2 }]);
});
