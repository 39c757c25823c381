import { expect, it, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { FolderConfig } from '../../../source/domain/drift/drift-state.ts';
import { createEmptySurvey } from '../../../source/domain/preflight/survey.ts';
import { createFolderSchematicReader } from '../../../source/program/upgrade/folder-schematics.ts';
import { planOf } from '../../domain/upgrade/preflight/homelab.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { homelabNode } from '../../helpers/nodes.ts';

const id = 'ab'.repeat(32);
const ryzen = homelabNode('ryzen');
const plan = { nodes: [planOf(ryzen)] };
const documents = documentsOf(`machine: {install: {image: "factory.talos.dev/metal-installer/${id}:v1.13.9"}}`);

const toCluster = (...nodes: readonly (typeof ryzen)[]) => ({
  nodes: {
    ids: nodes.map(({ address }) => address),
    byId: Object.fromEntries(nodes.map((node) => [node.address, node])),
  },
});

function open(config: Partial<FolderConfig>) {
  const surveyStore = createStore(() => createEmptySurvey([]));
  const store = createStore(() => toCluster(ryzen));
  const readFolder = vi.fn().mockResolvedValue([[ryzen.address, config]]);
  const reader = createFolderSchematicReader({ store, surveyStore, beforeStop() {} } as never, {} as never, readFolder);
  return { reader, store, readFolder, getSchematics: () => surveyStore.getState().folderSchematics };
}

it.each<[string, Partial<FolderConfig>, readonly string[]]>([
  ['an install image', { documents }, [id]],
  ["a tool's own field", { documents: [], wanted: { talos: null, kubernetes: null, schematic: id } }, [id]],
  ['a folder without an image', { documents: [] }, []],
  ['an image taken from the node', { documents, leftToNode: { installer: true } as never }, []],
  ["another cluster's folder", { documents, otherOwner: { context: 'work' } }, []],
])('reads the schematic of %s', async (_, config, named) => {
  const { reader, getSchematics } = open(config);
  await reader.read(plan);
  expect(getSchematics()).toEqual(Object.fromEntries(named.map((schematic) => [ryzen.address, schematic])));
});

it('reads once the plan has an image, and again for new nodes or a new plan', async () => {
  const { reader, store, readFolder } = open({ documents });
  await reader.read({ nodes: [planOf(ryzen, { image: null })] });
  expect(readFolder).not.toHaveBeenCalled();
  await Promise.all([reader.read(plan), reader.read(plan)]);
  expect(readFolder).toHaveBeenCalledTimes(1);
  store.setState(toCluster(ryzen, homelabNode('intel')));
  await reader.read(plan);
  reader.forget();
  await reader.read(plan);
  expect(readFolder).toHaveBeenCalledTimes(3);
});

it('ignores a slow read that a later one has replaced', async () => {
  const { reader, store, readFolder, getSchematics } = open({ documents });
  const slow = Promise.withResolvers<[]>();
  readFolder.mockReturnValueOnce(slow.promise);
  const first = reader.read(plan);
  store.setState(toCluster(ryzen, homelabNode('intel')));
  await reader.read(plan);
  slow.resolve([]);
  await first;
  expect(getSchematics()).toEqual({ [ryzen.address]: id });
});
