import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { diffFrames, type Frame } from '../../../source/terminal/painter/frame-diff.ts';
import { parsePaintedLine } from '../../../source/terminal/painter/line.ts';
import { cases } from '../../helpers/property-seed.ts';
import { type Cell, Screen } from '../../helpers/screen.ts';

const columns = 24;
const rows = 8;
const erase = '\x1b[m\x1b[H\x1b[J';

const frameOf = (lines: readonly string[]): Frame => ({
  columns,
  lines: Array.from({ length: rows }, (_, row) => parsePaintedLine(lines[row] ?? '', columns)),
});

const show = (screen: Screen, bytes: string): Promise<void> =>
  new Promise((resolve) => (bytes === '' ? resolve() : screen.show(bytes, resolve)));

/** What is seen of a cell: of a blank neither its colour nor its weight. */
function seen(cell: Cell | null): string {
  if (cell === null || ((cell.text === '' || cell.text === ' ') && !cell.inverse)) return ' ';
  return `${cell.text}${cell.inverse}${cell.bold}${cell.dim}${cell.foreground}`;
}

const cellsOf = (screen: Screen): readonly string[] =>
  Array.from({ length: rows }, (_, row) =>
    Array.from({ length: columns }, (_, column) => seen(screen.cell(column, row))).join('|'),
  );

/** Erased, and written from the top. */
const plainly = (lines: readonly string[]): string => erase + lines.map((line) => `${line}\x1b[m`).join('\r\n');

/** As chalk writes: each colour with its own end. */
const styles = [
  (text: string) => text,
  (text: string) => `\x1b[31m${text}\x1b[39m`,
  (text: string) => `\x1b[1m\x1b[38;5;208m${text}\x1b[39m\x1b[22m`,
  (text: string) => `\x1b[2m${text}\x1b[22m`,
  (text: string) => `\x1b[7m${text}\x1b[27m`,
  (text: string) => `\x1b[1m\x1b[2m${text}\x1b[22m\x1b[94m\x1b[39m`,
];

const word = fc.constantFrom('healthy', 'ryzen', ' ', '   ', 'a', '●', '節点', '東', '가나', '12 %', '1');
const line = fc
  .array(fc.tuple(word, fc.nat(styles.length - 1)), { maxLength: 6 })
  .map((parts) => {
    let width = 0;
    return parts.flatMap(([text, style]) => {
      width += [...text].reduce((sum, one) => sum + (/[\u1100-\uffef]/.test(one) ? 2 : 1), 0);
      return width > columns ? [] : [styles[style]?.(text) ?? ''];
    });
  })
  .map((parts) => parts.join(''));

/** A frame, made of the one before it. */
type Step = (before: readonly string[]) => readonly string[];
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.array(line, { minLength: rows, maxLength: rows }).map((lines) => () => lines),
  fc.tuple(fc.nat(rows - 1), line).map(
    ([row, text]) =>
      (before: readonly string[]) =>
        before.with(row, text),
  ),
  fc
    .tuple(fc.nat(rows - 1), fc.nat(rows - 1), fc.array(line, { minLength: 1, maxLength: 3 }), fc.boolean())
    .map(([one, other, fresh, up]) => (before: readonly string[]) => {
      const top = Math.min(one, other);
      const bottom = Math.max(one, other) + 1;
      const region = before.slice(top, bottom);
      const scrolled = up ? [...region, ...fresh].slice(-region.length) : [...fresh, ...region].slice(0, region.length);
      return [...before.slice(0, top), ...scrolled, ...before.slice(bottom)];
    }),
);

describe('diffFrames', () => {
  it('produces the same screen as a full repaint, and never uses more bytes', async () => {
    const run = async (steps: readonly Step[]): Promise<void> => {
      const painted = new Screen(columns, rows);
      const plain = new Screen(columns, rows);
      try {
        let lines: readonly string[] = Array(rows).fill('');
        for (const next of steps) {
          const after = next(lines);
          const bytes = diffFrames(frameOf(lines), frameOf(after));
          await Promise.all([show(painted, bytes), show(plain, plainly(after))]);
          expect(cellsOf(painted)).toEqual(cellsOf(plain));
          expect(bytes.length).toBeLessThanOrEqual(plainly(after).length);
          lines = after;
        }
      } finally {
        painted.dispose();
        plain.dispose();
      }
    };
    await fc.assert(fc.property(fc.array(step, { minLength: 1, maxLength: 8 }), run), { numRuns: cases(60) });
  });

  it('keeps columns aligned when the terminal draws a wide character as narrow', async () => {
    const screen = new Screen(columns, rows);
    let before = frameOf([]);
    // To xterm without newer tables an emoji has one column.
    for (const text of ['a👍b', 'a👍c 12 %', 'xyzc 12 %', '👍👍 e\u0301 1']) {
      const after = frameOf([text]);
      await show(screen, diffFrames(before, after));
      before = after;
      for (const [column, { glyph }] of (after.lines[0]?.cells ?? []).entries()) {
        if (glyph.trim() !== '') expect(screen.cell(column, 0)?.text).toBe(glyph);
      }
    }
    screen.dispose();
  });
});
