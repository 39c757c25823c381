import ipaddr from 'ipaddr.js';
import { isIpAddress, toCanonicalHost } from './address.ts';

/** Returns null for a host name. The library alone would also take "10.1" or "7" for an address. */
export const parseIpAddress = (host: string): ipaddr.IPv4 | ipaddr.IPv6 | null =>
  isIpAddress(host) && ipaddr.isValid(host) ? ipaddr.parse(host) : null;

/** Like Talos, it takes a subnet without a prefix length for a single address (network/address_config.go). */
export function isInSubnet(address: string, subnet: string): boolean {
  const [first = '', prefixLength] = subnet.split('/');
  const host = parseIpAddress(toCanonicalHost(address));
  const network = parseIpAddress(first);
  if (!host || host.kind() !== network?.kind()) return false;
  if (prefixLength === undefined) return host.toString() === network.toString();
  return ipaddr.isValidCIDR(subnet) && host.match(network, Number(prefixLength));
}
