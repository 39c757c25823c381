import type { Failure } from '../../domain/failure.ts';
import { getLastValue, loadingState } from '../../domain/loaded.ts';
import type { NodeRecord } from '../../domain/node.ts';
import { actionKeyLabel } from '../../domain/own-keys.ts';
import { quoteForShell } from '../../domain/shell-quote.ts';
import { andMore, formatNameList } from '../../domain/words.ts';
import type { PartReading } from '../../state/tabs/tab-store.ts';
import { displayWidth, joinToFit } from '../../text/width.ts';
import type { Detail, Section, Sheet, SheetRow, TabName } from '../../views/sheet.ts';
import { tabNames, tabs } from '../../views/tabs/tabs.ts';
import { partCommandText } from '../../views/tabs/wanted.ts';
import { clockTime, failureAdvice } from '../../views/words.ts';
import { pageOfTab, type TabPage } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { fieldByKind, filterField, pageView } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { blank, hanging, type Line, labelled, span, statusGlyphs, toLine } from '../text/lines.ts';
import { hideSecretsAgain } from './commands.ts';
import { snapshotField } from './etcd-snapshot.ts';
import { pathField } from './files-bindings.ts';
import { withoutTitle } from './row-details.ts';
import { allDetailLines, detailLines, rowIndent, sectionLines, tableWidth } from './sheet-lines.ts';
import { tabBar } from './tab-bar.ts';
import { followedText, getTabSheet, headingMark, shownNode, tabCommands } from './tab-state.ts';

type Readings = Readonly<Record<string, PartReading<unknown>>>;

/** There is nothing to count while the section is still being read or if reading failed. */
function isCounted(section: Section, readings: Readings, isFiltered: boolean): boolean {
  const { from = [], rows } = section;
  if (rows.length > 0) return true;
  return (
    findSectionFailure(section, readings, isFiltered) === null &&
    from.every((key) => (readings[key]?.loaded.status ?? 'loading') !== 'loading')
  );
}

const awayText = 'the node is not responding';

/** This line replaces the missing rows and explains why there are none. */
function emptyLine(section: Section, readings: Readings, isFiltered: boolean, isAway: boolean): Line {
  const { from = [], none = '' } = section;
  const error = findSectionFailure(section, readings, isFiltered);
  if (error !== null) {
    const { kind, message } = error;
    if (kind === 'permission') return toLine(`${statusGlyphs.skipped} not allowed: ${message}`, 'skipped');
    if (kind === 'unimplemented') return toLine(`${statusGlyphs.skipped} ${message}`, 'skipped');
    if (isAway) return toLine(`${statusGlyphs.skipped} ${awayText}`, 'dim');
    return toLine(`${statusGlyphs.blocked} could not be read: ${message}`, 'blocked');
  }
  if (from.some((key) => (readings[key]?.loaded.status ?? 'loading') === 'loading')) {
    return toLine(`${statusGlyphs.reading} loading`, 'reading');
  }
  return toLine(isFiltered ? 'no rows match the filter' : none, 'dim');
}

/** Returns the error of the first part that failed. The rows come from the first part, and the others only add to them. */
function findSectionFailure({ from = [] }: Section, readings: Readings, isFiltered: boolean): Failure | null {
  const [main = ''] = from;
  if (isFiltered && getLastValue(readings[main]?.loaded ?? loadingState) !== null) return null;
  for (const key of from) {
    const loaded = readings[key]?.loaded;
    if (loaded?.status === 'failed') return loaded.error;
  }
  return null;
}

/** Gives the full reason for missing rows and the remedy, because the line that replaces them may be cut off. */
function failureDetails(
  section: Section,
  readings: Readings,
  isFiltered: boolean,
  node: NodeRecord,
): readonly Detail[] {
  const error = findSectionFailure(section, readings, isFiltered);
  if (error === null) return [];
  const next = failureAdvice(error, node);
  return [{ label: 'why', text: error.message }, ...(next === null ? [] : [{ label: 'what to do', text: next }])];
}

/** Says since when data has been outdated, and why it cannot be read now. */
function staleLines(sections: readonly Section[], readings: Readings, columns: number): readonly Line[] {
  const keys = [...new Set(sections.flatMap(({ from = [] }) => from))];
  const stale = keys.flatMap((key) => {
    const { loaded, at } = readings[key] ?? {};
    if (loaded?.status !== 'stale' || getLastValue(loaded) === null) return [];
    return [{ name: partCommandText(key), at: at ?? null, message: loaded.error.message }];
  });
  return [...Map.groupBy(stale, ({ message }) => message)].flatMap(([message, same]) => {
    const moments = same.flatMap(({ at }) => (at === null ? [] : [at]));
    const since = moments.length === 0 ? '' : `, as of ${clockTime(Math.min(...moments))}`;
    const text = `stale${since}: ${formatNameList(same.map(({ name }) => name))}: ${message}`;
    return hanging(` ${statusGlyphs.warning} `, text, columns, 'warning');
  });
}

/** A page with at least this many lines has a blank line between its sections. */
const roomy = 30;

interface Row {
  readonly key: string;
  readonly line: Line;
  /** This is null for headings and for the text of an empty section. */
  readonly row: SheetRow | null;
  readonly section: Section;
}

const headingKey = ({ key }: Section, what: string): string => `${headingMark}${what}:${key}`;

function buildTabRows(screen: Screen, tab: TabName, { sections }: Sheet, columns: number): readonly Row[] {
  const { readings } = screen.sources.tabs.getState();
  const isFiltered = pageView(screen, pageOfTab(tab)).filter !== '';
  const isAway = shownNode(screen)?.contact.state === 'failing';
  const [first] = sections;
  const isUnread = (one: Section) => one.rows.length === 0 && findSectionFailure(one, readings, isFiltered) !== null;
  // One line is enough, because every section would give the same reason.
  if (isAway && first && sections.every(isUnread)) {
    const line = toLine(`${statusGlyphs.blocked} ${awayText}`, 'blocked');
    return [{ key: headingKey(first, 'none'), line, row: null, section: first }];
  }
  const isOne = sections.length === 1;
  const isRoomy = screen.layout().page >= roomy;
  // An empty section that reads nothing itself could only repeat the summary.
  const shown = sections.filter(({ rows, from }) => isOne || rows.length > 0 || from?.length !== 0);
  return shown.flatMap((section, index): readonly Row[] => {
    const { titles, rows } = sectionLines(section, tableWidth(columns), sections);
    const items = section.rows.filter(({ depth = 0 }) => depth === 0 || section.countsNested);
    const hasTitles = section.columns.some(({ title }) => title !== '');
    const count = hasTitles && isCounted(section, readings, isFiltered) ? ` · ${items.length}` : '';
    const heading = section.title ? `${section.title}${count}` : '';
    const textRow = (what: string, line: Line): Row => ({
      key: headingKey(section, what),
      line,
      row: null,
      section,
    });
    return [
      ...(index > 0 && isRoomy ? [textRow('gap', blank)] : []),
      ...(isOne ? [] : [textRow('title', toLine(heading, 'bold'))]),
      ...(isOne || !hasTitles || rows.length === 0 ? [] : [textRow('columns', titles)]),
      ...section.rows.map((row, at): Row => ({ key: row.key, line: rows[at] ?? [], row, section })),
      ...(rows.length === 0 ? [textRow('none', emptyLine(section, readings, isFiltered, isAway))] : []),
    ];
  });
}

const paceText = (everyMs: number | null): string =>
  everyMs === null ? 'r refreshes' : `every ${Math.round(everyMs / 1000)} s`;

/** Returns the command that prints the same data and the refresh interval, as far as they fit. */
function commandText(screen: Screen, tab: TabName, columns: number): string {
  const [first, ...others] = tabCommands(screen, tab);
  if (first === undefined) return joinToFit(['', 'from the live view'], columns);
  const more = andMore(others.length);
  const pace = followedText(screen, tab) ?? paceText(tabs[tab].everyMs);
  const whole = ` · talosctl ${quoteForShell(first)}${more} · ${pace}`;
  return displayWidth(whole) <= columns ? whole : joinToFit(['', pace], columns);
}

function headerLines(screen: Screen, tab: TabName, sheet: Sheet, columns: number): readonly Line[] {
  const { filter } = pageView(screen, pageOfTab(tab));
  const { readings } = screen.sources.tabs.getState();
  const [section] = sheet.sections;
  const isOne = sheet.sections.length === 1 && section !== undefined && section.rows.length > 0;
  const filterText = filter === '' ? '' : ` · / ${filter}`;
  const left = columns - 1 - displayWidth(` ${sheet.summary}${filterText}`);
  return [
    [span(` ${sheet.summary}`), span(filterText, 'bold'), span(commandText(screen, tab, left), 'dim')],
    ...sheet.notes.flatMap((note) => detailLines(note, columns)),
    ...staleLines(sheet.sections, readings, columns),
    ...(isOne && section.columns.some(({ title }) => title !== '')
      ? [[rowIndent, ...sectionLines(section, tableWidth(columns), sheet.sections).titles]]
      : []),
  ];
}

/** Explains why a section is empty and what to do. */
function emptyReasonLines(screen: Screen, tab: TabName, at: Row | undefined, columns: number): readonly Line[] {
  const node = shownNode(screen);
  if (at === undefined || node === null || at.section.rows.length > 0) return [];
  const { readings } = screen.sources.tabs.getState();
  const isFiltered = pageView(screen, pageOfTab(tab)).filter !== '';
  return failureDetails(at.section, readings, isFiltered, node).flatMap((detail) => detailLines(detail, columns));
}

/** A row without details shows the tab's commands instead. */
function commandDetails(screen: Screen, tab: TabName, columns: number): readonly Line[] {
  return tabCommands(screen, tab).flatMap((command, at) =>
    labelled(at === 0 ? 'read from' : '', `talosctl ${quoteForShell(command)}`, columns),
  );
}

/** Returns the name of the row without its tree branch characters. */
export const rowTitle = (row: SheetRow | null): string =>
  row?.cells.map((cell) => cell.replace(/^[\s├└─]+/, '').trim()).find((cell) => cell !== '') ?? '';

function buildTabContent(screen: Screen, tab: TabName, columns: number): PageContent {
  const node = shownNode(screen);
  const sheet = getTabSheet(screen, tab);
  const name = screen.nodeName(node?.address ?? '–');
  const bar = tabBar(name, tab, columns);
  if (sheet === null) {
    const gone = toLine(` this node no longer exists; press ${actionKeyLabel('back', 'q')} to go back`);
    return { head: [bar, gone], rows: [], keys: [], title: '', details: [] };
  }
  const rows = buildTabRows(screen, tab, sheet, columns);
  const { cursor, isWhole } = pageView(screen, pageOfTab(tab));
  const initial = rows.find(({ row }) => row !== null) ?? rows[0];
  const at = rows.find(({ key }) => key === cursor) ?? initial;
  const title = at?.row?.title ?? rowTitle(at?.row ?? null);
  const rowDetails = withoutTitle(at?.row?.details?.() ?? [], title, columns);
  return {
    head: [bar, ...headerLines(screen, tab, sheet, columns)],
    rows: rows.map(({ line }) => line),
    keys: rows.map(({ key }) => key),
    ...(initial ? { initial: initial.key } : {}),
    // Full-page details hide the tab bar, so the title must name the node.
    title: isWhole ? [name, title].filter(Boolean).join(' · ') : title,
    details:
      rowDetails.length === 0
        ? [...emptyReasonLines(screen, tab, at, columns), ...commandDetails(screen, tab, columns)]
        : allDetailLines(rowDetails, columns),
  };
}

function tabPage(tab: TabName): PageDefinition {
  return {
    content: (screen, columns) => buildTabContent(screen, tab, columns),
    field: fieldByKind({ snapshot: snapshotField, path: pathField }, filterField(pageOfTab(tab))),
    onClose: hideSecretsAgain,
  };
}

export const tabPageDefinitions = Object.fromEntries(tabNames.map((tab) => [`node-${tab}`, tabPage(tab)])) as Record<
  TabPage,
  PageDefinition
>;
