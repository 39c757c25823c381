import { readFile, realpath } from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { sanitizeLine } from '../text/sanitize.ts';
import { makePrivateFolder, replaceFileAtomically } from './private-file.ts';

/* A folder of patches fits any cluster, so the first one that it is applied to is remembered. */

const ownerSchema = z.object({ clusterKey: z.string().nullable(), context: z.string(), talosconfig: z.string() });

/** The keys are the real paths of the folders. */
const fileSchema = z.object({ version: z.literal(1), folders: z.record(z.string(), ownerSchema) });

export type FolderOwner = z.output<typeof ownerSchema>;

export interface FolderOwners {
  /** Returns the context of the other cluster that the folder belongs to, or null. */
  findOther(folder: string): Promise<string | null>;
  /** Remembers this cluster, unless the folder has one. @throws a file system error */
  claim(folder: string): Promise<void>;
}

/** A cluster keeps its context if its CA is rotated, and its CA if its context is renamed. */
const isSameOwner = (a: FolderOwner, b: FolderOwner): boolean =>
  (a.clusterKey !== null && a.clusterKey === b.clusterKey) ||
  (a.context === b.context && a.talosconfig === b.talosconfig);

/** @param isNamed - the user has named the folder for this cluster, which counts more than what is remembered */
export function openFolderOwners(stateFolder: string, cluster: FolderOwner, isNamed: boolean): FolderOwners {
  const file = path.join(stateFolder, 'folder-owners.json');
  const readOwners = (): Promise<Readonly<Record<string, FolderOwner>>> =>
    readFile(file, 'utf8')
      .then((text) => fileSchema.parse(JSON.parse(text)).folders)
      .catch(() => ({}));
  return {
    async findOther(folder) {
      const owner = isNamed ? undefined : (await readOwners())[await realpath(folder)];
      return owner && !isSameOwner(owner, cluster) ? sanitizeLine(owner.context) : null;
    },
    async claim(folder) {
      const [owners, key] = await Promise.all([readOwners(), realpath(folder)]);
      if (owners[key]) return;
      await makePrivateFolder(stateFolder);
      const text = `${JSON.stringify({ version: 1, folders: { ...owners, [key]: cluster } }, null, 2)}\n`;
      await replaceFileAtomically(file, (opened) => opened.writeFile(text));
    },
  };
}
