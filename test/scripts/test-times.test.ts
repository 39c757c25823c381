import { expect, it } from 'vitest';
import { describeTimes } from '../../scripts/test-times.ts';

const stored = { groups: { fast: 90 }, files: { a: 10, b: 20, c: 30, d: 4, removed: 5 } };

it('lists the groups, and the files that grew most', () => {
  expect(
    describeTimes({ groups: { fast: 99 }, files: { a: 10, b: 20, c: 30, d: 9, added: 12, tiny: 0.5 } }, stored),
  ).toEqual([
    'The time of each group:',
    '   99 s  fast (stored: 90 s)',
    'A typical file took 1.00 times its stored time. These grew most:',
    '   12 s  added (not stored)',
    '    9 s  d (stored: 4 s)',
  ]);
});

it('does not take a slow machine for growth', () => {
  expect(describeTimes({ groups: {}, files: { a: 20, b: 40, c: 60 } }, stored).at(-1)).toBe(
    'A typical file took 2.00 times its stored time. None grew more.',
  );
});
