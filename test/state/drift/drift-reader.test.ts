import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import { getConfigFacts } from '../../../source/domain/drift/configuration-facts.ts';
import { type FolderNote, getDriftStatus } from '../../../source/domain/drift/drift-state.ts';
import { createDriftReader } from '../../../source/state/drift/drift-reader.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { homelabNode, ok } from '../../helpers/nodes.ts';

it('the folder is compared again when a node runs another version', async () => {
  const cluster = createStore(() => clusterOf(homelabNodes, { members: ok([]) }));
  const never = () => Promise.reject(new Error('nobody is to be asked'));
  let readings = 0;
  const reader = createDriftReader({
    cluster,
    readConfigs: never,
    publicKeyOf: () => null,
    folder: {
      async read() {
        readings += 1;
        return { kind: 'none' };
      },
      searchVersions: async () => ({ mentions: [], notes: [] }),
      watch: () => () => {},
    },
  });
  reader.keepUpdated();
  await expect.poll(() => readings).toBe(1);
  const [first, ...others] = homelabNodes;
  const upgraded = homelabNode('ryzen', {
    version: { talosVersion: 'v1.13.9', architecture: 'amd64', platform: 'metal' },
  });
  expect(first?.address).toBe(upgraded.address);
  cluster.setState(clusterOf([upgraded, ...others], { members: ok([]) }));
  await expect.poll(() => readings, { timeout: 60_000 }).toBe(2);
  reader.stop();
});

async function watchHomelab(isAnswering = true, notes: readonly FolderNote[] = []) {
  vi.useFakeTimers();
  const cluster = createStore(() => clusterOf(homelabNodes, { members: ok([]) }));
  let documents = documentsOf('machine: {type: controlplane}');
  const own = { active: { documents, updatedAt: 0 }, disk: null };
  const asked: string[] = [];
  let notify = () => {};
  const reader = createDriftReader({
    cluster,
    publicKeyOf: () => null,
    async readConfigs(addresses) {
      asked.push(...addresses);
      return {
        values: new Map(isAnswering ? addresses.map((one) => [one, own]) : []),
        errors: new Map(),
        endpointFailure: null,
      };
    },
    folder: {
      async read({ nodes }, readConfigs, signal) {
        // A folder of patches takes values from a node.
        await readConfigs(nodes.ids.slice(0, 1), signal);
        const entries = [{ ...getConfigFacts(documents), file: 'controlplane.yaml', documents }];
        return { kind: 'read', path: '/talos', entries, fileErrors: [], given: [] };
      },
      searchVersions: async () => ({ mentions: [], notes }),
      watch(_path, changed) {
        notify = changed;
        return () => {};
      },
    },
  });
  onTestFinished(() => {
    reader.stop();
    vi.useRealTimers();
  });
  reader.keepUpdated();
  await vi.advanceTimersByTimeAsync(1000);
  return {
    reader,
    /** A boot makes the version unknown before the node reports the new one. */
    boot(talosVersion?: string) {
      const [first, ...others] = homelabNodes;
      const booted = talosVersion
        ? homelabNode('ryzen', { version: { talosVersion, architecture: 'amd64', platform: 'metal' } })
        : first;
      for (const node of [{ ...first, facts: { ...first.facts, version: loadingState } }, booted])
        cluster.setState({ nodes: clusterOf([node, ...others]).nodes });
    },
    countReadsPerNode: () => asked.length / homelabNodes.length,
    async saveAfter(seconds: number, config?: string) {
      cluster.setState(({ clock }) => ({ clock: clock + seconds * 1000 }));
      await vi.advanceTimersByTimeAsync(seconds * 1000);
      if (config) documents = documentsOf(config);
      notify();
      await vi.advanceTimersByTimeAsync(1000);
    },
  };
}

it.each([
  ['in step', []],
  ['in part', [{ file: '/', line: null, reason: 'git has failed', next: 'Make git work.' }]],
])('calls equal nodes "%s" if the search of the repository notes %j', async (status, notes) => {
  const { reader } = await watchHomelab(true, notes);
  expect(Object.values(reader.store.getState().nodes).map(getDriftStatus)).toEqual(Array(3).fill(status));
});

describe('a changed file', () => {
  it.each([true, false])('causes no read if it is unrelated (the last read succeeded: %s)', async (isAnswering) => {
    const { reader, saveAfter, countReadsPerNode } = await watchHomelab(isAnswering);
    const before = reader.store.getState();
    await saveAfter(300);
    expect(countReadsPerNode()).toBe(1);
    expect(reader.store.getState()).toEqual(before);
  });

  it.each([
    [5, 1],
    [60, 2],
  ])('is compared after %i s, with %i reads of each node in all', async (seconds, reads) => {
    const { reader, saveAfter, countReadsPerNode } = await watchHomelab();
    await saveAfter(seconds, 'machine: {type: controlplane, sysctls: {a: b}}');
    expect(Object.values(reader.store.getState().nodes).map(getDriftStatus)).toEqual(Array(3).fill('differs'));
    expect(countReadsPerNode()).toBe(reads);
  });

  it('puts off neither the periodic read nor a requested one', async () => {
    const { reader, saveAfter, countReadsPerNode } = await watchHomelab();
    for (const seconds of [250, 250, 250]) await saveAfter(seconds);
    expect(countReadsPerNode()).toBe(2);
    reader.again();
    await saveAfter(0);
    expect(countReadsPerNode()).toBe(3);
  });
});

describe('a node that has booted', () => {
  it('loses its comparison at once if it runs another version, and is compared again', async () => {
    const { reader, boot, countReadsPerNode } = await watchHomelab();
    const getKind = () => reader.store.getState().nodes[homelabNodes[0].address]?.kind;
    boot('v1.12.0');
    expect([getKind(), reader.getComparedVersions()]).toEqual(['reading', null]);
    await vi.advanceTimersByTimeAsync(3000);
    expect([getKind(), countReadsPerNode()]).toEqual(['compared', 2]);
    expect(reader.getComparedVersions()?.[homelabNodes[0].address]?.talos).toBe('v1.12.0');
  });

  it('causes no read if it runs the same version', async () => {
    const { reader, boot, countReadsPerNode } = await watchHomelab();
    boot();
    await vi.advanceTimersByTimeAsync(3000);
    expect(countReadsPerNode()).toBe(1);
    expect(reader.getComparedVersions()).not.toBeNull();
  });
});
