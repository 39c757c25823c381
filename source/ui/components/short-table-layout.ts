import { displayWidth } from '../../text/width.ts';
import { type Span, span } from '../text/lines.ts';

export const toCell = (cell: string | Span = ''): Span => (typeof cell === 'string' ? span(cell) : cell);

export interface ShortTableProps {
  readonly headings: readonly string[];
  readonly rows: readonly (readonly (string | Span)[])[];
  /** The total width in terminal columns. If space is short, the widest column is cut. */
  readonly columns: number;
}

/** ink-table adds a space on both sides of a cell. */
const cellPadding = 2;

const measureFullWidths = ({ headings, rows }: Omit<ShortTableProps, 'columns'>): readonly number[] =>
  headings.map((heading, index) =>
    Math.max(displayWidth(heading), ...rows.map((row) => displayWidth(toCell(row[index]).text))),
  );

const sumColumnWidths = (widths: readonly number[]): number =>
  widths.reduce((sum, width) => sum + width + cellPadding, 0);

export function canTableFit(props: ShortTableProps): boolean {
  return sumColumnWidths(measureFullWidths(props)) <= props.columns;
}

export function fitColumnWidths(props: ShortTableProps): readonly number[] {
  const widths = measureFullWidths(props);
  const widest = widths.indexOf(Math.max(...widths));
  const overflow = Math.max(0, sumColumnWidths(widths) - props.columns);
  return widths.map((width, index) => (index === widest ? Math.max(1, width - overflow) : width));
}
