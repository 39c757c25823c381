import { expect, it } from 'vitest';
import { factLines } from '../../../source/ui/text/frame-lines.ts';

const words = Array.from({ length: 40 }, (_, index) => `word${index}`).join(' ');
const cause = 'mount error: no metadata server is up, or you may not be authorized';

it.each([1, 2, 3, 4, 5])('gives the end of a long error half of its %i rows', (rows) => {
  const fact = { label: 'error', mood: 'plain', items: [`${words} ${cause}`], keepsEnd: true } as const;
  const texts = factLines([fact], 60, rows).map((line) => line[1]?.text ?? '');
  expect(texts).toHaveLength(rows);
  expect(Math.max(...texts.map(({ length }) => length))).toBeLessThanOrEqual(44);
  expect(texts.join(' ')).toMatch(/^word0 .*….*authorized$/);
  expect(texts.join(' ').includes(cause)).toBe(rows === 5);
});
