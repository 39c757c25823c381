import { type AnyCommand, defineCommand } from '../command.ts';
import { rejectExtraArguments, usageError } from '../usage.ts';

const supportedShells = ['bash', 'zsh', 'fish'] as const;

/** Requests either a shell's completion script, or completions for a line whose last word is incomplete. */
export type CompletionRequest =
  { readonly shell: (typeof supportedShells)[number] } | { readonly line: readonly string[] };

export const completionCommand: AnyCommand = defineCommand({
  name: 'completion',
  group: 'setup',
  text: 'bash|zsh|fish',
  choices: supportedShells,
  summary: 'print a shell completion script',
  options: {},
  takesEmptyWords: true,
  read(_values, [name, ...words]): CompletionRequest {
    if (name === 'line') return { line: words };
    rejectExtraArguments('completion', words, ': it takes one shell');
    const shell = supportedShells.find((candidate) => candidate === name);
    if (shell === undefined) throw usageError(`completion takes ${supportedShells.join(', ')}`);
    return { shell };
  },
  run: async (_program, request, shutdown) => (await import('./run.ts')).runCompletion(request, shutdown),
});
