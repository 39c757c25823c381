import { describe, expect, it, vi } from 'vitest';
import type { ClusterSetup } from '../../source/program/cluster-setup.ts';
import { lookUpMachines } from '../../source/program/machine-names.ts';
import { readRememberedLabels } from '../../source/program/remembered-labels.ts';
import { narrowSetup } from '../../source/program/resolve-selection.ts';
import { fixUpgradeNodes } from '../../source/program/selection.ts';
import { makeNode } from '../helpers/nodes.ts';

vi.mock('../../source/program/machine-names.ts', () => ({
  lookUpMachines: vi.fn(),
  resolveNodeAddresses: async (context: object) => context,
}));
vi.mock('../../source/program/remembered-labels.ts', () => ({
  readRememberedLabels: vi.fn(),
  rememberLabels: vi.fn(),
}));
vi.mock('../../source/program/remembered-file.ts', () => ({ readRememberedCluster: () => ({ nodes: {} }) }));

const pools = { alpha: 'gpu', beta: 'storage', gamma: 'storage' };
const addresses = { alpha: '192.0.2.1', beta: '192.0.2.2', gamma: '192.0.2.3' };
const names = ['alpha', 'beta', 'gamma'] as const;

const objects = names.map(
  (name) =>
    ({ name, role: 'worker', ready: true, addresses: [addresses[name]], labels: { pool: pools[name] } }) as const,
);
const machines = names.map((name) => {
  const facts = { hostname: name, kubernetes: { name, ready: true, cordoned: false } };
  return makeNode(addresses[name], facts, { sources: ['members'] });
});

/** @param registered - how many of the machines have a Node object */
function setUp(registered: number, nodes: readonly string[] = []): ClusterSetup {
  vi.mocked(lookUpMachines).mockResolvedValue({ machines, objects: objects.slice(0, registered) });
  const settings = { nodes, nodesFrom: nodes.length > 0 ? 'configuration' : 'none', warnings: [] };
  return { settings } as unknown as ClusterSetup;
}

const upgrade = (setup: ClusterSetup, nodes: readonly string[], leaveOut: readonly string[] = []) =>
  fixUpgradeNodes(setup, { nodes, leaveOut, canary: null, order: null });

describe('a machine without a Node object', () => {
  it.each([
    [['pool=storage'], []],
    [['pool!=storage'], []],
    [[], ['pool=storage']],
    [['gamma', 'alpha'], ['pool=storage']],
  ])('stops a change of %j without %j', async (nodes, leaveOut) => {
    await expect(upgrade(setUp(2), nodes, leaveOut)).rejects.toThrow('the labels of gamma are unknown');
    await expect(upgrade(setUp(3), nodes, leaveOut)).resolves.toBeDefined();
  });

  it.each([
    [['pool=storage', 'gamma'], []],
    [['pool=storage'], ['gamma']],
    [[], ['pool=storage', 'gamma']],
    [['alpha', 'beta'], ['pool=storage']],
  ])('does not matter to a change of %j without %j', async (nodes, leaveOut) => {
    await expect(upgrade(setUp(2), nodes, leaveOut)).resolves.toBeDefined();
  });

  it('is named beside the others, for looking', async () => {
    expect((await narrowSetup(setUp(2), ['pool=storage'])).settings).toMatchObject({
      nodes: [addresses.beta],
      selectionGap: expect.stringContaining('the labels of gamma are unknown'),
    });
    expect((await narrowSetup(setUp(3), ['pool=storage'])).settings.selectionGap).toBeUndefined();
  });
});

it('a match that discovery has forgotten is named while Kubernetes is down', async () => {
  const setup = setUp(3);
  vi.mocked(lookUpMachines).mockResolvedValue({ machines: machines.slice(0, 2), objects: { problem: 'down' } });
  vi.mocked(readRememberedLabels).mockResolvedValue(objects);
  expect((await narrowSetup(setup, ['pool=storage'])).settings.selectionGap).toContain('last listed gamma');
  expect((await narrowSetup(setup, ['pool=gpu'])).settings.selectionGap).toBeUndefined();
});

it('a match outside the nodes of config.json is refused by name, unless it is to be left out', async () => {
  const setup = setUp(3, [addresses.alpha, addresses.beta]);
  await expect(upgrade(setup, ['pool=storage'])).rejects.toThrow(
    'pool=storage matches gamma, outside the "nodes" of config.json',
  );
  expect(await upgrade(setup, ['pool=gpu'], ['pool=storage'])).toMatchObject({
    nodes: [addresses.alpha],
    leaveOut: [addresses.beta],
  });
});
