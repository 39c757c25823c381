import type { ForegroundColorName } from 'chalk';
import type { Health } from '../../domain/cluster/status/health.ts';
import type { LogLevel } from '../../domain/logs/level.ts';
import type { Tone } from '../text/lines.ts';

export const healthTones: Readonly<Record<Health, Tone>> = {
  healthy: 'passed',
  degraded: 'warning',
  unhealthy: 'blocked',
  unknown: 'dim',
};

/** The accent marks keys, the focus and the open tab. It never means that something is good or bad. */
const accentColour = 'cyan';

/** This background is used for the selected row and nothing else. */
export const selectedRowColour = 'blue';

/** These backgrounds mark a selected row with a problem. Themes that invert the selected row colour all of it. */
export const selectedProblemColours: Readonly<Partial<Record<Tone, string>>> = {
  warning: 'yellow',
  blocked: 'red',
};

/** A null colour means the terminal's default. */
export const levelColours: Readonly<Record<LogLevel, 'gray' | 'yellow' | 'red' | null>> = {
  0: null,
  1: 'gray',
  2: null,
  3: 'yellow',
  4: 'red',
  5: 'red',
};

interface TextStyle {
  readonly color?: ForegroundColorName;
  readonly dimColor?: boolean;
  readonly bold?: boolean;
}

/** These are only colour names. The theme decides how they look (terminal/theme.ts). */
export const stylesByTone: Readonly<Record<Tone, TextStyle>> = {
  plain: {},
  bold: { bold: true },
  dim: { dimColor: true },
  accent: { color: accentColour, bold: true },
  reading: { dimColor: true },
  skipped: { dimColor: true },
  passed: { color: 'green' },
  warning: { color: 'yellow' },
  blocked: { color: 'red' },
  focus: { color: accentColour },
  frame: { color: 'white' },
  low: { color: 'blue' },
  medium: { color: 'green' },
  high: { color: 'yellow' },
  full: { color: 'red' },
};
