const plain = /^[a-z0-9.-]+$/;

/**
 * The host of an endpoint or node as Go prints it in errors ("dial tcp HOST:PORT"): no scheme, port or brackets, and
 * IPv6 in its shortest form. Two spellings of one host give the same text.
 */
export function hostOf(text: string): string {
  // Most hosts are already in this form, and large clusters call this thousands of times.
  if (plain.test(text)) return text;
  const bare = text.replace(/^[a-z]+:\/\//i, '').replace(/\/.*$/, '');
  const bracketed = /^\[([^\]]+)\]/.exec(bare)?.[1];
  const isBareIpv6 = bracketed === undefined && bare.split(':').length > 2;
  const host = bracketed ?? (isBareIpv6 ? bare : bare.replace(/:\d+$/, ''));
  return host.includes(':') ? shortest(host) : host.toLowerCase();
}

function shortest(ipv6: string): string {
  const url = `http://[${ipv6}]`;
  return URL.canParse(url) ? new URL(url).hostname.slice(1, -1) : ipv6.toLowerCase();
}

/** True for an IPv4 or IPv6 address, false for a host name. */
export function isAddress(host: string): boolean {
  return host.includes(':') || /^\d{1,3}(\.\d{1,3}){3}$/.test(host);
}

/** True if one machine may have both names: "lab-4" is short for "Lab-4.home.lan". An address is only itself. */
export function isAlike(one: string, other: string): boolean {
  const [a, b] = [one, other].map((name) => hostOf(name).replace(/\.$/, ''));
  if (!a || !b || a === b) return a === b;
  if (isAddress(a) || isAddress(b)) return false;
  return a.startsWith(`${b}.`) || b.startsWith(`${a}.`);
}

/** An address of a machine from `talosctl get addresses`. */
export interface LinkAddress {
  /** With prefix length: "192.168.1.101/24". */
  readonly address: string;
  readonly link: string;
  /** "inet4" or "inet6". */
  readonly family: string;
  /** "global", "link", "host" … */
  readonly scope: string;
  /** E.g. "permanent", "temporary", "deprecated". */
  readonly flags: readonly string[];
}
