import type { LogLevel } from '../../domain/logs/level.ts';
import type { LogLinePosition } from '../../domain/logs/order.ts';
import { getLogSourceKey } from '../../domain/logs/source.ts';
import { actionKeyLabel } from '../../domain/own-keys.ts';
import { sliceColumns } from '../../text/width.ts';
import { initialLogView, type LogView, samePlace } from '../core/log-view.ts';
import type { Screen } from '../core/screen.ts';
import { logLineAt, markText } from './format.ts';
import { buildLineBody } from './line-rows.ts';
import { keptMarks, linePlacesIn, nextMark, takenPlaces, toggled } from './range.ts';
import { describeLevelFilter } from './title.ts';

export function changeLog(screen: Screen, change: Partial<LogView>): void {
  screen.view.setState((view) => ({ log: { ...view.log, ...change } }));
}

const getLogView = (screen: Screen): LogView => screen.view.getState().log;

/** Pauses the log with the cursor on this line. */
export function goTo(screen: Screen, place: LogLinePosition): void {
  const log = getLogView(screen);
  changeLog(screen, { pause: screen.reader.pausedAt(log, screen.logSize(), place) });
}

/** While the log is following, keys for a line act on the newest one, so the log is paused there first. */
export function pauseAtNewest(screen: Screen): void {
  const log = getLogView(screen);
  if (!log.pause) changeLog(screen, { pause: screen.reader.atEnd(log, screen.logSize()) });
}

export function findLineActionBlocker(screen: Screen): string | null {
  return screen.reader.lines(getLogView(screen)).before(null, 1).length > 0 ? null : 'no lines here yet';
}

/** Jumps to the next match below or above. Lines that have not been scanned yet may contain more. */
export function goToHit(screen: Screen, direction: 1 | -1): void {
  const log = getLogView(screen);
  // While following, the search goes up, because there is nothing below the newest line.
  const searchDirection = log.pause ? direction : -1;
  const hit = screen.reader.nextHit(log, screen.reader.cursor(log), searchDirection);
  if (hit) {
    goTo(screen, hit);
    return;
  }
  screen.showNote(explainNoMatch(screen, searchDirection));
}

export function explainNoMatch(screen: Screen, searchDirection: 1 | -1): string {
  const log = getLogView(screen);
  const { count, progress } = screen.reader.hits(log) ?? { count: 0, progress: 1 };
  if (progress < 1) return 'still searching; press the key again';
  if (count > 0)
    return `no more matches ${searchDirection === 1 ? `below; ${actionKeyLabel('previous-match', 'N')} searches up` : `above; ${actionKeyLabel('next-match', 'n')} searches down`}`;
  const where = screen.reader.passed(log) ? 'no filtered line' : 'no line';
  return `${where} matches ${log.search}`;
}

/** After the highest minimum level, the cycle returns to showing all lines. */
const nextLevels: Readonly<Record<LogLevel, LogLevel>> = { 0: 2, 1: 2, 2: 3, 3: 4, 4: 0, 5: 0 };

export function cycleLevel(screen: Screen): void {
  const level = nextLevels[getLogView(screen).level];
  changeLog(screen, { level });
  screen.showNote(
    level === 0 ? 'lines of every level' : `${describeLevelFilter(level)} only, including their continuation lines`,
  );
}

const nextTimes = { local: 'utc', utc: 'relative', relative: 'local' } as const;
const timeModeLabels = { local: 'local times', utc: 'times in UTC', relative: 'times as age' } as const;

export function cycleTimes(screen: Screen): void {
  const times = nextTimes[getLogView(screen).times];
  changeLog(screen, { times });
  screen.showNote(timeModeLabels[times]);
}

export function toggleWrap(screen: Screen): void {
  const { wrap } = getLogView(screen);
  changeLog(screen, { wrap: !wrap, shift: 0 });
}

const shiftStep = 20;

export function findScrollRightBlocker(screen: Screen): string | null {
  const log = getLogView(screen);
  const { places } = screen.reader.page(log, screen.logSize());
  const start = log.shift + shiftStep;
  const goesOn = places.some((place) => {
    const line = logLineAt(place);
    const { text } = buildLineBody(line.text, line, log.raw);
    return sliceColumns(text, start, 1).from < text.length;
  });
  return goesOn ? null : 'already at the end of the lines';
}

export function shiftLines(screen: Screen, direction: 1 | -1): void {
  const { shift } = getLogView(screen);
  changeLog(screen, { shift: Math.max(0, shift + direction * shiftStep) });
}

export function followAgain(screen: Screen): void {
  changeLog(screen, { pause: null, selectionStart: null });
}

/** The cursor is pinned, so that the details page keeps showing the same line. */
export function openLine(screen: Screen): void {
  const log = getLogView(screen);
  const cursor = screen.reader.cursor(log);
  if (!log.pause || !cursor) return;
  changeLog(screen, { pause: { ...log.pause, cursor } });
  screen.view.setState({ dialog: 'line', dialogTop: 0 });
}

export function toggleMark(screen: Screen): void {
  const log = getLogView(screen);
  const cursor = screen.reader.cursor(log);
  if (cursor) changeLog(screen, { marks: toggled(keptMarks(screen.reader.archive, log), cursor) });
}

export function findNoMarksBlocker(screen: Screen): string | null {
  return keptMarks(screen.reader.archive, getLogView(screen)).length > 0
    ? null
    : `no marked lines; press ${actionKeyLabel('mark-line', 'm')} to mark one`;
}

export function goToMark(screen: Screen): void {
  const mark = nextMark(screen.reader, getLogView(screen));
  if (mark) goTo(screen, mark);
}

export function toggleRange(screen: Screen): void {
  const log = getLogView(screen);
  changeLog(screen, { selectionStart: log.selectionStart ? null : screen.reader.cursor(log) });
}

/** Clears the first of selection, search, filter and marks that is set. Returns false if none is set. */
export function stepBack(screen: Screen): boolean {
  const { selectionStart: rangeFrom, search, filter, level } = getLogView(screen);
  if (rangeFrom) changeLog(screen, { selectionStart: null });
  else if (search !== '') changeLog(screen, { search: '' });
  else if (filter !== '' || level > 0) changeLog(screen, { filter: '', level: initialLogView.level });
  else if (findNoMarksBlocker(screen) === null) changeLog(screen, { marks: [] });
  else return false;
  return true;
}

/** The exporter returns a line's original text, prefixed with the log's name if several logs are shown. */
function createTaker(screen: Screen): (place: LogLinePosition) => string {
  const { sources } = screen.log();
  const prefixes = new Map(
    sources.map(({ source }) => [
      getLogSourceKey(source),
      sources.length === 1 ? '' : `${screen.nodeName(source.address)} ${source.name}: `,
    ]),
  );
  return ({ ring, line }) => {
    const mark = ring.mark(line);
    const text = mark ? `── ${markText(mark, screen.nodeName(ring.source.address))} ──` : ring.text(line);
    return (prefixes.get(getLogSourceKey(ring.source)) ?? '') + text;
  };
}

function* exportLineTexts(screen: Screen, places: Iterable<LogLinePosition>): Generator<string> {
  const take = createTaker(screen);
  for (const place of places) yield take(place);
}

/** If this is true, only the selected or marked lines are copied or saved. */
export function hasChosen(screen: Screen): boolean {
  return getLogView(screen).selectionStart !== null || findNoMarksBlocker(screen) === null;
}

/**
 * Yields all retained lines if `shouldSaveAll` is set. Otherwise it yields the selected lines, or else the marked ones,
 * or else all that pass the filter.
 */
export async function* linesToTake(screen: Screen, everything: boolean): AsyncGenerator<string> {
  const { reader } = screen;
  const log = getLogView(screen);
  if (everything) yield* exportLineTexts(screen, linePlacesIn(reader.everything));
  else if (hasChosen(screen)) yield* exportLineTexts(screen, takenPlaces(reader, log));
  else yield* exportLineTexts(screen, linePlacesIn(await reader.allLines(log)));
}

export function findCopyLinesBlocker(screen: Screen): string | null {
  return findNoMarksBlocker(screen) === null ? null : findLineActionBlocker(screen);
}

/** Copying holds all lines in memory at once, and clipboards have a size limit. */
const maxCopiedLines = 100_000;

export async function copyLines(screen: Screen): Promise<void> {
  if (!hasChosen(screen)) pauseAtNewest(screen);
  const log = getLogView(screen);
  const texts: string[] = [];
  for (const text of exportLineTexts(screen, takenPlaces(screen.reader, log))) {
    if (texts.push(text) <= maxCopiedLines) continue;
    screen.showNote(
      `more than ${maxCopiedLines.toLocaleString('en-US')} lines; select fewer, or press ${actionKeyLabel('save', 's')} to save them`,
    );
    return;
  }
  changeLog(screen, { selectionStart: null });
  screen.showNote(await screen.exporter.copy(texts.map((text) => `${text}\n`).join('')));
}

export async function copyCursorLine(screen: Screen): Promise<void> {
  const cursor = screen.reader.cursor(getLogView(screen));
  if (cursor) screen.showNote(await screen.exporter.copy(`${createTaker(screen)(cursor)}\n`));
}

/** Shows the next or previous line on the line details page. */
export function stepLine(screen: Screen, direction: 1 | -1): void {
  const log = getLogView(screen);
  const cursor = screen.reader.cursor(log);
  if (!cursor) return;
  const order = screen.reader.lines(log);
  const [next] = direction === 1 ? order.after(cursor, 1) : order.before(cursor, 1);
  if (!next) {
    screen.showNote(direction === 1 ? 'this is the newest line' : 'this is the oldest line');
    return;
  }
  goTo(screen, next);
  screen.view.setState({ dialogTop: 0 });
}

/** Returns a title for file names, such as "ryzen kubelet" or "3 logs". */
export function takenTitle(screen: Screen): string {
  const sources = screen.log().sources.map(({ source }) => source);
  const [first] = sources;
  if (first && sources.length === 1) return `${screen.nodeName(first.address)} ${first.name}`;
  return `${sources.length} logs`;
}

/** Opens the filtered lines in a pager or editor, at the selected line or, while following, at the last one. */
export async function openLines(screen: Screen, program: 'pager' | 'editor'): Promise<void> {
  const { reader } = screen;
  const log = getLogView(screen);
  const cursor = reader.cursor(log);
  const take = createTaker(screen);
  let at = 0;
  async function* lines(): AsyncGenerator<string> {
    let number = 0;
    let isBehind = false;
    for (const place of linePlacesIn(await reader.allLines(log))) {
      number++;
      if (!isBehind) at = number;
      isBehind ||= samePlace(place, cursor);
      yield take(place);
    }
  }
  const problem = await screen.exporter.open(program, lines(), takenTitle(screen), () => at);
  if (problem !== null) screen.showNote(problem);
}
