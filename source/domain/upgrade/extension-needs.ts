/** Lists what an extension needs besides being in the image. Source: the services and READMEs of siderolabs/extensions. */
export interface ExtensionNeeds {
  /** The extension's service waits for the ExtensionServiceConfig with this name. */
  readonly serviceConfig?: string;
  readonly modules?: readonly string[];
  /** One of these extensions must also be installed. */
  readonly oneOf?: readonly string[];
  /** If set, the service waits for the modules or the other extension, so booting hangs without them. */
  readonly waits?: true;
  /** The extension's service waits for this device, whose presence cannot be checked. */
  readonly device?: string;
}

const nvidiaModules = ['nvidia', 'nvidia_uvm', 'nvidia_drm', 'nvidia_modeset'];

const listNvidiaNeeds = (branch: string): readonly (readonly [string, ExtensionNeeds])[] => {
  const oneOf = [`nonfree-kmod-nvidia-${branch}`, `nvidia-open-gpu-kernel-modules-${branch}`];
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
  ...listNvidiaNeeds('lts'),
  ...listNvidiaNeeds('production'),
  ['binfmt-misc', { modules: ['binfmt_misc'] }],
  ['multipath-tools', { serviceConfig: 'multipathd', modules: ['dm_multipath'] }],
  ['zfs', { modules: ['zfs'], waits: true }],
  ['qemu-guest-agent', { device: 'a virtual machine whose QEMU guest agent option is on' }],
  ['hyperv-guest-agent', { modules: ['hv_utils'], device: 'a Hyper-V virtual machine' }],
]);

/** Each pattern matches the CSI drivers and storage systems that need the extension to attach volumes. */
export const storagePatternByExtension: ReadonlyMap<string, RegExp> = new Map([
  ['iscsi-tools', /longhorn|iscsi|synology|truenas|democratic-csi|qnap|^jiva\.|^cstor\./],
  ['util-linux-tools', /longhorn/],
  ['trident-iscsi-tools', /trident/],
  ['drbd', /linstor/],
  ['zfs', /^zfs\./],
  ['px-fuse', /portworx|^pxd\./],
]);
