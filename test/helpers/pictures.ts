import { expect } from 'vitest';
import { displayWidth } from '../../source/text/width.ts';
import { columnsOutOfLine, lostWithMoreRoom } from './frame-properties.ts';
import { listHiddenBesideEmptyRows } from './panes.ts';
import { sizes } from './states.ts';
import { withoutFrames } from './without-frames.ts';

export interface Size {
  readonly columns: number;
  readonly rows: number;
}

/** The frame has as many rows as the terminal, none is wider, and the columns of its tables are in line. */
export function expectFits(frame: string, { columns, rows }: Size): void {
  const lines = frame.split('\n');
  expect(lines).toHaveLength(rows);
  expect(lines.filter((line) => displayWidth(line) > columns)).toEqual([]);
  expect(columnsOutOfLine(withoutFrames(lines).join('\n')), `columns out of line at ${columns}×${rows}`).toEqual([]);
}

/** A frame that fits, as a picture in the snapshots. */
export function expectPicture(frame: string, size: Size): void {
  expectFits(frame, size);
  expect(withoutBlankEnds(frame)).toMatchSnapshot();
}

const withoutBlankEnds = (frame: string): string =>
  frame
    .split('\n')
    .map((line) => line.trimEnd())
    .join('\n');

/** What tells where one is: the name at the top, each mark of a selection with its word, the first key at the bottom. */
function landmarks(frame: string): readonly string[] {
  const lines = frame.split('\n');
  const [name = ''] = lines[0]?.match(/\S+/) ?? [];
  const [key = ''] = lines.at(-1)?.match(/\S+ \S+/) ?? [];
  // A narrow row may cut the middle of a long name, if the details have all of it.
  const selections = [...frame.matchAll(/▸ ?([^\s…]+)/g)].flatMap(([marked, word = '']) => [marked.slice(0, 14), word]);
  return [name, key, ...selections];
}

export interface EverySizeOptions {
  /** What a small terminal says in few words; a large one says it in full. */
  readonly inShort?: RegExp;
}

/**
 * One or more frames of a state, rendered at each size: a picture at 80×24, and what has to be true of the others: they fit,
 * have the same title, selection and keys, and what is whole on a terminal is whole on a larger one, too.
 */
export async function expectAtEverySize(
  render: (size: Size) => Promise<string | readonly string[]>,
  { inShort = /$^/ }: EverySizeOptions = {},
): Promise<void> {
  const series: { readonly size: Size; readonly frames: readonly string[] }[] = [];
  for (const [columns, rows] of sizes) {
    const size = { columns, rows };
    series.push({ size, frames: [await render(size)].flat() });
  }
  const pictures = series.find(({ size }) => size.columns === 80)?.frames ?? [];
  for (const [at, picture] of pictures.entries()) {
    expectPicture(picture, { columns: 80, rows: 24 });
    let smaller = picture;
    for (const { size, frames } of series) {
      const frame = frames[at] ?? '';
      const where = `at ${size.columns}×${size.rows}`;
      expectFits(frame, size);
      expect(listHiddenBesideEmptyRows(frame), `hidden beside empty rows ${where}\n${frame}`).toEqual([]);
      expect(
        landmarks(picture).filter((word) => !frame.includes(word)),
        `not there ${where}`,
      ).toEqual([]);
      if (size.columns <= 80) continue;
      expect(
        lostWithMoreRoom(smaller.replace(inShort, ''), frame),
        `whole on a smaller terminal, but not ${where}`,
      ).toEqual([]);
      smaller = frame;
    }
  }
}
