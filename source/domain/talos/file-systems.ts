/** One row of `talosctl mounts`. */
export interface Mount {
  /** Examples are "/dev/nvme0n1p4", "tmpfs" and "overlay". */
  readonly device: string;
  /** The mount point, e.g. "/var". */
  readonly place: string;
  /** This and the free space are rounded to 10 MB. They are null if they cannot be read. */
  readonly totalBytes: number | null;
  readonly availableBytes: number | null;
  /** Space reserved for the system counts as used. This is null if it cannot be read. */
  readonly usedPercent: number | null;
}

/** `filling` and `full` need action. Null means that none is needed, or that the usage is unknown. */
export type FullnessLevel = 'filling' | 'full' | null;

/** A file system with all its mount points. */
export interface FileSystem extends Omit<Mount, 'place'> {
  /** The best-known mount point comes first. */
  readonly places: readonly string[];
  readonly fullness: FullnessLevel;
}

/**
 * At 85 % the kubelet evicts pods (evictionHard), unless it can remove unused images. Removing images needs no action.
 * It starts at 85 % too, or at 75 % in Talos 1.15 (imageGCHighThresholdPercent).
 */
const usedPercentThresholds = { filling: 85, full: 95 } as const;

/**
 * Returns why fullness does not apply, or null if the file system can fill up. An `image` is read-only and always full,
 * and an `overlay` shows the numbers of the file system below it, which is also listed.
 */
export function getFullnessExemption({
  device,
  usedPercent,
}: Pick<Mount, 'device' | 'usedPercent'>): 'image' | 'overlay' | null {
  if (device === 'overlay') return 'overlay';
  return usedPercent === 100 && /^\/dev\/(?:loop|sr)\d+$/.test(device) ? 'image' : null;
}

/** The disks tab, the doctor and upgrades all use this rule. */
export function getFullness(mount: Pick<Mount, 'device' | 'usedPercent'>): FullnessLevel {
  if (mount.usedPercent === null || getFullnessExemption(mount) !== null) return null;
  if (mount.usedPercent >= usedPercentThresholds.full) return 'full';
  return mount.usedPercent >= usedPercentThresholds.filling ? 'filling' : null;
}

/** Talos mounts its own overlays, such as /etc/cni, with the device "none". They have the size of the disk below them. */
function withOverlaysNamed(mounts: readonly Mount[]): readonly Mount[] {
  const diskSizes = new Set(
    mounts.flatMap(({ device, totalBytes }) => (device.startsWith('/dev/') && totalBytes) || []),
  );
  return mounts.map((mount) =>
    mount.device === 'none' && diskSizes.has(mount.totalBytes ?? 0) ? { ...mount, device: 'overlay' } : mount,
  );
}

/** /var is the best known of EPHEMERAL's many mount points. */
const sortVarFirst = (mountPoints: readonly string[]): readonly string[] =>
  mountPoints.toSorted((a, b) => Number(b === '/var') - Number(a === '/var'));

/**
 * Lists each file system once, although pods may mount it hundreds of times. Those that need action come first, then
 * those on a disk, then the rest, each group with the fullest first.
 */
export function listFileSystems(mounts: readonly Mount[]): readonly FileSystem[] {
  const groups = Map.groupBy(withOverlaysNamed(mounts), ({ device, totalBytes, availableBytes }) =>
    // Every tmpfs has the same device name and mostly the same size, so merge those with equal numbers.
    JSON.stringify([device, totalBytes, ...(device === 'tmpfs' ? [availableBytes] : [])]),
  );
  const all = [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (!first) return [];
    const { place: _, ...rest } = first;
    const mountPoints = sortVarFirst(group.map(({ place }) => place));
    return [{ ...rest, places: mountPoints, fullness: getFullness(first) }];
  });
  const weight = (fileSystem: FileSystem): number =>
    getFullnessExemption(fileSystem) === null ? (fileSystem.usedPercent ?? 0) : -1;
  const rank = (fileSystem: FileSystem): number => {
    if (fileSystem.fullness !== null) return 2;
    return getFullnessExemption(fileSystem) === null && fileSystem.device.startsWith('/dev/') ? 1 : 0;
  };
  return all.toSorted((a, b) => rank(b) - rank(a) || weight(b) - weight(a));
}
