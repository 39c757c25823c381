import { defineCommand, type OptionValues } from '../command.ts';
import { parseNodeArguments } from '../usage.ts';

const supportOptions = {
  output: { type: 'string', short: 'O', value: 'FILE', help: 'where to write the bundle' },
  'no-encryption': {
    type: 'boolean',
    help: 'do not encrypt the bundle; by default, talosctl 1.14+ encrypts it for Sidero Labs',
  },
} as const;

function parseSupportFlags(values: OptionValues<typeof supportOptions>, words: readonly string[]) {
  return {
    /** Node names or addresses. An empty list means all nodes. */
    nodes: parseNodeArguments(words),
    /** If this is null, a file with a generated name is written to the working directory. */
    file: values.output ?? null,
    /** If false, the bundle is not encrypted for Sidero Labs, even if this talosctl would do so by default. */
    encrypts: values['no-encryption'] !== true,
  };
}

export type SupportFlags = Readonly<ReturnType<typeof parseSupportFlags>>;

export const supportCliCommand = defineCommand({
  name: 'support',
  group: 'cluster',
  text: '[NODE…]',
  summary: 'collect a support bundle',
  options: supportOptions,
  read: parseSupportFlags,
  run: async (program, request, shutdown) => (await import('./run.ts')).runSupport(program, request, shutdown),
});
