import { expect, it, vi } from 'vitest';
import type { Settings } from '../../source/config/settings.ts';
import { type NameLookupContext, resolveNodeAddresses } from '../../source/program/machine-names.ts';
import type { Transport } from '../../source/program/transport.ts';
import type { RunnerCall, TalosctlRunner } from '../../source/talosctl/runner.ts';
import { answer, callText } from '../helpers/fake-runner.ts';

const inDns: Readonly<Record<string, string>> = { 'door.example': '192.0.2.9' };
vi.mock('node:dns/promises', () => ({
  lookup: async (name: string) => {
    const address = inDns[name];
    if (address === undefined) throw new Error('ENOTFOUND');
    return { address, family: 4 };
  },
}));

const member = (hostname: string, address: string): string =>
  JSON.stringify({
    node: '192.0.2.1',
    metadata: {
      id: hostname,
      namespace: 'cluster',
      type: 'Members.cluster.talos.dev',
      version: 1,
      phase: 'running',
    },
    spec: {
      nodeId: `id ${hostname}`,
      hostname,
      addresses: [address],
      machineType: 'worker',
      operatingSystem: 'Talos',
    },
  });

const members = [
  member('lab-1', '192.0.2.1'),
  member('lab-4', '192.0.2.4'),
  member('Lab-5.home.lan', '192.0.2.5'),
  member('twin.a', '192.0.2.6'),
  member('twin.b', '192.0.2.7'),
].join('\n');

function cluster(
  nodes: readonly string[],
  tell: (call: RunnerCall) => string | null,
  changes: Partial<NameLookupContext> = {},
  endpoints: readonly string[] = ['192.0.2.1', '192.0.2.2'],
) {
  const calls: string[] = [];
  const runner: TalosctlRunner = {
    async run(call) {
      calls.push(callText(call));
      const stdout = tell(call);
      if (stdout !== null) return answer({ stdout });
      return answer({
        exitCode: 1,
        stderr: `rpc error: dial tcp ${call.endpoint}:50000: connect: no route to host`,
      });
    },
    follow: () => Promise.reject(new Error('nothing is followed')),
    stop: async () => {},
  };
  const settings = {
    endpoints,
    nodes,
    warnings: [],
    poll: { probeTimeout: 5000 },
    talosctlPath: 'talosctl',
    talosconfig: {},
    roles: ['os:reader'],
  } as unknown as Settings;
  const transport = { open: () => runner, link: null, dial: null, ...changes.transport } as unknown as Transport;
  return { calls, addressed: () => resolveNodeAddresses({ settings, remembered: {}, ...changes, transport }) };
}

const listing = ({ command }: RunnerCall): string => (command.includes('members') ? members : '');

it('makes no requests when all nodes are IP addresses', async () => {
  const { calls, addressed } = cluster(['192.0.2.1', '[fd00::1]:50000'], listing);
  expect((await addressed()).settings.nodes).toEqual(['192.0.2.1', '[fd00::1]:50000']);
  expect(calls).toEqual([]);
});

it('resolves names from the cluster members, ignoring case and domain', async () => {
  const { calls, addressed } = cluster(['LAB-4', 'lab-5', 'lab-1.home.lan', 'lab-4'], listing);
  const { settings, typedNames } = await addressed();
  expect(settings).toMatchObject({ nodes: ['192.0.2.4', '192.0.2.5', '192.0.2.1'], warnings: [] });
  expect(typedNames.get('192.0.2.5')).toBe('lab-5');
  expect(calls).toEqual(['get members -o json -n 192.0.2.1 -e 192.0.2.1']);
});

it('tries the next endpoint on failure, and uses DNS for names that match no member', async () => {
  const { addressed } = cluster(['lab-4', 'door.example'], (call) =>
    call.endpoint === '192.0.2.1' ? null : listing(call),
  );
  expect((await addressed()).settings.nodes).toEqual(['192.0.2.4', '192.0.2.9']);
});

it('does not ask DNS about the names of a practice cluster', async () => {
  const { addressed } = cluster(['door.example'], listing, { transport: { isPractice: true } as Transport });
  expect((await addressed()).settings.nodes).toEqual(['door.example']);
});

it('uses the remembered address of an offline machine, unless another machine now has it', async () => {
  const was = (hostname: string) => ({ hostname, role: 'worker', at: 1 }) as const;
  const remembered = { '192.0.2.8': was('lab-8'), '192.0.2.4': was('lab-9') };
  const { addressed } = cluster(['lab-8', 'lab-9'], listing, { remembered });
  const { settings } = await addressed();
  expect(settings.nodes).toEqual(['192.0.2.8', 'lab-9']);
  expect(settings.warnings).toEqual([
    expect.stringMatching(/^the cluster has no node "lab-9"; did you mean lab-\d\?$/),
  ]);
});

it('keeps names unresolved if the cluster is unreadable, and rejects an ambiguous name', async () => {
  const { settings } = await cluster(['lab-4'], () => null).addressed();
  expect(settings).toMatchObject({ nodes: ['lab-4'], warnings: [] });
  await expect(cluster(['twin'], listing).addressed()).rejects.toThrow('several nodes are called "twin"');
});

it('queries a remembered node when the endpoint is a tunnel', async () => {
  const sources = { '192.0.2.1': { hostname: 'lab-1', role: 'controlplane', at: 1 } } as const;
  const { calls, addressed } = cluster(['lab-4'], listing, { remembered: sources }, ['127.0.0.1:5500']);
  expect((await addressed()).settings.nodes).toEqual(['192.0.2.4']);
  expect(calls).toEqual(['get members -o json -n 192.0.2.1 -e 127.0.0.1:5500']);
});
