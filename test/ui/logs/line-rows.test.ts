import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sanitizeLine } from '../../../source/text/sanitize.ts';
import { displayWidth, splitGraphemes } from '../../../source/text/width.ts';
import type { TextRange } from '../../../source/ui/core/log-view.ts';
import {
  buildLineBody,
  buildTruncatedRow,
  buildWrappedRows,
  type LineBody,
  type LogSpanRow,
} from '../../../source/ui/logs/line-rows.ts';

const plain = (text: string): LineBody => ({ text, messageEnd: text.length });
/** Columns a row takes. */
const widthOf = (row: LogSpanRow): number => row.reduce((sum, piece) => sum + displayWidth(piece.text), 0);
const textOf = (row: LogSpanRow): string => row.map(({ text }) => text).join('');
const shown = (row: LogSpanRow): string =>
  row.map(({ text, kind }) => (kind === 'message' ? text : `<${kind} ${text}>`)).join('');

const text = fc.oneof(
  fc.string({ unit: 'grapheme', maxLength: 60 }).map(sanitizeLine),
  fc.string({ maxLength: 60 }),
  fc.string({
    unit: fc.constantFrom('a', 'b', ' ', 'é', 'e\u0301', '节', '👍', '👨‍👩‍👧', '🇩🇪', 'ｱ', '\u0301', '\u200d'),
    maxLength: 60,
  }),
);
/** The message ends between two characters, for a blank stands behind it. */
const bodies = fc
  .tuple(text, fc.nat(70))
  .map(([all, end]): LineBody => ({ text: all, messageEnd: splitGraphemes(all).slice(0, end).join('').length }));

/** Ranges as a search finds them: ascending, not empty, never half of a surrogate pair. */
const hitsIn = (all: string, places: readonly number[]): readonly TextRange[] => {
  const starts = [...new Set(places)].sort((a, b) => a - b).filter((at) => at < all.length);
  const isInside = (at: number) => at > 0 && (all.codePointAt(at - 1) ?? 0) > 0xffff;
  return starts
    .map((from, index) => ({ from, to: Math.min(from + 2, starts[index + 1] ?? all.length) }))
    .filter(({ from, to }) => from < to && !isInside(from) && !isInside(to));
};
const hitPlaces = fc.array(fc.nat(60), { maxLength: 6 });
const columns = fc.integer({ min: 1, max: 40 });

describe('the text of a line', () => {
  const line = { time: null, level: 0, message: 'says', rest: 'a=1' } as const;
  it('is the message, two spaces and the remaining fields, or the original in raw mode', () => {
    expect(buildLineBody('raw', line, false)).toEqual({ text: 'says  a=1', messageEnd: 6 });
    expect(buildLineBody('raw', { ...line, rest: '' }, false)).toEqual({ text: 'says', messageEnd: 4 });
    expect(buildLineBody('raw', { ...line, message: '' }, false)).toEqual({ text: 'a=1', messageEnd: 0 });
    expect(buildLineBody('raw', line, true)).toEqual({ text: 'raw', messageEnd: 3 });
  });
});

describe('a truncated line', () => {
  it.each([
    ['etcd is up', 0, 20, 'etcd is up'],
    ['etcd is up', 0, 10, 'etcd is up'],
    ['etcd is up', 0, 9, 'etcd is <sign …>'],
    ['etcd is up', 4, 20, '<sign …>is up'],
    ['etcd is up', 4, 4, '<sign …>is<sign …>'],
    ['etcd is up', 40, 4, '<sign …>'],
    ['etcd is up', 4, 1, '<sign …>'],
    ['', 4, 4, ''],
    ['节点节点', 0, 6, '节点<sign …>'],
    ['节点节点', 2, 6, '<sign …> 节点'],
    ['节点a', 2, 2, '<sign …><sign …>'],
    ['a👍b', 0, 3, 'a<sign …>'],
    ['ae\u0301b', 0, 3, 'ae\u0301b'],
    ['abe\u0301', 0, 2, 'a<sign …>'],
  ])('%j from column %i in %i columns is %j', (all, shift, width, row) => {
    expect(shown(buildTruncatedRow(plain(all), [], shift, width))).toBe(row);
  });

  it('never exceeds its width, and is complete if it fits', async () => {
    await fc.assert(
      fc.property(bodies, hitPlaces, fc.nat(80), columns, (body, places, shift, width) => {
        const row = buildTruncatedRow(body, hitsIn(body.text, places), shift, width);
        expect(widthOf(row)).toBeLessThanOrEqual(width);
        const whole = buildTruncatedRow(body, hitsIn(body.text, places), 0, 400);
        expect(textOf(whole)).toBe(body.text);
      }),
    );
  });

  it('shows just the visible slice of a one-megabyte line', () => {
    const row = buildTruncatedRow(plain(`${'x'.repeat(500_000)}节${'y'.repeat(500_000)}`), [], 20, 10);
    expect(textOf(row)).toBe('…xxxxxxxx…');
  });
});

describe('a wrapped line', () => {
  it('fills its rows one after the other', () => {
    const body = { text: 'message  rest', messageEnd: 9 };
    const hits = [{ from: 4, to: 11 }];
    expect(buildWrappedRows(body, hits, 5, 9).map(shown)).toEqual(['mess<hit a>', '<hit ge  r>', '<hit e><rest st>']);
  });

  it('ends with an ellipsis if it exceeds the row limit', () => {
    expect(buildWrappedRows(plain('abcdefghij'), [], 4, 2).map(shown)).toEqual(['abcd', 'efg<sign …>']);
    expect(buildWrappedRows(plain('abcdefgh'), [], 4, 2).map(shown)).toEqual(['abcd', 'efgh']);
    expect(buildWrappedRows(plain('节点节点节'), [], 4, 2).map(shown)).toEqual(['节点', '节<sign …>']);
  });

  it('takes one row if it is empty', () => {
    expect(buildWrappedRows(plain(''), [], 10, 5)).toEqual([[]]);
    expect(buildWrappedRows(plain(''), [], 10, 5)).toHaveLength(1);
  });

  it('keeps all its text, and fits the width', async () => {
    await fc.assert(
      fc.property(bodies, hitPlaces, columns, (body, places, width) => {
        const rows = buildWrappedRows(body, hitsIn(body.text, places), width, 200);
        expect(rows.map(textOf).join('')).toBe(body.text);
        for (const row of rows) expect(widthOf(row)).toBeLessThanOrEqual(Math.max(2, width));
      }),
    );
  });

  it('never exceeds the row limit', async () => {
    await fc.assert(
      fc.property(bodies, columns, fc.integer({ min: 1, max: 4 }), (body, width, max) => {
        const rows = buildWrappedRows(body, [], width, max);
        expect(rows.length).toBeLessThanOrEqual(max);
        for (const row of rows) expect(widthOf(row)).toBeLessThanOrEqual(Math.max(2, width));
        const isCut = rows.at(-1)?.some(({ kind }) => kind === 'sign') ?? false;
        expect(isCut).toBe(buildWrappedRows(body, [], width, 200).length > max);
      }),
    );
  });

  it('keeps the text after a letter with a thousand combining marks', () => {
    const rows = buildWrappedRows(plain(`a${'\u0301'.repeat(1000)}b`), [], 5, 50);
    expect(rows.map(textOf).join('')).toBe(`a${'\u0301'.repeat(1000)}b`);
  });
});

describe('a search match', () => {
  it('is highlighted across rows', () => {
    expect(buildWrappedRows(plain('abcdefgh'), [{ from: 2, to: 6 }], 4, 9).map(shown)).toEqual([
      'ab<hit cd>',
      '<hit ef>gh',
    ]);
    expect(shown(buildTruncatedRow(plain('abcdefgh'), [{ from: 2, to: 6 }], 3, 3))).toBe('<sign …><hit e><sign …>');
  });

  it('never splits a grapheme', async () => {
    expect(shown(buildTruncatedRow(plain('e\u0301e'), [{ from: 0, to: 1 }], 0, 9))).toBe('<hit e\u0301>e');
    await fc.assert(
      fc.property(text, hitPlaces, columns, (all, places, width) => {
        for (const row of buildWrappedRows(plain(all), hitsIn(all, places), width, 99)) {
          expect(row.flatMap((piece) => splitGraphemes(piece.text))).toEqual(splitGraphemes(textOf(row)));
        }
      }),
    );
  });
});
