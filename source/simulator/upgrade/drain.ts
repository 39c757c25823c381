import { listDrainedApplicationPods } from '../applications/objects.ts';
import { connectToNode, pauseScaled, type TalosctlCall, withCurrentWorld } from '../call.ts';
import { isTalosctlAtLeast, type Scenario } from '../cluster/scenario.ts';
import type { NodeState } from '../cluster/world-state.ts';
import { listEvictablePods } from '../kubernetes/kubernetes-objects.ts';
import { signalMessage } from '../logs/stream.ts';
import { formatGoDuration } from '../output/go-format.ts';
import { getInitialNodeState } from '../power/await-down.ts';

/** An eviction's duration, the retry interval after a refusal, and talosctl's default timeout. */
const evictionTimingsMs = { takes: 2000, retry: 5000, limit: 300_000 } as const;

/** Cordons and drains as talosctl 1.13 does. On failure, it prints the reason and returns false. */
export async function drainFromClient(call: TalosctlCall, state: NodeState): Promise<boolean> {
  const { hostname } = state;
  if (reportIfApiDown(call, state, 'cordoning')) return false;
  call.stderr(`${hostname}: cordoning node\n`);
  call.record({ at: call.readActionLog().now, fault: 'cordoned', node: state.node.address });
  call.stderr(`${hostname}: node cordoned\n${hostname}: draining node\n`);
  const { world } = withCurrentWorld(call);
  const current = world.byName.get(state.node.address) ?? state;
  // talosctl evicts all pods at once, so those that no budget holds add no time.
  const applications = listDrainedApplicationPods(current);
  for (const { name, isHeld, isFollowed } of listEvictablePods(world, current)) {
    call.stderr(`${hostname}: evicting pod ${name}\n`);
    const isQuick = !isHeld && applications.includes(name);
    if (!isQuick && !(await waitForEviction(call, state, name))) return false;
    if (isFollowed) call.record({ at: call.readActionLog().now, node: state.node.address, evictedPod: name });
    call.stderr(`${hostname}: evicted pod ${name}\n`);
  }
  call.record({ at: call.readActionLog().now, node: state.node.address, evicted: true });
  call.stderr(`${hostname}: node drained\n`);
  return true;
}

/** From 1.14 on, talosctl also reports the failure as progress, where 1.14 blames the cordon. */
function formatDrainFailure(scenario: Scenario, hostname: string, error: string): string {
  if (!isTalosctlAtLeast(14, scenario)) return `error draining node "${hostname}": ${error}\n`;
  const cause = `failed to drain node "${hostname}": ${error}`;
  const step = isTalosctlAtLeast(15, scenario) ? 'draining' : 'cordoning';
  return `${hostname}: error ${step} node: ${cause}\nerror draining node "${hostname}": ${cause}\n`;
}

/** Waits until the disruption budget allows the eviction. On a signal or timeout, it prints an error and returns false. */
async function waitForEviction(call: TalosctlCall, state: NodeState, pod: string): Promise<boolean> {
  const timeoutMs = call.line.drainTimeout ?? evictionTimingsMs.limit;
  const [namespace, name] = pod.split('/');
  const failed = (reason: string): false => {
    const { hostname } = state;
    const error = `error when evicting pods/"${name}" -n "${namespace}": ${reason}`;
    call.stderr(formatDrainFailure(call.world.scenario, hostname, error));
    return false;
  };
  const interrupted = () => {
    call.stderr(signalMessage);
    return failed(`global timeout reached: ${formatGoDuration(timeoutMs)}`);
  };
  for (let waited = 0; waited < timeoutMs; waited += evictionTimingsMs.retry) {
    const held = listEvictablePods(withCurrentWorld(call).world, state).some(
      (evictablePod) => evictablePod.name === pod && evictablePod.isHeld,
    );
    if (!held) return (await pauseScaled(call, evictionTimingsMs.takes)) || interrupted();
    if (!(await pauseScaled(call, Math.min(evictionTimingsMs.retry, timeoutMs - waited)))) return interrupted();
  }
  return failed('client rate limiter Wait returned an error: rate: Wait(n=1) would exceed context deadline');
}

const readyTimeoutMs = 300_000;
const readyPollIntervalMs = 1000;

/**
 * Waits until the node is Ready, then uncordons it no matter who cordoned it. Returns false on failure.
 * @param isBack - false if the reboot timed out; then only the waiting message is printed, as recorded
 */
export async function uncordonFromClient(call: TalosctlCall, target: string, isBack: boolean): Promise<boolean> {
  const { node, hostname } = getInitialNodeState(call, target);
  call.stderr(`${hostname}: waiting for node to become Ready\n`);
  if (!isBack) return false;
  for (let waited = 0; !isKubernetesReady(withCurrentWorld(call), target); waited += readyPollIntervalMs) {
    if (waited >= readyTimeoutMs) return false;
    if (await pauseScaled(call, readyPollIntervalMs)) continue;
    call.stderr(signalMessage);
    return false;
  }
  const current = withCurrentWorld(call);
  if (reportIfApiDown(current, getInitialNodeState(call, target), 'uncordoning')) return false;
  call.stderr(`${hostname}: uncordoning node\n`);
  call.record({ at: call.readActionLog().now, clear: 'cordoned', node: node.address });
  call.stderr(`${hostname}: node uncordoned\n`);
  return true;
}

function isKubernetesReady({ world }: TalosctlCall, target: string): boolean {
  const state = connectToNode(world, target);
  return !('problem' in state) && state.kubernetesReady;
}

/** Prints an error and returns true if the Kubernetes API is unreachable. There is no recording of this text. */
function reportIfApiDown(call: TalosctlCall, { hostname }: NodeState, operation: string): boolean {
  const { scenario, faults } = withCurrentWorld(call).world;
  if (!faults.some(({ name }) => name === 'api-down')) return false;
  const { host } = new URL(scenario.clusterEndpoint);
  const dial = `Get "https://${host}/api/v1/nodes/${hostname}": dial tcp ${host}: i/o timeout`;
  call.stderr(`error ${operation} node "${hostname}": ${dial}\n`);
  return true;
}

/** `drain` is the node's own drain, and `down` is the time from then until the node is off. */
export const shutdownDurationsMs = { drain: 1500, down: 3000 } as const;

/** The node cordons and drains itself. After its next boot, it uncordons only if it was the one that cordoned. */
export function recordSelfDrain(call: TalosctlCall, state: NodeState, at: number): void {
  const { world } = withCurrentWorld(call);
  const { address: node } = state.node;
  if (!world.byName.get(node)?.cordoned) {
    call.record({ at, fault: 'cordoned', node });
    call.record({ at, node, ownCordon: true });
  }
  for (const evictedPod of listDrainedApplicationPods(world.byName.get(node) ?? state))
    call.record({ at, node, evictedPod });
  call.record({ at: at + Math.round(shutdownDurationsMs.drain * world.scenario.pace), node, evicted: true });
}
