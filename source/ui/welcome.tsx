import { Box, render, Text, useInput, usePaste, useWindowSize } from 'ink';
import type { ReactElement } from 'react';
import type { InkTerminal } from '../terminal/ink-terminal.ts';
import { unmountInk } from '../terminal/restore.ts';
import type { Shutdown } from '../terminal/shutdown.ts';
import { wrapWords } from '../text/width.ts';
import { LineList, LineText } from './components/lines.tsx';
import { canTableFit, ShortTable } from './components/short-table.tsx';
import { splitInputIntoKeys } from './input/keys.ts';
import { buildInkOptions } from './start.tsx';
import { blankLine, type Line, span } from './text/lines.ts';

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
