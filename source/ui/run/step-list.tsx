import type { ReactElement } from 'react';
import { formatDuration } from '../../domain/base/duration.ts';
import type { Answer } from '../../domain/base/frame.ts';
import type { PageStep, RunPageData } from '../../domain/run/page/types.ts';
import { displayWidth, padEnd } from '../../text/width.ts';
import { LineList } from '../components/lines.tsx';
import { factIndent } from '../text/frame-lines.ts';
import { type Line, span } from '../text/lines.ts';
import { formatElapsed, formatPhaseTitle, progressBarSpans, tonesByState } from '../text/progress.ts';

const minWidthForBars = 100;
const barWidth = 40;

function stepLine(step: PageStep, now: number, columns: number): Line {
  const { name, state, isLate, usualMs } = step;
  const hasBar = columns >= minWidthForBars;
  const outcome = state === 'failed' || state === 'not seen' ? state : '';
  const time = hasBar || state === 'running' ? formatElapsed(step, now) : '';
  const usual = isLate && usualMs !== null ? `usually ${formatDuration(usualMs)}` : '';
  return [
    span(
      padEnd(`   ${isLate ? `▲ ${name}` : formatPhaseTitle(step, now)}`, factIndent + 1),
      isLate ? 'warning' : tonesByState[state],
    ),
    ...(hasBar ? [...progressBarSpans(step, now, barWidth), span('  ')] : []),
    span([outcome, time, usual].filter(Boolean).join(', '), isLate ? 'warning' : 'dim'),
  ];
}

const runBarWidth = 20;

/** Where there is room, the answer has a bar for the whole run beside it. */
export function withRunBar({ answer, nodes }: RunPageData, columns: number): Answer {
  const at = nodes.findIndex(({ isCurrent }) => isCurrent);
  if (columns < minWidthForBars || at < 0 || !answer.aside || answer.mood === 'failure') return answer;
  const full = Math.floor((at / nodes.length) * runBarWidth);
  const aside = `${'■'.repeat(full).padEnd(runBarWidth, '·')} ${answer.aside}`;
  return displayWidth(answer.text + aside) + 6 <= columns ? { ...answer, aside } : answer;
}

interface StepListProps {
  readonly steps: readonly PageStep[];
  readonly now: number;
  readonly columns: number;
}

export function StepList({ steps, now, columns }: StepListProps): ReactElement {
  return <LineList lines={steps.map((step) => stepLine(step, now, columns))} />;
}
