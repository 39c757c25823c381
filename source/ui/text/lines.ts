import type { CheckStatus } from '../../domain/preflight/plan.ts';
import { displayWidth, fitToWidth, wrapWords } from '../../text/width.ts';
import type { TabName } from '../../views/sheet.ts';
import type { Key } from '../input/keys.ts';

/** A span's tone is a plain style, the accent for keys and the focus, a check's status, or a graph's colour. */
export type Tone = 'plain' | 'dim' | 'bold' | 'accent' | CheckStatus | 'cpu' | 'memory';

/** A click on a text presses a key or opens a tab. */
export type Press = Key | { readonly tab: TabName };

export interface Span {
  readonly text: string;
  readonly tone: Tone;
  readonly press?: Press;
}

/** A line is one row of the screen. Text that does not fit is cut off. */
export type Line = readonly Span[];

export const blank: Line = [];

/** A glyph carries the same meaning as the colour, for screens without colours. */
export const statusGlyphs: Readonly<Record<CheckStatus, string>> = {
  passed: '✔',
  warning: '▲',
  blocked: '✖',
  reading: '…',
  skipped: '–',
};

export function span(text: string, tone: Tone = 'plain', press?: Press): Span {
  return press === undefined ? { text, tone } : { text, tone, press };
}

export function toLine(text: string, tone: Tone = 'plain'): Line {
  return [{ text, tone }];
}

/**
 * Breaks a word that is too wide after the last /, : or @ that fits, because half a tag would look like another
 * version.
 */
function cutReference(word: string, columns: number): string {
  if (displayWidth(word) <= columns) return word;
  const at = Math.max(...['/', ':', '@'].map((sign) => word.lastIndexOf(sign, columns - 1))) + 1;
  if (at <= 0 || at >= word.length) return word;
  return `${word.slice(0, at)} ${cutReference(word.slice(at), columns)}`;
}

/** Wraps the text, breaking image references only at their separators. */
function wrapped(text: string, columns: number): readonly string[] {
  const words = text.split(' ').map((word) => cutReference(word, columns));
  return wrapWords(words.join(' '), columns);
}

/** Wraps the text, with a prefix on the first line and the same indentation on the others. */
export function hanging(
  before: string,
  text: string,
  columns: number,
  tone: Tone = 'plain',
  indent: number = before.length,
): readonly Line[] {
  return wrapped(text, columns - Math.max(before.length, indent) - 1).map((part, index) =>
    toLine(`${index === 0 ? before : ' '.repeat(indent)}${part}`, tone),
  );
}

export function commandLines(command: string, columns: number): readonly Line[] {
  return hanging('   ', command, columns, 'plain', 7);
}

export const labelWidth = 12;

export function labelled(
  label: string,
  text: string,
  columns: number,
  tone: Tone = 'plain',
  width: number = labelWidth,
): readonly Line[] {
  return wrapped(text, columns - width - 3).map((part, index) => [
    span(` ${fitToWidth(index === 0 ? label : '', width)} `, 'dim'),
    span(part, tone),
  ]);
}

export function lineToText(line: Line): string {
  return line.map(({ text }) => text).join('');
}

/** Joins the non-empty parts with a blank line between them. */
export const paragraphs = (parts: readonly (readonly Line[])[]): readonly Line[] =>
  parts.filter((part) => part.length > 0).flatMap((part, at) => (at === 0 ? part : [blank, ...part]));
