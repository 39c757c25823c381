import { expect, it } from 'vitest';
import { withCustomKeys, withFallbackKeys } from '../../../source/domain/base/custom-keys.ts';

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

it('a custom key replaces the default letter of its action', () => {
  expect(keysWith({ down: 'n', back: 'b' })).toEqual(['n down', ': ctrl+p', 'p', 'escape b', 'escape n', '1']);
});

it('an alternative key is dropped when another action on the same screen takes it', () => {
  expect(keysWith({ pager: 'ctrl+p' })[1]).toBe(':');
  expect(keysWith({ palette: 'ctrl+p' })[1]).toBe('ctrl+p');
  expect(keysWith({ pager: 'n' })[4]).toBe('escape n');
});

it('a main key gives way too, but a fixed key does not', () => {
  expect(keysWith({ pager: 'j' })[0]).toBe('down');
  expect(keysWith({ pager: 'down' })[0]).toBe('j down');
});

it('texts name the second key of an action that has lost its first, or else the palette', () => {
  expect(withFallbackKeys(table, { pager: 'j' })).toEqual({ pager: 'j', down: 'down' });
  expect(withFallbackKeys(table, { down: 'p' })).toEqual({ down: 'p', pager: ':' });
});
