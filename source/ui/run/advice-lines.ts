import { sanitizeLine } from '../../text/sanitize.ts';
import { padEnd } from '../../text/width.ts';
import { type Line, span, wrapHanging, wrapText } from '../text/lines.ts';

const indent = '   ';
const mark = ' recommended';
/** The mark follows the whole advice, in the column where a choice has it. */
const choiceWidth = 65;

/** What a person should do where no key helps. The first text is the recommendation, and the others add to it. */
export function adviceLines([first, ...others]: readonly string[], columns: number): readonly Line[] {
  if (first === undefined) return [];
  const width = Math.max(1, columns - indent.length - mark.length - 1);
  const rows = wrapText(sanitizeLine(first), width);
  return [
    ...rows.slice(0, -1).map((row) => [span(indent + row, 'bold')]),
    [span(indent + padEnd(rows.at(-1) ?? '', Math.min(width, choiceWidth)), 'bold'), span(mark, 'accent')],
    ...others.flatMap((text) => wrapHanging(indent, sanitizeLine(text), columns)),
  ];
}
