import { expect, it } from 'vitest';
import { withEndpointErrorHints } from '../../../source/commands/logs/cluster.ts';
import { createFailoverChannel } from '../../../source/state/reader/channel.ts';
import { createEndpointSelector } from '../../../source/state/reader/endpoints.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { TalosctlRunner } from '../../../source/talosctl/runner.ts';

const endpoint = '192.0.2.1';
const node = '192.0.2.9';

/** What is said of the node when talosctl cannot connect to this address. */
async function errorWithout(address: string) {
  const stderr = `${node}: error getting server version: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp ${address}:50000: connect: connection refused"\n`;
  const runner: TalosctlRunner = {
    run: async () => ({ stdout: '', stderr, exitCode: 1, durationMs: 1, failure: null }),
    follow: () => Promise.reject(new Error('nothing is followed')),
    stop: () => Promise.resolve(),
  };
  const unheard = { onAnswer: () => {}, onFailure: () => {} };
  const channel = createFailoverChannel(createTalosClient(runner), createEndpointSelector([endpoint]), unheard);
  const explained = withEndpointErrorHints(channel, [endpoint], [{ sources: ['talosconfig'] }]);
  return (await explained.readFact('hostname', [node])).errors.get(node);
}

it('names a wrong endpoint as the cause, and what to do', async () => {
  const error = await errorWithout(endpoint);
  expect(error?.message).toMatch(/^endpoint 192\.0\.2\.1 not reachable: dial tcp /);
  expect(error?.hint).toMatch(/^check the endpoint: --endpoints ADDRESS/);
});

it('leaves the error of a node behind an endpoint as it is', async () => {
  expect((await errorWithout(node))?.message).toMatch(/^dial tcp 192\.0\.2\.9:50000/);
});
