import { lexer, type MarkedToken, type Token, type Tokens } from 'marked';
import { type MarkdownStyles, renderInline, styledWidth, styleEachWord, wrapStyled } from './inline.ts';
import { joinWithBlankLines, tableLines } from './table.ts';

/** Prose wraps at this width to stay readable. Tables and code still use the terminal's full width. */
const maxProseWidth = 100;

/** A shell comment that does not fit is moved above its command. Code is never wrapped, so that it can be copied. */
function renderCodeBlock({ lang, text }: Tokens.Code, columns: number, styles: MarkdownStyles): readonly string[] {
  const lines = text.split('\n');
  // A recorded screen may need the terminal's whole width.
  const isWideScreen = lang === 'text' && lines.some((line) => styledWidth(line) + 2 > columns);
  const indent = isWideScreen ? '' : '  ';
  const paint = (code: string): string => (code === '' ? '' : indent + (styles.code?.(code) ?? code));
  const isShell = lang === 'sh' || lang === 'bash';
  const parts = lines.map((line) => {
    const [, code = line, comment = ''] = (isShell && /^(|.*? )# (.*)$/.exec(line)) || [];
    return { line, code, comment };
  });
  const fits = parts.every(({ line, comment }) => comment === '' || styledWidth(indent + line) <= columns);
  return parts.flatMap(({ code, comment }) => {
    if (comment === '') return [paint(code)];
    if (fits) return [(paint(code) || indent) + styles.dim(`# ${comment}`)];
    const above = wrapStyled(comment, columns - indent.length - 2).map((line) => indent + styles.dim(`# ${line}`));
    return code.trim() === '' ? above : [...above, paint(code.trimEnd())];
  });
}

function renderHeading({ depth, text }: Tokens.Heading, columns: number, styles: MarkdownStyles): readonly string[] {
  const lines = wrapStyled(styleEachWord(text.replaceAll('`', ''), depth > 2 ? styles.bold : styles.heading), columns);
  const rule = ['═', '─'][depth - 1];
  return rule ? [...lines, styles.dim(rule.repeat(Math.max(...lines.map(styledWidth))))] : lines;
}

function renderList(
  { items, ordered, start, loose }: Tokens.List,
  columns: number,
  styles: MarkdownStyles,
): readonly string[] {
  const join = (groups: readonly (readonly string[])[]) => (loose ? joinWithBlankLines(groups) : groups.flat());
  const renderedItems = items.map(({ tokens }, index) => {
    const marker = ordered ? `${Number(start) + index}. ` : '• ';
    const indent = ' '.repeat(marker.length);
    const [first = '', ...others] = join(renderBlocks(tokens, columns - marker.length, styles));
    return [marker + first, ...others.map((line) => line && indent + line)];
  });
  return join(renderedItems);
}

function renderBlock(token: Token, columns: number, styles: MarkdownStyles): readonly string[] {
  const block = token as MarkedToken;
  const proseWidth = Math.min(columns, maxProseWidth);
  switch (block.type) {
    case 'code':
      return renderCodeBlock(block, columns, styles);
    case 'table':
      return tableLines(block, columns, styles);
    case 'heading':
      return renderHeading(block, proseWidth, styles);
    case 'list':
      return renderList(block, proseWidth, styles);
    case 'blockquote':
      return joinWithBlankLines(renderBlocks(block.tokens, columns, styles));
    case 'paragraph':
    case 'text': {
      const text = renderInline(block.tokens ?? [], styles);
      return text === '' ? [] : wrapStyled(text, proseWidth);
    }
    default:
      return [];
  }
}

const renderBlocks = (tokens: readonly Token[], columns: number, styles: MarkdownStyles) =>
  tokens.map((token) => renderBlock(token, columns, styles)).filter((lines) => lines.length > 0);

/** Lays out a manual page for the given width. Comments, images and rules are left out. */
export function typesetMarkdown(markdown: string, columns: number, styles: MarkdownStyles): string {
  const blocks = renderBlocks(lexer(markdown), columns, styles);
  return `${joinWithBlankLines(blocks).join('\n')}\n`;
}
