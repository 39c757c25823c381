import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { makePrivateFolder, replaceFile } from '../config/private-file.ts';
import type { Settings } from '../config/settings.ts';
import { type KeptNodes, parseRemembered, type RememberedNodes } from './remembered.ts';

const mostBytes = 200_000;

/** Each cluster has a file of its own; another one under the same name has other endpoints. */
function fileOf(stateFolder: string, { context, endpoints }: Pick<Settings, 'context' | 'endpoints'>): string {
  const cluster = createHash('sha256').update(JSON.stringify([context, ...endpoints]));
  return path.join(stateFolder, 'names', `${cluster.digest('hex').slice(0, 16)}.json`);
}

/** What the live view of a cluster has again at the next start. */
export interface RememberedCluster {
  readonly nodes: RememberedNodes;
  /** Sort order, filter and the like, unchecked: the screen knows what it can use. */
  readonly view: Readonly<Record<string, unknown>>;
}

const nothing: RememberedCluster = { nodes: {}, view: {} };

/** A file that is missing, broken or not ours says nothing. */
export function readRemembered(stateFolder: string, settings: Settings): RememberedCluster {
  try {
    const file = fileOf(stateFolder, settings);
    if (statSync(file).size > mostBytes) return nothing;
    const kept = JSON.parse(readFileSync(file, 'utf8'));
    return { nodes: parseRemembered(kept), view: typeof kept.view === 'object' ? { ...kept.view } : {} };
  } catch {
    return nothing;
  }
}

/** Writes a file that only helps the next start: a home that cannot be written is no error. */
export async function keepForNextStart(file: string, kept: object): Promise<void> {
  try {
    await makePrivateFolder(path.dirname(file));
    await replaceFile(file, (opened) => opened.writeFile(JSON.stringify(kept)));
  } catch {
    // A full disk, or a home that is read-only.
  }
}

/** @param now.before - the names at the start; they stay if no node has told its name since */
export function writeRemembered(
  stateFolder: string,
  settings: Settings,
  now: { readonly names: KeptNodes; readonly before: RememberedNodes; readonly view: object },
): Promise<void> {
  const old = Object.entries(now.before);
  const before: KeptNodes = {
    at: old[0]?.[1].at ?? 0,
    nodes: old.map(([address, { hostname, role }]) => [address, hostname, role]),
  };
  const names = now.names.nodes.length > 0 ? now.names : before;
  return keepForNextStart(fileOf(stateFolder, settings), { ...names, view: now.view });
}
