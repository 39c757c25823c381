import { printMessage, restoreTerminal } from '../terminal/restore.ts';
import { createShutdown, type Shutdown } from '../terminal/shutdown.ts';
import { AppError, exitCodes, explained } from '../text/errors.ts';
import type { Arguments } from './arguments.ts';
import { pointingToHelp } from './usage.ts';

/** Child processes keep the program running, so they are ended first, whatever was thrown. */
function fail(error: unknown, { page }: Arguments, shutdown: Shutdown): void {
  if (!(error instanceof AppError)) {
    shutdown.begin({ kind: 'bug', error });
    return;
  }
  const exitCode = error.kind === 'configuration' ? exitCodes.usage : exitCodes.nothingRead;
  shutdown.begin({ kind: 'quit', exitCode, message: explained(pointingToHelp(error, page?.name ?? null)) });
}

/** Runs a command. There is one way out of the program: the shutdown. */
export async function main(args: Arguments): Promise<void> {
  const { command, request, program } = args;
  // Lines change nothing of the terminal, and no escape sequence may get between them.
  const restore = command.draws?.(request) ? restoreTerminal : () => true;
  const { debug } = program;
  const shutdown = createShutdown({ process, restoreTerminal: restore, print: printMessage, debug });
  shutdown.listen();
  await command.run(program, request, shutdown).catch((error: unknown) => fail(error, args, shutdown));
}
