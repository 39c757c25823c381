import type { ReactElement } from 'react';
import { formatDuration } from '../../domain/base/duration.ts';
import type { PageStep } from '../../domain/run/page/types.ts';
import { padEnd } from '../../text/width.ts';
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

interface StepListProps {
  readonly steps: readonly PageStep[];
  readonly now: number;
  readonly columns: number;
}

export function StepList({ steps, now, columns }: StepListProps): ReactElement {
  return <LineList lines={steps.map((step) => stepLine(step, now, columns))} />;
}
