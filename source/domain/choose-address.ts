import { isIpAddress, toCanonicalHost } from './address.ts';

/** Hints for choosing between the addresses of a machine. All hosts are normalised (address.ts). */
export interface AddressHints {
  /** Several machines list these addresses, e.g. a virtual IP or a bridge that every machine has. */
  readonly shared: ReadonlySet<string>;
  /** The addresses of etcd members, which never include a virtual IP. */
  readonly etcdHosts: ReadonlySet<string>;
  /** These hosts are known to be reachable, e.g. because the user named them. */
  readonly near: readonly string[];
}

/** Splits IPv4 into bytes and IPv6 into 16-bit groups, most significant first. A host name gives null. */
function splitAddressGroups(host: string): readonly string[] | null {
  if (!isIpAddress(host)) return null;
  if (!host.includes(':')) return host.split('.');
  const [head = '', tail] = host.split('::');
  const first = head === '' ? [] : head.split(':');
  const last = tail ? tail.split(':') : [];
  const zeros = tail === undefined ? 0 : Math.max(0, 8 - first.length - last.length);
  return [...first, ...Array.from({ length: zeros }, () => '0'), ...last];
}

/** Returns 2 for the same network (/24 or /64), 1 for the same site (/16 or /48), and otherwise 0. */
export function getAddressProximity(a: string, b: string): 0 | 1 | 2 {
  return getSplitAddressProximity(splitAddressGroups(a), splitAddressGroups(b));
}

type AddressGroups = ReturnType<typeof splitAddressGroups>;

function getSplitAddressProximity(one: AddressGroups, other: AddressGroups): 0 | 1 | 2 {
  if (!one || !other || one.length !== other.length) return 0;
  const common = one.findIndex((group, index) => group !== other[index]);
  const length = common < 0 ? one.length : common;
  const [network, site] = one.length === 4 ? [3, 2] : [4, 3];
  return length >= network ? 2 : length >= site ? 1 : 0;
}

/** Sorts addresses best first: unshared before shared ones, then reachable networks before others. */
export function rankAddresses(
  addresses: readonly string[],
  { shared, etcdHosts, near }: AddressHints,
): readonly string[] {
  const nearGroups = near.map(splitAddressGroups);
  const worth = (address: string): readonly number[] => {
    const host = toCanonicalHost(address);
    const groups = splitAddressGroups(host);
    return [
      shared.has(host) ? 0 : 1,
      Math.max(0, ...nearGroups.map((one) => getSplitAddressProximity(groups, one))),
      etcdHosts.has(host) ? 1 : 0,
    ];
  };
  const ranked = addresses.map((address) => ({ address, worth: worth(address) }));
  const compare = (a: readonly number[], b: readonly number[]): number =>
    a.map((value, index) => (b[index] ?? 0) - value).find((difference) => difference !== 0) ?? 0;
  return ranked.sort((a, b) => compare(a.worth, b.worth)).map(({ address }) => address);
}
