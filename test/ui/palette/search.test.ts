import { expect, it } from 'vitest';
import { searchEntries } from '../../../source/ui/palette/search.ts';
import type { PaletteEntryNames } from '../../../source/views/view.ts';

const entry = (keys: string, names: PaletteEntryNames, description: string, isHere = true) => ({
  keys,
  names,
  description,
  context: '',
  isHere,
});
const entries = [
  entry('x', ['stop service'], 'stop the marked services'),
  entry('S', ['reverse sort'], 'reverse the sort order'),
  entry('s', ['sort'], 'sort nodes'),
  entry('/', ['search'], 'search the log', false),
  entry('f', ['filter', 'search'], 'filter nodes'),
  entry('4', ['processes', 'top'], 'open the processes tab'),
];
const namesFor = (filter: string) => searchEntries(entries, filter).map(({ names }) => names[0]);

it('keeps the order while nothing is typed', () => {
  expect(searchEntries(entries, ' ')).toBe(entries);
});

it.each([
  ['a synonym, and no part of a word besides', 'top', ['processes']],
  ['part of a word if nothing else fits', 'rvice', ['stop service']],
  ['the whole name before a word of a name', 'sort', ['sort', 'reverse sort']],
  ['a synonym here before a name on another page', 'search', ['filter', 'search']],
  ['all words, in any order and letter case', 'Tab  open', ['processes']],
  ['nothing for the names of object properties', 'constructor', []],
])('finds %s', (_, filter, expected) => {
  expect(namesFor(filter)).toEqual(expected);
});

it('ranks the action bound to the typed key first, case-sensitively', () => {
  expect([namesFor('S')[0], namesFor('s')[0]]).toEqual(['reverse sort', 'sort']);
});
