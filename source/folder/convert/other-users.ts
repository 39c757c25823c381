import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { readTextFile } from '../../config/read-file.ts';
import type { OtherUser } from '../../domain/convert/conversion.ts';
import { compareMinors } from '../../domain/minors.ts';
import { upwards } from '../find-folder.ts';

/** Repositories usually pin their tool versions in these files and folders. */
const places = [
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
const pinned = /talos(?:ctl|[_-]version)[^\n]{0,60}?\bv?(1\.\d{1,2})(?:\.\d+)?\b/gi;

async function filesAt(place: string): Promise<readonly string[]> {
  const names = await readdir(place).catch(() => null);
  return names === null ? [place] : names.map((name) => path.join(place, name));
}

/** Finds the lines in the repository that pin a talosctl too old for the new documents. */
export async function olderTalosctl(folder: string, minor: string): Promise<readonly OtherUser[]> {
  const pins: OtherUser[] = [];
  for (const level of await upwards(folder)) {
    const files = await Promise.all(places.map((place) => filesAt(path.join(level, place))));
    for (const file of files.flat()) {
      const read = await readTextFile(file);
      if (read === null || !('text' in read)) continue;
      for (const match of read.text.matchAll(pinned)) {
        const [, own = ''] = match;
        if (compareMinors(own, minor) >= 0) continue;
        const line = read.text.slice(0, match.index).split('\n').length;
        pins.push({ file: path.relative(folder, file), line, minor: own });
      }
    }
  }
  return pins;
}
