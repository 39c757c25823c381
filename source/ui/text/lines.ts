import { displayWidth, fitToWidth, truncate, wrapWords } from '../../text/width.ts';
import type { TabName } from '../../views/sheet.ts';
import type { Tone } from '../../views/tone.ts';
import type { KeyName } from '../input/keys.ts';

export type { Tone };

export type ClickAction = KeyName | { readonly tab: TabName };

export interface Span {
  readonly text: string;
  readonly tone: Tone;
  readonly press?: ClickAction;
  /** A line that begins with a `section` divides its pane. In the edge of a frame, an `aside` stands on the right. */
  readonly role?: 'section' | 'aside';
}

/** A line is one row of the screen. Text that does not fit is cut off. */
export type Line = readonly Span[];

export const blankLine: Line = [];

export { statusGlyphs } from '../../views/check-text.ts';

export function span(text: string, tone: Tone = 'plain', press?: ClickAction): Span {
  return press === undefined ? { text, tone } : { text, tone, press };
}

export function toLine(text: string, tone: Tone = 'plain'): Line {
  return [{ text, tone }];
}

/**
 * If a word is too wide, breaks it after the last /, : or @ that fits. A break within the tag would make it look like
 * another version.
 */
function breakImageReference(word: string, columns: number): string {
  if (displayWidth(word) <= columns) return word;
  const at = Math.max(...['/', ':', '@'].map((separator) => word.lastIndexOf(separator, columns - 1))) + 1;
  if (at <= 0 || at >= word.length) return word;
  return `${word.slice(0, at)} ${breakImageReference(word.slice(at), columns)}`;
}

/** Wraps the text, breaking image references only at their separators. */
export function wrapText(text: string, columns: number): readonly string[] {
  const words = text.split(' ').map((word) => breakImageReference(word, columns));
  return wrapWords(words.join(' '), columns);
}

/** Wraps the text into at most this many rows, and cuts the last one short. */
export function wrapToRows(text: string, columns: number, rows: number, cut = truncate): readonly string[] {
  const wrapped = wrapText(text, columns);
  return [...wrapped.slice(0, rows - 1), cut(wrapped.slice(rows - 1).join(' '), columns)].filter(Boolean);
}

/** Wraps the text, with a prefix on the first line and the same indentation on the others. */
export function wrapHanging(
  prefix: string,
  text: string,
  columns: number,
  tone: Tone = 'plain',
  indent: number = prefix.length,
): readonly Line[] {
  return wrapText(text, columns - Math.max(prefix.length, indent) - 1).map((part, index) =>
    toLine(`${index === 0 ? prefix : ' '.repeat(indent)}${part}`, tone),
  );
}

export function indentedCommandLines(command: string, columns: number): readonly Line[] {
  return wrapHanging('   ', command, columns, 'plain', 7);
}

export const defaultLabelWidth = 12;

export function labelledLines(
  label: string,
  text: string,
  columns: number,
  tone: Tone = 'plain',
  width: number = defaultLabelWidth,
): readonly Line[] {
  return wrapText(text, columns - width - 3).map((part, index) => [
    span(` ${fitToWidth(index === 0 ? label : '', width)} `, 'dim'),
    span(part, tone),
  ]);
}

export function lineToText(line: Line): string {
  return line.map(({ text }) => text).join('');
}

export const lineWidth = (line: Line): number => displayWidth(lineToText(line));

export const asideSpan = (text: string, tone: Tone = 'dim'): Span => ({ text, tone, role: 'aside' });

/** Many spans slow down scrolling. */
export function joinSameTones(line: Line): Line {
  const joined: Span[] = [];
  for (const { text, tone } of line) {
    const before = joined.at(-1)?.tone === tone ? joined.pop()?.text : '';
    joined.push(span(before + text, tone));
  }
  return joined;
}

/** Joins the non-empty parts with a blank line between them. */
export const joinParagraphs = (parts: readonly (readonly Line[])[]): readonly Line[] =>
  parts.filter((part) => part.length > 0).flatMap((part, at) => (at === 0 ? part : [blankLine, ...part]));

export const bulletLines = (texts: readonly string[], columns: number, bullet: string, tone: Tone): readonly Line[] =>
  texts.flatMap((text) => wrapHanging(` ${bullet} `, text, columns, tone));

/** Only the first text gets the label. */
export const labelledListLines = (label: string, texts: readonly string[], columns: number): readonly Line[] =>
  texts.flatMap((text, index) => labelledLines(index === 0 ? label : '', text, columns));
