import type { LinkAddress } from '../address.ts';
import { compareNames } from '../order.ts';

/** A network link from `talosctl get links`. */
export interface Link {
  readonly name: string;
  /** Aliases, by which a configuration may name it, too; missing if there are none. */
  readonly otherNames?: readonly string[];
  /** The kernel's index; null if not reported. */
  readonly index: number | null;
  /** "ether", "loopback", "none" … */
  readonly type: string;
  /** "bridge", "bond", "vlan", "veth", "vxlan" …; empty for a physical device, and if not reported. */
  readonly kind: string;
  /** The kernel's value: "up", "down", "unknown", "lowerLayerDown", "dormant" … */
  readonly operationalState: string;
  /** Whether ethtool reports a signal; null if not reported. */
  readonly hasCarrier: boolean | null;
  readonly mtu: number | null;
  readonly mac: string | null;
  /** In Mbit/s; null if it has no speed, like virtual links. */
  readonly speedMegabits: number | null;
  /** "Full" or "Half"; null if it does not apply. */
  readonly duplex: string | null;
  readonly driver: string | null;
  /** The vendor's product name. */
  readonly product: string | null;
  /** Index of the bridge or bond it belongs to; null if none. */
  readonly masterIndex: number | null;
}

/** What a switch at the other end of a cable says of itself (LLDP), from Talos 1.15 on. */
export interface Neighbor {
  /** The link of the machine. */
  readonly link: string;
  /** Its name, else its address. */
  readonly name: string;
  readonly port: string;
  readonly vlans: readonly number[];
}

/** A route from `talosctl get routes`. */
export interface Route {
  /** Unique among the routes of the machine. */
  readonly id: string;
  /** null for the default route. */
  readonly destination: string | null;
  readonly gateway: string | null;
  /** null for a route without a link, e.g. an unreachable one. */
  readonly link: string | null;
  readonly metric: number | null;
  /** "main", "local" …, or a number. */
  readonly table: string;
  readonly family: string;
  readonly scope: string;
  /** "unicast", "local", "broadcast", "unreachable" … */
  readonly type: string;
  /** What created it: "kernel", "boot", "static", "dhcp" … */
  readonly protocol: string;
  /** The source address for traffic on this route; null if not set. */
  readonly source: string | null;
}

/** `talosctl get resolvers`. */
export interface Resolvers {
  readonly servers: readonly string[];
  /** Reported since about Talos 1.10; empty before. */
  readonly searchDomains: readonly string[];
}

/** `talosctl get timeservers`. */
export type TimeServers = readonly string[];

/** Link kinds that Kubernetes and the kernel create. Bonds, VLANs and bridges belong to the machine. */
const madeKinds = /^(veth|vxlan|geneve|dummy|ifb|ipip|ip6tnl|sit|gre|gretap|erspan|teql|netkit|tun)$/;
/** Links with these names are theirs too, because some links do not report a kind. */
const madeNames =
  /^(lo|cni\d|veth|flannel|cilium|lxc|cali|vxlan|kube-|nodelocaldns|tunl\d|sit\d|ip6tnl\d|gre\d|gretap\d|erspan\d|teql\d|dummy\d|docker\d|antrea|weave|ovn|genev)/;

/** Whether a link is virtual: the loopback, those of pods and of their overlay network. */
export function isVirtualLink({ name, type, kind }: Pick<Link, 'name' | 'type' | 'kind'>): boolean {
  // In a container, the machine's own links are ends of veth pairs.
  if (kind === 'veth' && /^eth\d+$/.test(name)) return false;
  return type === 'loopback' || madeKinds.test(kind) || madeNames.test(name);
}

/**
 * Whether a link is up; null if unknown. For the loopback and most virtual links the kernel reports "unknown"; then use
 * ethtool's value.
 */
export function isLinkUp({ operationalState, hasCarrier }: Link): boolean | null {
  if (operationalState === 'up') return true;
  return operationalState === 'unknown' || operationalState === '' ? hasCarrier : false;
}

/** The machine's own links first, up before down; then those of Kubernetes and the kernel, by name. */
export function sortLinks(links: readonly Link[]): readonly Link[] {
  const rank = (link: Link): number => (isVirtualLink(link) ? 2 : 0) + (isLinkUp(link) === false ? 1 : 0);
  return links.toSorted((a, b) => rank(a) - rank(b) || compareNames(a.name, b.name));
}

/** A link with its depth below a bridge or bond. */
export interface PlacedLink {
  readonly link: Link;
  readonly depth: number;
}

/** In the order of `sortLinks`, but each link directly below its bridge or bond, if that is in the list. */
export function placeLinks(links: readonly Link[]): readonly PlacedLink[] {
  const sorted = sortLinks(links);
  const indexes = new Set(sorted.map(({ index }) => index));
  const below = Map.groupBy(sorted, ({ index, masterIndex }) =>
    masterIndex !== null && masterIndex !== index && indexes.has(masterIndex) ? masterIndex : null,
  );
  const placed = new Set<Link>();
  const place = (master: number | null, depth: number): readonly PlacedLink[] =>
    (below.get(master) ?? []).flatMap((link) => {
      if (placed.has(link)) return [];
      placed.add(link);
      return [{ link, depth }, ...(link.index === null ? [] : place(link.index, depth + 1))];
    });
  const tree = place(null, 0);
  // Two links that name each other as master are shown at the top level.
  return [...tree, ...sorted.filter((link) => !placed.has(link)).map((link) => ({ link, depth: 0 }))];
}

/** The main table first, the table `local` last; default routes before others, lowest metric first. */
export function sortRoutes(routes: readonly Route[]): readonly Route[] {
  const rank = ({ table, destination }: Route): number =>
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

/** Addresses of the machine's own links first, IPv4 before IPv6, global before the rest. */
export function sortAddresses(addresses: readonly LinkAddress[]): readonly LinkAddress[] {
  const rank = ({ link, scope, family }: LinkAddress): number =>
    (isVirtualLink({ name: link, type: '', kind: '' }) ? 4 : 0) +
    (scope === 'global' ? 0 : 2) +
    (family === 'inet4' ? 0 : 1);
  return addresses.toSorted(
    (a, b) => rank(a) - rank(b) || compareNames(a.link, b.link) || compareNames(a.address, b.address),
  );
}

/** What a network device has transferred in one direction since it exists. */
export interface Traffic {
  readonly bytes: number;
  readonly packets: number;
  readonly errors: number;
  readonly drops: number;
}

/** One line of /proc/net/dev. */
export interface DeviceCounters {
  readonly device: string;
  readonly received: Traffic;
  readonly sent: Traffic;
}

/** A reading and its time, in ms since the epoch. */
interface CountersAt {
  readonly value: readonly DeviceCounters[];
  readonly at: number;
}

/** Transfer rates of a device between two readings. */
export interface DeviceRate {
  /** Bytes per second; null if the counter decreased, e.g. after a reboot. */
  readonly received: number | null;
  readonly sent: number | null;
  /** New errors in both directions; null if a counter decreased. */
  readonly newErrors: number | null;
  readonly newDrops: number | null;
}

const grown = (now: number, before: number): number | null => (now < before ? null : now - before);

/** Sum of both directions. */
export const errorsOf = ({ received, sent }: DeviceCounters): number => received.errors + sent.errors;
export const dropsOf = ({ received, sent }: DeviceCounters): number => received.drops + sent.drops;

function rateOf(now: DeviceCounters, before: DeviceCounters, seconds: number): DeviceRate {
  const perSecond = (bytes: number | null): number | null => (bytes === null ? null : bytes / seconds);
  return {
    received: perSecond(grown(now.received.bytes, before.received.bytes)),
    sent: perSecond(grown(now.sent.bytes, before.sent.bytes)),
    newErrors: grown(errorsOf(now), errorsOf(before)),
    newDrops: grown(dropsOf(now), dropsOf(before)),
  };
}

/**
 * Rates by device from two readings; empty without a first reading or if no time passed. New devices have no rate yet.
 */
export function deviceRates(now: CountersAt, before: CountersAt | null): ReadonlyMap<string, DeviceRate> {
  const seconds = before === null ? 0 : (now.at - before.at) / 1000;
  if (before === null || seconds <= 0) return new Map();
  const earlier = new Map(before.value.map((one) => [one.device, one]));
  return new Map(
    now.value.flatMap((one) => {
      const first = earlier.get(one.device);
      return first ? [[one.device, rateOf(one, first, seconds)] as const] : [];
    }),
  );
}
