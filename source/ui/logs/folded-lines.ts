import type { LogPattern, PatternTable } from '../../domain/logs/pattern-table.ts';
import { findLastMark } from '../../domain/logs/ring.ts';
import { formatShortLogTime } from '../../domain/logs/times.ts';
import { type Line, span, toLine } from '../text/lines.ts';
import { describeLogMark, type LogLayout } from './format.ts';
import { isHarmlessPattern, patternMessageLines } from './pattern-rows.ts';

export const formatRepeats = (count: number): string => (count > 1 ? `${count}×` : '');

const maxRowsPerMessage = 3;

const listUnusualPatterns = ({ patterns }: PatternTable, newSince = -Infinity): readonly LogPattern[] =>
  [...patterns.values()].filter((pattern) => pattern.firstAt >= newSince && !isHarmlessPattern(pattern));

export const countUnusualLines = (table: PatternTable): number =>
  listUnusualPatterns(table).reduce((sum, { count }) => sum + count, 0);

/**
 * Shows each unusual message once, with its last time and count, and each log's last interruption. The latest comes
 * last. Messages wrap into the spare rows.
 * @param newSince - leaves out the messages that were first written before then
 */
export function foldedLogLines(
  table: PatternTable,
  { rows, columns, view, clock }: LogLayout,
  nodeNames: (address: string) => string,
  newSince?: number,
): readonly Line[] {
  const interruptions = [...table.startByRing.keys()].flatMap((ring) => {
    const line = findLastMark(ring) ?? -1;
    const mark = ring.mark(line);
    if (!mark) return [];
    const notice = `── ${describeLogMark(mark, nodeNames(ring.source.address))} ──`;
    return { lastAt: ring.time(line), count: 1, notice };
  });
  const messages = listUnusualPatterns(table, newSince).filter(({ id }) => !view.hiddenPatterns.includes(id));
  const shown = [...messages, ...interruptions].sort((a, b) => a.lastAt - b.lastAt).slice(-rows);
  const countWidth = Math.max(4, ...shown.map(({ count }) => formatRepeats(count).length));

  function messageLines(pattern: LogPattern, maxRows: number): readonly Line[] {
    const time = formatShortLogTime(pattern.lastAt, view.times, clock).padStart(8);
    const count = ` ${formatRepeats(pattern.count).padStart(countWidth)} `;
    const indent = time.length + count.length;
    return patternMessageLines(pattern, columns - 2 - indent, maxRows).map((line, row) =>
      row === 0 ? [span(time, 'dim'), span(count), ...line] : [span(' '.repeat(indent)), ...line],
    );
  }

  // The newest message gets spare rows first. Each one above it needs one row.
  return shown.reduceRight<readonly Line[]>((below, folded, above) => {
    const maxRows = Math.min(maxRowsPerMessage, rows - below.length - above);
    return ('notice' in folded ? [toLine(folded.notice, 'dim')] : messageLines(folded, maxRows)).concat(below);
  }, []);
}
