import { inlineText, type Pen, styledWidth, styleEachWord, wrapAfter, wrapStyled } from './inline.ts';
import { markdownTableLines } from './table.ts';

/** Longer lines of prose are hard to read. Tables and code still use the terminal's full width. */
const maxProseWidth = 100;

const fence = /^\s*```/;
const heading = /^(#+) (.*)/;
const listItem = /^(\s*)(-|\d+\.) +(.*)/;

interface Block {
  readonly kind: 'code' | 'heading' | 'table' | 'item' | 'paragraph';
  readonly lines: string[];
}

function getBlockKind(line: string): Block['kind'] {
  if (fence.test(line)) return 'code';
  if (heading.test(line)) return 'heading';
  if (/^\s*\|/.test(line)) return 'table';
  return listItem.test(line) ? 'item' : 'paragraph';
}

const continues = ({ kind }: Block, next: Block['kind']): boolean =>
  kind === 'table' ? next === 'table' : next === 'paragraph' && kind !== 'heading';

/** A code block keeps its opening fence, because the fence gives its indentation. */
function parseBlocks(markdown: string): readonly Block[] {
  const blocks: Block[] = [];
  let open = null as Block | null;
  for (const line of markdown.replace(/<!--.*?-->/gs, '').split('\n')) {
    if (open?.kind === 'code' ? fence.test(line) : line.trim() === '') open = null;
    else if (open && (open.kind === 'code' || continues(open, getBlockKind(line)))) open.lines.push(line);
    else {
      open = { kind: getBlockKind(line), lines: [line] };
      blocks.push(open);
    }
  }
  return blocks;
}

/** A comment that does not fit moves above its command. Code is never wrapped, so that it can be copied. */
function codeLines([opening = '', ...lines]: readonly string[], columns: number, pen: Pen): readonly string[] {
  const margin = opening.indexOf('`');
  const indent = ' '.repeat(margin + 2);
  const paint = (code: string): string => (code === '' ? '' : indent + (pen.code?.(code) ?? code));
  const isShell = /```(sh|bash)$/.test(opening);
  const parts = lines.map((line) => {
    const own = line.slice(margin);
    const [, code = own, comment = ''] = (isShell && /^(|.*? )# (.*)$/.exec(own)) || [];
    return { own, code, comment };
  });
  const fits = parts.every(({ own, comment }) => comment === '' || styledWidth(indent + own) <= columns);
  return parts.flatMap(({ code, comment }) => {
    if (comment === '') return [paint(code)];
    if (fits) return [(paint(code) || indent) + pen.dim(`# ${comment}`)];
    const above = wrapStyled(comment, columns - indent.length - 2).map((line) => indent + pen.dim(`# ${line}`));
    return code.trim() === '' ? above : [...above, paint(code.trimEnd())];
  });
}

function headingLines(line: string, columns: number, pen: Pen): readonly string[] {
  const [, marks = '', title = ''] = heading.exec(line) ?? [];
  const lines = wrapStyled(
    styleEachWord(title.replaceAll('`', ''), marks.length > 2 ? pen.bold : pen.heading),
    columns,
  );
  const rule = ['═', '─'][marks.length - 1];
  return rule ? [...lines, pen.dim(rule.repeat(Math.max(...lines.map(styledWidth))))] : lines;
}

function blockLines({ kind, lines }: Block, columns: number, pen: Pen): readonly string[] {
  if (kind === 'code') return codeLines(lines, columns, pen);
  if (kind === 'table') return markdownTableLines(lines, columns, pen);
  const width = Math.min(columns, maxProseWidth);
  const joined = lines.map((line, at) => (at === 0 ? line : line.trim())).join(' ');
  if (kind === 'heading') return headingLines(joined, width, pen);
  const [, indent = /^ */.exec(joined)?.[0] ?? '', marker, rest = joined] = listItem.exec(joined) ?? [];
  const text = inlineText(rest, pen);
  const first = marker === undefined ? indent : `${indent}${marker === '-' ? '•' : marker} `;
  return text === '' ? [] : wrapAfter(first, text, width);
}

/** Lays out a manual page for the given width. Only the Markdown that the manual uses is supported. */
export function typeset(markdown: string, columns: number, pen: Pen): string {
  const blocks = parseBlocks(markdown)
    .map((block) => ({ kind: block.kind, lines: blockLines(block, columns, pen) }))
    .filter(({ lines }) => lines.length > 0);
  const lines = blocks.flatMap(({ kind, lines }, at) =>
    at === 0 || (kind === 'item' && blocks[at - 1]?.kind === 'item') ? lines : ['', ...lines],
  );
  return `${lines.join('\n')}\n`;
}
