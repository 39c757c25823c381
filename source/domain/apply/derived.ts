import type { NodeRole } from '../cluster/nodes/node.ts';
import type { ConfigDifference } from '../drift/difference.ts';
import { listChangedFields, parseTalosMinor } from '../drift/meaning.ts';
import type { NodeConfigChange } from './change.ts';

const networkResourceTypes = 'linkstatuses nodeaddresses routestatuses';
const controlPlaneTypes = 'staticpods controllermanagerconfigs schedulerconfigs';

/**
 * Maps configuration fields to the resource types that Talos derives from them. A field may match several entries.
 * Talos renamed `kernelmodules` twice (see `getKernelModuleResourceType`).
 */
const resourceTypesByFieldPattern: readonly (readonly [place: RegExp, types: string])[] = [
  [/^(v1alpha1 machine\.sys(ctls|fs)|Sys(ctl|fs)Config)\b/, 'kernelparamstatuses'],
  [/^(v1alpha1 machine\.kernel|KernelModuleConfig)\b/, 'kernelmodules'],
  [/^(v1alpha1 machine\.network\.hostname|HostnameConfig)\b/, 'hostnamestatuses nodenames'],
  [/^(v1alpha1 machine\.network\.(nameservers|\w*earchDomains?)|ResolverConfig)\b/, 'resolverstatuses'],
  [/^(v1alpha1 machine\.time|TimeSyncConfig)\b/, 'timeserverstatuses'],
  [/^v1alpha1 machine\.(network\.(interfaces|kubespan)|features\.nodeAddressSortAlgorithm)\b/, networkResourceTypes],
  [
    /^(BGPInstance|Bond|Bridge|DHCPv\d|DummyLink|Ethernet|HCloudVIP|Layer2VIP|Link|LinkAlias)Config\b/,
    networkResourceTypes,
  ],
  [/^(BlackholeRoute|KubeSpan|VLAN|VRF|Veth|Wireguard)Config\b/, networkResourceTypes],
  [/^RoutingRuleConfig\b/, 'routingrulestatuses'],
  [/^Network(DefaultAction|Rule)Config\b/, 'nftableschains'],
  [/^v1alpha1 machine\.(baseRuntimeSpecOverrides|files|network\.extraHostEntries)\b/, 'etcfilestatuses'],
  [/^(CRI\w+|EtcFile|StaticHost|TrustedRoots)Config\b/, 'etcfilestatuses'],
  [/^(v1alpha1 machine\.registries|Registry\w+Config)\b/, 'etcfilestatuses registryconfigs'],
  [/^(v1alpha1 machine\.kubelet|KubeletConfig|KubeCredentialProviderConfig)\b/, 'kubeletspecs'],
  [/^(v1alpha1 machine\.nodeLabels|KubeNodeConfig)\b/, 'nodelabelspecs'],
  [/^(v1alpha1 machine\.nodeAnnotations|KubeNodeConfig)\b/, 'nodeannotationspecs'],
  [/^(v1alpha1 (machine\.nodeTaints|cluster\.allowScheduling\w+)|KubeNodeConfig)\b/, 'nodetaintspecs'],
  [/^v1alpha1 (machine|cluster\.apiServer)\.certSANs\b/, 'certsans'],
  [/^(v1alpha1 machine\.pods|KubeStaticPodConfig)\b/, 'staticpods'],
  [
    /^v1alpha1 (machine\.controlPlane|cluster\.(?!allow|coreDNS|discovery|etcd|id\b|proxy|secret\b|\w+Manifests))/,
    controlPlaneTypes,
  ],
  [/^Kube(A|Cluster|ControllerManager|EtcdEncryption|Network|Scheduler|ServiceAccount)\w*Config\b/, controlPlaneTypes],
  // KubePrism changes the control plane pods' kubeconfigs, and `skipNodeRegistration` their advertised address.
  [/^(v1alpha1 machine\.features\.kubePrism|KubePrismConfig)\b/, controlPlaneTypes],
  [/^(v1alpha1 machine\.kubelet\.|KubeNodeConfig )skipNodeRegistration\b/, controlPlaneTypes],
  [/^v1alpha1 cluster\.(coreDNS|externalCloudProvider|network|proxy|token|\w+Manifests)\b/, 'manifests'],
  [/^Kube(CoreDNS|ExternalManifest|FlannelCNI|InlineManifest|Network|Proxy|TalosAPIAccess)Config\b/, 'manifests'],
  [/^v1alpha1 cluster\.etcd\b/, 'etcdspecs'],
  [/^(v1alpha1 machine\.(disks|systemDiskEncryption)|\w*VolumeConfig)\b/, 'volumestatuses'],
  [/^ExtensionServiceConfig\b/, 'extensionserviceconfigstatuses'],
  [/^WatchdogTimerConfig\b/, 'watchdogtimerstatuses'],
];

/**
 * The values that Talos derives from a configuration, e.g. "kernelparamstatuses proc.sys.vm.swappiness: current" →
 * "60". Secrets are hidden, so their changes are not detected. Each type has at most 5000 values.
 */
export type DerivedValuesByPath = ReadonlyMap<string, string>;

/** The value at this path changes whenever Talos rewrites the files that a static pod reads. */
export const podInputsPath = 'inputs';

function getKernelModuleResourceType(talosVersion: string | null): string {
  const minor = parseTalosMinor(talosVersion) ?? Number.POSITIVE_INFINITY;
  if (minor >= 14) return 'kernelmodulestatuses';
  return minor >= 11 ? 'loadedkernelmodules' : 'kernelmodulespecs';
}

/**
 * Returns the `talosctl get` types that show the effect of these differences. Older Talos versions lack some.
 * @param talosVersion - the node's version, or null if it is unknown
 */
export function listAffectedResourceTypes(
  differences: readonly ConfigDifference[],
  talosVersion: string | null,
): readonly string[] {
  const paths = differences.flatMap(listChangedFields);
  const matches = resourceTypesByFieldPattern.filter(([pattern]) => paths.some((path) => pattern.test(path)));
  const types = new Set(matches.flatMap(([, names]) => names.split(' ')));
  return [...types].map((type) => (type === 'kernelmodules' ? getKernelModuleResourceType(talosVersion) : type));
}

/** `control plane` means the static pods that Talos creates, and `own` those listed in the configuration. */
export type StaticPodGroups = readonly ('control plane' | 'own')[];

/** Returns the static pods that a trial of the change may restart. */
export function listAffectedStaticPods(
  { differences, withMoves, method }: NodeConfigChange,
  role: NodeRole | null,
): StaticPodGroups {
  const paths = method === 'trial' ? (withMoves ?? differences).flatMap(listChangedFields) : [];
  const affects = (resourceTypes: string): boolean =>
    resourceTypesByFieldPattern.some(
      ([pattern, types]) => types === resourceTypes && paths.some((path) => pattern.test(path)),
    );
  return [
    ...(role !== 'worker' && affects(controlPlaneTypes) ? ['control plane' as const] : []),
    ...(affects('staticpods') ? ['own' as const] : []),
  ];
}

/** A type that is not listed here is shown under its own name. */
const titleByResourceType: Readonly<Record<string, string>> = {
  certsans: 'certificate',
  controllermanagerconfigs: 'settings of',
  etcdspecs: '',
  etcfilestatuses: '/etc file',
  extensionserviceconfigstatuses: 'extension service',
  hostnamestatuses: '',
  kernelmodulespecs: 'kernel module',
  kernelmodulestatuses: 'kernel module',
  kernelparamstatuses: '',
  kubeletspecs: '',
  linkstatuses: 'link',
  loadedkernelmodules: 'kernel module',
  manifests: 'manifest',
  nodeaddresses: 'addresses',
  nodeannotationspecs: 'node annotation',
  nodelabelspecs: 'node label',
  nodenames: '',
  nodetaintspecs: 'node taint',
  registryconfigs: '',
  resolverstatuses: '',
  routestatuses: 'route',
  schedulerconfigs: 'settings of',
  staticpods: 'static pod',
  timeserverstatuses: '',
  volumestatuses: 'volume',
};

/** These field names are not shown, because each is the only field of its resource. */
const soleFieldPattern = /^(current|specVersion|state|value)?$/;

const getResourceKey = (key: string): string => key.slice(0, key.indexOf(': '));

function formatChangeSubject(key: string): string {
  const [, type = '', id = '', field = ''] = /^(\S+) (.*?)(?:: (.*))?$/s.exec(key) ?? [];
  const name = id.replace(/^(proc\.)?sys\./, '');
  const isNamed = soleFieldPattern.test(field) || field.toLowerCase() === id.toLowerCase();
  return [titleByResourceType[type] ?? type, name, isNamed ? '' : field].filter((part) => part !== '').join(' ');
}

/** An unset kernel parameter has no resource, so its value is the default that the `other` reading reports. */
const getValueOrDefault = (derived: DerivedValuesByPath, other: DerivedValuesByPath, key: string): string | undefined =>
  derived.get(key) ?? (key.endsWith(': current') ? other.get(key.replace(/current$/, 'default')) : undefined);

/** Matches a checksum that replaces a hidden text, or follows the start of a truncated one. */
const checksumSuffixPattern = /(?:^|(?<=… ))#[\da-f]+$/;

function describeValueChange(key: string, was = '', is = ''): string {
  const subject = formatChangeSubject(key);
  if (checksumSuffixPattern.test(was) && checksumSuffixPattern.test(is)) return `${subject}: changed`;
  const [before, after] = [was, is].map((text) => text.replace(checksumSuffixPattern, '').trimEnd());
  if (was === '' && after === '') return `${subject}: new`;
  if (is === '' && before === '') return `${subject}: removed`;
  return `${subject}: ${before || 'none'} → ${after || 'none'}`;
}

/**
 * Lists the derived values that have changed, e.g. "vm.swappiness: 60 → 10".
 * @param before - two readings, older first. Values that differ between them change on their own and are ignored.
 */
export function describeDerivedChanges(
  before: readonly [DerivedValuesByPath, DerivedValuesByPath],
  now: DerivedValuesByPath,
): readonly string[] {
  const [older, last] = before;
  const changes = [...new Set([...last.keys(), ...now.keys()])]
    .filter((key) => older.get(key) === last.get(key) && !/^kernelparamstatuses .*: default$/.test(key))
    .map((key) => ({ key, was: getValueOrDefault(last, now, key), is: getValueOrDefault(now, last, key) }))
    .filter(({ was = '', is = '' }) => was !== is);
  const [known, present] = [last, now].map((derived) => new Set([...derived.keys()].map(getResourceKey)));
  return [...Map.groupBy(changes, ({ key }) => getResourceKey(key))].flatMap(([resource, matches]) => {
    if (matches.length > 1 && !known?.has(resource)) return [`${formatChangeSubject(resource)}: new`];
    if (matches.length > 1 && !present?.has(resource)) return [`${formatChangeSubject(resource)}: removed`];
    const shown = matches.filter(({ key }) => !key.endsWith(`: ${podInputsPath}`));
    if (shown.length === 0)
      return [`${formatChangeSubject(resource)}: restarts with new configuration files or secrets`];
    return shown.map(({ key, was, is }) => describeValueChange(key, was, is));
  });
}
