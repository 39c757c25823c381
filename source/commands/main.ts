import { printExitMessage, restoreTerminal } from '../terminal/restore.ts';
import { createShutdown, type Shutdown, type ShutdownProcess } from '../terminal/shutdown.ts';
import { AppError, exitCodes, formatAppError } from '../text/errors.ts';
import type { ParsedArguments } from './arguments.ts';
import { withCommandHelpHint } from './usage.ts';

/** Every error goes through the shutdown, because child processes would keep the program running. */
function shutDownWithError(error: unknown, { page }: ParsedArguments, shutdown: Shutdown): void {
  if (!(error instanceof AppError)) {
    shutdown.begin({ kind: 'bug', error });
    return;
  }
  const exitCode = error.kind === 'configuration' ? exitCodes.usage : exitCodes.nothingRead;
  shutdown.begin({ kind: 'quit', exitCode, message: formatAppError(withCommandHelpHint(error, page?.name ?? null)) });
}

/** Runs a command. The program exits only through the shutdown. */
export async function main(args: ParsedArguments, host: ShutdownProcess = process): Promise<void> {
  const { command, request, program } = args;
  // Only a command that draws restores the terminal, because escape sequences must not end up in plain output.
  const restore = command.draws?.(request) ? restoreTerminal : () => true;
  const { debug } = program;
  const shutdown = createShutdown({ process: host, restoreTerminal: restore, print: printExitMessage, debug });
  shutdown.listen();
  await command.run(program, request, shutdown).catch((error: unknown) => shutDownWithError(error, args, shutdown));
}
