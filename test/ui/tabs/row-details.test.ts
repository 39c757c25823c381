import { expect, it } from 'vitest';
import { withoutRepeatedTitle } from '../../../source/ui/tabs/row-details.ts';

const id = { label: 'id', text: 'intel' };
const hostname = { label: 'hostname', text: 'intel' };

it('details do not begin with their title, but keep a later value that equals it', () => {
  expect(withoutRepeatedTitle([id, hostname], 'intel', 80)).toEqual([hostname]);
});

it('a single detail stays, without a label that the title has', () => {
  expect(withoutRepeatedTitle([id], 'intel', 80)).toEqual([id]);
  expect(withoutRepeatedTitle([id], 'id', 80)).toEqual([{ label: null, text: 'intel' }]);
});

it('details say the name if the title may be cut', () => {
  expect(withoutRepeatedTitle([id, hostname], 'intel', 30)).toEqual([id, hostname]);
});
