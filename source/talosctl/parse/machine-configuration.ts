import { isIP } from 'node:net';
import * as YAML from 'yaml';
import * as z from 'zod';
import type { MachineConfigSummary } from '../../domain/preflight/survey.ts';
import { listImageTags } from '../../domain/upgrade-k8s/version-changes.ts';
import { sanitizeLine, sanitizeMessage, sanitizeText } from '../../text/sanitize.ts';
import { computeConfigDigest } from './configuration-digest.ts';
import { summarizeFields } from './configuration-fields.ts';
import { unquoteConfigSpec } from './configuration-text.ts';

/** Text longer than this is not parsed. Even configurations with long manifests are only a few hundred kB. */
const maxConfigLength = 1_000_000;

/** Errors and warnings are never printed, because they quote the text, which contains secrets. */
const yamlParseOptions = { logLevel: 'error', prettyErrors: false, uniqueKeys: false } as const;

/** Talos reads an unquoted number or boolean as a string. */
const scalarTextSchema = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const optionalTextSchema = scalarTextSchema.nullish();
const addressSchema = z.object({ ip: optionalTextSchema, vip: z.object({ ip: optionalTextSchema }).nullish() });

const kubeletSettingsSchema = z.object({ imageGCHighThresholdPercent: z.number().nullish() }).nullish().catch(null);

const etcdSchema = z.object({ image: optionalTextSchema, extraArgs: z.record(z.string(), z.unknown()).nullish() });

/** The schema lists only the fields that we use, so that changes to other fields cannot break parsing. */
const v1alpha1Schema = z.object({
  machine: z
    .object({
      type: optionalTextSchema,
      install: z
        .object({
          image: optionalTextSchema,
          extraKernelArgs: z.array(scalarTextSchema).nullish(),
          grubUseUKICmdline: z.boolean().nullish(),
        })
        .nullish(),
      kubelet: z.object({ extraConfig: kubeletSettingsSchema }).nullish(),
      kernel: z.object({ modules: z.array(z.object({ name: optionalTextSchema })).nullish() }).nullish(),
      files: z.array(z.object({ path: optionalTextSchema, content: optionalTextSchema })).nullish(),
      network: z
        .object({
          interfaces: z
            .array(
              addressSchema.pick({ vip: true }).extend({ vlans: z.array(addressSchema.pick({ vip: true })).nullish() }),
            )
            .nullish(),
        })
        .nullish(),
    })
    .nullish(),
  cluster: z
    .object({
      controlPlane: z.object({ endpoint: optionalTextSchema, localAPIServerPort: z.number().nullish() }).nullish(),
      etcd: etcdSchema.nullish(),
      proxy: z.object({ mode: optionalTextSchema }).nullish(),
      scheduler: z.object({ config: z.record(z.string(), z.unknown()).nullish() }).nullish(),
    })
    .nullish(),
});

const documentSchema = z.looseObject({ kind: optionalTextSchema, name: optionalTextSchema });
/** In Talos 1.14 and newer, this replaces `.machine.install`. */
const unattendedInstallSchema = z.object({
  installer: z.object({ image: optionalTextSchema }).nullish(),
  provisioning: z.object({ diskSelector: z.object({ match: optionalTextSchema }).nullish() }).nullish(),
});
/** In Talos 1.14 and newer, this replaces `.cluster.controlPlane.endpoint`. */
const kubeClusterSchema = z.object({ endpoint: optionalTextSchema });
/** This replaces `.cluster.controlPlane.localAPIServerPort`. */
const apiServerSchema = z.object({ apiPort: z.number().nullish() });
/** This replaces `.machine.kubelet`. */
const kubeletSchema = z.object({ config: kubeletSettingsSchema });
/** This replaces `.cluster.proxy`. */
const kubeProxySchema = z.object({ mode: optionalTextSchema });
/** This replaces a containerd configuration file in `.machine.files`. */
const containerdSettingsSchema = z.object({ content: optionalTextSchema });
/** These documents replace an interface's `vip`, and have the address as their name. */
const virtualAddressKinds = ['Layer2VIPConfig', 'HCloudVIPConfig'];

/** talosctl prints the spec either as one string or as the mapping itself. */
function parseSpecDocuments(printed: unknown): readonly unknown[] {
  const spec = unquoteConfigSpec(printed);
  if (typeof spec !== 'string') return [spec];
  return YAML.parseAllDocuments(spec, yamlParseOptions).map((one) => {
    if (one.errors.length > 0) throw new Error('no YAML');
    return one.toJS() as unknown;
  });
}

function listVirtualAddresses(main: z.infer<typeof v1alpha1Schema>, others: readonly z.infer<typeof documentSchema>[]) {
  const interfaces = main.machine?.network?.interfaces ?? [];
  const written = interfaces.flatMap(({ vip, vlans }) => [vip?.ip, ...(vlans ?? []).map((vlan) => vlan.vip?.ip)]);
  const named = others.filter(({ kind }) => virtualAddressKinds.includes(kind ?? '')).map(({ name }) => name);
  const addresses = [...written, ...named].flatMap((one) => (one && isIP(one) !== 0 ? [one] : []));
  return [...new Set(addresses)];
}

/** IPVS is reported with the kernel modules and extension services, because it needs a kernel module. */
function extractModulesAndServices(
  { machine, cluster }: z.infer<typeof v1alpha1Schema>,
  others: readonly z.infer<typeof documentSchema>[],
): Pick<MachineConfigSummary, 'usesIpvs' | 'kernelModules' | 'serviceConfigs' | 'etcFiles' | 'userVolumes'> {
  const { mode } = kubeProxySchema.parse(others.find(({ kind }) => kind === 'KubeProxyConfig') ?? {});
  const filterByKind = (expectedKind: string) => others.filter(({ kind }) => kind === expectedKind);
  const modules = [...(machine?.kernel?.modules ?? []), ...filterByKind('KernelModuleConfig')];
  const kernelModules = modules.flatMap(({ name }) => sanitizeOrNull(name) ?? []);
  const listNames = (...kinds: readonly string[]) =>
    kinds.flatMap(filterByKind).flatMap(({ name }) => sanitizeOrNull(name) ?? []);
  const serviceConfigs = listNames('ExtensionServiceConfig');
  const etcFiles = listNames('EtcFileConfig');
  const userVolumes = listNames('UserVolumeConfig', 'ExistingVolumeConfig');
  return {
    ...((mode ?? cluster?.proxy?.mode) === 'ipvs' && { usesIpvs: true }),
    ...(kernelModules.length > 0 && { kernelModules }),
    ...(serviceConfigs.length > 0 && { serviceConfigs }),
    ...(etcFiles.length > 0 && { etcFiles }),
    ...(userVolumes.length > 0 && { userVolumes }),
  };
}

const hasInteger = (value: unknown): boolean =>
  typeof value === 'object' ? Object.values(value ?? {}).some(hasInteger) : Number.isInteger(value);

/** A worker runs no scheduler, whatever its configuration says. */
function summarizeScheduler({
  machine,
  cluster,
}: z.infer<typeof v1alpha1Schema>): Pick<MachineConfigSummary, 'hasSchedulerProfiles' | 'hasSchedulerIntegers'> {
  const config = machine?.type === 'worker' ? null : cluster?.scheduler?.config;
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
  { machine }: z.infer<typeof v1alpha1Schema>,
  documents: readonly unknown[],
): Pick<MachineConfigSummary, 'oldContainerd'> {
  const criFiles = (machine?.files ?? []).filter(({ path }) => path?.startsWith('/etc/cri/conf.d/'));
  const settings = [...criFiles, ...documents.map((one) => containerdSettingsSchema.parse(one))];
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
const extractEtcd = ({ image, extraArgs }: z.infer<typeof etcdSchema>) => ({
  ...(image && { etcdImage: sanitizeMessage(image) }),
  ...(extraArgs && { etcdFlags: Object.keys(extraArgs).map(sanitizeMessage) }),
});

function extractImageCollection({ machine }: z.infer<typeof v1alpha1Schema>, document: unknown) {
  const percent = (kubeletSchema.parse(document).config ?? machine?.kubelet?.extraConfig)?.imageGCHighThresholdPercent;
  return percent ? { imageCollectPercent: percent } : {};
}

function summarizeConfiguration(documents: readonly unknown[]): MachineConfigSummary {
  // Every running machine has a configuration, so finding no document is an error rather than "nothing is set".
  if (documents.length === 0) throw new Error('no document');
  const others = documents.map((one) => documentSchema.parse(one));
  const main = v1alpha1Schema.parse(documents.find((_, index) => !others[index]?.kind) ?? {});
  const install = main.machine?.install;
  const findDocument = (expectedKind: string) => others.find(({ kind }) => kind === expectedKind) ?? {};
  const { installer, provisioning } = unattendedInstallSchema.parse(findDocument('UnattendedInstallConfig'));
  const unattended = sanitizeOrNull(installer?.image);
  const diskSelector = provisioning?.diskSelector?.match;
  const { endpoint } = kubeClusterSchema.parse(findDocument('KubeClusterConfig'));
  const { apiPort } = apiServerSchema.parse(findDocument('KubeAPIServerConfig'));
  const apiServerPort = apiPort || main.cluster?.controlPlane?.localAPIServerPort;
  const kinds = new Set(others.flatMap(({ kind }) => sanitizeOrNull(kind) ?? []));
  const type = main.machine?.type;
  const role = ['controlplane', 'init'].some((one) => one === type) ? 'controlplane' : 'worker';
  return {
    installImage: unattended ?? sanitizeOrNull(install?.image),
    ...(unattended === null ? {} : { isUnattendedInstall: true }),
    ...(unattended !== null && diskSelector ? { diskSelector: sanitizeText(diskSelector) } : {}),
    extraKernelArguments: (install?.extraKernelArgs ?? []).map(sanitizeMessage),
    ...(install?.grubUseUKICmdline || kinds.has('UnattendedInstallConfig') ? { grubUsesImageArguments: true } : {}),
    clusterEndpoint: sanitizeOrNull(endpoint) ?? sanitizeOrNull(main.cluster?.controlPlane?.endpoint),
    ...extractImageCollection(main, findDocument('KubeletConfig')),
    ...extractEtcd({ ...main.cluster?.etcd, ...etcdSchema.parse(findDocument('EtcdMemberConfig')) }),
    ...(apiServerPort ? { apiServerPort } : {}),
    virtualAddresses: listVirtualAddresses(main, others),
    ...(type ? { kubernetesImages: listImageTags(toUnnamedDocuments(others), role) } : {}),
    ...extractModulesAndServices(main, others),
    ...summarizeScheduler(main),
    ...findObsoleteContainerd(
      main,
      documents.filter((_, index) => others[index]?.kind === 'CRICustomizationConfig'),
    ),
    ...summarizeFields(others),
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

function parseConfigResource(text: string): PrintedConfiguration {
  const node = /^node: *["']?([^\s"']+)["']? *$/m.exec(text)?.[1] ?? null;
  const isOnDisk = /^ {4}id: *["']?persistent\b/m.test(text);
  if (text.length > maxConfigLength) return { node, isOnDisk, value: null };
  try {
    const { metadata, spec } = configResourceSchema.parse(YAML.parse(text, yamlParseOptions));
    const documents = parseSpecDocuments(spec).filter((one) => one !== null);
    const fields = documents.map((one) => documentSchema.parse(one));
    const digest = computeConfigDigest(toUnnamedDocuments(fields));
    const updatedAt = metadata?.updated ? Date.parse(metadata.updated) : null;
    return { node, isOnDisk, value: summarizeConfiguration(documents), revision: { digest, updatedAt } };
  } catch {
    return { node, isOnDisk, value: null };
  }
}

/** `get machineconfig -o yaml` prints one or two resources per node, whose content is indented or quoted. */
export function parseMachineConfigurations(stdout: string): readonly PrintedConfiguration[] {
  return stdout
    .split(/^---$/m)
    .filter((text) => text.trim() !== '')
    .map(parseConfigResource);
}
