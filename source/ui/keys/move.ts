import { getSelectedServiceId } from '../actions/marks.ts';
import { type PageName, pageNames } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { getFocus, type KeyboardFocus, moveSelection } from '../core/view-state.ts';
import type { Pane } from '../format/layout.ts';
import { pauseAtNewestLine, updateLogView } from '../logs/commands.ts';
import { repeatWithEarlierLines } from '../logs/look-back.ts';
import { movePickerCursor } from '../logs/sources-commands.ts';
import { moveFaultPickerCursor } from '../rehearsal/bindings.ts';
import { getTopPageScrollStep, movePageCursor } from '../router/content.ts';

function moveNodeCursor(screen: Screen, steps: number): void {
  const ids = screen.shownIds();
  screen.view.setState((view) => ({ selected: moveSelection(ids, view.selected, steps) }));
}

function moveServiceCursor(screen: Screen, steps: number): void {
  const ids = screen.shownServices().map(({ id }) => id);
  const service = moveSelection(ids, getSelectedServiceId(screen), steps);
  if (service !== null) screen.view.setState({ service });
}

/** This is more steps than any list has rows, so it moves to the first or last row. */
export const stepsToEnd = 100_000;

function stepLogCursor(screen: Screen, steps: number): void {
  const { log } = screen.view.getState();
  if (log.pause === null && steps === -1) {
    pauseAtNewestLine(screen);
    return;
  }
  const size = screen.logSize();
  const pause = screen.reader.moved(log, size, steps);
  // At the end of the log, following resumes unless lines are selected.
  updateLogView(screen, { pause: pause ?? (log.selectionStart ? screen.reader.atEnd(log, size) : null) });
}

function isAtFirstLogLine({ view, reader }: Screen): boolean {
  const { log } = view.getState();
  return reader.lines(log).before(reader.cursor(log), 1).length === 0;
}

function moveLogCursor(screen: Screen, steps: number): void {
  // The node's files are large, so they are read only once the user is at the first line.
  if (steps <= -stepsToEnd && isAtFirstLogLine(screen)) updateLogView(screen, { since: 0 });
  stepLogCursor(screen, steps);
  if (steps <= -stepsToEnd) void repeatWithEarlierLines(screen, () => stepLogCursor(screen, steps));
}

function scrollDialog(screen: Screen, steps: number): void {
  screen.view.setState((view) => ({
    dialogTop: Math.min(screen.dialogOverflow(), Math.max(0, view.dialogTop + steps)),
  }));
}

function moveFaultCursor(screen: Screen, steps: number): void {
  screen.view.setState(({ faults, faultIndex }) => ({
    faultIndex: Math.min(faults.length - 1, Math.max(0, faultIndex + steps)),
  }));
}

const moveHandlersByPage = Object.fromEntries(pageNames.map((page) => [page, movePageCursor])) as Record<
  PageName,
  typeof movePageCursor
>;

const moveHandlersByFocus: Readonly<Record<KeyboardFocus, (screen: Screen, steps: number) => void>> = {
  table: moveNodeCursor,
  services: moveServiceCursor,
  log: moveLogCursor,
  logs: moveLogCursor,
  sources: movePickerCursor,
  line: scrollDialog,
  dialog: scrollDialog,
  faults: moveFaultCursor,
  rehearsal: moveFaultPickerCursor,
  quit: () => {},
  ...moveHandlersByPage,
};

/** Moves the cursor or scrolls the text in the given pane or page, whether or not it has the focus. */
export function moveCursorIn(focus: KeyboardFocus, screen: Screen, steps: number): void {
  moveHandlersByFocus[focus](screen, steps);
}

export function moveFocusedCursor(screen: Screen, steps: number): void {
  moveCursorIn(getFocus(screen.view.getState()), screen, steps);
}

/** A page step is the pane's height minus this many lines, for headings, titles, rules and one line of overlap. */
const fixedLinesByPane: Readonly<Record<Pane, number>> = { table: 3, services: 3, log: 3 };

export function getPageStepSize(screen: Screen): number {
  const focus = getFocus(screen.view.getState());
  const { page, table, card, log: logRows } = screen.layout();
  const isPage = focus !== 'table' && focus !== 'services' && focus !== 'log' && focus !== 'logs';
  if (isPage) return screen.view.getState().dialog === 'none' ? getTopPageScrollStep(screen) : Math.max(1, page - 2);
  const { log } = screen.view.getState();
  // With wrapping, a step counts the visible log lines rather than the screen rows, so that no line is skipped.
  if ((focus === 'log' || focus === 'logs') && log.wrap) {
    return Math.max(1, screen.reader.page(log, screen.logSize()).places.length - 1);
  }
  const pane = focus === 'logs' ? 'log' : focus;
  return Math.max(1, { table, services: card, log: logRows }[pane] - fixedLinesByPane[pane]);
}
