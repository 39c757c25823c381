import { describe, expect, it } from 'vitest';
import type { LinkAddress } from '../../../source/domain/base/address.ts';
import type { ReadingName } from '../../../source/domain/base/freshness.ts';
import { type Connection, isListening } from '../../../source/domain/tabs/connections.ts';
import type { DeviceCounters, NetworkLink, NetworkRoute } from '../../../source/domain/tabs/network.ts';
import { createAgedScenario, createFleetWithFaults } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { getReadingDefinition } from '../../../source/talosctl/readings/table.ts';
import { simulate, start } from '../../helpers/simulate.ts';

const scenarios: Readonly<Record<string, Scenario>> = {
  homelab: { ...createHomelabScenario(start), hasVaryingLoad: true },
  fleet: { ...createFleetWithFaults(start), hasVaryingLoad: true },
  aged: { ...createAgedScenario(start), hasVaryingLoad: true },
};

/** What talos-tui reads out of what the practice cluster says of one node. */
async function read<T>(
  name: ReadingName,
  node: string,
  scenario: Scenario,
  after = 0,
  words: string[] = [],
): Promise<T> {
  const part = getReadingDefinition(name);
  if (part.kind !== 'read') throw new Error(`${name} is not read`);
  const { command, parse } = part.reader(words);
  const { stdout } = await simulate(`${command.join(' ')} -n ${node}`, { scenario, now: start + after });
  return parse(stdout, [node], () => true, start + after).values.get(node) as T;
}

describe.each(Object.entries(scenarios))('in the practice cluster %s', (_, scenario) => {
  const nodes = scenario.nodes.filter((_one, at, { length }) => at < 3 || at === length - 1);

  it.each(nodes)('$hostname reports its links and growing traffic counters', async ({ address }) => {
    const links = await read<readonly NetworkLink[]>('links', address, scenario);
    const own = links.find(({ masterIndex, product }) => product !== null && masterIndex === null);
    const bond = links.find(({ kind }) => kind === 'bond');
    expect(own ?? bond).toBeDefined();
    const [before, after] = await Promise.all(
      [0, 10_000].map((at) => read<readonly DeviceCounters[]>('deviceCounters', address, scenario, at)),
    );
    expect(before?.map(({ device }) => device)).toEqual(links.map(({ name }) => name));
    for (const [at, { received, sent }] of (after ?? []).entries()) {
      expect(received.bytes).toBeGreaterThan(before?.[at]?.received.bytes ?? 0);
      expect(sent.bytes).toBeGreaterThan(before?.[at]?.sent.bytes ?? 0);
    }
  });

  it.each(nodes)('$hostname has its address and a default route on one of its links', async ({ address }) => {
    const names = (await read<readonly NetworkLink[]>('links', address, scenario)).map(({ name }) => name);
    const addresses = await read<readonly LinkAddress[]>('addresses', address, scenario);
    const own = addresses.find((one) => one.address === `${address}/24`);
    const routes = await read<readonly NetworkRoute[]>('routes', address, scenario);
    expect(routes.find(({ destination }) => destination === null)?.link).toBe(own?.link);
    for (const { link } of [...addresses, ...routes]) expect(names).toContain(link);
    expect(await read('resolvers', address, scenario)).toMatchObject({
      servers: [expect.any(String), '1.1.1.1'],
    });
    expect(await read('timeServers', address, scenario)).toEqual(['time.cloudflare.com']);
  });

  it.each(nodes)(
    '$hostname reports its connections, and their processes with --programs',
    async ({ address, role }) => {
      const all = await read<readonly Connection[]>('connections', address, scenario, 0, ['--programs']);
      const apid = all.find((one) => isListening(one) && one.local.port === 50_000);
      expect(apid?.program).toMatchObject({ name: 'apid' });
      const isServer = all.some((one) => isListening(one) && one.local.port === 6443);
      expect(isServer).toBe(role === 'controlplane');
      expect(all.filter(({ program }) => program?.pid === 0)).toEqual([]);
      const plain = await read<readonly Connection[]>('connections', address, scenario);
      expect(plain).toHaveLength(all.length);
      expect(plain.every(({ program }) => program === null)).toBe(true);
    },
  );
});

it('the control planes of the fleet have thousands of connections', async () => {
  const [first] = scenarios.fleet?.nodes ?? [];
  const all = await read<readonly Connection[]>('connections', first?.address ?? '', scenarios.fleet as Scenario);
  expect(all.length).toBeGreaterThan(2500);
});

it('connections to an etcd member that is down stay in SYN_SENT', async () => {
  const faults = [{ name: 'node-down', node: 'm1mac' }] as const;
  const all = await read<readonly Connection[]>('connections', '192.168.1.101', {
    ...createHomelabScenario(start),
    hasVaryingLoad: true,
    faults,
  });
  const away = all.filter(({ remote }) => remote.address === '192.168.1.103');
  expect(new Set(away.map(({ state }) => state))).toEqual(new Set(['SYN_SENT']));
});
