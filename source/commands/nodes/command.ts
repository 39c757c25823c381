import { defineCommand } from '../command.ts';
import { parseNodeArguments, usageError } from '../usage.ts';

export const nodesCommand = defineCommand({
  name: 'nodes',
  group: 'cluster',
  text: '[NODE…]',
  summary: 'list nodes and their health',
  options: {},
  refusesOnce: null,
  takesContexts: true,
  read: (_values, words) => parseNodeArguments(words),
  async run(program, named, shutdown) {
    const { flags } = program;
    if (program.contexts && named.length > 0) throw usageError('nodes can be named only with one context');
    const nodes = named.length === 0 ? flags.nodes : [...named, ...(flags.nodes ?? [])];
    if (program.contexts) return (await import('./several.ts')).printEachContextOnce(program, shutdown);
    return (await import('./run.ts')).printNodesOnce(
      { ...program, flags: { ...flags, nodes } },
      shutdown,
      !program.json,
    );
  },
});
