import { realpath } from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { parseJsonOrUndefined } from '../domain/base/parse-json.ts';
import type { OtherOwner } from '../domain/drift/drift-state.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { makePrivateFolder, replaceFileAtomically } from './private-file.ts';
import { readTextFile } from './read-file.ts';

/* A folder of patches fits any cluster, so the first one that it is applied to is remembered. */

const ownerSchema = z.object({ clusterKey: z.string().nullable(), context: z.string(), talosconfig: z.string() });

/** The keys are the real paths of the folders. */
const fileSchema = z.object({ version: z.literal(1), folders: z.record(z.string(), ownerSchema) });

export type FolderOwner = z.output<typeof ownerSchema>;

export interface FolderOwners {
  /** Returns null if the folder belongs to this cluster, or to none yet. */
  findOther(folder: string): Promise<OtherOwner | null>;
  /** Remembers this cluster, unless the folder has one or the file cannot be read. @throws a file system error */
  claim(folder: string): Promise<void>;
}

/** A cluster keeps its context if its CA is rotated, and its CA if its context is renamed. */
const isSameOwner = (a: FolderOwner, b: FolderOwner): boolean =>
  (a.clusterKey !== null && a.clusterKey === b.clusterKey) ||
  (a.context === b.context && a.talosconfig === b.talosconfig);

/** Returns null if the file is damaged, unreadable or from a later version. */
async function readOwners(file: string): Promise<Readonly<Record<string, FolderOwner>> | null> {
  const read = await readTextFile(file);
  if (read === null) return {};
  return 'text' in read ? (fileSchema.safeParse(parseJsonOrUndefined(read.text)).data?.folders ?? null) : null;
}

/** @param isNamed - the user has named the folder for this cluster, which counts more than what is remembered */
export function openFolderOwners(stateFolder: string, cluster: FolderOwner, isNamed: boolean): FolderOwners {
  const file = path.join(stateFolder, 'folder-owners.json');
  return {
    async findOther(folder) {
      if (isNamed) return null;
      const owners = await readOwners(file);
      if (owners === null) return { unreadableFile: sanitizeLine(file) };
      const owner = owners[await realpath(folder)];
      return owner && !isSameOwner(owner, cluster) ? { context: sanitizeLine(owner.context) } : null;
    },
    async claim(folder) {
      const [owners, key] = await Promise.all([readOwners(file), realpath(folder)]);
      if (owners === null || owners[key]) return;
      await makePrivateFolder(stateFolder);
      const text = `${JSON.stringify({ version: 1, folders: { ...owners, [key]: cluster } }, null, 2)}\n`;
      await replaceFileAtomically(file, (opened) => opened.writeFile(text));
    },
  };
}
