import { isAtLeastMinor } from './minor-versions.ts';
import { compareVersions } from './versions.ts';

/** What each minor of Talos and talosctl changes. For a new one, see docs/dev/recipes.md, "A new Talos minor". */
export const firstMinorWith = {
  /** A board's firmware comes from an overlay in its image. */
  boardOverlays: '1.7',
  extensionServiceConfig: '1.7',
  dnsUpstreams: '1.7',

  /** An upgrade keeps EPHEMERAL without `--preserve`. */
  preservingUpgrade: '1.8',
  diskResources: '1.8',
  diagnostics: '1.8',

  /** An installer is built for one platform, and named after it. */
  platformInstallers: '1.10',
  /** A node may boot a UKI without Secure Boot, and reports that. */
  ukiBoot: '1.10',
  resetOfAllSystemDisks: '1.10',
  selinuxStatus: '1.10',
  ethernetStatus: '1.10',
  userVolumeConfig: '1.10',
  /** A node reports the configuration on its disk, and so a staged one. */
  persistentConfig: '1.10',

  /** A second image of one version no longer overwrites the first. */
  numberedBootEntries: '1.11',
  bootedEntry: '1.11',
  cmdlineResource: '1.11',
  loadedKernelModules: '1.11',
  fipsStatus: '1.11',

  forcedReboot: '1.12',
  resetRemovesPartitions: '1.12',
  /** The installer rejects `extraKernelArgs` together with `grubUseUKICmdline`. */
  kernelArgsValidation: '1.12',
  /** `gen config` writes documents that the previous minor does not know. */
  networkDocuments: '1.12',
  /** A TPM key can be bound to other PCRs than 7. */
  tpmKeyOptions: '1.12',
  retainedLogs: '1.12',
  oomActions: '1.12',
  moduleSignatureStatus: '1.12',

  /** talosctl pulls, installs, drains and reboots, each with its own request. */
  clientDrivenUpgrade: '1.13',
  /** `talosctl reboot` has `--progress`. */
  rebootProgress: '1.13',
  /** An image can be pulled into Talos' own containerd, and an installer run there. */
  inmemNamespace: '1.13',
  /** A node has the API that `talosctl image` prefers. */
  imageService: '1.13',
  manifestPruning: '1.13',
  /** talosctl accepts `-` as the path. In the recordings, 1.6.4 and 1.9.5 do not. */
  kubeconfigToStdout: '1.13',

  /** There is no ghcr.io/siderolabs/installer. */
  factoryOnlyInstallers: '1.14',
  /** Talos sets etcd's feature gates, and some more of its flags, itself. */
  etcdFeatureGates: '1.14',
  factoryResource: '1.14',
  /** Kubernetes and most other settings have documents of their own. */
  allDocuments: '1.14',
  etcFileConfig: '1.14',
  etcdVolume: '1.14',
  /** A cluster may have neither Kubernetes nor etcd. */
  optionalKubernetes: '1.14',
  kernelModuleStatuses: '1.14',
  /** talosctl encrypts support bundles for Sidero Labs by default. */
  encryptedBundles: '1.14',
  /** A boot refuses a configuration whose Kubernetes this Talos does not work with. */
  kubernetesCheckAtBoot: '1.14',
  /** `mount.secure`, which is the default, now includes noexec. */
  noexecUserVolumes: '1.14',
  /** Without `machine.install`, the installer gives GRUB the image's kernel arguments. */
  imageArgumentsWithoutInstall: '1.14',
  hostedContainers: '1.14',
  /** Documents turn on RAID, LVM, BGP and containers, whose resources the doctor reads only where they are used. */
  optionalFeatures: '1.14',

  /** An upgrade may skip a minor, so the other installation may be two minors older. */
  skippingUpgrade: '1.15',
  /** `talosctl image` no longer falls back to the API of older nodes. */
  imageServiceOnly: '1.15',
  optionalIpvsModules: '1.15',
  containerdConfigV4: '1.15',
  /** The factory builds NVIDIA's open LTS driver for the proprietary one (siderolabs/extensions, discussion 1407). */
  openNvidiaDriver: '1.15',
  /** The kubelet collects images from 75 % of the disk, not 85 %. */
  earlyImageCollection: '1.15',
  diskHealth: '1.15',
  /** Talos reports etcd's membership, lists its service only once it has data, and retries it after a failure. */
  etcdMembership: '1.15',
  lldpNeighbors: '1.15',
  /** Talos runs virtual machines, and reports them and its own containers. */
  hostedStatuses: '1.15',
  /** Routes with one destination and metric become one. */
  mergedRoutes: '1.15',
  bgpRouteMetric: '1.15',
  readOnlyVolumesForPods: '1.15',
  limitedExtensionFiles: '1.15',
  selinuxGuardsKubeconfigs: '1.15',
  /** A patch of the minor before has it too: see `waitsForTpmVolumes`. */
  awaitedTpmVolumes: '1.15',
} as const;

/** Returns null if the version is unknown or invalid. */
export const hasFeature = (feature: keyof typeof firstMinorWith, version: string | null): boolean | null =>
  isAtLeastMinor(firstMinorWith[feature], version);

export const firstReleaseAwaitingTpm = 'v1.14.9';

/** Whether the CRI starts only once every volume with a TPM key is open. The pre-releases of 1.15 lack that patch. */
export function waitsForTpmVolumes(version: string): boolean {
  if (hasFeature('awaitedTpmVolumes', version)) return compareVersions(version, 'v1.15.0') >= 0;
  return compareVersions(version, firstReleaseAwaitingTpm) >= 0;
}
