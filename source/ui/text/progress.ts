import { formatDuration } from '../../domain/duration.ts';
import type { ProgressState } from '../../domain/run/progress.ts';
import { displayWidth, padEnd, padStart } from '../../text/width.ts';
import { type Line, type Span, span, type Tone } from './lines.ts';

/** Describes one phase of an operation. Times are in ms since the epoch, or null if unknown. */
export interface ProgressPhase {
  readonly name: string;
  readonly state: ProgressState;
  readonly startedAt: number | null;
  readonly endedAt: number | null;
  /** This is how long the phase usually takes, or null if that cannot be predicted. */
  readonly usualMs: number | null;
  /** This text describes the current activity. It is shown while the phase runs, if the phase has its own row. */
  readonly words?: string | null;
}

const wheel = ['⠋', '⠙', '⠸', '⠴', '⠦', '⠇'] as const;

/** The spinner advances once per second, together with the clock. */
export const wheelAt = (now: number): string => wheel[Math.floor(now / 1000) % wheel.length] ?? wheel[0];

const glyphs = { waiting: '·', done: '✔', failed: '✖', 'not seen': '○' } as const;

const tones: Readonly<Record<ProgressState, Tone>> = {
  waiting: 'dim',
  running: 'accent',
  done: 'passed',
  failed: 'blocked',
  'not seen': 'dim',
};

const formatPhaseTitle = ({ name, state }: ProgressPhase, now: number): string =>
  `${state === 'running' ? wheelAt(now) : glyphs[state]} ${name}`;

function tookMs({ state, startedAt, endedAt }: ProgressPhase, now: number): number | null {
  const end = state === 'running' ? now : endedAt;
  return state === 'waiting' || startedAt === null || end === null ? null : end - startedAt;
}

function formatElapsed(phase: ProgressPhase, now: number): string {
  const took = tookMs(phase, now);
  return took === null ? '' : formatDuration(took);
}

const describeOutcome = ({ state }: ProgressPhase): string => (state === 'failed' || state === 'not seen' ? state : '');

/** The bar compares the elapsed time with the typical time. It is full only once the phase is done. */
function progressBarSpans(phase: ProgressPhase, now: number, width: number): readonly Span[] {
  const { state, usualMs } = phase;
  const share = usualMs === null || state === 'not seen' ? 0 : (tookMs(phase, now) ?? 0) / usualMs;
  const full = state === 'done' ? width : Math.max(0, Math.min(width - 1, Math.floor(share * width)));
  return [span('━'.repeat(full), tones[state]), span('─'.repeat(width - full), 'dim')];
}

function phaseNoteSpan(phase: ProgressPhase, now: number): Span {
  const { state, usualMs } = phase;
  if (usualMs === null || (state !== 'running' && state !== 'waiting'))
    return span(describeOutcome(phase), tones[state]);
  const usual = formatDuration(usualMs);
  return (tookMs(phase, now) ?? 0) > 3 * usualMs
    ? span(`slower than the usual ${usual}`, 'warning')
    : span(`usually ${usual}`, 'dim');
}

const indent = '   ';
/** This is wide enough for "12 min 41 s", so that no column moves. */
const timeWidth = 11;
const barWidth = (columns: number): number => Math.max(8, Math.min(40, Math.floor(columns / 4)));

function phaseRow(phase: ProgressPhase, now: number, nameWidth: number, columns: number): Line {
  const { state, words } = phase;
  return [
    span(indent + padEnd(formatPhaseTitle(phase, now), nameWidth + 4), tones[state]),
    ...progressBarSpans(phase, now, barWidth(columns)),
    span(` ${padStart(formatElapsed(phase, now), timeWidth)}  `, state === 'running' ? 'plain' : 'dim'),
    phaseNoteSpan(phase, now),
    ...(state === 'running' && words ? [span(` · ${words}`, 'dim')] : []),
  ];
}

/** Lists the phases one after another without bars, wrapping onto as many lines as necessary. */
function flowing(phases: readonly ProgressPhase[], now: number, columns: number): readonly Line[] {
  const lines: Span[][] = [];
  let room = 0;
  for (const phase of phases) {
    const [outcome, time] = [describeOutcome(phase), formatElapsed(phase, now)];
    const text = [formatPhaseTitle(phase, now), outcome, outcome && time && 'after', time].filter(Boolean).join(' ');
    const width = displayWidth(text) + 2;
    if (width > room) {
      lines.push([span(' ')]);
      room = columns - 2;
    }
    lines.at(-1)?.push(span(`  ${text}`, tones[phase.state]));
    room -= width;
  }
  return lines;
}

/** Gives each phase a row with a bar. If there are too few rows, only the running phase gets one. */
export function progressLines(
  phases: readonly ProgressPhase[],
  now: number,
  columns: number,
  rows: number,
): readonly Line[] {
  const nameWidth = Math.max(0, ...phases.map(({ name }) => displayWidth(name)));
  const row = (phase: ProgressPhase): Line => phaseRow(phase, now, nameWidth, columns);
  if (phases.length <= rows) return phases.map(row);
  const flow = flowing(phases, now, columns);
  return flow.length < rows ? [...flow, ...phases.filter(({ state }) => state === 'running').map(row)] : flow;
}
