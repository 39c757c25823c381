import { expect, it } from 'vitest';
import { withCustomKeys } from '../../source/domain/custom-keys.ts';

const table = [
  { name: 'down', keys: ['j', 'down'], focus: ['nodes', 'log'] },
  { name: 'palette', keys: [':', 'ctrl+p'], focus: ['nodes', 'log'] },
  { name: 'pager', keys: ['p'], focus: ['log'] },
  { name: 'back', keys: ['escape', 'q'], focus: ['log'] },
  { keys: ['escape', 'n'], focus: ['question'] },
  { keys: ['1'], focus: ['nodes'] },
];
const keysWith = (own: Readonly<Record<string, string>>) =>
  withCustomKeys(table, own).map(({ keys }) => keys.join(' '));

it('an own key replaces the letter of its action', () => {
  expect(keysWith({ down: 'n', back: 'b' })).toEqual(['n down', ': ctrl+p', 'p', 'escape b', 'escape n', '1']);
});

it('a further letter gives way to another action of the same place', () => {
  expect(keysWith({ pager: 'ctrl+p' })[1]).toBe(':');
  expect(keysWith({ palette: 'ctrl+p' })[1]).toBe('ctrl+p');
  expect(keysWith({ pager: 'n' })[4]).toBe('escape n');
});
