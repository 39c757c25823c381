import { parseLogFilter, parseSearch } from '../../domain/logs/filter.ts';
import { loadRegexEngine, type SearchProblem } from '../../domain/logs/regex.ts';
import { formatShortLogTime, parseTimeInput } from '../../domain/logs/times.ts';
import type { LogField, LogFieldKind } from '../core/log-view.ts';
import type { Screen } from '../core/screen.ts';
import { buildTimestampedFileName } from '../format/file-name.ts';
import { createTextField } from '../input/text-field.ts';
import type { FieldDefinition } from '../pages/page.ts';
import {
  explainNoMatch,
  findLineActionBlocker,
  getLogExportTitle,
  getLogView,
  goToLogLine,
  iterateLinesToSave,
  updateLogView,
} from './commands.ts';
import { describePauseAt, findEndBefore, findFilterStart, formatLocalDateTime } from './coverage.ts';
import { addToFieldHistory, recallFieldText } from './field-history.ts';
import { repeatWithEarlierLines } from './look-back.ts';

function getInitialFieldText(screen: Screen, kind: LogFieldKind): string {
  const { filter } = screen.view.getState().log;
  if (kind === 'filter') return filter;
  return kind === 'search' || kind === 'time'
    ? ''
    : buildTimestampedFileName(getLogExportTitle(screen), 'log', new Date());
}

export function openLogField(screen: Screen, kind: LogFieldKind): void {
  const { search, filter, pause } = screen.view.getState().log;
  const state = createTextField(getInitialFieldText(screen, kind));
  updateLogView(screen, { field: { kind, state, before: { search, filter, pause }, problem: null } });
}

function findInputError(kind: LogFieldKind, text: string): SearchProblem | null {
  const parsed = kind === 'search' ? parseSearch(text) : kind === 'filter' ? parseLogFilter(text, Date.now()) : null;
  return parsed !== null && 'problem' in parsed ? parsed : null;
}

async function retryWithRegexEngine(screen: Screen): Promise<void> {
  await loadRegexEngine();
  const { field } = screen.view.getState().log;
  if (field) applyTypedText(screen, field);
}

/** The field closes at once, so that the next keys are not typed into it. It opens again if its text is invalid. */
async function submitWithRegexEngine(screen: Screen, field: LogField): Promise<void> {
  updateLogView(screen, { field: null });
  await loadRegexEngine();
  const openedSince = screen.view.getState().log.field;
  applyTypedText(screen, field);
  if (findInputError(field.kind, field.state.text) !== null) return;
  acceptQuery(screen, field, openedSince);
}

async function notePauseAt(screen: Screen, since: number): Promise<void> {
  await screen.loadEarlierLines();
  const note = describePauseAt(screen.reader.archive.rings, since);
  if (note !== null && getLogView(screen).since === since) screen.showNote(note);
}

function acceptQuery(screen: Screen, field: LogField, nextField: LogField | null): void {
  const since = field.kind === 'filter' ? findFilterStart(field.state.text) : null;
  if (since !== null) updateLogView(screen, { since });
  void screen.loadEarlierLines({ shouldRetry: true });
  updateLogView(screen, { field: nextField, history: addToFieldHistory(getLogView(screen).history, field) });
  if (field.kind === 'search') seekFirstMatch(screen);
  if (since !== null) void notePauseAt(screen, since);
}

/** A search or filter applies while the user types. Invalid text changes nothing. */
function applyTypedText(screen: Screen, field: LogField): void {
  const { state } = field;
  const error = findInputError(field.kind, state.text);
  updateLogView(screen, { field: { ...field, problem: error && !error.needsEngine ? error.problem : null } });
  if (error?.needsEngine) void retryWithRegexEngine(screen);
  if (error !== null) return;
  if (field.kind === 'filter') updateLogView(screen, { filter: state.text });
  if (field.kind !== 'search') return;
  const { pause } = field.before;
  updateLogView(screen, { search: state.text, pause, seeking: state.text === '' ? null : { pause } });
  seekFirstMatch(screen);
}

/**
 * Jumps to the nearest match above the starting point, or else to the nearest one below it. In a long log,
 * the match may only be found after the user has pressed Enter.
 */
export function seekFirstMatch(screen: Screen): void {
  const { log } = screen.view.getState();
  const { seeking, field, pause } = log;
  if (!seeking || pause !== seeking.pause) return;
  const above = screen.reader.nextHit(log, pause?.cursor ?? null, -1);
  const isComplete = screen.reader.hits(log)?.progress === 1 && !screen.loadEarlierLines();
  const hit = above ?? (isComplete ? screen.reader.nextHit(log, null, 1) : null);
  if (hit) goToLogLine(screen, hit);
  // The search stays pending while the field is open, because a new line may still match.
  else if (field === null && isComplete) {
    updateLogView(screen, { seeking: null });
    screen.showNote(explainNoMatch(screen, -1));
  }
}

/** Returns the error message, or null on success. */
async function saveLines(screen: Screen, path: string, shouldSaveAll: boolean): Promise<string | null> {
  const result = await screen.exporter.save(path, iterateLinesToSave(screen, shouldSaveAll));
  if ('problem' in result) return result.problem;
  screen.showNote(result.sentence);
  return null;
}

function goToTypedTime(screen: Screen, text: string): string | null {
  const time = parseTimeInput(text, Date.now());
  if (typeof time !== 'number') return time.problem;
  updateLogView(screen, { since: time });
  const problem = goToLogTime(screen, time);
  void repeatWithEarlierLines(screen, () => {
    const lateProblem = goToLogTime(screen, time);
    if (lateProblem !== null) screen.showNote(lateProblem);
  });
  // A log without lines may still have some in the node's files.
  const isEmpty = findLineActionBlocker(screen) !== null;
  if (!screen.loadEarlierLines() || (problem !== null && !isEmpty)) return problem;
  screen.showNote(`reading back to ${formatLocalDateTime(time)} …`);
  return null;
}

function explainNoLinesSince(screen: Screen, time: number): string {
  const end = findEndBefore(screen.reader.archive.rings, time);
  const last = end === null ? '' : `; last at ${formatShortLogTime(end, 'local', Date.now())}`;
  return `no lines since ${formatLocalDateTime(time)}${last}`;
}

/** Pauses at the first line at or after this time. Returns an error message, or null on success. */
export function goToLogTime(screen: Screen, time: number): string | null {
  const position = screen.reader.lineAt(screen.view.getState().log, time);
  if (!position) return explainNoLinesSince(screen, time);
  goToLogLine(screen, position);
  const lineTime = position.ring.time(position.line);
  const isFirst = screen.reader.lines(screen.view.getState().log).before(position, 1).length === 0;
  const note =
    isFirst && lineTime > time
      ? `the first line is from ${formatLocalDateTime(lineTime)}, after ${formatLocalDateTime(time)}`
      : `first line at or after ${formatLocalDateTime(time)}`;
  screen.showNote(describePauseAt(screen.reader.archive.rings, time) ?? note);
  return null;
}

async function submitLogField(screen: Screen, field: LogField): Promise<void> {
  const { kind, state, problem } = field;
  if (findInputError(kind, state.text)?.needsEngine) return submitWithRegexEngine(screen, field);
  // The user may have left or edited the field while the file was being written.
  const isFieldUnchanged = () => screen.view.getState().log.field?.state === state;
  if (problem !== null && (kind === 'search' || kind === 'filter')) return;
  if (kind === 'search' || kind === 'filter') return acceptQuery(screen, field, null);
  const error =
    kind === 'time'
      ? goToTypedTime(screen, state.text)
      : await saveLines(screen, state.text, kind === 'save everything');
  if (isFieldUnchanged()) updateLogView(screen, { field: error === null ? null : { ...field, problem: error } });
}

const fieldLabels: Readonly<Record<LogFieldKind, string>> = {
  search: ' /',
  filter: ' &',
  time: ' to time:',
  save: ' save these lines',
  'save chosen': ' save the selected lines',
  'save everything': ' save all lines',
};

/** A folder path longer than this is shortened to its end. */
const maxFolderLength = 14;

/** A save label names the target folder, unless the typed path starts with / or ~, or an error needs the space. */
function getFieldLabel({ exporter }: Screen, { kind, state, problem }: LogField): string {
  const text = fieldLabels[kind];
  if (!kind.startsWith('save')) return text;
  if (problem !== null || /^\s*[~/]/.test(state.text)) return `${text} as:`;
  const letters = [...exporter.folder];
  const folder = letters.length > maxFolderLength ? `…${letters.slice(1 - maxFolderLength).join('')}` : exporter.folder;
  return `${text} in ${folder} as:`;
}

const fieldHints: Readonly<Record<LogFieldKind, string>> = {
  search: 'text, or /regular expression/',
  filter: 'words  "two words"  /regex/  !without  since:10m  around:3',
  time: '04:20  2026-11-22 04:20  -10m',
  save: '',
  'save chosen': '',
  'save everything': '',
};

export const logFieldDefinition: FieldDefinition<LogField> = {
  label: getFieldLabel,
  hint: ({ kind }) => fieldHints[kind],
  submit: (screen, field) => void submitLogField(screen, field),
  typed: applyTypedText,
  recall(screen, field, step) {
    const recalled = recallFieldText(getLogView(screen).history, field, step);
    if (recalled) applyTypedText(screen, recalled);
  },
  cancelled: (screen, { before }) => updateLogView(screen, { ...before, seeking: null }),
};
