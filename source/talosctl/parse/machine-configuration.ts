import { isIP } from 'node:net';
import * as YAML from 'yaml';
import * as z from 'zod';
import type { MachineConfigSummary } from '../../domain/preflight/survey.ts';
import { readOldSetting, readSetting, type SettingDocuments } from '../../domain/talos/setting-places.ts';
import type { MachineSetting } from '../../domain/talos/setting-table.ts';
import { listImageTags } from '../../domain/upgrade-k8s/version-changes.ts';
import { sanitizeLine, sanitizeMessage, sanitizeText } from '../../text/sanitize.ts';
import { computeConfigDigest } from './configuration-digest.ts';
import { summarizeEffects } from './configuration-effects.ts';
import { summarizeFields } from './configuration-fields.ts';
import { unquoteConfigSpec } from './configuration-text.ts';

/** Errors and warnings are never printed, because they quote the text, which contains secrets. */
const yamlParseOptions = { logLevel: 'error', prettyErrors: false, uniqueKeys: false } as const;

/** Talos reads an unquoted number or boolean as a string. */
const scalarTextSchema = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const optionalTextSchema = scalarTextSchema.nullish();
const addressSchema = z.object({ ip: optionalTextSchema, vip: z.object({ ip: optionalTextSchema }).nullish() });

const kubeletSettingsSchema = z.object({ imageGCHighThresholdPercent: z.number().nullish() }).nullish().catch(null);

const mappingSchema = z.record(z.string(), z.unknown()).nullish();
const vipSchema = addressSchema.pick({ vip: true });

// The schemas list only the fields that we use, so that changes to other fields cannot break parsing.
const v1alpha1Schema = z.object({
  machine: z.object({ type: optionalTextSchema }).nullish(),
  cluster: mappingSchema,
});
const oldInstallSchema = z
  .object({
    image: optionalTextSchema,
    extraKernelArgs: z.array(scalarTextSchema).nullish(),
    grubUseUKICmdline: z.boolean().nullish(),
  })
  .nullish();
const oldModulesSchema = z.array(z.object({ name: optionalTextSchema })).nullish();
const oldFilesSchema = z.array(z.object({ path: optionalTextSchema, content: optionalTextSchema })).nullish();
const oldInterfacesSchema = z.array(vipSchema.extend({ vlans: z.array(vipSchema).nullish() })).nullish();

const readText = (config: SettingDocuments, setting: MachineSetting) =>
  optionalTextSchema.parse(readSetting(config, setting));

const documentSchema = z.looseObject({ kind: optionalTextSchema, name: optionalTextSchema });
/** In Talos 1.14 and newer, this replaces `.machine.install`. */
const unattendedInstallSchema = z.object({
  installer: z.object({ image: optionalTextSchema }).nullish(),
  provisioning: z.object({ diskSelector: z.object({ match: optionalTextSchema }).nullish() }).nullish(),
});
/** This replaces a containerd configuration file in `.machine.files`. */
const containerdSettingsSchema = z.object({ content: optionalTextSchema });
/** These documents replace an interface's `vip`, and have the address as their name. */
const virtualAddressKinds = ['Layer2VIPConfig', 'HCloudVIPConfig'];

/** talosctl prints the spec either as one string or as the mapping itself. */
function parseSpecDocuments(printed: unknown): readonly unknown[] {
  const spec = unquoteConfigSpec(printed);
  if (typeof spec !== 'string') return [spec];
  return YAML.parseAllDocuments(spec, yamlParseOptions).map((document) => {
    if (document.errors.length > 0) throw new Error('no YAML');
    return document.toJS() as unknown;
  });
}

function listVirtualAddresses(config: SettingDocuments, others: readonly z.infer<typeof documentSchema>[]) {
  const interfaces = oldInterfacesSchema.parse(readOldSetting(config, 'interfaces')) ?? [];
  const written = interfaces.flatMap(({ vip, vlans }) => [vip?.ip, ...(vlans ?? []).map((vlan) => vlan.vip?.ip)]);
  const named = others.filter(({ kind }) => virtualAddressKinds.includes(kind ?? '')).map(({ name }) => name);
  const addresses = [...written, ...named].flatMap((givenAddress) =>
    givenAddress && isIP(givenAddress) !== 0 ? [givenAddress] : [],
  );
  return [...new Set(addresses)];
}

/** IPVS is reported with the kernel modules and extension services, because it needs a kernel module. */
function extractModulesAndServices(
  config: SettingDocuments,
  others: readonly z.infer<typeof documentSchema>[],
): Pick<MachineConfigSummary, 'usesIpvs' | 'kernelModules' | 'serviceConfigs' | 'etcFiles' | 'userVolumes'> {
  const filterByKind = (expectedKind: string) => others.filter(({ kind }) => kind === expectedKind);
  const modules = [
    ...(oldModulesSchema.parse(readOldSetting(config, 'kernelModules')) ?? []),
    ...filterByKind('KernelModuleConfig'),
  ];
  const kernelModules = modules.flatMap(({ name }) => sanitizeOrNull(name) ?? []);
  const listNames = (...kinds: readonly string[]) =>
    kinds.flatMap(filterByKind).flatMap(({ name }) => sanitizeOrNull(name) ?? []);
  const serviceConfigs = listNames('ExtensionServiceConfig');
  const etcFiles = listNames('EtcFileConfig');
  const userVolumes = listNames('UserVolumeConfig', 'ExistingVolumeConfig');
  return {
    ...(readText(config, 'proxyMode') === 'ipvs' && { usesIpvs: true }),
    ...(kernelModules.length > 0 && { kernelModules }),
    ...(serviceConfigs.length > 0 && { serviceConfigs }),
    ...(etcFiles.length > 0 && { etcFiles }),
    ...(userVolumes.length > 0 && { userVolumes }),
  };
}

const hasInteger = (value: unknown): boolean =>
  typeof value === 'object' ? Object.values(value ?? {}).some(hasInteger) : Number.isInteger(value);

function summarizeScheduler(
  documents: SettingDocuments,
): Pick<MachineConfigSummary, 'hasSchedulerProfiles' | 'hasSchedulerIntegers'> {
  const config = mappingSchema.parse(readSetting(documents, 'schedulerConfig'));
  return {
    ...(Array.isArray(config?.profiles) && config.profiles.length > 0 && { hasSchedulerProfiles: true }),
    ...(hasInteger(config) && { hasSchedulerIntegers: true }),
  };
}

/**
 * These sections have moved in version 4 of containerd's configuration (Talos 1.15), and are ignored in their old
 * place. The `nvidia` runtime has been removed.
 */
const obsoleteContainerdPattern =
  /^\s*(?:(\[\s*(?:metrics|grpc|ttrpc)\s*\])|(metrics|grpc|ttrpc)\.|(default_runtime_name)\s*=\s*["']nvidia["'])/gm;

function findObsoleteContainerd(
  config: SettingDocuments,
  documents: readonly unknown[],
): Pick<MachineConfigSummary, 'oldContainerd'> {
  const criFiles = (oldFilesSchema.parse(readOldSetting(config, 'files')) ?? []).filter(({ path }) =>
    path?.startsWith('/etc/cri/conf.d/'),
  );
  const settings = [...criFiles, ...documents.map((document) => containerdSettingsSchema.parse(document))];
  const found = settings.flatMap(({ content }) =>
    [...(content ?? '').matchAll(obsoleteContainerdPattern)].map(([, section, key, runtime]) =>
      runtime === undefined ? (section?.replaceAll(/\s/g, '') ?? `[${key}]`) : 'default_runtime_name = "nvidia"',
    ),
  );
  return found.length === 0 ? {} : { oldContainerd: [...new Set(found)] };
}

const toUnnamedDocuments = (fields: readonly z.infer<typeof documentSchema>[]) =>
  fields.map((value) => ({ kind: value.kind ?? 'v1alpha1', name: null, value }));

const sanitizeOrNull = (value: string | null | undefined): string | null => (value ? sanitizeLine(value) : null);

/** The values of the flags are left out, because they may be secret. */
function extractEtcd(config: SettingDocuments) {
  const image = readText(config, 'etcdImage');
  const flags = mappingSchema.parse(readSetting(config, 'etcdFlags'));
  return {
    ...(image && { etcdImage: sanitizeMessage(image) }),
    ...(flags && { etcdFlags: Object.keys(flags).map(sanitizeMessage) }),
  };
}

function extractImageCollection(config: SettingDocuments) {
  const percent = kubeletSettingsSchema.parse(readSetting(config, 'kubeletConfig'))?.imageGCHighThresholdPercent;
  return percent ? { imageCollectPercent: percent } : {};
}

function summarizeConfiguration(documents: readonly unknown[]): MachineConfigSummary {
  // Every running machine has a configuration, so finding no document is an error rather than "nothing is set".
  if (documents.length === 0) throw new Error('no document');
  const others = documents.map((document) => documentSchema.parse(document));
  const main = v1alpha1Schema.parse(documents.find((_, index) => !others[index]?.kind) ?? {});
  const config = toUnnamedDocuments(others);
  const install = oldInstallSchema.parse(readOldSetting(config, 'install'));
  const findDocument = (expectedKind: string) => others.find(({ kind }) => kind === expectedKind) ?? {};
  const { installer, provisioning } = unattendedInstallSchema.parse(findDocument('UnattendedInstallConfig'));
  const unattended = sanitizeOrNull(installer?.image);
  const diskSelector = provisioning?.diskSelector?.match;
  const apiServerPort = z.number().nullish().parse(readSetting(config, 'apiServerPort'));
  const kinds = new Set(others.flatMap(({ kind }) => sanitizeOrNull(kind) ?? []));
  const type = main.machine?.type;
  const role = ['controlplane', 'init'].some((role) => role === type) ? 'controlplane' : 'worker';
  return {
    installImage: unattended ?? sanitizeOrNull(install?.image),
    ...(unattended === null ? {} : { isUnattendedInstall: true }),
    ...(unattended !== null && diskSelector ? { diskSelector: sanitizeText(diskSelector) } : {}),
    extraKernelArguments: (install?.extraKernelArgs ?? []).map(sanitizeMessage),
    ...(install?.grubUseUKICmdline || kinds.has('UnattendedInstallConfig') ? { grubUsesImageArguments: true } : {}),
    clusterEndpoint: sanitizeOrNull(readText(config, 'endpoint')),
    ...extractImageCollection(config),
    ...extractEtcd(config),
    ...(apiServerPort ? { apiServerPort } : {}),
    virtualAddresses: listVirtualAddresses(config, others),
    ...(type ? { kubernetesImages: listImageTags(config, role) } : {}),
    ...extractModulesAndServices(config, others),
    // A worker runs no scheduler, whatever its configuration says.
    ...(type !== 'worker' && summarizeScheduler(config)),
    ...findObsoleteContainerd(
      config,
      documents.filter((_, index) => others[index]?.kind === 'CRICustomizationConfig'),
    ),
    ...summarizeFields(others),
    ...summarizeEffects(others),
  };
}

export interface PrintedConfiguration {
  readonly node: string | null;
  /** True for the saved configuration that the next boot uses (Talos 1.10 and newer), not the active one. */
  readonly isOnDisk: boolean;
  /** Null if parsing failed. No reason is given, because it would quote the configuration. */
  readonly value: MachineConfigSummary | null;
  /** This holds a hash of the configuration and the time it was written. It is absent if parsing failed. */
  readonly revision?: { readonly digest: string; readonly updatedAt: number | null };
}

const configResourceSchema = z.object({
  metadata: z.object({ updated: z.string().nullish() }).nullish(),
  spec: z.unknown(),
});

interface ParsedSpec {
  readonly value: MachineConfigSummary;
  readonly digest: string;
}

function parseSpec(spec: unknown): ParsedSpec {
  const documents = parseSpecDocuments(spec).filter((document) => document !== null);
  const fields = documents.map((document) => documentSchema.parse(document));
  return { value: summarizeConfiguration(documents), digest: computeConfigDigest(toUnnamedDocuments(fields)) };
}

/** @param parsed - the specs of this response, because the active and the saved one are usually the same text */
function parseConfigResource(text: string, parsed: Map<unknown, ParsedSpec>): PrintedConfiguration {
  const node = /^node: *["']?([^\s"']+)["']? *$/m.exec(text)?.[1] ?? null;
  const isOnDisk = /^ {4}id: *["']?persistent\b/m.test(text);
  try {
    const { metadata, spec } = configResourceSchema.parse(YAML.parse(text, yamlParseOptions));
    const { value, digest } = parsed.get(spec) ?? parseSpec(spec);
    parsed.set(spec, { value, digest });
    const updatedAt = metadata?.updated ? Date.parse(metadata.updated) : null;
    return { node, isOnDisk, value, revision: { digest, updatedAt } };
  } catch {
    return { node, isOnDisk, value: null };
  }
}

/** `get machineconfig -o yaml` prints one or two resources per node, whose content is indented or quoted. */
export function parseMachineConfigurations(stdout: string): readonly PrintedConfiguration[] {
  const parsed = new Map<unknown, ParsedSpec>();
  return stdout
    .split(/^---$/m)
    .filter((text) => text.trim() !== '')
    .map((text) => parseConfigResource(text, parsed));
}
