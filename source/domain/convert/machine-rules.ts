import { isPlainObject } from '../base/plain-object.ts';
import { firstMinorWith } from '../talos/talos-features.ts';
import { installSubsystem } from './install-rules.ts';
import {
  type DocumentContent,
  formatFieldPath,
  getValueAtPath,
  type OldFormReader,
  type OldFormSection,
} from './old-form.ts';
import {
  buildDocument,
  copyAllFields,
  copyFields,
  getContentString,
  groupFields,
  type MergedFilesLookup,
  type NewDocument,
  omitIfUnset,
  readPem,
  refuseSplitSetting,
  type Subsystem,
} from './subsystem.ts';

/** Talos writes these files in /etc itself, so EtcFileConfig rejects them (types/runtime/etc_file.go). */
const managedEtcFilePattern =
  /^(?:resolv\.conf|hosts|machine-id|extensions\.yaml|localtime|os-release|xattr\.conf|iscsi(?:\/initiatorname\.iscsi)?|nvme(?:\/host(?:id|nqn))?|(?:apparmor(?:\.d)?|ca-certificates|cni|cri|kubernetes|lvm|pki|selinux|ssl)(?:\/.*)?)$/;
const runtimeSpecPath = 'machine.baseRuntimeSpecOverrides';
const criCustomizationFile = '/etc/cri/conf.d/20-customization.part';

const hasListEntry = (files: MergedFilesLookup, place: string, field: string, value: unknown): boolean =>
  files
    .values(place)
    .flat()
    .some((entry) => isPlainObject(entry) && entry[field] === value);

function convertMachineFile(
  old: OldFormReader,
  file: OldFormSection,
  earlier: MergedFilesLookup,
): readonly NewDocument[] {
  const path = String(file.read('path') ?? '');
  const isWhole = ['create', 'overwrite', undefined].includes(file.read('op') as string | undefined);
  const contents = file.take('content');
  if (hasListEntry(earlier, 'machine.files', 'path', path)) refuseSplitSetting(old, path);
  if (isWhole && path === criCustomizationFile) {
    file.read('permissions');
    // The name "customization" is taken, because Talos uses it for the old-form file.
    return buildDocument('CRICustomizationConfig', { content: contents }, 'custom');
  }
  const name = path.replace(/^\/etc\//, '');
  if (isWhole && name !== path && !managedEtcFilePattern.test(name)) {
    const mode = omitIfUnset(file.take('permissions'));
    if (!mode) old.refuse(`${path} has no permissions, so everybody could read it in the new form: set them first`);
    return buildDocument('EtcFileConfig', { mode, contents }, name);
  }
  old.refuse(`${formatFieldPath(file.path)} writes ${path}, which has no equivalent in the new form`);
  return [];
}

function convertMirror(old: OldFormReader, mirror: OldFormSection, earlier: MergedFilesLookup): readonly NewDocument[] {
  const name = String(mirror.path.at(-1));
  const overrides = mirror.read('overridePath');
  const overridePath = overrides === true ? true : undefined;
  // `overridePath` applies to the whole mirror in the old form, but to each endpoint in the new one.
  const differs = (mirrors: unknown): boolean => {
    const other = isPlainObject(mirrors) ? mirrors[name] : undefined;
    return isPlainObject(other) && (other.overridePath === true) !== (overrides === true);
  };
  if (earlier.values('machine.registries.mirrors').some(differs)) refuseSplitSetting(old, formatFieldPath(mirror.path));
  const endpoints = mirror.in('endpoints').entries();
  if (overridePath && endpoints.length === 0) {
    old.refuse(`${formatFieldPath(mirror.path)}.overridePath is for endpoints in another file`);
  }
  return buildDocument(
    'RegistryMirrorConfig',
    {
      ...(endpoints.length > 0 && {
        endpoints: endpoints.map((section) => ({ url: section.whole(), overridePath })),
      }),
      skipFallback: mirror.take('skipFallback'),
    },
    name,
  );
}

function convertRegistryConfig(
  old: OldFormReader,
  registry: OldFormSection,
  earlier: MergedFilesLookup,
): readonly NewDocument[] {
  const name = String(registry.path.at(-1));
  const auth = registry.in('auth');
  const tls = registry.in('tls');
  const identity = tls.in('clientIdentity');
  const hasTls = (all: unknown): boolean => isPlainObject(all) && getValueAtPath(all, [name, 'tls']) !== undefined;
  if (tls.isPresent && earlier.values('machine.registries.config').some(hasTls))
    refuseSplitSetting(old, formatFieldPath(tls.path));
  const login = groupFields(copyFields(auth, 'username', 'password', 'auth', 'identityToken'));
  if ([login?.username, login?.auth, login?.identityToken].filter(Boolean).length > 1) {
    old.refuse(`${formatFieldPath(auth.path)} has more than one of username, auth and identityToken: keep one`);
  }
  const cert = readPem(old, identity, 'crt');
  const key = readPem(old, identity, 'key');
  if (!cert !== !key) old.refuse(`${formatFieldPath(identity.path)} needs both crt and key`);
  const security = groupFields({
    clientIdentity: groupFields({ cert, key }),
    ca: readPem(old, tls, 'ca'),
    insecureSkipVerify: tls.take('insecureSkipVerify'),
  });
  return [
    ...(login ? buildDocument('RegistryAuthConfig', login, name) : []),
    ...(security ? buildDocument('RegistryTLSConfig', security, name) : []),
  ];
}

const diskEncryptionSubsystem: Subsystem = {
  // The encryption keys have the same fields in both forms (types/block/volume_config.go).
  name: 'disk-encryption',
  fieldPaths: ['machine.systemDiskEncryption'],
  since: firstMinorWith.allDocuments,
  createDocuments(old, { earlier, others, has }) {
    const disks = old.at('machine.systemDiskEncryption');
    return [
      ['state', 'STATE'],
      ['ephemeral', 'EPHEMERAL'],
    ].flatMap(([field = '', name = '']) => {
      const disk = disks.in(field);
      if (disk.value === null) return [];
      const place = formatFieldPath(disk.path);
      if (earlier.values(place).length > 0) refuseSplitSetting(old, place);
      const encryption = disk.in('provider').value ? disk.whole() : { ...copyAllFields(disk), provider: 'luks2' };
      // Any document for EPHEMERAL makes Talos mount /var with nosuid and nodev, unless it says otherwise.
      const isNew = name === 'EPHEMERAL' && !has('VolumeConfig', name);
      if (isNew && others.has('VolumeConfig', name) && !earlier.has('VolumeConfig', name)) {
        old.refuse(`${place} belongs in the VolumeConfig EPHEMERAL of a later file: move it to that file first`);
      }
      const mount = isNew && !others.has('VolumeConfig', name) ? { secure: false } : undefined;
      return buildDocument('VolumeConfig', { encryption, mount }, name);
    });
  },
};

const kernelModulesSubsystem: Subsystem = {
  name: 'kernel-modules',
  fieldPaths: ['machine.kernel.modules'],
  canCoexist: true,
  createDocuments: (old, { earlier }) =>
    old
      .at('machine.kernel.modules')
      .entries()
      .flatMap((module) => {
        const name = getContentString(module.take('name')) ?? '';
        // A later file's parameters replace earlier ones in the old form, but are added to them in the new form.
        const hasParameters = (settings: unknown): boolean =>
          isPlainObject(settings) && settings.name === name && Boolean(settings.parameters);
        if (earlier.values('machine.kernel.modules').flat().some(hasParameters))
          refuseSplitSetting(old, `the kernel module ${name}`);
        return buildDocument('KernelModuleConfig', copyFields(module, 'parameters'), name);
      }),
};

/** Builds the rule for a section that moves unchanged into one field of one document. */
const createVerbatimSubsystem = (
  name: string,
  place: string,
  kind: string,
  field: string,
  options: Pick<Subsystem, 'canCoexist'> = {},
): Subsystem => ({
  name,
  fieldPaths: [place],
  ...options,
  createDocuments: (old) => buildDocument(kind, { [field]: old.at(place).whole() as DocumentContent | undefined }),
});

/** These rules cover the operating system except its network (types/runtime, types/cri and types/block). */
export const machineSubsystems: readonly Subsystem[] = [
  createVerbatimSubsystem('sysctls', 'machine.sysctls', 'SysctlConfig', 'params', { canCoexist: true }),
  createVerbatimSubsystem('sysfs', 'machine.sysfs', 'SysfsConfig', 'params', { canCoexist: true }),
  kernelModulesSubsystem,
  createVerbatimSubsystem('udev', 'machine.udev.rules', 'UdevRulesConfig', 'rules'),
  createVerbatimSubsystem('environment', 'machine.env', 'EnvironmentConfig', 'variables', { canCoexist: true }),
  {
    name: 'runtime-spec',
    fieldPaths: [runtimeSpecPath],
    createDocuments(old, { earlier }) {
      if (earlier.values(runtimeSpecPath).length > 0) refuseSplitSetting(old, runtimeSpecPath);
      return buildDocument('CRIBaseRuntimeSpecConfig', { overrides: old.at(runtimeSpecPath).whole() });
    },
  },
  {
    name: 'files',
    fieldPaths: ['machine.files'],
    canCoexist: true,
    createDocuments: (old, { earlier }) =>
      old
        .at('machine.files')
        .entries()
        .flatMap((file) => convertMachineFile(old, file, earlier)),
  },
  {
    // A registry document overrides the old form (types/cri/registry_*.go).
    name: 'registries',
    fieldPaths: ['machine.registries'],
    createDocuments: (old, { earlier }) => [
      ...old
        .at('machine.registries.mirrors')
        .entries()
        .flatMap((mirror) => convertMirror(old, mirror, earlier)),
      ...old
        .at('machine.registries.config')
        .entries()
        .flatMap((registry) => convertRegistryConfig(old, registry, earlier)),
    ],
  },
  diskEncryptionSubsystem,
  installSubsystem,
  {
    name: 'image-cache',
    fieldPaths: ['machine.features.imageCache'],
    createDocuments: (old) =>
      buildDocument('ImageCacheConfig', {
        local: groupFields({ enabled: old.at('machine.features.imageCache').take('localEnabled') }),
      }),
  },
];
