/** One end of a connection. */
export interface Endpoint {
  readonly address: string;
  /** null: any port. */
  readonly port: number | null;
}

/** One socket of a machine from `talosctl netstat`. */
export interface Connection {
  /** "tcp", "tcp6", "udp", "udp6" … */
  readonly protocol: string;
  readonly local: Endpoint;
  readonly remote: Endpoint;
  /** E.g. "LISTEN", "ESTABLISHED", "TIME_WAIT"; null if it has no state, like most UDP sockets. */
  readonly state: string | null;
  /** Bytes in the queue: received but not read, or sent but not acknowledged. */
  readonly receiveQueue: number;
  readonly sendQueue: number;
  /** The process that owns it; null if not requested or unknown. */
  readonly program: { readonly pid: number; readonly name: string } | null;
}

/** Sockets that wait for clients: listening TCP, and UDP open to any remote address. */
export function isListening({ state, remote }: Connection): boolean {
  return state === 'LISTEN' || (state === null && remote.port === null);
}

/** A connection that was opened but got no response yet. */
export const isUnanswered = ({ state }: Connection): boolean => /^SYN_?SENT$/.test(state ?? '');

/** Number of sockets per state, most frequent first; listening UDP sockets have no state and count as LISTEN. */
export function countStates(connections: readonly Connection[]): readonly (readonly [string, number])[] {
  const counts = new Map<string, number>();
  for (const one of connections) {
    const state = one.state ?? (isListening(one) ? 'LISTEN' : 'UNCONNECTED');
    counts.set(state, (counts.get(state) ?? 0) + 1);
  }
  return [...counts].toSorted(([a, some], [b, others]) => others - some || (a < b ? -1 : 1));
}

/** Listening sockets first, by port; then the rest by remote machine. */
export function sortConnections(connections: readonly Connection[]): readonly Connection[] {
  const port = ({ port: one }: Endpoint): number => one ?? 0;
  const listeners = connections.filter(isListening);
  const others = connections.filter((one) => !isListening(one));
  return [
    ...listeners.toSorted((a, b) => port(a.local) - port(b.local) || compare(a.protocol, b.protocol)),
    ...others.toSorted((a, b) => compare(a.remote.address, b.remote.address) || port(a.remote) - port(b.remote)),
  ];
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/**
 * What the default ports of Talos and Kubernetes are for (Talos documentation, "Ingress Firewall" and "Network
 * connectivity"; Kubernetes documentation, "Ports and Protocols").
 */
const tcpPorts: ReadonlyMap<number, string> = new Map([
  [53, 'DNS'],
  [179, 'BGP'],
  [2379, 'etcd, clients'],
  [2380, 'etcd, members'],
  [2381, 'etcd, metrics'],
  [4240, 'Cilium, health'],
  [6443, 'Kubernetes API'],
  [7445, 'KubePrism'],
  [10248, 'kubelet, health'],
  [10249, 'kube-proxy, metrics'],
  [10250, 'kubelet'],
  [10256, 'kube-proxy, health'],
  [10257, 'controller manager'],
  [10259, 'scheduler'],
  [50_000, 'Talos API (apid)'],
  [50_001, 'trustd'],
]);

const udpPorts: ReadonlyMap<number, string> = new Map([
  [53, 'DNS'],
  [68, 'DHCP'],
  [123, 'time (NTP)'],
  [546, 'DHCPv6'],
  [4789, 'VXLAN (flannel)'],
  [6081, 'Geneve'],
  [8472, 'VXLAN'],
  [51_820, 'WireGuard (KubeSpan)'],
]);

function portPurpose(protocol: string, port: number | null): string | null {
  if (port === null) return null;
  return (protocol.startsWith('udp') ? udpPorts : tcpPorts).get(port) ?? null;
}

/** "tcp" and "tcp6" have the same meaning for a port. */
const portKey = (protocol: string, port: number | null): string => `${protocol.replace(/6$/, '')} ${port}`;

/** Listening sockets by protocol and port. */
export function listenedPorts(connections: readonly Connection[]): ReadonlySet<string> {
  return new Set(connections.filter(isListening).map(({ protocol, local }) => portKey(protocol, local.port)));
}

/** The port that shows the purpose of a connection. The client's port is random. */
export interface ServedPort {
  /** `in`: this machine listens on it; `out`: the other machine does. */
  readonly way: 'in' | 'out';
  /** "tcp", "udp" …, regardless of the address family. */
  readonly protocol: string;
  readonly port: number | null;
  /** null if the port is not known. */
  readonly purpose: string | null;
}

/** @param listened - from `listenedPorts`, because random client ports overlap with those of Talos (50000 …) */
export function servedPort({ protocol, local, remote }: Connection, listened: ReadonlySet<string>): ServedPort {
  const way = listened.has(portKey(protocol, local.port)) || remote.port === null ? 'in' : 'out';
  const { port } = way === 'in' ? local : remote;
  return { way, protocol: protocol.replace(/6$/, ''), port, purpose: portPurpose(protocol, port) };
}

/** Connections grouped by port or by machine. */
export interface ConnectionGroup {
  /** Unique among the groups of its kind. */
  readonly key: string;
  /** Without listening sockets. */
  readonly connections: readonly Connection[];
  readonly listeners: readonly Connection[];
  /** Number of connections still waiting for a first response. */
  readonly unanswered: number;
}

export interface PortGroup extends ConnectionGroup, ServedPort {}

export interface PeerGroup extends ConnectionGroup {
  /** The remote address. */
  readonly address: string;
  readonly ports: readonly ServedPort[];
}

function groupOf(key: string, all: readonly Connection[]): ConnectionGroup {
  const connections = all.filter((one) => !isListening(one));
  return {
    key,
    connections,
    listeners: all.filter(isListening),
    unanswered: connections.filter(isUnanswered).length,
  };
}

const keyOf = ({ way, protocol, port }: ServedPort): string => `${way} ${protocol} ${port ?? '*'}`;

/** By port: first ports the machine listens on, then those it connects to; lowest port first. */
export function groupByPort(connections: readonly Connection[]): readonly PortGroup[] {
  const listened = listenedPorts(connections);
  const ports = new Map(connections.map((one) => [one, servedPort(one, listened)]));
  const groups = Map.groupBy(ports, ([, served]) => keyOf(served));
  return [...groups]
    .flatMap(([key, same]) => {
      const served = same[0]?.[1];
      const group = groupOf(
        key,
        same.map(([one]) => one),
      );
      return served === undefined ? [] : [{ ...group, ...served }];
    })
    .toSorted((a, b) => (a.way === b.way ? (a.port ?? 0) - (b.port ?? 0) : a.way === 'in' ? -1 : 1));
}

/** By remote machine, most connections first. */
export function groupByPeer(connections: readonly Connection[]): readonly PeerGroup[] {
  const listened = listenedPorts(connections);
  const others = connections.filter((one) => !isListening(one));
  return [...Map.groupBy(others, ({ remote }) => remote.address)]
    .map(([address, same]) => {
      const ports = new Map(same.map((one) => servedPort(one, listened)).map((served) => [keyOf(served), served]));
      return { ...groupOf(address, same), address, ports: [...ports.values()] };
    })
    .toSorted((a, b) => b.connections.length - a.connections.length || (a.address < b.address ? -1 : 1));
}
