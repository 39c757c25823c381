const normalizedHostPattern = /^[a-z0-9.-]+$/;

/**
 * Returns the host as Go prints it in errors ("dial tcp HOST:PORT"): without scheme, port or brackets, and with IPv6 in
 * its shortest form. Different spellings of one host give the same result.
 */
export function toCanonicalHost(text: string): string {
  // Most hosts are already in this form, and large clusters call this thousands of times.
  if (normalizedHostPattern.test(text)) return text;
  const bare = text.replace(/^[a-z]+:\/\//i, '').replace(/\/.*$/, '');
  const bracketed = /^\[([^\]]+)\]/.exec(bare)?.[1];
  const isBareIpv6 = bracketed === undefined && bare.split(':').length > 2;
  const host = bracketed ?? (isBareIpv6 ? bare : bare.replace(/:\d+$/, ''));
  return host.includes(':') ? compressIpv6(host) : host.toLowerCase();
}

function compressIpv6(ipv6: string): string {
  const url = `http://[${ipv6}]`;
  return URL.canParse(url) ? new URL(url).hostname.slice(1, -1) : ipv6.toLowerCase();
}

export function isIpAddress(host: string): boolean {
  return host.includes(':') || /^\d{1,3}(\.\d{1,3}){3}$/.test(host);
}

/** "192.168.1.500" is neither a name nor an address. A Node may well be called "rack.1". */
export function isMistypedAddress(text: string): boolean {
  const host = toCanonicalHost(text);
  if (!/^\d+(\.\d+)+\.?$/.test(host)) return false;
  return !isIpAddress(host) || host.split('.').some((octet) => Number(octet) > 255);
}

/** Returns true if both may name one machine, like "lab-4" and "Lab-4.home.lan". IP addresses must be equal. */
export function isSameHostName(first: string, other: string): boolean {
  const [a, b] = [first, other].map((name) => toCanonicalHost(name).replace(/\.$/, ''));
  if (!a || !b || a === b) return a === b;
  if (isIpAddress(a) || isIpAddress(b)) return false;
  return a.startsWith(`${b}.`) || b.startsWith(`${a}.`);
}

/** An address of a machine, as `talosctl get addresses` reports it. */
export interface LinkAddress {
  /** The address includes its prefix length, as in "192.168.1.101/24". */
  readonly address: string;
  readonly link: string;
  /** The family is "inet4" or "inet6". */
  readonly family: string;
  /** Typical scopes are "global", "link" and "host". */
  readonly scope: string;
  /** Typical flags are "permanent", "temporary" and "deprecated". */
  readonly flags: readonly string[];
}
