import { type Call, fail, getClientRole, notAuthorized, requestAllNodes, rpcError } from '../call.ts';
import { connectToEtcdMember, listedMembers, type Member, type Refusal } from '../etcd-member.ts';
import { table } from '../go-format.ts';
import { isTalosctlFrom, parseMinorVersion, type SimulatedNode } from '../scenario.ts';
import type { NodeState, World } from '../world-state.ts';
import {
  defragment,
  disarmAlarms,
  forfeitLeadership,
  leave,
  removeMember,
  showAlarms,
  snapshot,
} from './etcd-changes.ts';

const subcommands: Readonly<Record<string, (call: Call) => Promise<number>>> = {
  status,
  members,
  'alarm list': alarms,
  'alarm disarm': disarmAlarms,
  defrag: defragment,
  'forfeit-leadership': forfeitLeadership,
  leave,
};

export async function etcd(call: Call): Promise<number> {
  const [, first = '', argument] = call.line.words;
  if (first === 'snapshot' && argument !== undefined) return snapshot(call, argument);
  if (first === 'remove-member' && argument !== undefined) return removeMember(call, argument);
  const name = call.line.words.slice(1).join(' ');
  const subcommand = Object.hasOwn(subcommands, name) ? subcommands[name] : undefined;
  return subcommand ? subcommand(call) : fail(call, `unknown command ${JSON.stringify(name)} for "talosctl etcd"`);
}

/** Up to Talos 1.9.5 and in 1.10.0 `etcd status` and `etcd alarm list` need more than os:reader. */
function refusal(world: World, { talosVersion }: SimulatedNode): Refusal | null {
  const minor = parseMinorVersion(talosVersion);
  const closed = minor < 9 || talosVersion === 'v1.10.0' || (minor === 9 && talosVersion !== 'v1.9.6');
  return getClientRole(world) === 'os:reader' && closed ? notAuthorized : null;
}

async function status(call: Call): Promise<number> {
  const { world } = call;
  const answers = await requestAllNodes(
    call,
    'error getting status',
    (state) => refusal(world, state.node) ?? connectToEtcdMember(state),
  );
  if (!answers) return 1;
  const storage = isTalosctlFrom(13, world.scenario);
  const { leader, term, index } = world.etcd;
  const header = ['NODE', 'MEMBER', 'DB SIZE', 'IN USE', 'LEADER', 'RAFT INDEX', 'RAFT TERM'];
  header.push('RAFT APPLIED INDEX', 'LEARNER', ...(storage ? ['PROTOCOL', 'STORAGE'] : []), 'ERRORS');
  const rows = answers.map(({ target, state, value }) => [
    target,
    (value as Member).etcdMemberId,
    state.defragmented ? '21 MB' : '59 MB',
    `21 MB (${state.defragmented ? '100.00' : inUse(world, state)}%)`,
    (state.etcdStranded ? null : leader) ?? '0'.repeat(16),
    String(index - state.raftLag),
    String(term),
    String(index - state.raftLag),
    String(state.learner),
    ...(storage ? ['3.6.5', '3.6.0'] : []),
    listStatusErrors(world, state, state.etcdStranded ? null : leader).join(', '),
  ]);
  call.stdout(table([header, ...rows]));
  return 0;
}

/** The percentage differs slightly from member to member. */
function inUse(world: World, state: NodeState): string {
  return (36.162 - 0.005 * world.nodes.indexOf(state)).toFixed(2);
}

/** IDs are hexadecimal in tables but decimal in the ERRORS column. An alarm ends with a space. */
function listStatusErrors({ nodes }: World, state: NodeState, leader: string | null): readonly string[] {
  // Real members repeat every member's alarms. The machines in the recordings reported only their own.
  const raised = (state.life ? nodes : [state])
    .filter(({ alarm, node }) => alarm && node.etcdMemberId !== null)
    .map(({ node }) => `memberID:${BigInt(`0x${node.etcdMemberId}`)} alarm:NOSPACE `);
  return leader ? raised : [...raised, 'etcdserver: no leader'];
}

const toUrlHost = (address: string): string => (address.includes(':') ? `[${address}]` : address);

/** Each queried node repeats the whole list. */
async function members(call: Call): Promise<number> {
  const { scenario, etcd: state } = call.world;
  const isRefused = scenario.life && state.leader === null;
  // This delay was recorded on a real control plane.
  if (isRefused) await call.wait(3000);
  const answers = await requestAllNodes(call, 'error getting members', (node) => {
    const member = connectToEtcdMember(node);
    return 'error' in member || !(isRefused || node.etcdStranded)
      ? member
      : rpcError('Unknown', 'etcdserver: no leader');
  });
  if (!answers) return 1;
  const header = ['NODE', 'ID', 'HOSTNAME', 'PEER URLS', 'CLIENT URLS', 'LEARNER'];
  const rows = answers.flatMap(({ target }) =>
    listedMembers(call.world).map(({ id, state: { node, hostname, learner } }) => [
      target,
      id,
      hostname,
      `https://${toUrlHost(node.address)}:2380`,
      `https://${toUrlHost(node.address)}:2379`,
      String(learner),
    ]),
  );
  call.stdout(table([header, ...rows]));
  return 0;
}

async function alarms(call: Call): Promise<number> {
  const { world } = call;
  const answers = await requestAllNodes(
    call,
    'error getting alarms',
    (state) => refusal(world, state.node) ?? connectToEtcdMember(state),
  );
  if (!answers) return 1;
  showAlarms(
    call,
    answers.map(({ target }) => target),
  );
  return 0;
}
