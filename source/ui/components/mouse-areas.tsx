import { Box, type DOMElement, measureElement } from 'ink';
import { type ReactElement, type ReactNode, type RefObject, useEffect, useRef } from 'react';
import { displayWidth } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import type { Pane } from '../format/layout.ts';
import type { ClickAction, Line } from '../text/lines.ts';

/** A click either triggers a key or command, or moves the selection by a number of rows. */
type ClickTarget = { readonly press: ClickAction | ((screen: Screen) => void) } | { readonly steps: number };

interface MouseArea {
  /** A click gives the focus to this pane. It is null on a page. */
  readonly pane: Pane | null;
  /** The line and column are relative to the top left corner of the area. */
  readonly targetAt: (line: number, column: number) => ClickTarget | null;
  /** Returns how many steps one notch of the wheel moves, or 0 if the wheel does nothing here. */
  readonly wheelSteps: (direction: 1 | -1) => number;
}

interface MountedArea {
  readonly element: RefObject<DOMElement | null>;
  area: MouseArea;
}

/** Areas are measured only when the mouse is used. */
const mountedAreas = new Set<MountedArea>();

export function useMouseArea(area: MouseArea): RefObject<DOMElement | null> {
  const element = useRef<DOMElement>(null);
  const own = useRef<MountedArea>({ element, area });
  own.current.area = area;
  useEffect(() => {
    const { current } = own;
    mountedAreas.add(current);
    return () => void mountedAreas.delete(current);
  }, []);
  return element;
}

/** Returns the area and click target at a zero-based screen position, or null if there is no area. */
export function hitTest(
  column: number,
  row: number,
): { readonly area: MouseArea; readonly target: ClickTarget | null } | null {
  for (const { element, area } of mountedAreas) {
    if (!element.current) continue;
    const { x, y, width, height } = measureElement(element.current);
    const isInside = row >= y && row < y + height && column >= x && column < x + width;
    if (isInside) return { area, target: area.targetAt(row - y, column - x) };
  }
  return null;
}

export function findTextTarget(line: Line, column: number): ClickTarget | null {
  let end = 0;
  for (const { text, press } of line) {
    end += displayWidth(text);
    if (column < end) return press === undefined ? null : { press };
  }
  return null;
}

const linesPerWheelNotch = 3;

/** This step size applies to text and to lists that do not fit on the screen. */
export const scrollWheelSteps = (direction: 1 | -1): number => direction * linesPerWheelNotch;

interface VisibleRows {
  /** This holds the height in lines of every row, including those that are not visible. */
  readonly heights: readonly number[];
  readonly top: number;
  readonly end: number;
  readonly cursor: number;
}

export function findRowTarget({ heights, top, end, cursor }: VisibleRows, line: number): ClickTarget | null {
  let bottom = 0;
  for (let row = top; row < end; row++) {
    bottom += heights[row] ?? 1;
    if (line < bottom) return { steps: row - cursor };
  }
  return null;
}

/** The wheel moves one row at a time if all rows are visible. */
export const rowWheelSteps =
  ({ heights, top, end }: VisibleRows) =>
  (direction: 1 | -1): number =>
    end - top < heights.length ? scrollWheelSteps(direction) : direction;

interface ClickableRowsProps {
  readonly pane: Pane | null;
  readonly visible: VisibleRows;
  readonly children: ReactNode;
}

/** A click selects a row, and the wheel moves through the rows. */
export function ClickableRows({ pane, visible, children }: ClickableRowsProps): ReactElement {
  const area = useMouseArea({
    pane,
    targetAt: (line) => findRowTarget(visible, line),
    wheelSteps: rowWheelSteps(visible),
  });
  return (
    <Box ref={area} flexDirection="column" flexGrow={1} overflow="hidden">
      {children}
    </Box>
  );
}
