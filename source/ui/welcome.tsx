import { Box, render, Text, useInput, usePaste, useWindowSize } from 'ink';
import type { ReactElement } from 'react';
import type { InkTerminal } from '../terminal/ink-terminal.ts';
import { unmountInk } from '../terminal/restore.ts';
import type { Shutdown } from '../terminal/shutdown.ts';
import { wrapWords } from '../text/width.ts';
import { LineList, PaneLines } from './components/lines.tsx';
import { FramedPane } from './components/pane.tsx';
import { ShortTable } from './components/short-table.tsx';
import { canTableFit } from './components/short-table-layout.ts';
import { splitInputIntoKeys } from './input/keys.ts';
import { buildInkOptions } from './start.tsx';
import { frameColumns } from './text/edges.ts';
import { keyChoiceLines, sectionLine, toKeyChoice, withSectionTitle } from './text/frame-lines.ts';
import { type Line, toLine } from './text/lines.ts';

export type WelcomeChoice = 'practice' | 'deploy' | 'quit';

export interface MissingSetupInfo {
  readonly message: string;
  readonly searched: readonly { readonly place: string; readonly result: string }[];
  /** This says how to fix the problem, or is null if the list of locations is enough. */
  readonly hint: string | null;
  /** True if creating a cluster would help. */
  readonly isWithoutCluster: boolean;
}

export interface WelcomeScreenProps {
  readonly missing: MissingSetupInfo;
  readonly onChoice: (choice: WelcomeChoice) => void;
}

function Paragraph({ text, columns }: { readonly text: string; readonly columns: number }): ReactElement {
  return <PaneLines lines={wrapWords(text, columns - 2).map((line) => toLine(line))} />;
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

const minWidthForNotes = 58;

/** The keys appear right below the text. If the terminal is too short, the text is cut and the keys stay. */
function welcomeKeyLines({ isWithoutCluster }: MissingSetupInfo, columns: number): readonly Line[] {
  const choices = [
    toKeyChoice('p', 'practice cluster', 'try everything on simulated nodes'),
    ...(isWithoutCluster ? [toKeyChoice('d', 'deploy a cluster', 'on machines that have booted the Talos ISO')] : []),
    toKeyChoice('q', 'quit'),
  ];
  const fitting = columns < minWidthForNotes ? choices.map((choice) => ({ ...choice, cost: '' })) : choices;
  return withSectionTitle('what now', keyChoiceLines(fitting, columns));
}

const title = sectionLine('talos-tui', 'watch and maintain Talos clusters');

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
  const width = columns - frameColumns;
  return (
    <Box flexDirection="column" width="100%" height={rows} overflow="hidden">
      <FramedPane title={title} isFocused columns={columns} rows={rows}>
        <Box flexDirection="column" overflow="hidden">
          <Box flexDirection="column" flexShrink={0}>
            <Paragraph text={missing.message} columns={width} />
            <Text> </Text>
            <SearchedLocations missing={missing} columns={width} />
            {missing.hint !== null && <Text> </Text>}
            {missing.hint !== null && <Paragraph text={missing.hint} columns={width} />}
          </Box>
        </Box>
        <Box flexDirection="column" flexShrink={0}>
          <LineList lines={welcomeKeyLines(missing, width)} />
        </Box>
      </FramedPane>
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
