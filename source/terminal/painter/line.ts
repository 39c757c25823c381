import { isSingleWidthText } from '../../text/plain.ts';
import { displayWidth, splitGraphemes } from '../../text/width.ts';

/**
 * A cell's style as SGR (Select Graphic Rendition) parameters in canonical order, e.g. "1;31" for bold red. The empty
 * string is the terminal's default style.
 */
export type SgrStyle = string;

/** Each pair turns an attribute on and off. Bold and faint share one off code. */
const sgrAttributeCodes: readonly (readonly [on: string, off: string])[] = [
  ['1', '22'],
  ['2', '22'],
  ['3', '23'],
  ['4', '24'],
  ['7', '27'],
  ['8', '28'],
  ['9', '29'],
];

/** These are underline, inverse and strikethrough. */
const attributesVisibleOnBlank = ['4', '7', '9'];

interface ParsedStyle {
  readonly attributes: ReadonlySet<string>;
  /** Colours are SGR parameters such as "31" or "38;5;208", or empty for the terminal's default. */
  readonly foreground: string;
  readonly background: string;
}

const plainStyle: ParsedStyle = { attributes: new Set(), foreground: '', background: '' };

/** The parameters after 38 or 48 are either `5;N` or `2;R;G;B`. */
const parameterCountByColourMode: Readonly<Record<string, number>> = { 5: 2, 2: 4 };

function applySgrParameter(parsed: ParsedStyle, parameter: string): ParsedStyle {
  if (parameter === '' || Number(parameter) === 0) return plainStyle;
  if (sgrAttributeCodes.some(([brightness]) => brightness === parameter)) {
    return { ...parsed, attributes: new Set([...parsed.attributes, parameter]) };
  }
  const ended = sgrAttributeCodes.flatMap(([brightness, off]) => (off === parameter ? [brightness] : []));
  if (ended.length > 0) {
    return {
      ...parsed,
      attributes: new Set([...parsed.attributes].filter((brightness) => !ended.includes(brightness))),
    };
  }
  if (parameter === '39') return { ...parsed, foreground: '' };
  if (parameter === '49') return { ...parsed, background: '' };
  if (/^(?:3[0-8]|9[0-7])\b/.test(parameter)) return { ...parsed, foreground: parameter };
  if (/^(?:4[0-8]|10[0-7])\b/.test(parameter)) return { ...parsed, background: parameter };
  return parsed;
}

/** Parsing starts from the plain style. An empty parameter means 0, which resets everything. */
function parseStyle(parameters: string): ParsedStyle {
  let parsed = plainStyle;
  const list = parameters.split(';');
  for (let at = 0; at < list.length; at++) {
    const isLong = list[at] === '38' || list[at] === '48';
    const more = isLong ? (parameterCountByColourMode[list[at + 1] ?? ''] ?? 0) : 0;
    parsed = applySgrParameter(parsed, list.slice(at, at + 1 + more).join(';'));
    at += more;
  }
  return parsed;
}

function serializeStyle({ attributes: brightness, foreground, background }: ParsedStyle): SgrStyle {
  const parameters = sgrAttributeCodes.flatMap(([parameter]) => (brightness.has(parameter) ? [parameter] : []));
  return [...parameters, foreground, background].filter((parameter) => parameter !== '').join(';');
}

/** Few styles are in use, and each is requested thousands of times. */
function memoize(compute: (first: string, second: string) => string): (first: string, second: string) => string {
  const cache = new Map<string, string>();
  return (first, second) => {
    const key = `${first}|${second}`;
    return cache.getOrInsertComputed(key, () => compute(first, second));
  };
}

export const applySgr = memoize((style, parameters) => serializeStyle(parseStyle(`${style};${parameters}`)));

const computeBlankStyle = memoize((style) => {
  const { attributes: brightness, background } = parseStyle(style);
  const visible = attributesVisibleOnBlank.filter((parameter) => brightness.has(parameter));
  if (visible.length === 0) return background;
  return style;
});

export const getBlankStyle = (style: SgrStyle): SgrStyle => (style === '' ? '' : computeBlankStyle(style, ''));

/** Returns the shortest sequence that switches from one style to another. */
export const getSgrTransition = memoize((from, to) => {
  if (from === to) return '';
  if (to === '') return '\x1b[m';
  const before = parseStyle(from);
  const after = parseStyle(to);
  const ends = sgrAttributeCodes.filter(
    ([brightness]) => before.attributes.has(brightness) && !after.attributes.has(brightness),
  );
  const ended = new Set(ends.map(([, off]) => off));
  const starts = sgrAttributeCodes.filter(
    ([brightness, off]) => after.attributes.has(brightness) && (!before.attributes.has(brightness) || ended.has(off)),
  );
  const changes = [...ended, ...starts.map(([brightness]) => brightness)];
  if (before.foreground !== after.foreground) changes.push(after.foreground || '39');
  if (before.background !== after.background) changes.push(after.background || '49');
  const changed = `\x1b[${changes.join(';')}m`;
  const withReset = `\x1b[${from === '' ? '' : '0;'}${to}m`;
  return withReset.length <= changed.length ? withReset : changed;
});

export interface Cell {
  /** The character with its combining marks. It is empty in the right half of a wide character. */
  readonly glyph: string;
  readonly style: SgrStyle;
}

export interface PaintedLine {
  /** The row as Ink drew it, including SGR sequences. */
  readonly text: string;
  /** Trailing unstyled blanks are omitted. */
  readonly cells: readonly Cell[];
  /** True if terminals disagree about the width of some of the row's characters. */
  readonly isUncertain: boolean;
}

export const blankCell: Cell = { glyph: ' ', style: '' };
export const emptyLine: PaintedLine = { text: '', cells: [], isUncertain: false };

/** Maps a style used by the UI to the style that is sent to the terminal. */
export type Theme = (style: SgrStyle) => SgrStyle;

const identityTheme: Theme = (style) => style;

const sgrPattern = /\x1b\[([\d;]*)m/;

/** Every Unicode terminal draws these Chinese, Japanese and Korean characters two columns wide. */
const cjkWidePattern =
  /^[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\uac00-\ud7a3\uf900-\ufaff\uff01-\uff60\uffe0-\uffe6]$/;

/**
 * The width of emoji, emoji sequences and letters with combining marks depends on the terminal, its Unicode version and
 * its font.
 */
export function isWidthUncertain(glyph: string, width: number): boolean {
  return glyph.length > 1 || (width > 1 && !cjkWidePattern.test(glyph));
}

/** Rows share cells, keyed by style and character, so that a frame does not create thousands of objects. */
const plainCellCache = new Map<SgrStyle, Map<number, Cell>>();

function addPlainCells(cells: Cell[], text: string, style: SgrStyle, columns: number): void {
  const cache = plainCellCache.getOrInsertComputed(style, () => new Map<number, Cell>());
  for (let at = 0; at < text.length && cells.length < columns; at++) {
    let cell = cache.get(text.charCodeAt(at));
    if (!cell) {
      const glyph = text.charAt(at);
      cell = { glyph, style: glyph === ' ' ? getBlankStyle(style) : style };
      cache.set(text.charCodeAt(at), cell);
    }
    cells.push(cell);
  }
}

/** Appends the characters to the row, and returns whether all their widths are certain. */
function addCells(cells: Cell[], text: string, style: SgrStyle, columns: number): boolean {
  let isWidthCertain = true;
  for (const glyph of splitGraphemes(text)) {
    const width = displayWidth(glyph);
    if (width === 0) continue;
    if (cells.length + width > columns) break;
    isWidthCertain &&= !isWidthUncertain(glyph, width);
    cells.push({ glyph, style: glyph === ' ' ? getBlankStyle(style) : style });
    for (let half = 1; half < width; half++) cells.push({ glyph: '', style });
  }
  return isWidthCertain;
}

/** Parses one row as Ink drew it. Anything beyond `columns` is cut off. */
export function parsePaintedLine(text: string, columns: number, theme: Theme = identityTheme): PaintedLine {
  const cells: Cell[] = [];
  let style: SgrStyle = '';
  let isWidthCertain = true;
  // The parts at odd indices are the parameters between `CSI` and `m`.
  for (const [index, part] of text.split(sgrPattern).entries()) {
    if (index % 2 === 1) style = applySgr(style, part);
    else if (isSingleWidthText(part)) addPlainCells(cells, part, theme(style), columns);
    else isWidthCertain = addCells(cells, part, theme(style), columns) && isWidthCertain;
  }
  while (isBlankCell(cells.at(-1))) cells.pop();
  return { text, cells, isUncertain: !isWidthCertain };
}

function isBlankCell(cell: Cell | undefined): boolean {
  return cell?.glyph === ' ' && cell.style === '';
}
