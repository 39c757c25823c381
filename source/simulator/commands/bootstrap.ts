import { rebootAction } from '../await-reboot.ts';
import { type Call, clientProblem, fail, reachOne, roleOf, targets } from '../call.ts';
import { type EtcdData, infoOf, isSound, readSnapshot } from '../etcd-data.ts';
import { holds } from '../faults.ts';
import { multiError } from '../go-format.ts';
import { isTalosctlFrom } from '../scenario.ts';
import type { NodeState, World } from '../world-state.ts';

interface Snapshot {
  readonly data: EtcdData;
  /** Whether the node accepts it. */
  readonly isSound: boolean;
}

/** What talosctl itself sees of the file. */
function opened({ files, line }: Call, path: string): Snapshot | { readonly error: string } {
  const read = files.readBytes ?? ((one) => Buffer.from(files.read(one) ?? '', 'latin1'));
  const file = files.has(path) ? read(path) : null;
  if (file === null) return { error: `stat ${path}: no such file or directory` };
  const data = readSnapshot(file);
  return 'error' in data ? data : { data, isSound: line.skipsHashCheck || isSound(file) };
}

/**
 * `bootstrap`: etcd of this control plane begins a cluster, which the others join. It prints nothing but what a snapshot has, with
 * `--recover-from`.
 */
export async function bootstrap(call: Call): Promise<number> {
  const path = call.line.recoverFrom;
  const snapshot = path === null || clientProblem(call) !== null ? null : opened(call, path);
  if (snapshot && 'error' in snapshot) return fail(call, snapshot.error);
  if (snapshot) {
    call.stdout(`recovering from snapshot ${JSON.stringify(path)}: ${infoOf(snapshot.data)}\n`);
  }
  const state = await reachOne(call, 'bootstrap');
  if ('problem' in state) return fail(call, state.problem);
  return order(call, state, snapshot);
}

function order(call: Call, state: NodeState | { readonly error: string }, snapshot: Snapshot | null): number {
  const unsent = snapshot ? whyNotSent(call.world, state) : null;
  if (unsent !== null) return fail(call, `error uploading snapshot: ${unsent}`);
  const refusal = 'error' in state ? state.error : (refusalOf(call.world, state) ?? othersWords(call));
  if (refusal !== null || 'error' in state) {
    const words = isTalosctlFrom(14, call.world.scenario)
      ? refusal
      : multiError([`${targets(call)[0] ?? ''}: ${refusal}`]);
    return fail(call, `error executing bootstrap: ${words}`);
  }
  if (snapshot) restore(call, state, snapshot);
  else call.record({ at: call.look().now, node: state.node.address, bootstrapped: true });
  return 0;
}

/** In ms: how long etcd tries before it gives up a snapshot. */
const failsAfter = 2000;

/** The node has taken the order. What comes of it, talosctl does not wait for. */
function restore(call: Call, state: NodeState, { data, isSound: isGood }: Snapshot): void {
  const { faults, nodes, scenario } = call.world;
  const { address: node } = state.node;
  const { now: at } = call.look();
  if (holds(faults, 'restore-forgotten', node)) {
    // The order was in its memory only.
    call.record({ at, clear: 'restore-forgotten', node: null });
    call.record(rebootAction(call, state, null));
    return;
  }
  const hasNoSpace = holds(faults, 'restore-fails', node);
  if (hasNoSpace || !isGood) {
    const why = hasNoSpace ? 'no space left on device' : 'expected sha256 does not match';
    const message = `Failed to run pre stage: error recovering from the snapshot: ${why}`;
    const settles = Math.round(failsAfter * scenario.pace);
    call.record({ at, clear: 'restore-fails', node: null });
    call.record({ at, node, bootstrapped: true, isBroken: true });
    call.record({ at, node, service: 'etcd', verb: 'start', ending: 'failed', settles, message });
    return;
  }
  call.record({ at, node, bootstrapped: true, restored: data.revision });
  if (holds(faults, 'etcd-lost', node)) call.record({ at, clear: 'etcd-lost', node });
  call.record({ at, clear: 'cordoned', node: null });
  for (const address of data.cordoned) call.record({ at, fault: 'cordoned', node: address });
  // A kubelet that was started since has made its Node object again.
  const gone = nodes.filter((one) => data.deleted.includes(one.node.address) && one.bootedAt < data.at);
  for (const one of gone) call.record({ at: at + 1, node: one.node.address, nodeDeleted: true });
}

const refused = (code: string, words: string): string => `rpc error: code = ${code} desc = ${words}`;
const isBootstrapped = refused('AlreadyExists', 'etcd data directory is not empty');
const notReady = refused('FailedPrecondition', 'etcd service is not ready for recovery yet');

/** In ms after a boot: its disk is mounted by then. */
const mountedAfter = 5000;

/** Why the node does not take the file; null if it does. */
function whyNotSent({ now, scenario }: World, state: NodeState | { readonly error: string }): string | null {
  if ('error' in state) return state.error;
  const isStarting = state.booting && now < state.bootedAt + mountedAfter * scenario.pace;
  return isStarting ? notReady : null;
}

/** In the order in which Talos looks. It knows nothing of the other control planes. */
function refusalOf(world: World, { node, booting, etcdWaits, clockOff }: NodeState): string | null {
  if (roleOf(world) !== 'os:admin') return refused('PermissionDenied', 'not authorized');
  if (booting) return refused('FailedPrecondition', 'bootstrap is not available yet');
  if (node.role !== 'controlplane') {
    return refused('Unimplemented', 'bootstrap is only available on control plane nodes');
  }
  if (clockOff) return refused('FailedPrecondition', 'time is not in sync yet');
  return etcdWaits ? null : isBootstrapped;
}

/** By the fault, somebody else was faster, and this node has joined that cluster already. */
function othersWords(call: Call): string | null {
  const { faults, nodes, scenario } = call.world;
  const chosen = nodes.find(({ node, etcdWaits }) => etcdWaits && holds(faults, 'bootstrapped-before', node.address));
  if (!chosen || scenario.bootstrappedAt !== null) return null;
  call.record({ at: call.look().now, node: chosen.node.address, bootstrapped: true });
  return isBootstrapped;
}
