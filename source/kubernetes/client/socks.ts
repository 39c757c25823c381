import type { Socket } from 'node:net';
import { unescape as decoded } from 'node:querystring';
import { SocksClient } from 'socks';
import { getBareHostname, getUrlPort } from './proxy.ts';

const toHostAndPort = (url: URL) => ({ host: getBareHostname(url), port: getUrlPort(url) });

/**
 * Asks a SOCKS5 proxy for a connection to the server. The proxy resolves the name, as it does for kubectl.
 * @throws an error whose `options` hold the password, so show only its message
 */
export async function requestSocksConnection(socket: Socket, proxy: URL, server: URL): Promise<void> {
  await SocksClient.createConnection({
    command: 'connect',
    existing_socket: socket,
    proxy: { ...toHostAndPort(proxy), type: 5, userId: decoded(proxy.username), password: decoded(proxy.password) },
    destination: toHostAndPort(server),
  });
}
