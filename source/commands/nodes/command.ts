import { defineCommand } from '../command.ts';
import { parseNodeArguments } from '../usage.ts';

export const nodesCommand = defineCommand({
  name: 'nodes',
  group: 'cluster',
  text: '[NODE…]',
  summary: 'list nodes and their health',
  options: {},
  refusesOnce: null,
  read: (_values, words) => parseNodeArguments(words),
  async run(program, named, shutdown) {
    const { flags } = program;
    const nodes = named.length === 0 ? flags.nodes : [...named, ...(flags.nodes ?? [])];
    return (await import('./run.ts')).printNodesOnce({ ...program, flags: { ...flags, nodes } }, shutdown);
  },
});
