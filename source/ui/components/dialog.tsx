import { Box } from 'ink';
import type { ReactElement } from 'react';
import { getDialogTextHeight } from '../format/layout.ts';
import { TitleRule } from './lines.tsx';
import { findRowTarget, rowWheelSteps, scrollWheelSteps, useMouseArea } from './mouse-areas.tsx';

export interface DialogProps {
  readonly title: string;
  readonly columns: number;
  readonly rows: number;
  readonly lines: readonly ReactElement[];
  /** The index of the first visible line. */
  readonly top: number;
  /** The index of the selected line, or undefined if the dialog has only text. */
  readonly cursor?: number;
}

/** A full-width page over the table that scrolls by line. */
export function Dialog({ title, columns, rows, lines, top, cursor }: DialogProps): ReactElement {
  const capacity = getDialogTextHeight(rows);
  const end = Math.min(lines.length, top + capacity);
  const visible = { heights: lines.map(() => 1), top, end, cursor: cursor ?? 0 };
  const area = useMouseArea({
    pane: null,
    targetAt: (line) => (cursor === undefined ? null : findRowTarget(visible, line - 1)),
    wheelSteps: cursor === undefined ? scrollWheelSteps : rowWheelSteps(visible),
  });
  const rangeText = lines.length > capacity ? `${top + 1}–${end} of ${lines.length}` : '';
  return (
    <Box ref={area} flexDirection="column" height={rows} overflow="hidden">
      <TitleRule title={title} columns={columns} />
      <Box flexDirection="column" flexGrow={1} overflow="hidden">
        {lines.slice(top, end)}
      </Box>
      <TitleRule title={rangeText} columns={columns} />
    </Box>
  );
}
