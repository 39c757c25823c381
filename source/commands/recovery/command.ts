import { defineCommand, overrideOption } from '../command.ts';
import { parseNodeArguments, requireTerminal, usageError } from '../usage.ts';

export const replaceCommand = defineCommand({
  name: 'replace',
  group: 'change',
  text: 'NODE',
  summary: 'remove a dead node from etcd and Kubernetes, so that a new one can join',
  details:
    'First checks that the node is dead. If Kubernetes still reports the node as Ready, the command waits up to two minutes for that to change.\nIt then saves an etcd snapshot and removes the etcd member and the Node object. You confirm each removal by typing the name. If the command is interrupted, run it again.\nSee also: talos-tui docs backup',
  options: { 'dry-run': { type: 'boolean', help: 'only print the steps and any blockers' }, override: overrideOption },
  refusesOnce: '--dry-run prints what would be done',
  checksAllNodes: true,
  read({ nodes, json, 'dry-run': isDryRun = false, override: overrides = [] }, words) {
    const [node, ...others] = parseNodeArguments([...words, ...(nodes ?? [])]);
    if (node === undefined) throw usageError('replace needs a node', 'run: talos-tui replace NODE');
    if (others.length > 0) throw usageError('replace takes one node at a time', 'run it once for each node');
    if (json && !isDryRun) throw usageError('--json works only with --dry-run');
    return { node, isDryRun, overrides };
  },
  async run(program, { node, isDryRun, overrides }, shutdown) {
    if (!isDryRun) requireTerminal('replace asks for names');
    const { runReplace, runReplaceDryRun } = await import('./replace.ts');
    return (isDryRun ? runReplaceDryRun : runReplace)(program, node, overrides, shutdown);
  },
});
