import {
  createRpcError,
  failCall,
  getClientRole,
  notAuthorizedError,
  type RpcFailure,
  requestAllNodes,
  type TalosctlCall,
} from '../call.ts';
import { isTalosctlAtLeast, parseMinorVersion, type SimulatedNode } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { connectToEtcdMember, type EtcdMemberNode, hasNewerEtcd, listAllEtcdMembers } from '../etcd/etcd-member.ts';
import { printNodeTable } from '../output/node-table.ts';
import {
  printEtcdAlarms,
  simulateAlarmDisarm,
  simulateEtcdDefrag,
  simulateEtcdLeave,
  simulateEtcdSnapshot,
  simulateForfeitLeadership,
  simulateRemoveMember,
} from './etcd-changes.ts';

const subcommandHandlers: Readonly<Record<string, (call: TalosctlCall) => Promise<number>>> = {
  status: simulateEtcdStatus,
  members: simulateEtcdMembers,
  'alarm list': simulateAlarmList,
  'alarm disarm': simulateAlarmDisarm,
  defrag: simulateEtcdDefrag,
  'forfeit-leadership': simulateForfeitLeadership,
  leave: simulateEtcdLeave,
};

export async function simulateEtcd(call: TalosctlCall): Promise<number> {
  const [, first = '', argument] = call.line.args;
  if (first === 'snapshot' && argument !== undefined) return simulateEtcdSnapshot(call, argument);
  if (first === 'remove-member' && argument !== undefined) return simulateRemoveMember(call, argument);
  const name = call.line.args.slice(1).join(' ');
  const subcommand = Object.hasOwn(subcommandHandlers, name) ? subcommandHandlers[name] : undefined;
  return subcommand ? subcommand(call) : failCall(call, `unknown command ${JSON.stringify(name)} for "talosctl etcd"`);
}

/** Up to Talos 1.9.5 and in 1.10.0 `etcd status` and `etcd alarm list` need more than os:reader. */
function findReaderRoleRefusal(world: World, { talosVersion }: SimulatedNode): RpcFailure | null {
  const minor = parseMinorVersion(talosVersion);
  const isRestricted = minor < 9 || talosVersion === 'v1.10.0' || (minor === 9 && talosVersion !== 'v1.9.6');
  return getClientRole(world) === 'os:reader' && isRestricted ? notAuthorizedError : null;
}

async function simulateEtcdStatus(call: TalosctlCall): Promise<number> {
  const { world } = call;
  const responses = await requestAllNodes(
    call,
    'error getting status',
    (state) => findReaderRoleRefusal(world, state.node) ?? connectToEtcdMember(state),
  );
  if (!responses) return 1;
  const hasStorageColumns = isTalosctlAtLeast(13, world.scenario);
  const { leader, term, index } = world.etcd;
  // etcd migrates its storage once every member runs the new version.
  const storage = listAllEtcdMembers(world).every(({ state }) => hasNewerEtcd(state)) ? '3.7.0' : '3.6.0';
  const header = ['NODE', 'MEMBER', 'DB SIZE', 'IN USE', 'LEADER', 'RAFT INDEX', 'RAFT TERM'];
  header.push('RAFT APPLIED INDEX', 'LEARNER', ...(hasStorageColumns ? ['PROTOCOL', 'STORAGE'] : []), 'ERRORS');
  const rows = responses.map(({ target, state, value }) => [
    target,
    (value as EtcdMemberNode).etcdMemberId,
    ...formatDatabaseSizes(world, state),
    (state.etcdStranded ? null : leader) ?? '0'.repeat(16),
    String(index - state.raftLag),
    String(term),
    String(index - state.raftLag),
    String(state.learner),
    ...(hasStorageColumns ? [hasNewerEtcd(state) ? '3.7.5' : '3.6.5', storage] : []),
    listStatusErrors(world, state, state.etcdStranded ? null : leader).join(', '),
  ]);
  await printNodeTable(call, [header, ...rows]);
  return 0;
}

function formatDatabaseSizes(world: World, state: NodeState): readonly [size: string, inUse: string] {
  if (state.defragmented) return ['21 MB', '21 MB (100.00%)'];
  if (state.alarm) return ['2.1 GB', '21 MB (1.00%)'];
  if (state.has('etcd-nearly-full')) return ['1.9 GB', '21 MB (1.11%)'];
  // The percentage differs slightly from member to member.
  return ['59 MB', `21 MB (${(36.162 - 0.005 * world.nodes.indexOf(state)).toFixed(2)}%)`];
}

/** Member IDs are decimal in the ERRORS column, but hexadecimal elsewhere. Each alarm's text ends with a space. */
function listStatusErrors({ nodes }: World, state: NodeState, leader: string | null): readonly string[] {
  // A build of etcd 3.7 has one or two spaces between the fields (protobuf-go, internal/detrand).
  const gap = hasNewerEtcd(state) ? '  ' : ' ';
  // Each member reports the alarms of all (recorded: real-etcd-nospace).
  const raised = nodes
    .filter(({ alarm, node }) => alarm && node.etcdMemberId !== null)
    .map(({ node }) => `memberID:${BigInt(`0x${node.etcdMemberId}`)}${gap}alarm:NOSPACE `);
  return leader ? raised : [...raised, 'etcdserver: no leader'];
}

const toUrlHost = (address: string): string => (address.includes(':') ? `[${address}]` : address);

/** Each queried node repeats the whole list. */
async function simulateEtcdMembers(call: TalosctlCall): Promise<number> {
  const { scenario, etcd: state } = call.world;
  const isRefused = scenario.hasVaryingLoad && state.leader === null;
  // This delay was recorded on a real control plane.
  if (isRefused) await call.wait(3000);
  const responses = await requestAllNodes(call, 'error getting members', (node) => {
    const member = connectToEtcdMember(node);
    return 'problem' in member || !(isRefused || node.etcdStranded)
      ? member
      : createRpcError('Unknown', 'etcdserver: no leader');
  });
  if (!responses) return 1;
  const header = ['NODE', 'ID', 'HOSTNAME', 'PEER URLS', 'CLIENT URLS', 'LEARNER'];
  const rows = responses.flatMap(({ target }) =>
    listAllEtcdMembers(call.world).map(({ id, state: { node, hostname, learner } }) => [
      target,
      id,
      hostname,
      `https://${toUrlHost(node.address)}:2380`,
      `https://${toUrlHost(node.address)}:2379`,
      String(learner),
    ]),
  );
  await printNodeTable(call, [header, ...rows]);
  return 0;
}

async function simulateAlarmList(call: TalosctlCall): Promise<number> {
  const { world } = call;
  const responses = await requestAllNodes(
    call,
    'error getting alarms',
    (state) => findReaderRoleRefusal(world, state.node) ?? connectToEtcdMember(state),
  );
  if (!responses) return 1;
  printEtcdAlarms(
    call,
    responses.map(({ target }) => target),
  );
  return 0;
}
