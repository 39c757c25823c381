import type { Line } from '../text/lines.ts';

export const panes = ['table', 'services', 'log'] as const;

export type Pane = (typeof panes)[number];

export interface LayoutNeeds {
  readonly columns: number;
  readonly rows: number;
  /** The number of lines that the full notice needs, or 0 if there is none. */
  readonly noticeLines: number;
  /** The number of rows that the table needs for its nodes. */
  readonly nodes: number;
  /** The table's maximum share of the height of table and panes, in percent. */
  readonly tableShare: number;
  readonly pane: Pane;
  /** If this is true, the log takes the whole page while it has the focus. */
  readonly isLogFull: boolean;
}

/** The heights of the screen's sections, including their titles. A hidden section has 0. */
export interface Layout {
  /** The notice is below the table, or above the page if no table is shown. */
  readonly notice: number;
  /** The height of a page that covers the first screen, below the notice. */
  readonly page: number;
  /** This includes the heading and the notice line below the table. */
  readonly table: number;
  /** The strip that shows the graphs of several nodes side by side. */
  readonly graphs: number;
  /** The card of the selected node, or its services while they have the focus. */
  readonly card: number;
  /** The width of the pane beside the card. */
  readonly side: number;
  readonly log: number;
}

export interface MeasuredLayout extends Layout {
  readonly needs: LayoutNeeds;
}

/** With fewer rows, the table and the panes would both be unreadable. */
const minRowsForPanes = 16;
const minColumnsForSidePane = 110;
const sideShare = 0.42;
/** This fits a title, and one line each for facts, figures, graphs and services. */
const smallCard = 5;
/** This fits a title, one line for the facts or the problem, and one for the services. */
const smallestCard = 3;
/** The lines are those that the card and the log have together. */
const minSizeForLargeCard = { lines: 20, columns: 100 };
const largestCard = 16;
/** The lines are those below the table. At this size, the graphs of three nodes fit side by side. */
const minForStrip = { lines: 36, columns: 150 };
const stripShare = 0.42;
const maxStrip = 24;
const cardBelowStrip = 11;
/** This fits a title and the services of a control plane. */
const unfoldedServices = 15;
/** Whatever the table's share, the table and the panes each get a heading and a few rows. */
const minTableHeight = 4;
const minPanesHeight = 4;
const noticeFrom = 8;
const maxNoticeLines = 3;

export const usualShare = 55;
const shareStep = 10;
const shares = { min: 10, max: 90 };

/** Counts the heading, the rows (or one line saying that there are none) and the notice line. */
const tableLines = (nodes: number): number => Math.max(1, nodes) + 2;

/** `lines` is the space below the table. */
function stripHeight(lines: number, { columns, nodes }: LayoutNeeds): number {
  const fits = columns >= minForStrip.columns && lines >= minForStrip.lines && nodes > 1;
  return fits ? Math.min(maxStrip, Math.round(lines * stripShare)) : 0;
}

/** `lines` is the space that the card shares with the log. */
function cardHeight(lines: number, { columns, pane }: LayoutNeeds): number {
  if (lines < smallCard + minPanesHeight) {
    if (pane === 'services') return lines;
    return lines < smallestCard + minPanesHeight ? 0 : smallestCard;
  }
  const isLarge = lines >= minSizeForLargeCard.lines && columns >= minSizeForLargeCard.columns;
  const card = isLarge ? Math.min(largestCard, Math.round(lines / 2)) : smallCard;
  return pane === 'services' ? Math.max(card, Math.min(unfoldedServices, lines - minPanesHeight)) : card;
}

function getMaxTableHeight(page: number, tableShare: number): number {
  return Math.min(page - minPanesHeight, Math.max(minTableHeight, Math.round((page * tableShare) / 100)));
}

/** Unless the user has set its share, the table grows by one step if that makes all nodes fit. */
function tableHeight(lines: number, { nodes, tableShare }: LayoutNeeds): number {
  const whole = tableLines(nodes);
  const isWithinReach = tableShare === usualShare && whole <= getMaxTableHeight(lines, usualShare + shareStep);
  return isWithinReach ? whole : Math.min(whole, getMaxTableHeight(lines, tableShare));
}

/**
 * Divides the screen. The header and footer take one line each, the table takes what it needs up to its share, and the
 * card and log get the rest. If only one pane fits, it is the focused one. The cluster's health does not affect the
 * layout, except for an error that needs more than one line.
 */
export function layoutScreen(needs: LayoutNeeds): Layout {
  const { columns, rows, noticeLines, nodes, pane } = needs;
  const notice = Math.min(noticeLines, rows >= minRowsForPanes ? maxNoticeLines : rows >= noticeFrom ? 1 : 0);
  const page = Math.max(1, rows - 2 - notice);
  const nothing = { notice, page, table: 0, graphs: 0, card: 0, side: 0, log: 0 };
  const lines = page + notice;
  const isSmall = rows < minRowsForPanes;
  if (pane === 'log' && (needs.isLogFull || isSmall)) return { ...nothing, log: page };
  if (isSmall && pane === 'services') return { ...nothing, card: page };
  if (isSmall) {
    const card = lines - tableLines(nodes) < 3 ? 0 : lines - tableLines(nodes);
    return { ...nothing, table: lines - card, card };
  }
  const table = tableHeight(lines, needs) + Math.max(0, notice - 1);
  const graphs = stripHeight(lines - table, needs);
  const card = graphs > 0 && pane !== 'services' ? cardBelowStrip : cardHeight(lines - table - graphs, needs);
  const side = card > 0 && columns >= minColumnsForSidePane ? Math.round(columns * sideShare) : 0;
  return { notice, page, table, graphs, card, side, log: lines - table - graphs - card };
}

/** Returns the next larger or smaller share. Shrinking starts from the height that the table actually uses. */
export function nextShare({ page, notice, table, needs }: MeasuredLayout, direction: 1 | -1): number {
  const { tableShare, nodes } = needs;
  const now = tableLines(nodes) > table ? tableShare : Math.min(tableShare, Math.ceil((table / (page + notice)) * 100));
  const from = direction === 1 ? tableShare : now;
  return Math.min(shares.max, Math.max(shares.min, from + direction * shareStep));
}

export const isShare = (value: number): boolean => value >= shares.min && value <= shares.max;

export function shareFor(lines: number, page: number): number {
  return Math.min(shares.max, Math.max(shares.min, (lines / page) * 100));
}

/** The rules above and below the text take two lines. */
export function dialogRoom(page: number): number {
  return Math.max(1, page - 2);
}

/** Excludes the log's title and error line. */
export function logLines(panes: number, hasError: boolean): number {
  return Math.max(1, panes - 1 - (hasError ? 1 : 0));
}

interface Window {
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
export function windowAround(heights: readonly number[], cursor: number, previousTop: number, height: number): Window {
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

/** The number of lines for each section of a page. */
interface Wish {
  readonly head: number;
  readonly rows: number;
  /** This excludes the title line of the details. */
  readonly details: number;
}

interface Share extends Wish {
  /** Whether there is space for the title between list and details. */
  readonly hasTitle: boolean;
}

/** This fits a title and one line below it. */
const minDetailsHeight = 2;
const minRowsForDetails = 6;

/** The details, with their title, get what the list leaves, but at least half of the space if they need it. */
function detailLines(room: number, { rows, details }: Wish): number {
  if (room < minRowsForDetails) return 0;
  const wanted = details + 1;
  const minHeight = Math.min(wanted, Math.floor(room / 2));
  const lines = Math.max(minHeight, room - rows);
  return lines < minDetailsHeight ? 0 : lines;
}

/** Divides the lines below the steps line. The list takes priority over the details. */
export function divide(lines: number, wish: Wish): Share {
  const head = Math.min(wish.head, Math.max(0, Math.floor(lines / 3)));
  const room = Math.max(1, lines - head);
  if (wish.rows === 0) {
    const hasTitle = room > minDetailsHeight;
    return { head, rows: 0, hasTitle, details: room - Number(hasTitle) };
  }
  const details = detailLines(room, wish);
  return { head, rows: room - details, hasTitle: details > 0, details: Math.max(0, details - 1) };
}

/** The content of a wizard page, independent of the available space. */
export interface LayoutContent {
  /** These lines are shown above the list. */
  readonly head: readonly Line[];
  /** A tall page has a blank line after this many lines of the head. */
  readonly gapAfter?: number;
  /** The list, with one line per row. It is empty on a page that has only text. */
  readonly rows: readonly Line[];
  readonly cursor: number;
  /** This is shown between the list and the details of the selected row. */
  readonly title: string;
  readonly details: readonly Line[];
}

/** A page this tall has a blank line above its head, and one below its list. */
const minRowsForGaps = 32;

export function layoutListPage(
  { head, gapAfter = 0, rows, details }: LayoutContent,
  lines: number,
): Share & { readonly hasGaps: boolean } {
  const hasGaps = lines >= minRowsForGaps;
  const gaps = hasGaps ? 1 + Math.min(1, rows.length) + Math.min(1, gapAfter) : 0;
  const wish = { head: head.length, rows: rows.length, details: details.length };
  return { ...divide(Math.max(1, lines - gaps), wish), hasGaps };
}
