import type { PaletteEntryNames } from '../../views/view.ts';

interface ShellCommand {
  /** The first name is the command itself. */
  readonly names: PaletteEntryNames;
  readonly description: string;
  /** These arguments follow the name in the copied command line. */
  readonly args: readonly string[];
  /** Set if the command needs the options that select the open cluster. */
  readonly isOfCluster?: true;
}

/** These commands have no page in the UI, so the palette shows and copies their command lines. */
export const shellOnlyCommands: readonly ShellCommand[] = [
  {
    names: ['deploy', 'bootstrap', 'join', 'create', 'add node'],
    description: 'create a cluster, or add machines to one',
    args: [],
    isOfCluster: true,
  },
  {
    names: ['talosconfig'],
    description: 'renew an expired talosconfig from the cluster’s secrets',
    args: ['--from', 'secrets.yaml'],
    isOfCluster: true,
  },
  { names: ['trust'], description: 'allow ./config.json to run programs and set hosts', args: [] },
  {
    names: ['completion', 'bash', 'zsh', 'fish'],
    description: 'print the completion script for bash, zsh or fish',
    args: ['bash'],
  },
  { names: ['docs', 'manual', 'man'], description: 'read the manual', args: [] },
];
