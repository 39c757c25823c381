import { formatDuration } from '../../domain/base/duration.ts';
import type { ProgressState } from '../../domain/run/machine/progress.ts';
import { displayWidth, padEnd } from '../../text/width.ts';
import { factIndent } from './frame-lines.ts';
import { meterLine } from './graph.ts';
import { type Line, type Span, span, type Tone } from './lines.ts';

/** Describes one phase of an operation. Times are in ms since the epoch, or null if unknown. */
export interface ProgressPhase {
  readonly name: string;
  readonly state: ProgressState;
  readonly startedAt: number | null;
  readonly endedAt: number | null;
  /** How long the phase usually takes, or null if that cannot be predicted. */
  readonly usualMs: number | null;
  readonly isLate?: boolean;
}

const spinnerFrames = ['⠋', '⠙', '⠸', '⠴', '⠦', '⠇'] as const;

/** The spinner advances once per second, together with the clock. */
export const getSpinnerFrame = (now: number): string =>
  spinnerFrames[Math.floor(now / 1000) % spinnerFrames.length] ?? spinnerFrames[0];

export const glyphsByState = { waiting: '·', running: '◆', done: '✔', failed: '✖', 'not seen': '○' } as const;

export const tonesByState: Readonly<Record<ProgressState, Tone>> = {
  waiting: 'dim',
  running: 'accent',
  done: 'passed',
  failed: 'blocked',
  'not seen': 'dim',
};

export const formatPhaseTitle = ({ name, state }: Pick<ProgressPhase, 'name' | 'state'>, now: number): string =>
  `${state === 'running' ? getSpinnerFrame(now) : glyphsByState[state]} ${name}`;

function getElapsedMs({ state, startedAt, endedAt }: ProgressPhase, now: number): number | null {
  const end = state === 'running' ? now : endedAt;
  return state === 'waiting' || startedAt === null || end === null ? null : end - startedAt;
}

export function formatElapsed(phase: ProgressPhase, now: number): string {
  const elapsedMs = getElapsedMs(phase, now);
  return elapsedMs === null ? '' : formatDuration(elapsedMs);
}

const maxUnfinishedPercent = 94;

/** The bar compares the elapsed time with the typical time. It is full only once the phase is done. */
function progressBarSpans(phase: ProgressPhase, now: number, width: number): readonly Span[] {
  const { state, usualMs } = phase;
  const share = usualMs === null || state === 'not seen' ? 0 : (getElapsedMs(phase, now) ?? 0) / usualMs;
  const percent = state === 'done' ? 100 : Math.min(share * 100, maxUnfinishedPercent);
  return meterLine(percent, width, tonesByState[state]);
}

export const minWidthForBars = 100;
const barWidth = 40;

function stepLine(step: ProgressPhase, now: number, titleWidth: number, columns: number): Line {
  const { name, state, isLate, usualMs } = step;
  const hasBar = columns >= minWidthForBars;
  const outcome = state === 'failed' || state === 'not seen' ? state : '';
  const time = hasBar || state === 'running' ? formatElapsed(step, now) : '';
  const usual = isLate && usualMs !== null ? `usually ${formatDuration(usualMs)}` : '';
  return [
    span(
      padEnd(`   ${isLate ? `▲ ${name}` : formatPhaseTitle(step, now)}`, titleWidth),
      isLate ? 'warning' : tonesByState[state],
    ),
    ...(hasBar ? [...progressBarSpans(step, now, barWidth), span('  ')] : []),
    span([outcome, time, usual].filter(Boolean).join(', '), isLate ? 'warning' : 'dim'),
  ];
}

/** The indent and the mark before a step's name, and the space after it. */
const stepMarginWidth = 6;

/** One row for each step. A wide terminal also gets bars. */
export function stepLines(steps: readonly ProgressPhase[], now: number, columns: number): readonly Line[] {
  const titleWidth = Math.max(factIndent + 1, ...steps.map(({ name }) => displayWidth(name) + stepMarginWidth));
  return steps.map((step) => stepLine(step, now, titleWidth, columns));
}
