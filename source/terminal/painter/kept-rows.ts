import { type Style, sgrBetween, withSgr } from './line.ts';
import { type PlacedText, plainRow } from './plain-row.ts';

/** The parts used here of Ink's `Output` class (build/output.js), which collects a frame before rendering it. */
export interface InkOutput {
  readonly width: number;
  readonly height: number;
  readonly operations: readonly (
    | Write
    | { readonly type: 'clip'; readonly clip: Partial<Clip> }
    | { readonly type: 'unclip' }
  )[];
  write(x: number, y: number, text: string, options: Pick<Write, 'transformers'>): void;
  clip(clip: Partial<Clip>): void;
  unclip(): void;
  get(): { readonly output: string; readonly height: number };
}

interface Write {
  readonly type: 'write';
  readonly x: number;
  readonly y: number;
  readonly text: string;
  /** These functions apply colours to a line. */
  readonly transformers: readonly ((line: string, index: number) => string)[];
}

/** The bounds are half-open. A bound that Ink omits is unlimited. */
interface Clip {
  readonly x1: number;
  readonly x2: number;
  readonly y1: number;
  readonly y2: number;
}

export type InkOutputClass = new (size: Pick<InkOutput, 'width' | 'height'>) => InkOutput;

interface Row {
  /** Rows that render identically have the same key. */
  key: string;
  readonly pieces: PlacedText[];
}

/** This holds a few screens, enough for a scrolling log or a page that the user returns to. */
const maxCachedRows = 300;

const { NEGATIVE_INFINITY: min, POSITIVE_INFINITY: max } = Number;
const everywhere: Clip = { x1: min, x2: max, y1: min, y2: max };

/** Ink may pass an open bound as undefined. */
function within(outer: Clip, { x1 = min, x2 = max, y1 = min, y2 = max }: Partial<Clip>): Clip {
  return {
    x1: Math.max(outer.x1, x1),
    x2: Math.min(outer.x2, x2),
    y1: Math.max(outer.y1, y1),
    y2: Math.min(outer.y2, y2),
  };
}

const sgr = /\x1b\[([\d;]*)m/g;

/** Each returned line starts in the style in which the previous one ended. */
function splitStyledLines(text: string): readonly string[] {
  if (!text.includes('\n')) return [text];
  let style: Style = '';
  return text.split('\n').map((line) => {
    const begun = sgrBetween('', style) + line;
    for (const [, parameters = ''] of line.matchAll(sgr)) style = withSgr(style, parameters);
    return begun;
  });
}

/** Lines outside the clip are skipped. */
function addTo(rows: readonly Row[], { x, y, text, transformers }: Write, clip: Clip): void {
  if (clip.x1 >= clip.x2) return;
  for (const [index, line] of splitStyledLines(text).entries()) {
    const row = rows[y + index];
    if (!row || line === '' || y + index < clip.y1 || y + index >= clip.y2) continue;
    const styled = transformers.reduce((before, transform) => transform(before, index), line);
    row.key += `${x} ${clip.x1} ${clip.x2} ${styled}\n`;
    row.pieces.push({ x, styled, clip });
  }
}

function collectRows({ operations, height }: InkOutput): readonly Row[] {
  const rows = Array.from({ length: height }, (): Row => ({ key: '', pieces: [] }));
  const clips = [everywhere];
  for (const operation of operations) {
    const clip = clips.at(-1) ?? everywhere;
    if (operation.type === 'clip') clips.push(within(clip, operation.clip));
    else if (operation.type === 'unclip') clips.pop();
    else addTo(rows, operation, clip);
  }
  return rows;
}

/**
 * Ink renders every frame from scratch, cell by cell, which is most of the CPU time while a log streams. This patch
 * renders only new rows, and leaves to Ink only those with wide or combining characters.
 */
export function keepRows(Output: InkOutputClass): void {
  const makeAll = Output.prototype.get as InkOutput['get'];
  const made = new Map<string, string>();
  let madeFor = 0;

  function byInk(pieces: readonly PlacedText[], width: number): string {
    const output = new Output({ width, height: 1 });
    for (const { x, styled, clip } of pieces) {
      output.clip({ x1: clip.x1, x2: clip.x2 });
      output.write(x, 0, styled, { transformers: [] });
      output.unclip();
    }
    return makeAll.call(output).output;
  }

  Output.prototype.get = function get(this: InkOutput) {
    const { width } = this;
    if (madeFor !== width || made.size > maxCachedRows) made.clear();
    madeFor = width;
    const texts = collectRows(this).map(({ key, pieces }) => {
      const text = made.get(key) ?? plainRow(pieces, width) ?? byInk(pieces, width);
      made.set(key, text);
      return text;
    });
    return { output: texts.join('\n'), height: texts.length };
  };
}
