import { expect, it, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { failureThreshold } from '../../../source/domain/cluster/nodes/node.ts';
import { defaultUpgradeChoices } from '../../../source/domain/preflight/plan.ts';
import type { Engine } from '../../../source/program/engine.ts';
import { readCommandLineChoices } from '../../../source/program/upgrade/choices.ts';
import { isClusterFullyRead } from '../../../source/state/fully-read.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';

const target = { version: 'v1.13.9', image: null };
const configured = { order: 'controlplanes-first', drainTimeout: 120 } as never;
const typed = { nodes: [], leaveOut: [], canary: null, order: null };

/** Nothing more is waited for: none responds. */
const nodes = homelabNodes.map((node) => ({
  ...node,
  contact: { ...node.contact, state: 'failing' as const, failures: failureThreshold },
}));

/** A cluster whose last node only Kubernetes lists. */
function setUp() {
  const store = createStore(() => clusterOf(nodes.slice(0, 2)));
  const read = vi.fn(async () => void store.setState(clusterOf(nodes), true));
  expect(isClusterFullyRead(store.getState())).toBe(true);
  return { engine: { store, kubernetesNodes: { read, prepare() {} } } as unknown as Engine, read };
}

it('--nodes also leaves out nodes that only Kubernetes lists', async () => {
  const { engine } = setUp();
  const [named, ...others] = homelabNodes.map(({ address }) => address);
  const { leftOut } = await readCommandLineChoices(engine, target, { ...typed, nodes: [named ?? ''] }, configured);
  expect(others).toHaveLength(2);
  expect(leftOut).toEqual(others);
});

it('reads nothing from the cluster when no node is named', async () => {
  const { engine, read } = setUp();
  expect(await readCommandLineChoices(engine, target, typed, configured)).toMatchObject({
    leftOut: defaultUpgradeChoices.leftOut,
    drainTimeout: 120,
  });
  expect(read).not.toHaveBeenCalled();
});
