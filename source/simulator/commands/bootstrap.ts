import {
  connectToSingleNode,
  failCall,
  findClientError,
  getClientRole,
  getTargetNodes,
  type RpcFailure,
  type TalosctlCall,
} from '../call.ts';
import { isFaultActive } from '../cluster/faults.ts';
import { isTalosctlAtLeast } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import {
  formatSnapshotInfo,
  hasValidChecksum,
  parseSimulatedSnapshot,
  type SimulatedEtcdData,
} from '../etcd/etcd-data.ts';
import { hasEtcdControllers } from '../etcd/membership-status.ts';
import { formatMultiError } from '../output/go-format.ts';
import { buildRebootAction } from '../power/await-reboot.ts';

interface RecoverySnapshot {
  readonly data: SimulatedEtcdData;
  /** True if the node will accept the snapshot. */
  readonly isValid: boolean;
}

function readSnapshotFile(
  { files, line }: TalosctlCall,
  path: string,
): RecoverySnapshot | { readonly problem: string } {
  const read = files.readBytes ?? ((filePath) => Buffer.from(files.read(filePath) ?? '', 'latin1'));
  const file = files.has(path) ? read(path) : null;
  if (file === null) return { problem: `stat ${path}: no such file or directory` };
  const data = parseSimulatedSnapshot(file);
  return 'problem' in data ? data : { data, isValid: line.skipsHashCheck || hasValidChecksum(file) };
}

/**
 * Simulates `bootstrap`, which starts a new etcd cluster on this control plane for the others to join. With
 * `--recover-from` it prints the snapshot's details; without it, it prints nothing.
 */
export async function simulateBootstrap(call: TalosctlCall): Promise<number> {
  const path = call.line.recoverFrom;
  const snapshot = path === null || findClientError(call) !== null ? null : readSnapshotFile(call, path);
  if (snapshot && 'problem' in snapshot) return failCall(call, snapshot.problem);
  if (snapshot) {
    call.stdout(`recovering from snapshot ${JSON.stringify(path)}: ${formatSnapshotInfo(snapshot.data)}\n`);
  }
  const state = await connectToSingleNode(call, 'bootstrap');
  if (!state) return 1;
  return sendBootstrapRequest(call, state, snapshot);
}

function sendBootstrapRequest(
  call: TalosctlCall,
  state: NodeState | RpcFailure,
  snapshot: RecoverySnapshot | null,
): number {
  const uploadError = snapshot ? findUploadError(call.world, state) : null;
  if (uploadError !== null) return failCall(call, `error uploading snapshot: ${uploadError}`);
  const refusal =
    'problem' in state ? state.problem : (findBootstrapRefusal(call.world, state) ?? simulateBootstrapRace(call));
  if (refusal !== null || 'problem' in state) {
    const message = isTalosctlAtLeast(14, call.world.scenario)
      ? refusal
      : formatMultiError([`${getTargetNodes(call)[0] ?? ''}: ${refusal}`]);
    return failCall(call, `error executing bootstrap: ${message}`);
  }
  if (snapshot) recordRestore(call, state, snapshot);
  else call.record({ at: call.readActionLog().now, node: state.node.address, bootstrapped: true });
  return 0;
}

/** etcd tries for this long before it gives up on a snapshot. */
const restoreFailureDelayMs = 2000;

/** Records the outcome of a restore that the node has accepted. talosctl does not wait for that outcome. */
function recordRestore(call: TalosctlCall, state: NodeState, { data, isValid: isGood }: RecoverySnapshot): void {
  const { faults, nodes, scenario } = call.world;
  const { address: node } = state.node;
  const { now: at } = call.readActionLog();
  if (isFaultActive(faults, 'restore-forgotten', node)) {
    // The node held the request only in memory, so the reboot loses it.
    call.record({ at, clear: 'restore-forgotten', node: null });
    call.record(buildRebootAction(call, state, null));
    return;
  }
  const hasNoSpace = isFaultActive(faults, 'restore-fails', node);
  if (hasNoSpace || !isGood) {
    const reason = hasNoSpace ? 'no space left on device' : 'expected sha256 does not match';
    const message = `Failed to run pre stage: error recovering from the snapshot: ${reason}`;
    const settles = Math.round(restoreFailureDelayMs * scenario.pace);
    call.record({ at, clear: 'restore-fails', node: null });
    if (hasEtcdControllers(state)) {
      call.record({ at, node, restoreError: reason });
      return;
    }
    call.record({ at, node, bootstrapped: true, isBroken: true });
    call.record({ at, node, service: 'etcd', verb: 'start', ending: 'failed', settles, message });
    return;
  }
  call.record({ at, node, bootstrapped: true, restored: data.revision });
  if (isFaultActive(faults, 'etcd-lost', node)) call.record({ at, clear: 'etcd-lost', node });
  call.record({ at, clear: 'cordoned', node: null });
  for (const address of data.cordoned) call.record({ at, fault: 'cordoned', node: address });
  // Nodes that the snapshot lacks are gone again, unless they booted after it and so registered anew.
  const gone = nodes.filter(
    (nodeState) => data.deleted.includes(nodeState.node.address) && nodeState.bootedAt < data.at,
  );
  for (const nodeState of gone) call.record({ at: at + 1, node: nodeState.node.address, nodeDeleted: true });
}

const formatRpcError = (code: string, message: string): string => `rpc error: code = ${code} desc = ${message}`;
const alreadyBootstrappedMessage = formatRpcError('AlreadyExists', 'etcd data directory is not empty');
const etcdNotReadyMessage = formatRpcError('FailedPrecondition', 'etcd service is not ready for recovery yet');

const diskMountDelayMs = 5000;

function findUploadError({ now, scenario }: World, state: NodeState | RpcFailure): string | null {
  if ('problem' in state) return state.problem;
  const isStarting = state.booting && now < state.bootedAt + diskMountDelayMs * scenario.pace;
  return isStarting ? etcdNotReadyMessage : null;
}

/** Checks in the same order as Talos. Like Talos, it does not look at the other control planes. */
function findBootstrapRefusal(world: World, state: NodeState): string | null {
  const { node, booting, etcdWaits, clockOff } = state;
  if (getClientRole(world) !== 'os:admin') return formatRpcError('PermissionDenied', 'not authorized');
  if (booting && hasEtcdControllers(state)) return formatRpcError('FailedPrecondition', 'etcd is not ready yet');
  if (booting) return formatRpcError('FailedPrecondition', 'bootstrap is not available yet');
  if (node.role !== 'controlplane') {
    return formatRpcError('Unimplemented', 'bootstrap is only available on control plane nodes');
  }
  if (clockOff) return formatRpcError('FailedPrecondition', 'time is not in sync yet');
  return etcdWaits ? null : alreadyBootstrappedMessage;
}

/** With the `bootstrapped-before` fault, someone else bootstrapped first, and this node has joined that cluster. */
function simulateBootstrapRace(call: TalosctlCall): string | null {
  const { faults, nodes, scenario } = call.world;
  const chosen = nodes.find(
    ({ node, etcdWaits }) => etcdWaits && isFaultActive(faults, 'bootstrapped-before', node.address),
  );
  if (!chosen || scenario.bootstrappedAt !== null) return null;
  call.record({ at: call.readActionLog().now, node: chosen.node.address, bootstrapped: true });
  return alreadyBootstrappedMessage;
}
