import { isAtLeastMinor } from '../talos/minor-versions.ts';
import { firstMinorWith } from '../talos/talos-features.ts';

/** Lists what an extension needs besides being in the image. Source: the services and READMEs of siderolabs/extensions. */
export interface ExtensionNeeds {
  /** The extension's service waits for the ExtensionServiceConfig with this name. */
  readonly serviceConfig?: string;
  /** The service waits for these files below /etc. */
  readonly etcFiles?: readonly string[];
  /** The service waits for the user volume with this name. */
  readonly userVolume?: string;
  readonly modules?: readonly string[];
  /** One of these extensions must also be installed. */
  readonly oneOf?: readonly string[];
  /** If set, the service waits for the modules or the other extension, so booting hangs without them. */
  readonly waits?: true;
  /** The extension's service waits for this device, whose presence cannot be checked. */
  readonly device?: string;
}

const nvidiaModules = ['nvidia', 'nvidia_uvm', 'nvidia_drm', 'nvidia_modeset'];

const openNvidiaDriver = 'nvidia-open-gpu-kernel-modules';
const nvidiaDrivers = ['nonfree-kmod-nvidia', openNvidiaDriver];

const listNvidiaNeeds = (
  branch: string,
  drivers: readonly string[],
): readonly (readonly [string, ExtensionNeeds])[] => {
  const oneOf = drivers.map((driver) => `${driver}-${branch}`);
  const serviceNeeds = { modules: nvidiaModules, oneOf, waits: true } as const;
  return [
    ...oneOf.map((driver) => [driver, { modules: nvidiaModules }] as const),
    [`nvidia-container-toolkit-${branch}`, { ...serviceNeeds, device: 'an NVIDIA GPU' }],
    [`nvidia-fabricmanager-${branch}`, serviceNeeds],
  ];
};

const extensionsNeedingConfig = [
  'bird2',
  'cloudflared',
  'lldpd',
  'nebula',
  'netbird',
  'newt',
  'nut-client',
  'tailscale',
  'zerotier',
];

export const needsByExtension: ReadonlyMap<string, ExtensionNeeds> = new Map<string, ExtensionNeeds>([
  ...extensionsNeedingConfig.map((name) => [name, { serviceConfig: name }] as const),
  ...['btrfs', 'drbd', 'thunderbolt'].map((name) => [name, { modules: [name] }] as const),
  ...listNvidiaNeeds('lts', nvidiaDrivers),
  ...listNvidiaNeeds('production', nvidiaDrivers),
  ...listNvidiaNeeds('new-feature', [openNvidiaDriver]),
  ['binfmt-misc', { modules: ['binfmt_misc'] }],
  ['multipath-tools', { etcFiles: ['multipath.conf'], modules: ['dm_multipath'] }],
  ['cachefilesd', { etcFiles: ['cachefilesd.conf'], userVolume: 'fscache', modules: ['cachefiles'], waits: true }],
  ['nfs-server', { etcFiles: ['exports', 'netconfig'], modules: ['nfsd'], oneOf: ['nfs-utils'], waits: true }],
  ['libvirtd', { etcFiles: ['passwd', 'group'] }],
  ['zfs', { modules: ['zfs'], waits: true }],
  ['qemu-guest-agent', { device: 'a virtual machine whose QEMU guest agent option is on' }],
  ['hyperv-guest-agent', { modules: ['hv_utils'], device: 'a Hyper-V virtual machine' }],
]);

/** No service waits for a document before the Talos minor that introduced its kind. */
const awaitedKinds = [
  {
    need: 'serviceConfig',
    key: 'config',
    label: 'an ExtensionServiceConfig',
    field: 'serviceConfigs',
    since: firstMinorWith.extensionServiceConfig,
  },
  { need: 'etcFiles', key: 'file', label: 'an EtcFileConfig', field: 'etcFiles', since: firstMinorWith.etcFileConfig },
  {
    need: 'userVolume',
    key: 'volume',
    label: 'a UserVolumeConfig',
    field: 'userVolumes',
    since: firstMinorWith.userVolumeConfig,
  },
] as const;

/** Lists the documents of the machine configuration without which the extension holds up the boot of this Talos. */
export const listAwaitedDocuments = (extension: string, version: string | null) =>
  awaitedKinds.flatMap(({ need, label, ...kind }) => {
    if (isAtLeastMinor(kind.since, version) === false) return [];
    const names = [needsByExtension.get(extension)?.[need] ?? []].flat();
    return names.map((name) => ({ ...kind, name, text: `${label} named ${name}` }));
  });

/** Describes everything that the boot waits for because of this extension. */
export function listBootRequirements(extension: string, version: string | null): readonly string[] {
  const { modules = [], waits, device } = needsByExtension.get(extension) ?? {};
  return [
    ...listAwaitedDocuments(extension, version).map(({ text }) => text),
    ...(waits ? [`${modules.join(', ')} among the kernel modules`] : []),
    ...(device ? [device] : []),
  ];
}

/** Each pattern matches the CSI drivers and storage systems that need the extension to attach volumes. */
export const storagePatternByExtension: ReadonlyMap<string, RegExp> = new Map([
  ['iscsi-tools', /longhorn|iscsi|synology|truenas|democratic-csi|qnap|^jiva\.|^cstor\./],
  ['util-linux-tools', /longhorn/],
  ['trident-iscsi-tools', /trident/],
  ['drbd', /linstor/],
  ['zfs', /^zfs\./],
  ['px-fuse', /portworx|^pxd\./],
]);
