import { connect } from 'node:net';
import type { Route } from '../domain/cluster/inventory/endpoint-failure.ts';
import { toDialAddress } from '../jump/forwarder.ts';
import { getBareHostname, getProxyFromEnvironment, getUrlPort, parseProxy } from '../kubernetes/client/proxy.ts';
import type { Dialer } from '../kubernetes/client/requests.ts';
import { openProxyTunnel } from '../kubernetes/client/tunnel.ts';
import { AppError } from '../text/errors.ts';

const toUrl = (address: string): URL => new URL(`https://${address}`);

function findProxyInEnvironment(endpoints: readonly string[], environment: NodeJS.ProcessEnv): { route?: Route } {
  const setIn = environment.HTTPS_PROXY ? 'HTTPS_PROXY' : 'https_proxy';
  try {
    const proxy = endpoints
      .map((endpoint) => getProxyFromEnvironment(toUrl(toDialAddress(endpoint)), environment))
      .find(Boolean);
    return proxy ? { route: { kind: 'proxy', address: proxy.host, setIn } } : {};
  } catch {
    return { route: { kind: 'proxy', address: 'with an invalid URL', setIn } };
  }
}

/**
 * Finds the proxy that talosctl uses. Our Kubernetes client reads the environment itself, but needs `dial` for the
 * talosconfig's, which outranks it (pkg/machinery/client/dialer/proxy.go in Talos 1.14).
 * @throws AppError if `proxyUrl` is invalid
 */
export function findProxyRoute(
  proxyUrl: string | undefined,
  endpoints: readonly string[],
  environment: NodeJS.ProcessEnv,
): { route?: Route; dial?: Dialer } {
  if (proxyUrl === undefined) return findProxyInEnvironment(endpoints, environment);
  if (proxyUrl === 'direct') return { dial: (to) => connect(getUrlPort(toUrl(to)), getBareHostname(toUrl(to))) };
  const proxy = parseProxy(proxyUrl);
  if (!proxy)
    throw new AppError(
      'configuration',
      'proxy-url in the talosconfig is not a valid proxy URL',
      'set it to an http, https or socks5 URL, or to "direct"',
    );
  const toError = (reason: string) =>
    new AppError(
      'no-route',
      `Kubernetes cannot be reached: the proxy at ${proxy.host} ${reason}`,
      'check proxy-url in the talosconfig',
    );
  return {
    route: { kind: 'proxy', address: proxy.host, setIn: 'talosconfig' },
    dial: (to) => openProxyTunnel(proxy, toUrl(to), toError),
  };
}

/**
 * talosctl applies `proxy-url` only to the Talos API. Its drain reads the environment (kubeclient.go in Talos 1.14), so
 * these variables lead it the way that our own Kubernetes client takes.
 */
export function getDrainEnvironment(
  proxyUrl: string,
  endpoints: readonly string[],
  environment: NodeJS.ProcessEnv,
): Readonly<Record<string, string>> {
  if (proxyUrl === 'direct') return { NO_PROXY: '*', no_proxy: '*' };
  // A talosctl before 1.14 reads them for the Talos API too. If it went there directly, it still does.
  const direct = findProxyInEnvironment(endpoints, environment).route ? '' : endpoints.map(toDialAddress).join(',');
  return { HTTPS_PROXY: proxyUrl, https_proxy: proxyUrl, NO_PROXY: direct, no_proxy: direct };
}
