import { stripVTControlCharacters } from 'node:util';
import { displayWidth } from '../../text/width.ts';
import { pageNamed } from './pages.ts';

/** Functions that style each kind of Markdown emphasis, with or without escape sequences. */
export interface Pen {
  readonly heading: (text: string) => string;
  readonly bold: (text: string) => string;
  readonly dim: (text: string) => string;
  /** If this is null, code keeps its backticks. */
  readonly code: ((text: string) => string) | null;
}

const styled = (codes: string) => (text: string) => (text === '' ? '' : `\x1b[${codes}m${text}\x1b[0m`);
const asItIs = (text: string): string => text;

export const colourPen: Pen = {
  heading: styled('1;36'),
  bold: styled('1'),
  dim: styled('2'),
  code: styled('36'),
};
export const plainPen: Pen = { heading: asItIs, bold: asItIs, dim: asItIs, code: null };

/** Links cannot be clicked, so this adds the URL or command. A file that is not installed is only named. */
function linkText(text: string, target: string): string {
  if (/^https?:/.test(target)) return text === target ? text : `${text} (${target})`;
  const file = target.replace(/#.*/, '');
  const page = pageNamed(file);
  if (page === null) return text;
  const command = `\`talos-tui docs ${page}\``;
  return text === file ? command : `${text} (${command})`;
}

const code = /(?<ticks>`+)(?<code>.+?)\k<ticks>(?!`)/.source;
const links = new RegExp(`${code}|(?<image>!?)\\[(?<text>[^\\]]*)\\]\\((?<target>[^)\\s]+)\\)`, 'g');
const emphasis = new RegExp(`${code}|\\*\\*(?<bold>.+?)\\*\\*|\\\\(?<escaped>[^\\w\\s])`, 'g');

type Groups = Readonly<Record<string, string | undefined>>;

const replacing = (text: string, pattern: RegExp, by: (groups: Groups, whole: string) => string): string =>
  text.replace(pattern, (whole, ...rest) => by(rest.at(-1) as Groups, whole));

/** Each word is styled separately, so that a line can break at any space. */
export const styleEachWord = (text: string, style: (text: string) => string): string =>
  text.split(' ').map(style).join(' ');

/** Renders one paragraph or table cell of Markdown, dropping its markup and images. */
export function inlineText(markdown: string, pen: Pen): string {
  const unlinked = replacing(markdown, links, ({ image, text = '', target }, whole) => {
    if (target === undefined) return whole;
    return image ? '' : linkText(text, target);
  });
  return replacing(unlinked, emphasis, ({ code, bold, escaped }, whole) => {
    if (code !== undefined) return pen.code ? styleEachWord(code.trim(), pen.code) : whole;
    return bold === undefined ? (escaped ?? whole) : styleEachWord(inlineText(bold, pen), pen.bold);
  }).trim();
}

/** Returns the width of the text in columns, ignoring escape sequences. */
export const styledWidth = (text: string): number => displayWidth(stripVTControlCharacters(text));

/** Breaks styled text at spaces. A word is never split, so that paths and addresses can be copied. */
export function wrapStyled(text: string, columns: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(/ +/)) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && styledWidth(longer) <= columns) lines.splice(-1, 1, longer);
    else lines.push(word);
  }
  return lines;
}

/** Wraps text after `first`, with the other lines indented to match. */
export function wrapAfter(first: string, text: string, columns: number): readonly string[] {
  const indent = styledWidth(first);
  return wrapStyled(text, columns - indent).map((line, at) => (at === 0 ? first : ' '.repeat(indent)) + line);
}
