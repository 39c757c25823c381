import type { LinkAddress } from '../base/address.ts';
import { compareNames } from '../base/order.ts';

/** Describes a link from `talosctl get links`. */
export interface NetworkLink {
  readonly name: string;
  /** A configuration may also refer to the link by these aliases. This is missing if there are none. */
  readonly otherNames?: readonly string[];
  /** The kernel's interface index, or null if it is not reported. */
  readonly index: number | null;
  /** Examples are "ether", "loopback" and "none". */
  readonly type: string;
  /** Examples are "bridge", "bond", "vlan" and "veth". It is empty for a physical device, or if not reported. */
  readonly kind: string;
  /** The kernel's value, e.g. "up", "down", "unknown", "lowerLayerDown" or "dormant". */
  readonly operationalState: string;
  /** The value comes from ethtool, and is null if it is not reported. */
  readonly hasCarrier: boolean | null;
  readonly mtu: number | null;
  readonly mac: string | null;
  /** The speed is in Mbit/s. It is null for links without a speed, such as virtual ones. */
  readonly speedMegabits: number | null;
  /** This is "Full" or "Half", or null if it does not apply. */
  readonly duplex: string | null;
  readonly driver: string | null;
  readonly product: string | null;
  /** The index of the bridge or bond that the link belongs to, if any. */
  readonly masterIndex: number | null;
}

/** Holds what a directly connected switch announces through LLDP. Talos reports this from 1.15 on. */
export interface LldpNeighbor {
  /** This names the machine's own link to the switch. */
  readonly link: string;
  /** The switch's name, or its address if it has no name. */
  readonly name: string;
  readonly port: string;
  readonly vlans: readonly number[];
}

/** Describes a route from `talosctl get routes`. */
export interface NetworkRoute {
  /** The ID is unique among the routes of the machine. */
  readonly id: string;
  /** Null for the default route. */
  readonly destination: string | null;
  readonly gateway: string | null;
  /** Null for a route without a link, e.g. an unreachable one. */
  readonly link: string | null;
  readonly metric: number | null;
  /** A name such as "main" or "local", or a number. */
  readonly table: string;
  readonly family: string;
  readonly scope: string;
  /** Examples are "unicast", "local", "broadcast" and "unreachable". */
  readonly type: string;
  /** This names the origin of the route, e.g. "kernel", "boot", "static" or "dhcp". */
  readonly protocol: string;
  /** The source address for traffic on the route, if one is set. */
  readonly source: string | null;
}

/** Holds the output of `talosctl get resolvers`. */
export interface DnsResolvers {
  readonly servers: readonly string[];
  /** Talos reports these since about 1.10. The list is empty on older versions. */
  readonly searchDomains: readonly string[];
}

/** Holds the output of `talosctl get timeservers`. */
export type TimeServers = readonly string[];

/** Kubernetes and the kernel create links of these kinds. Bonds, VLANs and bridges belong to the machine. */
const virtualLinkKindPattern = /^(veth|vxlan|geneve|dummy|ifb|ipip|ip6tnl|sit|gre|gretap|erspan|teql|netkit|tun)$/;
/** Virtual links are also recognised by name, because some do not report a kind. */
const virtualLinkNamePattern =
  /^(lo|cni\d|veth|flannel|cilium|lxc|cali|vxlan|kube-|nodelocaldns|tunl\d|sit\d|ip6tnl\d|gre\d|gretap\d|erspan\d|teql\d|dummy\d|docker\d|antrea|weave|ovn|genev)/;

/** The loopback, pod links and overlay network links count as virtual. */
export function isVirtualLink({ name, type, kind }: Pick<NetworkLink, 'name' | 'type' | 'kind'>): boolean {
  // If Talos runs in a container, its own links (eth0, …) are veth devices, and do not count as virtual.
  if (kind === 'veth' && /^eth\d+$/.test(name)) return false;
  return type === 'loopback' || virtualLinkKindPattern.test(kind) || virtualLinkNamePattern.test(name);
}

/**
 * Returns null if the state is unknown. The kernel reports "unknown" for the loopback and most virtual links, so
 * ethtool's value is used for those.
 */
export function isLinkUp({ operationalState, hasCarrier }: NetworkLink): boolean | null {
  if (operationalState === 'up') return true;
  return operationalState === 'unknown' || operationalState === '' ? hasCarrier : false;
}

/** Puts the machine's own links before virtual ones, then up before down, and then sorts by name. */
export function sortLinks(links: readonly NetworkLink[]): readonly NetworkLink[] {
  const rank = (link: NetworkLink): number => (isVirtualLink(link) ? 2 : 0) + (isLinkUp(link) === false ? 1 : 0);
  return links.toSorted((a, b) => rank(a) - rank(b) || compareNames(a.name, b.name));
}

/** `depth` is the nesting level of the link below a bridge or bond. */
export interface LinkTreeRow {
  readonly link: NetworkLink;
  readonly depth: number;
}

/** Orders links like `sortLinks`, but puts each directly below its bridge or bond, if that is in the list. */
export function buildLinkTree(links: readonly NetworkLink[]): readonly LinkTreeRow[] {
  const sorted = sortLinks(links);
  const indexes = new Set(sorted.map(({ index }) => index));
  const linksByMaster = Map.groupBy(sorted, ({ index, masterIndex }) =>
    masterIndex !== null && masterIndex !== index && indexes.has(masterIndex) ? masterIndex : null,
  );
  const placed = new Set<NetworkLink>();
  const listChildren = (master: number | null, depth: number): readonly LinkTreeRow[] =>
    (linksByMaster.get(master) ?? []).flatMap((link) => {
      if (placed.has(link)) return [];
      placed.add(link);
      return [{ link, depth }, ...(link.index === null ? [] : listChildren(link.index, depth + 1))];
    });
  const tree = listChildren(null, 0);
  // Two links that name each other as master are shown at the top level.
  return [...tree, ...sorted.filter((link) => !placed.has(link)).map((link) => ({ link, depth: 0 }))];
}

/** Puts the `main` table first and `local` last. Default routes come before others, lowest metric first. */
export function sortRoutes(routes: readonly NetworkRoute[]): readonly NetworkRoute[] {
  const rank = ({ table, destination }: NetworkRoute): number =>
    (table === 'main' ? 0 : table === 'local' ? 4 : 2) + (destination === null ? 0 : 1);
  return routes.toSorted(
    (a, b) =>
      rank(a) - rank(b) ||
      compareNames(a.table, b.table) ||
      compareNames(a.family, b.family) ||
      (a.metric ?? 0) - (b.metric ?? 0) ||
      compareNames(a.destination ?? '', b.destination ?? ''),
  );
}

/** Puts the machine's own links first, then global addresses before the rest, and IPv4 before IPv6. */
export function sortAddresses(addresses: readonly LinkAddress[]): readonly LinkAddress[] {
  const rank = ({ link, scope, family }: LinkAddress): number =>
    (isVirtualLink({ name: link, type: '', kind: '' }) ? 4 : 0) +
    (scope === 'global' ? 0 : 2) +
    (family === 'inet4' ? 0 : 1);
  return addresses.toSorted(
    (a, b) => rank(a) - rank(b) || compareNames(a.link, b.link) || compareNames(a.address, b.address),
  );
}

/** Counts what a network device has transferred in one direction since it was created. */
export interface TrafficCounters {
  readonly bytes: number;
  readonly packets: number;
  readonly errors: number;
  readonly drops: number;
}

/** Holds one line of /proc/net/dev. */
export interface DeviceCounters {
  readonly device: string;
  readonly received: TrafficCounters;
  readonly sent: TrafficCounters;
}

/** `at` is the time of the reading, in ms since the epoch. */
interface CountersReading {
  readonly value: readonly DeviceCounters[];
  readonly at: number;
}

export interface DeviceRate {
  /** The rates are in bytes per second, and null if the counter decreased, e.g. after a reboot. */
  readonly received: number | null;
  readonly sent: number | null;
  /** This counts both directions, and is null if a counter decreased. */
  readonly newErrors: number | null;
  readonly newDrops: number | null;
}

const getCounterIncrease = (now: number, before: number): number | null => (now < before ? null : now - before);

export const countDeviceErrors = ({ received, sent }: DeviceCounters): number => received.errors + sent.errors;
export const countDeviceDrops = ({ received, sent }: DeviceCounters): number => received.drops + sent.drops;

function computeDeviceRate(now: DeviceCounters, before: DeviceCounters, seconds: number): DeviceRate {
  const perSecond = (bytes: number | null): number | null => (bytes === null ? null : bytes / seconds);
  return {
    received: perSecond(getCounterIncrease(now.received.bytes, before.received.bytes)),
    sent: perSecond(getCounterIncrease(now.sent.bytes, before.sent.bytes)),
    newErrors: getCounterIncrease(countDeviceErrors(now), countDeviceErrors(before)),
    newDrops: getCounterIncrease(countDeviceDrops(now), countDeviceDrops(before)),
  };
}

/** The result is empty if there is no earlier reading or no time has passed. New devices have no rate yet. */
export function computeDeviceRates(
  now: CountersReading,
  before: CountersReading | null,
): ReadonlyMap<string, DeviceRate> {
  const seconds = before === null ? 0 : (now.at - before.at) / 1000;
  if (before === null || seconds <= 0) return new Map();
  const earlier = new Map(before.value.map((device) => [device.device, device]));
  return new Map(
    now.value.flatMap((device) => {
      const first = earlier.get(device.device);
      return first ? [[device.device, computeDeviceRate(device, first, seconds)] as const] : [];
    }),
  );
}
