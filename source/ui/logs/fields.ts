import { parseLogFilter, parseSearch } from '../../domain/logs/filter.ts';
import { formatLogDateTime, parseTimeInput } from '../../domain/logs/times.ts';
import { limitRegexBacktracking } from '../../text/linear-regex.ts';
import type { LogField, LogFieldKind } from '../core/log-view.ts';
import type { Screen } from '../core/screen.ts';
import { fileName } from '../format/file-name.ts';
import { textField } from '../input/text-field.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { changeLog, explainNoMatch, goTo, linesToTake, takenTitle } from './commands.ts';

function firstText(screen: Screen, kind: LogFieldKind): string {
  const { filter } = screen.view.getState().log;
  if (kind === 'filter') return filter;
  return kind === 'search' || kind === 'time' ? '' : fileName(takenTitle(screen), 'log', new Date());
}

export function openField(screen: Screen, kind: LogFieldKind): void {
  // Every search and filter pattern is typed into this field, so this runs before any is compiled.
  limitRegexBacktracking();
  const { search, filter, pause } = screen.view.getState().log;
  const state = textField(firstText(screen, kind));
  changeLog(screen, { field: { kind, state, before: { search, filter, pause }, problem: null } });
}

function findInputError(kind: LogFieldKind, text: string): string | null {
  const read = kind === 'search' ? parseSearch(text) : kind === 'filter' ? parseLogFilter(text) : null;
  return read !== null && 'problem' in read ? read.problem : null;
}

/** A search or filter applies while the user types. Invalid text changes nothing. */
function applyText(screen: Screen, field: LogField): void {
  const { state } = field;
  const problem = findInputError(field.kind, state.text);
  changeLog(screen, { field: { ...field, problem } });
  if (problem !== null) return;
  if (field.kind === 'filter') changeLog(screen, { filter: state.text });
  if (field.kind !== 'search') return;
  const { pause } = field.before;
  changeLog(screen, { search: state.text, pause, seeking: state.text === '' ? null : { pause } });
  seekTyped(screen);
}

/**
 * Jumps to the nearest match above the starting point, or to the newest one if the log was following. In a long log,
 * the match may only be found after the user has pressed Enter.
 */
export function seekTyped(screen: Screen): void {
  const { log } = screen.view.getState();
  const { seeking, field, pause } = log;
  if (!seeking || pause !== seeking.pause) return;
  const hit = screen.reader.nextHit(log, pause?.cursor ?? null, -1);
  if (hit) goTo(screen, hit);
  // The search stays pending while the field is open, because a new line may still match.
  else if (field === null && screen.reader.hits(log)?.progress === 1) {
    changeLog(screen, { seeking: null });
    screen.showNote(explainNoMatch(screen, -1));
  }
}

/** Returns the error message, or null on success. */
async function save(screen: Screen, path: string, everything: boolean): Promise<string | null> {
  const result = await screen.exporter.save(path, linesToTake(screen, everything));
  if ('problem' in result) return result.problem;
  screen.showNote(result.sentence);
  return null;
}

/** Returns a text such as "2026-11-23 04:20:31". */
function momentText(time: number): string {
  return formatLogDateTime(time, 'local').slice(0, 'YYYY-MM-DD HH:MM:SS'.length);
}

function goToTime(screen: Screen, text: string): string | null {
  const time = parseTimeInput(text, Date.now());
  return typeof time === 'number' ? goToMoment(screen, time) : time.problem;
}

/** Pauses at the first line at or after this time. Returns an error message, or null on success. */
export function goToMoment(screen: Screen, time: number): string | null {
  const place = screen.reader.lineAt(screen.view.getState().log, time);
  if (!place) return `no lines since ${momentText(time)}`;
  goTo(screen, place);
  const begins = place.ring.time(place.line);
  const isFirst = screen.reader.lines(screen.view.getState().log).before(place, 1).length === 0;
  screen.showNote(
    isFirst && begins > time
      ? `the first line is from ${momentText(begins)}, after ${momentText(time)}`
      : `first line at or after ${momentText(time)}`,
  );
  return null;
}

async function submit(screen: Screen, field: LogField): Promise<void> {
  const { kind, state, problem } = field;
  // The user may have left or edited the field while the file was being written.
  const isStill = () => screen.view.getState().log.field?.state === state;
  if (problem !== null && (kind === 'search' || kind === 'filter')) return;
  if (kind === 'search' || kind === 'filter') {
    changeLog(screen, { field: null });
    if (kind === 'search') seekTyped(screen);
    return;
  }
  const stands =
    kind === 'time' ? goToTime(screen, state.text) : await save(screen, state.text, kind === 'save everything');
  if (isStill()) changeLog(screen, { field: stands === null ? null : { ...field, problem: stands } });
}

const fieldLabels: Readonly<Record<LogFieldKind, string>> = {
  search: ' /',
  filter: ' &',
  time: ' to time:',
  save: ' save these lines',
  'save chosen': ' save the selected lines',
  'save everything': ' save all lines',
};

/** Only the end of a longer folder path is shown. */
const maxFolderLength = 14;

/** A save label names the folder, unless the typed path has its own or an error message needs the space. */
function label({ exporter: takeAway }: Screen, { kind, state, problem }: LogField): string {
  const text = fieldLabels[kind];
  if (!kind.startsWith('save')) return text;
  if (problem !== null || /^\s*[~/]/.test(state.text)) return `${text} as:`;
  const letters = [...takeAway.folder];
  const folder = letters.length > maxFolderLength ? `…${letters.slice(1 - maxFolderLength).join('')}` : takeAway.folder;
  return `${text} in ${folder} as:`;
}

const fieldHints: Readonly<Record<LogFieldKind, string>> = {
  search: 'text, or /regular expression/',
  filter: 'words  "two words"  /regular expression/  -without this',
  time: '04:20  2026-11-22 04:20  -10m',
  save: '',
  'save chosen': '',
  'save everything': '',
};

export const logField: FieldDefinition<LogField> = {
  label,
  hint: ({ kind }) => fieldHints[kind],
  submit: (screen, field) => void submit(screen, field),
  typed: applyText,
  cancelled: (screen, { before }) => changeLog(screen, { ...before, seeking: null }),
  confirms: () => false,
};
