import { compareStrings } from '../base/order.ts';
import { hasSecretWord } from '../secrets/secret-names.ts';
import type { Mount } from '../talos/file-systems.ts';

export type FileKind = 'folder' | 'file' | 'link' | 'device' | 'pipe' | 'socket' | 'other';

/** Describes one row of `talosctl list -l`. */
export interface FileEntry {
  /** The name is sanitised and fits on one line. */
  readonly name: string;
  /** False if the real name has characters that are not shown, so the file cannot be requested. */
  readonly isWhole: boolean;
  readonly kind: FileKind;
  /** The mode is in Go's format, e.g. "drwxr-xr-x". */
  readonly mode: string;
  readonly userId: number;
  readonly groupId: number;
  /** For a directory, the size does not include its content. */
  readonly bytes: number;
  /**
   * The time is in ms since the epoch, or null if it cannot be parsed. It is precise to the second, or to the minute if
   * older than half a year.
   */
  readonly modifiedAt: number | null;
  /** The SELinux label, or null if there is none or talosctl does not report it. */
  readonly label: string | null;
  /** The unresolved target of a symbolic link, or null for any other file. */
  readonly target: string | null;
}

/** Holds the output of `talosctl list -l PATH`. */
export interface FolderListing {
  /** If the path is not a directory, this is false and the only entry is the file itself. */
  readonly isFolder: boolean;
  readonly entries: readonly FileEntry[];
  /** True if talosctl also reported a read error, for this directory or another node in the request. */
  readonly mayBeIncomplete: boolean;
}

/** Disk usage is requested this many directory levels deep, since Talos scans every file below the path anyway. */
export const diskUsageDepth = 4;

/** Holds the output of `talosctl usage PATH`, which gives total directory sizes several levels deep. */
export interface DiskUsageTree {
  /** The names are relative to PATH, e.g. "lib/containerd". PATH itself is ".". */
  readonly folders: readonly { readonly name: string; readonly bytes: number }[];
  /** True if talosctl also reported a read error. */
  readonly mayBeIncomplete: boolean;
}

/** Returns a normalised absolute path. Relative input is resolved against `folder`. */
export function resolveTypedPath(folder: string, typed: string): string {
  const parts: string[] = [];
  for (const part of `${typed.startsWith('/') ? '' : `${folder}/`}${typed}`.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return `/${parts.join('/')}`;
}

export const joinFolderPath = (folder: string, name: string): string =>
  folder === '/' ? `/${name}` : `${folder}/${name}`;

/** Returns the parent directory and the base name, or null for `/`. */
export function splitParentPath(path: string): { readonly folder: string; readonly name: string } | null {
  const at = path.lastIndexOf('/');
  const name = path.slice(at + 1);
  return name === '' ? null : { folder: path.slice(0, at) || '/', name };
}

/** Finds the deepest mount point that contains the path. If several mounts share it, the last one wins. */
export function findMountForPath(path: string, mounts: readonly Mount[]): Mount | null {
  const isAbove = ({ place }: Mount): boolean => place === '/' || path === place || path.startsWith(`${place}/`);
  return mounts
    .filter(isAbove)
    .reduce<Mount | null>(
      (nearest, mount) => (nearest === null || mount.place.length >= nearest.place.length ? mount : nearest),
      null,
    );
}

/** Returns "." for the folder itself, and null for a path outside it. */
function getRelativePath(folder: string, path: string): string | null {
  if (path === folder) return '.';
  const prefix = folder === '/' ? '/' : `${folder}/`;
  return path.startsWith(prefix) ? path.slice(prefix.length) : null;
}

/** Checks whether the disk usage that was read for `folder` is deep enough to include the subdirectories of `path`. */
export function isWithinUsageDepth(folder: string, path: string): boolean {
  const relative = getRelativePath(folder, path);
  return relative !== null && (relative === '.' || relative.split('/').length < diskUsageDepth);
}

/** Holds the total size of a directory and of each of its subdirectories, in bytes. */
export interface FolderUsage {
  /** Null if talosctl did not report it. */
  readonly totalBytes: number | null;
  readonly folders: ReadonlyMap<string, number>;
}

/**
 * Returns the sizes of `path` and its subdirectories.
 * @param usageRoot - the directory whose usage was read
 */
export function extractFolderUsage(usage: DiskUsageTree, usageRoot: string, path: string): FolderUsage {
  const relative = getRelativePath(usageRoot, path);
  const prefix = relative === '.' ? '' : `${relative}/`;
  const inside = usage.folders.flatMap(({ name, bytes }) => {
    const own = name.startsWith(prefix) ? name.slice(prefix.length) : '';
    return own === '' || own === '.' || own.includes('/') ? [] : [[own, bytes] as const];
  });
  return {
    totalBytes: usage.folders.find(({ name }) => name === relative)?.bytes ?? null,
    folders: new Map(inside),
  };
}

export type FileSortKey = 'name' | 'size' | 'time';

export interface SizedEntry {
  readonly entry: FileEntry;
  /** The total size. It is null for special files, and for directories whose usage is unknown. */
  readonly bytes: number | null;
}

/** Sorts by name, size (largest first) or modification time (latest first). Unknown values come last. */
export function sortFileEntries(entries: readonly SizedEntry[], sort: FileSortKey): readonly SizedEntry[] {
  const value = ({ entry, bytes }: SizedEntry): number =>
    (sort === 'size' ? bytes : sort === 'time' ? entry.modifiedAt : null) ?? -1;
  return entries.toSorted((a, b) => value(b) - value(a) || compareStrings(a.entry.name, b.entry.name));
}

/**
 * Talos and Kubernetes store secrets in these folders: the machine configuration (`/system/state`), keys and
 * certificates (`/system/secrets`, `/var/lib/kubelet/pki`; see pkg/machinery/constants/constants.go), the etcd
 * database, and secrets mounted into pods.
 */
const secretFolderPattern =
  /\/(system\/(state|secrets)|etc\/kubernetes|var\/lib\/etcd|var\/lib\/kubelet\/pki)(\/|$)|\/(kubernetes\.io~(secret|projected)|pki|secrets?|\.ssh|\.kube|\.talos)\//;

/** Matches keys, kubeconfigs, talosconfigs, password files and the environment of a process. */
const secretFileNamePattern =
  /\.(key|pem|p12|pfx|jks|kdbx|age|asc|gpg)$|kubeconfig|talosconfig|^id_(rsa|dsa|ecdsa|ed25519)$|^\.?(env|netrc|pgpass|dockerconfigjson)$|^environ$|^shadow-?$|^kcore$|^config\.ya?ml$/i;

/** Guesses from the path alone. In doubt, a file counts as secret. */
export function mayHoldSecrets(path: string): boolean {
  const name = path.slice(path.lastIndexOf('/') + 1);
  return secretFolderPattern.test(path) || secretFileNamePattern.test(name) || hasSecretWord(name);
}
