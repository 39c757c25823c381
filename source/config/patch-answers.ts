import { mkdir, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import type { NodesByPatch, PatchNodes } from '../domain/drift/assignment.ts';
import { AppError } from '../text/errors.ts';
import { type ConfigFile, findConfigFile } from './load.ts';
import { expandPath, getUserConfigPath, type HostEnv } from './paths.ts';
import { replaceFileAtomically } from './private-file.ts';
import { getTrustStatus, trustConfigFile } from './trust.ts';

/** Stores `configPatches` in config.json. The file is read each time, so a change needs no restart. */
export interface PatchAssignmentStore {
  read(folder: string): Promise<NodesByPatch>;
  /** Returns the path of config.json. @throws AppError if that file is invalid, or a file system error */
  keep(folder: string, answers: NodesByPatch): Promise<string>;
}

/** A label selector may stand alone, as a role does. */
function toPatchNodes(nodes: string | readonly string[]): PatchNodes {
  if (typeof nodes !== 'string') return nodes;
  return nodes === 'all' || nodes === 'controlplane' || nodes === 'worker' ? nodes : [nodes];
}

/** `configPath` is the config.json in use, or null if there is none yet. */
export function createPatchAssignmentStore(places: HostEnv, configPath: string | null): PatchAssignmentStore {
  // Tries the default search first, because only that search marks a file in the working directory as needing trust.
  async function find(): Promise<ConfigFile | null> {
    const defaultFile = await findConfigFile(places, undefined).catch(() => null);
    return defaultFile?.path === configPath ? defaultFile : findConfigFile(places, configPath ?? undefined);
  }
  const isTrusted = async ({ fromWorkingDirectory, folder, text }: ConfigFile): Promise<boolean> =>
    !fromWorkingDirectory || (await getTrustStatus(places, folder, text)) === 'trusted';
  const findFolderKey = (file: ConfigFile | null, folder: string): string =>
    Object.keys(file?.value.configPatches ?? {}).find(
      (key) => file && path.resolve(expandPath(key, file.folder, places.homeDirectory)) === path.resolve(folder),
    ) ?? folder;
  return {
    async read(folder) {
      const file = await find().catch(() => null);
      const stored = file && (await isTrusted(file)) ? file.value.configPatches?.[findFolderKey(file, folder)] : null;
      return Object.fromEntries(Object.entries(stored ?? {}).map(([patch, nodes]) => [patch, toPatchNodes(nodes)]));
    },
    async keep(folder, answers) {
      const file = await find();
      if (file && !(await isTrusted(file)))
        throw new AppError('configuration', `./config.json is not trusted: read it, then run talos-tui trust`);
      const configPatches = { ...file?.value.configPatches, [findFolderKey(file, folder)]: answers };
      const { withJsonKey } = await import('./json.ts');
      const text = withJsonKey(file?.text ?? '{}\n', 'configPatches', configPatches);
      // The file may be a symbolic link into the user's dotfiles.
      const target = file ? await realpath(file.path) : getUserConfigPath(places);
      const mode = file ? (await stat(target)).mode : 0o600;
      await mkdir(path.dirname(target), { recursive: true });
      await replaceFileAtomically(target, async (handle) => {
        await handle.writeFile(text);
        await handle.chmod(mode);
      });
      if (file?.fromWorkingDirectory) await trustConfigFile(places, file.folder, text);
      return file?.path ?? target;
    },
  };
}
