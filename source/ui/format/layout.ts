import type { Line } from '../text/lines.ts';

/** The panes of the screen, in Tab order. */
export const panes = ['table', 'services', 'log'] as const;

export type Pane = (typeof panes)[number];

export interface LayoutNeeds {
  readonly columns: number;
  readonly rows: number;
  /** Lines the full notice needs; 0 without one. */
  readonly noticeLines: number;
  /** The rows that the table wants for its nodes. */
  readonly nodes: number;
  /** The table's maximum share of table and panes, in percent. */
  readonly tableShare: number;
  readonly pane: Pane;
  /** The log takes the whole page while it has the focus. */
  readonly isLogFull: boolean;
}

/** Heights of the screen's parts, including their titles; 0 if not shown. */
export interface Layout {
  /** Below the table. Without a table on the screen, it is above the page. */
  readonly notice: number;
  /** A page on top of the first screen, below the notice. */
  readonly page: number;
  /** With its heading, and the line below it for the notice. */
  readonly table: number;
  /** The graphs of several nodes side by side. */
  readonly graphs: number;
  /** The card of the selected node, or its services while they have the focus. */
  readonly card: number;
  /** The width of the pane beside the card. */
  readonly side: number;
  readonly log: number;
}

/** A layout with its input. */
export interface MeasuredLayout extends Layout {
  readonly needs: LayoutNeeds;
}

/** With fewer rows, table and panes would both be unreadable. */
const leastRowsForPanes = 16;
/** Minimum width for the pane beside the card. */
const leastColumnsForSide = 110;
const sideShare = 0.42;
/** A title, and a line each for facts, figures, graphs and services. */
const smallCard = 5;
/** A title, a line for the facts or the problem, and one for the services. */
const smallestCard = 3;
/** A large card needs this many lines together with the log, and this many columns. */
const leastForLargeCard = { lines: 20, columns: 100 };
const largestCard = 16;
/** With this many lines below the table, and this many columns, the graphs of three nodes stand side by side. */
const minForStrip = { lines: 36, columns: 150 };
const stripShare = 0.42;
const maxStrip = 24;
const cardBelowStrip = 11;
/** A title and the services of a control plane. */
const unfoldedServices = 15;
/** Minimum lines for table and panes, whatever the share: a heading or title and some rows. */
const leastTable = 4;
const leastPanes = 4;
const noticeFrom = 8;
const mostNotice = 3;

export const usualShare = 55;
const shareStep = 10;
const shares = { least: 10, most: 90 };

/** The heading, the rows or a line that says that there are none, and the line for the notice. */
const tableLines = (nodes: number): number => Math.max(1, nodes) + 2;

/** The part of the lines below the table that the graphs of several nodes get. */
function stripHeight(lines: number, { columns, nodes }: LayoutNeeds): number {
  const fits = columns >= minForStrip.columns && lines >= minForStrip.lines && nodes > 1;
  return fits ? Math.min(maxStrip, Math.round(lines * stripShare)) : 0;
}

/** The card's part of the lines below the table. */
function cardHeight(lines: number, { columns, pane }: LayoutNeeds): number {
  if (lines < smallCard + leastPanes) {
    if (pane === 'services') return lines;
    return lines < smallestCard + leastPanes ? 0 : smallestCard;
  }
  const isLarge = lines >= leastForLargeCard.lines && columns >= leastForLargeCard.columns;
  const card = isLarge ? Math.min(largestCard, Math.round(lines / 2)) : smallCard;
  return pane === 'services' ? Math.max(card, Math.min(unfoldedServices, lines - leastPanes)) : card;
}

/** Maximum number of table lines on a page with this height. */
function mostTableLines(page: number, tableShare: number): number {
  return Math.min(page - leastPanes, Math.max(leastTable, Math.round((page * tableShare) / 100)));
}

/** Unless the user has set its share, the table takes one step more if all nodes fit then. */
function tableHeight(lines: number, { nodes, tableShare }: LayoutNeeds): number {
  const whole = tableLines(nodes);
  const isWithinReach = tableShare === usualShare && whole <= mostTableLines(lines, usualShare + shareStep);
  return isWithinReach ? whole : Math.min(whole, mostTableLines(lines, tableShare));
}

/**
 * Divides the screen. Header and footer take one line each. The table takes what it needs up to its share, and card
 * and log get the rest. If only one of them fits, it is the one with the focus.
 *
 * The health of the cluster changes nothing here, except for an error that needs more than its one line.
 */
export function layoutScreen(needs: LayoutNeeds): Layout {
  const { columns, rows, noticeLines, nodes, pane } = needs;
  const notice = Math.min(noticeLines, rows >= leastRowsForPanes ? mostNotice : rows >= noticeFrom ? 1 : 0);
  const page = Math.max(1, rows - 2 - notice);
  const nothing = { notice, page, table: 0, graphs: 0, card: 0, side: 0, log: 0 };
  const lines = page + notice;
  const isSmall = rows < leastRowsForPanes;
  if (pane === 'log' && (needs.isLogFull || isSmall)) return { ...nothing, log: page };
  if (isSmall && pane === 'services') return { ...nothing, card: page };
  if (isSmall) {
    const card = lines - tableLines(nodes) < 3 ? 0 : lines - tableLines(nodes);
    return { ...nothing, table: lines - card, card };
  }
  const table = tableHeight(lines, needs) + Math.max(0, notice - 1);
  const graphs = stripHeight(lines - table, needs);
  const card = graphs > 0 && pane !== 'services' ? cardBelowStrip : cardHeight(lines - table - graphs, needs);
  const side = card > 0 && columns >= leastColumnsForSide ? Math.round(columns * sideShare) : 0;
  return { notice, page, table, graphs, card, side, log: lines - table - graphs - card };
}

/** The next larger or smaller share. If the table needs less than its share, start from what it needs. */
export function nextShare({ page, notice, table, needs }: MeasuredLayout, direction: 1 | -1): number {
  const { tableShare, nodes } = needs;
  const now = tableLines(nodes) > table ? tableShare : Math.min(tableShare, Math.ceil((table / (page + notice)) * 100));
  const from = direction === 1 ? tableShare : now;
  return Math.min(shares.most, Math.max(shares.least, from + direction * shareStep));
}

export const isShare = (value: number): boolean => value >= shares.least && value <= shares.most;

/** The share that gives the table this many lines. */
export function shareFor(lines: number, page: number): number {
  return Math.min(shares.most, Math.max(shares.least, (lines / page) * 100));
}

/** Lines for the text of a dialog. The rules above and below take two. */
export function dialogRoom(page: number): number {
  return Math.max(1, page - 2);
}

/** Lines for the log itself, without its title and error line. */
export function logLines(panes: number, hasError: boolean): number {
  return Math.max(1, panes - 1 - (hasError ? 1 : 0));
}

/** The visible rows of a long list. */
interface Window {
  /** Index of the first visible row. */
  readonly top: number;
  /** Index after the last visible row. */
  readonly end: number;
}

/**
 * Scrolls just enough to make the cursor's row fully visible.
 *
 * @param heights - lines per row (a row with an error line takes two)
 * @param previousTop - the previous first row
 * @param height - available lines; at least one row is always shown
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

/** Lines that the parts of a page need to show everything. */
interface Wish {
  readonly head: number;
  readonly rows: number;
  /** Without their title line. */
  readonly details: number;
}

/** The lines they get. */
interface Share extends Wish {
  /** Whether there is space for the title between list and details. */
  readonly hasTitle: boolean;
}

/** A title and one line below it. */
const leastDetails = 2;
const leastForDetails = 6;

/** Lines for the details of a list, including their title: what the list leaves, but at least half. */
function detailLines(room: number, { rows, details }: Wish): number {
  if (room < leastForDetails) return 0;
  const wanted = details + 1;
  const least = Math.min(wanted, Math.floor(room / 2));
  const lines = Math.max(least, room - rows);
  return lines < leastDetails ? 0 : lines;
}

/** Divides a page below the line with the steps. The list to choose from comes before the details. */
export function divide(lines: number, wish: Wish): Share {
  const head = Math.min(wish.head, Math.max(0, Math.floor(lines / 3)));
  const room = Math.max(1, lines - head);
  if (wish.rows === 0) {
    const hasTitle = room > leastDetails;
    return { head, rows: 0, hasTitle, details: room - Number(hasTitle) };
  }
  const details = detailLines(room, wish);
  return { head, rows: room - details, hasTitle: details > 0, details: Math.max(0, details - 1) };
}

/** The content of a wizard page, independent of the available space. */
export interface LayoutContent {
  /** Above the list. */
  readonly head: readonly Line[];
  /** A tall page has a blank line after this many lines of the head. */
  readonly gapAfter?: number;
  /** The list, one line per row; empty on a page that is only text. */
  readonly rows: readonly Line[];
  readonly cursor: number;
  /** Between the list and the details of the selected row. */
  readonly title: string;
  readonly details: readonly Line[];
}

/** A page this tall has a blank line above its head, and one below its list. */
const leastForGaps = 32;

/** Divides this many lines between its parts. */
export function shareOf(
  { head, gapAfter = 0, rows, details }: LayoutContent,
  lines: number,
): Share & { readonly hasGaps: boolean } {
  const hasGaps = lines >= leastForGaps;
  const gaps = hasGaps ? 1 + Math.min(1, rows.length) + Math.min(1, gapAfter) : 0;
  const wish = { head: head.length, rows: rows.length, details: details.length };
  return { ...divide(Math.max(1, lines - gaps), wish), hasGaps };
}
