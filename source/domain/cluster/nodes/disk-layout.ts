/** A partition, or a whole disk that is used without one. */
export interface DiskPart {
  readonly path: string;
  /** The path of its disk. */
  readonly disk: string;
  /** Its name as a Talos volume, or null if it is none. */
  readonly volume: string | null;
  /** The partition's label, or else the kind of its content. */
  readonly label: string | null;
  /** That of its file system. */
  readonly uuid: string | null;
  readonly partitionUuid: string | null;
}

/** A device that the kernel builds from other disks. */
export interface StackedDevice {
  /** Its own path comes first, and then its links. */
  readonly paths: readonly string[];
  /** `other` is e.g. the open side of an encrypted volume. */
  readonly kind: 'LVM volume' | 'RAID array' | 'other';
  readonly name: string;
  /** The paths of the disks right below it. Talos names a partition by its disk. */
  readonly disks: readonly string[];
}

/** What is on a node's disks. */
export interface DiskLayout {
  readonly parts: readonly DiskPart[];
  /** The user volumes that are directories on EPHEMERAL. */
  readonly directories: readonly string[];
  readonly stacked?: readonly StackedDevice[];
}
