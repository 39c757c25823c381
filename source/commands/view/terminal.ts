import type { ReadStream, WriteStream } from 'node:tty';
import { type InkTerminal, openInkTerminal } from '../../terminal/ink-terminal.ts';
import { openOutput, type TerminalOutput } from '../../terminal/output.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';

/** The terminal of the live view. */
export interface ViewTerminal {
  readonly terminal: InkTerminal;
  readonly output: TerminalOutput;
  readonly colours: boolean;
}

/** Takes the terminal, until the program ends. Programs that ask the user something in it do so before. */
export function takeTerminal(framesPerSecond: number, shutdown: Shutdown): ViewTerminal {
  const stdin = process.stdin as ReadStream;
  const stdout = process.stdout as WriteStream;
  const colours = !process.env.NO_COLOR && !/^vt\d/.test(process.env.TERM ?? '');
  // Ink takes the cursor to be in the first column; the alternate screen starts where it stood on the other one.
  stdout.write('\r');
  const output = openOutput(stdout);
  const terminal = openInkTerminal({ stdin, stdout, output, framesPerSecond, environment: process.env });
  // While the screen closes and the processes end, the last answers of the terminal come.
  shutdown.onCleanUp('screen', () => void terminal.close());
  shutdown.onCleanUp('output', terminal.leave);
  shutdown.onCleanUp('output', terminal.close);
  shutdown.onCleanUp('output', output.close);
  return { terminal, output, colours };
}
