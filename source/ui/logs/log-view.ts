import { type Level, noLevel } from '../../domain/logs/level.ts';
import type { LinePlace } from '../../domain/logs/order.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import type { TimeMode } from '../../domain/logs/times.ts';
import type { Field } from '../pages/page.ts';

/** The position of a log that is not following. New lines do not move it. */
export interface LogPause {
  /** The first visible line. */
  readonly top: LinePlace;
  /** The line that keys act on. */
  readonly cursor: LinePlace;
  readonly seen: SeenLog;
}

/** How many lines had arrived when it was paused. */
export interface SeenLog {
  /** All lines (`LogArchive.arrived`). */
  readonly all: number;
  /** Lines that passed the filter at that time, and the reader's number for that filter. */
  readonly passed: number;
  readonly order: number;
}

export type LogFieldKind = 'search' | 'filter' | 'time' | 'save' | 'save chosen' | 'save everything';

export interface LogField extends Field {
  readonly kind: LogFieldKind;
  /** The state that Escape restores. */
  readonly before: Pick<LogView, 'search' | 'filter' | 'pause'>;
}

export interface LogView {
  /** The chosen logs; null: the log of the selected service. */
  readonly picked: readonly LogSource[] | null;
  /** The log takes the whole page. */
  readonly isFull: boolean;
  /** null: follows the newest lines. */
  readonly pause: LogPause | null;
  /** What lines must and must not contain, as typed (domain/logs/filter.ts). */
  readonly filter: string;
  /** Hides lines below this level. */
  readonly level: Level;
  /** The search text as typed (domain/logs/filter.ts). */
  readonly search: string;
  /** The start of a search that has no match yet, as lines are still scanned; null: none is awaited. */
  readonly seeking: Pick<LogView, 'pause'> | null;
  readonly field: LogField | null;
  readonly wrap: boolean;
  /** Horizontal scroll position in columns; 0 if lines are wrapped. */
  readonly shift: number;
  readonly times: TimeMode;
  /** Shows the original lines instead of their parts. */
  readonly raw: boolean;
  readonly marks: readonly LinePlace[];
  /** The start of the selection, which ends at the cursor. */
  readonly rangeFrom: LinePlace | null;
  /** Increases as a search or filter makes progress, so that its results are drawn. */
  readonly looked: number;
}

export const initialLogView: LogView = {
  picked: null,
  isFull: false,
  pause: null,
  filter: '',
  level: noLevel,
  search: '',
  seeking: null,
  field: null,
  wrap: false,
  shift: 0,
  times: 'local',
  raw: false,
  marks: [],
  rangeFrom: null,
  looked: 0,
};

/** For different logs: drops the old positions and keeps the display settings. */
export function atNewLogs(view: LogView): LogView {
  const field = view.field && { ...view.field, before: { ...view.field.before, pause: null } };
  return { ...view, pause: null, seeking: null, marks: [], rangeFrom: null, field };
}

export function samePlace(a: LinePlace | null, b: LinePlace | null): boolean {
  return a === b || (a !== null && b !== null && a.ring === b.ring && a.line === b.line);
}
