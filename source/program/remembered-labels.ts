import { readFile } from 'node:fs/promises';
import * as z from 'zod';
import type { Settings } from '../config/settings.ts';
import type { NodeLabels } from '../domain/cluster/inventory/pools.ts';
import { type ClusterStore, updateStore } from '../state/store.ts';
import { applyInventory } from '../state/updates.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { getCacheFilePath, saveForNextStart } from './remembered-file.ts';

/* The labels that were last seen serve for looking while Kubernetes is down. */

interface LabelFileOwner {
  readonly stateFolder: string;
  readonly settings: Settings;
}

const lineSchema = z.string().transform((text) => sanitizeLine(text));

const fileSchema = z.object({
  nodes: z.array(
    z.object({ name: lineSchema, addresses: z.array(lineSchema), labels: z.record(lineSchema, lineSchema) }),
  ),
});

const getPath = ({ stateFolder, settings }: LabelFileOwner): string =>
  getCacheFilePath(stateFolder, settings, 'labels');

const readText = (owner: LabelFileOwner): Promise<string> => readFile(getPath(owner), 'utf8').catch(() => '');

/** A missing or damaged file is treated as empty. */
export async function readRememberedLabels(owner: LabelFileOwner): Promise<readonly NodeLabels[]> {
  try {
    return fileSchema.parse(JSON.parse(await readText(owner))).nodes;
  } catch {
    return [];
  }
}

export async function rememberLabels(owner: LabelFileOwner, objects: readonly NodeLabels[]): Promise<void> {
  const data = { nodes: objects.map(({ name, addresses = [], labels = {} }) => ({ name, addresses, labels })) };
  if ((await readText(owner)) !== JSON.stringify(data)) await saveForNextStart(getPath(owner), data);
}

/** Saves the labels whenever they are read, and recalls them if they cannot be. Returns a function that stops this. */
export function keepLabels(store: ClusterStore, owner: LabelFileOwner): () => Promise<void> {
  let pending = Promise.resolve();
  async function recall(): Promise<void> {
    const rememberedLabels = await readRememberedLabels(owner);
    if (rememberedLabels.length === 0) return;
    const isFixed = owner.settings.nodesFrom === 'configuration';
    updateStore(store, (state) => applyInventory({ ...state, rememberedLabels }, isFixed));
  }
  const unsubscribe = store.subscribe(({ kubernetesNodes: list }, { kubernetesNodes: before }) => {
    if (list === before) return;
    if (list.status === 'ok') pending = pending.then(() => rememberLabels(owner, list.value));
    else if (before.status === 'loading') pending = pending.then(recall);
  });
  return () => {
    unsubscribe();
    return pending;
  };
}
