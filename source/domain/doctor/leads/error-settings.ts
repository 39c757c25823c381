import { getLastValue } from '../../base/loaded.ts';
import { isControlPlane } from '../../cluster/nodes/node-facts.ts';
import { hasTrait } from '../../cluster/status/finding-kinds.ts';
import { formatConfigLocation } from '../../drift/difference.ts';
import { findSubstitute, nameUsedPlace } from '../../talos/setting-advice.ts';
import type { SettingDocuments } from '../../talos/setting-places.ts';
import type { MachineSetting } from '../../talos/setting-table.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { type DoctorFinding, getMainNode, joinQuotes, withRemedy } from '../finding.ts';
import { shortenQuote } from '../logs/evidence-line.ts';
import { listNamedSettings, mentions, type NamedSetting } from './setting-names.ts';

// An error names things. Each is looked up in the node's configuration and in the user's folder, whatever the finding.

type Evidence = NonNullable<DoctorFinding['evidence']>;

export interface SettingSources {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  /** What the user's folder has for a node, by its address. */
  readonly folderSettings?: ReadonlyMap<string, readonly NamedSetting[]> | undefined;
}

/** Returns the node in whose configuration to look. For a problem of the whole cluster, that is a control plane. */
export function findConfiguredNode(finding: DoctorFinding, nodes: readonly DiagnosedNode[]): DiagnosedNode | undefined {
  if (hasTrait(finding.name, 'names no setting')) return undefined;
  const address = getMainNode(finding);
  return nodes.find(
    ({ node }) =>
      node.contact.state === 'answering' && (address === null ? isControlPlane(node) : node.address === address),
  );
}

/** A controller is named after the setting that it applies: cri.ImageCacheConfigController after imageCache. */
function joinErrors(finding: DoctorFinding): string {
  const quotes = joinQuotes(finding);
  const stems = [...quotes.matchAll(/\b[a-z\d]+\.([A-Z])(\w+?)(?:Config|Spec|Status)?Controller\b/g)];
  return [quotes, ...stems.map(([, first = '', rest]) => first.toLowerCase() + rest)].join('\n');
}

const maxSettings = 2;

const isSameDocument = (a: NamedSetting, b: NamedSetting): boolean => a.kind === b.kind && a.name === b.name;

/** The longest name says most. A document or a parent of a setting that is quoted already adds nothing. */
function findMentioned(settings: readonly NamedSetting[], errors: string): readonly NamedSetting[] {
  const found = settings.filter(({ holds }) => mentions(errors, holds)).sort((a, b) => b.holds.length - a.holds.length);
  const isRelated = (a: NamedSetting, b: NamedSetting): boolean =>
    (isSameDocument(a, b) && a.name !== null) || formatConfigLocation(a).startsWith(formatConfigLocation(b));
  return found
    .filter((setting, at) => !found.slice(0, at).some((other) => isRelated(other, setting)))
    .slice(0, maxSettings);
}

function formatSetting(setting: NamedSetting, folder: readonly NamedSetting[]): string {
  const { value, holds } = setting;
  const text = shortenQuote(typeof value === 'string' ? value : JSON.stringify(value));
  const listKeys = ({ path }: NamedSetting): string => path.filter((step) => typeof step === 'string').join();
  const place = folder.find(
    (namedSetting) =>
      namedSetting.holds === holds &&
      isSameDocument(namedSetting, setting) &&
      listKeys(namedSetting) === listKeys(setting),
  )?.place;
  return `${formatConfigLocation(setting)}: ${text || '""'}${place ? ` (${place.file}:${place.line})` : ''}`;
}

interface RequiredSetting {
  /** The first group is the name. */
  readonly error: RegExp;
  /** The last key of the setting that must hold it, or a folder above it. */
  readonly key: string;
  /** Talos provides these by itself. */
  readonly builtIn?: RegExp;
  /** Returns undefined if the finding is not about the component that needs it. */
  readonly getSetting: (finding: DoctorFinding) => MachineSetting | undefined;
  readonly describe: (place: string, name: string) => string;
}

const volumesByStaticPod: Readonly<Record<string, MachineSetting>> = {
  'static-pod:kube-apiserver': 'apiServerVolumes',
  'static-pod:kube-controller-manager': 'controllerManagerVolumes',
  'static-pod:kube-scheduler': 'schedulerVolumes',
};

/** The kubelet and the static pods run in containers, and see only what Talos mounts there (services/kubelet.go). */
const requiredSettings: readonly RequiredSetting[] = [
  {
    error: /(?:hostPath type check failed: |\bpath \\?"(?=\S+ does not exist)|subPath.*\blstat )(\/[\w./-]+)/,
    key: 'destination',
    builtIn:
      /^\/(?:dev|sys|run|lib\/modules|etc\/(?:kubernetes|cni)|var\/(?:run|mnt|lib\/(?:kubelet|containerd)|log\/(?:pods|containers)))(?:\/|$)/,
    getSetting: () => 'kubeletMounts',
    describe: (place, path) => `${place} lacks ${path}, so the kubelet cannot see it`,
  },
  {
    error: /\b(?:open|stat) (\/[\w./-]+): no such file/,
    key: 'mountPath',
    builtIn: /^\/system\//,
    getSetting: ({ key }) => volumesByStaticPod[key],
    describe: (place, path) => `${place} lacks ${path}, so the pod cannot see it`,
  },
  {
    error: /\b[Mm]odule \\?"?(\w+)\\?"? not found/,
    key: 'name',
    getSetting: () => 'kernelModules',
    describe: (place, name) => `${place} lacks ${name}`,
  },
  {
    error: /forbidden sysctl: \\?"([\w.]+)/,
    key: 'allowedUnsafeSysctls',
    getSetting: () => 'kubeletConfig',
    describe: (place, name) => `allowedUnsafeSysctls in ${place} lacks ${name}`,
  },
];

/** Lists the texts below each key of this name, however deep. */
function listValuesOfKey(value: unknown, key: string): readonly unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([own, inner]) => (own === key ? [inner].flat() : listValuesOfKey(inner, key)));
}

/** A folder covers what is in it, and "net.*" what begins so. */
const covers = (held: string, name: string): boolean =>
  `${name}/`.startsWith(held.endsWith('*') ? held.slice(0, -1) : held.replace(/\/?$/, '/'));

const labels = { node: 'setting', folder: 'in your folder', missing: 'missing', substitute: 'instead' };

function listMissing(finding: DoctorFinding, documents: SettingDocuments, errors: string): Evidence {
  return requiredSettings.flatMap(({ error, key, builtIn, getSetting, describe }) => {
    const name = error.exec(errors)?.[1];
    const setting = getSetting(finding);
    if (name === undefined || !setting || builtIn?.test(name)) return [];
    if (listValuesOfKey(documents, key).some((setting) => covers(String(setting), name))) return [];
    const substitute = findSubstitute(setting, documents);
    const place = substitute ? 'the container' : nameUsedPlace(setting, { version: null, documents });
    return [
      { label: labels.missing, text: describe(place, name) },
      ...(substitute ? [{ label: labels.substitute, text: substitute }] : []),
    ];
  });
}

export const quotesSettingValue = ({ label, hasSettings }: Evidence[number]): boolean =>
  hasSettings ?? [labels.node, labels.folder].includes(label);

/** Quotes the settings that hold what a finding's errors name, and names those that should and do not. */
export function followErrorToSettings(
  finding: DoctorFinding,
  { diagnosedNodes, folderSettings }: SettingSources,
): Evidence {
  const own = findConfiguredNode(finding, diagnosedNodes);
  if (!own) return [];
  const errors = joinErrors(finding);
  const documents = getLastValue(own.getReading('settings'));
  const folder = folderSettings?.get(own.node.address) ?? [];
  const found = findMentioned(documents ? listNamedSettings(documents) : folder, errors);
  return [
    ...found.map((setting) => ({
      label: documents ? labels.node : labels.folder,
      text: formatSetting(setting, folder),
    })),
    ...(documents ? listMissing(finding, documents, errors) : []),
  ];
}

/** A name that a setting lacks is a cause, and a setting that the error names is a lead, unless the finding knows better. */
export function withSettingRemedy(finding: DoctorFinding): DoctorFinding {
  const { isCauseUnknown, evidence = [] } = finding;
  if (!isCauseUnknown) return finding;
  if (!evidence.some(({ label }) => label === labels.missing)) {
    const isNamed = evidence.some(({ label }) => label === labels.node);
    return isNamed
      ? { ...finding, next: `${finding.next} If the setting that the error names is new, undo it.` }
      : finding;
  }
  const substitute = evidence.find(({ label }) => label === labels.substitute);
  const next =
    substitute?.text ?? 'Add what is missing to the machine config. For a path, a directory above it will do.';
  return withRemedy({ ...finding, evidence: evidence.filter((item) => item !== substitute) }, { next });
}

/** The folder is worth reading if it can place a setting, or must stand in for the node's configuration. */
export function listNodesToLocate(
  causes: readonly DoctorFinding[],
  nodes: readonly DiagnosedNode[],
): readonly string[] {
  return causes.flatMap((cause) => {
    const own = findConfiguredNode(cause, nodes);
    const isUnread = own?.getReading('settings').status === 'failed';
    return own && (isUnread || followErrorToSettings(cause, { diagnosedNodes: nodes }).length > 0)
      ? own.node.address
      : [];
  });
}
