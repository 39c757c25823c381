import type { Answer } from '../../domain/base/frame.ts';
import type { ChecklistRow, PageStep, RunPageData } from '../../domain/run/page/types.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, padEnd, truncate } from '../../text/width.ts';
import { type Line, span } from '../text/lines.ts';
import { formatElapsed, formatPhaseTitle, minWidthForBars, stepLines, tonesByState } from '../text/progress.ts';

const runBarWidth = 20;

/** Where there is room, the answer has a bar for the whole run beside it. */
export function withRunBar({ answer, nodes }: RunPageData, columns: number): Answer {
  const at = nodes.findIndex(({ isCurrent }) => isCurrent);
  if (columns < minWidthForBars || at < 0 || !answer.aside || answer.mood === 'failure') return answer;
  const full = Math.floor((at / nodes.length) * runBarWidth);
  const aside = `${'■'.repeat(full).padEnd(runBarWidth, '·')} ${answer.aside}`;
  return displayWidth(answer.text + aside) + 6 <= columns ? { ...answer, aside } : answer;
}

const checkNameWidth = 21;

function checklistLine({ name, state, text }: ChecklistRow, now: number, columns: number): Line {
  return [
    span(padEnd(`   ${formatPhaseTitle({ name, state }, now)}`, checkNameWidth), tonesByState[state]),
    span(truncate(sanitizeLine(text), columns - checkNameWidth - 1), state === 'failed' ? 'blocked' : 'plain'),
  ];
}

/** Above a checklist, the steps share one row. */
export function nodeProgressLines(
  steps: readonly PageStep[],
  checklist: readonly ChecklistRow[],
  now: number,
  columns: number,
): readonly Line[] {
  if (checklist.length === 0) return stepLines(steps, now, columns);
  const strip = steps.flatMap((step) => [
    span(`   ${formatPhaseTitle(step, now)}`, step.isLate ? 'warning' : tonesByState[step.state]),
    span(step.state === 'running' ? ` ${formatElapsed(step, now)}` : '', 'dim'),
  ]);
  return [strip, ...checklist.map((row) => checklistLine(row, now, columns))];
}
