import { isPlainObject } from '../base/plain-object.ts';
import type { ConfigDocuments } from '../drift/difference.ts';
import { readOldSetting } from '../talos/setting-places.ts';
import type { ChangeBlocker } from './change.ts';

// Talos accepts any `machine.files`, and fails at the next boot if it cannot write one. See docs/dev/talos.md.

/** What a node has at a path. `other` is a directory, a device or a socket, or lies below a file. */
export type PathContent = 'file' | 'nothing' | 'other' | { readonly problem: string };

interface MachineFile {
  readonly op: string;
  readonly path: string;
}

/** Talos treats a static pod's manifest and containerd's settings apart. */
const creatablePathPattern =
  /^\/*var(\/|$)|^\/etc\/kubernetes\/manifests\/[^/]+$|^\/etc\/cri\/conf\.d\/20-customization\.part$/;

function listFiles(documents: ConfigDocuments): readonly MachineFile[] {
  const files = readOldSetting(documents, 'files');
  return (Array.isArray(files) ? files : [])
    .filter(isPlainObject)
    .map(({ op, path }) => ({ op: String(op ?? ''), path: String(path ?? '') }));
}

/** What the node already has is left out, so that it cannot block another repair. */
function listNewFiles(before: ConfigDocuments, after: ConfigDocuments): readonly MachineFile[] {
  const old = listFiles(before);
  const all = listFiles(after);
  const isCreatedEarlier = (path: string, index: number): boolean =>
    all.slice(0, index).some((file) => file.op === 'create' && file.path === path && creatablePathPattern.test(path));
  return all.filter(({ op, path }, index) => {
    if (old.some((file) => file.op === op && file.path === path)) return false;
    return !(needsFile(op) && isCreatedEarlier(path, index));
  });
}

const needsFile = (op: string): boolean => op === 'overwrite' || op === 'append';

/** The paths that `listBootFailures` needs to know about. */
export const listPathsToCheck = (before: ConfigDocuments, after: ConfigDocuments): readonly string[] => [
  ...new Set(listNewFiles(before, after).map(({ path }) => path)),
];

const failBoot = (reason: string, remedy: string): ChangeBlocker => ({
  key: 'boot-failure',
  reason: `would not finish its next boot: ${reason}`,
  remedy,
});

function checkFile({ op, path }: MachineFile, content: PathContent): ChangeBlocker | null {
  if (op !== 'create' && !needsFile(op))
    return failBoot(`Talos does not know "op: ${op}" of ${path}`, 'use create, overwrite or append');
  if (op === 'create' && !creatablePathPattern.test(path)) {
    const remedy = content === 'file' ? 'use "op: overwrite", because the file exists' : 'move it to /var';
    return failBoot(`Talos creates no file outside /var, such as ${path}`, remedy);
  }
  if (content === 'other') return failBoot(`${path} is not a regular file`, 'choose another path');
  if (op === 'create' || content === 'file') return null;
  if (content === 'nothing') {
    const remedy = creatablePathPattern.test(path) ? 'use "op: create"' : 'move it to /var, and use "op: create"';
    return failBoot(`"op: ${op}" needs ${path}, which does not exist`, remedy);
  }
  return {
    key: 'boot-failure',
    reason: `may not finish its next boot: "op: ${op}" needs ${path}, which could not be checked: ${content.problem}`,
    remedy: 'try again',
  };
}

export function listBootFailures(
  before: ConfigDocuments,
  after: ConfigDocuments,
  contents: ReadonlyMap<string, PathContent>,
): readonly ChangeBlocker[] {
  return listNewFiles(before, after).flatMap(
    (file) => checkFile(file, contents.get(file.path) ?? { problem: 'it was not read' }) ?? [],
  );
}

/**
 * Nothing shows beforehand whether Talos finds a disk for a new volume. One with a TPM key is set up without a reboot,
 * so it can prove itself before a boot waits for it.
 */
export function checkNewVolumes(
  volumes: readonly { readonly id: string; readonly isOnlyForTpm: boolean }[],
  isStaged: boolean,
): { readonly blockers: readonly ChangeBlocker[]; readonly notes: readonly string[] } {
  const blockers: ChangeBlocker[] = [];
  const notes: string[] = [];
  for (const { id, isOnlyForTpm } of volumes) {
    if (isStaged && isOnlyForTpm) {
      blockers.push({
        key: 'boot-failure',
        reason: `may not finish its next boot: that waits for the new volume ${id}, which has never been ready`,
        remedy: 'apply the volume by itself first, which needs no reboot',
      });
    } else notes.push(`every boot will wait for the new volume ${id}; check that a disk has room for it`);
  }
  return { blockers, notes };
}
