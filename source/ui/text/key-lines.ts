import { displayWidth, wrapWords } from '../../text/width.ts';
import { type Line, span } from './lines.ts';

/** Shows a key in the accent colour, followed by what it does. */
export function keyHintLines(key: string, text: string, columns: number): readonly Line[] {
  const indent = displayWidth(key) + 2;
  return wrapWords(text, columns - indent - 1).map((part, index) => [
    index === 0 ? span(` ${key} `, 'accent') : span(' '.repeat(indent)),
    span(part),
  ]);
}
