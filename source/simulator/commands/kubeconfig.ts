import { placeholderClusterName } from '../bare/machines.ts';
import {
  connectToNode,
  createRpcError,
  dialEndpoint,
  failCall,
  findClientError,
  getClientRole,
  getTargetNodes,
  notAuthorizedError,
  type RpcFailure,
  type TalosctlCall,
  waitForDials,
} from '../call.ts';
import { isTalosctlAtLeast } from '../cluster/scenario.ts';

/**
 * Simulates `kubeconfig --merge=false [--force] PATH`. From 1.13 on, `-` is standard output; older versions write a
 * file of that name, as recorded. Like talosctl, this checks for an existing file before any request.
 */
export async function simulateKubeconfig(call: TalosctlCall): Promise<number> {
  const { line, world, files } = call;
  const problem = findClientError(call);
  if (problem) return failCall(call, problem);
  const [, path] = line.args;
  if (path === undefined || !line.apart) {
    return failCall(call, 'the practice cluster merges no kubeconfig: give --merge=false and a path');
  }
  if (getTargetNodes(call).length > 1) {
    return failCall(call, 'command "kubeconfig" is not supported with multiple nodes');
  }
  if (files.has(path) && !line.force) {
    return failCall(call, `kubeconfig file already exists, use --force to overwrite: ${JSON.stringify(path)}`);
  }
  const response = await requestKubeconfig(call);
  if ('problem' in response) return failCall(call, `error initializing gzip: ${response.problem}`);
  if (path === '-' && isTalosctlAtLeast(13, world.scenario)) call.stdout(response.text);
  else files.write(path, response.text);
  return 0;
}

async function requestKubeconfig(call: TalosctlCall): Promise<{ readonly text: string } | RpcFailure> {
  const { world } = call;
  const unreachable = await dialEndpoint(call);
  if (unreachable) return { problem: unreachable };
  await waitForDials(call, getTargetNodes(call));
  const state = connectToNode(world, getTargetNodes(call)[0] ?? '');
  if ('problem' in state) return state;
  if (getClientRole(world) !== 'os:admin') return notAuthorizedError;
  if (state.node.role !== 'controlplane') {
    return createRpcError('Unimplemented', 'kubeconfig is only available on control plane nodes');
  }
  const text = call.kubeconfig();
  if (text === null) return createRpcError('Unavailable', 'the practice cluster has no Kubernetes API now');
  return { text: text.replaceAll(placeholderClusterName, world.scenario.clusterName) };
}
