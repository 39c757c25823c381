import { expect, it } from 'vitest';
import { drawGraph, hasConsoleFont } from '../../source/text/graph.ts';

const term = 'xterm-256color';

it('draws two values in a cell, each with up to four dots', () => {
  expect(drawGraph([0.25, 0.5, 0.75, 1, 1, 0.25], 1, term)).toEqual(['⣠⣾⣇']);
});

it('leaves a gap blank, but draws a zero', () => {
  expect(drawGraph([0, 0, null, null, null, 0, 0], 1, term)).toEqual(['⣀ ⢀⡀']);
});

it('fills several rows from the bottom, and cuts a value that is too high', () => {
  expect(drawGraph([0, 0.25, 0.5, 0.75, 1, 1.4], 2, term)).toEqual([' ⢠⣿', '⣠⣿⣿']);
});

it('uses only characters that the Linux console has', () => {
  const all = Array.from({ length: 101 }, (_, percent) => percent / 100);
  expect(new Set(drawGraph(all, 3, 'linux').join(''))).toEqual(new Set(' _▄█'));
});

it.each([
  ['linux', true],
  ['linux-16color', true],
  ['vt220', true],
  ['vte-256color', false],
  [term, false],
])('TERM=%s has the font of a console: %s', (name, expected) => {
  expect(hasConsoleFont(name)).toBe(expected);
});
