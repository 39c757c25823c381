import { isIpAddress, toCanonicalHost } from './address.ts';

/** Splits IPv4 into bytes and IPv6 into 16-bit groups, most significant first. A host name gives null. */
export function splitAddressGroups(host: string): readonly string[] | null {
  if (!isIpAddress(host)) return null;
  if (!host.includes(':')) return host.split('.');
  const [head = '', tail] = host.split('::');
  const first = head === '' ? [] : head.split(':');
  const last = tail ? tail.split(':') : [];
  const zeros = tail === undefined ? 0 : Math.max(0, 8 - first.length - last.length);
  return [...first, ...Array.from({ length: zeros }, () => '0'), ...last];
}

function toBits(host: string): string {
  const [radix, width] = host.includes(':') ? [16, 16] : [10, 8];
  return (splitAddressGroups(host) ?? [])
    .map((group) => Number.parseInt(group, radix).toString(2).padStart(width, '0'))
    .join('');
}

/** Like Talos, it takes a subnet without a prefix length for a single address (network/address_config.go). */
export function isInSubnet(address: string, subnet: string): boolean {
  const own = toBits(toCanonicalHost(address));
  const network = toBits(toCanonicalHost(subnet));
  const length = Number(subnet.split('/')[1] ?? network.length);
  return own !== '' && own.length === network.length && own.startsWith(network.slice(0, length));
}
