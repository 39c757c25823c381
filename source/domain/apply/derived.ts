import type { NodeRole } from '../cluster/nodes/node.ts';
import type { ConfigDifference } from '../drift/difference.ts';
import { listChangedFields, parseTalosMinor } from '../drift/meaning.ts';
import { matchSettings, matchSettingsOrParents } from '../talos/setting-places.ts';
import type { NodeConfigChange } from './change.ts';

const networkResourceTypes = 'linkstatuses nodeaddresses routestatuses';
const controlPlaneTypes = 'staticpods controllermanagerconfigs schedulerconfigs';

/**
 * Maps configuration fields to the resource types that Talos derives from them. A field may match several entries.
 * Talos renamed `kernelmodules` twice (see `getKernelModuleResourceType`).
 */
const resourceTypesByFieldPattern: readonly (readonly [place: RegExp, types: string])[] = [
  [matchSettingsOrParents('sysctls', 'sysfs'), 'kernelparamstatuses'],
  [matchSettings('kernel'), 'kernelmodules'],
  [matchSettings('naming'), 'hostnamestatuses nodenames'],
  [matchSettings('resolver'), 'resolverstatuses'],
  [matchSettings('time'), 'timeserverstatuses'],
  [matchSettings('interfaces', 'kubeSpan'), networkResourceTypes],
  [/^v1alpha1 machine\.features\.nodeAddressSortAlgorithm\b/, networkResourceTypes],
  [/^(BGPInstance|BlackholeRoute|Ethernet|MacVLAN|VRF|VXLAN|Veth)Config\b/, networkResourceTypes],
  [/^RoutingRuleConfig\b/, 'routingrulestatuses'],
  [/^Network(DefaultAction|LinkIngress|Rule)Config\b/, 'nftableschains'],
  [matchSettings('runtimeSpec', 'files', 'hosts'), 'etcfilestatuses'],
  [/^(CRI\w+|TrustedRoots)Config\b/, 'etcfilestatuses'],
  [matchSettings('registries'), 'etcfilestatuses registryconfigs'],
  [matchSettings('kubelet', 'credentialProviders', 'nodeIp'), 'kubeletspecs'],
  [matchSettingsOrParents('nodeLabels'), 'nodelabelspecs'],
  [matchSettingsOrParents('nodeAnnotations'), 'nodeannotationspecs'],
  [matchSettingsOrParents('nodeTaints', 'scheduling'), 'nodetaintspecs'],
  [matchSettings('talosApiNames', 'apiServerNames'), 'certsans'],
  [matchSettings('staticPods'), 'staticpods'],
  [matchSettings('apiServer', 'authentication', 'authorization', 'admission', 'auditPolicy'), controlPlaneTypes],
  [matchSettingsOrParents('controllerManager', 'scheduler', 'endpoint', 'apiServerPort'), controlPlaneTypes],
  [matchSettingsOrParents('clusterName', 'clusterNetwork', 'cloudProvider', 'kubeconfigLifetime'), controlPlaneTypes],
  [
    matchSettings('kubernetesCa', 'aggregatorCa', 'etcdCa', 'serviceAccount', 'secretsEncryption', 'joinToken'),
    controlPlaneTypes,
  ],
  // KubePrism changes the control plane pods' kubeconfigs, and `skipNodeRegistration` their advertised address.
  [matchSettings('kubePrism', 'skipRegistration'), controlPlaneTypes],
  [matchSettings('coreDns', 'cloudProvider', 'clusterNetwork', 'cni', 'proxy', 'joinToken'), 'manifests'],
  [matchSettings('inlineManifests', 'externalManifests', 'talosApiAccess'), 'manifests'],
  [matchSettings('etcd'), 'etcdspecs'],
  [matchSettings('diskEncryption'), 'volumestatuses'],
  [/^(v1alpha1 machine\.disks|\w*VolumeConfig)\b/, 'volumestatuses'],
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
