import { defineCommand, type Values } from '../command.ts';
import { nodesOf, usage } from '../usage.ts';

const options = {
  output: { type: 'string', short: 'O', value: 'FILE', help: 'where to write the bundle' },
  'no-encryption': {
    type: 'boolean',
    help: 'do not encrypt the bundle; by default, talosctl 1.14+ encrypts it for Sidero Labs',
  },
} as const;

function read(values: Values<typeof options>, words: readonly string[]) {
  if (values.output === '') throw usage('--output needs a non-empty path');
  return {
    /** Names or addresses. None: all nodes. */
    nodes: nodesOf(words),
    /** Null: a generated name in the working directory. */
    file: values.output ?? null,
    /** False: not encrypted for Sidero Labs, where this talosctl would. */
    encrypts: values['no-encryption'] !== true,
  };
}

/** What `talos-tui support` collects, as typed. */
export type SupportFlags = Readonly<ReturnType<typeof read>>;

export const support = defineCommand({
  name: 'support',
  group: 'cluster',
  words: '[NODE…]',
  summary: 'collect a support bundle',
  options,
  read,
  run: async (program, request, shutdown) => (await import('./run.ts')).runSupport(program, request, shutdown),
});
