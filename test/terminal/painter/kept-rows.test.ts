import { Chalk } from 'chalk';
import { array, constantFrom, integer, oneof, property, record, assert as that, tuple } from 'fast-check';
import { describe, expect, it } from 'vitest';
import Output from '../../../node_modules/ink/build/output.js';
import { type InkOutput, type InkOutputClass, keepRows } from '../../../source/terminal/painter/kept-rows.ts';
import { parsePaintedLine } from '../../../source/terminal/painter/line.ts';
import { cases } from '../../helpers/property-seed.ts';

const Plain = Output as unknown as InkOutputClass;
class Kept extends (Output as unknown as InkOutputClass) {}
/** How many rows Ink has made for it. */
let made = 0;
const makeAll = Kept.prototype.get;
Object.defineProperty(Kept.prototype, 'get', {
  writable: true,
  value(this: InkOutput) {
    made += this.height;
    return makeAll.call(this);
  },
});
keepRows(Kept);

const size = { width: 12, height: 5 };
const chalk = new Chalk({ level: 1 });
const red = (line: string): string => chalk.red(line);
const bold = (line: string): string => chalk.bold(line);
const numbered = (line: string, index: number): string => (index % 2 === 0 ? line : red(line));

type Draw = (output: InkOutput) => void;

/** The cells of the frame, as the painter reads them. */
function drawn(Class: InkOutputClass, draw: Draw, wanted = size) {
  const output = new Class(wanted);
  draw(output);
  const { output: text, height } = output.get();
  return { height, rows: text.split('\n').map((row) => parsePaintedLine(row, 100).cells) };
}

const lines: Draw = (output) => {
  output.write(0, 0, 'first', { transformers: [] });
  output.write(2, 1, 'a\nb\nc', { transformers: [numbered] });
  output.write(6, 1, '日本語 text', { transformers: [red] });
};

describe('a frame with cached rows', () => {
  it('matches Ink’s own output for any content', async () => {
    const text = constantFrom(
      'a',
      'text',
      'a\nb\nc',
      '\n',
      '日本語',
      'é👨‍👩‍👧',
      '   ',
      red('red'),
      `a${bold(`b${red('⣿ ›')}`)}d`,
      '\u001b[2mtwo\nlines\u001b[22m',
      '\u001b[7m  \u001b[27m',
      'long enough to go on',
    );
    const transformers = constantFrom([], [red], [numbered], [red, numbered], [bold]);
    const bound = integer({ min: -2, max: 14 });
    const write = tuple(integer({ min: -3, max: 13 }), integer({ min: -1, max: 5 }), text, transformers);
    // As Ink's boxes clip: in one direction, or in both.
    const columns = record({ x1: bound, x2: bound });
    const rows = record({ y1: bound, y2: bound });
    const both = tuple(columns, rows).map(([across, down]) => ({ ...across, ...down }));
    const clip = oneof(columns, rows, both);
    const box = tuple(clip, array(write, { maxLength: 4 }));
    await that(
      property(array(write, { maxLength: 4 }), box, array(box, { maxLength: 2 }), (free, outer, inner) => {
        const writeAll = (output: InkOutput, all: typeof free): void => {
          for (const [x, y, what, how] of all) output.write(x, y, what, { transformers: how });
        };
        const draw: Draw = (output) => {
          writeAll(output, free);
          output.clip(outer[0]);
          writeAll(output, outer[1]);
          for (const [within, writes] of inner) {
            output.clip(within);
            writeAll(output, writes);
            output.unclip();
          }
          output.unclip();
        };
        expect(drawn(Kept, draw)).toEqual(drawn(Plain, draw));
      }),
      { numRuns: cases(300) },
    );
  });

  it('falls back to Ink only for new rows with wide characters', () => {
    drawn(Kept, lines);
    made = 0;
    const other: Draw = (output) => {
      lines(output);
      output.write(0, 0, 'new', { transformers: [] });
      output.write(0, 4, '新', { transformers: [] });
    };
    expect(drawn(Kept, other)).toEqual(drawn(Plain, other));
    expect(made).toBe(1);
    expect(drawn(Kept, lines)).toEqual(drawn(Plain, lines));
    expect(made).toBe(1);
  });

  it('is rebuilt when the width changes', () => {
    for (const width of [12, 7, 12]) {
      const wanted = { ...size, width };
      expect(drawn(Kept, lines, wanted)).toEqual(drawn(Plain, lines, wanted));
    }
  });
});
