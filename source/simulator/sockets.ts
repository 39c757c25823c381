import { type Call, requestAllNodes } from './call.ts';
import { findPidByName } from './commands/processes.ts';
import { table } from './go-format.ts';
import { seeded } from './seeded.ts';
import type { NodeState, World } from './world-state.ts';

/** `state` is empty for a UDP socket. */
interface Socket {
  /** This is null for a socket that the kernel owns. */
  readonly program: string | null;
  readonly protocol: 'tcp' | 'tcp6' | 'udp';
  readonly local: string;
  readonly remote: string;
  readonly state: string;
}

const listeners: readonly (readonly [program: string | null, local: string, isOfControlPlane?: true])[] = [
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
const chancePort = (...parts: readonly (string | number)[]): number => 32_768 + (seeded(...parts) % 28_000);

function listening(state: NodeState): readonly Socket[] {
  const tcp = listeners
    .filter(([, , isOfControlPlane]) => !isOfControlPlane || isControlPlane(state))
    .map(([program, local]): Socket => {
      const isOpen = local.startsWith(':::');
      const [protocol, remote] = isOpen ? (['tcp6', ':::*'] as const) : (['tcp', '0.0.0.0:*'] as const);
      return { program, protocol, local, remote, state: 'LISTEN' };
    });
  return [...tcp, { program: null, protocol: 'udp', local: '0.0.0.0:4789', remote: '0.0.0.0:*', state: '' }];
}

interface Between {
  readonly program: string;
  readonly from: string;
  readonly to: string;
  readonly port: number;
  readonly count: number;
}

/** If the other side does not respond, there is a single socket in SYN_SENT. */
function outgoing({ program, from, to, port, count }: Between, isAnswered = true): readonly Socket[] {
  return Array.from({ length: isAnswered ? count : 1 }, (_, at) => ({
    program,
    protocol: 'tcp',
    local: `${from}:${chancePort(from, to, port, at)}`,
    remote: `${to}:${port}`,
    state: isAnswered ? 'ESTABLISHED' : 'SYN_SENT',
  }));
}

function incoming({ program, from, to, port, count }: Between): readonly Socket[] {
  return Array.from({ length: count }, (_, at) => ({
    program,
    protocol: 'tcp6',
    local: `${to}:${port}`,
    remote: `${from}:${chancePort(from, to, port, at)}`,
    state: 'ESTABLISHED',
  }));
}

/** Returns both ends of the connections between two programs on the same machine. */
function within(client: string, server: string, port: number, count: number): readonly Socket[] {
  const own = { from: '127.0.0.1', to: '127.0.0.1', port, count };
  return [...outgoing({ ...own, program: client }), ...incoming({ ...own, program: server })];
}

/** Each node keeps this many connections open to every API server. */
const perNode = 6;

function ofControlPlane(state: NodeState, { nodes }: World): readonly Socket[] {
  const own = state.node.address;
  const others = nodes.filter(({ node }) => node.address !== own);
  const etcd = { program: 'etcd', port: 2380, count: 2 };
  return [
    ...within('kube-apiserver', 'etcd', 2379, 12),
    ...others
      .filter(isControlPlane)
      .flatMap(({ node, reachability }) => [
        ...outgoing({ ...etcd, from: own, to: node.address }, reachability === 'answers'),
        ...(reachability === 'answers' ? incoming({ ...etcd, from: node.address, to: own }) : []),
      ]),
    ...others
      .filter(({ reachability }) => reachability === 'answers')
      .flatMap(({ node }) =>
        incoming({ program: 'kube-apiserver', from: node.address, to: own, port: 6443, count: perNode }),
      ),
  ];
}

/** Talos API clients connect briefly, so their sockets change every ten seconds. */
function ofVisitors(state: NodeState, { now }: World): readonly Socket[] {
  const moment = Math.floor(now / 10_000);
  const own = state.node.address;
  const from = own.replace(/\d+$/, '251');
  const gone = Array.from({ length: 1 + (seeded(own, moment) % 6) }, (_, at) => ({
    program: null,
    protocol: 'tcp6' as const,
    local: `${own}:50000`,
    remote: `${from}:${chancePort(own, moment, at)}`,
    state: 'TIME_WAIT',
  }));
  return [...incoming({ program: 'apid', from, to: own, port: 50_000, count: 1 }), ...gone];
}

function connected(state: NodeState, world: World): readonly Socket[] {
  const own = state.node.address;
  const servers = world.nodes.filter((one) => isControlPlane(one) && one.node.address !== own);
  return [
    ...within('kubelet', 'init', 7445, 2),
    ...servers.flatMap(({ node, reachability }) =>
      outgoing(
        { program: 'init', from: own, to: node.address, port: 6443, count: perNode },
        reachability === 'answers',
      ),
    ),
    ...(isControlPlane(state) ? ofControlPlane(state, world) : []),
    ...ofVisitors(state, world),
  ];
}

/** The recorded machine reported only these sockets, whichever flags were given. */
function recorded({ node: { address } }: NodeState): readonly Socket[] {
  const common = { program: null, protocol: 'tcp' } as const;
  return [
    { ...common, local: `${address}:50000`, remote: '0.0.0.0:*', state: 'LISTEN' },
    { ...common, local: `${address}:2379`, remote: `${address}:41022`, state: 'ESTABLISHED' },
  ];
}

function listNodeSockets(state: NodeState, world: World, isAll: boolean): readonly Socket[] {
  if (!state.life) return recorded(state);
  return [...(isAll ? listening(state) : []), ...connected(state, world)];
}

/** Simulates `netstat [--all] [--programs]`. A program is printed as PID/name (cmd/talosctl/cmd/talos/netstat.go). */
export async function netstat(call: Call): Promise<number> {
  const { all, programs } = call.line;
  const answers = await requestAllNodes(call, '', (state) => listNodeSockets(state, call.world, all));
  if (!answers) return 1;
  const rows = answers.flatMap(({ target, state: node, value }) => {
    const pids = new Map<string, number | null>();
    const named = (program: string | null): string => {
      if (program === null) return '-';
      if (!pids.has(program)) pids.set(program, findPidByName(call.world, node, program));
      return `${pids.get(program) ?? 0}/${program}`;
    };
    return value.map(({ program, protocol, local, remote, state }) => [
      ...[target, protocol, '0', '0', local, remote, state],
      ...(programs ? [named(program)] : []),
    ]);
  });
  const header = ['NODE', 'Proto', 'Recv-Q', 'Send-Q', 'Local Address', 'Foreign Address', 'State'];
  call.stdout(table([[...header, ...(programs ? ['PID/Program name'] : [])], ...rows]));
  return 0;
}
