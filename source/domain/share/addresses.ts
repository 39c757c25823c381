import ipaddr from 'ipaddr.js';
import { isInSubnet } from '../base/subnet.ts';

/** Everybody uses these name servers. */
const publicResolvers = ['1.1.1.1', '1.0.0.1', '8.8.8.8', '8.8.4.4', '9.9.9.9'];

/** Private, shared, link-local, loopback and multicast addresses, and masks. */
const nonPublicSubnets = [
  ...['0.0.0.0/8', '10.0.0.0/8', '100.64.0.0/10', '127.0.0.0/8'],
  ...['169.254.0.0/16', '172.16.0.0/12', '192.168.0.0/16', '224.0.0.0/3'],
];

export function isPublicIpv4(address: string): boolean {
  if (!ipaddr.IPv4.isValid(address) || publicResolvers.includes(address)) return false;
  return !nonPublicSubnets.some((subnet) => isInSubnet(address, subnet));
}

/** Returns the eight groups, or null if the text is no IPv6 address. */
export const parseIpv6Groups = (text: string): readonly number[] | null =>
  ipaddr.IPv6.isValid(text) ? ipaddr.IPv6.parse(text).parts : null;

export const isPublicIpv6 = ([first = 0]: readonly number[]): boolean => first >= 0x2000 && first < 0x4000;

/** An address that a link has given itself contains the link's hardware address. */
export const hasHardwareAddress = (groups: readonly number[]): boolean =>
  (groups[5] ?? 0) % 0x100 === 0xff && Math.floor((groups[6] ?? 0) / 0x100) === 0xfe;
