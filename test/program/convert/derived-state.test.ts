import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { getBootMarker } from '../../../source/domain/cluster/nodes/node.ts';
import {
  readBaseline,
  type readDerivedState,
  saveDerivedState,
} from '../../../source/program/convert/derived-state.ts';
import { verifyAllConversions } from '../../../source/program/convert/verify-conversion.ts';
import type { Engine } from '../../../source/program/engine.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { makeNode } from '../../helpers/nodes.ts';

const folder = mkdtempSync(join(tmpdir(), 'derived-'));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const node = makeNode('192.168.1.101', { hostname: 'ryzen', identity: 'a/b' });
const old = documentsOf('machine: {type: worker}');

/** A cluster whose nodes answer with this kubelet, and with a trial if there is one. */
function engineWith(image: string, trial = old, kept = old, updatedAt = 1) {
  const reading = (value: unknown) => ({
    values: new Map([node.address, '192.168.1.55'].map((address) => [address, value])),
    errors: new Map(),
    endpointFailure: null,
  });
  const client = {
    readConfigurations: async () =>
      reading({ active: { documents: trial, updatedAt }, disk: { documents: kept, updatedAt: 0 } }),
    read: async ({ args: [type] }: { readonly args: readonly string[] }) =>
      reading(type === 'kubeletspecs' ? [{ id: 'kubelet', spec: { image, token: 'abcdef' } }] : null),
  };
  const readFromNodes = (nodes: readonly string[], read: (nodes: readonly string[]) => unknown) => read(nodes);
  const store = { getState: () => clusterOf([node]) };
  return { client, store, feed: { readFromNodes } } as unknown as Parameters<typeof readDerivedState>[0];
}

it("saves a node's derived state once per boot, without secrets", async () => {
  expect(await saveDerivedState(engineWith('kubelet:v1'), folder, [node])).toEqual(new Map());
  await saveDerivedState(engineWith('kubelet:v2'), folder, [node]);
  const record = await readBaseline(folder, node);
  expect(record?.derived['kubelet kubelet: image']).toBe('kubelet:v1');
  const [file = ''] = readdirSync(join(folder, 'before-convert'));
  expect(readFileSync(join(folder, 'before-convert', file), 'utf8')).not.toContain('abcdef');
});

it('saves no baseline while a config is applied in try mode', async () => {
  const trial = documentsOf('machine: {type: worker, sysctls: {a: b}}');
  const failed = await saveDerivedState(engineWith('kubelet:v1', trial), folder, [node]);
  expect(failed.get(node.address)).toContain('in try mode');
  expect(await readBaseline(folder, node)).toBeNull();
});

it('verifies a conversion only after the node is known to have rebooted', async () => {
  await saveDerivedState(engineWith('kubelet:v1'), folder, [node]);
  const converted = documentsOf('machine: {type: worker, sysctls: {a: b}}');
  const verify = async (bootMarker: string | null, address = node.address, updatedAt = 1) => {
    const engine = engineWith('kubelet:v1', converted, converted, updatedAt) as Engine;
    const machineStatus = { stage: 'running', ready: true, unmetConditions: [], bootMarker };
    const now = makeNode(address, { hostname: 'ryzen', identity: 'a/b', machineStatus });
    const said: string[] = [];
    return [await verifyAllConversions(engine, folder, [now], async (lines) => said.push(...lines)), ...said];
  };
  expect(await verify('another')).toEqual([0, expect.stringContaining('behaves as before')]);
  // With another address, its secrets are still the same.
  expect(await verify('another', '192.168.1.55')).toEqual([0, expect.any(String)]);
  expect(await verify(getBootMarker(node))).toEqual([1, expect.stringContaining('not rebooted with its new')]);
  // Rebooted for another reason, before the configuration came.
  expect(await verify('1970-01-01T00:00:00Z', node.address, 600_000)).toEqual([
    1,
    expect.stringContaining('not rebooted with its new'),
  ]);
  expect(await verify(null)).toEqual([2, 'ryzen: unknown whether it has rebooted']);
});

it('skips resources that an older Talos lacks, but reports other read errors', async () => {
  const engine = engineWith('kubelet:v1');
  const { read: readRequest } = engine.client;
  const failing = (kind: string) => {
    const failure = { values: new Map(), errors: new Map([[node.address, { kind, message: 'no' }]]) };
    const own = {
      ...engine.client,
      read: async (part: { readonly args: readonly string[] }) =>
        part.args[0] === 'staticpods' ? failure : readRequest(part as never, [], {} as never),
    };
    return { ...engine, client: own } as unknown as typeof engine;
  };
  expect(await saveDerivedState(failing('unimplemented'), folder, [node])).toEqual(new Map());
  rmSync(folder, { recursive: true });
  expect(await saveDerivedState(failing('timeout'), folder, [node])).toEqual(new Map([[node.address, 'no']]));
});
