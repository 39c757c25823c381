import type { PlannedCommand } from '../domain/preflight/plan.ts';
import { ownProgram } from '../domain/preflight/planned-commands.ts';
import { buildArguments, type Identity } from '../talosctl/commands.ts';
import { quoteForShell } from '../text/shell-quote.ts';

/** The words of a command, the program first: exactly what is started. */
export function shownWords(
  { program, command, endpoint, node }: PlannedCommand,
  identity: Identity,
): readonly string[] {
  if (program === ownProgram) {
    const { talosconfig, context, by } = identity;
    // With a jump host, this talosconfig is on that machine.
    return [program, ...command, ...(by ? [] : ['--talosconfig', talosconfig]), '--context', context];
  }
  return [program, ...buildArguments(command, { endpoint, nodes: [node] }, identity)];
}

/** The exact command line, as one would type it into a shell. */
export function shownCommand(command: PlannedCommand, identity: Identity): string {
  const line = quoteForShell(shownWords(command, identity));
  return identity.by && command.program !== ownProgram ? quoteForShell([...identity.by, line]) : line;
}
