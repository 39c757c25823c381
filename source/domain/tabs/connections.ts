import { compareStrings } from '../base/order.ts';

export interface SocketEndpoint {
  readonly address: string;
  /** A null port means any port. */
  readonly port: number | null;
}

/** Describes one socket from `talosctl netstat`. */
export interface Connection {
  /** Examples are "tcp", "tcp6", "udp" and "udp6". */
  readonly protocol: string;
  readonly local: SocketEndpoint;
  readonly remote: SocketEndpoint;
  /** Examples are "LISTEN", "ESTABLISHED" and "TIME_WAIT". It is null for stateless sockets, like most UDP ones. */
  readonly state: string | null;
  /** The queues count the bytes that are received but not read, and sent but not acknowledged. */
  readonly receiveQueue: number;
  readonly sendQueue: number;
  /** This process owns the socket. It is null if it was not requested or is unknown. */
  readonly program: { readonly pid: number; readonly name: string } | null;
}

/** A UDP socket has no state, so it counts as listening if it is open to any remote address. */
export function isListening({ state, remote }: Connection): boolean {
  return state === 'LISTEN' || (state === null && remote.port === null);
}

/** Checks whether the connection was opened but has had no response yet. */
export const isConnecting = ({ state }: Connection): boolean => /^SYN_?SENT$/.test(state ?? '');

/** The most frequent state comes first. Listening UDP sockets have no state, and count as LISTEN. */
export function countSocketStates(connections: readonly Connection[]): readonly (readonly [string, number])[] {
  const counts = new Map<string, number>();
  for (const connection of connections) {
    const state = connection.state ?? (isListening(connection) ? 'LISTEN' : 'UNCONNECTED');
    counts.set(state, (counts.get(state) ?? 0) + 1);
  }
  return [...counts].toSorted(([a, some], [b, others]) => others - some || (a < b ? -1 : 1));
}

/** Puts listening sockets first, sorted by port, followed by the rest, sorted by remote address. */
export function sortConnections(connections: readonly Connection[]): readonly Connection[] {
  const getPort = ({ port }: SocketEndpoint): number => port ?? 0;
  const listeners = connections.filter(isListening);
  const others = connections.filter((connection) => !isListening(connection));
  return [
    ...listeners.toSorted((a, b) => getPort(a.local) - getPort(b.local) || compareStrings(a.protocol, b.protocol)),
    ...others.toSorted(
      (a, b) => compareStrings(a.remote.address, b.remote.address) || getPort(a.remote) - getPort(b.remote),
    ),
  ];
}

/**
 * The default ports of Talos and Kubernetes. See "Ingress Firewall" and "Network connectivity" in the Talos
 * documentation, and "Ports and Protocols" in the Kubernetes documentation.
 */
const tcpPurposeByPort: ReadonlyMap<number, string> = new Map([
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

const udpPurposeByPort: ReadonlyMap<number, string> = new Map([
  [53, 'DNS'],
  [68, 'DHCP'],
  [123, 'time (NTP)'],
  [546, 'DHCPv6'],
  [4789, 'VXLAN (flannel)'],
  [6081, 'Geneve'],
  [8472, 'VXLAN'],
  [51_820, 'WireGuard (KubeSpan)'],
]);

function getPortPurpose(protocol: string, port: number | null): string | null {
  if (port === null) return null;
  return (protocol.startsWith('udp') ? udpPurposeByPort : tcpPurposeByPort).get(port) ?? null;
}

/** A port has the same purpose under "tcp" and "tcp6", so both get the same key. */
const toPortKey = (protocol: string, port: number | null): string => `${protocol.replace(/6$/, '')} ${port}`;

export function getListeningPorts(connections: readonly Connection[]): ReadonlySet<string> {
  return new Set(connections.filter(isListening).map(({ protocol, local }) => toPortKey(protocol, local.port)));
}

/** The server's port shows the purpose of a connection, whereas the client's port is random. */
export interface ServerPort {
  /** This is `in` if this machine listens on the port, and `out` if the other machine does. */
  readonly direction: 'in' | 'out';
  /** The address family is left out, so "tcp6" becomes "tcp". */
  readonly protocol: string;
  readonly port: number | null;
  /** Null unless the port is a well-known one. */
  readonly purpose: string | null;
}

/** Finds which end is the server. This needs the listening ports, as random client ports overlap with Talos' (50000+). */
export function findServerPort(
  { protocol, local, remote }: Connection,
  listeningPorts: ReadonlySet<string>,
): ServerPort {
  const direction = listeningPorts.has(toPortKey(protocol, local.port)) || remote.port === null ? 'in' : 'out';
  const { port } = direction === 'in' ? local : remote;
  return { direction, protocol: protocol.replace(/6$/, ''), port, purpose: getPortPurpose(protocol, port) };
}

export interface ConnectionGroup {
  /** The key is unique among groups of the same kind. */
  readonly key: string;
  /** Listening sockets are not included here. */
  readonly connections: readonly Connection[];
  readonly listeners: readonly Connection[];
  /** Counts the connections that are still waiting for a first response. */
  readonly unanswered: number;
}

export interface PortGroup extends ConnectionGroup, ServerPort {}

export interface PeerGroup extends ConnectionGroup {
  readonly address: string;
  readonly ports: readonly ServerPort[];
}

function buildConnectionGroup(key: string, all: readonly Connection[]): ConnectionGroup {
  const connections = all.filter((connection) => !isListening(connection));
  return {
    key,
    connections,
    listeners: all.filter(isListening),
    unanswered: connections.filter(isConnecting).length,
  };
}

const toServerPortKey = ({ direction, protocol, port }: ServerPort): string =>
  `${direction} ${protocol} ${port ?? '*'}`;

/** Ports that the machine listens on come before those it connects to, each in ascending order. */
export function groupByPort(connections: readonly Connection[]): readonly PortGroup[] {
  const listeningPorts = getListeningPorts(connections);
  const ports = new Map(connections.map((connection) => [connection, findServerPort(connection, listeningPorts)]));
  const groups = Map.groupBy(ports, ([, served]) => toServerPortKey(served));
  return [...groups]
    .flatMap(([key, same]) => {
      const served = same[0]?.[1];
      const group = buildConnectionGroup(
        key,
        same.map(([connection]) => connection),
      );
      return served === undefined ? [] : [{ ...group, ...served }];
    })
    .toSorted((a, b) => (a.direction === b.direction ? (a.port ?? 0) - (b.port ?? 0) : a.direction === 'in' ? -1 : 1));
}

/** The remote machine with the most connections comes first. */
export function groupByRemoteAddress(connections: readonly Connection[]): readonly PeerGroup[] {
  const listeningPorts = getListeningPorts(connections);
  const others = connections.filter((connection) => !isListening(connection));
  return [...Map.groupBy(others, ({ remote }) => remote.address)]
    .map(([address, same]) => {
      const ports = new Map(
        same
          .map((connection) => findServerPort(connection, listeningPorts))
          .map((served) => [toServerPortKey(served), served]),
      );
      return { ...buildConnectionGroup(address, same), address, ports: [...ports.values()] };
    })
    .toSorted((a, b) => b.connections.length - a.connections.length || (a.address < b.address ? -1 : 1));
}
