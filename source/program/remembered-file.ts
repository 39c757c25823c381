import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { makePrivateFolder, replaceFileAtomically } from '../config/private-file.ts';
import type { Settings } from '../config/settings.ts';
import { parseRememberedNodes, type RememberedNodes, type SavedNodeNames } from './remembered-nodes.ts';

const maxFileBytes = 200_000;

/** Each cluster has its own file. Clusters with the same context name are told apart by their endpoints. */
export function getCacheFilePath(
  stateFolder: string,
  { context, endpoints }: Pick<Settings, 'context' | 'endpoints'>,
  folder: 'names' | 'labels' | 'responding' = 'names',
): string {
  const cluster = createHash('sha256').update(JSON.stringify([context, ...endpoints]));
  return path.join(stateFolder, folder, `${cluster.digest('hex').slice(0, 16)}.json`);
}

/** The live view restores this state at the next start. */
export interface RememberedCluster {
  readonly nodes: RememberedNodes;
  /** Holds the sort order, filter and similar settings. The screen validates them. */
  readonly view: Readonly<Record<string, unknown>>;
}

const emptyRememberedCluster: RememberedCluster = { nodes: {}, view: {} };

/** A missing, damaged or foreign file is treated as empty. */
export function readRememberedCluster(stateFolder: string, settings: Settings): RememberedCluster {
  try {
    const file = getCacheFilePath(stateFolder, settings);
    if (statSync(file).size > maxFileBytes) return emptyRememberedCluster;
    const data = JSON.parse(readFileSync(file, 'utf8'));
    return { nodes: parseRememberedNodes(data), view: typeof data.view === 'object' ? { ...data.view } : {} };
  } catch {
    return emptyRememberedCluster;
  }
}

/** The file only helps the next start, so a failure to write it is not an error. */
export async function saveForNextStart(file: string, data: object): Promise<void> {
  try {
    await makePrivateFolder(path.dirname(file));
    await replaceFileAtomically(file, (opened) => opened.writeFile(JSON.stringify(data)));
  } catch {
    // The disk may be full, or the home directory read-only.
  }
}

/** @param now.before - the names loaded at startup, which are saved again if no node has reported its name */
export function saveRememberedCluster(
  stateFolder: string,
  settings: Settings,
  now: { readonly names: SavedNodeNames; readonly before: RememberedNodes; readonly view: object },
): Promise<void> {
  const old = Object.entries(now.before);
  const before: SavedNodeNames = {
    at: old[0]?.[1].at ?? 0,
    nodes: old.map(([address, { hostname, role }]) => [address, hostname, role]),
  };
  const names = now.names.nodes.length > 0 ? now.names : before;
  return saveForNextStart(getCacheFilePath(stateFolder, settings), { ...names, view: now.view });
}
