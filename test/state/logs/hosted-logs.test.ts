import { expect, it, vi } from 'vitest';
import { createNamedLogSource } from '../../../source/domain/logs/source.ts';
import { buildLogCommand, planLogProcesses } from '../../../source/state/logs/commands.ts';
import { readHostedLogs } from '../../../source/state/logs/hosted-logs.ts';
import { listLogChoices } from '../../../source/ui/logs/picker.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { makeNode } from '../../helpers/nodes.ts';

const address = '10.0.0.1';

async function read(talosVersion: string) {
  const node = makeNode(address, { hostname: 'a', version: { talosVersion } as never });
  const names = { hostedContainers: ['web'], hostedMachines: ['router', '-x'] };
  const request = vi.fn(async (_: string, reading: keyof typeof names) => ({
    values: new Map([[address, names[reading].map((name) => ({ name }))]]),
  }));
  const options = { store: { getState: () => clusterOf([node]) }, feed: { request }, client: { readOne: String } };
  return { node, request, logs: await readHostedLogs(options as never, address) };
}

it('finds the logs of the containers and virtual machines of Talos 1.15, and their commands', async () => {
  const { logs } = await read('v1.15.0');
  expect(logs.map((source) => buildLogCommand(source, { tail: 5, follow: true }).join(' '))).toEqual([
    'logs taloscontainers-web -f --tail 5',
    'logs --kind=vm router -f --tail 5',
  ]);
  expect(logs.map(({ name }) => createNamedLogSource(address, name))).toEqual(logs);
});

it('asks no older Talos', async () => {
  const { logs, request } = await read('v1.14.9');
  expect(logs).toEqual([]);
  expect(request).not.toHaveBeenCalled();
});

it('offers them even if the Kubernetes containers cannot be listed', async () => {
  const { node, logs } = await read('v1.15.0');
  const choices = listLogChoices([node], null, { [address]: { state: 'failed', message: 'timed out', hosted: logs } });
  expect(choices.map(({ name }) => name)).toEqual(expect.arrayContaining(['taloscontainers-web', 'vm/router']));
});

it('never reads a virtual machine of two nodes with one talosctl, which would refuse that', () => {
  const sources = ['10.0.0.1', '10.0.0.2'].map((node) => createNamedLogSource(node, 'vm/router'));
  expect(planLogProcesses(sources, 1, () => false).children).toEqual([[sources[0]]]);
});

it('takes no flag for the name of a virtual machine', () => {
  expect(buildLogCommand(createNamedLogSource(address, 'vm/-f'), { tail: null, follow: false })).toEqual([
    'logs',
    'vm/-f',
  ]);
});
