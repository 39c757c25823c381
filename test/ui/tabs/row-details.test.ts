import { expect, it } from 'vitest';
import { withoutRepeatedTitle } from '../../../source/ui/tabs/row-details.ts';

const id = { label: 'id', text: 'intel' };
const hostname = { label: 'hostname', text: 'intel' };

it('details omit a first value that repeats the title, but keep a later one', () => {
  expect(withoutRepeatedTitle([id, hostname], 'intel', 80)).toEqual([hostname]);
});

it('a single detail is kept, minus its label if that repeats the title', () => {
  expect(withoutRepeatedTitle([id], 'intel', 80)).toEqual([id]);
  expect(withoutRepeatedTitle([id], 'id', 80)).toEqual([{ label: null, text: 'intel' }]);
});

it('details repeat the name if the title may be truncated', () => {
  expect(withoutRepeatedTitle([id, hostname], 'intel', 30)).toEqual([id, hostname]);
});
