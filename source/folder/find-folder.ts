import { access, readdir } from 'node:fs/promises';
import path from 'node:path';

/** People commonly keep machine configurations at these paths, relative to the repository root. */
const commonFolderPaths = [
  'talos',
  'infrastructure/talos',
  'kubernetes/bootstrap/talos',
  'kubernetes/talos',
  'provision/talos',
  'setup/talos',
].map(path.normalize);

const pathExists = (at: string): Promise<boolean> =>
  access(at).then(
    () => true,
    () => false,
  );

/** The list starts with the folder itself. Outside a git repository, it has only that folder. */
export async function listFoldersUpToRepoRoot(from: string): Promise<readonly string[]> {
  const folders: string[] = [];
  for (let at = from; ; at = path.dirname(at)) {
    folders.push(at);
    // In git work trees and submodules, `.git` is a file rather than a folder.
    if (await pathExists(path.join(at, '.git'))) return folders;
    if (path.dirname(at) === at) return [from];
  }
}

type ConfigFolderTest = (folder: string, levels?: number) => Promise<boolean>;

/** A repository may have a folder for each cluster: `kubernetes/NAME/talos`. If there are several, the user has to name one. */
async function findSingleClusterFolder(level: string, hasConfigs: ConfigFolderTest): Promise<string | null> {
  const top = path.join(level, 'kubernetes');
  const names = await readdir(top).catch(() => []);
  const found: string[] = [];
  for (const name of names) {
    const at = path.join(top, name, 'talos');
    if ((await pathExists(at)) && (await hasConfigs(at))) found.push(at);
  }
  return found.length === 1 ? (found[0] ?? null) : null;
}

/**
 * Searches for a folder of machine configurations, from this folder upwards.
 * @param hasConfigs - tests a folder; `levels` is 1 for `from` and its parents, which may hold a large repository
 */
export async function findConfigFolder(from: string, hasConfigs: ConfigFolderTest): Promise<string | null> {
  for (const level of await listFoldersUpToRepoRoot(from)) {
    for (const at of commonFolderPaths.map((name) => path.join(level, name))) if (await hasConfigs(at)) return at;
    const found = await findSingleClusterFolder(level, hasConfigs);
    if (found !== null) return found;
    if (await hasConfigs(level, 1)) return level;
  }
  return null;
}

/** Returns the first common location that exists, searching upwards, or else the starting folder. */
export async function findDefaultFolder(from: string): Promise<string> {
  for (const level of await listFoldersUpToRepoRoot(from)) {
    for (const at of commonFolderPaths.map((name) => path.join(level, name))) if (await pathExists(at)) return at;
  }
  return from;
}
