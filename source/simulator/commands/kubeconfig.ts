import { unnamedCluster } from '../bare/machines.ts';
import {
  type Call,
  clientProblem,
  dialEndpoint,
  fail,
  getClientRole,
  notAuthorized,
  reach,
  rpcError,
  targets,
  waitForDials,
} from '../call.ts';
import { isTalosctlFrom } from '../scenario.ts';

/**
 * Simulates `kubeconfig --merge=false [--force] PATH`. From 1.13 on, `-` is standard output; older versions write a
 * file of that name, as recorded. Like talosctl, this checks for an existing file before any request.
 */
export async function kubeconfig(call: Call): Promise<number> {
  const { line, world, files } = call;
  const problem = clientProblem(call);
  if (problem) return fail(call, problem);
  const [, path] = line.words;
  if (path === undefined || !line.apart) {
    return fail(call, 'the practice cluster merges no kubeconfig: give --merge=false and a path');
  }
  if (targets(call).length > 1) {
    return fail(call, 'command "kubeconfig" is not supported with multiple nodes');
  }
  if (files.has(path) && !line.force) {
    return fail(call, `kubeconfig file already exists, use --force to overwrite: ${JSON.stringify(path)}`);
  }
  const response = await requestKubeconfig(call);
  if ('error' in response) return fail(call, `error initializing gzip: ${response.error}`);
  if (path === '-' && isTalosctlFrom(13, world.scenario)) call.stdout(response.text);
  else files.write(path, response.text);
  return 0;
}

async function requestKubeconfig(call: Call): Promise<{ readonly text: string } | { readonly error: string }> {
  const { world } = call;
  const unreachable = await dialEndpoint(call);
  if (unreachable) return { error: unreachable };
  await waitForDials(call, targets(call));
  const state = reach(world, targets(call)[0] ?? '');
  if ('error' in state) return state;
  if (getClientRole(world) !== 'os:admin') return notAuthorized;
  if (state.node.role !== 'controlplane') {
    return rpcError('Unimplemented', 'kubeconfig is only available on control plane nodes');
  }
  const text = call.kubeconfig();
  if (text === null) return rpcError('Unavailable', 'the practice cluster has no Kubernetes API now');
  return { text: text.replaceAll(unnamedCluster, world.scenario.clusterName) };
}
