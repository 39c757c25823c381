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

/** What is on a node's disks. */
export interface DiskLayout {
  readonly parts: readonly DiskPart[];
  /** The user volumes that are directories on EPHEMERAL. */
  readonly directories: readonly string[];
}
