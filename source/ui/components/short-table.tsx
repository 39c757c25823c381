import { Text } from 'ink';
import inkTable from 'ink-table';
import { createContext, type ReactElement, type ReactNode, useContext } from 'react';
import { displayWidth, fitToWidth } from '../../text/width.ts';

// ink-table is CommonJS, so every bundler gives its module.exports as the default import.
const InkTable = inkTable.default;

/** A heading component gets no column index, so it finds its width through the list of headings. */
const ColumnWidthsContext = createContext<readonly number[]>([]);
const HeadingsContext = createContext<readonly string[]>([]);

/**
 * ink-table pads by string length, which misaligns wide characters, and its components cannot be replaced once it is
 * created. So these components pad by display width themselves and get the widths from a context.
 */
function TableCell({ column, children }: { readonly column: number; readonly children?: ReactNode }): ReactElement {
  const width = useContext(ColumnWidthsContext)[column] ?? 0;
  return <Text wrap="truncate">{` ${fitToWidth(String(children).trim(), width)} `}</Text>;
}

function TableHeading({ children }: { readonly children?: ReactNode }): ReactElement {
  const heading = String(children).trim();
  const column = useContext(HeadingsContext).indexOf(heading);
  const width = useContext(ColumnWidthsContext)[column] ?? displayWidth(heading);
  return <Text dimColor wrap="truncate">{` ${fitToWidth(heading, width)} `}</Text>;
}

const renderNoBorder = (): null => null;

export interface ShortTableProps {
  readonly headings: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** The total width in terminal columns. If space is short, the widest column is cut. */
  readonly columns: number;
}

/** ink-table adds a space on both sides of a cell. */
const cellPadding = 2;

const measureFullWidths = ({ headings, rows }: Omit<ShortTableProps, 'columns'>): readonly number[] =>
  headings.map((heading, index) =>
    Math.max(displayWidth(heading), ...rows.map((row) => displayWidth(row[index] ?? ''))),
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
  const data = rows.map((row) => Object.fromEntries(headings.map((heading, index) => [heading, row[index] || ' '])));
  return (
    <HeadingsContext value={headings}>
      <ColumnWidthsContext value={fitColumnWidths(props)}>
        <InkTable
          data={data}
          columns={[...headings]}
          cell={TableCell}
          header={TableHeading}
          skeleton={renderNoBorder}
        />
      </ColumnWidthsContext>
    </HeadingsContext>
  );
}
