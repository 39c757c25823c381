import { afterEach, describe, expect, it, vi } from 'vitest';
import { readAllLogs } from '../../../source/commands/logs/read-all.ts';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { createKernelLogSource, createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { createFailoverChannel } from '../../../source/state/reader/channel.ts';
import { createEndpointSelector } from '../../../source/state/reader/endpoints.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { StreamCall, TalosctlRunner } from '../../../source/talosctl/runner.ts';
import { ended, shownOf } from '../../helpers/log-lab.ts';
import { readRecordings } from '../../helpers/recordings.ts';

/** What one call prints, and how it ends; `stalls`: not before it is killed. */
interface Said {
  readonly stdout?: string;
  readonly stderr?: string;
  readonly stalls?: boolean;
}

const endpoints = ['192.0.2.201', '192.0.2.202'];
const nodes = Array.from({ length: 30 }, (_, index) => `192.0.2.${index + 1}`);
const noRoute = (host: string): string =>
  `ERROR: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp ${host}:50000: connect: no route to host"\n`;
const notRegistered = 'ERROR: rpc error: code = NotFound desc = log "etcd" was not registered\n';
const linesOf = (asked: readonly string[]): string =>
  asked.map((node) => `${node}: one of ${node}\n${node}: two of ${node}\n`).join('');

afterEach(() => vi.useRealTimers());

async function read(
  say: (call: StreamCall) => Said,
  sources = nodes.map((node) => createServiceLogSource(node, 'etcd')),
) {
  const calls: StreamCall[] = [];
  const runner: TalosctlRunner = {
    run: () => Promise.reject(new Error('nothing but logs is read')),
    async follow(call) {
      calls.push(call);
      const { stdout = '', stderr = '', stalls = false } = say(call);
      if (stdout !== '') call.onBytes(Buffer.from(stdout));
      if (!stalls) return ended(stderr, stderr === '' ? 0 : 1);
      await new Promise((resolve) => call.signal.addEventListener('abort', resolve));
      const failure = { kind: 'timeout', message: 'cancelled', hint: null } as const;
      return { stderr, exitCode: null, durationMs: 1, failure };
    },
    stop: () => Promise.resolve(),
  };
  const client = createTalosClient(runner);
  const events = { onAnswer: () => {}, onFailure: () => {} };
  const channel = createFailoverChannel(client, createEndpointSelector(endpoints), events);
  const archive = createLogArchive(1_000_000);
  const { signal } = new AbortController();
  const cluster = { client, channel, readContainerHistories: async () => null, stop: runner.stop };
  const readings = await readAllLogs(sources, { cluster, archive, tail: 20, signal });
  expect(readings.map(({ source }) => source)).toEqual(sources);
  return {
    calls,
    readings,
    failures: readings.flatMap(({ source, failure }) => (failure ? [`${source.address}: ${failure.message}`] : [])),
    shown: (node: string) => shownOf(archive, sources.find(({ address }) => address === node) ?? expect.unreachable()),
    asked: calls.map((call) => call.nodes.length),
  };
}

const bothOf = (node: string): readonly string[] => [`one of ${node}`, `two of ${node}`];

describe('reading the same log from many nodes', () => {
  it('batches nodes, but uses one process per node for a few nodes', async () => {
    const many = await read((call) => ({ stdout: linesOf(call.nodes) }));
    expect(many.asked).toEqual([15, 15]);
    expect(many.failures).toEqual([]);
    for (const node of nodes) expect(many.shown(node)).toEqual(bothOf(node));
    const few = nodes.slice(0, 8).map((node) => createServiceLogSource(node, 'etcd'));
    expect((await read((call) => ({ stdout: linesOf(call.nodes) }), few)).asked).toEqual(Array(8).fill(1));
    expect((await read(() => ({}), nodes.map(createKernelLogSource))).asked).toEqual([15, 15]);
  });

  it('keeps the further lines of a kernel record with its node', async () => {
    const record = (node: string) => [
      `kern:    info: [2026-11-23T04:56:44.17Z]: card of ${node}`,
      ` DEVICE=+pci:${node}`,
    ];
    const print = (node: string) => `${node}: ${record(node).join('\n')}\n`;
    const { shown } = await read(
      (call) => ({ stdout: call.nodes.map(print).join('') }),
      nodes.map(createKernelLogSource),
    );
    for (const node of nodes) expect(shown(node)).toEqual(record(node));
  });

  it('fails only for the nodes that are down', async () => {
    const down = ['192.0.2.3', '192.0.2.29'];
    const { failures, shown, asked } = await read((call) => ({
      stdout: linesOf(call.nodes.filter((node) => !down.includes(node))),
      stderr: call.nodes
        .filter((node) => down.includes(node))
        .map(noRoute)
        .join(''),
    }));
    expect(asked).toEqual([15, 15]);
    expect(failures).toEqual(down.map((node) => `${node}: dial tcp ${node}:50000: connect: no route to host`));
    expect(shown('192.0.2.3')).toEqual([]);
    expect(shown('192.0.2.4')).toEqual(bothOf('192.0.2.4'));
  });

  it('identifies the node that is down in recorded talosctl output', async () => {
    const recorded = readRecordings('v1.13.3', 'node-down').find(({ argv }) =>
      argv.join(' ').startsWith('logs kubelet --tail'),
    );
    const { stdout = '', stderr = '' } = recorded ?? {};
    const three = ['192.168.1.101', '192.168.1.102', '192.168.1.103'];
    const sources = [...three, ...nodes.slice(0, 6)].map((node) => createServiceLogSource(node, 'etcd'));
    const { failures, shown } = await read(
      ({ nodes: asked }) => ({
        stdout: stdout + linesOf(asked.filter((node) => !three.includes(node))),
        stderr,
      }),
      sources,
    );
    expect(failures).toEqual(['192.168.1.103: dial tcp 192.168.1.103:50000: connect: no route to host']);
    expect(shown('192.168.1.101')).toHaveLength(3);
    expect(shown('192.168.1.102')).toHaveLength(3);
  });

  it('attributes "not registered" errors to the nodes without output if the counts match', async () => {
    const lacking = nodes.slice(3, 15);
    const { failures, asked, shown } = await read((call) => ({
      stdout: linesOf(call.nodes.filter((node) => !lacking.includes(node))),
      stderr: notRegistered.repeat(call.nodes.filter((node) => lacking.includes(node)).length),
    }));
    expect(asked).toEqual([15, 15]);
    expect(failures).toEqual(lacking.map((node) => `${node}: log "etcd" was not registered`));
    expect(shown('192.0.2.1')).toEqual(bothOf('192.0.2.1'));
  });

  it('retries node by node when an error cannot be attributed to a node', async () => {
    const { failures, asked, shown } = await read((call) =>
      call.nodes.length > 1 && call.nodes.includes('192.0.2.1')
        ? {
            stdout: linesOf(call.nodes),
            stderr: 'ERROR: rpc error: code = Unavailable desc = error reading from server: EOF\n',
          }
        : { stdout: linesOf(call.nodes) },
    );
    expect(asked).toEqual([15, 15, ...Array(15).fill(1)]);
    expect(failures).toEqual([]);
    for (const node of nodes) expect(shown(node)).toEqual(bothOf(node));
  });

  it('retries node by node when one node stalls the batch', async () => {
    vi.useFakeTimers();
    const reading = read((call) =>
      call.nodes.length > 1 && call.nodes.includes('192.0.2.1')
        ? { stdout: linesOf(call.nodes.slice(0, 5)), stalls: true }
        : { stdout: linesOf(call.nodes) },
    );
    await vi.advanceTimersByTimeAsync(60_000);
    const { failures, asked, shown } = await reading;
    expect(asked).toEqual([15, 15, ...Array(15).fill(1)]);
    expect(failures).toEqual([]);
    for (const node of nodes) expect(shown(node)).toEqual(bothOf(node));
  });

  it('fails over to the next endpoint, even if the failed one is also a target node', async () => {
    const sources = ['192.0.2.201', ...nodes.slice(0, 9)].map((node) => createServiceLogSource(node, 'etcd'));
    const { failures, asked, shown } = await read(
      (call) =>
        call.endpoint === '192.0.2.201'
          ? { stderr: noRoute('192.0.2.201') }
          : {
              stdout: linesOf(call.nodes.filter((node) => node !== '192.0.2.201')),
              stderr: noRoute('192.0.2.201'),
            },
      sources,
    );
    expect(asked).toEqual([10, 10]);
    expect(failures).toEqual(['192.0.2.201: dial tcp 192.0.2.201:50000: connect: no route to host']);
    expect(shown('192.0.2.9')).toEqual(bothOf('192.0.2.9'));
  });

  it('tries each endpoint once per batch, and fails for all nodes if none responds', async () => {
    const { failures, calls } = await read(({ endpoint }) => ({ stderr: noRoute(endpoint ?? '') }));
    expect(failures).toHaveLength(30);
    expect(calls.every((call) => call.nodes.length === 15)).toBe(true);
    expect(calls).toHaveLength(4);
  });
});
