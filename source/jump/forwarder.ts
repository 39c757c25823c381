import { once } from 'node:events';
import { type AddressInfo, BlockList, createServer, isIPv6, type Server } from 'node:net';
import type { Duplex } from 'node:stream';
import { toCanonicalHost } from '../domain/base/address.ts';
import type { Failure } from '../domain/base/failure.ts';
import type { RunnerCall, StreamCall, StreamResult, TalosctlRunner } from '../talosctl/runner.ts';
import { AppError } from '../text/errors.ts';
import { joinStreams, openConnectProxy } from './dial.ts';

// In `forward` mode, talosctl uses the endpoints' own names, so their certificates stay valid. Its connections go
// through a proxy on 127.0.0.1 with a new password for each start. A name is passed twice (`-e cp,cp`), which makes
// talosctl leave it to the jump host to resolve; a URL is resolved here. Go uses no proxy for loopback, so such an
// endpoint gets a local port, which has no password and leads only to that endpoint.

/** Leads the connections of a local talosctl through the jump host. */
export interface Forwarder {
  readonly environment: Readonly<Record<string, string>>;
  /** Returns the endpoint to give to talosctl. */
  route(endpoint: string): Promise<string | Failure>;
  /** Returns why the jump host would not even try the last connection to this endpoint. */
  findRefusal(endpoint: string): Failure | null;
  close(): void;
}

const loopback = new BlockList();
loopback.addSubnet('127.0.0.0', 8);
loopback.addAddress('::1', 'ipv6');

const isLoopback = (host: string): boolean =>
  host === 'localhost' || loopback.check(host, isIPv6(host) ? 'ipv6' : 'ipv4');

export const joinHostPort = (host: string, port: number | string): string =>
  `${isIPv6(host) ? `[${host}]` : host}:${port}`;

export function toDialAddress(endpoint: string): string {
  const port = isIPv6(endpoint) ? undefined : /:(\d+)\/?$/.exec(endpoint)?.[1];
  return joinHostPort(toCanonicalHost(endpoint), port ?? (endpoint.startsWith('https:') ? 443 : 50_000));
}

/** @throws the Node.js error if the proxy cannot listen on 127.0.0.1 */
export async function openForwarder(dial: (to: string) => Duplex): Promise<Forwarder> {
  const refusals = new Map<string, Failure>();
  const relays = new Map<string, Promise<string | Failure>>();
  const servers: Server[] = [];

  function dialAndRecord(to: string): Duplex {
    const address = toDialAddress(to);
    return dial(to)
      .once('data', () => refusals.delete(address))
      .on('error', (error) => {
        if (error instanceof AppError)
          refusals.set(address, { kind: 'jump-host', message: error.message, hint: error.hint });
        else refusals.delete(address);
      });
  }

  /**
   * Go never uses a proxy for a loopback address (golang.org/x/net/http/httpproxy), so talosctl gets a local port that
   * leads to the endpoint. The host stays the same, because the certificate names it.
   */
  async function openRelay(host: string, to: string): Promise<string | Failure> {
    const server = createServer((client) => joinStreams(client, dialAndRecord(to)));
    servers.push(server);
    try {
      await once(server.listen(0, host), 'listening');
      return joinHostPort(host, (server.address() as AddressInfo).port);
    } catch {
      const message = `the endpoint ${host} cannot be forwarded, because this machine lacks that loopback address`;
      return { kind: 'jump-host', message, hint: 'use --jump-mode remote, or another endpoint' };
    }
  }

  const proxy = await openConnectProxy(dialAndRecord);
  return {
    environment: proxy.environment,
    async route(endpoint) {
      const host = toCanonicalHost(endpoint);
      if (!isLoopback(host)) return endpoint;
      return relays.getOrInsertComputed(endpoint, () => openRelay(host, toDialAddress(endpoint)));
    },
    findRefusal: (endpoint) => refusals.get(toDialAddress(endpoint)) ?? null,
    close() {
      proxy.close();
      for (const server of servers) server.close();
    },
  };
}

/**
 * talosctl sees a refused tunnel only as a closed connection, which makes the caller try another endpoint. Once the
 * jump host has refused all `endpoints`, its reason is reported instead.
 */
export function withForwarder(
  runner: TalosctlRunner,
  forwarder: Forwarder,
  endpoints: readonly string[],
): TalosctlRunner {
  async function forward<Call extends RunnerCall | StreamCall, Result extends StreamResult>(
    call: Call,
    start: (call: Call) => Promise<Result>,
  ) {
    call.onStart?.();
    if (call.endpoint === null) return start(call);
    const endpoint = await forwarder.route(call.endpoint);
    if (typeof endpoint !== 'string')
      return { stdout: '', stderr: '', exitCode: null, durationMs: 0, failure: endpoint };
    const result = await start({ ...call, endpoint });
    const failure = result.exitCode ? forwarder.findRefusal(call.endpoint) : null;
    return failure && endpoints.every(forwarder.findRefusal)
      ? { ...result, stderr: '', exitCode: null, failure }
      : result;
  }
  return {
    run: (call) => forward(call, runner.run),
    follow: (call) => forward(call, runner.follow),
    stop: runner.stop,
  };
}
