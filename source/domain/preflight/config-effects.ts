/** A volume without which a boot does not finish. */
export interface AwaitedVolume {
  /** As in `get volumestatus`, e.g. "u-data". */
  readonly id: string;
  /** Null for a partition of `machine.disks`. */
  readonly document: { readonly kind: string; readonly name: string } | null;
  /** If true, only a Talos that waits for TPM keys waits for it. */
  readonly isOnlyForTpm: boolean;
}

/** What a configuration sets up that matters when its node goes down or changes its Talos. Empty lists are left out. */
export interface ConfigEffects {
  /** Those of the next boot. */
  readonly awaitedVolumes?: readonly AwaitedVolume[];
  /** The names of the ContainerConfig documents. */
  readonly containers?: readonly string[];
  /** The VirtualMachineConfig documents. */
  readonly machines?: readonly { readonly name: string; readonly startsAtBoot: boolean }[];
  /** The user, existing and external volumes without `mount.secure: false`. */
  readonly secureVolumes?: readonly string[];
  /** The user volumes of the type tmpfs. */
  readonly memoryVolumes?: readonly string[];
  readonly readOnlyVolumes?: readonly string[];
  /** Each has several gateways or links with one metric, e.g. "the IPv4 default route". */
  readonly ambiguousRoutes?: readonly string[];
  /** Those that install the routes that they learn. */
  readonly bgpInstances?: readonly string[];
  /** The space that the files of all ExtensionServiceConfig documents take in memory. */
  readonly extensionFileBytes?: number;
  /** Set if there is no `machine.install`. */
  readonly lacksInstall?: true;
}
