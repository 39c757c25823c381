import type { EntryNames } from './names.ts';

interface ShellCommand {
  /** The first one is the name of the command. */
  readonly names: EntryNames;
  readonly description: string;
  /** What follows the name in the line to copy. */
  readonly words: readonly string[];
  /** True if it needs the options that select the open cluster. */
  readonly isOfCluster?: true;
}

/** The commands that have no page here. The palette shows their command line, and copies it. */
export const shellCommands: readonly ShellCommand[] = [
  {
    names: ['deploy', 'bootstrap', 'join', 'create', 'add node'],
    description: 'create a cluster, or add machines to one',
    words: [],
    isOfCluster: true,
  },
  {
    names: ['talosconfig'],
    description: 'renew an expired talosconfig from the cluster’s secrets',
    words: ['--from', 'secrets.yaml'],
    isOfCluster: true,
  },
  { names: ['trust'], description: 'allow ./config.json to run programs and set hosts', words: [] },
  {
    names: ['completion', 'bash', 'zsh', 'fish'],
    description: 'print the completion script for bash, zsh or fish',
    words: ['bash'],
  },
  { names: ['docs', 'manual', 'man'], description: 'read the manual', words: [] },
];
