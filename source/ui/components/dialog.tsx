import type { ReactElement } from 'react';
import { formatRange, getDialogTextHeight } from '../format/layout.ts';
import { sectionLine } from '../text/frame-lines.ts';
import { asideSpan } from '../text/lines.ts';
import { findRowTarget, rowWheelSteps, scrollWheelSteps, useMouseArea } from './mouse-areas.tsx';
import { PagePane } from './pane.tsx';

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
  const foot = [asideSpan(formatRange(top, end, lines.length))];
  return (
    <PagePane area={area} title={sectionLine(title)} foot={foot} columns={columns} rows={rows}>
      {lines.slice(top, end)}
    </PagePane>
  );
}
