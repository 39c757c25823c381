import type { MouseEvent } from '../../terminal/mouse.ts';
import { hitAt } from '../components/mouse-areas.tsx';
import type { Screen } from '../core/screen.ts';
import { getFocus } from '../core/view-state.ts';
import { panes, shareFor } from '../format/layout.ts';
import { getActivePageField } from '../router/content.ts';
import { showTab } from '../tabs/commands.ts';
import type { Press } from '../text/lines.ts';
import { getActiveField, handleKey } from './handle-key.ts';
import { move, moveIn } from './move.ts';

/** While a text field is open, a click neither adds to the text nor submits it. */
function press(screen: Screen, what: Press | ((screen: Screen) => void)): void {
  if (getActiveField(screen) !== null) return;
  if (typeof what === 'string') handleKey(what, screen);
  else if (typeof what === 'object') showTab(screen, what.tab);
  else what(screen);
}

/** Selects the row, or opens it if it is already selected. */
function clickRow(screen: Screen, steps: number, hadKeys: boolean): void {
  if (steps !== 0 || !hadKeys) move(screen, steps);
  // In this list, Enter applies to the row and not to the text field.
  else if (getActivePageField(screen)?.definition.movesRows) handleKey('enter', screen);
  else press(screen, 'enter');
}

function click(screen: Screen, { column, row }: MouseEvent): void {
  const hit = hitAt(column, row);
  if (!hit || screen.shouldDropKey()) return;
  const { area, spot } = hit;
  const hadKeys = area.pane === null || screen.view.getState().pane === area.pane;
  screen.view.setState({ note: null, ...(area.pane === null ? {} : { pane: area.pane }) });
  if (!spot) return;
  if ('press' in spot) press(screen, spot.press);
  else clickRow(screen, spot.steps, hadKeys);
}

function turnWheel(screen: Screen, { column, row }: MouseEvent, direction: 1 | -1): void {
  const area = hitAt(column, row)?.area;
  const steps = area?.wheelSteps(direction) ?? 0;
  // Even a move by zero steps would pause a followed log.
  if (!area || steps === 0) return;
  if (area.pane === null) move(screen, steps);
  else moveIn(area.pane, screen, steps);
}

/** Returns the first screen row of the panes below the table, or null if there is no divider. */
function lineBelowTable(screen: Screen): number | null {
  const { table, card, log } = screen.layout();
  const isPane = panes.some((pane) => pane === getFocus(screen.view.getState()));
  return isPane && table > 0 && card + log > 0 ? 1 + table : null;
}

/** Returns how far above the divider the mouse is, or null if it missed. The table's blank last line counts too. */
function grabbedAt(screen: Screen, { column, row }: MouseEvent): number | null {
  const above = (lineBelowTable(screen) ?? Number.NaN) - row;
  return above === 0 || (above === 1 && hitAt(column, row) === null) ? above : null;
}

export function createMouseHandler(screen: Screen): (event: MouseEvent) => void {
  let grabbed: number | null = null;

  function drag(row: number, above: number): void {
    if (lineBelowTable(screen) === null) return;
    const { notice, page } = screen.layout();
    screen.view.setState({ tableShare: shareFor(row + above - 1, page + notice) });
  }

  return (event) => {
    if (event.kind === 'wheel up') turnWheel(screen, event, -1);
    else if (event.kind === 'wheel down') turnWheel(screen, event, 1);
    else if (event.kind === 'release') grabbed = null;
    else if (event.kind === 'press') {
      grabbed = grabbedAt(screen, event);
      if (grabbed === null) click(screen, event);
    } else if (grabbed !== null) drag(event.row, grabbed);
  };
}
