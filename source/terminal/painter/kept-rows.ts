import { applySgr, getSgrTransition, type SgrStyle } from './line.ts';
import { type PositionedText, renderPlainRow } from './plain-row.ts';

/** The parts used here of Ink's `Output` class (build/output.js), which collects a frame before rendering it. */
export interface InkOutput {
  readonly width: number;
  readonly height: number;
  readonly operations: readonly (
    | WriteOperation
    | { readonly type: 'clip'; readonly clip: Partial<ClipRect> }
    | { readonly type: 'unclip' }
  )[];
  write(x: number, y: number, text: string, options: Pick<WriteOperation, 'transformers'>): void;
  clip(clip: Partial<ClipRect>): void;
  unclip(): void;
  get(): { readonly output: string; readonly height: number };
}

interface WriteOperation {
  readonly type: 'write';
  readonly x: number;
  readonly y: number;
  readonly text: string;
  /** These functions apply colours to a line. */
  readonly transformers: readonly ((line: string, index: number) => string)[];
}

/** The bounds are half-open. A bound that Ink omits is unlimited. */
interface ClipRect {
  readonly x1: number;
  readonly x2: number;
  readonly y1: number;
  readonly y2: number;
}

export type InkOutputClass = new (size: Pick<InkOutput, 'width' | 'height'>) => InkOutput;

interface OutputRow {
  /** Rows that render identically have the same key. */
  key: string;
  readonly spans: PositionedText[];
}

/** This holds a few screens, enough for a scrolling log or a page that the user returns to. */
const maxCachedRows = 300;

const { NEGATIVE_INFINITY: min, POSITIVE_INFINITY: max } = Number;
const unboundedClip: ClipRect = { x1: min, x2: max, y1: min, y2: max };

/** Ink may pass an open bound as undefined. */
function intersectClips(outer: ClipRect, { x1 = min, x2 = max, y1 = min, y2 = max }: Partial<ClipRect>): ClipRect {
  return {
    x1: Math.max(outer.x1, x1),
    x2: Math.min(outer.x2, x2),
    y1: Math.max(outer.y1, y1),
    y2: Math.min(outer.y2, y2),
  };
}

const sgrPattern = /\x1b\[([\d;]*)m/g;

/** Each returned line starts in the style in which the previous one ended. */
function splitStyledLines(text: string): readonly string[] {
  if (!text.includes('\n')) return [text];
  let style: SgrStyle = '';
  return text.split('\n').map((line) => {
    const styledLine = getSgrTransition('', style) + line;
    for (const [, parameters = ''] of line.matchAll(sgrPattern)) style = applySgr(style, parameters);
    return styledLine;
  });
}

/** Lines outside the clip are skipped. */
function addWriteToRows(
  rows: readonly OutputRow[],
  { x, y, text, transformers }: WriteOperation,
  clip: ClipRect,
): void {
  if (clip.x1 >= clip.x2) return;
  for (const [index, line] of splitStyledLines(text).entries()) {
    const row = rows[y + index];
    if (!row || line === '' || y + index < clip.y1 || y + index >= clip.y2) continue;
    const styled = transformers.reduce((before, transform) => transform(before, index), line);
    row.key += `${x} ${clip.x1} ${clip.x2} ${styled}\n`;
    row.spans.push({ x, styled, clip });
  }
}

function collectRows({ operations, height }: InkOutput): readonly OutputRow[] {
  const rows = Array.from({ length: height }, (): OutputRow => ({ key: '', spans: [] }));
  const clips = [unboundedClip];
  for (const operation of operations) {
    const clip = clips.at(-1) ?? unboundedClip;
    if (operation.type === 'clip') clips.push(intersectClips(clip, operation.clip));
    else if (operation.type === 'unclip') clips.pop();
    else addWriteToRows(rows, operation, clip);
  }
  return rows;
}

/**
 * Patches Ink to cache rendered rows, because rendering each frame from scratch takes most of the CPU time while a log
 * streams. New rows are rendered here, except those with wide or combining characters, which Ink still renders.
 */
export function keepRows(Output: InkOutputClass): void {
  const originalGet = Output.prototype.get as InkOutput['get'];
  const cache = new Map<string, string>();
  let cachedWidth = 0;

  function renderWithInk(parts: readonly PositionedText[], width: number): string {
    const output = new Output({ width, height: 1 });
    for (const { x, styled, clip } of parts) {
      output.clip({ x1: clip.x1, x2: clip.x2 });
      output.write(x, 0, styled, { transformers: [] });
      output.unclip();
    }
    return originalGet.call(output).output;
  }

  Output.prototype.get = function get(this: InkOutput) {
    const { width } = this;
    if (cachedWidth !== width || cache.size > maxCachedRows) cache.clear();
    cachedWidth = width;
    const texts = collectRows(this).map(({ key, spans }) => {
      return cache.getOrInsertComputed(key, () => renderPlainRow(spans, width) ?? renderWithInk(spans, width));
    });
    return { output: texts.join('\n'), height: texts.length };
  };
}
