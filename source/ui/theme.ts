import type { Health } from '../domain/health.ts';
import type { Level } from '../domain/logs/level.ts';
import type { CheckStatus } from '../domain/preflight/plan.ts';

/** Names of colours. How they look depends on the theme (terminal/theme.ts). */
export const healthColours: Readonly<Record<Health, string>> = {
  healthy: 'green',
  degraded: 'yellow',
  unhealthy: 'red',
  unknown: 'gray',
};

/** The background of the selected row, and of nothing else. */
export const selectedRow = 'blue';

/** Colours for the severity of log lines; null: the terminal's default. */
export const levelColours: Readonly<Record<Level, 'gray' | 'yellow' | 'red' | null>> = {
  0: null,
  1: 'gray',
  2: null,
  3: 'yellow',
  4: 'red',
  5: 'red',
};

/** Colours for the status of upgrade checks. `reading` and `skipped` are dimmed instead. */
export const checkColours: Readonly<Record<Exclude<CheckStatus, 'reading' | 'skipped'>, string>> = {
  passed: 'green',
  warning: 'yellow',
  blocked: 'red',
};
