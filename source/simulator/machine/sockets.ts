import { requestAllNodes, type TalosctlCall } from '../call.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { findPidByName } from '../commands/processes.ts';
import { formatGoTable } from '../output/go-format.ts';
import { seededRandom } from '../seeded-random.ts';

/** `state` is empty for a UDP socket. */
interface SimulatedSocket {
  /** Null for a socket that the kernel owns. */
  readonly program: string | null;
  readonly protocol: 'tcp' | 'tcp6' | 'udp';
  readonly local: string;
  readonly remote: string;
  readonly state: string;
}

const listeningPorts: readonly (readonly [program: string | null, local: string, isOfControlPlane?: true])[] = [
  ['init', '127.0.0.1:7445'],
  ['apid', ':::50000'],
  ['trustd', ':::50001', true],
  ['etcd', ':::2379', true],
  ['etcd', ':::2380', true],
  ['kubelet', '127.0.0.1:10248'],
  ['kubelet', ':::10250'],
  ['kube-proxy', '127.0.0.1:10249'],
  ['kube-proxy', ':::10256'],
  ['kube-apiserver', ':::6443', true],
  ['kube-controller-manager', '127.0.0.1:10257', true],
  ['kube-scheduler', '127.0.0.1:10259', true],
];

const isControlPlane = ({ node }: NodeState): boolean => node.role === 'controlplane';

/** The port looks random, but stays the same for the lifetime of the connection. */
const pickEphemeralPort = (...parts: readonly (string | number)[]): number =>
  32_768 + (seededRandom(...parts) % 28_000);

function listListeningSockets(state: NodeState): readonly SimulatedSocket[] {
  const tcp = listeningPorts
    .filter(([, , isControlPlaneOnly]) => !isControlPlaneOnly || isControlPlane(state))
    .map(([program, local]): SimulatedSocket => {
      const isWildcard = local.startsWith(':::');
      const [protocol, remote] = isWildcard ? (['tcp6', ':::*'] as const) : (['tcp', '0.0.0.0:*'] as const);
      return { program, protocol, local, remote, state: 'LISTEN' };
    });
  return [...tcp, { program: null, protocol: 'udp', local: '0.0.0.0:4789', remote: '0.0.0.0:*', state: '' }];
}

interface ConnectionGroup {
  readonly program: string;
  readonly from: string;
  readonly to: string;
  readonly port: number;
  readonly count: number;
}

/** If the other side does not respond, there is a single socket in SYN_SENT. */
function buildOutgoingSockets(
  { program, from, to, port, count }: ConnectionGroup,
  isAccepted = true,
): readonly SimulatedSocket[] {
  return Array.from({ length: isAccepted ? count : 1 }, (_, at) => ({
    program,
    protocol: 'tcp',
    local: `${from}:${pickEphemeralPort(from, to, port, at)}`,
    remote: `${to}:${port}`,
    state: isAccepted ? 'ESTABLISHED' : 'SYN_SENT',
  }));
}

function buildIncomingSockets({ program, from, to, port, count }: ConnectionGroup): readonly SimulatedSocket[] {
  return Array.from({ length: count }, (_, at) => ({
    program,
    protocol: 'tcp6',
    local: `${to}:${port}`,
    remote: `${from}:${pickEphemeralPort(from, to, port, at)}`,
    state: 'ESTABLISHED',
  }));
}

/** Returns both ends of the connections between two programs on the same machine. */
function buildLoopbackSockets(client: string, server: string, port: number, count: number): readonly SimulatedSocket[] {
  const own = { from: '127.0.0.1', to: '127.0.0.1', port, count };
  return [...buildOutgoingSockets({ ...own, program: client }), ...buildIncomingSockets({ ...own, program: server })];
}

/** Each node keeps this many connections open to every API server. */
const apiConnectionsPerNode = 6;

function listControlPlaneSockets(state: NodeState, { nodes }: World): readonly SimulatedSocket[] {
  const own = state.node.address;
  const others = nodes.filter(({ node }) => node.address !== own);
  const etcd = { program: 'etcd', port: 2380, count: 2 };
  return [
    ...buildLoopbackSockets('kube-apiserver', 'etcd', 2379, 12),
    ...others
      .filter(isControlPlane)
      .flatMap(({ node, reachability }) => [
        ...buildOutgoingSockets({ ...etcd, from: own, to: node.address }, reachability === 'answers'),
        ...(reachability === 'answers' ? buildIncomingSockets({ ...etcd, from: node.address, to: own }) : []),
      ]),
    ...others
      .filter(({ reachability }) => reachability === 'answers')
      .flatMap(({ node }) =>
        buildIncomingSockets({
          program: 'kube-apiserver',
          from: node.address,
          to: own,
          port: 6443,
          count: apiConnectionsPerNode,
        }),
      ),
  ];
}

/** Talos API clients connect briefly, so their sockets change every ten seconds. */
function listTalosClientSockets(state: NodeState, { now }: World): readonly SimulatedSocket[] {
  const timeSlot = Math.floor(now / 10_000);
  const own = state.node.address;
  const from = own.replace(/\d+$/, '251');
  const closed = Array.from({ length: 1 + (seededRandom(own, timeSlot) % 6) }, (_, at) => ({
    program: null,
    protocol: 'tcp6' as const,
    local: `${own}:50000`,
    remote: `${from}:${pickEphemeralPort(own, timeSlot, at)}`,
    state: 'TIME_WAIT',
  }));
  return [...buildIncomingSockets({ program: 'apid', from, to: own, port: 50_000, count: 1 }), ...closed];
}

function listConnectedSockets(state: NodeState, world: World): readonly SimulatedSocket[] {
  const own = state.node.address;
  const servers = world.nodes.filter((node) => isControlPlane(node) && node.node.address !== own);
  return [
    ...buildLoopbackSockets('kubelet', 'init', 7445, 2),
    ...servers.flatMap(({ node, reachability }) =>
      buildOutgoingSockets(
        { program: 'init', from: own, to: node.address, port: 6443, count: apiConnectionsPerNode },
        reachability === 'answers',
      ),
    ),
    ...(isControlPlane(state) ? listControlPlaneSockets(state, world) : []),
    ...listTalosClientSockets(state, world),
  ];
}

/** The recorded machine reported only these sockets, whichever flags were given. */
function listRecordedSockets({ node: { address } }: NodeState): readonly SimulatedSocket[] {
  const common = { program: null, protocol: 'tcp' } as const;
  return [
    { ...common, local: `${address}:50000`, remote: '0.0.0.0:*', state: 'LISTEN' },
    { ...common, local: `${address}:2379`, remote: `${address}:41022`, state: 'ESTABLISHED' },
  ];
}

function listNodeSockets(state: NodeState, world: World, isAll: boolean): readonly SimulatedSocket[] {
  if (!state.hasVaryingLoad) return listRecordedSockets(state);
  return [...(isAll ? listListeningSockets(state) : []), ...listConnectedSockets(state, world)];
}

/** Simulates `netstat [--all] [--programs]`. A program is printed as PID/name (cmd/talosctl/cmd/talos/netstat.go). */
export async function runNetstatCommand(call: TalosctlCall): Promise<number> {
  const { all, programs } = call.line;
  const responses = await requestAllNodes(call, '', (state) => listNodeSockets(state, call.world, all));
  if (!responses) return 1;
  const rows = responses.flatMap(({ target, state: node, value }) => {
    const pids = new Map<string, number | null>();
    const formatProgram = (program: string | null): string => {
      if (program === null) return '-';
      if (!pids.has(program)) pids.set(program, findPidByName(call.world, node, program));
      return `${pids.get(program) ?? 0}/${program}`;
    };
    return value.map(({ program, protocol, local, remote, state }) => [
      ...[target, protocol, '0', '0', local, remote, state],
      ...(programs ? [formatProgram(program)] : []),
    ]);
  });
  const header = ['NODE', 'Proto', 'Recv-Q', 'Send-Q', 'Local Address', 'Foreign Address', 'State'];
  call.stdout(formatGoTable([[...header, ...(programs ? ['PID/Program name'] : [])], ...rows]));
  return 0;
}
