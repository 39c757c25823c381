import { formatTimeOfDay } from '../../domain/base/clock-time.ts';
import { hasRunSucceeded } from '../../domain/run/machine/transitions.ts';
import { countDoneSteps } from '../../domain/run/overview/run-text.ts';
import type { RunHistoryEntry } from '../../domain/run/page/history.ts';
import { findUpgradeWay } from '../../domain/run/page/history.ts';
import type { ChecklistRow, PageStep, RunPageData } from '../../domain/run/page/types.ts';
import type { RunState } from '../../domain/run/types.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, maxWidth, padEnd, truncate } from '../../text/width.ts';
import { meterLine } from '../text/graph.ts';
import { type Line, span } from '../text/lines.ts';
import { formatElapsed, formatPhaseTitle, minWidthForBars, stepLines, tonesByState } from '../text/progress.ts';

/** The whole way, if it has further runs, and a bar for this run. */
export function runProgressLines(state: RunState, { steps, progress }: RunPageData, columns: number): readonly Line[] {
  const { plan, nodes } = state;
  if (nodes.length < 2 && !plan.step) return [];
  const partOfNode = steps.length === 0 ? 0 : steps.filter((step) => step.state === 'done').length / steps.length;
  const percent = (100 * (countDoneSteps(state).done + partOfNode)) / nodes.length;
  const count = ` ${progress[0] ?? ''}`.trimEnd();
  const isDone = hasRunSucceeded(state);
  const meter = meterLine(percent, columns - 2 - displayWidth(count), isDone ? 'passed' : 'focus');
  const bar = [span(' '), ...meter, span(count, 'dim')];
  const way = findUpgradeWay(plan);
  if (!way) return [bar];
  const wayLine = [
    span(` ${way.from} ━━ `, 'dim'),
    isDone ? span(`✔ ${way.current}`, 'passed') : span(`◆ ${way.current}`, 'accent'),
    span(way.later.map((version) => ` ── ${version}`).join(''), 'dim'),
  ];
  return [wayLine, bar];
}

export function historyLines(entries: readonly RunHistoryEntry[]): readonly Line[] {
  const width = maxWidth(entries.map(({ subject }) => subject));
  return entries.map(({ at, subject, text }) => [
    span(` ${formatTimeOfDay(at)} `, 'dim'),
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
