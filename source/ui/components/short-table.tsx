import { Text } from 'ink';
import inkTable from 'ink-table';
import { createContext, type ReactElement, type ReactNode, useContext } from 'react';
import { fitToWidth } from '../../text/width.ts';
import { stylesByTone } from '../core/theme.ts';
import { type Span, span } from '../text/lines.ts';
import { fitColumnWidths, type ShortTableProps, toCell } from './short-table-layout.ts';

// ink-table is CommonJS, so every bundler gives its module.exports as the default import.
const InkTable = inkTable.default;

/** ink-table gives its components only a text, so that text is the place of a cell in this list. */
const CellsContext = createContext<readonly Span[]>([]);

/** ink-table pads by string length, which misaligns wide characters, so the cells are padded already. */
function TableCell({ children }: { readonly children?: ReactNode }): ReactElement {
  const { text, tone } = useContext(CellsContext)[Number(children)] ?? span('');
  return <Text wrap="truncate" {...stylesByTone[tone]}>{` ${text} `}</Text>;
}

const renderNoBorder = (): null => null;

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
