import { Box, render, Text, useInput, usePaste, useWindowSize } from 'ink';
import inkTable from 'ink-table';
import { createContext, type ReactElement, type ReactNode, useContext } from 'react';
import type { InkTerminal } from '../terminal/ink-terminal.ts';
import { unmountInk } from '../terminal/restore.ts';
import type { Shutdown } from '../terminal/shutdown.ts';
import { displayWidth, fitToWidth, wrapWords } from '../text/width.ts';
import { LineList, LineText } from './components/lines.tsx';
import { splitInputIntoKeys } from './input/keys.ts';
import { buildInkOptions } from './start.tsx';
import { blankLine, type Line, span } from './text/lines.ts';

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
  /** This is the total width in terminal columns. If space is short, the widest column is cut. */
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

export type WelcomeChoice = 'practice' | 'deploy' | 'quit';

export interface MissingSetupInfo {
  readonly message: string;
  readonly searched: readonly { readonly place: string; readonly result: string }[];
  /** This says how to fix the problem, or is null if the list of locations is enough. */
  readonly hint: string | null;
  /** This is true if creating a cluster would help. */
  readonly isWithoutCluster: boolean;
}

export interface WelcomeScreenProps {
  readonly missing: MissingSetupInfo;
  readonly onChoice: (choice: WelcomeChoice) => void;
}

function Paragraph({ text, columns }: { readonly text: string; readonly columns: number }): ReactElement {
  return (
    <>
      {wrapWords(text, columns - 2).map((line, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: lines of one text have no other identity.
        <Text key={index} wrap="truncate">{` ${line}`}</Text>
      ))}
    </>
  );
}

/** Falls back to wrapped lines if the table is too wide, because a cut path is useless. */
function SearchedLocations({ missing, columns }: Pick<WelcomeScreenProps, 'missing'> & { readonly columns: number }) {
  const table = {
    headings: ['searched, in this order', 'found'],
    rows: missing.searched.map(({ place, result }) => [place, result]),
    columns,
  };
  if (canTableFit(table)) return <ShortTable {...table} />;
  return missing.searched.map(({ place, result }) => (
    <Paragraph key={place} text={`- ${place}: ${result}`} columns={columns} />
  ));
}

/** The keys appear right below the text. If the terminal is too short, the text is cut and the keys stay. */
function welcomeKeyLines({ isWithoutCluster }: MissingSetupInfo): readonly Line[] {
  const choice = (key: string, text: string, note = ''): Line => [
    span(` ${key}`, 'accent'),
    span(` ${text}`),
    span(note, 'dim'),
  ];
  return [
    blankLine,
    choice('p', 'practice cluster', ': try everything on simulated nodes'),
    ...(isWithoutCluster ? [choice('d', 'deploy a cluster', ' on machines that have booted the Talos ISO')] : []),
    choice('q', 'quit'),
  ];
}

/** If there is no cluster to read, this screen shows what is missing and how to try the program anyway. */
export function WelcomeScreen({ missing, onChoice }: WelcomeScreenProps): ReactElement {
  const { columns, rows } = useWindowSize();
  useInput((input, key) => {
    for (const name of splitInputIntoKeys(input, key)) {
      if (name === 'p') onChoice('practice');
      if (name === 'd' && missing.isWithoutCluster) onChoice('deploy');
      if (name === 'q' || name === 'ctrl+c') onChoice('quit');
    }
  });
  usePaste(() => {});
  return (
    <Box flexDirection="column" width="100%" height={rows} overflow="hidden">
      <Box flexDirection="column" overflow="hidden">
        <Box flexDirection="column" flexShrink={0}>
          <LineText line={[span(' talos-tui', 'accent'), span(' · watch and maintain Talos clusters', 'dim')]} />
          <Text> </Text>
          <Paragraph text={missing.message} columns={columns} />
          <Text> </Text>
          <SearchedLocations missing={missing} columns={columns} />
          {missing.hint === null ? null : (
            <>
              <Text> </Text>
              <Paragraph text={missing.hint} columns={columns} />
            </>
          )}
        </Box>
      </Box>
      <Box flexDirection="column" flexShrink={0}>
        <LineList lines={welcomeKeyLines(missing)} />
      </Box>
    </Box>
  );
}

export interface ShowWelcomeOptions {
  readonly terminal: InkTerminal;
  readonly missing: MissingSetupInfo;
  readonly shutdown: Shutdown;
}

/** Shows what is missing and waits for the user's choice. Closes the screen before it resolves. */
export async function showWelcomeScreen({ terminal, missing, shutdown }: ShowWelcomeOptions): Promise<WelcomeChoice> {
  const { promise, resolve } = Promise.withResolvers<WelcomeChoice>();
  const instance = render(<WelcomeScreen missing={missing} onChoice={resolve} />, buildInkOptions(terminal));
  shutdown.onCleanUp('screen', () => unmountInk(instance));
  const choice = await promise;
  await unmountInk(instance);
  return choice;
}
