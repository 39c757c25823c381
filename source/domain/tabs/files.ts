import type { Mount } from '../file-systems.ts';

export type FileKind = 'folder' | 'file' | 'link' | 'device' | 'pipe' | 'socket' | 'other';

/** One row of `talosctl list -l`. */
export interface FileEntry {
  /** Sanitised, one line. */
  readonly name: string;
  /** False if the real name has characters that are not shown, so it cannot be requested. */
  readonly isWhole: boolean;
  readonly kind: FileKind;
  /** In Go's format: "drwxr-xr-x". */
  readonly mode: string;
  readonly userId: number;
  readonly groupId: number;
  /** Its own size; for a directory without its content. */
  readonly bytes: number;
  /** In ms since the epoch, to the second; to the minute if older than half a year. null if it cannot be parsed. */
  readonly modifiedAt: number | null;
  /** Its SELinux label; null if it has none or talosctl does not report it. */
  readonly label: string | null;
  /** The target of a symbolic link, unresolved; null if it is not a link. */
  readonly target: string | null;
}

/** The output of `talosctl list -l PATH`. */
export interface Folder {
  /** False if the path is not a directory: then the only entry is the file itself. */
  readonly isFolder: boolean;
  readonly entries: readonly FileEntry[];
  /** True if talosctl also reported a read error, for this directory or for another node in the same request. */
  readonly mayLack: boolean;
}

/** Directory levels to request at once. Talos scans every file below anyway. */
export const usageLevels = 4;

/** The output of `talosctl usage PATH`: total sizes of directories, some levels deep. */
export interface Usage {
  /** Paths relative to PATH, e.g. "lib/containerd"; "." is PATH itself. */
  readonly folders: readonly { readonly name: string; readonly bytes: number }[];
  /** As for a directory listing. */
  readonly mayLack: boolean;
}

/** An absolute path without `.`, `..` and redundant slashes. Relative input starts from `folder`. */
export function pathFrom(folder: string, typed: string): string {
  const parts: string[] = [];
  for (const part of `${typed.startsWith('/') ? '' : `${folder}/`}${typed}`.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return `/${parts.join('/')}`;
}

export const pathIn = (folder: string, name: string): string => (folder === '/' ? `/${name}` : `${folder}/${name}`);

/** The parent directory and the name in it; null for `/`. */
export function parentOf(path: string): { readonly folder: string; readonly name: string } | null {
  const at = path.lastIndexOf('/');
  const name = path.slice(at + 1);
  return name === '' ? null : { folder: path.slice(0, at) || '/', name };
}

/** The file system of a path: the deepest mount point above it; if several mounts share it, the last one. */
export function mountOf(path: string, mounts: readonly Mount[]): Mount | null {
  const isAbove = ({ place }: Mount): boolean => place === '/' || path === place || path.startsWith(`${place}/`);
  return mounts
    .filter(isAbove)
    .reduce<Mount | null>(
      (nearest, one) => (nearest === null || one.place.length >= nearest.place.length ? one : nearest),
      null,
    );
}

/** The relative path from a directory: "." for itself, "lib/containerd"; null if the path is outside. */
function wayTo(folder: string, path: string): string | null {
  if (path === folder) return '.';
  const before = folder === '/' ? '/' : `${folder}/`;
  return path.startsWith(before) ? path.slice(before.length) : null;
}

/** Whether the usage of `folder` also covers the directories in `path`. */
export function isMeasured(folder: string, path: string): boolean {
  const way = wayTo(folder, path);
  return way !== null && (way === '.' || way.split('/').length < usageLevels);
}

/** Total size of a directory and of each directory in it, in bytes. */
export interface FolderUsage {
  /** null if not reported. */
  readonly totalBytes: number | null;
  readonly folders: ReadonlyMap<string, number>;
}

/** @param measured - the directory whose usage was read */
export function usageOf(usage: Usage, measured: string, path: string): FolderUsage {
  const way = wayTo(measured, path);
  const before = way === '.' ? '' : `${way}/`;
  const inside = usage.folders.flatMap(({ name, bytes }) => {
    const own = name.startsWith(before) ? name.slice(before.length) : '';
    return own === '' || own === '.' || own.includes('/') ? [] : [[own, bytes] as const];
  });
  return {
    totalBytes: usage.folders.find(({ name }) => name === way)?.bytes ?? null,
    folders: new Map(inside),
  };
}

export type FileSort = 'name' | 'size' | 'time';

/** A directory entry with its total size, if known. */
export interface SizedEntry {
  readonly entry: FileEntry;
  /** null for special files, and for directories with unknown usage: their own size is not that of their content. */
  readonly bytes: number | null;
}

const byteOrder = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** By name, by size (largest first) or by modification time (latest first). Unknown values come last. */
export function sortEntries(entries: readonly SizedEntry[], sort: FileSort): readonly SizedEntry[] {
  const value = ({ entry, bytes }: SizedEntry): number =>
    (sort === 'size' ? bytes : sort === 'time' ? entry.modifiedAt : null) ?? -1;
  return entries.toSorted((a, b) => value(b) - value(a) || byteOrder(a.entry.name, b.entry.name));
}

/**
 * Where Talos and Kubernetes store secrets: the machine configuration (`/system/state`), keys and certificates
 * (`/system/secrets`, `/var/lib/kubelet/pki`; pkg/machinery/constants/constants.go), the etcd database, and secrets
 * mounted into pods.
 */
const places =
  /\/(system\/(state|secrets)|etc\/kubernetes|var\/lib\/etcd|var\/lib\/kubelet\/pki)(\/|$)|\/(kubernetes\.io~(secret|projected)|pki|secrets?|\.ssh|\.kube|\.talos)\//;

/** File names of keys, kubeconfigs, talosconfigs, tokens and passwords; and the environment of a process. */
const names =
  /\.(key|pem|p12|pfx|jks|kdbx|age|asc|gpg)$|kubeconfig|talosconfig|secret|token|passw|credential|^id_(rsa|dsa|ecdsa|ed25519)$|^\.?(env|netrc|pgpass|dockerconfigjson)$|^environ$|^shadow-?$|^kcore$|^config\.ya?ml$/i;

/** Whether a file may contain secrets, judging by its path. Rather one too many than one too few. */
export function mayHoldSecrets(path: string): boolean {
  return places.test(path) || names.test(path.slice(path.lastIndexOf('/') + 1));
}
