import { frameColumns } from '../text/edges.ts';
import type { Line } from '../text/lines.ts';

export const panesInTabOrder = ['table', 'services', 'log'] as const;

export type Pane = (typeof panesInTabOrder)[number];

export interface ScreenLayoutInput {
  readonly columns: number;
  readonly rows: number;
  /** The number of lines that the full notice needs, or 0 if there is none. */
  readonly noticeLines: number;
  /** The number of rows that the table needs for its nodes. */
  readonly nodes: number;
  /** This limits the table to a percentage of the height that it shares with the panes. */
  readonly tableShare: number;
  readonly pane: Pane;
  /** If this is true, the log takes the whole page while it has the focus. */
  readonly isLogFull: boolean;
  /** True until the user focuses, chooses or searches a log. */
  readonly isLogInBackground: boolean;
  readonly hasFault?: boolean;
  readonly hasAnswerAbove?: boolean;
}

/** The heights of the screen's panes, including their frames. A hidden pane has 0. */
export interface ScreenLayout {
  /** The notice ends the table, or stands above the page if no table is shown. */
  readonly notice: number;
  /** The size of a page that is opened over the overview, without the sides and the bottom edge of its frame. */
  readonly page: number;
  readonly pageColumns: number;
  readonly table: number;
  /** The graphs of several nodes, side by side. */
  readonly graphs: number;
  /** The selected node, or its services while they have the focus, beside what is worth a look. */
  readonly card: number;
  /** "What happened" and "what now" take the place of the graphs, or else of the card. */
  readonly explanation: number;
  readonly log: number;
}

export interface LayoutWithInput extends ScreenLayout {
  readonly needs: ScreenLayoutInput;
}

/** With fewer rows than this, the table and the panes do not fit together legibly. */
export const minRowsForPanes = 16;
export const minWideColumns = 110;
/** A frame and two lines. */
const minPaneHeight = 4;
const minTableHeight = 5;
/** `rows` is the height between the table and the log. */
const minSizeForGraphs = { rows: 24, columns: 100 };
const graphsShare = 0.55;
const logShare = 0.16;
/** A long table leaves this share of the screen to the card. */
const minCardShare = 0.25;
/** This fits the services of a control plane. */
const servicesHeight = 16;
const minRowsForNotice = 8;
const maxNoticeLines = 3;

const minExplanationHeight = 5;
/** A long table shrinks to leave a fault this many rows. */
const usefulExplanationHeight = 11;
const minTableHeightAboveExplanation = 7;
/** With this many rows, a fault always has room, unless the user has enlarged the table. */
export const minRowsForExplanation = 2 + minTableHeightAboveExplanation + minExplanationHeight + minPaneHeight;

export const defaultTableSharePercent = 55;
const tableShareStepPercent = 10;
const tableShareLimits = { min: 10, max: 90 };

const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(max, value));

/** Counts the frame, the heading, and the rows or one line saying that there are none. */
const getFullTableHeight = (nodes: number): number => Math.max(1, nodes) + 3;

/** Unless the user has set its share, the table takes a row more if that makes all nodes fit. */
function getTableHeight(lines: number, { nodes, tableShare }: ScreenLayoutInput): number {
  const full = getFullTableHeight(nodes);
  if (tableShare !== defaultTableSharePercent)
    return Math.min(full, clamp(Math.round((lines * tableShare) / 100), minTableHeight, lines - minPaneHeight));
  const usual = lines - minPaneHeight - Math.max(minPaneHeight, Math.floor(lines * minCardShare));
  return full <= Math.min(usual + 1, lines - 2 * minPaneHeight) ? full : usual;
}

/** `room` is the height below the table. A log that the user works with gets most of it. */
function getLogHeight(room: number, { rows, pane, isLogInBackground, hasFault }: ScreenLayoutInput): number {
  if (room < 2 * minPaneHeight) return pane === 'services' ? 0 : room;
  if (pane === 'services') return clamp(room - servicesHeight, minPaneHeight, room);
  const isInUse = pane === 'log' || (!isLogInBackground && !hasFault);
  if (isInUse) return room - Math.max(minPaneHeight, Math.floor(room / 3));
  return clamp(
    room - Math.max(usefulExplanationHeight, Math.floor(rows * minCardShare)),
    minPaneHeight,
    Math.max(minPaneHeight + 1, Math.round(rows * logShare)),
  );
}

function getMaxNoticeLines(rows: number): number {
  if (rows >= minRowsForPanes) return maxNoticeLines;
  return rows >= minRowsForNotice ? 1 : 0;
}

/** `lines` is the height between the header and the footer. Only the number of nodes and the user move the log. */
function dividePanes(lines: number, notice: number, needs: ScreenLayoutInput): Partial<ScreenLayout> {
  const { columns, hasFault, pane, tableShare } = needs;
  const usualTable = getTableHeight(lines, needs);
  const log = getLogHeight(lines - usualTable, needs);
  // One line of a notice stands in the table's bottom edge.
  const noticeRows = notice > 1 ? notice : 0;
  const spareRows = Math.max(0, lines - usualTable - log - minPaneHeight);
  // A longer one leaves the card its rows, as long as the table can still show a node.
  const table = Math.max(usualTable + Math.min(noticeRows, spareRows), getFullTableHeight(1) + noticeRows);
  const middle = lines - table - log;
  const hasGraphs = middle >= minSizeForGraphs.rows && columns >= minSizeForGraphs.columns;
  const graphs = hasGraphs ? Math.round(middle * graphsShare) : 0;
  const calm = { table, graphs, card: middle - graphs < minPaneHeight ? 0 : middle - graphs, log };
  if (calm.card === 0 && pane === 'services') return { table, card: middle + log };
  if (calm.card === 0) calm.log += middle;
  if (!hasFault || pane !== 'table') return calm;
  if (hasGraphs) return { ...calm, explanation: graphs };
  const spareTableRows =
    tableShare === defaultTableSharePercent ? table - noticeRows - minTableHeightAboveExplanation : 0;
  const taken = clamp(usefulExplanationHeight - middle, 0, spareTableRows);
  return middle + taken < minExplanationHeight ? calm : { table: table - taken, explanation: middle + taken, log };
}

/** Divides the screen. The header and the footer take one line each. If only one pane fits, it is the focused one. */
export function layoutScreen(needs: ScreenLayoutInput): ScreenLayout {
  const { columns, rows, noticeLines, nodes, pane } = needs;
  const notice = Math.min(noticeLines, getMaxNoticeLines(rows));
  const lines = Math.max(1, rows - 2);
  const whole = Math.max(1, lines - notice - Number(needs.hasAnswerAbove === true && rows >= minRowsForNotice));
  const sizes = { notice, page: whole - 1, pageColumns: columns - frameColumns };
  const empty = { ...sizes, table: 0, graphs: 0, card: 0, explanation: 0, log: 0 };
  const isSmall = rows < minRowsForPanes;
  if (pane === 'log' && (needs.isLogFull || isSmall)) return { ...empty, log: whole };
  if (!isSmall) return { ...empty, ...dividePanes(lines, notice, needs) };
  if (pane === 'services') return { ...empty, card: whole };
  const spare = lines - getFullTableHeight(nodes);
  return spare < minPaneHeight ? { ...empty, table: lines } : { ...empty, table: lines - spare, card: spare };
}

/** Returns the next larger or smaller share, starting from the height that the table actually has. */
export function stepTableShare({ table, needs }: LayoutWithInput, direction: 1 | -1): number {
  const isCutByUser = needs.tableShare !== defaultTableSharePercent && table < getFullTableHeight(needs.nodes);
  const from = isCutByUser ? needs.tableShare : heightToTableShare(table, Math.max(1, needs.rows - 2));
  return clamp(from + direction * tableShareStepPercent, tableShareLimits.min, tableShareLimits.max);
}

export const isValidTableShare = (value: number): boolean =>
  value >= tableShareLimits.min && value <= tableShareLimits.max;

export const heightToTableShare = (lines: number, page: number): number =>
  clamp((lines / page) * 100, tableShareLimits.min, tableShareLimits.max);

/** The title takes one line. */
export const getDialogTextHeight = (page: number): number => Math.max(1, page - 1);

/** Returns e.g. "1–9 of 21", or nothing if all is in sight. */
export const formatRange = (top: number, end: number, total: number, toNumber = (row: number) => row): string =>
  end - top < total ? `${toNumber(top + 1)}–${toNumber(end)} of ${toNumber(total)}` : '';

interface VisibleRowRange {
  /** The index of the first visible row. */
  readonly top: number;
  /** The index after the last visible row. */
  readonly end: number;
}

/**
 * Scrolls just enough to make the cursor's row fully visible.
 * @param heights - the lines per row (a row with an error line takes two)
 * @param height - the available lines; at least one row is always shown
 */
export function getRowsAroundCursor(
  heights: readonly number[],
  cursor: number,
  previousTop: number,
  height: number,
): VisibleRowRange {
  if (heights.length === 0) return { top: 0, end: 0 };
  const last = heights.length - 1;
  const at = Math.min(Math.max(0, cursor), last);
  let top = Math.min(Math.max(0, previousTop), at);
  let used = 0;
  for (let index = top; index <= at; index++) used += heights[index] ?? 1;
  while (used > height && top < at) used -= heights[top++] ?? 1;
  let end = at + 1;
  while (end < heights.length && used + (heights[end] ?? 1) <= height) used += heights[end++] ?? 1;
  while (top > 0 && used + (heights[top - 1] ?? 1) <= height) used += heights[--top] ?? 1;
  return { top, end };
}

interface SectionHeights {
  readonly head: number;
  readonly rows: number;
  /** This excludes the title line of the details. */
  readonly details: number;
}

interface AllocatedHeights extends SectionHeights {
  /** Whether there is space for the title between list and details. */
  readonly hasTitle: boolean;
}

/** This fits a title and one line below it. */
const minDetailsHeight = 2;
const minRowsForDetails = 6;

/** The details and their title get the space that the list does not need, and may claim up to half if they need it. */
function getDetailsHeight(available: number, { rows, details }: SectionHeights): number {
  if (available < minRowsForDetails) return 0;
  const fullHeight = details + 1;
  const minHeight = Math.min(fullHeight, Math.floor(available / 2));
  const lines = Math.max(minHeight, available - rows);
  return lines < minDetailsHeight ? 0 : lines;
}

/** Divides a page's height among its head, list and details. The list takes priority over the details. */
export function allocatePageHeights(lines: number, desired: SectionHeights, wantsTitle = true): AllocatedHeights {
  const head = Math.min(desired.head, Math.max(0, Math.floor(lines / 3)));
  const available = Math.max(1, lines - head);
  if (desired.rows === 0) {
    const hasTitle = wantsTitle && available > minDetailsHeight;
    return { head, rows: 0, hasTitle, details: available - Number(hasTitle) };
  }
  const details = getDetailsHeight(available, desired);
  return { head, rows: available - details, hasTitle: details > 0, details: Math.max(0, details - 1) };
}

/** The content of a wizard page, independent of the available space. */
export interface ListPageContent {
  readonly head: readonly Line[];
  /** A tall page has a blank line after this many lines of the head. */
  readonly gapAfter?: number;
  /** The list, with one line per row. It is empty on a page that has only text. */
  readonly rows: readonly Line[];
  readonly cursor: number;
  /** Scrolls the list to show the rows after the cursor. */
  readonly isCursorOnTop?: boolean;
  /** Shown between the list and the details of the selected row. */
  readonly title: string;
  readonly details: readonly Line[];
  /** If the details are a file's wrapped lines, the number of the line that each belongs to. */
  readonly lineNumbers?: readonly number[];
}

/** A page this tall has a blank line in its head, and one below its list. */
const minRowsForGaps = 32;

export function layoutListPage(
  { head, gapAfter = 0, rows, title, details }: ListPageContent,
  lines: number,
): AllocatedHeights & { readonly hasGaps: boolean } {
  const hasGaps = lines >= minRowsForGaps;
  const gaps = hasGaps ? Math.min(1, rows.length) + Math.min(1, gapAfter) : 0;
  const desired = { head: head.length, rows: rows.length, details: details.length };
  // A line right under the frame's top edge would divide nothing.
  const wantsTitle = title !== '' || head.length !== 1;
  return { ...allocatePageHeights(Math.max(1, lines - gaps), desired, wantsTitle), hasGaps };
}
