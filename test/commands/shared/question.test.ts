import { describe, expect, it } from 'vitest';
import {
  createOption,
  formatQuestionPrompt,
  parseAnswer,
  type Question,
  questionLines,
} from '../../../source/commands/shared/question.ts';

const ask = (patch: Partial<Question> = {}): Question => ({
  key: 'key',
  text: ['a text'],
  typed: null,
  options: [createOption('skip'), createOption('pause'), createOption('abort')],
  other: null,
  ...patch,
});
const typed = (word: string) => ({ word, prompt: `Type ${word} to continue` });

describe('a question', () => {
  it('says in its last line what to type', () => {
    expect(formatQuestionPrompt(ask({ typed: typed('intel') }))).toBe(
      'Type intel to continue, or a number: 1 skip, 2 pause, 3 abort.',
    );
    expect(formatQuestionPrompt(ask())).toBe('Type a number: 1 skip, 2 pause, 3 abort.');
    expect(formatQuestionPrompt(ask({ options: [], typed: typed('intel') }))).toBe('Type intel to continue.');
  });

  it('lists options on separate lines if they have descriptions', () => {
    const options = [createOption('try again', 'Checks it.'), createOption('quit')];
    expect(questionLines(ask({ options, other: 'a version' }))).toEqual([
      'a text',
      '1 try again: Checks it.',
      '2 quit',
      'Type a number from 1 to 2, or a version.',
    ]);
  });

  it('accepts only the exact confirmation word or an option number', () => {
    const question = ask({ typed: typed('intel') });
    expect(parseAnswer(question, 'intel')).toEqual({ kind: 'typed' });
    expect(parseAnswer(question, ' 2 ')).toEqual({ kind: 'option', index: 1 });
    for (const line of ['', ' ', 'Intel', 'intel ', ' intel', 'inte', '0', '4', '1.', '01', 'skip'])
      expect(parseAnswer(question, line), JSON.stringify(line)).toBeNull();
  });

  it('accepts free text only if it asks for it', () => {
    expect(parseAnswer(ask({ other: 'a version' }), ' v1.13.9 ')).toEqual({ kind: 'other', text: 'v1.13.9' });
    expect(parseAnswer(ask({ other: 'a version' }), '  ')).toBeNull();
  });

  it("prefixes option numbers with # when the node's name is a number", () => {
    const question = ask({ typed: typed('1') });
    expect(formatQuestionPrompt(question)).toBe('Type 1 to continue, or a number: #1 skip, #2 pause, #3 abort.');
    expect(parseAnswer(question, '1')).toEqual({ kind: 'typed' });
    expect(parseAnswer(question, '#1')).toEqual({ kind: 'option', index: 0 });
    expect(parseAnswer(question, '2')).toBeNull();
  });
});

it('accepts an option by its label, and then has no number for it', () => {
  const typed = { word: 'intel', prompt: 'Type intel to continue' };
  const question = ask({ typed, isByLabel: true });
  expect(formatQuestionPrompt(question)).toBe('Type intel to continue, or "skip", "pause" or "abort".');
  expect(parseAnswer(question, 'pause')).toEqual({ kind: 'option', index: 1 });
  expect(parseAnswer(question, '2')).toBeNull();
  // A node with the name of an option.
  expect(formatQuestionPrompt({ ...question, typed: { ...typed, word: 'skip' } })).toContain('1 skip');
});

it.each([[['intel', '1']], [['intel', 'intel']]])('falls back to numbers for the ambiguous node names %j', (names) => {
  const question = ask({ options: names.map((name) => createOption(name)), isByLabel: true });
  expect([formatQuestionPrompt(question), parseAnswer(question, '1')]).toEqual([
    `Type a number: 1 intel, 2 ${names[1]}.`,
    { kind: 'option', index: 0 },
  ]);
});

it('does not repeat a long list in the prompt', () => {
  const options = Array.from({ length: 500 }, (_, at) => createOption(`worker-${at}`, 'is upgraded'));
  expect(formatQuestionPrompt(ask({ options, isByLabel: true }))).toBe('Type one of the choices above.');
});
