import { isFields } from '../fields.ts';
import { ofInstall } from './of-install.ts';
import { type Content, formatFieldPath, type OldForm, type OldSection, valueIn } from './old-form.ts';
import {
  contentText,
  document,
  fieldsIn,
  given,
  group,
  type NewDocument,
  type OtherFiles,
  pemIn,
  refuseSplit,
  type Subsystem,
  same,
} from './subsystem.ts';

/** Talos writes these files in /etc itself, so EtcFileConfig rejects them (types/runtime/etc_file.go). */
const managed =
  /^(?:resolv\.conf|hosts|machine-id|extensions\.yaml|localtime|os-release|xattr\.conf|(?:apparmor(?:\.d)?|ca-certificates|cni|cri|iscsi|kubernetes|lvm|nvme|pki|selinux|ssl)(?:\/.*)?)$/;
const runtimeSpec = 'machine.baseRuntimeSpecOverrides';
const customization = '/etc/cri/conf.d/20-customization.part';

const isListed = (files: OtherFiles, place: string, field: string, value: unknown): boolean =>
  files
    .values(place)
    .flat()
    .some((entry) => isFields(entry) && entry[field] === value);

function fileFor(old: OldForm, file: OldSection, earlier: OtherFiles): readonly NewDocument[] {
  const path = String(file.read('path') ?? '');
  const isWhole = ['create', 'overwrite', undefined].includes(file.read('op') as string | undefined);
  const contents = file.take('content');
  if (isListed(earlier, 'machine.files', 'path', path)) refuseSplit(old, path);
  if (isWhole && path === customization) {
    file.read('permissions');
    // The name "customization" is taken, because Talos uses it for the old-form file.
    return document('CRICustomizationConfig', { content: contents }, 'custom');
  }
  const name = path.replace(/^\/etc\//, '');
  if (isWhole && name !== path && !managed.test(name)) {
    const mode = given(file.take('permissions'));
    if (!mode) old.refuse(`${path} has no permissions, so everybody could read it in the new form: set them first`);
    return document('EtcFileConfig', { mode, contents }, name);
  }
  old.refuse(`${formatFieldPath(file.path)} writes ${path}, which has no equivalent in the new form`);
  return [];
}

function mirrorFor(old: OldForm, mirror: OldSection, earlier: OtherFiles): readonly NewDocument[] {
  const name = String(mirror.path.at(-1));
  const overrides = mirror.read('overridePath');
  const overridePath = overrides === true ? true : undefined;
  // `overridePath` applies to the whole mirror in the old form, but to each endpoint in the new one.
  const differs = (mirrors: unknown): boolean => {
    const other = isFields(mirrors) ? mirrors[name] : undefined;
    return isFields(other) && (other.overridePath === true) !== (overrides === true);
  };
  if (earlier.values('machine.registries.mirrors').some(differs)) refuseSplit(old, formatFieldPath(mirror.path));
  const endpoints = mirror.in('endpoints').entries();
  if (overridePath && endpoints.length === 0) {
    old.refuse(`${formatFieldPath(mirror.path)}.overridePath is for endpoints in another file`);
  }
  return document(
    'RegistryMirrorConfig',
    {
      ...(endpoints.length > 0 && {
        endpoints: endpoints.map((one) => ({ url: one.whole(), overridePath })),
      }),
      skipFallback: mirror.take('skipFallback'),
    },
    name,
  );
}

function registryFor(old: OldForm, registry: OldSection, earlier: OtherFiles): readonly NewDocument[] {
  const name = String(registry.path.at(-1));
  const [auth, tls] = [registry.in('auth'), registry.in('tls')];
  const identity = tls.in('clientIdentity');
  const hasTls = (all: unknown): boolean => isFields(all) && valueIn(all, [name, 'tls']) !== undefined;
  if (tls.isPresent && earlier.values('machine.registries.config').some(hasTls))
    refuseSplit(old, formatFieldPath(tls.path));
  const login = group(same(auth, 'username', 'password', 'auth', 'identityToken'));
  if ([login?.username, login?.auth, login?.identityToken].filter(Boolean).length > 1) {
    old.refuse(`${formatFieldPath(auth.path)} has more than one of username, auth and identityToken: keep one`);
  }
  const [cert, key] = [pemIn(old, identity, 'crt'), pemIn(old, identity, 'key')];
  if (!cert !== !key) old.refuse(`${formatFieldPath(identity.path)} needs both crt and key`);
  const security = group({
    clientIdentity: group({ cert, key }),
    ca: pemIn(old, tls, 'ca'),
    insecureSkipVerify: tls.take('insecureSkipVerify'),
  });
  return [
    ...(login ? document('RegistryAuthConfig', login, name) : []),
    ...(security ? document('RegistryTLSConfig', security, name) : []),
  ];
}

const ofEncryption: Subsystem = {
  // The encryption keys have the same fields in both forms (types/block/volume_config.go).
  name: 'disk-encryption',
  takes: ['machine.systemDiskEncryption'],
  since: '1.14',
  makes(old, { earlier, others, has }) {
    const disks = old.at('machine.systemDiskEncryption');
    return [
      ['state', 'STATE'],
      ['ephemeral', 'EPHEMERAL'],
    ].flatMap(([field = '', name = '']) => {
      const disk = disks.in(field);
      if (disk.value === null) return [];
      const place = formatFieldPath(disk.path);
      if (earlier.values(place).length > 0) refuseSplit(old, place);
      const encryption = disk.in('provider').value ? disk.whole() : { ...fieldsIn(disk), provider: 'luks2' };
      // Any document for EPHEMERAL makes Talos mount /var with nosuid and nodev, unless it says otherwise.
      const isNew = name === 'EPHEMERAL' && !has('VolumeConfig', name);
      if (isNew && others.has('VolumeConfig', name) && !earlier.has('VolumeConfig', name)) {
        old.refuse(`${place} belongs in the VolumeConfig EPHEMERAL of a later file: move it to that file first`);
      }
      const mount = isNew && !others.has('VolumeConfig', name) ? { secure: false } : undefined;
      return document('VolumeConfig', { encryption, mount }, name);
    });
  },
};

const ofModules: Subsystem = {
  name: 'kernel-modules',
  takes: ['machine.kernel.modules'],
  canCoexist: true,
  makes: (old, { earlier }) =>
    old
      .at('machine.kernel.modules')
      .entries()
      .flatMap((module) => {
        const name = contentText(module.take('name')) ?? '';
        // The last entry replaces the parameters in the old form, and adds to them in the new one.
        const hasParameters = (one: unknown): boolean => isFields(one) && one.name === name && Boolean(one.parameters);
        if (earlier.values('machine.kernel.modules').flat().some(hasParameters))
          refuseSplit(old, `the kernel module ${name}`);
        return document('KernelModuleConfig', same(module, 'parameters'), name);
      }),
};

/** Builds the rule for a section that moves unchanged into one field of one document. */
const moved = (
  name: string,
  place: string,
  kind: string,
  field: string,
  more: Pick<Subsystem, 'canCoexist'> = {},
): Subsystem => ({
  name,
  takes: [place],
  ...more,
  makes: (old) => document(kind, { [field]: old.at(place).whole() as Content | undefined }),
});

/** These rules cover the operating system except its network (types/runtime, types/cri and types/block). */
export const ofMachine: readonly Subsystem[] = [
  moved('sysctls', 'machine.sysctls', 'SysctlConfig', 'params', { canCoexist: true }),
  moved('sysfs', 'machine.sysfs', 'SysfsConfig', 'params', { canCoexist: true }),
  ofModules,
  moved('udev', 'machine.udev.rules', 'UdevRulesConfig', 'rules'),
  moved('environment', 'machine.env', 'EnvironmentConfig', 'variables', { canCoexist: true }),
  {
    name: 'runtime-spec',
    takes: [runtimeSpec],
    makes(old, { earlier }) {
      if (earlier.values(runtimeSpec).length > 0) refuseSplit(old, runtimeSpec);
      return document('CRIBaseRuntimeSpecConfig', { overrides: old.at(runtimeSpec).whole() });
    },
  },
  {
    name: 'files',
    takes: ['machine.files'],
    canCoexist: true,
    makes: (old, { earlier }) =>
      old
        .at('machine.files')
        .entries()
        .flatMap((file) => fileFor(old, file, earlier)),
  },
  {
    // A registry document overrides the old form (types/cri/registry_*.go).
    name: 'registries',
    takes: ['machine.registries'],
    makes: (old, { earlier }) => [
      ...old
        .at('machine.registries.mirrors')
        .entries()
        .flatMap((mirror) => mirrorFor(old, mirror, earlier)),
      ...old
        .at('machine.registries.config')
        .entries()
        .flatMap((registry) => registryFor(old, registry, earlier)),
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
