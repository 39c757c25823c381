import { on } from 'node:events';
import { connect, isIP, type Socket } from 'node:net';
import { unescape as decoded } from 'node:querystring';
import { Duplex } from 'node:stream';
import { connect as connectWithTls } from 'node:tls';
import type { AppError } from '../../text/errors.ts';
import type { ApiConnection } from '../kubeconfig/kubeconfig.ts';
import { createApiError } from './failures.ts';
import { getBareHostname, getUrlPort } from './proxy.ts';

/** Reads exactly `count` bytes. No server data can follow the proxy's response, as in TLS the client speaks first. */
type ByteReader = (count: number) => Promise<Buffer>;

/** Requests a connection to the server from the proxy. Returns the reason for a failure, or null on success. */
type ProxyHandshake = (socket: Socket, read: ByteReader, proxy: URL, server: URL) => Promise<string | null>;

const loginRequiredText = 'needs a valid user name and password';
const maxHeaderBytes = 16 * 1024;

/** This follows RFC 9110, section 9.3.6. */
const httpConnectHandshake: ProxyHandshake = async (socket, read, { username, password }, server) => {
  const target = `${server.hostname}:${getUrlPort(server)}`;
  const login = Buffer.from(`${decoded(username)}:${decoded(password)}`).toString('base64');
  const headers = [`Host: ${target}`, ...(username === '' ? [] : [`Proxy-Authorization: Basic ${login}`])];
  socket.write([`CONNECT ${target} HTTP/1.1`, ...headers, '', ''].join('\r\n'));
  let head = '';
  while (!head.endsWith('\r\n\r\n') && head.length < maxHeaderBytes) head += (await read(1)).toString('latin1');
  const status = /^HTTP\/1\.[01] (\d{3})/.exec(head)?.[1];
  if (status === undefined) return 'is not an HTTP proxy';
  if (status === '407') return loginRequiredText;
  return status.startsWith('2') ? null : `returned ${status}`;
};

const withLengthPrefix = (text: string): readonly number[] => [Buffer.byteLength(text), ...Buffer.from(text)];

/** This follows RFC 1928, and RFC 1929 for the login. The proxy resolves the name, as it does for kubectl. */
const socks5Handshake: ProxyHandshake = async (socket, read, { username, password }, server) => {
  const noLogin = 0;
  const login = 2;
  const ipv4 = 1;
  const name = 3;
  socket.write(Buffer.from(username === '' ? [5, 1, noLogin] : [5, 2, noLogin, login]));
  const [version, method] = await read(2);
  if (version !== 5) return 'is not a SOCKS5 proxy';
  if (method === login) {
    socket.write(Buffer.from([1, ...withLengthPrefix(decoded(username)), ...withLengthPrefix(decoded(password))]));
    if ((await read(2))[1] !== 0) return loginRequiredText;
  } else if (method !== noLogin) return loginRequiredText;
  const host = getBareHostname(server);
  const address = isIP(host) === 4 ? [ipv4, ...host.split('.').map(Number)] : [name, ...withLengthPrefix(host)];
  const port = getUrlPort(server);
  socket.write(Buffer.from([5, 1, 0, ...address, port >> 8, port & 255]));
  const [, code, , type, length = 0] = await read(5);
  if (code !== 0) return `could not connect (SOCKS5 error ${code})`;
  // Skip the rest of the proxy's own address, and its port.
  await read((type === name ? length : type === ipv4 ? 3 : 15) + 2);
  return null;
};

function createByteReader(chunks: AsyncIterator<Buffer[]>): ByteReader {
  let buffered = Buffer.alloc(0);
  return async (count) => {
    while (buffered.length < count) {
      const { done, value } = await chunks.next();
      if (done) throw new Error('closed');
      buffered = Buffer.concat([buffered, ...value]);
    }
    const bytes = buffered.subarray(0, count);
    buffered = buffered.subarray(count);
    return bytes;
  };
}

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
};

/** This timeout covers both the connection to the proxy and the proxy's connection to the server. */
const tunnelTimeoutMs = 10_000;

/** Returns the reason why the proxy made no connection, or null on success. */
async function negotiateTunnel(socket: Socket, proxy: URL, server: URL): Promise<string | null> {
  const timeoutError = Object.assign(new Error('timed out'), { code: 'ETIMEDOUT' });
  const timer = setTimeout(() => socket.destroy(timeoutError), tunnelTimeoutMs);
  const chunks = on(socket, 'data', { close: ['close'] });
  try {
    const handshake = proxy.protocol.startsWith('socks') ? socks5Handshake : httpConnectHandshake;
    return await handshake(socket, createByteReader(chunks), proxy, server);
  } catch (error) {
    const { code = 'ECONNRESET' } = error as NodeJS.ErrnoException;
    return socketErrorTextByCode[code] ?? `failed (${code})`;
  } finally {
    clearTimeout(timer);
    await chunks.return?.();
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
