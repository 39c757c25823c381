import { expect, it, vi } from 'vitest';
import { createFailoverChannel } from '../../../source/state/reader/channel.ts';
import { createEndpointSelector } from '../../../source/state/reader/endpoints.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { TalosctlRunner } from '../../../source/talosctl/runner.ts';
import { answer } from '../../helpers/fake-runner.ts';

const node = '192.168.1.101';
/** Said by talosctl itself, before anything was sent. */
const failing: TalosctlRunner = {
  run: () => Promise.resolve(answer({ exitCode: 1, stderr: 'open /dev/fd/3: no such device or address\n' })),
  follow: () => Promise.reject(new Error('not asked for')),
  stop: () => Promise.resolve(),
};

function open() {
  const onFailure = vi.fn();
  const client = createTalosClient(failing);
  const channel = createFailoverChannel(client, createEndpointSelector([node]), { onAnswer: () => {}, onFailure });
  return { channel, client, onFailure };
}

it('calls onFailure if talosctl cannot run a read that the live view depends on', async () => {
  const { channel, onFailure } = open();
  await channel.readFact('machineStatus', [node]);
  expect(onFailure).toHaveBeenCalledOnce();
});

it('does not call onFailure if an auxiliary read fails locally', async () => {
  const { channel, client, onFailure } = open();
  const { signal } = new AbortController();
  const read = (nodes: readonly string[], via: Parameters<typeof client.readKubeconfig>[2]) =>
    client.readKubeconfig(nodes[0] ?? '', 'file', via);
  const { errors } = await channel.readFromNodes([node], read, { signal });
  expect(errors.get(node)?.message).toContain('/dev/fd/3');
  expect(onFailure).not.toHaveBeenCalled();
});
