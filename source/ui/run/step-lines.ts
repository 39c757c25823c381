import type { RunHistoryEntry } from '../../domain/run/page/history.ts';
import { listVersionsAhead } from '../../domain/run/page/history.ts';
import type { ChecklistRow, PageStep, RunPageData } from '../../domain/run/page/types.ts';
import type { RunState } from '../../domain/run/types.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, maxWidth, padEnd, truncate } from '../../text/width.ts';
import { meterLine } from '../text/graph.ts';
import { type Line, span } from '../text/lines.ts';
import { formatElapsed, formatPhaseTitle, minWidthForBars, stepLines, tonesByState } from '../text/progress.ts';

/** The whole way, if it has further runs, and a bar for this run. */
export function runProgressLines(
  { plan, nodes, phase }: RunState,
  { steps, progress }: RunPageData,
  columns: number,
): readonly Line[] {
  if (nodes.length < 2 && !plan.step) return [];
  const done = nodes.filter(({ state }) => state === 'done' || state === 'skipped').length;
  const partOfNode = steps.length === 0 ? 0 : steps.filter(({ state }) => state === 'done').length / steps.length;
  const count = ` ${progress[0] ?? ''}`.trimEnd();
  const isDone = done === nodes.length;
  const bar = [
    span(' '),
    ...meterLine(
      (100 * (done + partOfNode)) / nodes.length,
      columns - 2 - displayWidth(count),
      isDone ? 'passed' : 'focus',
    ),
    span(count, 'dim'),
  ];
  const [current, ...later] = listVersionsAhead(plan);
  if (later.length === 0) return [bar];
  const way = [
    span(` ${plan.step?.from} ━━ `, 'dim'),
    isDone && phase === 'ended' ? span(`✔ ${current}`, 'passed') : span(`◆ ${current}`, 'accent'),
    span(later.map((version) => ` ── ${version}`).join(''), 'dim'),
  ];
  return [way, bar];
}

export function historyLines(entries: readonly RunHistoryEntry[]): readonly Line[] {
  const width = maxWidth(entries.map(({ subject }) => subject));
  return entries.map(({ at, subject, text }) => [
    span(` ${new Date(at).toLocaleTimeString('en-GB')} `, 'dim'),
    span(subject && `${padEnd(subject, width)}  `, 'bold'),
    span(text),
  ]);
}

const checkNameWidth = 21;

function checklistLine({ name, state, text }: ChecklistRow, now: number, columns: number): Line {
  return [
    span(padEnd(`   ${formatPhaseTitle({ name, state }, now)}`, checkNameWidth), tonesByState[state]),
    span(truncate(sanitizeLine(text), columns - checkNameWidth - 1), state === 'failed' ? 'blocked' : 'plain'),
  ];
}

/** Above a checklist, or on a terminal too narrow for their bars, the steps share one row. */
export function nodeProgressLines(
  steps: readonly PageStep[],
  checklist: readonly ChecklistRow[],
  now: number,
  columns: number,
): readonly Line[] {
  const isListed = columns >= minWidthForBars || steps.length === 0 || steps.some(({ isLate }) => isLate);
  if (checklist.length === 0 && isListed) return stepLines(steps, now, columns);
  const strip = steps.flatMap((step) => [
    span(`   ${formatPhaseTitle(step, now)}`, step.isLate ? 'warning' : tonesByState[step.state]),
    span(step.state === 'running' ? ` ${formatElapsed(step, now)}` : '', 'dim'),
  ]);
  return [strip, ...checklist.map((row) => checklistLine(row, now, columns))];
}
