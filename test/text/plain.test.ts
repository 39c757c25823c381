import stringWidth from 'string-width';
import { describe, expect, test } from 'vitest';
import { LateSegmenter } from '../../source/text/late-segmenter.ts';
import { isSingleWidthText, tryMeasureWidth } from '../../source/text/plain.ts';

const characters = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code));
const plain = characters.filter(isSingleWidthText);

const samples = ['● healthy', '── ryzen · services ──┬─ log', '▸ a…', '\u001b[1;32m✖ 3\u001b[39m', ''];
const others = ['名前 e\u0301', '👩‍👩‍👧', '©\ufe0f', 'a\tb', '\r\n', '\u001b]8;;x\u0007é', '\u001b\u0301'];

describe('plain text', () => {
  test('contains only single-column characters', () => {
    expect(plain.length).toBeGreaterThan(900);
    expect(plain.filter((character) => stringWidth(character) !== 1)).toEqual([]);
  });

  test('takes one column per character, in any character order', () => {
    for (const text of [plain.join(''), plain.toReversed().join('')]) {
      expect(stringWidth(text)).toBe(text.length);
      expect([...new Intl.Segmenter().segment(text)]).toHaveLength(text.length);
    }
  });
});

test.each(samples)('measures %j as string-width does', (text) => {
  expect(tryMeasureWidth(text)).toBe(stringWidth(text));
  const options = { countAnsiEscapeCodes: true };
  expect([null, stringWidth(text, options)]).toContain(tryMeasureWidth(text, options));
});

test.each(others)('falls back to string-width for %j', (text) => expect(tryMeasureWidth(text)).toBeNull());

test('falls back to string-width when ambiguous-width characters count as wide', () => {
  expect(tryMeasureWidth('─', { ambiguousIsNarrow: false })).toBeNull();
});

test.each([...samples, ...others])('splits %j as Intl.Segmenter does', (text) => {
  const late = new LateSegmenter().segment(text);
  const real = new Intl.Segmenter(undefined, { granularity: 'grapheme' }).segment(text);
  expect([...late]).toEqual([...real]);
  for (const index of [0, 2, text.length]) expect(late.containing(index)).toEqual(real.containing(index));
});
