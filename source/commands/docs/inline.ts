import { stripVTControlCharacters } from 'node:util';
import type { MarkedToken, Token } from 'marked';
import { displayWidth } from '../../text/width.ts';
import { findManualPage } from './pages.ts';

/** Functions that style each kind of Markdown emphasis, with or without escape sequences. */
export interface MarkdownStyles {
  readonly heading: (text: string) => string;
  readonly bold: (text: string) => string;
  readonly dim: (text: string) => string;
  /** If this is null, code keeps its backticks. */
  readonly code: ((text: string) => string) | null;
}

const createAnsiStyle = (codes: string) => (text: string) => (text === '' ? '' : `\x1b[${codes}m${text}\x1b[0m`);
const identity = (text: string): string => text;

export const colourMarkdownStyles: MarkdownStyles = {
  heading: createAnsiStyle('1;36'),
  bold: createAnsiStyle('1'),
  dim: createAnsiStyle('2'),
  code: createAnsiStyle('36'),
};
export const plainMarkdownStyles: MarkdownStyles = { heading: identity, bold: identity, dim: identity, code: null };

/** Each word is styled separately, so that a line can break at any space. */
export const styleEachWord = (text: string, style: (text: string) => string): string =>
  text.split(' ').map(style).join(' ');

const formatCode = (code: string, styles: MarkdownStyles): string =>
  styles.code ? styleEachWord(code, styles.code) : `\`${code}\``;

/** Links cannot be clicked, so the URL or `docs` command is added. Links to other files keep only their text. */
function formatLink(text: string, target: string, styles: MarkdownStyles): string {
  if (/^https?:/.test(target)) return text === target ? text : `${text} (${target})`;
  const file = target.replace(/#.*/, '');
  const page = findManualPage(file);
  if (page === null) return text;
  const command = formatCode(`talos-tui docs ${page}`, styles);
  return text === file ? command : `${text} (${command})`;
}

function renderToken(token: MarkedToken, styles: MarkdownStyles): string {
  switch (token.type) {
    case 'image':
      return '';
    case 'html':
      return token.raw.startsWith('<!--') ? '' : token.raw;
    case 'codespan':
      return formatCode(token.text, styles);
    case 'strong':
      return styleEachWord(renderInline(token.tokens, styles), styles.bold);
    case 'link':
      return formatLink(renderInline(token.tokens, styles), token.href, styles);
    case 'escape':
      return token.text;
    default:
      return token.raw.replaceAll('\n', ' ');
  }
}

/** Renders one paragraph or table cell, dropping its markup and images. */
export function renderInline(tokens: readonly Token[], styles: MarkdownStyles): string {
  const parts = tokens.map((token) => renderToken(token as MarkedToken, styles));
  return parts.join('').trim();
}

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

/** Wraps text with `first` as the prefix of the first line, and indents the other lines by the same width. */
export function wrapWithPrefix(first: string, text: string, columns: number): readonly string[] {
  const indent = styledWidth(first);
  return wrapStyled(text, columns - indent).map((line, at) => (at === 0 ? first : ' '.repeat(indent)) + line);
}
