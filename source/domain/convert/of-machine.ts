import { type Content, fieldPathWords, type OldForm, type OldSection } from './old-form.ts';
import { contentText, document, group, type NewDocument, pemIn, type Subsystem, same } from './subsystem.ts';

/** Files in /etc that Talos writes itself: EtcFileConfig refuses them (types/runtime/etc_file.go). */
const managed =
  /^(?:resolv\.conf|hosts|machine-id|extensions\.yaml|localtime|os-release|xattr\.conf|(?:apparmor(?:\.d)?|ca-certificates|cni|cri|iscsi|kubernetes|lvm|nvme|pki|selinux|ssl)(?:\/.*)?)$/;
const customization = '/etc/cri/conf.d/20-customization.part';

function fileFor(old: OldForm, file: OldSection): readonly NewDocument[] {
  const path = String(file.read('path') ?? '');
  const isWhole = ['create', 'overwrite', undefined].includes(file.read('op') as string | undefined);
  const contents = file.take('content');
  if (isWhole && path === customization) {
    file.read('permissions');
    // "customization" is the name that Talos gives to the old form.
    return document('CRICustomizationConfig', { content: contents }, 'custom');
  }
  const name = path.replace(/^\/etc\//, '');
  if (isWhole && name !== path && !managed.test(name)) {
    return document('EtcFileConfig', { mode: file.take('permissions'), contents }, name);
  }
  old.refuse(`${fieldPathWords(file.path)} writes ${path}, which has no new place`);
  return [];
}

function mirrorFor(old: OldForm, mirror: OldSection): readonly NewDocument[] {
  const overridePath = mirror.read('overridePath') === true ? true : undefined;
  const endpoints = mirror.in('endpoints').entries();
  if (overridePath && endpoints.length === 0) {
    old.refuse(`${fieldPathWords(mirror.path)}.overridePath is for endpoints in another file`);
  }
  return document(
    'RegistryMirrorConfig',
    {
      ...(endpoints.length > 0 && {
        endpoints: endpoints.map((one) => ({ url: one.whole(), overridePath })),
      }),
      skipFallback: mirror.take('skipFallback'),
    },
    String(mirror.path.at(-1)),
  );
}

function registryFor(old: OldForm, registry: OldSection): readonly NewDocument[] {
  const name = String(registry.path.at(-1));
  const [auth, tls] = [registry.in('auth'), registry.in('tls')];
  const identity = tls.in('clientIdentity');
  const login = group(same(auth, 'username', 'password', 'auth', 'identityToken'));
  const security = group({
    clientIdentity: group({ cert: pemIn(old, identity, 'crt'), key: pemIn(old, identity, 'key') }),
    ca: pemIn(old, tls, 'ca'),
    insecureSkipVerify: tls.take('insecureSkipVerify'),
  });
  return [
    ...(login ? document('RegistryAuthConfig', login, name) : []),
    ...(security ? document('RegistryTLSConfig', security, name) : []),
  ];
}

/** The fields of a disk that the old selector compares with a pattern (InstallConfig.DiskMatchExpression). */
const patterns = {
  uuid: 'uuid',
  wwid: 'wwid',
  model: 'model',
  serial: 'serial',
  modalias: 'modalias',
  busPath: 'bus_path',
} as const;

const types: Readonly<Record<string, string>> = {
  nvme: 'disk.transport == "nvme"',
  sd: 'disk.transport == "mmc"',
  hdd: 'disk.rotational',
  ssd: '!disk.rotational',
};

/** The old selector as an expression, with the conditions that Talos adds to it. */
function selectorFor(old: OldForm, selector: OldSection): string | undefined {
  if (selector.value === null) return undefined;
  if (selector.read('size') !== undefined)
    old.refuse(`${fieldPathWords(selector.path)}.size must be written as an expression`);
  const type = selector.read('type');
  const found = Object.entries(patterns).flatMap(([name, field]) => {
    const pattern = selector.read(name);
    return pattern === undefined ? [] : [`glob(${JSON.stringify(String(pattern))}, disk.${field})`];
  });
  const own = typeof type === 'string' ? (types[type] ?? '') : '';
  const usual = ['disk.transport != ""', '!disk.readonly', '!disk.cdrom'];
  return [...found, own, ...usual].filter((part) => part !== '').join(' && ');
}

/** A link such as /dev/disk/by-id/… is not the device's own path. What a template puts there may be either. */
function diskFor(disk: unknown): string | undefined {
  if (typeof disk !== 'string' || disk === '') return undefined;
  const text = JSON.stringify(disk);
  const [device, link] = [`disk.dev_path == ${text}`, `${text} in disk.symlinks`];
  if (!disk.startsWith('/dev/')) return `${device} || ${link}`;
  return /^\/dev\/[^/]+$/.test(disk) ? device : link;
}

const ofInstall: Subsystem = {
  // types/runtime/unattended_install.go; it is only used when Talos is installed.
  name: 'install',
  takes: ['machine.install'],
  makes(old, { isFirst }) {
    const install = old.at('machine.install');
    // With the new document, the boot loader always uses the kernel arguments of the image (installer/install.go).
    const usesImage = install.read('grubUseUKICmdline');
    if (usesImage === false || (isFirst && usesImage !== true)) {
      old.refuse(
        'machine.install.grubUseUKICmdline is not true, as it always is in the new form: set it first',
      );
    }
    if (install.read('bootloader') === false) old.refuse('machine.install.bootloader has no new place');
    if (install.read('legacyBIOSSupport') === true)
      old.refuse('machine.install.legacyBIOSSupport has no new place');
    const disk = diskFor(install.read('disk'));
    const match = selectorFor(old, install.in('diskSelector')) ?? disk;
    // Nothing is wiped by default in the old form, everything in the new one.
    const wipe = install.take('wipe') ?? (isFirst ? false : undefined);
    return document('UnattendedInstallConfig', {
      installer: group({ image: install.take('image') }),
      provisioning: group({ diskSelector: group({ match }), wipe }),
    });
  },
};

const ofEncryption: Subsystem = {
  // types/block/volume_config.go; the keys have the same fields.
  name: 'disk-encryption',
  takes: ['machine.systemDiskEncryption'],
  since: '1.12',
  makes(old) {
    const disks = old.at('machine.systemDiskEncryption');
    return [
      ['state', 'STATE'],
      ['ephemeral', 'EPHEMERAL'],
    ].flatMap(([field = '', name = '']) => {
      const encryption = disks.take(field);
      return encryption ? document('VolumeConfig', { encryption }, name) : [];
    });
  },
};

const ofModules: Subsystem = {
  name: 'kernel-modules',
  takes: ['machine.kernel.modules'],
  isTogether: true,
  makes: (old) =>
    old
      .at('machine.kernel.modules')
      .entries()
      .flatMap((module) =>
        document('KernelModuleConfig', same(module, 'parameters'), contentText(module.take('name')) ?? ''),
      ),
};

/** A section that moves as it is, to one field of one document. */
const moved = (
  name: string,
  place: string,
  kind: string,
  field: string,
  more: Pick<Subsystem, 'isTogether'> = {},
): Subsystem => ({
  name,
  takes: [place],
  ...more,
  makes: (old) => document(kind, { [field]: old.at(place).whole() as Content | undefined }),
});

/** The operating system, without its network: types/runtime, types/cri and types/block. */
export const ofMachine: readonly Subsystem[] = [
  moved('sysctls', 'machine.sysctls', 'SysctlConfig', 'params', { isTogether: true }),
  moved('sysfs', 'machine.sysfs', 'SysfsConfig', 'params', { isTogether: true }),
  ofModules,
  moved('udev', 'machine.udev.rules', 'UdevRulesConfig', 'rules'),
  moved('environment', 'machine.env', 'EnvironmentConfig', 'variables', { isTogether: true }),
  moved('runtime-spec', 'machine.baseRuntimeSpecOverrides', 'CRIBaseRuntimeSpecConfig', 'overrides'),
  {
    name: 'files',
    takes: ['machine.files'],
    isTogether: true,
    makes: (old) =>
      old
        .at('machine.files')
        .entries()
        .flatMap((file) => fileFor(old, file)),
  },
  {
    // types/cri/registry_*.go; a document wins over the old form.
    name: 'registries',
    takes: ['machine.registries'],
    makes: (old) => [
      ...old
        .at('machine.registries.mirrors')
        .entries()
        .flatMap((mirror) => mirrorFor(old, mirror)),
      ...old
        .at('machine.registries.config')
        .entries()
        .flatMap((registry) => registryFor(old, registry)),
    ],
  },
  ofEncryption,
  ofInstall,
  {
    name: 'image-cache',
    takes: ['machine.features.imageCache'],
    makes: (old) =>
      document('ImageCacheConfig', {
        local: group({ enabled: old.at('machine.features.imageCache').take('localEnabled') }),
      }),
  },
];
