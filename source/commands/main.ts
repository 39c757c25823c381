import type { ProgramOptions } from '../program/program-options.ts';
import { printExitMessage, restoreTerminal } from '../terminal/restore.ts';
import { createShutdown, type Shutdown, type ShutdownProcess } from '../terminal/shutdown.ts';
import { AppError, exitCodes, formatAppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { ParsedArguments } from './arguments.ts';
import { usageError, withCommandHelpHint } from './usage.ts';

/** Every error goes through the shutdown, because child processes would keep the program running. */
function shutDownWithError(error: unknown, { page }: ParsedArguments, shutdown: Shutdown): void {
  if (!(error instanceof AppError)) {
    shutdown.begin({ kind: 'bug', error });
    return;
  }
  const exitCode = error.kind === 'configuration' ? exitCodes.usage : exitCodes.nothingRead;
  shutdown.begin({ kind: 'quit', exitCode, message: formatAppError(withCommandHelpHint(error, page?.name ?? null)) });
}

/** @throws AppError `configuration` if `--context` names several, and the command takes one */
async function withContexts({ command, program }: ParsedArguments): Promise<ProgramOptions> {
  const { context: typed = '', nodes, endpoints, ca, folder } = program.flags;
  if (typed !== 'all' && !typed.includes(',')) return program;
  const { resolveContextList } = await import('../program/contexts/several-contexts.ts');
  const several = await resolveContextList(program, typed);
  if (!several?.contexts) return program;
  if (!command.takesContexts)
    throw usageError(
      `${command.name} takes exactly one context`,
      `choose one of: ${sanitizeLine(several.contexts.join(', '))}; talos-tui --once checks several`,
    );
  if (nodes || endpoints || ca || folder)
    throw usageError('--nodes, --endpoints, --ca and --folder work only with one context');
  return several;
}

/** Runs a command. The program exits only through the shutdown. */
export async function main(args: ParsedArguments, host: ShutdownProcess = process): Promise<void> {
  const { command, request, program } = args;
  // Only a command that draws restores the terminal, because escape sequences must not end up in plain output.
  const restore = command.draws?.(request) ? restoreTerminal : () => true;
  const { debug } = program;
  const shutdown = createShutdown({ process: host, restoreTerminal: restore, print: printExitMessage, debug });
  shutdown.listen();
  await withContexts(args)
    .then((chosen) => command.run(chosen, request, shutdown))
    .catch((error: unknown) => shutDownWithError(error, args, shutdown));
}
