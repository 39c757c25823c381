import { toCanonicalHost } from '../../base/address.ts';
import { parseIpAddress } from '../../base/subnet.ts';

/** Hints for choosing between the addresses of a machine. All hosts are normalised (address.ts). */
export interface AddressHints {
  /** Several machines list these addresses, e.g. a virtual IP or a bridge that every machine has. */
  readonly shared: ReadonlySet<string>;
  /** The addresses of etcd members, which never include a virtual IP. */
  readonly etcdHosts: ReadonlySet<string>;
  /** These hosts are known to be reachable, e.g. because the user named them. */
  readonly near: readonly string[];
}

/** Returns the site (/16 or /48) and the network (/24 or /64) of an address. A host name has none. */
function listPrefixes(host: string): readonly string[] {
  const bytes = parseIpAddress(host)?.toByteArray();
  if (!bytes) return [];
  const prefixBytes = bytes.length === 4 ? [2, 3] : [6, 8];
  return prefixBytes.map((length) => bytes.slice(0, length).join('.'));
}

const countSharedPrefixes = (host: string, prefixes: ReadonlySet<string>): number =>
  listPrefixes(host).filter((prefix) => prefixes.has(prefix)).length;

/** Returns 2 for the same network, 1 for the same site, and otherwise 0. */
export const getAddressProximity = (a: string, b: string): number => countSharedPrefixes(a, new Set(listPrefixes(b)));

/** The same hints rank the addresses of hundreds of machines. */
const prefixesByHosts = new WeakMap<readonly string[], ReadonlySet<string>>();

/** Sorts addresses best first: unshared before shared ones, then reachable networks before others. */
export function rankAddresses(
  addresses: readonly string[],
  { shared, etcdHosts, near }: AddressHints,
): readonly string[] {
  if (addresses.length < 2) return addresses;
  const nearPrefixes = prefixesByHosts.getOrInsertComputed(near, () => new Set(near.flatMap(listPrefixes)));
  const worth = (address: string): readonly number[] => {
    const host = toCanonicalHost(address);
    return [shared.has(host) ? 0 : 1, countSharedPrefixes(host, nearPrefixes), etcdHosts.has(host) ? 1 : 0];
  };
  const ranked = addresses.map((address) => ({ address, worth: worth(address) }));
  const compare = (a: readonly number[], b: readonly number[]): number =>
    a.map((value, index) => (b[index] ?? 0) - value).find((difference) => difference !== 0) ?? 0;
  return ranked.sort((a, b) => compare(a.worth, b.worth)).map(({ address }) => address);
}
