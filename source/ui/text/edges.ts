import { hasConsoleFont } from '../../text/graph.ts';
import { displayWidth, truncate } from '../../text/width.ts';
import type { Tone } from '../../views/tone.ts';
import type { Line, Span } from './lines.ts';
import { lineWidth, span } from './lines.ts';

export type EdgeKind = 'top' | 'divider' | 'bottom';

/** A frame takes a column on each side. */
export const frameColumns = 2;
/** A corner, a dash and a blank stand on each side of an edge's label. */
export const edgeColumns = 6;

const roundCorners = { top: '╭╮', divider: '├┤', bottom: '╰╯' };
const squareCorners = { top: '┌┐', divider: '├┤', bottom: '└┘' };

function trimLine(line: Line): Line {
  const hasText = ({ text }: Span): boolean => text.trim() !== '';
  const spans = line.slice(Math.max(0, line.findIndex(hasText)), line.findLastIndex(hasText) + 1);
  return spans.map((part, index) => {
    const text = index === 0 ? part.text.trimStart() : part.text;
    return { ...part, text: index === spans.length - 1 ? text.trimEnd() : text };
  });
}

function truncateLine(line: Line, columns: number): Line {
  let left = columns;
  return line.flatMap((part) => {
    const text = truncate(part.text, Math.max(0, left));
    left -= displayWidth(part.text);
    return text === '' ? [] : { ...part, text };
  });
}

/** Draws one edge of a frame, such as "╭─ title ──── aside ─╮". The aside gives way to the title. */
export function edgeLine(kind: EdgeKind, label: Line, columns: number, tone: Tone): Line {
  const [leftCorner, rightCorner] = (hasConsoleFont() ? squareCorners : roundCorners)[kind];
  const room = columns - edgeColumns;
  const title = truncateLine(trimLine(label.filter(({ role }) => role !== 'aside')), room);
  const aside = trimLine(label.filter(({ role }) => role === 'aside'));
  const withBlanks = (line: Line): Line => (line.length === 0 ? [] : [span(' '), ...line, span(' ')]);
  const left = withBlanks(title);
  const right = lineWidth(left) + lineWidth(aside) < room ? withBlanks(aside) : [];
  const rule = '─'.repeat(Math.max(0, columns - 4 - lineWidth(left) - lineWidth(right)));
  return [span(`${leftCorner}─`, tone), ...left, span(rule, tone), ...right, span(`─${rightCorner}`, tone)];
}

const stateTones: readonly Tone[] = ['passed', 'warning', 'blocked'];

/** Only the pane with the focus has a bright frame, in the colour of the state that its title tells. */
export function getFrameTone(title: Line, isFocused: boolean): Tone {
  const tone = title[0]?.tone ?? 'plain';
  if (!isFocused) return 'frame';
  return stateTones.includes(tone) ? tone : 'focus';
}
