import { describe, expect, it } from 'vitest';
import { createReportFilter } from '../../source/terminal/input.ts';
import type { MouseEvent } from '../../source/terminal/mouse.ts';

/** @returns what is left for the keys of each piece, and what was reported */
function read(pieces: readonly string[]) {
  const colours: string[] = [];
  const events: MouseEvent[] = [];
  const answers: string[] = [];
  const reader = createReportFilter({
    background: (colour) => colours.push(colour),
    mouse: (event) => events.push(event),
    focus: (hasFocus) => answers.push(hasFocus ? 'focus' : 'blur'),
    status: () => answers.push('status'),
    synchronized: (mode) => answers.push(mode),
  });
  return { keys: pieces.map(reader), colours, events, answers };
}

const answer = '\x1b]11;rgb:1e1e/1e1e/1e1e\x1b\\';
const click = '\x1b[<0;12;3M';

/** All ways to cut a text in two. */
const cuts = (text: string) => Array.from({ length: text.length - 1 }, (_, at) => at + 1);

/** An escape character alone is a key, because nobody knows yet what comes. */
const keysOfCut = (at: number) => [at === 1 ? 'j\x1b' : 'j', 'k'];

describe('a background colour report', () => {
  it('is extracted from key input, with either terminator', () => {
    expect(read([`j${answer}k`, 'a\x1b]11;rgb:ff/ff/ff\x07b'])).toMatchObject({
      keys: ['jk', 'ab'],
      colours: ['rgb:1e1e/1e1e/1e1e', 'rgb:ff/ff/ff'],
      events: [],
    });
  });

  it.each(cuts(answer))('is parsed when split after %i characters', (at) => {
    const { keys, colours } = read([`j${answer.slice(0, at)}`, `${answer.slice(at)}k`]);
    expect(colours).toEqual(['rgb:1e1e/1e1e/1e1e']);
    expect(keys).toEqual(keysOfCut(at));
  });
});

describe('a focus report', () => {
  it('is extracted from key input', () => {
    expect(read(['j\x1b[Ok\x1b[I'])).toMatchObject({ keys: ['jk'], answers: ['blur', 'focus'] });
  });

  it.each([1, 2])('is parsed when split after %i characters', (at) => {
    const pieces = [`j${'\x1b[O'.slice(0, at)}`, `${'\x1b[O'.slice(at)}k`];
    expect(read(pieces)).toMatchObject({ keys: keysOfCut(at), answers: ['blur'] });
  });

  it('is not confused with typed or pasted text', () => {
    const pieces = ['[INFO]', '\x1b[200~\x1b[I\x1b[201~'];
    expect(read(pieces)).toMatchObject({ keys: pieces, answers: [] });
  });
});

describe('a mouse report', () => {
  it.each([
    ['\x1b[<0;12;3M', 'press'],
    ['\x1b[<4;12;3M', 'press'],
    ['\x1b[<32;12;3M', 'drag'],
    ['\x1b[<0;12;3m', 'release'],
    ['\x1b[<64;12;3M', 'wheel up'],
    ['\x1b[<65;12;3M', 'wheel down'],
  ])('%j is parsed as a %s', (report, kind) => {
    expect(read([`j${report}k`])).toMatchObject({
      keys: ['jk'],
      colours: [],
      events: [{ kind, column: 11, row: 2 }],
    });
  });

  it.each([
    ['the right button', '\x1b[<2;12;3M'],
    ['the middle button', '\x1b[<1;12;3m'],
    ['a movement without a button', '\x1b[<35;12;3M'],
    ['a wheel to the side', '\x1b[<66;12;3M'],
    ['a terminal without SGR', '\x1b[M !"'],
  ])('for %s is ignored, and not passed on as text', (_, report) => {
    expect(read([`j${report}k`])).toMatchObject({ keys: ['jk'], colours: [], events: [] });
  });

  it.each(cuts(click))('is parsed when split after %i characters', (at) => {
    const { keys, events } = read([`j${click.slice(0, at)}`, `${click.slice(at)}k`]);
    expect(events).toEqual([{ kind: 'press', column: 11, row: 2 }]);
    expect(keys).toEqual(keysOfCut(at));
  });
});

describe('a query response', () => {
  const answers = '\x1b[?2026;2$y\x1b[0n';

  it.each(cuts(answers))('is extracted from key input, even when split after %i characters', (at) => {
    const cut = read([`j${answers.slice(0, at)}`, `${answers.slice(at)}k`]);
    expect(cut.answers).toEqual(['2', 'status']);
    expect(cut.keys.join('').replace('\x1b', '')).toBe('jk');
  });
});

it('leaves other input and pasted text as they are', () => {
  const pieces = ['\x1b', '\x1b[A', '\x1b[3~', '\x1b[1;5C', `\x1b[200~a${click}`, `${answer}\x1b[`, '\x1b[201~j'];
  expect(read(pieces)).toMatchObject({ keys: pieces, colours: [], events: [] });
});

it('buffers the possible start of a report only until the next key', () => {
  expect(read(['\x1b]', 'x', '\x1b[', 'A']).keys).toEqual(['', '\x1b]x', '', '\x1b[A']);
});
