import { describe, expect, it } from 'vitest';
import type { LogsConnection } from '../../../source/commands/logs/cluster.ts';
import { readLog } from '../../../source/commands/logs/read-log.ts';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { createKernelLogSource, createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { createFailoverChannel } from '../../../source/state/reader/channel.ts';
import { createEndpointSelector } from '../../../source/state/reader/endpoints.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { StreamCall, TalosctlRunner } from '../../../source/talosctl/runner.ts';
import { ended, shownOf } from '../../helpers/log-lab.ts';

const first = '192.0.2.1';
const second = '192.0.2.2';
const etcd = createServiceLogSource('192.0.2.9', 'etcd');

/** What one call prints, and how it ends. */
interface Said {
  readonly lines?: readonly string[];
  readonly stderr?: string;
}

function openCluster(say: (call: StreamCall) => Said): { cluster: LogsConnection; calls: string[] } {
  const calls: string[] = [];
  const runner: TalosctlRunner = {
    run: () => Promise.reject(new Error('nothing but logs is read')),
    async follow(call) {
      calls.push(`${call.command.join(' ')} -e ${call.endpoint} -n ${call.nodes.join(',')}`);
      const { lines = [], stderr = '' } = say(call);
      const prefixed = lines.map((line) => `${call.nodes[0]}: ${line}\n`).join('');
      if (prefixed !== '') call.onBytes(Buffer.from(prefixed));
      return ended(stderr, stderr === '' ? 0 : 1);
    },
    stop: () => Promise.resolve(),
  };
  const client = createTalosClient(runner);
  const events = { onAnswer: () => {}, onFailure: () => {} };
  const channel = createFailoverChannel(client, createEndpointSelector([first, second]), events);
  return { cluster: { client, channel, readContainerHistories: async () => null, stop: runner.stop }, calls };
}

async function read(say: (call: StreamCall) => Said, source = etcd, tail: number | null = null) {
  const { cluster, calls } = openCluster(say);
  const archive = createLogArchive(1_000_000);
  const { signal } = new AbortController();
  const reading = await readLog(source, { cluster, archive, tail, signal });
  return { reading, calls, shown: shownOf(archive, source) };
}

describe('reading a log once', () => {
  it('requests the full log, or the last lines with --tail', async () => {
    const whole = await read(() => ({ lines: ['a', 'b'] }));
    expect(whole.reading.failure).toBeNull();
    expect(whole.shown).toEqual(['a', 'b']);
    expect(whole.calls).toEqual([`logs etcd -e ${first} -n 192.0.2.9`]);
    expect((await read(() => ({}), etcd, 5)).calls).toEqual([`logs etcd --tail 5 -e ${first} -n 192.0.2.9`]);
    expect((await read(() => ({}), createKernelLogSource('192.0.2.9'), 5)).calls).toEqual([
      `dmesg -e ${first} -n 192.0.2.9`,
    ]);
  });

  it('fails over to the next endpoint without repeating lines', async () => {
    const { reading, calls, shown } = await read(({ endpoint }) =>
      endpoint === first
        ? {
            lines: ['a', 'b'],
            stderr: `error getting logs: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp ${first}:50000: connect: connection refused"`,
          }
        : { lines: ['a', 'b', 'c'] },
    );
    expect(reading.failure).toBeNull();
    expect(calls).toHaveLength(2);
    expect(shown).toEqual(['a', 'b', 'c']);
  });

  it('keeps the lines received before the node became unreachable', async () => {
    const stderr =
      'ERROR: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 192.0.2.9:50000: connect: no route to host"';
    const { reading, calls, shown } = await read(() => ({ lines: ['a'], stderr }));
    expect(reading.failure).toMatchObject({ kind: 'no-route' });
    expect(calls).toHaveLength(1);
    expect(shown).toEqual(['a']);
  });
});
