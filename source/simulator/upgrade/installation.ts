/** The schematic of the plain ISO, which has no extensions. */
export const emptySchematicId = '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba';

/** Describes how a machine was installed and how it boots, which is what an upgrade depends on. */
export interface SimulatedInstallation {
  readonly secureBoot: boolean;
  /** False means GRUB. Null also means GRUB, on a Talos version that does not report it. */
  readonly bootedWithUki: boolean | null;
  /** This is `.machine.install.image`, or null if the machine configuration has none. */
  readonly installImage: string | null;
  /** This is `.machine.install.extraKernelArgs`. */
  readonly extraKernelArguments: readonly string[];
  /** The single-board computer named by the kernel argument `talos.board`, if any. */
  readonly board: string | null;
  /** The virtual IP of the first interface, if any. */
  readonly virtualAddress: string | null;
  /** A device name such as "nvme0n1". */
  readonly systemDisk: string;
  /** The source of the key for STATE and EPHEMERAL. Without it, they are not encrypted. */
  readonly encryptionKey?: 'nodeID' | 'tpm';
  /** The disks that Talos is not installed on, such as "sdb". */
  readonly userDisks?: readonly string[];
  /** A second disk that holds EPHEMERAL and the user volume `photos`. Without it, EPHEMERAL is on the system disk. */
  readonly ephemeralDisk?: string;
  /** Even with `life` off, it lists its user disks and the UUIDs of its file systems. The recorded machines had neither. */
  readonly hasUuids?: true;
  /** The size of the EFI partition with a UKI, and otherwise of BOOT. */
  readonly bootVolumeBytes: number;
  /** The EPHEMERAL partition is mounted at /var. */
  readonly ephemeral: { readonly totalBytes: number; readonly availableBytes: number };
}

/** By default, the machine boots a UKI without secure boot. */
export function createInstallation(
  installImage: string | null,
  changes: Partial<SimulatedInstallation> = {},
): SimulatedInstallation {
  return {
    secureBoot: false,
    bootedWithUki: true,
    installImage,
    extraKernelArguments: [],
    board: null,
    virtualAddress: null,
    systemDisk: 'nvme0n1',
    bootVolumeBytes: 2_202_009_600,
    ephemeral: { totalBytes: 997_804_886_016, availableBytes: 500_100_000_000 },
    ...changes,
  };
}
