import { parseAllDocuments, stringify, type YAMLParseError } from 'yaml';

export type YamlMapping = Readonly<Record<string, unknown>>;

export interface DocumentError {
  readonly problem: string;
}

export function isYamlMapping(value: unknown): value is YamlMapping {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function getNestedValue(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce<unknown>((inner, name) => (isYamlMapping(inner) ? inner[name] : undefined), value);
}

export function getNestedString(value: unknown, ...path: readonly string[]): string | null {
  const found = getNestedValue(value, ...path);
  return typeof found === 'string' && found !== '' ? found : null;
}

/** Returns an empty string for the main (v1alpha1) document, which has no kind. */
export const getDocumentKind = (document: YamlMapping): string => getNestedString(document, 'kind') ?? '';

/**
 * Parses a machine configuration or patch, and rejects fields and kinds that Talos does not know.
 * @param minor - the minor version of the Talos that reads it; if omitted, the kinds of all versions are accepted
 */
export function parseTalosDocuments(text: string, minor?: number): readonly YamlMapping[] | DocumentError {
  const documents = parseAllDocuments(text);
  if (!Array.isArray(documents)) return [];
  const broken = documents.flatMap(({ errors }) => errors)[0];
  if (broken) return { problem: `decode error: ${formatGoYamlError(broken, text, minor)}` };
  const values: YamlMapping[] = [];
  for (const [at, document] of documents.entries()) {
    const value: unknown = document.toJS();
    if (value === null) continue;
    if (!isYamlMapping(value)) return { problem: 'decode error: yaml: document is not a mapping' };
    values.push(value);
    const unknown = findUnknownFieldError(value, minor);
    if (unknown === null) continue;
    const line = documents[at]?.range[0] ?? 0;
    const kind = getDocumentKind(value);
    const name = kind === '' ? '/v1alpha1/' : `v1alpha1/${kind}/${getNestedString(value, 'name') ?? ''}`;
    const location = `${name} (line ${text.slice(0, line).split('\n').length})`;
    return { problem: `error decoding document ${location}: ${unknown}` };
  }
  return values;
}

function formatGoYamlError({ code, linePos, message }: YAMLParseError, text: string, minor = 13): string {
  const line = linePos?.[0].line ?? 1;
  if (code !== 'TAB_AS_INDENT') return `yaml: line ${line}: ${message.split('\n')[0]}`;
  const prefix = /^\s*(?:- )*(?:[^\s:]+: +)?/.exec(text.split('\n')[line - 2] ?? '')?.[0] ?? '';
  const column = prefix.length + 1;
  const context = 'while scanning a plain scalar';
  const reason = 'found a tab character that violates indentation';
  if (minor >= 15) return `yaml: line ${line}: ${reason}`;
  return minor < 14
    ? `yaml: ${context} at line ${line - 1}, column ${column}: line ${line}: ${reason}`
    : `go-yaml load error in scanner (${context}) at L${line - 1}.C${column}-L${line}.C1: ${reason}`;
}

/** Words like "off" are quoted, because older parsers read them as false. */
const yamlWriteOptions = { indent: 4, lineWidth: 0, aliasDuplicateObjects: false, schema: 'yaml-1.1' } as const;

/** Uses the same format as Talos. */
export function stringifyTalosDocuments(documents: readonly YamlMapping[]): string {
  return documents.map((document) => stringify(document, yamlWriteOptions)).join('---\n');
}

const knownFieldsByPath: Readonly<Record<string, readonly string[]>> = {
  '': 'version debug persist machine cluster'.split(' '),
  machine:
    'type token ca acceptedCAs certSANs controlPlane kubelet pods network disks install files env time sysctls sysfs registries systemDiskEncryption features udev logging kernel seccompProfiles baseRuntimeSpecOverrides nodeLabels nodeAnnotations nodeTaints'.split(
      ' ',
    ),
  'machine.install':
    'disk diskSelector extraKernelArgs image extensions wipe legacyBIOSSupport grubUseUKICmdline'.split(' '),
  'machine.network':
    'hostname interfaces nameservers searchDomains extraHostEntries kubespan disableSearchDomain'.split(' '),
  cluster:
    'id secret controlPlane clusterName network token aescbcEncryptionSecret secretboxEncryptionSecret ca acceptedCAs aggregatorCA serviceAccount apiServer controllerManager proxy scheduler discovery etcd coreDNS externalCloudProvider extraManifests extraManifestHeaders inlineManifests adminKubeconfig allowSchedulingOnMasters allowSchedulingOnControlPlanes'.split(
      ' ',
    ),
  'cluster.controlPlane': ['endpoint', 'localAPIServerPort'],
};

/** The document kinds of Talos 1.13. */
const documentKinds =
  'BlackholeRouteConfig BondConfig BridgeConfig DHCPv4Config DHCPv6Config DummyLinkConfig EnvironmentConfig EthernetConfig EventSinkConfig ExistingVolumeConfig ExtensionServiceConfig ExternalVolumeConfig HCloudVIPConfig HostnameConfig ImageVerificationConfig KmsgLogConfig KubeSpanConfig KubeSpanEndpointsConfig Layer2VIPConfig LinkAliasConfig LinkConfig NetworkDefaultActionConfig NetworkRuleConfig OOMConfig PCIDriverRebindConfig RawVolumeConfig RegistryAuthConfig RegistryMirrorConfig RegistryTLSConfig ResolverConfig RoutingRuleConfig SideroLinkConfig StaticHostConfig SwapVolumeConfig TCPProbeConfig TimeSyncConfig TrustedRootsConfig UserVolumeConfig VLANConfig VRFConfig VolumeConfig WatchdogTimerConfig WireguardConfig ZswapConfig'.split(
    ' ',
  );

const kindsAddedInTalos14 =
  'BGPInstanceConfig CRIBaseRuntimeSpecConfig CRICustomizationConfig ContainerConfig DiscoveryIdentityConfig DiscoveryServiceConfig EtcFileConfig FilesystemScrubConfig FilesystemTrimConfig HTTPProbeConfig ImageCacheConfig KernelModuleConfig KubeAPIServerCAConfig KubeAPIServerConfig KubeAdmissionControlConfig KubeAggregatorCAConfig KubeAuditPolicyConfig KubeAuthenticationConfig KubeAuthorizerConfig KubeClusterConfig KubeControllerManagerConfig KubeCoreDNSConfig KubeCredentialProviderConfig KubeEtcdEncryptionConfig KubeExternalManifestConfig KubeFlannelCNIConfig KubeInlineManifestConfig KubeNetworkConfig KubeNodeConfig KubePrismConfig KubeProxyConfig KubeSchedulerConfig KubeServiceAccountConfig KubeStaticPodConfig KubeTalosAPIAccessConfig KubeletConfig LVMLogicalVolumeConfig LVMVolumeGroupConfig RAIDArrayConfig SecurityProfileConfig SysctlConfig SysfsConfig UdevRulesConfig UnattendedInstallConfig VethConfig'.split(
    ' ',
  );

/** Maps each main-document path that the simulator uses to the kind and field that replace it in Talos 1.14. */
const talos14FieldByLegacyPath: Readonly<Record<string, string>> = {
  'machine.sysctls': 'SysctlConfig params',
  'machine.nodeLabels': 'KubeNodeConfig labels',
  'machine.kubelet.image': 'KubeletConfig image',
  'machine.install.image': 'UnattendedInstallConfig installer.image',
  'machine.install.diskSelector': 'UnattendedInstallConfig provisioning.diskSelector',
  'cluster.id': 'DiscoveryIdentityConfig clusterID',
  'cluster.clusterName': 'KubeClusterConfig clusterName',
  'cluster.controlPlane.endpoint': 'KubeClusterConfig endpoint',
  'cluster.apiServer.image': 'KubeAPIServerConfig image',
  'cluster.apiServer.extraArgs': 'KubeAPIServerConfig extraArgs',
  'cluster.controllerManager.image': 'KubeControllerManagerConfig image',
  'cluster.controllerManager.extraArgs': 'KubeControllerManagerConfig extraArgs',
  'cluster.scheduler.image': 'KubeSchedulerConfig image',
  'cluster.scheduler.extraArgs': 'KubeSchedulerConfig extraArgs',
};

const nestUnderPath = (steps: readonly string[], value: unknown): YamlMapping =>
  steps.reduceRight<unknown>((inner, step) => ({ [step]: inner }), value) as YamlMapping;

/** Returns the main document, with values from Talos 1.14 documents merged in at their old paths. */
export function mergeIntoMainDocument(documents: readonly YamlMapping[]): YamlMapping {
  const own = documents.find((document) => getDocumentKind(document) === '') ?? {};
  return Object.entries(talos14FieldByLegacyPath).reduce((main, [location, source]) => {
    const [kind, field = ''] = source.split(' ');
    const document = documents.find((candidate) => getDocumentKind(candidate) === kind);
    const value = getNestedValue(document, ...field.split('.'));
    return value === undefined ? main : mergeMappings(main, nestUnderPath(location.split('.'), value), '');
  }, own);
}

/** Returns Talos's error for the first unknown kind or section, or null if everything is known. */
function findUnknownFieldError(document: YamlMapping, minor = 14): string | null {
  const kind = getDocumentKind(document);
  const isKnown = documentKinds.includes(kind) || (minor >= 14 && kindsAddedInTalos14.includes(kind));
  if (kind !== '') return isKnown ? null : `"${kind}" "v1alpha1": not registered`;
  const unknown = Object.entries(knownFieldsByPath).flatMap(([path, names]) => {
    const steps = path === '' ? [] : path.split('.');
    const fields = getNestedValue(document, ...steps);
    if (!isYamlMapping(fields)) return [];
    const unknownEntries = Object.entries(fields).filter(([name]) => !names.includes(name) && name !== '$patch');
    if (unknownEntries.length === 0) return [];
    return [nestUnderPath(steps, Object.fromEntries(unknownEntries))];
  });
  const [first] = unknown;
  return first === undefined ? null : `unknown keys found during decoding:\n${stringifyTalosDocuments([first])}`;
}

/** A patch replaces these lists. It appends to all others. */
const replacedListPaths = ['cluster.network.podSubnets', 'cluster.network.serviceSubnets'];

/** The entries of these lists are merged by the field that identifies them. */
const mergeKeyByListPath: Readonly<Record<string, string>> = {
  'machine.network.interfaces': 'interface',
  'cluster.apiServer.admissionControl': 'name',
};

const getDocumentKey = (document: YamlMapping): string =>
  `${getDocumentKind(document)}/${getNestedString(document, 'name') ?? ''}`;

const isDeletePatch = (value: unknown): boolean => isYamlMapping(value) && value.$patch === 'delete';

/** Matches documents by kind and name, as Talos does. */
export function applyStrategicMerge(
  documents: readonly YamlMapping[],
  patch: readonly YamlMapping[],
): readonly YamlMapping[] {
  const result = [...documents];
  for (const patchDocument of patch) {
    const at = result.findIndex((document) => getDocumentKey(document) === getDocumentKey(patchDocument));
    const found = result[at];
    if (found === undefined) {
      if (!isDeletePatch(patchDocument)) result.push(patchDocument);
    } else result.splice(at, 1, ...(isDeletePatch(patchDocument) ? [] : [mergeMappings(found, patchDocument, '')]));
  }
  return result;
}

function mergeMappings(left: YamlMapping, right: YamlMapping, path: string): YamlMapping {
  const result: Record<string, unknown> = { ...left };
  for (const [name, value] of Object.entries(right)) {
    if (isDeletePatch(value)) delete result[name];
    else result[name] = mergeValues(result[name], value, path === '' ? name : `${path}.${name}`);
  }
  return result;
}

function mergeValues(left: unknown, right: unknown, path: string): unknown {
  if (isYamlMapping(left) && isYamlMapping(right)) return mergeMappings(left, right, path);
  if (!Array.isArray(left) || !Array.isArray(right) || replacedListPaths.includes(path)) return right ?? left;
  const key = mergeKeyByListPath[path];
  return key === undefined ? [...left, ...right] : mergeListsByKey(left, right, key, path);
}

function mergeListsByKey(
  left: readonly unknown[],
  right: readonly unknown[],
  key: string,
  path: string,
): readonly unknown[] {
  const result = [...left];
  for (const item of right) {
    const name = getNestedString(item, key);
    const at = result.findIndex((other) => name !== null && getNestedString(other, key) === name);
    const found = result[at];
    if (isYamlMapping(found) && isYamlMapping(item)) result[at] = mergeMappings(found, item, path);
    else result.push(item);
  }
  return result;
}

/** Returns the errors that Talos finds in a complete configuration, or none if it is valid. */
export function validateTalosDocuments(documents: readonly YamlMapping[], mode: string): readonly string[] {
  if (!documents.some((document) => getDocumentKind(document) === '')) return [];
  const main = mergeIntoMainDocument(documents);
  if (!isYamlMapping(main.machine)) return ['machine instructions are required'];
  const role = getNestedString(main, 'machine', 'type');
  return [
    ...validateClusterSection(main),
    ...(mode === 'metal' ? validateInstallSection(main) : []),
    ...(getNestedString(main, 'machine', 'ca', 'crt') === null
      ? ['issuing CA or some accepted CAs are required (.machine.ca, machine.acceptedCAs)']
      : []),
    ...validateMachineRole(main, role),
    ...validateHostname(documents),
    ...documents.flatMap((document) => findLegacyConflicts(documents, getDocumentKind(document))),
  ];
}

/** Maps each kind to the old-format section that it conflicts with, as [name in Talos's error, path]. */
const legacySectionByKind: Readonly<Record<string, readonly [words: string, place: string]>> = {
  KubeletConfig: ['kubelet config', 'machine.kubelet'],
  KubeAPIServerConfig: ['kube-apiserver config', 'cluster.apiServer'],
  KubeControllerManagerConfig: ['kube-controller-manager config', 'cluster.controllerManager'],
  KubeSchedulerConfig: ['kube-scheduler config', 'cluster.scheduler'],
  KubeServiceAccountConfig: ['service account', 'cluster.serviceAccount'],
  KubeAPIServerCAConfig: ['kube-apiserver CA', 'cluster.ca'],
};

function findLegacyConflicts(documents: readonly YamlMapping[], kind: string): readonly string[] {
  const [label, location = ''] = legacySectionByKind[kind] ?? [];
  const old = documents.find((document) => getDocumentKind(document) === '');
  const isBoth = label !== undefined && getNestedValue(old, ...location.split('.')) !== undefined;
  return isBoth ? [`${label} is already set in v1alpha1 config (.${location})`] : [];
}

function validateClusterSection(main: YamlMapping): readonly string[] {
  if (!isYamlMapping(main.cluster)) return ['cluster instructions are required'];
  const endpoint = getNestedString(main, 'cluster', 'controlPlane', 'endpoint');
  return endpoint === null ? ['cluster controlplane endpoint is required'] : [];
}

function validateInstallSection(main: YamlMapping): readonly string[] {
  const install = getNestedValue(main, 'machine', 'install');
  if (!isYamlMapping(install)) return ['install instructions are required in "metal" mode'];
  const isGiven = getNestedString(install, 'disk') !== null || isYamlMapping(install.diskSelector);
  const isDouble = Array.isArray(install.extraKernelArgs) && install.grubUseUKICmdline === true;
  return [
    ...(isGiven ? [] : ['either install disk or diskSelector should be defined']),
    ...(isDouble ? ["install.extraKernelArgs and install.grubUseUKICmdline can't be used together"] : []),
  ];
}

function validateMachineRole(main: YamlMapping, role: string | null): readonly string[] {
  const key = getNestedString(main, 'machine', 'ca', 'key');
  if (role === 'worker') {
    return key === null ? [] : ['issuing Talos API CA key is not allowed on non-controlplane nodes (.machine.ca)'];
  }
  if (role !== 'controlplane') return [`unknown machine type "${role ?? ''}"`];
  return key === null ? ['issuing CA key is required for controlplane nodes (.machine.ca.key)'] : [];
}

function validateHostname(documents: readonly YamlMapping[]): readonly string[] {
  const own = documents.find((document) => getDocumentKind(document) === 'HostnameConfig');
  if (!own) return [];
  const main = documents.find((document) => getDocumentKind(document) === '');
  const hostname = getNestedString(own, 'hostname');
  const isBoth = hostname !== null && own.auto !== undefined && own.auto !== 'off';
  return [
    ...(hostname === null && own.auto === undefined ? ["either 'auto' or 'hostname' must be set"] : []),
    ...(isBoth ? ["'auto' and 'hostname' cannot be set at the same time"] : []),
    ...(getNestedValue(main, 'machine', 'features', 'stableHostname') === true
      ? ['stable hostname is already set in v1alpha1 config']
      : []),
    ...(getNestedString(main, 'machine', 'network', 'hostname') === null
      ? []
      : ['static hostname is already set in v1alpha1 config']),
  ];
}
