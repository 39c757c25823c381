import { realpath } from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { parseJsonOrUndefined } from '../domain/base/parse-json.ts';
import type { OtherOwner } from '../domain/drift/drift-state.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { makePrivateFolder, replaceFileAtomically } from './private-file.ts';
import { readTextFile } from './read-file.ts';
import type { Settings } from './settings.ts';

/* A folder of patches fits any cluster, so the first one that it is applied to is remembered. */

const ownerSchema = z.object({
  clusterKey: z.string().nullable(),
  /** Counts the clusters with this CA. Without it, this is the first. */
  number: z.number().optional(),
  context: z.string(),
  talosconfig: z.string(),
});

/** The keys are the real paths of the folders. */
const fileSchema = z.object({ version: z.literal(1), folders: z.record(z.string(), ownerSchema) });

export type FolderOwner = z.output<typeof ownerSchema>;

export interface FolderOwners {
  /** Returns null if the folder belongs to this cluster, or to none yet. */
  findOther(folder: string): Promise<OtherOwner | null>;
  /** Remembers this cluster, unless the folder has one or the file cannot be read. @throws a file system error */
  claim(folder: string): Promise<void>;
}

interface OpenCluster extends FolderOwner {
  /** Whether that is this cluster, now or under an earlier CA. */
  readonly is?: ((clusterKey: string, number: number) => boolean) | undefined;
}

/** Beside a CA, a context's name proves nothing, because the talosconfig may have been replaced. */
function isOwner({ clusterKey, number = 1, context, talosconfig }: FolderOwner, cluster: OpenCluster): boolean {
  if (clusterKey === null || !cluster.is) return context === cluster.context && talosconfig === cluster.talosconfig;
  return cluster.is(clusterKey, number);
}

/** Returns null if the file is damaged, unreadable or from a later version. */
async function readOwners(file: string): Promise<Readonly<Record<string, FolderOwner>> | null> {
  const read = await readTextFile(file);
  if (read === null) return {};
  return 'text' in read ? (fileSchema.safeParse(parseJsonOrUndefined(read.text)).data?.folders ?? null) : null;
}

/** A folder that the user has named for this cluster is its own, whatever is remembered. */
export function openFolderOwners(
  stateFolder: string,
  cluster: OpenCluster,
  { folderNamedFor, configuredContext }: Pick<Settings, 'folderNamedFor' | 'configuredContext'>,
): FolderOwners {
  const file = path.join(stateFolder, 'folder-owners.json');
  return {
    async findOther(folder) {
      if (folderNamedFor === 'this cluster') return null;
      const owners = await readOwners(file);
      if (owners === null) return { unreadableFile: sanitizeLine(file) };
      const owner = owners[await realpath(folder)];
      if (!owner) return folderNamedFor === 'another cluster' ? { context: sanitizeLine(configuredContext) } : null;
      if (isOwner(owner, cluster)) return null;
      return { context: sanitizeLine(owner.context), hasSameSecrets: owner.clusterKey === cluster.clusterKey };
    },
    async claim(folder) {
      const [owners, key] = await Promise.all([readOwners(file), realpath(folder)]);
      if (owners === null || owners[key] || folderNamedFor === 'another cluster') return;
      await makePrivateFolder(stateFolder);
      const text = `${JSON.stringify({ version: 1, folders: { ...owners, [key]: ownerSchema.parse(cluster) } }, null, 2)}\n`;
      await replaceFileAtomically(file, (opened) => opened.writeFile(text));
    },
  };
}
