/** One row of `talosctl mounts`. */
export interface Mount {
  /** E.g. "/dev/nvme0n1p4", "tmpfs", "overlay". */
  readonly device: string;
  /** E.g. "/var". */
  readonly place: string;
  /** Rounded to 10 MB, like the free space; null if unreadable. */
  readonly totalBytes: number | null;
  readonly availableBytes: number | null;
  /** 0 to 100. Space reserved for the system counts as used; null if unreadable. */
  readonly usedPercent: number | null;
}

/** `filling` and `full` need action; null: no action needed, or unknown. */
export type Fullness = 'filling' | 'full' | null;

/** A file system with all its mount points. */
export interface FileSystem extends Omit<Mount, 'place'> {
  /** The best-known mount point comes first. */
  readonly places: readonly string[];
  readonly fullness: Fullness;
}

/**
 * In percent. From 85 the kubelet evicts pods (KubeletConfiguration: evictionHard), if it finds no unused images to remove. It looks for
 * these from 85 as well, in Talos 1.15 from 75 (imageGCHighThresholdPercent): that alone needs no action.
 */
const limits = { filling: 85, full: 95 } as const;

/**
 * Why fullness is not judged; null if the file system can fill up. `image`: read-only and always full; `overlay`: shows
 * the numbers of the file system below it, which is also listed.
 */
export function whyNotJudged({
  device,
  usedPercent,
}: Pick<Mount, 'device' | 'usedPercent'>): 'image' | 'overlay' | null {
  if (device === 'overlay') return 'overlay';
  return usedPercent === 100 && /^\/dev\/(?:loop|sr)\d+$/.test(device) ? 'image' : null;
}

/** Whether it needs action; the same for the disks tab, the doctor and upgrades. */
export function fullnessOf(mount: Pick<Mount, 'device' | 'usedPercent'>): Fullness {
  if (mount.usedPercent === null || whyNotJudged(mount) !== null) return null;
  if (mount.usedPercent >= limits.full) return 'full';
  return mount.usedPercent >= limits.filling ? 'filling' : null;
}

/** /var is on EPHEMERAL, which has many mount points. */
const knownFirst = (places: readonly string[]): readonly string[] =>
  places.toSorted((a, b) => Number(b === '/var') - Number(a === '/var'));

/**
 * Every mounted file system once: first those that need action, then those on a disk, then the rest, each group fullest first.
 * A machine with many pods has hundreds of mounts, mostly of the same few file systems.
 */
export function fileSystemsOf(mounts: readonly Mount[]): readonly FileSystem[] {
  const same = Map.groupBy(mounts, ({ device, totalBytes, availableBytes }) =>
    // Every tmpfs has the same device name and mostly the same size, so merge those with equal numbers.
    JSON.stringify([device, totalBytes, ...(device === 'tmpfs' ? [availableBytes] : [])]),
  );
  const all = [...same.values()].flatMap((group) => {
    const [first] = group;
    if (!first) return [];
    const { place: _, ...rest } = first;
    const places = knownFirst(group.map(({ place }) => place));
    return [{ ...rest, places, fullness: fullnessOf(first) }];
  });
  const weight = (one: FileSystem): number => (whyNotJudged(one) === null ? (one.usedPercent ?? 0) : -1);
  const rank = (one: FileSystem): number => {
    if (one.fullness !== null) return 2;
    return whyNotJudged(one) === null && one.device.startsWith('/dev/') ? 1 : 0;
  };
  return all.toSorted((a, b) => rank(b) - rank(a) || weight(b) - weight(a));
}
