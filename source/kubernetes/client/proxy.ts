import { isIP } from 'node:net';
import { isInSubnet } from '../../domain/base/subnet.ts';
import { AppError } from '../../text/errors.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** kubectl supports proxies with these protocols. */
const defaultPortByProtocol: Readonly<Record<string, number>> = {
  'http:': 80,
  'https:': 443,
  'socks5:': 1080,
  'socks5h:': 1080,
};

/** Returns the host name without the brackets of an IPv6 address. */
export const getBareHostname = ({ hostname }: URL): string => hostname.replace(/^\[|\]$/g, '');

export const getUrlPort = ({ port, protocol }: URL): number => Number(port || defaultPortByProtocol[protocol]);

/** Returns null if the text is not the URL of a proxy that kubectl can use. */
export function parseProxy(text: string): URL | null {
  const url = URL.parse(text);
  return url && Object.hasOwn(defaultPortByProtocol, url.protocol) && url.hostname !== '' ? url : null;
}

/** "example.com" matches that domain and its subdomains, while ".example.com" matches only the subdomains. */
function matchesNoProxyEntry(entry: string, server: URL): boolean {
  if (entry === '*') return true;
  const [, name = entry, port] = /^\[(.+)\]:(\d+)$/.exec(entry) ?? /^([^:]+):(\d+)$/.exec(entry) ?? [];
  if (port !== undefined && Number(port) !== getUrlPort(server)) return false;
  const host = getBareHostname(server);
  if (isIP(host)) return isInSubnet(host, name);
  const domain = name.replace(/^\*\./, '.');
  return domain.startsWith('.') ? host.endsWith(domain) : `.${host}`.endsWith(`.${domain}`);
}

const isLoopbackHost = (host: string): boolean =>
  host === 'localhost' || isInSubnet(host, '127.0.0.0/8') || isInSubnet(host, '::1');

/**
 * Returns the proxy for an HTTPS server, if any, by the rules of kubectl and talosctl
 * (golang.org/x/net/http/httpproxy).
 * @throws AppError if HTTPS_PROXY applies but is invalid. The message omits the value, which may contain a password.
 */
export function getProxyFromEnvironment(server: URL, environment: Environment): URL | null {
  const text = environment.HTTPS_PROXY || environment.https_proxy;
  if (!text || isLoopbackHost(getBareHostname(server))) return null;
  const entries = (environment.NO_PROXY || environment.no_proxy || '').toLowerCase().split(',');
  if (entries.some((entry) => entry.trim() !== '' && matchesNoProxyEntry(entry.trim(), server))) return null;
  const proxy = parseProxy(text.includes('://') ? text : `http://${text}`);
  if (proxy) return proxy;
  const hint = 'set it to an http, https or socks5 URL, or add the cluster to NO_PROXY';
  throw new AppError('configuration', 'HTTPS_PROXY is not a valid proxy URL', hint);
}
