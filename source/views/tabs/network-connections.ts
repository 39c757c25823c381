import { getLastValue } from '../../domain/loaded.ts';
import {
  type Connection,
  type ConnectionGroup,
  countSocketStates,
  findServerPort,
  getListeningPorts,
  groupByPeer,
  groupByPort,
  isConnecting,
  isListening,
  type PeerGroup,
  type PortGroup,
  type ServerPort,
  type SocketEndpoint,
  sortConnections,
} from '../../domain/tabs/connections.ts';
import { formatNameList, joinFirst } from '../../domain/words.ts';
import { selectNodeNameLookup } from '../../state/selectors.ts';
import type { Detail, Section, SheetColumn, SheetRow } from '../sheet.ts';
import { unknown } from '../words.ts';
import type { TabChoices, TabInput } from './tab.ts';
import { type PartRequest, want, wantedKey } from './wanted.ts';

/** Returns e.g. "88 ESTABLISHED, 12 LISTEN". */
export const statesText = (connections: readonly Connection[]): string =>
  countSocketStates(connections)
    .map(([state, count]) => `${count} ${state}`)
    .join(', ');

const endText = ({ address, port }: SocketEndpoint): string => `${address}:${port ?? '*'}`;
const isLoopback = (address: string): boolean => /^(127\.|::1$)/.test(address);

const listProgramNames = (connections: readonly Connection[]): readonly string[] => [
  ...new Set(connections.flatMap(({ program }) => (program === null ? [] : [program.name]))),
];

/** Maps an address to its node's name if the address belongs to the cluster. */
type Naming = (address: string) => string;

function createNameResolver({ cluster, node }: TabInput): Naming {
  const getNodeName = selectNodeNameLookup(cluster);
  return (address) => (isLoopback(address) || address === node.address ? 'this node' : getNodeName(address));
}

const unansweredText = ({ unanswered }: ConnectionGroup): string =>
  unanswered === 0 ? '' : `▲ ${unanswered} unanswered · `;

/** A machine may have thousands of peers, so show only a few. */
const maxListedPeers = 12;

function peersText(connections: readonly Connection[], naming: Naming): string {
  const peers = [...Map.groupBy(connections, ({ remote }) => naming(remote.address))].toSorted(
    ([, some], [, others]) => others.length - some.length,
  );
  return joinFirst(
    peers.map(([name, same]) => `${name} ${same.length}`),
    maxListedPeers,
  );
}

function groupDetails({ connections, listeners, unanswered }: ConnectionGroup, naming: Naming): readonly Detail[] {
  const programs = listProgramNames([...listeners, ...connections]);
  const silent = peersText(connections.filter(isConnecting), naming);
  const facts: readonly Detail[] = [
    { label: 'unanswered', text: unanswered === 0 ? '' : `▲ by ${silent}`, tone: 'warning' },
    { label: 'listens on', text: listeners.map(({ local }) => endText(local)).join(', ') },
    { label: 'states', text: statesText(connections) },
    { label: 'programs', text: programs.join(', ') },
  ];
  return facts.filter(({ text }) => text !== '');
}

const purposeText = ({ purpose, protocol, port }: ServerPort): string =>
  purpose ?? `${protocol} ${port ?? 'without a port'}`;

const getToneProps = ({ unanswered }: ConnectionGroup) => (unanswered === 0 ? {} : { tone: 'warning' as const });

const portText = ({ protocol, port }: ServerPort): string => `${protocol} ${port ?? '*'}`;

/** Lists the connected machines. For a port without connections, it shows whether the port is local only. */
function peersCell({ connections, listeners }: PortGroup, names: readonly string[]): string {
  if (connections.length > 0) return formatNameList(names);
  return listeners.every(({ local }) => isLoopback(local.address)) ? 'local only' : 'nobody';
}

/** Shows who connects to a port, or where its outgoing connections go. */
function portRow(group: PortGroup, naming: Naming): SheetRow {
  const { key, way, purpose, connections, listeners } = group;
  const addresses = [...new Set(connections.map(({ remote }) => remote.address))];
  const names = [...new Set(addresses.map(naming))];
  const who = way === 'in' ? 'incoming' : 'outgoing';
  return {
    key: `port:${key}`,
    cells: [
      portText(group),
      way,
      String(connections.length),
      purpose ?? unknown,
      `${unansweredText(group)}${peersCell(group, names)}`,
      listProgramNames([...listeners, ...connections]).join(', ') || unknown,
    ],
    words: [...addresses, ...names].join(' '),
    ...getToneProps(group),
    details: () => [
      { label: portText(group), text: `${purpose ?? 'purpose unknown'}: ${who}` },
      ...(connections.length === 0 ? [] : [{ label: 'with', text: peersText(connections, naming) }]),
      ...groupDetails(group, naming),
    ],
  };
}

function peerRow(group: PeerGroup, naming: Naming): SheetRow {
  const { key, address, ports, connections } = group;
  const name = naming(address);
  const machine = name === address ? address : `${name} (${address})`;
  return {
    key: `machine:${key}`,
    cells: [
      machine,
      String(connections.length),
      `${unansweredText(group)}${[...new Set(ports.map(purposeText))].join(' · ')}`,
      statesText(connections),
      listProgramNames(connections).join(', ') || unknown,
    ],
    words: ports.map(portText).join(' '),
    ...getToneProps(group),
    details: () => [
      { label: 'machine', text: machine },
      { label: 'ports', text: ports.map((port) => `${port.way} ${portText(port)}`).join(', ') },
      ...groupDetails(group, naming),
    ],
  };
}

function eachDetails(one: Connection, purpose: string | null, naming: Naming): readonly Detail[] {
  const { protocol, local, remote, state, receiveQueue, sendQueue, program } = one;
  const end = ({ address, port }: Connection['local']): string => {
    const name = naming(address);
    return `${endText({ address, port })}${name === address ? '' : `, ${name}`}`;
  };
  return [
    { label: 'from', text: end(local) },
    { label: 'to', text: isListening(one) ? 'listens' : end(remote) },
    { label: protocol, text: [state, purpose].filter(Boolean).join(', ') || unknown },
    {
      label: 'waiting',
      text: `${receiveQueue} bytes received but not read, ${sendQueue} bytes sent but not acknowledged`,
    },
    ...(program === null ? [] : [{ label: 'program', text: `${program.name}, PID ${program.pid}` }]),
  ];
}

function eachRow(one: Connection, key: string, { purpose }: ServerPort, naming: Naming): SheetRow {
  const { protocol, local, remote, state, receiveQueue, sendQueue, program } = one;
  return {
    key,
    cells: [
      protocol,
      String(receiveQueue),
      String(sendQueue),
      endText(local),
      endText(remote),
      state ?? '',
      purpose ?? unknown,
      program === null ? unknown : `${program.pid}/${program.name}`,
    ],
    ...(isConnecting(one) ? { tone: 'warning' as const } : {}),
    details: () => eachDetails(one, purpose, naming),
  };
}

/** Several sockets can listen on the same port, so each row's key includes a counter. */
function connectionRows(connections: readonly Connection[], naming: Naming): readonly SheetRow[] {
  const listened = getListeningPorts(connections);
  const counts = new Map<string, number>();
  return connections.map((one) => {
    const ends = `${one.protocol} ${endText(one.local)} ${endText(one.remote)}`;
    const count = counts.get(ends) ?? 0;
    counts.set(ends, count + 1);
    return eachRow(one, `connection:${ends} ${count}`, findServerPort(one, listened), naming);
  });
}

type Choice = TabChoices['network'];

const getNetstatArgs = ({ hasPrograms }: Choice): readonly string[] => (hasPrograms ? ['--programs'] : []);

/**
 * Reads connections with and without programs, because talosctl may crash if a node does not name a process
 * (cmd/talosctl/cmd/talos/netstat.go).
 */
export const connectionParts = (choice: Choice): readonly PartRequest[] => [
  want('connections'),
  ...(choice.hasPrograms ? [want('connections', ...getNetstatArgs(choice))] : []),
];

/** Returns the connections without their programs until the programs are known. */
export function getConnections({ read, choices }: TabInput): readonly Connection[] {
  const items = getLastValue(read('connections', getNetstatArgs(choices.network)).loaded);
  return items ?? getLastValue(read('connections').loaded) ?? [];
}

/** This column comes last, because it is dropped unless programs were requested. */
const program: SheetColumn = { title: 'PROGRAM', max: 24, dropOrder: 4 };

const columns: Readonly<Record<Choice['connections'], readonly SheetColumn[]>> = {
  port: [
    { title: 'PORT' },
    { title: 'WAY', dropOrder: 2 },
    { title: 'COUNT', align: 'right' },
    { title: 'FOR', max: 24 },
    { title: 'WITH', grows: true, dropOrder: 1 },
    program,
  ],
  machine: [
    { title: 'MACHINE', max: 48 },
    { title: 'COUNT', align: 'right' },
    { title: 'FOR', grows: true },
    { title: 'STATES', dropOrder: 1, max: 40 },
    program,
  ],
  each: [
    { title: 'PROTO', dropOrder: 3 },
    { title: 'RECV-Q', align: 'right', dropOrder: 5 },
    { title: 'SEND-Q', align: 'right', dropOrder: 6 },
    { title: 'LOCAL ADDRESS' },
    { title: 'FOREIGN ADDRESS', grows: true },
    { title: 'STATE', dropOrder: 1 },
    { title: 'FOR', dropOrder: 2, max: 24 },
    program,
  ],
};

const titles: Readonly<Record<Choice['connections'], string>> = {
  port: 'Connections by port',
  machine: 'Connections by machine',
  each: 'Connections',
};

function sectionRows(input: TabInput): readonly SheetRow[] {
  const connections = getConnections(input);
  const kind = input.choices.network.connections;
  const naming = createNameResolver(input);
  if (kind === 'each') return connectionRows(sortConnections(connections), naming);
  return kind === 'port'
    ? groupByPort(connections).map((group) => portRow(group, naming))
    : groupByPeer(connections).map((group) => peerRow(group, naming));
}

/** A machine may have thousands of connections, so they can be grouped by port or by machine. */
export function connectionsSection(input: TabInput): Section {
  const { network } = input.choices;
  const shown = columns[network.connections].slice(0, network.hasPrograms ? undefined : -1);
  return {
    key: 'connections',
    title: titles[network.connections],
    columns: shown,
    rows: sectionRows(input).map((row) => ({ ...row, cells: row.cells.slice(0, shown.length) })),
    from: connectionParts(network).map(({ part, words }) => wantedKey(part, ...words)),
    none: 'no connections',
  };
}
