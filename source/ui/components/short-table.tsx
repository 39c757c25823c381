import { Text } from 'ink';
import inkTable from 'ink-table';
import { createContext, type ReactElement, type ReactNode, useContext } from 'react';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import { stylesByTone } from '../core/theme.ts';
import { type Span, span } from '../text/lines.ts';

// ink-table is CommonJS, so every bundler gives its module.exports as the default import.
const InkTable = inkTable.default;

/** ink-table gives its components only a text, so that text is the place of a cell in this list. */
const CellsContext = createContext<readonly Span[]>([]);

/** ink-table pads by string length, which misaligns wide characters, so the cells are padded already. */
function TableCell({ children }: { readonly children?: ReactNode }): ReactElement {
  const { text, tone } = useContext(CellsContext)[Number(children)] ?? span('');
  return <Text wrap="truncate" {...stylesByTone[tone]}>{` ${text} `}</Text>;
}

const toCell = (cell: string | Span = ''): Span => (typeof cell === 'string' ? span(cell) : cell);

const renderNoBorder = (): null => null;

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

function fitColumnWidths(props: ShortTableProps): readonly number[] {
  const widths = measureFullWidths(props);
  const widest = widths.indexOf(Math.max(...widths));
  const overflow = Math.max(0, sumColumnWidths(widths) - props.columns);
  return widths.map((width, index) => (index === widest ? Math.max(1, width - overflow) : width));
}

/** Draws a short table without a cursor, using ink-table. Long or live tables draw their own rows. */
export function ShortTable(props: ShortTableProps): ReactElement {
  const { headings, rows } = props;
  const widths = fitColumnWidths(props);
  const cells = [headings.map((text) => span(text, 'dim')), ...rows].flatMap((row) =>
    widths.map((width, column) => {
      const { text, tone } = toCell(row[column]);
      return span(fitToWidth(text, width), tone);
    }),
  );
  const keys = headings.map((_, column) => String(column));
  const data = rows.map((_, row) =>
    Object.fromEntries(keys.map((key, column) => [key, (row + 1) * keys.length + column])),
  );
  return (
    <CellsContext value={cells}>
      <InkTable data={data} columns={keys} cell={TableCell} header={TableCell} skeleton={renderNoBorder} />
    </CellsContext>
  );
}
