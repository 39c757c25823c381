import { splitIntoWords } from '../doctor/differences/mentions.ts';
import type { ConfigDifference, ConfigDocument, KeyPathSegment } from '../drift/difference.ts';
import { isSecretFieldName } from '../secrets/secret-names.ts';
import { formatFieldKey, matchSettings } from '../talos/setting-places.ts';

// Chooses the settings for a short report, and says which of their values it may show.

export interface SharedSetting extends Pick<ConfigDifference, 'kind' | 'name' | 'path'> {
  /** A list of plain values counts as one setting. */
  readonly values: readonly unknown[];
}

const isNested = (value: unknown): value is object => typeof value === 'object' && value !== null;

function listLeaves(place: Omit<SharedSetting, 'values'>, value: unknown): readonly SharedSetting[] {
  const into = (step: KeyPathSegment, inner: unknown) => listLeaves({ ...place, path: [...place.path, step] }, inner);
  if (!isNested(value)) return value === null ? [] : [{ ...place, values: [value] }];
  if (!Array.isArray(value)) return Object.entries(value).flatMap(([key, inner]) => into(key, inner));
  if (value.some(isNested)) return value.flatMap((inner, index) => into({ label: String(index), index }, inner));
  return value.length === 0 ? [] : [{ ...place, values: value }];
}

function flattenDocument({ kind, name, value }: ConfigDocument): readonly SharedSetting[] {
  const { apiVersion: _version, kind: _kind, name: _name, ...fields } = value;
  const leaves = listLeaves({ kind, name, path: [] }, fields);
  // Some documents, such as that of a kernel module, have only their name.
  return leaves.length === 0 && name !== null ? [{ kind, name, path: [], values: [] }] : leaves;
}

/** Every cluster has its own names, keys and versions. */
const identityPatterns = [
  matchSettings('naming', 'talosApiNames', 'apiServerNames', 'clusterName', 'clusterId', 'clusterSecret', 'joinToken'),
  matchSettings('kubernetesCa', 'aggregatorCa', 'etcdCa', 'serviceAccount', 'secretsEncryption', 'installImage'),
  /^v1alpha1 (?:version|machine\.(?:type|token|ca)\b)/,
];

/** What `talosctl gen config` writes, in any form and version, as the end of "KEY=VALUE". */
const defaultPatterns = [
  /\b(?:debug|wipe)=false$/,
  /\b(?:persist|rbac|apidCheckExtKeyUsage|diskQuotaSupport|forwardKubeDNSToHost|grubUseUKICmdline|workloadIsolation)=true$/,
  /\b(?:defaultRuntimeSeccompProfileEnabled|disableManifestsDirectory|disablePodSecurityPolicy|readinessCheck)=true$/,
  /\b(?:(?:kubePrism|hostDNS|discovery|anonymous|KubeCoreDNSConfig).enabled|kubernetes\.disabled|mount\.secure)=true$/,
  /\b(?:port=7445|backendPort=4789|healthzPort=8081|backendType=vxlan|type=(?:Node|RBAC)|interval=(?:168h0m|30m)0s)$/,
  /\breserved\.memory=512Mi$/,
  /\b(?:dnsDomain=cluster\.local|podSubnets=10\.244\.0\.0\/16|serviceSubnets=10\.96\.0\.0\/12)$/,
  /\b(?:disk=\/dev\/sda|match=disk\.dev_path == "\/dev\/sda"|endpoint=https:\/\/discovery\.talos\.dev\/)$/,
  /\bimage=[^/]+\/(?:siderolabs\/kubelet|kube-[a-z-]+):v[\w.-]+$/,
  /\/(?:exclude-from-external-load-balancers=|control-plane=(?:NoSchedule)?)$/,
  /\b(?:(?:audit|warn)=restricted|enforce=baseline|version=latest|namespaces=kube-system|name=PodSecurity|level=Metadata)$/,
  /\b(?:(?:apiVersion|kind)=.*|conditions\.path=\/(?:live|ready|health)z)$/,
];

export const listChangedSettings = (documents: readonly ConfigDocument[]): readonly SharedSetting[] =>
  documents.flatMap(flattenDocument).filter((setting) => {
    const key = formatFieldKey(setting);
    return (
      !identityPatterns.some((pattern) => pattern.test(key)) &&
      !defaultPatterns.some((pattern) => pattern.test(`${key}=${setting.values.join()}`))
    );
  });

/** Whatever stands below these is the user's own text, even a number. */
const freeTextPattern =
  /\b(?:env|environment|variables|pods?|auth|serial|\w*(?:[Ll]abels|[Aa]nnotations|[Hh]eaders))\b|^RegistryAuth/;

/** Switches, numbers, sizes, durations and addresses. The report replaces the public ones. */
const plainValuePatterns = [
  /^(?:|true|false|on|off|[YN])$/,
  /^(?:-?\d{1,11}(?:[KMGT]i?B?|ms|[mhs%]|[ .]|$)){1,4}$/,
  /^!?(?:\d{1,3}(?:\.\d{1,3}){3}(?::\d+)?|(?:[\da-f]{0,4}:){2,7}[\da-f]{0,4})(?:\/\d+)?$/,
];
const isPlainValue = (text: string): boolean => plainValuePatterns.some((pattern) => pattern.test(text));

/** These keys take the name of a mode, a device, a module or a mount. */
const wordKeyPattern =
  /\b(?:\w*(?:[Mm]ode|[Tt]ype|[Pp]olicy)|name|op|provider|protocol|ingress|interfaces?|links?|parent|driver|disk|device|options|enforce|lacpRate|destination|source|(?:mount|host)Path|mountpoint|files\.path)$/;
const argumentKeyPattern = /\b(?:extraKernelArgs|parameters|feature-gates)$/;
/** The kernel's own switches that take a word. */
const wordArgumentPattern =
  /^-?(?:console|\w*iommu|\w+_pstate|pci\w*|mitigations|\w+[._]blacklist|cpufreq\.\w+|talos\.platform)$/;

const withheld = '…';

function getShownArgument(argument: string): string {
  const [, name = '', value = ''] = /^([\w.-]+)(?:=(.*))?$/.exec(argument) ?? [];
  if (name === '') return withheld;
  const isAllowed = isPlainValue(value) || (wordArgumentPattern.test(name) && /^[\w,]+$/.test(value));
  return isAllowed ? argument : `${name}=${withheld}`;
}

function getShownValue(key: string, value: unknown): string {
  const text = String(value);
  if (freeTextPattern.test(key) || isSecretFieldName(key.split(/[ .]/).at(-1) ?? '')) return withheld;
  if (isPlainValue(text)) return text || '""';
  if (argumentKeyPattern.test(key))
    return text
      .split(/ |,(?=\w+=)/)
      .map(getShownArgument)
      .join(' ');
  const url = text.includes('://') && URL.parse(text);
  if (url) return `${url.protocol}//${url.host}${url.pathname.length > 1 ? `/${withheld}` : ''}`;
  if (key.endsWith('image')) return withheld + (/:v?\d[\d.]*$/.exec(text)?.[0] ?? '');
  return wordKeyPattern.test(key) && /^[\w./-]{1,60}$/.test(text) ? text : withheld;
}

/** A value that no rule allows becomes "…". */
export const listShownValues = (setting: SharedSetting): readonly string[] =>
  setting.values.map((value) => getShownValue(formatFieldKey(setting), value));

/** These change how every pod runs, and no error names them. */
const farReachingPatterns = [
  matchSettings('sysctls', 'sysfs', 'kernel', 'clusterNetwork', 'cni', 'proxy', 'nodeIp', 'kubeSpan', 'hostDns'),
  matchSettings('kubePrism', 'kubeletFlags', 'kubeletConfig', 'runtimeSpec'),
  /\b(?:extraKernelArgs|mtu)$|^Network(?:Rule|DefaultAction)Config/,
];
const vagueWords = [
  'machine',
  'cluster',
  'config',
  'extra',
  'args',
  'name',
  'node',
  'kube',
  'enabled',
  'v1alpha1',
  'com',
];

export interface RelatedSetting extends SharedSetting {
  /** None of the healthy nodes that were read has it. */
  readonly isUnique: boolean;
}

const toKey = (setting: SharedSetting): string => `${formatFieldKey(setting)} ${setting.name} ${setting.values}`;

/**
 * Returns the settings that the errors name, that the peers lack, or that affect all pods, in that order.
 * Without an error, any setting may matter.
 * @param peers - the changed settings of healthy nodes with the same role
 */
export function findRelatedSettings(
  changed: readonly SharedSetting[],
  errors: string,
  peers: readonly (readonly SharedSetting[])[],
): readonly RelatedSetting[] {
  const named = splitIntoWords(errors.replaceAll('apiserver', 'api server'));
  const usual = new Set(peers.flat().map(toKey));
  const rated = changed.map((setting) => {
    const key = formatFieldKey(setting);
    const words = [...splitIntoWords(`${key} ${setting.name ?? ''}`)].filter((word) => !vagueWords.includes(word));
    const isQuoted = setting.values.some((value) => String(value).length > 5 && errors.includes(String(value)));
    const mentions = words.filter((word) => named.has(word)).length + 2 * Number(isQuoted);
    const isUnique = peers.length > 0 && !usual.has(toKey(setting));
    const score =
      3 * mentions + 2 * Number(isUnique) + Number(farReachingPatterns.some((pattern) => pattern.test(key)));
    return { setting: { ...setting, isUnique }, score };
  });
  return rated
    .filter(({ score }) => score > 0 || errors === '')
    .sort((a, b) => b.score - a.score)
    .map(({ setting }) => setting);
}
