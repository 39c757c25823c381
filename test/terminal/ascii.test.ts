import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { toAscii } from '../../source/terminal/ascii.ts';
import { canShowUtf8 } from '../../source/terminal/charset.ts';

it.each([
  [{}, true],
  [{ LANG: 'de_DE.utf8', LC_ALL: '' }, true],
  [{ LANG: 'C', LC_CTYPE: 'UTF-8' }, true],
  [{ LANG: 'C.UTF-8', STY: '1.pts' }, true],
  [{ LANG: 'C' }, false],
  [{ LANG: 'en_US.UTF-8', LC_ALL: 'POSIX' }, false],
  [{ LANG: 'de_DE.ISO-8859-1' }, false],
  [{ STY: '1.pts' }, false],
])('decides from %j that UTF-8 is %s', (environment, expected) => {
  expect(canShowUtf8(environment)).toBe(expected);
});

it.each([
  [{ TMUX: 'socket' }, '0', false],
  [{ TMUX: 'socket' }, '1', true],
  [{ TMUX: 'socket' }, '', true],
  [{ TMUX: 'socket', LANG: 'C.UTF-8' }, '0', true],
  [{}, '0', true],
])('decides from %j, where tmux would answer "%s", that UTF-8 is %s', (environment, answer, expected) => {
  expect(canShowUtf8(environment, () => answer)).toBe(expected);
});

it.each([
  ['▸ \x1b[32m●\x1b[0m ▲ ✖ ─…\r\n', '> \x1b[32m*\x1b[0m ! x -~\r\n'],
  ['⠀⣀⣿⠉', " .:'"],
  ['é e\u0301 東京 👨‍👩‍👧 ж', 'e e ???? ?? ?'],
])('replaces %j column for column', (text, expected) => {
  expect(toAscii(text)).toBe(expected);
});

it('has a replacement for every arrow, line and shape that the screens use', () => {
  const source = globSync('source/{ui,views,commands}/**/*.{ts,tsx}').map((file) => readFileSync(file, 'utf8'));
  const symbols = [...new Set(source.join('').match(/[\u2190-\u21ff\u2500-\u28ff]/g))];
  expect(symbols).toContain('●');
  expect(symbols.filter((symbol) => toAscii(symbol).includes('?'))).toEqual([]);
});
