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
  /** The graphs have too few values yet. */
  readonly hasOnlyGauges?: boolean;
  /** The rows that "what happened" and "what now" need in full. */
  readonly explanationRows?: number;
  /** A node's card would only repeat the fault. */
  readonly isCardUseless?: boolean;
  readonly hasMuted?: boolean;
  readonly hasAnswerAbove?: boolean;
}

/** The heights of the screen's sections, including their titles. A hidden section has 0. */
export interface ScreenLayout {
  /** The notice is below the table, or above the page if no table is shown. */
  readonly notice: number;
  /** The height of a page that is opened over the overview. It excludes the cluster's answer and the notice. */
  readonly page: number;
  /** This includes the answer, the heading, and the notice line below the table. */
  readonly table: number;
  /** "What happened" and "what now". */
  readonly explanation?: number;
  /** The row that the muted problems share. */
  readonly muted?: number;
  /** The strip that shows the graphs of several nodes side by side. */
  readonly graphs: number;
  /** The card of the selected node, or its services while they have the focus. */
  readonly card: number;
  /** The width of the pane beside the card. */
  readonly side: number;
  /** The part of `card` that the timeline takes if it has no room beside it. */
  readonly timeline?: number;
  readonly log: number;
}

export interface LayoutWithInput extends ScreenLayout {
  readonly needs: ScreenLayoutInput;
}

/** With fewer rows than this, the table and the panes do not fit together legibly. */
export const minRowsForPanes = 16;
const minColumnsForSidePane = 110;
const sidePaneWidthRatio = 0.42;
/** This fits a title, and one line each for facts, figures, graphs and services. */
export const smallCardHeight = 5;
/** This fits a title, one line for the facts or the problem, and one for the services. */
const minCardHeight = 3;
/** `lines` is the height that the card and the log have together. */
const minSizeForLargeCard = { lines: 20, columns: 100 };
/** A card needs this many rows, including its title, to list the busiest pods. */
export const minCardRowsForPods = 15;
/** Any rows of a card beyond this height list more pods. */
export const fullCardHeight = 16;
const maxCardHeight = 24;
/** This fits a title and a few wrapped warnings. */
const backgroundLogHeight = 8;
/** `lines` is the height below the table. At this size, the graphs of three nodes fit side by side. */
const minSizeForGraphStrip = { lines: 36, columns: 150 };
const graphStripHeightRatio = 0.42;
const gaugeStripHeight = 6;
const maxGraphStripHeight = 24;
const cardHeightBelowStrip = 11;
/** This fits a title and the services of a control plane. */
const expandedServicesHeight = 15;
/** Whatever the table's share, the table and the panes each get a heading and a few rows. */
const minTableHeight = 5;
const minPanesHeight = 4;
const minRowsForNotice = 8;
const maxNoticeLines = 3;

export const defaultTableSharePercent = 55;
const tableShareStepPercent = 10;
const tableShareLimits = { min: 10, max: 90 };

/** Counts the answer, the heading, the rows (or one line saying that there are none) and the notice line. */
const getFullTableHeight = (nodes: number): number => Math.max(1, nodes) + 3;

/** `lines` is the space below the table. */
function getGraphStripHeight(lines: number, { columns, nodes, hasOnlyGauges }: ScreenLayoutInput): number {
  const fits = columns >= minSizeForGraphStrip.columns && lines >= minSizeForGraphStrip.lines && nodes > 1;
  return fits
    ? Math.min(hasOnlyGauges ? gaugeStripHeight : maxGraphStripHeight, Math.round(lines * graphStripHeightRatio))
    : 0;
}

/** `lines` is the space that the card shares with the log. */
function getCardHeight(lines: number, { columns, pane }: ScreenLayoutInput): number {
  if (lines < smallCardHeight + minPanesHeight) {
    if (pane === 'services') return lines;
    return lines < minCardHeight + minPanesHeight ? 0 : minCardHeight;
  }
  const isLarge = lines >= minSizeForLargeCard.lines && columns >= minSizeForLargeCard.columns;
  const card = isLarge ? Math.min(fullCardHeight, Math.round(lines / 2)) : smallCardHeight;
  return pane === 'services' ? Math.max(card, Math.min(expandedServicesHeight, lines - minPanesHeight)) : card;
}

/** A log in the background shows only a few warnings, so a card with pods takes its spare rows. */
function getGrownCardHeight(lines: number, hasStrip: boolean, needs: ScreenLayoutInput): number {
  const card = hasStrip && needs.pane !== 'services' ? cardHeightBelowStrip : getCardHeight(lines, needs);
  const canGrow = needs.isLogInBackground && (hasStrip || card >= minCardRowsForPods);
  return canGrow ? Math.min(maxCardHeight, lines - backgroundLogHeight) : card;
}

/** Below a small card, the timeline takes half the rows of a log that shows only a few warnings. */
const getStackedTimelineHeight = (card: number, log: number, { isLogInBackground }: ScreenLayoutInput): number =>
  isLogInBackground && card === smallCardHeight && log >= 2 * smallCardHeight ? Math.floor(log / 2) : 0;

/** Nodes that are left out get the rows of such a log first, unless the user has set the table's share. */
function getRowsForHiddenNodes(table: number, log: number, needs: ScreenLayoutInput): number {
  if (!needs.isLogInBackground || needs.tableShare !== defaultTableSharePercent) return 0;
  return Math.max(0, Math.min(getFullTableHeight(needs.nodes) - table, log - smallCardHeight));
}

/** A card without graphs or pods would stay half blank while nodes are left out. */
function withoutBlankRows(card: number, table: number, needs: ScreenLayoutInput): number {
  const isBlank = needs.hasOnlyGauges === true && needs.pane !== 'services' && card < minCardRowsForPods;
  return isBlank && getRowsForHiddenNodes(table, card, needs) > 0 ? smallCardHeight : card;
}

function getMaxTableHeight(page: number, tableShare: number): number {
  return Math.min(page - minPanesHeight, Math.max(minTableHeight, Math.round((page * tableShare) / 100)));
}

/** Unless the user has set its share, the table grows by one step if that makes all nodes fit. */
function getTableHeight(lines: number, { nodes, tableShare }: ScreenLayoutInput): number {
  const fullHeight = getFullTableHeight(nodes);
  const isWithinReach =
    tableShare === defaultTableSharePercent &&
    fullHeight <= getMaxTableHeight(lines, defaultTableSharePercent + tableShareStepPercent);
  return isWithinReach ? fullHeight : Math.min(fullHeight, getMaxTableHeight(lines, tableShare));
}

function getMaxNoticeLines(rows: number): number {
  if (rows >= minRowsForPanes) return maxNoticeLines;
  return rows >= minRowsForNotice ? 1 : 0;
}

const minLogHeight = 3;
const minExplanationHeight = 5;
/** A long table shrinks to leave a fault this many rows. */
const usefulExplanationHeight = 10;
const minTableHeightAboveExplanation = 7;
/** With this many rows, a fault always has room, unless the user has enlarged the table. */
export const minRowsForExplanation = 2 + minTableHeightAboveExplanation + minExplanationHeight + minLogHeight;

/** Returns null if there is no fault or no room for it, or if the user works in another pane. */
function layoutExplanation(lines: number, usualTable: number, needs: ScreenLayoutInput): Partial<ScreenLayout> | null {
  const { explanationRows = 0, pane, columns, tableShare } = needs;
  if (explanationRows === 0 || pane !== 'table') return null;
  const maxTable = Math.max(minTableHeightAboveExplanation, lines - minLogHeight - usefulExplanationHeight);
  const table = tableShare === defaultTableSharePercent ? Math.min(usualTable, maxTable) : usualTable;
  const room = lines - table - minLogHeight;
  if (room < minExplanationHeight) return null;
  const explanation = Math.min(explanationRows, room);
  const rest = lines - table - explanation;
  const half = Math.floor(rest / 2);
  if (half < smallCardHeight || needs.isCardUseless) return { table, explanation, log: rest };
  if (columns >= minColumnsForSidePane) {
    const card = Math.min(maxCardHeight, Math.max(half, rest - backgroundLogHeight));
    return { table, explanation, card, side: Math.round(columns * sidePaneWidthRatio), log: rest - card };
  }
  const timeline = getStackedTimelineHeight(smallCardHeight, rest - smallCardHeight, needs);
  return { table, explanation, card: smallCardHeight + timeline, timeline, log: rest - smallCardHeight - timeline };
}

/**
 * Divides the screen. The header and footer take one line each, the table takes what it needs up to its share, and the
 * card and log get the rest. If only one pane fits, it is the focused one. A fault takes its rows from the panes.
 */
function divideScreen(needs: ScreenLayoutInput): ScreenLayout {
  const { columns, rows, noticeLines, nodes, pane } = needs;
  const notice = Math.min(noticeLines, getMaxNoticeLines(rows));
  const page = Math.max(1, rows - 2 - notice - Number(needs.hasAnswerAbove === true && rows >= minRowsForNotice));
  const emptyLayout = { notice, page, table: 0, graphs: 0, card: 0, side: 0, log: 0 };
  const lines = Math.max(1, rows - 2);
  const isSmall = rows < minRowsForPanes;
  if (pane === 'log' && (needs.isLogFull || isSmall)) return { ...emptyLayout, log: page };
  if (isSmall && pane === 'services') return { ...emptyLayout, card: page };
  if (isSmall) {
    const card = lines - getFullTableHeight(nodes) < 3 ? 0 : lines - getFullTableHeight(nodes);
    return { ...emptyLayout, table: lines - card, card };
  }
  const table = getTableHeight(lines, needs) + Math.max(0, notice - 1);
  const withExplanation = layoutExplanation(lines, table, needs);
  if (withExplanation) return { ...emptyLayout, ...withExplanation };
  const graphs = getGraphStripHeight(lines - table, needs);
  const card = withoutBlankRows(getGrownCardHeight(lines - table - graphs, graphs > 0, needs), table, needs);
  const side = card > 0 && columns >= minColumnsForSidePane ? Math.round(columns * sidePaneWidthRatio) : 0;
  const spare = getRowsForHiddenNodes(table, lines - table - graphs - card, needs);
  const log = lines - table - spare - graphs - card;
  const timeline = side === 0 ? getStackedTimelineHeight(card, log, needs) : 0;
  return {
    notice,
    page,
    table: table + spare,
    graphs,
    card: card + timeline,
    side,
    log: log - timeline,
    ...(timeline > 0 && { timeline }),
  };
}

/** The row of muted problems comes out of the log, or else out of a fault's rows. */
export function layoutScreen(needs: ScreenLayoutInput): ScreenLayout {
  const layout = divideScreen(needs);
  const { table, log, explanation = 0 } = layout;
  if (!needs.hasMuted || table === 0) return layout;
  if (log > minLogHeight) return { ...layout, muted: 1, log: log - 1 };
  return explanation > minExplanationHeight ? { ...layout, muted: 1, explanation: explanation - 1 } : layout;
}

/** Returns the next larger or smaller share. Shrinking starts from the height that the table actually uses. */
export function stepTableShare({ notice, table, needs }: LayoutWithInput, direction: 1 | -1): number {
  const { tableShare, nodes } = needs;
  const lines = Math.max(1, needs.rows - 2);
  const currentShare =
    getFullTableHeight(nodes) > table ? tableShare : Math.min(tableShare, Math.ceil((table / lines) * 100));
  const hasGrown = table > getTableHeight(lines, needs) + Math.max(0, notice - 1);
  const from = hasGrown ? heightToTableShare(table, lines) : direction === 1 ? tableShare : currentShare;
  return Math.min(tableShareLimits.max, Math.max(tableShareLimits.min, from + direction * tableShareStepPercent));
}

export const isValidTableShare = (value: number): boolean =>
  value >= tableShareLimits.min && value <= tableShareLimits.max;

export function heightToTableShare(lines: number, page: number): number {
  return Math.min(tableShareLimits.max, Math.max(tableShareLimits.min, (lines / page) * 100));
}

/** The rules above and below the text take two lines. */
export function getDialogTextHeight(page: number): number {
  return Math.max(1, page - 2);
}

/** Excludes the log's title and error line. */
export function getLogTextHeight(panes: number, hasError: boolean): number {
  return Math.max(1, panes - 1 - (hasError ? 1 : 0));
}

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
export function allocatePageHeights(lines: number, desired: SectionHeights): AllocatedHeights {
  const head = Math.min(desired.head, Math.max(0, Math.floor(lines / 3)));
  const available = Math.max(1, lines - head);
  if (desired.rows === 0) {
    const hasTitle = available > minDetailsHeight;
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
  /** The head begins with the page's answer, so even a tall page has no blank line above it. */
  readonly isHeadOnTop?: true;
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

/** A page this tall has a blank line above its head, and one below its list. */
const minRowsForGaps = 32;

export function layoutListPage(
  { head, gapAfter = 0, rows, details }: ListPageContent,
  lines: number,
): AllocatedHeights & { readonly hasGaps: boolean } {
  const hasGaps = lines >= minRowsForGaps;
  const gaps = hasGaps ? 1 + Math.min(1, rows.length) + Math.min(1, gapAfter) : 0;
  const desired = { head: head.length, rows: rows.length, details: details.length };
  return { ...allocatePageHeights(Math.max(1, lines - gaps), desired), hasGaps };
}
