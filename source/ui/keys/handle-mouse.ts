import type { MouseEvent } from '../../terminal/mouse.ts';
import { hitTest } from '../components/mouse-areas.tsx';
import type { Screen } from '../core/screen.ts';
import { getFocus } from '../core/view-state.ts';
import { heightToTableShare, panesInTabOrder } from '../format/layout.ts';
import { getActivePageField } from '../router/content.ts';
import { showTab } from '../tabs/commands.ts';
import type { ClickAction } from '../text/lines.ts';
import { getActiveField, handleKey } from './handle-key.ts';
import { moveCursorIn, moveFocusedCursor } from './move.ts';

/** While a text field is open, a click neither adds to the text nor submits it. */
function runClickAction(screen: Screen, target: ClickAction | ((screen: Screen) => void)): void {
  if (getActiveField(screen) !== null) return;
  if (typeof target === 'string') handleKey(target, screen);
  else if (typeof target === 'object') showTab(screen, target.tab);
  else target(screen);
}

/** Selects the row, or opens it if it is already selected. */
function handleRowClick(screen: Screen, steps: number, hadFocus: boolean): void {
  if (steps !== 0 || !hadFocus) moveFocusedCursor(screen, steps);
  // In this list, Enter applies to the row and not to the text field.
  else if (getActivePageField(screen)?.definition.movesRows) handleKey('enter', screen);
  else runClickAction(screen, 'enter');
}

function handleClick(screen: Screen, { column, row }: MouseEvent): void {
  const hit = hitTest(column, row);
  if (!hit || screen.shouldDropKey()) return;
  const { area, target } = hit;
  const hadFocus = area.pane === null || screen.view.getState().pane === area.pane;
  screen.view.setState({ note: null, ...(area.pane === null ? {} : { pane: area.pane }) });
  if (!target) return;
  if ('press' in target) runClickAction(screen, target.press);
  else handleRowClick(screen, target.steps, hadFocus);
}

function handleWheel(screen: Screen, { column, row }: MouseEvent, direction: 1 | -1): void {
  const area = hitTest(column, row)?.area;
  const steps = area?.wheelSteps(direction) ?? 0;
  // Even a move by zero steps would pause a followed log.
  if (!area || steps === 0) return;
  if (area.pane === null) moveFocusedCursor(screen, steps);
  else moveCursorIn(area.pane, screen, steps);
}

/** Returns the first screen row of the panes below the table, or null if there is no divider. */
function getDividerRow(screen: Screen): number | null {
  const { table, card, log } = screen.layout();
  const isPane = panesInTabOrder.some((pane) => pane === getFocus(screen.view.getState()));
  return isPane && table > 0 && card + log > 0 ? 1 + table : null;
}

/** Returns how many rows above the divider the click was: 0, or 1 on the table's blank last line. Null means a miss. */
function getDividerGrabOffset(screen: Screen, { column, row }: MouseEvent): number | null {
  const above = (getDividerRow(screen) ?? Number.NaN) - row;
  return above === 0 || (above === 1 && hitTest(column, row) === null) ? above : null;
}

export function createMouseHandler(screen: Screen): (event: MouseEvent) => void {
  let grabOffset: number | null = null;

  function drag(row: number, above: number): void {
    if (getDividerRow(screen) === null) return;
    const { needs } = screen.layout();
    screen.view.setState({ tableShare: heightToTableShare(row + above - 1, needs.rows - 2) });
  }

  return (event) => {
    if (event.kind === 'wheel up') handleWheel(screen, event, -1);
    else if (event.kind === 'wheel down') handleWheel(screen, event, 1);
    else if (event.kind === 'release') grabOffset = null;
    else if (event.kind === 'press') {
      grabOffset = getDividerGrabOffset(screen, event);
      if (grabOffset === null) handleClick(screen, event);
    } else if (grabOffset !== null) drag(event.row, grabOffset);
  };
}
