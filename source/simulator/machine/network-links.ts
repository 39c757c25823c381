import type { NetworkCard, NetworkPort, SimulatedLink } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { seededHex, seededRandom } from '../seeded-random.ts';
import { listSimulatedContainers } from './containers.ts';

/** These values come from the recordings. */
const ryzenNetworkCard: NetworkCard = { driver: 'igc', product: 'Ethernet Controller I225-V', speed: 2500 };
const intelNetworkCard: NetworkCard = { driver: 'igc', product: 'Ethernet Controller I226-V', speed: 2500 };
const agedNetworkCard: NetworkCard = { driver: 'e1000e', product: 'Ethernet Connection (7) I219-LM', speed: 1000 };
const serverNetworkCard: NetworkCard = { driver: 'bnxt_en', product: 'BCM57414 NetXtreme-E 10Gb/25Gb', speed: 10_000 };
const virtioNetworkCard: NetworkCard = { driver: 'virtio_net', product: 'Virtio network device' };

/** A machine with two ports bonds them. */
function listNetworkPorts({ node }: NodeState): readonly NetworkPort[] {
  if (node.hardware) return [node.hardware.port];
  const { address, architecture, installation } = node;
  if (address.startsWith('10.64.')) {
    return ['eno1np0', 'eno2np1'].map((name) => ({ name, hardware: serverNetworkCard }));
  }
  if (architecture === 'arm64') return [{ name: 'enp0s1', hardware: virtioNetworkCard }];
  if (address.startsWith('192.168.7.')) return [{ name: 'eno1', hardware: agedNetworkCard }];
  return [
    installation.systemDisk === 'sda'
      ? { name: 'enp86s0', hardware: intelNetworkCard }
      : { name: 'enp5s0', hardware: ryzenNetworkCard },
  ];
}

/** The uplink is the link that carries the machine's address. */
export const getUplinkName = (state: NodeState): string => {
  const [first, second] = listNetworkPorts(state);
  return second === undefined ? (first?.name ?? '') : 'bond0';
};

/** In the fleet scenario (10.64.x.x), the address .1 belongs to a node, so the gateway is .254. */
export const getGatewayAddress = ({ node: { address } }: NodeState): string =>
  address.replace(/\d+$/, address.startsWith('10.64.') ? '254' : '1');

/** About one machine in 24 has the second cable of its bond unplugged. */
const isCableUnplugged = ({ node }: NodeState, at: number): boolean =>
  at === 1 && seededRandom(node.address, 'cable') % 24 === 0;

export function listHostLinks(state: NodeState): readonly SimulatedLink[] {
  const ports = listNetworkPorts(state);
  const isBond = ports.length > 1;
  const bond = { name: 'bond0', index: 2 + ports.length, kind: 'bond', mtu: 1500, isUp: true };
  const links = ports.map((port, at) => ({
    ...port,
    index: 2 + at,
    kind: '',
    mtu: 1500,
    isUp: !isCableUnplugged(state, at),
    ...(isBond ? { masterIndex: bond.index } : {}),
  }));
  return isBond ? [...links, bond] : links;
}

export const getVethName = ({ node }: NodeState, pod: string): string => `veth${seededHex(node.address, pod)}`;

const hostNetworkPodPattern = /^kube-system\/(kube-(flannel|proxy|apiserver|controller-manager|scheduler))/;

/** With `life` on, each pod that has its own network has one end of a veth pair in the bridge. */
function listVethLinks(world: World, state: NodeState, from: number, bridge: number): readonly SimulatedLink[] {
  if (!state.hasVaryingLoad) return [];
  return listSimulatedContainers(world, state)
    .filter(({ pod }) => !hostNetworkPodPattern.test(pod))
    .map(({ pod }, at) => ({
      name: getVethName(state, pod),
      index: from + at,
      kind: 'veth',
      mtu: 1450,
      isUp: true,
      masterIndex: bridge,
    }));
}

/** Returns the machine's own links, the loopback and flannel's links, sorted by name. */
export function listSimulatedLinks(world: World, state: NodeState): readonly SimulatedLink[] {
  const hostLinks = listHostLinks(state);
  const next = 2 + hostLinks.length;
  const loopback = { name: 'lo', index: 1, kind: '', mtu: 65_536, isUp: true };
  // No pod runs before there is a configuration.
  if (state.reachability === 'maintenance') return [...hostLinks, loopback];
  const all: readonly SimulatedLink[] = [
    loopback,
    ...hostLinks,
    { name: 'cni0', index: next, kind: 'bridge', mtu: 1450, isUp: true },
    { name: 'flannel.1', index: next + 1, kind: 'vxlan', mtu: 1450, isUp: true },
    ...listVethLinks(world, state, next + 2, next),
  ];
  return all.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

function getBytesPerSecond({ name, isUp, hardware, kind }: SimulatedLink, { node }: NodeState): number {
  if (!isUp) return 0;
  const totalRate = 400_000 + (seededRandom(node.address, 'traffic') % 2_000_000);
  const share = hardware || kind === 'bond' ? 1 : name === 'lo' ? 0.6 : 0.2;
  return totalRate * share;
}

/** Integrates a rate that swings by ±50%, so the total never falls. @param seconds - the time since boot */
const getTotalTrafficBytes = (rate: number, seconds: number, period: number): number =>
  Math.floor(rate * (seconds + (period / (4 * Math.PI)) * (1 - Math.cos((2 * Math.PI * seconds) / period))));

/** About one machine in five has a bad cable, which corrupts a packet every few seconds. */
const countLinkErrors = ({ hardware }: SimulatedLink, { node }: NodeState, seconds: number): number =>
  hardware && seededRandom(node.address, 'port') % 5 === 0 ? Math.floor(seconds / 7) : 0;

/** The two header lines are copied from the kernel (`dev_seq_show`, net/core/net-procfs.c). */
export function formatProcNetDev(world: World, state: NodeState): string {
  const seconds = Math.max(0, (world.now - state.bootedAt) / 1000);
  const lines = listSimulatedLinks(world, state).map((link) => {
    const rate = getBytesPerSecond(link, state);
    const side = (bytes: number, errors: number) =>
      [bytes, Math.floor(bytes / 900), errors, 0, 0, 0, 0, 0].map((count) => String(count)).join(' ');
    const received = side(getTotalTrafficBytes(rate, seconds, 97), countLinkErrors(link, state, seconds));
    return `${link.name.padStart(6)}: ${received} ${side(getTotalTrafficBytes(rate * 0.7, seconds, 61), 0)}`;
  });
  return [
    'Inter-|   Receive                                                |  Transmit',
    ' face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed',
    ...lines,
  ].join('\n');
}
