import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { RunView } from '../../state/run/run-view.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { getRunProgress } from '../pages/run-view.ts';
import { columnGap, formatCell, layoutColumns } from '../text/columns.ts';
import { dimFlagsAndHashes } from '../text/command-lines.ts';
import { blankLine, type Line, toLine, wrapHanging } from '../text/lines.ts';

const stripInlineMarkdown = (line: string): string => line.replace(/\\(.)|`([^`]*)`/g, '$1$2');

const parseTableCells = (line: string): readonly string[] => line.slice(2, -2).split(' | ').map(stripInlineMarkdown);

/** Renders a heading, a list item or a paragraph. */
function markdownTextLines(line: string, columns: number): readonly Line[] {
  const text = stripInlineMarkdown(line);
  if (line.startsWith('#'))
    return wrapHanging(' ', text.replace(/^#+ /, ''), columns, line.startsWith('## ') ? 'accent' : 'bold');
  return line.startsWith('- ') ? wrapHanging(' · ', text.slice(2), columns) : wrapHanging(' ', text, columns);
}

/** Renders the Markdown of this program's own report without its markup. */
function markdownReportLines(report: string, columns: number): readonly Line[] {
  let isCode = false;
  // The title is dropped because the page has one, and the blank line after each heading is removed.
  const lines = report
    .replace(/^# .*\n\n/, '')
    .replace(/^(##+ .*\n)\n(?!#)/gm, '$1')
    .split('\n');
  const table = lines.filter((line) => line.startsWith('| ')).map(parseTableCells);
  const placed = layoutColumns(table[0]?.map(() => ({})) ?? [], table, columns - 2);
  const tableRowLine = (line: string, next = ''): Line =>
    toLine(
      ` ${placed.map((column) => formatCell(parseTableCells(line), column)).join(' '.repeat(columnGap))}`,
      next.startsWith('| ---') ? 'dim' : 'plain',
    );
  return lines
    .flatMap((line, index) => {
      if (line.startsWith('```')) isCode = !isCode;
      if (line.startsWith('```') || line.startsWith('| ---')) return [];
      if (line === '') return [blankLine];
      if (isCode) return wrapHanging(`   ${/^ */.exec(line)?.[0]}`, line.trimStart(), columns);
      return line.startsWith('| ') ? [tableRowLine(line, lines[index + 1])] : markdownTextLines(line, columns);
    })
    .map(dimFlagsAndHashes);
}

interface RunPageText {
  readonly title: string;
  readonly lines: readonly Line[];
}

function explainMissingRun(view: Exclude<RunView, { readonly kind: 'ours' }>, columns: number): RunPageText {
  switch (view.kind) {
    case 'looking':
      return { title: 'no run yet', lines: [toLine(' … looking for an unfinished run', 'dim')] };
    case 'none':
      return {
        title: 'no run',
        lines: wrapHanging(
          ' ',
          `No run yet. Press ${keyLabel('start-run', 'R')} on page 4 (commands) to start one. No node goes down before you confirm it.`,
          columns,
        ),
      };
    case 'theirs':
      return { title: 'another talos-tui', lines: wrapHanging(' ▲ ', view.text, columns, 'warning') };
    case 'broken':
      return { title: 'no run can start', lines: wrapHanging(' ✖ ', view.text, columns, 'blocked') };
  }
}

/** The text that takes the place of the run page: the report if it is open, or why there is no run. */
export function getRunPageText(screen: Screen, columns: number): RunPageText | null {
  const view = screen.upgrade.run.getState();
  const run = getRunProgress(view);
  if (!run && view.kind !== 'ours') return explainMissingRun(view, columns);
  return run?.report && getPageViewState(screen, 'report').isWhole
    ? { title: 'report', lines: markdownReportLines(run.report, columns) }
    : null;
}
