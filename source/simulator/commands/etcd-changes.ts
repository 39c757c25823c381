import {
  connectToSingleNode,
  createRpcError,
  failCall,
  getClientRole,
  getTargetNodes,
  notAuthorizedError,
  type RpcFailure,
  requestAllNodes,
  type TalosctlCall,
} from '../call.ts';
import { isFaultActive } from '../cluster/faults.ts';
import { isTalosctlAtLeast } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { buildSnapshotFile, formatSnapshotInfo, getMemberEtcdData } from '../etcd/etcd-data.ts';
import { checkEtcdWriteAccess, connectToEtcdMember, listAllEtcdMembers } from '../etcd/etcd-member.ts';
import { brokenStreamMessage } from '../logs/stream.ts';
import { formatGoTable } from '../output/go-format.ts';

/* Simulates the `talosctl etcd` subcommands that change something or write a snapshot. */

/** Prints all alarms once for each queried node, and nothing if there are no alarms. */
export function printEtcdAlarms({ world, stdout }: TalosctlCall, queriedNodes: readonly string[]): void {
  const raised = world.nodes.filter(({ alarm, node, etcdLost }) => alarm && node.etcdMemberId !== null && !etcdLost);
  const rows = queriedNodes.flatMap((target) => raised.map(({ node }) => [target, node.etcdMemberId ?? '', 'NOSPACE']));
  if (rows.length > 0) stdout(formatGoTable([['NODE', 'MEMBER', 'ALARM'], ...rows]));
}

/** Simulates `etcd snapshot PATH` on one node. An interrupted snapshot leaves no file. */
export async function simulateEtcdSnapshot(call: TalosctlCall, path: string): Promise<number> {
  const state = await connectToSingleNode(call, 'etcd snapshot');
  if (!state) return 1;
  if ('problem' in state) return failCall(call, `error reading: ${state.problem}`);
  if (getClientRole(call.world) === 'os:reader') return failCall(call, `error reading: ${notAuthorizedError.problem}`);
  if (state.node.etcdMemberId === null) return failCall(call, 'error reading: rpc error: code = Unimplemented');
  const member = connectToEtcdMember(state);
  if ('problem' in member) return failCall(call, `error reading: ${member.problem}`);
  if (isFaultActive(call.world.faults, 'snapshot-fails', state.node.address)) {
    return failCall(call, `error reading: ${brokenStreamMessage}`);
  }
  const data = getMemberEtcdData(call.world, state);
  const file = buildSnapshotFile(data);
  call.files.write(path, file);
  call.stdout(`etcd snapshot saved to "${path}" (${file.length} bytes)\n`);
  call.stdout(`snapshot info: ${formatSnapshotInfo(data, isTalosctlAtLeast(13, call.world.scenario) ? 1 : 201)}\n`);
  return 0;
}

/** This prints nothing, and has no effect on a member that is not the leader. */
export async function simulateForfeitLeadership(call: TalosctlCall): Promise<number> {
  const responses = await requestAllNodes(
    call,
    '',
    (state) => checkEtcdWriteAccess(call.world, { byOperator: false }) ?? connectToEtcdMember(state),
  );
  if (!responses) return 1;
  for (const { state } of responses) {
    call.record({ at: call.readActionLog().now, node: state.node.address, forfeit: true });
  }
  return 0;
}

/** Simulates `etcd defrag`, which accepts exactly one node and prints nothing. */
export async function simulateEtcdDefrag(call: TalosctlCall): Promise<number> {
  if (getTargetNodes(call).length > 1) {
    return failCall(call, 'command "etcd defrag" is not supported with multiple nodes');
  }
  const { world } = call;
  const responses = await requestAllNodes(call, '', (state) => {
    const refusal = checkEtcdWriteAccess(world, { byOperator: true });
    if (refusal) return refusal;
    const isBroken = state.learner || isFaultActive(world.faults, 'defrag-fails', state.node.address);
    const cause = state.learner ? 'etcdserver: rpc not supported for learner' : 'context deadline exceeded';
    const reason = `failed to defragment etcd: ${cause}`;
    return isBroken ? { problem: `rpc error: code = Unknown desc = ${reason}` } : connectToEtcdMember(state);
  });
  if (!responses) return 1;
  for (const { state } of responses) {
    call.record({ at: call.readActionLog().now, node: state.node.address, defragmented: true });
  }
  return 0;
}

/** etcd raises an alarm again after this long if its cause remains. */
const alarmReturnDelayMs = 10_000;

/**
 * Disarms and prints the alarms of all members, no matter which member gets the request. An alarm is raised again
 * later, unless that member's database was defragmented first.
 */
export async function simulateAlarmDisarm(call: TalosctlCall): Promise<number> {
  const { world } = call;
  const responses = await requestAllNodes(
    call,
    'error disarming alarms',
    (state) => checkEtcdWriteAccess(world, { byOperator: true }) ?? connectToEtcdMember(state),
  );
  if (!responses) return 1;
  printEtcdAlarms(
    call,
    // Only the first node prints alarms, because its request has already cleared them for the others.
    responses.slice(0, 1).map(({ target }) => target),
  );
  const { now: at } = call.readActionLog();
  for (const { alarm, defragmented, node } of world.nodes) {
    if (!alarm) continue;
    call.record({ at, clear: 'etcd-alarm', node: node.address });
    const raiseAt = at + Math.round(alarmReturnDelayMs * world.scenario.pace);
    if (!defragmented) call.record({ at: raiseAt, fault: 'etcd-alarm', node: node.address });
  }
  return 0;
}

/** Any reachable control plane can remove a member. This prints nothing. */
export async function simulateRemoveMember(call: TalosctlCall, text: string): Promise<number> {
  if (!/^[0-9a-f]{1,16}$/i.test(text)) {
    const reason = `strconv.ParseUint: parsing ${JSON.stringify(text)}: invalid syntax`;
    return failCall(call, `error parsing member ID: ${reason}`);
  }
  const id = text.toLowerCase().padStart(16, '0');
  const responses = await requestAllNodes(call, '', (state) =>
    checkMemberRemoval(call, state, { api: 'etcd remove member', failure: 'failed to remove member', id }),
  );
  for (const { state } of responses?.slice(0, 1) ?? []) {
    call.record({ at: call.readActionLog().now, node: state.node.address, removedMember: id });
  }
  return responses ? 0 : 1;
}

/** Simulates `etcd leave` on exactly one node, whose etcd then stays stopped. It prints nothing. */
export async function simulateEtcdLeave(call: TalosctlCall): Promise<number> {
  if (getTargetNodes(call).length > 1) {
    return failCall(call, 'command "etcd leave" is not supported with multiple nodes');
  }
  const responses = await requestAllNodes(call, '', (state) =>
    checkMemberRemoval(call, state, {
      api: 'etcd leave',
      failure: 'failed to leave cluster',
      id: state.etcdLost ? null : state.node.etcdMemberId,
    }),
  );
  for (const { state, value } of responses ?? []) {
    const moment = { at: call.readActionLog().now, node: state.node.address };
    call.record({ ...moment, removedMember: value });
    call.record({ ...moment, service: 'etcd', verb: 'stop', ending: 'stopped', settles: 0 });
  }
  return responses ? 0 : 1;
}

interface MemberRemoval {
  /** The API's name in Talos error messages. */
  readonly api: string;
  readonly failure: string;
  /** Null for a node that is not a member. */
  readonly id: string | null;
}

/** Returns the ID of the member to remove, or the refusal. */
function checkMemberRemoval(
  { world }: TalosctlCall,
  { node }: NodeState,
  { api, failure, id }: MemberRemoval,
): string | RpcFailure {
  const refused = checkEtcdWriteAccess(world, { byOperator: false });
  if (refused) return refused;
  if (node.role !== 'controlplane') {
    return createRpcError('Unimplemented', `${api} is only available on control plane nodes`);
  }
  if (id === null) {
    const missing = `resource EtcdMembers.etcd.talos.dev(etcd/local@undefined) doesn't exist`;
    return createRpcError('Unknown', `${failure}: ${missing}`);
  }
  const problem = findRemovalBlocker(world, id);
  if (problem === null) return id;
  return problem === memberNotFoundMessage
    ? createRpcError('NotFound', problem)
    : createRpcError('Unknown', `${failure}: ${problem}`);
}

const memberNotFoundMessage = 'etcdserver: member not found';

/** Returns the error of etcd's strict reconfiguration check, if any (server/etcdserver, mayRemoveMember). */
export function findRemovalBlocker(world: World, id: string): string | null {
  if (world.etcd.leader === null) return 'etcdserver: no leader';
  const listed = listAllEtcdMembers(world);
  const member = listed.find((entry) => entry.id === id);
  if (!member) return memberNotFoundMessage;
  const voters = listed.filter(({ state }) => !state.learner);
  if (voters.length === 1 && voters[0] === member) {
    return 'etcdserver: re-configuration failed due to not enough started members';
  }
  const runningCount = voters.filter(({ isRun }) => isRun).length;
  const isActive = member.isRun && !member.state.learner;
  const isEnough = runningCount - 1 >= 1 + Math.floor((voters.length - 1) / 2);
  return isActive && !isEnough ? 'etcdserver: unhealthy cluster' : null;
}
