import { validateContextName } from '../../domain/kubeconfig/plan-kubeconfig.ts';
import { defineCommand, type OptionValues } from '../command.ts';
import { rejectExtraArguments, usageError } from '../usage.ts';

const kubeconfigOptions = {
  merge: { type: 'boolean', help: 'merge into PATH and keep its other entries' },
  print: { type: 'boolean', help: 'print the kubeconfig instead of writing a file' },
  force: { type: 'boolean', help: 'replace an existing entry with the same name' },
  'context-name': { type: 'string', value: 'NAME', help: 'the name of the new context' },
} as const;

function parseKubeconfigFlags(values: OptionValues<typeof kubeconfigOptions>, words: readonly string[]) {
  const { merge = false, print = false, force = false, 'context-name': contextName = null } = values;
  const [path = null, ...more] = words;
  rejectExtraArguments('kubeconfig', more, ': it takes one path');
  if (print && (merge || force || path !== null)) {
    throw usageError('--print writes no file, so it does not work with a path, --merge or --force');
  }
  const problem = contextName === null ? null : validateContextName(contextName);
  if (problem !== null) throw usageError(`--context-name: ${problem}`);
  return {
    /** If the path is null, the user's own kubeconfig is used. */
    path,
    merge,
    print,
    /** This allows existing entries to be replaced. */
    force,
    /** If the name is null, the context keeps the name that Talos gives it. */
    contextName,
  };
}

export type KubeconfigFlags = Readonly<ReturnType<typeof parseKubeconfigFlags>>;

export const kubeconfigCliCommand = defineCommand({
  name: 'kubeconfig',
  group: 'cluster',
  text: '[PATH]',
  summary: 'add the cluster to your kubeconfig, or write one to PATH',
  options: kubeconfigOptions,
  read: parseKubeconfigFlags,
  run: async (program, request, shutdown) => (await import('./run.ts')).runKubeconfig(program, request, shutdown),
});
