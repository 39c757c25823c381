import type { LogArchive } from '../../domain/logs/archive.ts';
import { type Level, noLevel } from '../../domain/logs/level.ts';
import type { LinePlace, LogOrder } from '../../domain/logs/order.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import type { TimeMode } from '../../domain/logs/times.ts';
import { type TextFieldState, textField } from '../input/text-field.ts';
import type { Field } from './page-states.ts';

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

/** A Kubernetes container, by its ID as listed by talosctl. */
export interface ContainerChoice {
  readonly id: string;
  readonly isRunning: boolean;
}

/** The Kubernetes containers of a node, if requested. */
export type Containers =
  | { readonly state: 'reading' }
  | { readonly state: 'read'; readonly found: readonly ContainerChoice[] }
  | { readonly state: 'failed'; readonly message: string };

/** The page for choosing logs. */
export interface Picker {
  readonly query: TextFieldState;
  readonly cursor: number;
  readonly chosen: readonly LogSource[];
  /** By address. */
  readonly containers: Readonly<Record<string, Containers>>;
}

export const initialPicker: Picker = { query: textField(''), cursor: 0, chosen: [], containers: {} };

/** One line of the page. */
export interface LogChoice {
  /** Which logs, e.g. "kubelet". */
  readonly name: string;
  /** Whose, e.g. "ryzen" or "all nodes"; empty if that depends on the cursor. */
  readonly place: string;
  /** The logs it selects. Empty: the log of the selected service, whichever that is. */
  readonly sources: readonly LogSource[];
  /** The node whose containers must be read before any can be chosen. */
  readonly containersOf: string | null;
}

/** Number of screen rows for a line; at least one. */
export type HeightOf = (place: LinePlace) => number;

/** The window size in rows, and the number of rows per line. */
export interface WindowSize {
  readonly rows: number;
  readonly heightOf: HeightOf;
  /** Changes whenever the heights may change. */
  readonly key: string;
}

/** The matches so far, for the title. */
export interface SearchHit {
  readonly count: number;
  /** Scanned share of the lines, 0 to 1. */
  readonly progress: number;
}

/** `from` inclusive, `to` exclusive, in UTF-16 code units. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

/** The visible part of the logs. */
export interface LogPage {
  readonly places: readonly LinePlace[];
  /** null while following. */
  readonly cursor: LinePlace | null;
  /** While paused: number of new lines that were not seen yet. */
  readonly unseen: number;
}

/** Reads the archive for the screen: filtered, searched, one window at a time. */
export interface LogReader {
  readonly archive: LogArchive;
  /** Every kept line. */
  readonly everything: LogOrder;
  /** Lines that pass filter and level, as far as they were scanned. */
  lines(view: LogView): LogOrder;
  /** The same after scanning everything, which may take a while. For copying and saving. */
  allLines(view: LogView): Promise<LogOrder>;
  page(view: LogView, size: WindowSize): LogPage;
  /** The line that keys act on, or the nearest visible one if the filter hides it. null while following. */
  cursor(view: LogView): LinePlace | null;
  /** The position after moving down (or up) this many lines; null at the end, where it follows again. */
  moved(view: LogView, size: WindowSize, steps: number): LogPause | null;
  /** The same with the cursor on the last line. */
  atEnd(view: LogView, size: WindowSize): LogPause | null;
  /** The same with the cursor on this line, or the nearest visible one. */
  pausedAt(view: LogView, size: WindowSize, place: LinePlace): LogPause | null;
  /** The next match; `from` null: from the start or end. */
  nextHit(view: LogView, from: LinePlace | null, direction: 1 | -1): LinePlace | null;
  /** null without a search. */
  hits(view: LogView): SearchHit | null;
  /** null without a filter. */
  passed(view: LogView): SearchHit | null;
  /** Whether requests that machined has served are hidden. */
  hidesRequests(view: LogView): boolean;
  /** Positions of matches in the text. */
  hitsIn(view: LogView, text: string): readonly Range[];
  /** The first visible line written at this time (ms since the epoch) or later; null if there is none. */
  lineAt(view: LogView, time: number): LinePlace | null;
  /** Stops scanning. */
  stop(): void;
}
