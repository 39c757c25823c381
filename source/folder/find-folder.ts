import { access, readdir } from 'node:fs/promises';
import path from 'node:path';

/** People commonly keep machine configurations at these paths, relative to the repository root. */
const usual = [
  'talos',
  'infrastructure/talos',
  'kubernetes/bootstrap/talos',
  'kubernetes/talos',
  'provision/talos',
  'setup/talos',
].map(path.normalize);

const isThere = (at: string): Promise<boolean> =>
  access(at).then(
    () => true,
    () => false,
  );

/** The list starts with the folder itself. Outside a git repository, it has only that folder. */
export async function upwards(from: string): Promise<readonly string[]> {
  const folders: string[] = [];
  for (let at = from; ; at = path.dirname(at)) {
    folders.push(at);
    // In git work trees and submodules, `.git` is a file rather than a folder.
    if (await isThere(path.join(at, '.git'))) return folders;
    if (path.dirname(at) === at) return [from];
  }
}

type IsOne = (folder: string, levels?: number) => Promise<boolean>;

/** A repository may have a folder for each cluster: `kubernetes/NAME/talos`. If there are several, the user has to name one. */
async function ofOneCluster(level: string, isOne: IsOne): Promise<string | null> {
  const top = path.join(level, 'kubernetes');
  const names = await readdir(top).catch(() => []);
  const found: string[] = [];
  for (const name of names) {
    const at = path.join(top, name, 'talos');
    if ((await isThere(at)) && (await isOne(at))) found.push(at);
  }
  return found.length === 1 ? (found[0] ?? null) : null;
}

/**
 * Searches for a folder of machine configurations, from this folder upwards.
 * @param hasConfigs - tests a folder. A searched folder may be a large repository's root, so only its own files count.
 */
export async function findFolder(from: string, isOne: IsOne): Promise<string | null> {
  for (const level of await upwards(from)) {
    for (const at of usual.map((name) => path.join(level, name))) if (await isOne(at)) return at;
    const found = await ofOneCluster(level, isOne);
    if (found !== null) return found;
    if (await isOne(level, 1)) return level;
  }
  return null;
}

/** Returns the first common location that exists, searching upwards, or else the starting folder. */
export async function findUsualFolder(from: string): Promise<string> {
  for (const level of await upwards(from)) {
    for (const at of usual.map((name) => path.join(level, name))) if (await isThere(at)) return at;
  }
  return from;
}
