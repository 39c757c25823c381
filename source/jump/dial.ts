import { randomBytes, timingSafeEqual } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Duplex } from 'node:stream';
import { isSessionRefused, toTunnelError } from './failures.ts';
import { buildTunnelArgs, type SshTarget } from './jump-host.ts';
import { readMasterLog } from './master-log.ts';
import { trackTraffic } from './traffic.ts';
import { spawnUnattendedSsh } from './unattended.ts';

const maxStderrLength = 1024;

/**
 * Returns a stream to this address via the jump host, without waiting. If connecting fails, the stream emits an error.
 * @param to - "host:port", with an IPv6 address in brackets
 * @param onFailure - receives ssh's output if the login may have failed
 */
export function dialViaJumpHost(sshTarget: SshTarget, to: string, onFailure?: (sshOutput: string) => void): Duplex {
  const logStart = readMasterLog(sshTarget).length;
  const ssh = trackTraffic(sshTarget, spawnUnattendedSsh(sshTarget, buildTunnelArgs(sshTarget, to)));
  let stderrTail = '';
  // `Duplex.from` is not used, because it drops received data when the other side closes first, as servers do.
  const stream = new Duplex({
    read: () => void ssh.stdout.resume(),
    write: (chunk: Buffer, _, done) => void ssh.stdin.write(chunk, () => done()),
    final: (done) => void ssh.stdin.end(() => done()),
    destroy(error, done) {
      ssh.kill();
      done(error);
    },
  });
  ssh.stdout.on('data', (chunk: Buffer) => {
    if (!stream.push(chunk)) ssh.stdout.pause();
  });
  ssh.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    stderrTail = (stderrTail + chunk).slice(-maxStderrLength);
  });
  // stdin breaks when the connection is lost, which the `close` handler reports.
  ssh.stdin.on('error', () => {});
  const fail = (sshOutput: string): void => {
    if (stream.destroyed) return;
    // A refused tunnel follows a login that has worked.
    if (!sshOutput.includes('open failed')) onFailure?.(sshOutput);
    const reasons = isSessionRefused(sshOutput) ? readMasterLog(sshTarget).slice(logStart) : '';
    stream.destroy(toTunnelError(sshTarget.host.destination, to, reasons + sshOutput));
  };
  ssh.on('error', ({ message }) => fail(message));
  ssh.on('close', (code) => {
    if (code === 0) stream.push(null);
    else fail(stderrTail);
  });
  // A request that uses the connection gets the error itself. On an unused connection, it can be ignored.
  stream.on('error', () => {});
  return stream;
}

/** Passes data both ways, and closes both streams when one ends. */
export function joinStreams(client: Duplex, upstream: Duplex): void {
  client.pipe(upstream).pipe(client);
  const end = (): void => {
    upstream.destroy();
    client.destroy();
  };
  for (const stream of [client, upstream]) stream.on('error', end).on('close', end);
}

/** A local HTTP CONNECT proxy for our child programs. talosctl finds it through its environment. */
interface ConnectProxy {
  /** These variables point a program at the proxy. They include a password that keeps other local users out. */
  readonly environment: Readonly<Record<string, string>>;
  close(): void;
}

const proxyUserName = 'talos-tui';

/**
 * With a proxy, talosctl still addresses the endpoint by its real name or address, so its certificate stays valid
 * (grpc-go and Talos's pkg/machinery/client honour HTTPS_PROXY).
 * @param dial - opens the connection to "host:port"
 * @throws the Node.js error if the proxy cannot listen on 127.0.0.1
 */
export async function openConnectProxy(dial: (to: string) => Duplex): Promise<ConnectProxy> {
  const password = randomBytes(18).toString('hex');
  const expected = Buffer.from(`Basic ${Buffer.from(`${proxyUserName}:${password}`).toString('base64')}`);
  const server = createServer((_, response) => response.writeHead(405).end());
  const open = new Set<Duplex>();
  server.on('connect', ({ url = '', headers }, client) => {
    const given = Buffer.from(headers['proxy-authorization'] ?? '');
    if (given.length !== expected.length || !timingSafeEqual(given, expected)) {
      client.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
      return;
    }
    const upstream = dial(url);
    open.add(upstream);
    client.write('HTTP/1.1 200 Connection established\r\n\r\n');
    upstream.on('close', () => open.delete(upstream));
    joinStreams(client, upstream);
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo;
  const proxy = `http://${proxyUserName}:${password}@127.0.0.1:${port}`;
  return {
    environment: { HTTPS_PROXY: proxy, https_proxy: proxy, NO_PROXY: '', no_proxy: '' },
    close() {
      server.close();
      for (const stream of open) stream.destroy();
    },
  };
}
