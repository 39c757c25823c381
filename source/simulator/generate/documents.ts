import { parseAllDocuments, stringify, type YAMLParseError } from 'yaml';

export type Fields = Readonly<Record<string, unknown>>;

export interface Problem {
  readonly problem: string;
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function valueAt(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce<unknown>((inner, name) => (isFields(inner) ? inner[name] : undefined), value);
}

export function textAt(value: unknown, ...path: readonly string[]): string | null {
  const found = valueAt(value, ...path);
  return typeof found === 'string' && found !== '' ? found : null;
}

/** Returns an empty string for the main (v1alpha1) document, which has no kind. */
export const getDocumentKind = (document: Fields): string => textAt(document, 'kind') ?? '';

/**
 * Parses a machine configuration or patch, and rejects fields and kinds that Talos does not know.
 * @param minor - the minor version of the Talos that reads it; omitted for talosctl, which serves all versions here
 */
export function parseDocuments(text: string, minor?: number): readonly Fields[] | Problem {
  const documents = parseAllDocuments(text);
  if (!Array.isArray(documents)) return [];
  const broken = documents.flatMap(({ errors }) => errors)[0];
  if (broken) return { problem: `decode error: ${formatGoYamlError(broken, text, minor)}` };
  const values: Fields[] = [];
  for (const [at, document] of documents.entries()) {
    const value: unknown = document.toJS();
    if (value === null) continue;
    if (!isFields(value)) return { problem: 'decode error: yaml: document is not a mapping' };
    values.push(value);
    const unknown = unknownIn(value, minor);
    if (unknown === null) continue;
    const line = documents[at]?.range[0] ?? 0;
    const kind = getDocumentKind(value);
    const name = kind === '' ? '/v1alpha1/' : `v1alpha1/${kind}/${textAt(value, 'name') ?? ''}`;
    const place = `${name} (line ${text.slice(0, line).split('\n').length})`;
    return { problem: `error decoding document ${place}: ${unknown}` };
  }
  return values;
}

function formatGoYamlError({ code, linePos, message }: YAMLParseError, text: string, minor = 13): string {
  const line = linePos?.[0].line ?? 1;
  if (code !== 'TAB_AS_INDENT') return `yaml: line ${line}: ${message.split('\n')[0]}`;
  const begun = /^\s*(?:- )*(?:[^\s:]+: +)?/.exec(text.split('\n')[line - 2] ?? '')?.[0] ?? '';
  const column = begun.length + 1;
  const doing = 'while scanning a plain scalar';
  const reason = 'found a tab character that violates indentation';
  return minor < 14
    ? `yaml: ${doing} at line ${line - 1}, column ${column}: line ${line}: ${reason}`
    : `go-yaml load error in scanner (${doing}) at L${line - 1}.C${column}-L${line}.C1: ${reason}`;
}

/** Words like "off" are quoted, because older parsers read them as false. */
const style = { indent: 4, lineWidth: 0, aliasDuplicateObjects: false, schema: 'yaml-1.1' } as const;

/** Uses the same format as Talos. */
export function writeDocuments(documents: readonly Fields[]): string {
  return documents.map((document) => stringify(document, style)).join('---\n');
}

const known: Readonly<Record<string, readonly string[]>> = {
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

/** These are the document kinds of Talos 1.13. */
const kinds =
  'BlackholeRouteConfig BondConfig BridgeConfig DHCPv4Config DHCPv6Config DummyLinkConfig EnvironmentConfig EthernetConfig EventSinkConfig ExistingVolumeConfig ExtensionServiceConfig ExternalVolumeConfig HCloudVIPConfig HostnameConfig ImageVerificationConfig KmsgLogConfig KubeSpanConfig KubeSpanEndpointsConfig Layer2VIPConfig LinkAliasConfig LinkConfig NetworkDefaultActionConfig NetworkRuleConfig OOMConfig PCIDriverRebindConfig RawVolumeConfig RegistryAuthConfig RegistryMirrorConfig RegistryTLSConfig ResolverConfig RoutingRuleConfig SideroLinkConfig StaticHostConfig SwapVolumeConfig TCPProbeConfig TimeSyncConfig TrustedRootsConfig UserVolumeConfig VLANConfig VRFConfig VolumeConfig WatchdogTimerConfig WireguardConfig ZswapConfig'.split(
    ' ',
  );

const newKinds =
  'BGPInstanceConfig CRIBaseRuntimeSpecConfig CRICustomizationConfig ContainerConfig DiscoveryIdentityConfig DiscoveryServiceConfig EtcFileConfig FilesystemScrubConfig FilesystemTrimConfig HTTPProbeConfig ImageCacheConfig KernelModuleConfig KubeAPIServerCAConfig KubeAPIServerConfig KubeAdmissionControlConfig KubeAggregatorCAConfig KubeAuditPolicyConfig KubeAuthenticationConfig KubeAuthorizerConfig KubeClusterConfig KubeControllerManagerConfig KubeCoreDNSConfig KubeCredentialProviderConfig KubeEtcdEncryptionConfig KubeExternalManifestConfig KubeFlannelCNIConfig KubeInlineManifestConfig KubeNetworkConfig KubeNodeConfig KubePrismConfig KubeProxyConfig KubeSchedulerConfig KubeServiceAccountConfig KubeStaticPodConfig KubeTalosAPIAccessConfig KubeletConfig LVMLogicalVolumeConfig LVMVolumeGroupConfig RAIDArrayConfig SecurityProfileConfig SysctlConfig SysfsConfig UdevRulesConfig UnattendedInstallConfig VethConfig'.split(
    ' ',
  );

/** Maps each main-document path that the simulator uses to the kind and field that replace it in Talos 1.14. */
const places: Readonly<Record<string, string>> = {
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

const nested = (steps: readonly string[], value: unknown): Fields =>
  steps.reduceRight<unknown>((inner, step) => ({ [step]: inner }), value) as Fields;

/** Returns the main document, with values from Talos 1.14 documents merged in at their old paths. */
export function buildMainDocument(documents: readonly Fields[]): Fields {
  const own = documents.find((document) => getDocumentKind(document) === '') ?? {};
  return Object.entries(places).reduce((main, [place, source]) => {
    const [kind, field = ''] = source.split(' ');
    const document = documents.find((one) => getDocumentKind(one) === kind);
    const value = valueAt(document, ...field.split('.'));
    return value === undefined ? main : mergedFields(main, nested(place.split('.'), value), '');
  }, own);
}

/** Returns Talos's error for the first unknown kind or section, or null if everything is known. */
function unknownIn(document: Fields, minor = 14): string | null {
  const kind = getDocumentKind(document);
  const isKnown = kinds.includes(kind) || (minor >= 14 && newKinds.includes(kind));
  if (kind !== '') return isKnown ? null : `"${kind}" "v1alpha1": not registered`;
  const unknown = Object.entries(known).flatMap(([path, names]) => {
    const steps = path === '' ? [] : path.split('.');
    const fields = valueAt(document, ...steps);
    if (!isFields(fields)) return [];
    const strange = Object.entries(fields).filter(([name]) => !names.includes(name) && name !== '$patch');
    if (strange.length === 0) return [];
    return [nested(steps, Object.fromEntries(strange))];
  });
  const [first] = unknown;
  return first === undefined ? null : `unknown keys found during decoding:\n${writeDocuments([first])}`;
}

/** A patch replaces these lists. It appends to all others. */
const replaced = ['cluster.network.podSubnets', 'cluster.network.serviceSubnets'];

/** The entries of these lists are merged by the field that identifies them. */
const named: Readonly<Record<string, string>> = {
  'machine.network.interfaces': 'interface',
  'cluster.apiServer.admissionControl': 'name',
};

const getDocumentKey = (document: Fields): string => `${getDocumentKind(document)}/${textAt(document, 'name') ?? ''}`;

const isDeletion = (value: unknown): boolean => isFields(value) && value.$patch === 'delete';

/** Matches documents by kind and name, as Talos does. */
export function patched(documents: readonly Fields[], patch: readonly Fields[]): readonly Fields[] {
  const result = [...documents];
  for (const one of patch) {
    const at = result.findIndex((document) => getDocumentKey(document) === getDocumentKey(one));
    const found = result[at];
    if (found === undefined) {
      if (!isDeletion(one)) result.push(one);
    } else result.splice(at, 1, ...(isDeletion(one) ? [] : [mergedFields(found, one, '')]));
  }
  return result;
}

function mergedFields(left: Fields, right: Fields, path: string): Fields {
  const result: Record<string, unknown> = { ...left };
  for (const [name, value] of Object.entries(right)) {
    if (isDeletion(value)) delete result[name];
    else result[name] = merged(result[name], value, path === '' ? name : `${path}.${name}`);
  }
  return result;
}

function merged(left: unknown, right: unknown, path: string): unknown {
  if (isFields(left) && isFields(right)) return mergedFields(left, right, path);
  if (!Array.isArray(left) || !Array.isArray(right) || replaced.includes(path)) return right ?? left;
  const by = named[path];
  return by === undefined ? [...left, ...right] : mergedLists(left, right, by, path);
}

function mergedLists(
  left: readonly unknown[],
  right: readonly unknown[],
  by: string,
  path: string,
): readonly unknown[] {
  const result = [...left];
  for (const one of right) {
    const name = textAt(one, by);
    const at = result.findIndex((other) => name !== null && textAt(other, by) === name);
    const found = result[at];
    if (isFields(found) && isFields(one)) result[at] = mergedFields(found, one, path);
    else result.push(one);
  }
  return result;
}

/** Returns the errors that Talos finds in a complete configuration, or none if it is valid. */
export function validateTalosDocuments(documents: readonly Fields[], mode: string): readonly string[] {
  if (!documents.some((document) => getDocumentKind(document) === '')) return [];
  const main = buildMainDocument(documents);
  if (!isFields(main.machine)) return ['machine instructions are required'];
  const role = textAt(main, 'machine', 'type');
  return [
    ...clusterProblems(main),
    ...(mode === 'metal' ? installProblems(main) : []),
    ...(textAt(main, 'machine', 'ca', 'crt') === null
      ? ['issuing CA or some accepted CAs are required (.machine.ca, machine.acceptedCAs)']
      : []),
    ...roleProblems(main, role),
    ...hostnameProblems(documents),
    ...documents.flatMap((one) => bothForms(documents, getDocumentKind(one))),
  ];
}

/** Each kind conflicts with a section of the old format, given by its name in Talos's error and its path. */
const excluded: Readonly<Record<string, readonly [words: string, place: string]>> = {
  KubeletConfig: ['kubelet config', 'machine.kubelet'],
  KubeAPIServerConfig: ['kube-apiserver config', 'cluster.apiServer'],
  KubeControllerManagerConfig: ['kube-controller-manager config', 'cluster.controllerManager'],
  KubeSchedulerConfig: ['kube-scheduler config', 'cluster.scheduler'],
  KubeServiceAccountConfig: ['service account', 'cluster.serviceAccount'],
  KubeAPIServerCAConfig: ['kube-apiserver CA', 'cluster.ca'],
};

function bothForms(documents: readonly Fields[], kind: string): readonly string[] {
  const [label, place = ''] = excluded[kind] ?? [];
  const old = documents.find((one) => getDocumentKind(one) === '');
  const isBoth = label !== undefined && valueAt(old, ...place.split('.')) !== undefined;
  return isBoth ? [`${label} is already set in v1alpha1 config (.${place})`] : [];
}

function clusterProblems(main: Fields): readonly string[] {
  if (!isFields(main.cluster)) return ['cluster instructions are required'];
  const endpoint = textAt(main, 'cluster', 'controlPlane', 'endpoint');
  return endpoint === null ? ['cluster controlplane endpoint is required'] : [];
}

function installProblems(main: Fields): readonly string[] {
  const install = valueAt(main, 'machine', 'install');
  if (!isFields(install)) return ['install instructions are required in "metal" mode'];
  const isGiven = textAt(install, 'disk') !== null || isFields(install.diskSelector);
  const isDouble = Array.isArray(install.extraKernelArgs) && install.grubUseUKICmdline === true;
  return [
    ...(isGiven ? [] : ['either install disk or diskSelector should be defined']),
    ...(isDouble ? ["install.extraKernelArgs and install.grubUseUKICmdline can't be used together"] : []),
  ];
}

function roleProblems(main: Fields, role: string | null): readonly string[] {
  const key = textAt(main, 'machine', 'ca', 'key');
  if (role === 'worker') {
    return key === null ? [] : ['issuing Talos API CA key is not allowed on non-controlplane nodes (.machine.ca)'];
  }
  if (role !== 'controlplane') return [`unknown machine type "${role ?? ''}"`];
  return key === null ? ['issuing CA key is required for controlplane nodes (.machine.ca.key)'] : [];
}

function hostnameProblems(documents: readonly Fields[]): readonly string[] {
  const own = documents.find((document) => getDocumentKind(document) === 'HostnameConfig');
  if (!own) return [];
  const main = documents.find((document) => getDocumentKind(document) === '');
  const hostname = textAt(own, 'hostname');
  const isBoth = hostname !== null && own.auto !== undefined && own.auto !== 'off';
  return [
    ...(hostname === null && own.auto === undefined ? ["either 'auto' or 'hostname' must be set"] : []),
    ...(isBoth ? ["'auto' and 'hostname' cannot be set at the same time"] : []),
    ...(valueAt(main, 'machine', 'features', 'stableHostname') === true
      ? ['stable hostname is already set in v1alpha1 config']
      : []),
    ...(textAt(main, 'machine', 'network', 'hostname') === null
      ? []
      : ['static hostname is already set in v1alpha1 config']),
  ];
}
