import { rebootAction } from '../await-reboot.ts';
import { type Call, clientProblem, fail, getClientRole, reachOne, targets } from '../call.ts';
import { type EtcdData, formatSnapshotInfo, isSound, readSnapshot } from '../etcd-data.ts';
import { holds } from '../faults.ts';
import { multiError } from '../go-format.ts';
import { isTalosctlFrom } from '../scenario.ts';
import type { NodeState, World } from '../world-state.ts';

interface Snapshot {
  readonly data: EtcdData;
  /** This is true if the node will accept the snapshot. */
  readonly isValid: boolean;
}

function opened({ files, line }: Call, path: string): Snapshot | { readonly error: string } {
  const read = files.readBytes ?? ((one) => Buffer.from(files.read(one) ?? '', 'latin1'));
  const file = files.has(path) ? read(path) : null;
  if (file === null) return { error: `stat ${path}: no such file or directory` };
  const data = readSnapshot(file);
  return 'error' in data ? data : { data, isValid: line.skipsHashCheck || isSound(file) };
}

/**
 * Simulates `bootstrap`, which starts a new etcd cluster on this control plane for the others to join. It prints
 * nothing except the snapshot's details, with `--recover-from`.
 */
export async function bootstrap(call: Call): Promise<number> {
  const path = call.line.recoverFrom;
  const snapshot = path === null || clientProblem(call) !== null ? null : opened(call, path);
  if (snapshot && 'error' in snapshot) return fail(call, snapshot.error);
  if (snapshot) {
    call.stdout(`recovering from snapshot ${JSON.stringify(path)}: ${formatSnapshotInfo(snapshot.data)}\n`);
  }
  const state = await reachOne(call, 'bootstrap');
  if ('problem' in state) return fail(call, state.problem);
  return order(call, state, snapshot);
}

function order(call: Call, state: NodeState | { readonly error: string }, snapshot: Snapshot | null): number {
  const unsent = snapshot ? findUploadError(call.world, state) : null;
  if (unsent !== null) return fail(call, `error uploading snapshot: ${unsent}`);
  const refusal =
    'error' in state ? state.error : (findBootstrapRefusal(call.world, state) ?? simulateBootstrapRace(call));
  if (refusal !== null || 'error' in state) {
    const message = isTalosctlFrom(14, call.world.scenario)
      ? refusal
      : multiError([`${targets(call)[0] ?? ''}: ${refusal}`]);
    return fail(call, `error executing bootstrap: ${message}`);
  }
  if (snapshot) restore(call, state, snapshot);
  else call.record({ at: call.look().now, node: state.node.address, bootstrapped: true });
  return 0;
}

/** etcd tries for this long before it gives up on a snapshot. */
const failsAfter = 2000;

/** The node has accepted the request. talosctl does not wait for the outcome. */
function restore(call: Call, state: NodeState, { data, isValid: isGood }: Snapshot): void {
  const { faults, nodes, scenario } = call.world;
  const { address: node } = state.node;
  const { now: at } = call.look();
  if (holds(faults, 'restore-forgotten', node)) {
    // The node held the request only in memory, so the reboot loses it.
    call.record({ at, clear: 'restore-forgotten', node: null });
    call.record(rebootAction(call, state, null));
    return;
  }
  const hasNoSpace = holds(faults, 'restore-fails', node);
  if (hasNoSpace || !isGood) {
    const reason = hasNoSpace ? 'no space left on device' : 'expected sha256 does not match';
    const message = `Failed to run pre stage: error recovering from the snapshot: ${reason}`;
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
  // A kubelet started after the snapshot has recreated its Node object.
  const gone = nodes.filter((one) => data.deleted.includes(one.node.address) && one.bootedAt < data.at);
  for (const one of gone) call.record({ at: at + 1, node: one.node.address, nodeDeleted: true });
}

const refused = (code: string, message: string): string => `rpc error: code = ${code} desc = ${message}`;
const isBootstrapped = refused('AlreadyExists', 'etcd data directory is not empty');
const notReady = refused('FailedPrecondition', 'etcd service is not ready for recovery yet');

/** The disk is mounted this long after a boot. */
const mountedAfter = 5000;

function findUploadError({ now, scenario }: World, state: NodeState | { readonly error: string }): string | null {
  if ('error' in state) return state.error;
  const isStarting = state.booting && now < state.bootedAt + mountedAfter * scenario.pace;
  return isStarting ? notReady : null;
}

/** The checks are in the same order as in Talos, which knows nothing about the other control planes. */
function findBootstrapRefusal(world: World, { node, booting, etcdWaits, clockOff }: NodeState): string | null {
  if (getClientRole(world) !== 'os:admin') return refused('PermissionDenied', 'not authorized');
  if (booting) return refused('FailedPrecondition', 'bootstrap is not available yet');
  if (node.role !== 'controlplane') {
    return refused('Unimplemented', 'bootstrap is only available on control plane nodes');
  }
  if (clockOff) return refused('FailedPrecondition', 'time is not in sync yet');
  return etcdWaits ? null : isBootstrapped;
}

/** With the fault, someone else bootstrapped first, and this node has already joined that cluster. */
function simulateBootstrapRace(call: Call): string | null {
  const { faults, nodes, scenario } = call.world;
  const chosen = nodes.find(({ node, etcdWaits }) => etcdWaits && holds(faults, 'bootstrapped-before', node.address));
  if (!chosen || scenario.bootstrappedAt !== null) return null;
  call.record({ at: call.look().now, node: chosen.node.address, bootstrapped: true });
  return isBootstrapped;
}
