import type { ReactElement } from 'react';
import type { Answer } from '../../domain/base/frame.ts';
import type { PageStep, RunPageData } from '../../domain/run/page/types.ts';
import { displayWidth } from '../../text/width.ts';
import { LineList } from '../components/lines.tsx';
import { minWidthForBars, stepLines } from '../text/progress.ts';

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
  return <LineList lines={stepLines(steps, now, columns)} />;
}
