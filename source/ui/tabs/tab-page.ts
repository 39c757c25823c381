import { formatClockTime } from '../../domain/base/clock-time.ts';
import { formatNameList } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { Failure } from '../../domain/base/failure.ts';
import { getLastValue, loadingState } from '../../domain/base/loaded.ts';
import { quoteForShell } from '../../domain/base/shell-quote.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { StoredReading } from '../../state/tabs/tab-store.ts';
import { displayWidth, joinToFit } from '../../text/width.ts';
import { getFailureAdvice } from '../../views/format.ts';
import type { DetailLine, Sheet, SheetRow, SheetSection, TabName } from '../../views/sheet.ts';
import { readingCommandText } from '../../views/tabs/reading-requests.ts';
import { tabNames, tabsByName } from '../../views/tabs/tabs.ts';
import { type TabPage, toTabPageName } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { combineFieldsByKind, defineFilterField, getPageViewState } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { blankLine, type Line, labelledListLines, span, statusGlyphs, toLine, wrapHanging } from '../text/lines.ts';
import { hideTabSecrets } from './commands.ts';
import { snapshotPathField } from './etcd-snapshot.ts';
import { goToPathField } from './files-bindings.ts';
import { listHiddenCells, withoutShownDetails, withoutShownTitle } from './row-details.ts';
import { allDetailLines, cursorIndentSpan, getSectionLines, getTableWidth, sheetDetailLines } from './sheet-lines.ts';
import { tabBarLine } from './tab-bar.ts';
import { describeStreamStatus, getOpenNode, getTabSheet, headingKeyPrefix, listTabCommands } from './tab-state.ts';

type ReadingsByKey = Readonly<Record<string, StoredReading<unknown>>>;

/** There is nothing to count while the section is still being read or if reading failed. */
function canShowRowCount(section: SheetSection, readings: ReadingsByKey, isFiltered: boolean): boolean {
  const { from = [], rows } = section;
  if (rows.length > 0) return true;
  return (
    findSectionFailure(section, readings, isFiltered) === null &&
    from.every((key) => (readings[key]?.loaded.status ?? 'loading') !== 'loading')
  );
}

const notRespondingText = 'the node is not responding';

/** This line replaces the missing rows and explains why there are none. */
function emptySectionLine(
  section: SheetSection,
  readings: ReadingsByKey,
  isFiltered: boolean,
  isUnreachable: boolean,
): Line {
  const { from = [], none = '' } = section;
  const error = findSectionFailure(section, readings, isFiltered);
  if (error !== null) {
    const { kind, message } = error;
    if (kind === 'permission') return toLine(`${statusGlyphs.skipped} not allowed: ${message}`, 'skipped');
    if (kind === 'unimplemented') return toLine(`${statusGlyphs.skipped} ${message}`, 'skipped');
    if (isUnreachable) return toLine(`${statusGlyphs.skipped} ${notRespondingText}`, 'dim');
    return toLine(`${statusGlyphs.blocked} could not be read: ${message}`, 'blocked');
  }
  if (from.some((key) => (readings[key]?.loaded.status ?? 'loading') === 'loading')) {
    return toLine(`${statusGlyphs.reading} loading`, 'reading');
  }
  return toLine(isFiltered ? 'no rows match the filter' : none, 'dim');
}

/** Returns the error of the section's first failed reading. The first reading gives the rows; the others add to them. */
function findSectionFailure({ from = [] }: SheetSection, readings: ReadingsByKey, isFiltered: boolean): Failure | null {
  const [main = ''] = from;
  if (isFiltered && getLastValue(readings[main]?.loaded ?? loadingState) !== null) return null;
  for (const key of from) {
    const loaded = readings[key]?.loaded;
    if (loaded?.status === 'failed') return loaded.error;
  }
  return null;
}

/** Gives the full reason why rows are missing, and the remedy. The one-line notice in place of the rows may be cut off. */
function failureDetails(
  section: SheetSection,
  readings: ReadingsByKey,
  isFiltered: boolean,
  node: NodeRecord,
): readonly DetailLine[] {
  const error = findSectionFailure(section, readings, isFiltered);
  if (error === null) return [];
  const next = getFailureAdvice(error, node);
  return [{ label: 'why', text: error.message }, ...(next === null ? [] : [{ label: 'what to do', text: next }])];
}

/** Says since when data has been outdated, and why it cannot be read now. */
function staleWarningLines(
  sections: readonly SheetSection[],
  readings: ReadingsByKey,
  columns: number,
): readonly Line[] {
  const keys = [...new Set(sections.flatMap(({ from = [] }) => from))];
  const stale = keys.flatMap((key) => {
    const { loaded, at } = readings[key] ?? {};
    if (loaded?.status !== 'stale' || getLastValue(loaded) === null) return [];
    return [{ name: readingCommandText(key), at: at ?? null, message: loaded.error.message }];
  });
  return [...Map.groupBy(stale, ({ message }) => message)].flatMap(([message, same]) => {
    const readTimes = same.flatMap(({ at }) => (at === null ? [] : [at]));
    const since = readTimes.length === 0 ? '' : `, as of ${formatClockTime(Math.min(...readTimes))}`;
    const text = `stale${since}: ${formatNameList(same.map(({ name }) => name))}: ${message}`;
    return wrapHanging(` ${statusGlyphs.warning} `, text, columns, 'warning');
  });
}

/** A page with at least this many lines has a blank line between its sections. */
const minRowsForGaps = 30;

interface TabPageRow {
  readonly key: string;
  readonly line: Line;
  /** Null for headings and for the text of an empty section. */
  readonly row: SheetRow | null;
  readonly section: SheetSection;
}

const toHeadingKey = ({ key }: SheetSection, role: string): string => `${headingKeyPrefix}${role}:${key}`;

function buildTabRows(screen: Screen, tab: TabName, { sections }: Sheet, columns: number): readonly TabPageRow[] {
  const { readings } = screen.sources.tabs.getState();
  const isFiltered = getPageViewState(screen, toTabPageName(tab)).filter !== '';
  const isUnreachable = getOpenNode(screen)?.contact.state === 'failing';
  const [first] = sections;
  const isUnread = (section: SheetSection) =>
    section.rows.length === 0 && findSectionFailure(section, readings, isFiltered) !== null;
  // One line is enough, because every section would give the same reason.
  if (isUnreachable && first && sections.every(isUnread)) {
    const line = toLine(`${statusGlyphs.blocked} ${notRespondingText}`, 'blocked');
    return [{ key: toHeadingKey(first, 'none'), line, row: null, section: first }];
  }
  const isOne = sections.length === 1;
  const hasGaps = screen.layout().page >= minRowsForGaps;
  // An empty section with no readings of its own is hidden, because it could only repeat the summary.
  const shown = sections.filter(({ rows, from }) => isOne || rows.length > 0 || from?.length !== 0);
  return shown.flatMap((section, index): readonly TabPageRow[] => {
    const { titles, rows } = getSectionLines(section, getTableWidth(columns), sections);
    const items = section.rows.filter(({ depth = 0 }) => depth === 0 || section.countsNested);
    const hasTitles = section.columns.some(({ title }) => title !== '');
    const count = hasTitles && canShowRowCount(section, readings, isFiltered) ? ` · ${items.length}` : '';
    const heading = section.title ? `${section.title}${count}` : '';
    const textRow = (role: string, line: Line): TabPageRow => ({
      key: toHeadingKey(section, role),
      line,
      row: null,
      section,
    });
    return [
      ...(index > 0 && hasGaps ? [textRow('gap', blankLine)] : []),
      ...(isOne ? [] : [textRow('title', toLine(heading, 'bold'))]),
      ...(isOne || !hasTitles || rows.length === 0 ? [] : [textRow('columns', titles)]),
      ...section.rows.map((row, at): TabPageRow => ({ key: row.key, line: rows[at] ?? [], row, section })),
      ...(rows.length === 0 ? [textRow('none', emptySectionLine(section, readings, isFiltered, isUnreachable))] : []),
    ];
  });
}

const describeRefreshInterval = (everyMs: number | null): string =>
  everyMs === null ? 'r refreshes' : `every ${Math.round(everyMs / 1000)} s`;

/** Returns the refresh interval, and the command that prints the same data, unless it takes many or does not fit. */
function describeTabSource(screen: Screen, tab: TabName, columns: number): string {
  const [first, ...others] = listTabCommands(screen, tab);
  if (first === undefined) return joinToFit(['', 'from the live view'], columns);
  const intervalText = describeStreamStatus(screen, tab) ?? describeRefreshInterval(tabsByName[tab].everyMs);
  const whole = ` · talosctl ${quoteForShell(first)} · ${intervalText}`;
  return others.length <= 1 && displayWidth(whole) <= columns ? whole : joinToFit(['', intervalText], columns);
}

function headerLines(screen: Screen, tab: TabName, sheet: Sheet, columns: number): readonly Line[] {
  const { filter } = getPageViewState(screen, toTabPageName(tab));
  const { readings } = screen.sources.tabs.getState();
  const [section] = sheet.sections;
  const isOne = sheet.sections.length === 1 && section !== undefined && section.rows.length > 0;
  const filterText = filter === '' ? '' : ` · / ${filter}`;
  const left = columns - 1 - displayWidth(` ${sheet.summary}${filterText}`);
  return [
    [span(` ${sheet.summary}`), span(filterText, 'bold'), span(describeTabSource(screen, tab, left), 'dim')],
    ...sheet.notes.flatMap((note) => sheetDetailLines(note, columns)),
    ...staleWarningLines(sheet.sections, readings, columns),
    ...(isOne && section.columns.some(({ title }) => title !== '')
      ? [[cursorIndentSpan, ...getSectionLines(section, getTableWidth(columns), sheet.sections).titles]]
      : []),
  ];
}

/** Explains why a section is empty and what to do. */
function emptyReasonLines(screen: Screen, tab: TabName, at: TabPageRow | undefined, columns: number): readonly Line[] {
  const node = getOpenNode(screen);
  if (at === undefined || node === null || at.section.rows.length > 0) return [];
  const { readings } = screen.sources.tabs.getState();
  const isFiltered = getPageViewState(screen, toTabPageName(tab)).filter !== '';
  return failureDetails(at.section, readings, isFiltered, node).flatMap((detail) => sheetDetailLines(detail, columns));
}

/** A heading, or the text of an empty section, has the tab's commands as its details. */
function commandDetailLines(screen: Screen, tab: TabName, columns: number): readonly Line[] {
  const commands = listTabCommands(screen, tab).map((command) => `talosctl ${quoteForShell(command)}`);
  return labelledListLines('read from', commands, columns);
}

/** The pane shows only what the row does not. The full details cover the row, so they show everything. */
function rowPaneLines(
  screen: Screen,
  tab: TabName,
  sheet: Sheet,
  at: TabPageRow | undefined,
  columns: number,
): readonly Line[] {
  if (!at?.row) return [...emptyReasonLines(screen, tab, at, columns), ...commandDetailLines(screen, tab, columns)];
  const { row, section } = at;
  const all = row.details?.() ?? [];
  if (getPageViewState(screen, toTabPageName(tab)).isWhole)
    return allDetailLines([...listHiddenCells(all, row, section, []), ...all], columns);
  const { placed } = getSectionLines(section, getTableWidth(columns), sheet.sections);
  const major = withoutShownDetails(all, row, section, placed).filter(({ isMinor }) => !isMinor);
  const lines = allDetailLines([...major, ...listHiddenCells(all, row, section, placed)], columns);
  // The empty line keeps the rule that counts the rows.
  return lines.length > 0 ? lines : [blankLine];
}

function getPaneTitle(sheet: Sheet, at: TabPageRow | undefined, columns: number): string {
  if (at?.row?.title === undefined) return '';
  const { placed } = getSectionLines(at.section, getTableWidth(columns), sheet.sections);
  return withoutShownTitle(at.row.title, at.row, placed);
}

function buildTabContent(screen: Screen, tab: TabName, columns: number): PageContent {
  const node = getOpenNode(screen);
  const sheet = getTabSheet(screen, tab);
  const name = screen.nodeName(node?.address ?? '–');
  const bar = tabBarLine(name, tab, columns);
  if (sheet === null) {
    const gone = toLine(` this node no longer exists; press ${keyLabel('back', 'q')} to go back`);
    return { head: [bar, gone], rows: [], keys: [], title: '', details: [] };
  }
  const rows = buildTabRows(screen, tab, sheet, columns);
  const { cursor, isWhole } = getPageViewState(screen, toTabPageName(tab));
  const initial = rows.find(({ row }) => row !== null) ?? rows[0];
  const at = rows.find(({ key }) => key === cursor) ?? initial;
  const list = {
    head: [bar, ...headerLines(screen, tab, sheet, columns)],
    rows: rows.map(({ line }) => line),
    keys: rows.map(({ key }) => key),
    ...(initial ? { initial: initial.key } : {}),
  };
  // Full-page details hide the tab bar, so the title must name the node.
  const title = isWhole ? [name, at?.row?.title].filter(Boolean).join(' · ') : getPaneTitle(sheet, at, columns);
  return { ...list, title, details: rowPaneLines(screen, tab, sheet, at, columns) };
}

function createTabPage(tab: TabName): PageDefinition {
  return {
    source: ({ sources }) => ({ store: sources.tabs }),
    content: (screen, columns) => buildTabContent(screen, tab, columns),
    field: combineFieldsByKind(
      { snapshot: snapshotPathField, path: goToPathField },
      defineFilterField(toTabPageName(tab)),
    ),
    onClose: hideTabSecrets,
  };
}

export const tabPageDefinitions = Object.fromEntries(
  tabNames.map((tab) => [`node-${tab}`, createTabPage(tab)]),
) as Record<TabPage, PageDefinition>;
