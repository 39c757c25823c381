import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { listen } from './api-server.ts';

export interface ProxyServer {
  /** "127.0.0.1:PORT". */
  readonly host: string;
  /** "HOST:PORT" of each connection that it has made. */
  readonly targets: readonly string[];
}

/** Whatever host is asked for, the connection goes to its port on 127.0.0.1. */
function relay(client: Duplex, target: string, opened: string | Buffer, failed: string | Buffer): void {
  const server = connect(Number(target.split(':').at(-1)), '127.0.0.1', () => {
    client.write(opened);
    client.pipe(server).pipe(client);
  });
  server.on('error', () => client.end(failed));
  client.on('close', () => server.destroy());
}

/** An HTTP proxy on 127.0.0.1 that ends with the test. @param login - "USER:PASSWORD" that it demands */
export async function openHttpProxy(login?: string): Promise<ProxyServer> {
  const targets: string[] = [];
  const wanted = login && `Basic ${Buffer.from(login).toString('base64')}`;
  const server = createHttpServer().on('connect', ({ url = '', headers }, client) => {
    if (headers['proxy-authorization'] !== wanted) {
      client.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
      return;
    }
    targets.push(url);
    relay(client, url, 'HTTP/1.1 200 OK\r\nVia: test\r\n\r\n', 'HTTP/1.1 502 Bad Gateway\r\n\r\n');
  });
  return { host: `127.0.0.1:${await listen(server)}`, targets };
}

/** The same with SOCKS5. Clients send each message in one piece, and wait for the answer. */
export async function openSocksProxy(login?: string): Promise<ProxyServer> {
  const targets: string[] = [];
  async function serve(client: Socket): Promise<void> {
    const next = async () => (await once(client, 'data'))[0] as Buffer;
    const method = login === undefined ? 0 : 2;
    if (!(await next()).subarray(2).includes(method)) return void client.end(Buffer.from([5, 255]));
    client.write(Buffer.from([5, method]));
    if (login !== undefined) {
      const given = await next();
      const end = 2 + given.readUInt8(1);
      const isRight = `${given.subarray(2, end)}:${given.subarray(end + 1)}` === login;
      client.write(Buffer.from([1, isRight ? 0 : 1]));
    }
    const request = await next();
    const host = request[3] === 1 ? request.subarray(4, 8).join('.') : request.subarray(5, -2).toString();
    const target = `${host}:${request.readUInt16BE(request.length - 2)}`;
    targets.push(target);
    const reply = (code: number) => Buffer.from([5, code, 0, 1, 127, 0, 0, 1, 0, 0]);
    relay(client, target, reply(0), reply(5));
  }
  const server = createServer((client) => void serve(client).catch(() => client.destroy()));
  return { host: `127.0.0.1:${await listen(server)}`, targets };
}
