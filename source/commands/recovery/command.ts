import { defineCommand } from '../command.ts';
import { needsTerminal, nodesOf, usage } from '../usage.ts';

export const replace = defineCommand({
  name: 'replace',
  group: 'change',
  words: 'NODE',
  summary: 'remove a dead machine from etcd and Kubernetes, so that a new one can join',
  details:
    'Saves an etcd snapshot, then removes the etcd member and the Node object, each after you typed its name. If it was interrupted, run it again (talos-tui docs backup).',
  options: {},
  refusesOnce: 'it asks before each step',
  checksAllNodes: true,
  read({ nodes, json }, words): string {
    const [node, ...others] = nodesOf([...words, ...(nodes ?? [])]);
    if (node === undefined) throw usage('replace needs a node', 'run: talos-tui replace NODE');
    if (others.length > 0) throw usage('replace takes one node at a time', 'run it once for each node');
    if (json) throw usage('--json does not work with replace');
    return node;
  },
  async run(program, node, shutdown) {
    needsTerminal('replace asks for names');
    return (await import('./replace.ts')).runReplace(program, node, shutdown);
  },
});
