import { isPlainObject } from '../base/plain-object.ts';
import type { ConfigDocuments } from '../drift/difference.ts';
import { readOldSetting } from '../talos/setting-places.ts';

// Talos accepts these changes, and fails at the next boot. See docs/dev/talos.md.

export interface BootFailure {
  readonly reason: string;
  readonly remedy: string;
}

/** Talos treats a static pod's manifest and containerd's settings apart. */
const creatablePathPattern =
  /^\/*var(\/|$)|^\/etc\/kubernetes\/manifests\/[^/]+$|^\/etc\/cri\/conf\.d\/20-customization\.part$/;

function listForbiddenFiles(documents: ConfigDocuments): readonly string[] {
  const files = readOldSetting(documents, 'files');
  return (Array.isArray(files) ? files : [])
    .flatMap((file) => (isPlainObject(file) && file.op === 'create' ? String(file.path) : []))
    .filter((path) => !creatablePathPattern.test(path));
}

const hasFields = (section: unknown): boolean => isPlainObject(section) && Object.keys(section).length > 0;

function isEncrypted(documents: ConfigDocuments, volume: string): boolean {
  const own = documents.find(({ kind, name }) => kind === 'VolumeConfig' && name === volume);
  const old = readOldSetting(documents, 'diskEncryption');
  return hasFields(own?.value.encryption) || (isPlainObject(old) && hasFields(old[volume.toLowerCase()]));
}

/** What the node already has is left out, so that it cannot block another repair. */
export function listBootFailures(before: ConfigDocuments, after: ConfigDocuments): readonly BootFailure[] {
  const oldFiles = listForbiddenFiles(before);
  const files = listForbiddenFiles(after)
    .filter((path) => !oldFiles.includes(path))
    .map((path) => ({
      reason: `Talos creates no file outside /var, such as ${path}`,
      remedy: 'move it to /var, or use "op: overwrite" for a file that exists',
    }));
  const volumes = ['STATE', 'EPHEMERAL']
    .filter((volume) => isEncrypted(before, volume) !== isEncrypted(after, volume))
    .map((volume) => ({
      reason: `Talos cannot ${isEncrypted(after, volume) ? 'encrypt' : 'decrypt'} ${volume} while it holds data`,
      remedy: 'leave its encryption as it is, unless you wipe it before the next boot',
    }));
  return [...files, ...volumes];
}
