import { formatNameList, joinFirst } from '../../domain/base/count-text.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import {
  type Connection,
  type ConnectionGroup,
  countSocketStates,
  findServerPort,
  getListeningPorts,
  groupByPort,
  groupByRemoteAddress,
  isConnecting,
  isListening,
  type PeerGroup,
  type PortGroup,
  type ServerPort,
  type SocketEndpoint,
  sortConnections,
} from '../../domain/tabs/connections.ts';
import { selectNodeNameLookup } from '../../state/selectors.ts';
import { unknownText } from '../format.ts';
import type { DetailLine, SheetColumn, SheetRow, SheetSection } from '../sheet.ts';
import { getReadingRequestKey, type ReadingRequest, readingRequest } from './reading-requests.ts';
import type { TabChoices, TabInput } from './tab.ts';

/** Returns e.g. "88 ESTABLISHED, 12 LISTEN". */
export const connectionStatesText = (connections: readonly Connection[]): string =>
  countSocketStates(connections)
    .map(([state, count]) => `${count} ${state}`)
    .join(', ');

const endpointText = ({ address, port }: SocketEndpoint): string => `${address}:${port ?? '*'}`;
const isLoopback = (address: string): boolean => /^(127\.|::1$)/.test(address);

const listProgramNames = (connections: readonly Connection[]): readonly string[] => [
  ...new Set(connections.flatMap(({ program }) => (program === null ? [] : [program.name]))),
];

/** Maps an address to its node's name if the address belongs to the cluster. */
type NameResolver = (address: string) => string;

function createNameResolver({ cluster, node }: TabInput): NameResolver {
  const getNodeName = selectNodeNameLookup(cluster);
  return (address) => (isLoopback(address) || address === node.address ? 'this node' : getNodeName(address));
}

const unansweredText = ({ unanswered }: ConnectionGroup): string =>
  unanswered === 0 ? '' : `▲ ${unanswered} unanswered · `;

/** A machine may have thousands of peers, so show only a few. */
const maxListedPeers = 12;

function peerCountsText(connections: readonly Connection[], resolveName: NameResolver): string {
  const peers = [...Map.groupBy(connections, ({ remote }) => resolveName(remote.address))].toSorted(
    ([, some], [, others]) => others.length - some.length,
  );
  return joinFirst(
    peers.map(([name, same]) => `${name} ${same.length}`),
    maxListedPeers,
  );
}

function connectionGroupDetails(
  { connections, listeners, unanswered }: ConnectionGroup,
  resolveName: NameResolver,
): readonly DetailLine[] {
  const unresponsivePeers = peerCountsText(connections.filter(isConnecting), resolveName);
  const facts: readonly DetailLine[] = [
    { label: 'unanswered', text: unanswered === 0 ? '' : `▲ by ${unresponsivePeers}`, tone: 'warning' },
    { label: 'listens on', text: listeners.map(({ local }) => endpointText(local)).join(', ') },
    { label: 'states', text: connectionStatesText(connections) },
  ];
  return facts.filter(({ text }) => text !== '');
}

const portPurposeText = ({ purpose, protocol, port }: ServerPort): string =>
  purpose ?? `${protocol} ${port ?? 'without a port'}`;

const getToneProps = ({ unanswered }: ConnectionGroup) => (unanswered === 0 ? {} : { tone: 'warning' as const });

const portText = ({ protocol, port }: ServerPort): string => `${protocol} ${port ?? '*'}`;

/** Lists the connected machines. For a port without connections, it shows whether the port is local only. */
function peersCell({ connections, listeners }: PortGroup, names: readonly string[]): string {
  if (connections.length > 0) return formatNameList(names);
  return listeners.every(({ local }) => isLoopback(local.address)) ? 'local only' : 'nobody';
}

/** Shows who connects to a port, or where its outgoing connections go. */
function portGroupRow(group: PortGroup, resolveName: NameResolver): SheetRow {
  const { key, direction, purpose, connections, listeners } = group;
  const addresses = [...new Set(connections.map(({ remote }) => remote.address))];
  const names = [...new Set(addresses.map(resolveName))];
  return {
    key: `port:${key}`,
    cells: [
      portText(group),
      direction,
      String(connections.length),
      purpose ?? unknownText,
      `${unansweredText(group)}${peersCell(group, names)}`,
      listProgramNames([...listeners, ...connections]).join(', ') || unknownText,
    ],
    text: [...addresses, ...names].join(' '),
    ...getToneProps(group),
    details: () => [
      ...(names.length < 2 ? [] : [{ label: 'with', text: peerCountsText(connections, resolveName) }]),
      ...connectionGroupDetails(group, resolveName),
    ],
  };
}

function peerGroupRow(group: PeerGroup, resolveName: NameResolver): SheetRow {
  const { key, address, ports, connections } = group;
  const name = resolveName(address);
  const machine = name === address ? address : `${name} (${address})`;
  return {
    key: `machine:${key}`,
    cells: [
      machine,
      String(connections.length),
      `${unansweredText(group)}${[...new Set(ports.map(portPurposeText))].join(' · ')}`,
      connectionStatesText(connections),
      listProgramNames(connections).join(', ') || unknownText,
    ],
    text: ports.map(portText).join(' '),
    ...getToneProps(group),
    details: () => [
      { label: 'ports', text: ports.map((port) => `${port.direction} ${portText(port)}`).join(', ') },
      ...connectionGroupDetails(group, resolveName),
    ],
  };
}

/** Names the node at the other end, if it belongs to the cluster. */
function peerDetails(connection: Connection, resolveName: NameResolver): readonly DetailLine[] {
  const name = resolveName(connection.remote.address);
  return isListening(connection) || name === connection.remote.address ? [] : [{ label: 'with', text: name }];
}

function connectionRow(
  connection: Connection,
  key: string,
  { purpose }: ServerPort,
  resolveName: NameResolver,
): SheetRow {
  const { protocol, local, remote, state, receiveQueue, sendQueue, program } = connection;
  return {
    key,
    cells: [
      protocol,
      String(receiveQueue),
      String(sendQueue),
      endpointText(local),
      endpointText(remote),
      state ?? '',
      purpose ?? unknownText,
      program === null ? unknownText : `${program.pid}/${program.name}`,
    ],
    ...(isConnecting(connection) ? { tone: 'warning' as const } : {}),
    details: () => peerDetails(connection, resolveName),
  };
}

/** Several sockets can listen on the same port, so each row's key includes a counter. */
function connectionRows(connections: readonly Connection[], resolveName: NameResolver): readonly SheetRow[] {
  const listened = getListeningPorts(connections);
  const counts = new Map<string, number>();
  return connections.map((connection) => {
    const ends = `${connection.protocol} ${endpointText(connection.local)} ${endpointText(connection.remote)}`;
    const count = counts.get(ends) ?? 0;
    counts.set(ends, count + 1);
    return connectionRow(connection, `connection:${ends} ${count}`, findServerPort(connection, listened), resolveName);
  });
}

type NetworkChoices = TabChoices['network'];

const getNetstatArgs = ({ hasPrograms }: NetworkChoices): readonly string[] => (hasPrograms ? ['--programs'] : []);

/**
 * If programs are wanted, connections are also read without them, because `netstat --programs` may crash if a node does
 * not name a process (cmd/talosctl/cmd/talos/netstat.go).
 */
export const listConnectionReadings = (choice: NetworkChoices): readonly ReadingRequest[] => [
  readingRequest('connections'),
  ...(choice.hasPrograms ? [readingRequest('connections', ...getNetstatArgs(choice))] : []),
];

/** Returns the connections without their programs until the programs are known. */
export function getConnections({ read, choices }: TabInput): readonly Connection[] {
  const items = getLastValue(read('connections', getNetstatArgs(choices.network)).loaded);
  return items ?? getLastValue(read('connections').loaded) ?? [];
}

/** This column comes last, so that it can be sliced off when programs were not requested. */
const programColumn: SheetColumn = { title: 'PROGRAM', max: 24, dropOrder: 4 };

const columnsByGrouping: Readonly<Record<NetworkChoices['connections'], readonly SheetColumn[]>> = {
  port: [
    { title: 'PORT' },
    { title: 'WAY', dropOrder: 2 },
    { title: 'COUNT', align: 'right' },
    { title: 'FOR', max: 24 },
    { title: 'WITH', grows: true, dropOrder: 1 },
    programColumn,
  ],
  machine: [
    { title: 'MACHINE', max: 48 },
    { title: 'COUNT', align: 'right' },
    { title: 'FOR', grows: true },
    { title: 'STATES', dropOrder: 1, max: 40 },
    programColumn,
  ],
  each: [
    { title: 'PROTO', dropOrder: 3 },
    { title: 'RECV-Q', align: 'right', dropOrder: 5 },
    { title: 'SEND-Q', align: 'right', dropOrder: 6 },
    { title: 'LOCAL ADDRESS' },
    { title: 'FOREIGN ADDRESS', grows: true },
    { title: 'STATE', dropOrder: 1 },
    { title: 'FOR', dropOrder: 2, max: 24 },
    programColumn,
  ],
};

const titleByGrouping: Readonly<Record<NetworkChoices['connections'], string>> = {
  port: 'Connections by port',
  machine: 'Connections by machine',
  each: 'Connections',
};

function sectionRows(input: TabInput): readonly SheetRow[] {
  const connections = getConnections(input);
  const kind = input.choices.network.connections;
  const resolveName = createNameResolver(input);
  if (kind === 'each') return connectionRows(sortConnections(connections), resolveName);
  return kind === 'port'
    ? groupByPort(connections).map((group) => portGroupRow(group, resolveName))
    : groupByRemoteAddress(connections).map((group) => peerGroupRow(group, resolveName));
}

/** A machine may have thousands of connections, so they can be grouped by port or by machine. */
export function connectionsSection(input: TabInput): SheetSection {
  const { network } = input.choices;
  const visibleColumns = columnsByGrouping[network.connections].slice(0, network.hasPrograms ? undefined : -1);
  return {
    key: 'connections',
    title: titleByGrouping[network.connections],
    columns: visibleColumns,
    rows: sectionRows(input).map((row) => ({ ...row, cells: row.cells.slice(0, visibleColumns.length) })),
    from: listConnectionReadings(network).map(({ reading, args }) => getReadingRequestKey(reading, ...args)),
    none: 'no connections',
  };
}
