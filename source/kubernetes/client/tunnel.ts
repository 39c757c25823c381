import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { connect, isIP, type Socket } from 'node:net';
import { unescape as decoded } from 'node:querystring';
import { Duplex } from 'node:stream';
import { connect as connectWithTls } from 'node:tls';
import type { AppError } from '../../text/errors.ts';
import type { ApiConnection } from '../kubeconfig/kubeconfig.ts';
import { createApiError } from './failures.ts';
import { getBareHostname, getUrlPort } from './proxy.ts';

/** Requests a connection to the server from the proxy. Returns the reason for a failure, or null on success. */
type ProxyHandshake = (socket: Socket, proxy: URL, server: URL) => Promise<string | null>;

const loginRequiredText = 'needs a valid user name and password';

/** No data of the server can follow the proxy's response, as in TLS the client speaks first. */
const httpConnectHandshake: ProxyHandshake = async (socket, { username, password }, server) => {
  const target = `${server.hostname}:${getUrlPort(server)}`;
  const login = Buffer.from(`${decoded(username)}:${decoded(password)}`).toString('base64');
  const headers = { Host: target, ...(username !== '' && { 'Proxy-Authorization': `Basic ${login}` }) };
  const sent = request({ method: 'CONNECT', path: target, headers, createConnection: () => socket }).end();
  const [{ statusCode = 0 }] = (await once(sent, 'connect')) as [IncomingMessage];
  if (statusCode === 407) return loginRequiredText;
  return statusCode >= 200 && statusCode < 300 ? null : `returned ${statusCode}`;
};

/** The errors of `socks` have no codes. */
const socksLoginErrorPattern = /authentication/i;

const socks5Handshake: ProxyHandshake = async (socket, proxy, server) => {
  const { requestSocksConnection } = await import('./socks.ts');
  try {
    // The library would wait for a socket that has closed while it was loading.
    if (socket.destroyed) return 'closed the connection';
    await requestSocksConnection(socket, proxy, server);
    return null;
  } catch (error) {
    const { message } = error as Error;
    return socksLoginErrorPattern.test(message) ? loginRequiredText : `could not connect (${message})`;
  }
};

function connectToProxy(proxy: URL): Socket {
  const to = { host: getBareHostname(proxy), port: getUrlPort(proxy) };
  if (proxy.protocol !== 'https:') return connect(to);
  return connectWithTls({
    ...to,
    rejectUnauthorized: true,
    ...(isIP(to.host) ? {} : { servername: to.host }),
  });
}

/** The kind is always `no-route`, as a proxy failure says nothing about the API server. The password is omitted. */
function createProxyError(connection: ApiConnection, proxy: URL, reason: string): AppError {
  const hint =
    connection.proxy === null
      ? `check HTTPS_PROXY, or add ${getBareHostname(connection.url)} to NO_PROXY`
      : 'check proxy-url in the kubeconfig';
  return createApiError(connection, 'no-route', `cannot be reached: the proxy at ${proxy.host} ${reason}`, hint);
}

const socketErrorTextByCode: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'refused the connection',
  ECONNRESET: 'closed the connection',
  ENOTFOUND: 'has a name that could not be resolved',
  ETIMEDOUT: 'is not responding',
  HPE_INVALID_CONSTANT: 'is not an HTTP proxy',
};

/** This timeout covers both the connection to the proxy and the proxy's connection to the server. */
const tunnelTimeoutMs = 10_000;

/** Returns the reason why the proxy made no connection, or null on success. */
async function negotiateTunnel(socket: Socket, proxy: URL, server: URL): Promise<string | null> {
  const timeoutError = Object.assign(new Error('timed out'), { code: 'ETIMEDOUT' });
  const timer = setTimeout(() => socket.destroy(timeoutError), tunnelTimeoutMs);
  try {
    const handshake = proxy.protocol.startsWith('socks') ? socks5Handshake : httpConnectHandshake;
    const problem = await handshake(socket, proxy, server);
    if (socket.errored) throw socket.errored;
    return problem;
  } catch (error) {
    const { code = 'ECONNRESET' } = error as NodeJS.ErrnoException;
    return socketErrorTextByCode[code] ?? `failed (${code})`;
  } finally {
    clearTimeout(timer);
  }
}

/** Connects to the API server through a proxy. If that fails, the stream ends with an AppError. */
export const openApiTunnel = (connection: ApiConnection, proxy: URL): Duplex =>
  openProxyTunnel(proxy, connection.url, (reason) => createProxyError(connection, proxy, reason));

/**
 * Connects to a server through a proxy. TLS with the server runs inside the tunnel, so the proxy sees no credentials.
 * The stream is returned at once, because an HTTP agent only counts the connections that it already holds.
 * @param failure - creates the stream's error from a reason such as "refused the connection"
 */
export function openProxyTunnel(proxy: URL, server: URL, failure: (reason: string) => Error): Duplex {
  const socket = connectToProxy(proxy);
  // A socket error is reported by the negotiation or by the end of the stream.
  socket.on('error', () => {});
  const isOpen = negotiateTunnel(socket, proxy, server).then((problem) => {
    if (problem !== null) {
      tunnel.destroy(failure(problem));
      return false;
    }
    socket.on('data', (chunk: Buffer) => tunnel.push(chunk) || socket.pause());
    socket.on('close', () => tunnel.push(null));
    return true;
  });
  const tunnel: Duplex = new Duplex({
    read: () => void socket.resume(),
    write: (chunk: Buffer, _, done) => void isOpen.then((is) => is && socket.write(chunk, () => done())),
    final: (done) => void socket.end(() => done()),
    destroy(error, done) {
      socket.destroy();
      done(error);
    },
  });
  // The request sees the error itself. Once the request has ended, the error does not matter.
  return tunnel.on('error', () => {});
}
