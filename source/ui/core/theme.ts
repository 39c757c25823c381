import type { Health } from '../../domain/health.ts';
import type { Level } from '../../domain/logs/level.ts';
import type { Tone } from '../text/lines.ts';

export const healthTones: Readonly<Record<Health, Tone>> = {
  healthy: 'passed',
  degraded: 'warning',
  unhealthy: 'blocked',
  unknown: 'dim',
};

/** For keys, the focus and the open tab. It never says that something is good or bad. */
const accent = 'cyan';

/** The background of the selected row, and of nothing else. */
export const selectedRow = 'blue';

/** The same for a row with a problem. A theme with an inverse bar gives the whole bar that colour. */
export const selectedProblems: Readonly<Partial<Record<Tone, string>>> = {
  warning: 'yellow',
  blocked: 'red',
};

/** The background of the part of a selected row whose colours matter. A theme with an inverse bar leaves it out. */
export const selectedTint = 'magenta';

/** Colours for the severity of log lines; null: the terminal's default. */
export const levelColours: Readonly<Record<Level, 'gray' | 'yellow' | 'red' | null>> = {
  0: null,
  1: 'gray',
  2: null,
  3: 'yellow',
  4: 'red',
  5: 'red',
};

interface Looks {
  readonly color?: string;
  readonly dimColor?: boolean;
  readonly bold?: boolean;
}

/** These are names of colours. How they look depends on the theme (terminal/theme.ts). */
export const toneLooks: Readonly<Record<Tone, Looks>> = {
  plain: {},
  bold: { bold: true },
  dim: { dimColor: true },
  accent: { color: accent, bold: true },
  reading: { dimColor: true },
  skipped: { dimColor: true },
  passed: { color: 'green' },
  warning: { color: 'yellow' },
  blocked: { color: 'red' },
  cpu: { color: 'blue' },
  memory: { color: 'magenta' },
};
