import type { LogPattern, PatternTable } from '../../domain/logs/pattern-table.ts';
import { findLastMark } from '../../domain/logs/ring.ts';
import { formatShortLogTime } from '../../domain/logs/times.ts';
import { type Line, span, toLine } from '../text/lines.ts';
import { describeLogMark, type LogLayout } from './format.ts';
import { patternMessageLine } from './pattern-rows.ts';

const formatRepeats = ({ count }: LogPattern): string => (count > 1 ? `${count}×` : '');

/** Shows each message once, with its last time and count, and each log's last interruption. The newest comes last. */
export function foldedLogLines(
  { patterns, startByRing }: PatternTable,
  { rows, columns, view, clock }: LogLayout,
  nodeNames: (address: string) => string,
): readonly Line[] {
  const shown = [...patterns.values()]
    .filter(({ id }) => !view.hiddenPatterns.includes(id))
    .sort((a, b) => a.lastAt - b.lastAt)
    .slice(-rows);
  const countWidth = Math.max(4, ...shown.map((pattern) => formatRepeats(pattern).length));
  const messages = shown.map((pattern) => {
    const time = formatShortLogTime(pattern.lastAt, view.times, clock).padStart(8);
    const count = ` ${formatRepeats(pattern).padStart(countWidth)} `;
    const message = patternMessageLine(pattern, columns - 2 - time.length - count.length);
    return { at: pattern.lastAt, line: [span(time, 'dim'), span(count), ...message] };
  });
  const interruptions = [...startByRing.keys()].flatMap((ring) => {
    const line = findLastMark(ring) ?? -1;
    const mark = ring.mark(line);
    if (!mark) return [];
    return {
      at: ring.time(line),
      line: toLine(`── ${describeLogMark(mark, nodeNames(ring.source.address))} ──`, 'dim'),
    };
  });
  return [...messages, ...interruptions]
    .sort((a, b) => a.at - b.at)
    .slice(-rows)
    .map(({ line }) => line);
}
