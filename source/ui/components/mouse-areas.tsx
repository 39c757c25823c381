import { Box, type DOMElement, measureElement } from 'ink';
import { type ReactElement, type ReactNode, type RefObject, useEffect, useRef } from 'react';
import { displayWidth } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import type { Pane } from '../format/layout.ts';
import type { Line, Press } from '../text/lines.ts';

/** What a click does: a text or a place stands for something, and a row is so many steps from the selected one. */
type Spot = { readonly press: Press | ((screen: Screen) => void) } | { readonly steps: number };

/** A part of the screen that the mouse can use. */
interface MouseArea {
  /** The pane that a click gives the keys to; null on a page. */
  readonly pane: Pane | null;
  /** @param line - from the top of the area, as is the column from its left edge */
  readonly spotAt: (line: number, column: number) => Spot | null;
  /** How many steps the wheel moves at a time; 0 for none. */
  readonly notch: (direction: 1 | -1) => number;
}

interface Mounted {
  readonly element: RefObject<DOMElement | null>;
  area: MouseArea;
}

/** Those on the screen. Nothing is measured before the mouse is used. */
const mounted = new Set<Mounted>();

/** @returns a ref for the box that is the area */
export function useMouseArea(area: MouseArea): RefObject<DOMElement | null> {
  const element = useRef<DOMElement>(null);
  const own = useRef<Mounted>({ element, area });
  own.current.area = area;
  useEffect(() => {
    const { current } = own;
    mounted.add(current);
    return () => void mounted.delete(current);
  }, []);
  return element;
}

/** The area at this place of the screen, from 0, and what a click does there; null if the mouse does nothing there. */
export function hitAt(column: number, row: number): { readonly area: MouseArea; readonly spot: Spot | null } | null {
  for (const { element, area } of mounted) {
    if (!element.current) continue;
    const { x, y, width, height } = measureElement(element.current);
    const isIn = row >= y && row < y + height && column >= x && column < x + width;
    if (isIn) return { area, spot: area.spotAt(row - y, column - x) };
  }
  return null;
}

/** What the text at this column stands for. */
export function textAt(line: Line, column: number): Spot | null {
  let end = 0;
  for (const { text, press } of line) {
    end += displayWidth(text);
    if (column < end) return press === undefined ? null : { press };
  }
  return null;
}

const textNotch = 3;

/** For text, and for a list that goes on above or below. */
export const notchOfText = (direction: 1 | -1): number => direction * textNotch;

/** The visible part of a list. */
interface VisibleRows {
  /** Lines per row, also of those that are not visible. */
  readonly heights: readonly number[];
  readonly top: number;
  readonly end: number;
  readonly cursor: number;
}

export function rowAt({ heights, top, end, cursor }: VisibleRows, line: number): Spot | null {
  let bottom = 0;
  for (let row = top; row < end; row++) {
    bottom += heights[row] ?? 1;
    if (line < bottom) return { steps: row - cursor };
  }
  return null;
}

/** One row at a time, if all are visible. */
export const notchOfRows =
  ({ heights, top, end }: VisibleRows) =>
  (direction: 1 | -1): number =>
    end - top < heights.length ? notchOfText(direction) : direction;

interface Props {
  readonly pane: Pane | null;
  readonly visible: VisibleRows;
  readonly children: ReactNode;
}

/** The rows of a list: a click selects one, the wheel moves through them. */
export function MouseRows({ pane, visible, children }: Props): ReactElement {
  const area = useMouseArea({
    pane,
    spotAt: (line) => rowAt(visible, line),
    notch: notchOfRows(visible),
  });
  return (
    <Box ref={area} flexDirection="column" flexGrow={1} overflow="hidden">
      {children}
    </Box>
  );
}
