import { displayWidth, splitGraphemes } from '../text/width.ts';

const symbolsByAscii = {
  '-': '·–—−─▃▄',
  '=': '━═▅▆',
  '|': '│┃▏',
  '+': '±✔├┤╭╮╰╯┌┐┘',
  '`': '└',
  '*': '•●◆',
  '#': '▇█■',
  '.': '░▂',
  _: '▁',
  '~': '…',
  '<': '‹←≤↵',
  '>': '›→≥↳⇥▸',
  '^': '↑',
  v: '↓▼',
  '!': '▲⚠',
  x: '×✖',
  o: '○',
  u: 'µ',
  "'": '‘’',
  '"': '“”„',
  ' ': '°\u2800',
};

const asciiBySymbol = new Map(
  Object.entries(symbolsByAscii).flatMap(([ascii, symbols]) => [...symbols].map((symbol) => [symbol, ascii])),
);

const brailleStart = 0x2800;
const upperBrailleDots = 0b0001_1011;

/** Graphs and spinners are drawn in Braille. */
function replaceBraille(dots: number): string {
  if ((dots & upperBrailleDots) === 0) return '.';
  return (dots & ~upperBrailleDots) === 0 ? "'" : ':';
}

function replaceGrapheme(grapheme: string): string {
  const dots = grapheme.charCodeAt(0) - brailleStart;
  if (dots > 0 && dots < 256) return replaceBraille(dots);
  const ascii = asciiBySymbol.get(grapheme) ?? /^[ -~]/.exec(grapheme.normalize('NFD'))?.[0] ?? '';
  return ascii.padEnd(displayWidth(grapheme), '?');
}

const nonAsciiPattern = /(?:[ -~](?=\p{M}))?\P{ASCII}+/gu;

/** Each replacement is as wide as the original, so the layout and the painter's cursor movements stay valid. */
export const toAscii = (text: string): string =>
  text.replace(nonAsciiPattern, (run) => splitGraphemes(run).map(replaceGrapheme).join(''));

/** Converts all text that is written to this stream from now on. */
export function writeOnlyAscii(stream: NodeJS.WriteStream): void {
  const write = stream.write.bind(stream) as (...args: unknown[]) => boolean;
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]) =>
    write(typeof chunk === 'string' ? toAscii(chunk) : chunk, ...rest);
}
