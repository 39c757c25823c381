import type { LogArchive } from '../../domain/logs/archive.ts';
import type { LogTarget } from '../../domain/logs/container-selection.ts';
import { type LogLevel, noLevel } from '../../domain/logs/level.ts';
import type { LinePosition, LogSequence } from '../../domain/logs/order.ts';
import type { PatternMoment } from '../../domain/logs/pattern-marks.ts';
import type { PatternOrder } from '../../domain/logs/pattern-order.ts';
import type { PatternTable } from '../../domain/logs/pattern-table.ts';
import type { ListedContainer, LogSource } from '../../domain/logs/source.ts';
import type { LogTimeMode } from '../../domain/logs/times.ts';
import { createTextField, type TextFieldState } from '../input/text-field.ts';
import type { FieldState } from './page-states.ts';

/** The position of a log that is not following. New lines do not move it. */
export interface PausedLogPosition {
  /** The first visible line. */
  readonly top: LinePosition;
  readonly cursor: LinePosition;
  readonly lineCounts: LineCountsAtPause;
}

export interface LineCountsAtPause {
  /** The count of all lines (`LogArchive.arrived`). */
  readonly all: number;
  /** The count of lines that passed the filter at that time. `order` is the reader's ID for that filter. */
  readonly passed: number;
  readonly order: number;
}

export type LogFieldKind = 'search' | 'filter' | 'time' | 'save' | 'save chosen' | 'save everything';

export interface LogField extends FieldState {
  readonly kind: LogFieldKind;
  /** The state that Escape restores. */
  readonly before: Pick<LogView, 'search' | 'filter' | 'pause'>;
  /** What the user had typed before recalling an earlier text. */
  readonly draft?: string;
}

export interface LogView {
  /** The chosen logs, or null to show the log of the selected service. */
  readonly picked: readonly LogTarget[] | null;
  readonly isFull: boolean;
  /** Null while the view follows the newest lines. */
  readonly pause: PausedLogPosition | null;
  /** The filter text as typed (see domain/logs/filter.ts). */
  readonly filter: string;
  readonly level: LogLevel;
  /** The time that the user has asked for, back to which the nodes' files are read. */
  readonly since: number | null;
  /** If set, only the lines of the pattern with this ID are shown. */
  readonly pattern: string | null;
  readonly hiddenPatterns: readonly string[];
  readonly patternOrder: PatternOrder;
  readonly newSince: PatternMoment;
  /** The search text as typed (see domain/logs/filter.ts). */
  readonly search: string;
  /** The starting point of a search that is still scanning for its first match, or null if none is pending. */
  readonly seeking: Pick<LogView, 'pause'> | null;
  readonly field: LogField | null;
  /** Earlier searches and filters, newest first. */
  readonly history: Readonly<Partial<Record<LogFieldKind, readonly string[]>>>;
  readonly wrap: boolean;
  /** The horizontal scroll position in columns. It is 0 if lines are wrapped. */
  readonly shift: number;
  readonly times: LogTimeMode;
  /** Whether the original lines are shown instead of their parsed parts. */
  readonly raw: boolean;
  readonly marks: readonly LinePosition[];
  /** The selection extends from here to the cursor. */
  readonly selectionStart: LinePosition | null;
  /** This increases as a search or filter makes progress, so that its results are drawn. */
  readonly scanRevision: number;
}

export const initialLogView: LogView = {
  picked: null,
  isFull: false,
  pause: null,
  filter: '',
  level: noLevel,
  since: null,
  pattern: null,
  hiddenPatterns: [],
  patternOrder: 'newest',
  newSince: 'upgrade',
  search: '',
  seeking: null,
  field: null,
  history: {},
  wrap: false,
  shift: 0,
  times: 'local',
  raw: false,
  marks: [],
  selectionStart: null,
  scanRevision: 0,
};

/** Drops all positions, which belong to the old logs, and retains the display settings. */
export function resetForNewLogs(view: LogView): LogView {
  const field = view.field && { ...view.field, before: { ...view.field.before, pause: null } };
  return { ...view, pause: null, pattern: null, seeking: null, marks: [], selectionStart: null, field };
}

export function isSameLinePosition(a: LinePosition | null, b: LinePosition | null): boolean {
  return a === b || (a !== null && b !== null && a.ring === b.ring && a.line === b.line);
}

/** `hosted` has the logs of the containers and virtual machines that Talos runs itself. */
export type ContainerListState =
  | { readonly state: 'reading' }
  | { readonly state: 'read'; readonly containers: readonly ListedContainer[]; readonly hosted?: readonly LogSource[] }
  | { readonly state: 'failed'; readonly message: string; readonly hosted?: readonly LogSource[] };

export interface LogPickerState {
  readonly query: TextFieldState;
  readonly cursor: number;
  readonly chosen: readonly LogTarget[];
  /** This is keyed by node address. */
  readonly containers: Readonly<Record<string, ContainerListState>>;
}

export const initialLogPicker: LogPickerState = { query: createTextField(''), cursor: 0, chosen: [], containers: {} };

export interface LogPickerEntry {
  readonly name: string;
  /** The nodes that the logs come from, e.g. "ryzen" or "all nodes". It is empty if that depends on the cursor. */
  readonly place: string;
  /** The logs that this choice selects. An empty list means the log of whichever service is selected. */
  readonly sources: readonly LogTarget[];
  /** The address of the node whose containers must be read before any can be chosen. */
  readonly containersOf: string | null;
}

/** Returns the number of screen rows that a line takes, which is at least one. */
export type LineHeightGetter = (position: LinePosition) => number;

export interface LogWindowSize {
  readonly rows: number;
  readonly heightOf: LineHeightGetter;
  /** The key changes whenever the line heights may have changed. */
  readonly key: string;
}

/** The number of matches so far, which the log's title shows. */
export interface ScanProgress {
  readonly count: number;
  /** The fraction of the lines that has been scanned, from 0 to 1. */
  readonly progress: number;
}

/** Offsets are in UTF-16 code units. `from` is inclusive and `to` is exclusive. */
export interface TextRange {
  readonly from: number;
  readonly to: number;
}

export interface VisibleLogPage {
  readonly places: readonly LinePosition[];
  /** Null while following. */
  readonly cursor: LinePosition | null;
  /** The number of new lines that the user has not seen since pausing. */
  readonly unseen: number;
}

/** Reads the archive for the screen, applying the filter and the search one window at a time. */
export interface LogReader {
  readonly archive: LogArchive;
  /** All retained lines, unfiltered. */
  readonly everything: LogSequence;
  /** Returns the lines that pass the filter and level, as far as they have been scanned. */
  lines(view: LogView): LogSequence;
  /** Like `lines`, but for exports: it includes hidden patterns, and first finishes the scan. */
  allLines(view: LogView): Promise<LogSequence>;
  /** Returns the patterns of the lines that pass the filter and level, as far as they have been grouped. */
  patterns(view: LogView): PatternTable;
  page(view: LogView, size: LogWindowSize): VisibleLogPage;
  /** Returns the cursor's line, or the nearest visible one if it is filtered out. Returns null while following the log. */
  cursor(view: LogView): LinePosition | null;
  /** Returns the position after moving this many lines down (or up), or null past the end, where following resumes. */
  moved(view: LogView, size: LogWindowSize, steps: number): PausedLogPosition | null;
  /** Returns the paused position with the cursor on the last line. */
  atEnd(view: LogView, size: LogWindowSize): PausedLogPosition | null;
  /** Returns the paused position with the cursor on this line, or on the nearest visible one. */
  pausedAt(view: LogView, size: LogWindowSize, position: LinePosition): PausedLogPosition | null;
  /** Returns the next match. If `from` is null, the search begins at the start or the end. */
  nextHit(view: LogView, from: LinePosition | null, direction: 1 | -1): LinePosition | null;
  /** Returns the search's progress, or null if there is no search. */
  hits(view: LogView): ScanProgress | null;
  /** Returns the filter's progress, or null if there is no filter. */
  passed(view: LogView): ScanProgress | null;
  /** Returns true if the lines in which Talos logs the API requests it serves are hidden. */
  hidesRequests(view: LogView): boolean;
  /** Returns the positions of the search's matches in the text. */
  hitsIn(view: LogView, text: string): readonly TextRange[];
  /** Returns the first visible line written at or after this time (ms since the epoch), or null. */
  lineAt(view: LogView, time: number): LinePosition | null;
  stop(): void;
}
