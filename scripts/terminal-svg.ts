import type { Cell } from '../test/helpers/screen.ts';

type Row = readonly Cell[];

/** One picture of an animation. */
export interface Shot {
  readonly rows: readonly Row[];
  /** Shown in a bar above the screen. */
  readonly caption: string;
  readonly seconds: number;
}

/** In pixels. Most monospace fonts are 0.6 of their size wide. */
const cell = { width: 9, height: 20, font: 15, baseline: 15 };
const padding = 12;
const captionHeight = 44;
const background = '#15181e';
const foreground = '#d5d9e0';
/** Black, red, green, yellow, blue, magenta, cyan and white, then their bright forms. */
const sixteenColours: readonly string[] = [
  ...['#3b4252', '#f07178', '#8fd18a', '#e9c46a', '#7aa2f7', '#c792ea', '#6fc3c9', '#d5d9e0'],
  ...['#7d8590', '#ff8b92', '#a9e5a4', '#f4d78a', '#9dbcff', '#dcb3f5', '#93dde2', '#ffffff'],
];
const fonts = "ui-monospace,SFMono-Regular,Menlo,Consolas,'DejaVu Sans Mono','Liberation Mono',monospace";

type Box = readonly [x: number, y: number, width: number, height: number];
const whole: Box = [0, 0, cell.width, cell.height];
const across: Box = [0, 10, cell.width, 1];

const toLeft: Box = [0, 10, 5, 1];
const toRight: Box = [4, 10, 5, 1];
const upwards: Box = [4, 0, 1, 10];
const downwards: Box = [4, 10, 1, 10];

/** The column and the row of each bit of a Braille character. */
const brailleDots = [
  [0, 0],
  [0, 1],
  [0, 2],
  [1, 0],
  [1, 1],
  [1, 2],
  [0, 3],
  [1, 3],
] as const;

const toBrailleBoxes = (bits: number): readonly Box[] =>
  brailleDots.flatMap(([column, row], bit): Box[] =>
    bits & (1 << bit) ? [[1 + 4.5 * column, 1 + 5 * row, 3, 3]] : [],
  );

/** Drawn as boxes, because a font's glyphs would leave gaps between the rows of a graph or a frame. */
const shapes: Readonly<Record<string, readonly Box[]>> = {
  ...Object.fromEntries(
    Array.from({ length: 256 }, (_, bits) => [String.fromCodePoint(0x2800 + bits), toBrailleBoxes(bits)]),
  ),
  '■': [[0, 6, 8, 8]],
  '─': [across],
  '━': [[0, 8, cell.width, 4]],
  '│': [[4, 0, 1, cell.height]],
  '├': [upwards, downwards, toRight],
  '┤': [toLeft, upwards, downwards],
  '╭': [downwards, toRight],
  '╮': [toLeft, downwards],
  '╰': [upwards, toRight],
  '╯': [toLeft, upwards],
};

/**
 * Draws a terminal's screen as an SVG that needs no script and no external font.
 *
 * @param title - what the picture shows, for screen readers.
 */
export function terminalSvg(rows: readonly Row[], title: string): string {
  const drawn = rows.map((row, index) => {
    const content = drawRow(row);
    return content && `<g transform="translate(0 ${index * cell.height})">${content}</g>`;
  });
  return svg(sizeOf(rows, 0), title, drawn);
}

/**
 * The shots lie below each other like a film strip, which CSS moves: GitHub plays that, but runs no scripts.
 * Each distinct row is stored once. A viewer without animations shows the first shot. One that is wider than the last
 * is scaled down.
 */
export function animatedSvg(shots: readonly Shot[], title: string): string {
  const size = sizeOf(shots.at(-1)?.rows ?? [], captionHeight);
  const ids = new Map<string, number>();
  const use = (content: string, y: number): string => {
    if (content === '') return '';
    if (!ids.has(content)) ids.set(content, ids.size);
    return `<use href="#r${ids.get(content)}" y="${y}"/>`;
  };
  const strip = shots.map(({ rows, caption }, place) => {
    const drawn = rows.map((row, index) => use(drawRow(row), index * cell.height));
    const scale = (size.width - 2 * padding) / (sizeOf(rows, 0).width - 2 * padding);
    const screen = `<g transform="translate(0 ${captionHeight}) scale(${scale})">${drawn.join('')}</g>`;
    const above = use(drawCaption(caption, size.width), 0);
    return `<g transform="translate(0 ${place * size.height})">${above}${screen}</g>`;
  });
  return svg(size, title, [
    `<style>${animation(shots, size.height)}</style>`,
    '<defs>',
    ...[...ids].map(([content, id]) => `<g id="r${id}">${content}</g>`),
    '</defs>',
    '<g id="strip">',
    ...strip,
    '</g>',
  ]);
}

function animation(shots: readonly Shot[], height: number): string {
  const secondsOf = (some: readonly Shot[]): number => some.reduce((sum, { seconds }) => sum + seconds, 0);
  const total = secondsOf(shots);
  const move = (place: number): string => `{transform:translateY(${-place * height}px)}`;
  const steps = shots.map(
    (_shot, place) => `${rounded((100 * secondsOf(shots.slice(0, place))) / total)}%${move(place)}`,
  );
  return [
    `@keyframes play{${steps.join('')}to${move(shots.length - 1)}}`,
    `#strip{animation:play ${rounded(total)}s step-end infinite}`,
    '@media (prefers-reduced-motion){#strip{animation:none}}',
  ].join('');
}

interface Size {
  readonly width: number;
  readonly height: number;
}

function sizeOf(rows: readonly Row[], above: number): Size {
  const columns = Math.max(0, ...rows.map((row) => row.length));
  return {
    width: columns * cell.width + 2 * padding,
    height: above + rows.length * cell.height + 2 * padding,
  };
}

function svg({ width, height }: Size, title: string, content: readonly string[]): string {
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img">`,
    `<title>${escapeXml(title)}</title>`,
    `<rect width="${width}" height="${height}" rx="10" fill="${background}"/>`,
    // The inner svg clips the strip, also in a window that is taller than the picture.
    `<svg width="${width}" height="${height}">`,
    `<g transform="translate(${padding} ${padding})" font-family="${fonts}" font-size="${cell.font}" fill="${foreground}">`,
    ...content.filter((line) => line !== ''),
    '</g></svg></svg>\n',
  ].join('\n');
}

function drawCaption(caption: string, width: number): string {
  const inner = width - 2 * padding;
  return [
    `<rect width="${inner}" height="34" rx="6" fill="#262c38"/>`,
    `<text x="${inner / 2}" y="23" text-anchor="middle" font-family="system-ui,sans-serif" font-size="18" fill="#fff">`,
    `${escapeXml(caption)}</text>`,
  ].join('');
}

function drawRow(row: Row): string {
  const behind = drawBoxes(row, (here) => (isFilled(here) ? [whole] : []), fillBehind);
  return behind + drawBoxes(row, ({ text }) => shapes[text] ?? [], fillOf) + drawText(row);
}

/** One path for each colour. Neighbouring boxes of the same height become one. */
function drawBoxes(row: Row, boxesOf: (here: Cell) => readonly Box[], paint: (here: Cell) => string): string {
  const paths = new Map<string, Box[]>();
  for (const [column, here] of row.entries()) {
    for (const [offset, y, width, height] of boxesOf(here)) {
      const x = column * cell.width + offset;
      // Without smoothing, a scaled graph has no seams, but a thin line could vanish.
      const style = paint(here) + (Math.min(width, height) > 1 ? ' shape-rendering="crispEdges"' : '');
      const boxes = paths.get(style) ?? [];
      const last = boxes.at(-1);
      if (last && last[0] + last[2] === x && last[1] === y && last[3] === height) {
        boxes[boxes.length - 1] = [last[0], y, last[2] + width, height];
      } else boxes.push([x, y, width, height]);
      paths.set(style, boxes);
    }
  }
  const outline = ([x, y, width, height]: Box): string => `M${x} ${y}h${width}v${height}h-${width}z`;
  return [...paths].map(([style, boxes]) => `<path${style} d="${boxes.map(outline).join('')}"/>`).join('');
}

const isAscii = (text: string): boolean => /^[\x21-\x7e]/.test(text);

/**
 * Each group of words has its own position and length, and so does each symbol: fonts differ in the width of ● and ▲,
 * and the text after them must stay in its column.
 */
function drawText(row: Row): string {
  const groups: { column: number; text: string; style: string }[] = [];
  for (const [column, here] of row.entries()) {
    if (here.text.trim() === '' || here.text in shapes) continue;
    const style = fillOf(here) + (here.bold ? ' font-weight="bold"' : '');
    const last = groups.at(-1);
    const gap = last ? row.slice(last.column + last.text.length, column) : [];
    const isNear = gap.length <= 1 && gap.every(({ text }) => text.trim() === '');
    if (last?.style === style && isNear && isAscii(last.text) && isAscii(here.text)) {
      last.text += ' '.repeat(gap.length) + here.text;
    } else groups.push({ column, text: here.text, style });
  }
  return groups
    .map(({ column, text, style }) => {
      const length = isAscii(text) && text.length > 1 ? ` textLength="${text.length * cell.width}"` : '';
      return `<text x="${column * cell.width}" y="${cell.baseline}"${length}${style}>${escapeXml(text)}</text>`;
    })
    .join('');
}

const isFilled = (here: Cell): boolean => here.inverse || here.background !== null;

function fillBehind(here: Cell): string {
  return fill(here.inverse ? here.foreground : here.background, foreground);
}

function fillOf(here: Cell): string {
  const colour = here.inverse ? fill(here.background, background) : fill(here.foreground, foreground);
  return colour + (here.dim ? ' fill-opacity="0.6"' : '');
}

function fill(number: number | null, otherwise: string): string {
  const colour = number === null ? otherwise : colourOf(number);
  return colour === foreground ? '' : ` fill="${colour}"`;
}

/** The 256 colours of xterm: sixteen named ones, a cube of 6 × 6 × 6, and 24 greys. */
function colourOf(number: number): string {
  const level = (step: number): number => (step === 0 ? 0 : 55 + 40 * step);
  const parts = [36, 6, 1].map((size) =>
    number >= 232 ? 8 + 10 * (number - 232) : level(Math.floor((number - 16) / size) % 6),
  );
  return sixteenColours[number] ?? `#${parts.map((part) => part.toString(16).padStart(2, '0')).join('')}`;
}

const rounded = (value: number): number => Math.round(value * 100) / 100;

function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
