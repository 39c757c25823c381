import { describe, expect, it } from 'vitest';
import type { ListingConnection } from '../../../source/commands/logs/cluster.ts';
import { resolveLogNodes } from '../../../source/commands/logs/nodes.ts';
import type { Settings } from '../../../source/config/settings.ts';
import { createFailoverChannel } from '../../../source/state/reader/channel.ts';
import { createEndpointSelector } from '../../../source/state/reader/endpoints.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { CallResult, RunnerCall, TalosctlRunner } from '../../../source/talosctl/runner.ts';

const member = (hostname: string, address: string) => ({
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

const members = [member('ryzen', '192.0.2.1'), member('intel', '192.0.2.2')];

const settings = {
  context: 'homelab',
  readOnly: false,
  endpoints: ['192.0.2.1'],
  nodes: ['192.0.2.1'],
  nodesFrom: 'talosconfig',
  poll: { etcd: 30_000 },
  roles: null,
  certificateNotAfter: null,
} as unknown as Settings;

type Machines = Awaited<ReturnType<ListingConnection['readMachines']>>;

const forbidden: Machines = { kind: 'permission', message: 'no role', hint: null };

function open(answer: (call: RunnerCall) => Partial<CallResult>, machines: Machines = forbidden) {
  const calls: string[] = [];
  const runner: TalosctlRunner = {
    async run(call) {
      calls.push(call.command.join(' '));
      return { stdout: '', stderr: '', exitCode: 0, durationMs: 1, failure: null, ...answer(call) };
    },
    follow: () => Promise.reject(new Error('nothing is followed')),
    stop: () => Promise.resolve(),
  };
  const client = createTalosClient(runner);
  const events = { onAnswer: () => {}, onFailure: () => {} };
  const channel = createFailoverChannel(client, createEndpointSelector(settings.endpoints), events);
  const cluster: ListingConnection = {
    client,
    channel,
    stop: runner.stop,
    readContainerHistories: async () => null,
    readMachines: async () => machines,
    recallMachines: async () => [{ name: 'intel' }, { name: 'attic' }],
  };
  const warnings: string[] = [];
  return {
    calls,
    warnings,
    resolve: async (
      named: readonly string[],
      changes: Partial<Settings> = {},
      typedNames: ReadonlyMap<string, string> | null = null,
    ) => {
      const { nodes, missing } = await resolveLogNodes(named, typedNames, { ...settings, ...changes }, cluster);
      if (missing !== null) warnings.push(missing);
      return nodes;
    },
  };
}

const telling = (listed = members, machines?: Machines) =>
  open(
    ({ command }) => ({
      stdout: command.includes('members') ? listed.map((one) => JSON.stringify(one)).join('\n') : '',
    }),
    machines,
  );

const silent = () =>
  open(() => ({
    exitCode: 1,
    stderr:
      'rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 192.0.2.1:50000: connect: connection refused"',
  }));

describe('resolving nodes', () => {
  it('uses addresses and configured nodes without querying the cluster', async () => {
    const { resolve, calls } = telling();
    expect(await resolve(['192.0.2.7', '192.0.2.1'])).toEqual([
      { address: '192.0.2.7', name: '192.0.2.7', role: null },
      { address: '192.0.2.1', name: '192.0.2.1', role: null },
    ]);
    expect(await resolve(['node.example'], { nodes: ['node.example'] })).toHaveLength(1);
    const typed = new Map([['192.0.2.1', 'lab-4']]);
    expect(await resolve([], {}, typed)).toEqual([{ address: '192.0.2.1', name: 'lab-4', role: null }]);
    expect(calls).toEqual([]);
  });

  it('resolves member names and removes duplicates', async () => {
    const { resolve, calls } = telling();
    expect(await resolve(['Intel', '192.0.2.2', 'ryzen'])).toEqual([
      { address: '192.0.2.2', name: 'Intel', role: null },
      { address: '192.0.2.1', name: 'ryzen', role: null },
    ]);
    expect(calls).toEqual(['get members -o json']);
  });

  it('defaults to all members when no node is named', async () => {
    expect(await telling().resolve([])).toEqual([
      { address: '192.0.2.1', name: 'ryzen', role: 'worker' },
      { address: '192.0.2.2', name: 'intel', role: 'worker' },
    ]);
    expect(await telling().resolve([], { nodesFrom: 'configuration' })).toEqual([
      { address: '192.0.2.1', name: 'ryzen', role: 'worker' },
    ]);
  });

  it('falls back to the known nodes with a warning when the members cannot be read', async () => {
    const { resolve, warnings } = silent();
    expect(await resolve([])).toEqual([{ address: '192.0.2.1', name: '192.0.2.1', role: null }]);
    expect(warnings).toEqual([expect.stringContaining('the Talos members cannot be read: dial tcp')]);
  });

  it('includes a machine that only Kubernetes still lists', async () => {
    const { resolve, warnings } = telling(members, [
      { name: 'attic', role: 'worker', ready: false, addresses: ['192.0.2.9'] },
    ]);
    expect((await resolve([])).map(({ name }) => name).sort()).toEqual(['attic', 'intel', 'ryzen']);
    expect(warnings).toEqual([]);
  });

  it('names the machine that was last listed if Kubernetes is down, unless the nodes were chosen', async () => {
    const { resolve, warnings } = telling(members, { kind: 'timeout', message: 'timed out', hint: null });
    await resolve(['intel']);
    await resolve([], { nodesFrom: 'configuration' });
    expect(warnings).toEqual([]);
    await resolve([]);
    expect(warnings).toEqual([expect.stringMatching(/last listed attic, .*cannot be read: timed out/)]);
  });

  it('rejects a name that is unknown or cannot be looked up', async () => {
    await expect(telling().resolve(['moon'])).rejects.toThrow(
      'no node "moon"; nodes: ryzen (192.0.2.1), intel (192.0.2.2)',
    );
    await expect(telling().resolve(['intle'])).rejects.toThrow('no node "intle": did you mean intel?');
    await expect(silent().resolve(['moon'])).rejects.toThrow('cannot find the node moon: dial tcp');
  });

  it('rejects a name shared by two nodes, but accepts an address', async () => {
    const { resolve } = telling([...members, { ...member('Talos', '192.0.2.3') }, member('talos', '192.0.2.4')]);
    await expect(resolve(['ryzen', 'talos'])).rejects.toThrow(
      'several nodes are called "talos": talos (192.0.2.4), Talos (192.0.2.3)',
    );
    expect(await resolve(['ryzen', '192.0.2.4'])).toHaveLength(2);
  });

  it('also rejects a shared hostname when discovery is off', async () => {
    const row = (node: string): string =>
      JSON.stringify({ node, metadata: { id: 'hostname', version: 1 }, spec: { hostname: 'talos' } });
    const { resolve } = open(({ command, nodes }) => ({
      stdout: command.includes('members') ? '' : nodes.map(row).join('\n'),
    }));
    await expect(resolve(['talos'], { nodes: ['192.0.2.1', '192.0.2.2'] })).rejects.toThrow(
      'several nodes are called "talos": talos (192.0.2.1), talos (192.0.2.2)',
    );
  });

  it('rejects a service name and suggests -s', async () => {
    const rows = [
      'NODE        SERVICE  STATE    HEALTH  LAST CHANGE  LAST EVENT',
      '192.0.2.1   kubelet  Running  OK      1h0m0s ago   Health check successful',
    ];
    const { resolve } = open(({ command }) => ({
      stdout: command.includes('members')
        ? members.map((one) => JSON.stringify(one)).join('\n')
        : command.includes('service')
          ? `${rows.join('\n')}\n`
          : '',
    }));
    await expect(resolve(['kubelet'])).rejects.toThrow('no node "kubelet"; kubelet is a service: -s kubelet');
  });
});
