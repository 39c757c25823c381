import { expect, it } from 'vitest';
import { describeHiddenLines } from '../../../source/ui/logs/warnings-view.ts';

it.each([
  [0, 'l shows all'],
  [1, '1 routine line hidden · l shows all'],
  [9, '9 routine lines hidden · l shows all'],
  [10, '10+ routine lines hidden · l shows all'],
  [599, '500+ routine lines hidden · l shows all'],
  [1000, '1,000+ routine lines hidden · l shows all'],
])('%i hidden lines read “%s”', (count, text) => {
  expect(describeHiddenLines(count)).toBe(text);
});
