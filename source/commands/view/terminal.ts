import type { ReadStream, WriteStream } from 'node:tty';
import { spellOutKeySymbols } from '../../domain/base/custom-keys.ts';
import { canShowUtf8 } from '../../terminal/charset.ts';
import { type InkTerminal, openInkTerminal } from '../../terminal/ink-terminal.ts';
import { openTerminalOutput, type TerminalOutput } from '../../terminal/output.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';

export interface ViewTerminal {
  readonly terminal: InkTerminal;
  readonly output: TerminalOutput;
  readonly colours: boolean;
}

/** Takes over the terminal until the program ends. Programs that prompt the user must run before this. */
export function takeOverTerminal(framesPerSecond: number, shutdown: Shutdown): ViewTerminal {
  const stdin = process.stdin as ReadStream;
  const stdout = process.stdout as WriteStream;
  const colours = !process.env.NO_COLOR && !/^vt\d/.test(process.env.TERM ?? '');
  if (!canShowUtf8(process.env)) spellOutKeySymbols();
  // Moves the cursor to the first column, as Ink expects. Entering the alternate screen does not move it.
  stdout.write('\r');
  const output = openTerminalOutput(stdout);
  const terminal = openInkTerminal({ stdin, stdout, output, framesPerSecond, environment: process.env });
  // Closing starts early, so that the terminal's last responses arrive while the screen and processes end.
  shutdown.onCleanUp('screen', () => void terminal.close());
  shutdown.onCleanUp('output', terminal.leave);
  shutdown.onCleanUp('output', terminal.close);
  shutdown.onCleanUp('output', output.close);
  return { terminal, output, colours };
}
