import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { readTextFile } from '../../config/read-file.ts';
import type { OldTalosctlReference } from '../../domain/convert/conversion.ts';
import { compareMinors } from '../../domain/talos/minor-versions.ts';
import { listFoldersUpToRepoRoot } from '../find-folder.ts';

/** Repositories usually pin their tool versions in these files and folders. */
const toolPinLocations = [
  '.github/workflows',
  '.forgejo/workflows',
  '.gitea/workflows',
  '.gitlab-ci.yml',
  '.mise.toml',
  'mise.toml',
  '.mise',
  '.tool-versions',
  'Taskfile.yaml',
  'Taskfile.yml',
  'justfile',
  '.justfile',
  'Makefile',
  'Dockerfile',
  '.devcontainer',
];

/** Matches "talosctl = 1.13.3", "talosctl@v1.13" and "TALOSCTL_VERSION: v1.13.3". */
const talosctlPinPattern = /talos(?:ctl|[_-]version)[^\n]{0,60}?\bv?(1\.\d{1,2})(?:\.\d+)?\b/gi;

async function listFilesAt(location: string): Promise<readonly string[]> {
  const names = await readdir(location).catch(() => null);
  return names === null ? [location] : names.map((name) => path.join(location, name));
}

/** Finds the lines in the repository that pin a talosctl too old for the new documents. */
export async function findOldTalosctlPins(folder: string, minor: string): Promise<readonly OldTalosctlReference[]> {
  const pins: OldTalosctlReference[] = [];
  for (const level of await listFoldersUpToRepoRoot(folder)) {
    const files = await Promise.all(toolPinLocations.map((location) => listFilesAt(path.join(level, location))));
    for (const file of files.flat()) {
      const read = await readTextFile(file);
      if (read === null || !('text' in read)) continue;
      for (const match of read.text.matchAll(talosctlPinPattern)) {
        const [, pinnedMinor = ''] = match;
        if (compareMinors(pinnedMinor, minor) >= 0) continue;
        const line = read.text.slice(0, match.index).split('\n').length;
        pins.push({ file: path.relative(folder, file), line, minor: pinnedMinor });
      }
    }
  }
  return pins;
}
