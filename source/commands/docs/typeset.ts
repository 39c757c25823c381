import { type MarkdownStyles, renderInline, styledWidth, styleEachWord, wrapStyled, wrapWithPrefix } from './inline.ts';
import { tableLines } from './table.ts';

/** Prose wraps at this width to stay readable. Tables and code still use the terminal's full width. */
const maxProseWidth = 100;

const codeFencePattern = /^\s*```/;
const headingPattern = /^(#+) (.*)/;
const listItemPattern = /^(\s*)(-|\d+\.) +(.*)/;

interface MarkdownBlock {
  readonly kind: 'code' | 'heading' | 'table' | 'item' | 'paragraph';
  readonly lines: string[];
}

function getBlockKind(line: string): MarkdownBlock['kind'] {
  if (codeFencePattern.test(line)) return 'code';
  if (headingPattern.test(line)) return 'heading';
  if (/^\s*\|/.test(line)) return 'table';
  return listItemPattern.test(line) ? 'item' : 'paragraph';
}

const isBlockContinuation = ({ kind }: MarkdownBlock, next: MarkdownBlock['kind']): boolean =>
  kind === 'table' ? next === 'table' : next === 'paragraph' && kind !== 'heading';

/** A code block keeps its opening fence, because the fence gives its indentation. */
function parseBlocks(markdown: string): readonly MarkdownBlock[] {
  const blocks: MarkdownBlock[] = [];
  let open = null as MarkdownBlock | null;
  for (const line of markdown.replace(/<!--.*?-->/gs, '').split('\n')) {
    if (open?.kind === 'code' ? codeFencePattern.test(line) : line.trim() === '') open = null;
    else if (open && (open.kind === 'code' || isBlockContinuation(open, getBlockKind(line)))) open.lines.push(line);
    else {
      open = { kind: getBlockKind(line), lines: [line] };
      blocks.push(open);
    }
  }
  return blocks;
}

/** A shell comment that does not fit is moved above its command. Code is never wrapped, so that it can be copied. */
function renderCodeBlock(
  [opening = '', ...lines]: readonly string[],
  columns: number,
  styles: MarkdownStyles,
): readonly string[] {
  const margin = opening.indexOf('`');
  // A recorded screen may need the terminal's whole width.
  const isWideScreen = opening === '```text' && lines.some((line) => styledWidth(line) + 2 > columns);
  const indent = ' '.repeat(isWideScreen ? 0 : margin + 2);
  const paint = (code: string): string => (code === '' ? '' : indent + (styles.code?.(code) ?? code));
  const isShell = /```(sh|bash)$/.test(opening);
  const parts = lines.map((line) => {
    const own = line.slice(margin);
    const [, code = own, comment = ''] = (isShell && /^(|.*? )# (.*)$/.exec(own)) || [];
    return { own, code, comment };
  });
  const fits = parts.every(({ own, comment }) => comment === '' || styledWidth(indent + own) <= columns);
  return parts.flatMap(({ code, comment }) => {
    if (comment === '') return [paint(code)];
    if (fits) return [(paint(code) || indent) + styles.dim(`# ${comment}`)];
    const above = wrapStyled(comment, columns - indent.length - 2).map((line) => indent + styles.dim(`# ${line}`));
    return code.trim() === '' ? above : [...above, paint(code.trimEnd())];
  });
}

function renderHeading(line: string, columns: number, styles: MarkdownStyles): readonly string[] {
  const [, marks = '', title = ''] = headingPattern.exec(line) ?? [];
  const lines = wrapStyled(
    styleEachWord(title.replaceAll('`', ''), marks.length > 2 ? styles.bold : styles.heading),
    columns,
  );
  const rule = ['═', '─'][marks.length - 1];
  return rule ? [...lines, styles.dim(rule.repeat(Math.max(...lines.map(styledWidth))))] : lines;
}

function renderBlock({ kind, lines }: MarkdownBlock, columns: number, styles: MarkdownStyles): readonly string[] {
  if (kind === 'code') return renderCodeBlock(lines, columns, styles);
  if (kind === 'table') return tableLines(lines, columns, styles);
  const width = Math.min(columns, maxProseWidth);
  const joined = lines.map((line, at) => (at === 0 ? line : line.trim())).join(' ');
  if (kind === 'heading') return renderHeading(joined, width, styles);
  const [, indent = /^ */.exec(joined)?.[0] ?? '', marker, rest = joined] = listItemPattern.exec(joined) ?? [];
  const text = renderInline(rest, styles);
  const first = marker === undefined ? indent : `${indent}${marker === '-' ? '•' : marker} `;
  return text === '' ? [] : wrapWithPrefix(first, text, width);
}

/** Lays out a manual page for the given width. Only the Markdown that the manual uses is supported. */
export function typesetMarkdown(markdown: string, columns: number, styles: MarkdownStyles): string {
  const blocks = parseBlocks(markdown)
    .map((block) => ({ kind: block.kind, lines: renderBlock(block, columns, styles) }))
    .filter(({ lines }) => lines.length > 0);
  const lines = blocks.flatMap(({ kind, lines }, at) =>
    at === 0 || (kind === 'item' && blocks[at - 1]?.kind === 'item') ? lines : ['', ...lines],
  );
  return `${lines.join('\n')}\n`;
}
