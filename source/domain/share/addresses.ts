/** Everybody uses these name servers. */
const publicResolvers = ['1.1.1.1', '1.0.0.1', '8.8.8.8', '8.8.4.4', '9.9.9.9'];

/** False for private, shared, link-local, loopback and multicast addresses, and for masks. */
export function isPublicIpv4(address: string): boolean {
  const octets = address.split('.').map(Number);
  const [first = 0, second = 0] = octets;
  const isReserved =
    [0, 10, 127].includes(first) ||
    first >= 224 ||
    (first === 172 && second >= 16 && second < 32) ||
    (first === 100 && second >= 64 && second < 128) ||
    /^(?:192\.168|169\.254)\./.test(address);
  return octets.every((octet) => octet < 256) && !isReserved && !publicResolvers.includes(address);
}

/** Returns the eight groups, or null if the text is no IPv6 address. */
export function parseIpv6Groups(text: string): readonly number[] | null {
  const [head = [], tail, ...more] = text.split('::').map((half) => (half === '' ? [] : half.split(':')));
  const missing = 8 - head.length - (tail?.length ?? 0);
  if (more.length > 0 || (tail ? missing < 1 : missing !== 0)) return null;
  const groups = [...head, ...Array<string>(missing).fill('0'), ...(tail ?? [])];
  return groups.every((group) => /^[\da-f]{1,4}$/i.test(group))
    ? groups.map((group) => Number.parseInt(group, 16))
    : null;
}

export const isPublicIpv6 = ([first = 0]: readonly number[]): boolean => first >= 0x2000 && first < 0x4000;

/** An address that a link has given itself contains the link's hardware address. */
export const hasHardwareAddress = (groups: readonly number[]): boolean =>
  (groups[5] ?? 0) % 0x100 === 0xff && Math.floor((groups[6] ?? 0) / 0x100) === 0xfe;
