import { isPlain } from '../../text/plain.ts';
import { displayWidth, graphemes } from '../../text/width.ts';

/**
 * How a cell looks, as the parameters of SGR (Select Graphic Rendition) that make it so from plain, in one order:
 * "1;31" is bold and red. Empty is the terminal's own look.
 */
export type Style = string;

/** Attributes that are on or off, by the parameters for it. Bold and faint end together. */
const attributes: readonly (readonly [on: string, off: string])[] = [
  ['1', '22'],
  ['2', '22'],
  ['3', '23'],
  ['4', '24'],
  ['7', '27'],
  ['8', '28'],
  ['9', '29'],
];

/** What is seen of a blank too: underlined, inverse, struck out. */
const seenOnBlanks = ['4', '7', '9'];

interface Look {
  readonly attributes: ReadonlySet<string>;
  /** Parameters, as "31" or "38;5;208"; empty for the terminal's own. */
  readonly foreground: string;
  readonly background: string;
}

const plain: Look = { attributes: new Set(), foreground: '', background: '' };

/** How many parameters a colour has behind 38 or 48: `5;N` or `2;R;G;B`. */
const colourLengths: Readonly<Record<string, number>> = { 5: 2, 2: 4 };

function withParameter(look: Look, parameter: string): Look {
  if (parameter === '' || Number(parameter) === 0) return plain;
  if (attributes.some(([on]) => on === parameter)) {
    return { ...look, attributes: new Set([...look.attributes, parameter]) };
  }
  const ended = attributes.flatMap(([on, off]) => (off === parameter ? [on] : []));
  if (ended.length > 0) {
    return { ...look, attributes: new Set([...look.attributes].filter((on) => !ended.includes(on))) };
  }
  if (parameter === '39') return { ...look, foreground: '' };
  if (parameter === '49') return { ...look, background: '' };
  if (/^(?:3[0-8]|9[0-7])\b/.test(parameter)) return { ...look, foreground: parameter };
  if (/^(?:4[0-8]|10[0-7])\b/.test(parameter)) return { ...look, background: parameter };
  return look;
}

/** From plain: an empty parameter is 0, which ends all. */
function lookOf(parameters: string): Look {
  let look = plain;
  const list = parameters.split(';');
  for (let at = 0; at < list.length; at++) {
    const isLong = list[at] === '38' || list[at] === '48';
    const more = isLong ? (colourLengths[list[at + 1] ?? ''] ?? 0) : 0;
    look = withParameter(look, list.slice(at, at + 1 + more).join(';'));
    at += more;
  }
  return look;
}

function styleOf({ attributes: on, foreground, background }: Look): Style {
  const parameters = attributes.flatMap(([parameter]) => (on.has(parameter) ? [parameter] : []));
  return [...parameters, foreground, background].filter((one) => one !== '').join(';');
}

/** Few styles are in use, and each is asked for thousands of times. */
function remembered(make: (first: string, second: string) => string): (first: string, second: string) => string {
  const known = new Map<string, string>();
  return (first, second) => {
    const key = `${first}|${second}`;
    let value = known.get(key);
    if (value === undefined) {
      value = make(first, second);
      known.set(key, value);
    }
    return value;
  };
}

/** The style after `CSI parameters m`. */
export const withSgr = remembered((style, parameters) => styleOf(lookOf(`${style};${parameters}`)));

const blank = remembered((style) => {
  const { attributes: on, background } = lookOf(style);
  const seen = seenOnBlanks.filter((parameter) => on.has(parameter));
  if (seen.length === 0) return background;
  return style;
});

/** What is seen of the style where nothing is written in it. */
export const styleOfBlank = (style: Style): Style => (style === '' ? '' : blank(style, ''));

/** The shortest sequence from one style to another. */
export const sgrBetween = remembered((from, to) => {
  if (from === to) return '';
  if (to === '') return '\x1b[m';
  const [before, after] = [lookOf(from), lookOf(to)];
  const ends = attributes.filter(([on]) => before.attributes.has(on) && !after.attributes.has(on));
  const ended = new Set(ends.map(([, off]) => off));
  const begins = attributes.filter(
    ([on, off]) => after.attributes.has(on) && (!before.attributes.has(on) || ended.has(off)),
  );
  const changes = [...ended, ...begins.map(([on]) => on)];
  if (before.foreground !== after.foreground) changes.push(after.foreground || '39');
  if (before.background !== after.background) changes.push(after.background || '49');
  const changed = `\x1b[${changes.join(';')}m`;
  const anew = `\x1b[${from === '' ? '' : '0;'}${to}m`;
  return anew.length <= changed.length ? anew : changed;
});

export interface Cell {
  /** What stands in the cell, with its combining marks; empty in the right half of a wide character. */
  readonly glyph: string;
  readonly style: Style;
}

/** One row of a frame. */
export interface PaintedLine {
  /** As it was drawn: text and SGR sequences. */
  readonly text: string;
  /** Without the plain blanks at its end. */
  readonly cells: readonly Cell[];
  /** Terminals do not agree on how wide some of its characters are (`isUncertain`). */
  readonly isUncertain: boolean;
}

export const plainBlank: Cell = { glyph: ' ', style: '' };
export const emptyLine: PaintedLine = { text: '', cells: [], isUncertain: false };

/** What the terminal gets for a style of the screen. */
export type Theme = (style: Style) => Style;

const asDrawn: Theme = (style) => style;

const sgr = /\x1b\[([\d;]*)m/;

/** Chinese, Japanese and Korean, which every terminal with Unicode draws two columns wide. */
const surelyWide = /^[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\uac00-\ud7a3\uf900-\ufaff\uff01-\uff60\uffe0-\uffe6]$/;

/**
 * Emoji, sequences of them and letters with marks: how many columns they take depends on the terminal, its version of
 * Unicode and its font.
 */
export function isUncertain(glyph: string, width: number): boolean {
  return glyph.length > 1 || (width > 1 && !surelyWide.test(glyph));
}

/** By style and character. Rows share them, or each frame would leave thousands to be collected. */
const plainCells = new Map<Style, Map<number, Cell>>();

function addPlainCells(cells: Cell[], text: string, style: Style, columns: number): void {
  const known = plainCells.get(style) ?? new Map<number, Cell>();
  plainCells.set(style, known);
  for (let at = 0; at < text.length && cells.length < columns; at++) {
    let cell = known.get(text.charCodeAt(at));
    if (!cell) {
      const glyph = text.charAt(at);
      cell = { glyph, style: glyph === ' ' ? styleOfBlank(style) : style };
      known.set(text.charCodeAt(at), cell);
    }
    cells.push(cell);
  }
}

/** Adds the characters to the row. @returns whether all of them are sure to be as wide as here */
function addCells(cells: Cell[], text: string, style: Style, columns: number): boolean {
  let isSure = true;
  for (const glyph of graphemes(text)) {
    const width = displayWidth(glyph);
    if (width === 0) continue;
    if (cells.length + width > columns) break;
    isSure &&= !isUncertain(glyph, width);
    cells.push({ glyph, style: glyph === ' ' ? styleOfBlank(style) : style });
    for (let half = 1; half < width; half++) cells.push({ glyph: '', style });
  }
  return isSure;
}

/** @param text - of one row, as Ink has drawn it; what does not fit into the columns is cut. */
export function readPaintedLine(text: string, columns: number, theme: Theme = asDrawn): PaintedLine {
  const cells: Cell[] = [];
  let style: Style = '';
  let isSure = true;
  // Every second part is what a sequence has between `CSI` and `m`.
  for (const [index, part] of text.split(sgr).entries()) {
    if (index % 2 === 1) style = withSgr(style, part);
    else if (isPlain(part)) addPlainCells(cells, part, theme(style), columns);
    else isSure = addCells(cells, part, theme(style), columns) && isSure;
  }
  while (isPlainBlank(cells.at(-1))) cells.pop();
  return { text, cells, isUncertain: !isSure };
}

function isPlainBlank(cell: Cell | undefined): boolean {
  return cell?.glyph === ' ' && cell.style === '';
}
