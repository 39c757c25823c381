import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { DriftState } from '../../../source/domain/drift/drift-state.ts';
import type { ClusterSetup } from '../../../source/program/cluster-setup.ts';
import { openConversionSource } from '../../../source/program/convert/conversion.ts';
import type { Engine } from '../../../source/program/engine.ts';
import { createUpgradedScenario } from '../../../source/simulator/cluster/clusters.ts';
import { buildConfigurationFiles } from '../../../source/simulator/machine/machine-configuration.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { compared, folderRead } from '../../helpers/drift.ts';
import { homelabNode } from '../../helpers/nodes.ts';

let folder = '';
let file = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'conversion-'));
  file = join(folder, 'ryzen.yaml');
  writeFileSync(file, buildConfigurationFiles(createUpgradedScenario(0)).get('ryzen.yaml') ?? '');
});

const version = { talosVersion: 'v1.14.8', architecture: 'amd64', platform: 'metal' } as const;
const booted = (bootMarker: string) => {
  const machineStatus = { stage: 'running', ready: true, unmetConditions: [], bootMarker };
  return clusterOf([homelabNode('ryzen', { version, machineStatus })]);
};

/** A folder in the form from before, and a node that has what `kept` says. */
function opened() {
  const configuration = { kept: 'machine: {type: controlplane}' };
  const reading = (value: unknown) => ({
    values: new Map([['192.168.1.101', value]]),
    errors: new Map(),
    endpointFailure: null,
  });
  const client = {
    readConfigurations: async () => {
      const own = { documents: documentsOf(configuration.kept), updatedAt: 0 };
      return reading({ active: own, disk: own });
    },
    read: async (name: unknown) =>
      reading(
        name === 'security'
          ? { secureBoot: false, bootedWithUki: true }
          : [{ id: 'kubelet', spec: { image: 'kubelet:v1' } }],
      ),
  };
  const cluster = createStore(() => booted('2026-12-20T10:00:00Z'));
  const stops: (() => Promise<void>)[] = [];
  const engine = {
    client,
    store: cluster,
    feed: { readFromNodes: (nodes: readonly string[], read: (nodes: readonly string[]) => unknown) => read(nodes) },
    beforeStop: (stop: () => Promise<void>) => stops.push(stop),
  } as unknown as Engine;
  // A talosctl that accepts everything.
  const found = {
    settings: { jumpHost: null, talosctlPerMinor: {} },
    program: { file: 'true', leadingArguments: [], environment: {} },
    stateFolder: join(folder, 'state'),
  } as unknown as ClusterSetup;
  const store = createStore<DriftState>(() => ({ folder: { ...folderRead, path: folder }, nodes: {} }));
  let readings = 0;
  const read = async () => {
    readings += 1;
  };
  const conversion = openConversionSource(engine, found, { store, read });
  onTestFinished(async () => {
    for (const stop of stops) await stop();
    rmSync(folder, { recursive: true, force: true });
  });
  return { conversion, store, cluster, configuration, readings: () => readings };
}

it('finds files in the old form, previews their conversion, and writes them', async () => {
  const { conversion, store, readings } = opened();
  conversion.open();
  await expect.poll(() => store.getState().oldForm, { timeout: 20_000 }).toEqual({ files: 1, byHand: 0 });
  expect(await conversion.find()).toBeNull();
  const [first, ...lines] = store.getState().conversion ?? [];
  expect(first).toEqual({ kind: 'warning', text: expect.stringContaining('goes back to Talos 1.13') });
  expect(lines).toContainEqual({ kind: 'detail', text: '  moves  sysctls → SysctlConfig' });
  expect(lines).toContainEqual({ kind: 'heading', text: 'talosctl accepts the new configuration of ryzen' });
  expect(await conversion.write()).toMatch(/^1 file written; apply to one node first/);
  expect(readFileSync(file, 'utf8')).toContain('kind: SysctlConfig');
  expect([store.getState().oldForm, readings()]).toEqual([null, 1]);
  expect(await conversion.write()).toBe('nothing to write');
});

it('explains why nothing was written when a file has changed or is missing', async () => {
  const { conversion } = opened();
  expect(await conversion.find()).toBeNull();
  writeFileSync(file, `${readFileSync(file, 'utf8')}# mine\n`);
  expect(await conversion.write()).toBe(
    'not written: ryzen.yaml has changed since it was read, so nothing was written.',
  );
  expect(readFileSync(file, 'utf8')).not.toContain('SysctlConfig');
  expect(await conversion.find()).toBeNull();
  rmSync(file);
  expect(await conversion.write()).toBe('not written: no such file or directory');
});

it('reports that a node behaves as before after rebooting with its converted config', async () => {
  const { conversion, store, cluster, configuration } = opened();
  await conversion.find();
  await conversion.write();
  configuration.kept = 'machine: {type: controlplane, token: new}';
  const same = compared(configuration.kept, configuration.kept);
  store.setState({ nodes: { '192.168.1.101': same } });
  cluster.setState(booted('2026-12-20T10:00:00Z'));
  expect(store.getState().proofs).toBeUndefined();
  cluster.setState(booted('2026-12-20T12:00:00Z'));
  const text = 'ryzen: rebooted with its new configuration, and behaves as before';
  await expect.poll(() => store.getState().proofs, { timeout: 20_000 }).toEqual([{ text, isSame: true }]);
});
