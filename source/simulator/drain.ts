import { reachedBefore } from './await-down.ts';
import { type Call, passTime, reach, withCurrentWorld } from './call.ts';
import { duration } from './go-format.ts';
import { evictablePods } from './kubernetes-objects.ts';
import { signalNotice } from './stream.ts';
import type { NodeState } from './world-state.ts';

/** These are an eviction's duration, the retry interval after a refusal, and talosctl's default timeout. */
const eviction = { takes: 2000, retry: 5000, limit: 300_000 } as const;

/** Cordons and drains as talosctl 1.13 does. On failure, it prints the reason and returns false. */
export async function drainFromHere(call: Call, state: NodeState): Promise<boolean> {
  const { hostname } = state;
  if (isApiAway(call, state, 'cordoning')) return false;
  call.stderr(`${hostname}: cordoning node\n`);
  call.record({ at: call.look().now, fault: 'cordoned', node: state.node.address });
  call.stderr(`${hostname}: node cordoned\n${hostname}: draining node\n`);
  const pods = evictablePods(withCurrentWorld(call).world, state);
  for (const { name, isFollowed } of pods) {
    call.stderr(`${hostname}: evicting pod ${name}\n`);
    if (!(await evicted(call, state, name))) return false;
    if (isFollowed) call.record({ at: call.look().now, node: state.node.address, evictedPod: name });
    call.stderr(`${hostname}: evicted pod ${name}\n`);
  }
  call.record({ at: call.look().now, node: state.node.address, evicted: true });
  call.stderr(`${hostname}: node drained\n`);
  return true;
}

/** Waits until the disruption budget allows the eviction. On a signal or timeout, it prints an error and returns false. */
async function evicted(call: Call, state: NodeState, pod: string): Promise<boolean> {
  const limit = call.line.drainTimeout ?? eviction.limit;
  const [namespace, name] = pod.split('/');
  const failed = (reason: string): false => {
    const { hostname } = state;
    call.stderr(`error draining node "${hostname}": error when evicting pods/"${name}" -n "${namespace}": ${reason}\n`);
    return false;
  };
  const interrupted = () => {
    call.stderr(signalNotice);
    return failed(`global timeout reached: ${duration(limit)}`);
  };
  for (let waited = 0; waited < limit; waited += eviction.retry) {
    const held = evictablePods(withCurrentWorld(call).world, state).some((one) => one.name === pod && one.isHeld);
    if (!held) return (await passTime(call, eviction.takes)) || interrupted();
    if (!(await passTime(call, Math.min(eviction.retry, limit - waited)))) return interrupted();
  }
  return failed('client rate limiter Wait returned an error: rate: Wait(n=1) would exceed context deadline');
}

const readyLimit = 300_000;
const readyEvery = 1000;

/**
 * Waits until the node is Ready and uncordons it, whoever cordoned it. Returns false on failure.
 * @param isBack - false if the reboot timed out; then only the waiting message is printed, as recorded
 */
export async function uncordonFromHere(call: Call, target: string, isBack: boolean): Promise<boolean> {
  const { node, hostname } = reachedBefore(call, target);
  call.stderr(`${hostname}: waiting for node to become Ready\n`);
  if (!isBack) return false;
  for (let waited = 0; !isReady(withCurrentWorld(call), target); waited += readyEvery) {
    if (waited >= readyLimit) return false;
    if (await passTime(call, readyEvery)) continue;
    call.stderr(signalNotice);
    return false;
  }
  const again = withCurrentWorld(call);
  if (isApiAway(again, reachedBefore(call, target), 'uncordoning')) return false;
  call.stderr(`${hostname}: uncordoning node\n`);
  call.record({ at: call.look().now, clear: 'cordoned', node: node.address });
  call.stderr(`${hostname}: node uncordoned\n`);
  return true;
}

function isReady({ world }: Call, target: string): boolean {
  const state = reach(world, target);
  return !('error' in state) && state.kubernetesReady;
}

/** Prints an error and returns true if the Kubernetes API is unreachable. There is no recording of this text. */
function isApiAway(call: Call, { hostname }: NodeState, doing: string): boolean {
  const { scenario, faults } = withCurrentWorld(call).world;
  if (!faults.some(({ name }) => name === 'api-down')) return false;
  const { host } = new URL(scenario.clusterEndpoint);
  const dial = `Get "https://${host}/api/v1/nodes/${hostname}": dial tcp ${host}: i/o timeout`;
  call.stderr(`error ${doing} node "${hostname}": ${dial}\n`);
  return true;
}

/** `drain` is the node's own drain, and `down` is the time from then until the node is off. */
export const takes = { drain: 1500, down: 3000 } as const;

/** The node cordons and drains itself. After its next boot, it lifts only a cordon that it set. */
export function drainInNode(call: Call, state: NodeState, at: number): void {
  const { world } = withCurrentWorld(call);
  const { address: node } = state.node;
  if (!world.byName.get(node)?.cordoned) {
    call.record({ at, fault: 'cordoned', node });
    call.record({ at, node, ownCordon: true });
  }
  call.record({ at: at + Math.round(takes.drain * world.scenario.pace), node, evicted: true });
}
