import { isFields } from '../fields.ts';
import { fieldsOfKind, type KnownField } from '../tabs/known-fields.ts';
import { hiddenMark, shownField } from '../tabs/secrets.ts';
import type { ConfigurationDocument, Difference, KeyStep } from './difference.ts';
import { pairEntries } from './layers.ts';
import { isOpenValue, isSameValue, type PublicKeyGetter } from './open-values.ts';

/**
 * Talos uses these values for missing fields, so writing them out changes nothing. Defaults that are false, empty or
 * zero need no entry. The source is pkg/machinery/config/types in Talos 1.6 to 1.14.
 */
const defaults: Readonly<Record<string, unknown>> = {
  'v1alpha1.persist': true,
  'v1alpha1.machine.features.rbac': true,
  'v1alpha1.machine.features.stableHostname': true,
  'v1alpha1.machine.features.apidCheckExtKeyUsage': true,
  'v1alpha1.machine.features.nodeAddressSortAlgorithm': 'v1',
  'v1alpha1.machine.features.kubePrism.port': 7445,
  'v1alpha1.machine.network.interfaces.dhcpOptions.ipv4': true,
  'v1alpha1.machine.network.interfaces.bond.useCarrier': true,
  'v1alpha1.machine.network.interfaces.bridge.stp.enabled': true,
  'v1alpha1.cluster.controlPlane.localAPIServerPort': 6443,
  'v1alpha1.cluster.network.dnsDomain': 'cluster.local',
  'v1alpha1.cluster.network.podSubnets': ['10.244.0.0/16'],
  'v1alpha1.cluster.network.serviceSubnets': ['10.96.0.0/12'],
  'v1alpha1.cluster.network.cni.name': 'flannel',
  'v1alpha1.cluster.discovery.registries.service.endpoint': 'https://discovery.talos.dev/',
  'v1alpha1.cluster.adminKubeconfig.certLifetime': '8760h0m0s',
  'KubeAPIServerConfig.startupProbes': true,
  'KubeControllerManagerConfig.enabled': true,
  'KubeSchedulerConfig.enabled': true,
  'KubeProxyConfig.enabled': true,
  'KubeCoreDNSConfig.enabled': true,
  'KubeNetworkConfig.dnsDomain': 'cluster.local',
  'KubePrismConfig.port': 7445,
  'BGPInstanceConfig.installRoutes': true,
  'BridgeConfig.stp.enabled': true,
  'UnattendedInstallConfig.provisioning.wipe': true,
  'ExistingVolumeConfig.mount.secure': true,
  'ExternalVolumeConfig.mount.secure': true,
  'UserVolumeConfig.mount.secure': true,
  'VolumeConfig.mount.secure': true,
};

/** `location` is the document kind and the field names, joined by dots and without list entries. */
export const defaultAt = (place: string): unknown => defaults[place];

/** The current position of the comparison in a document. */
interface Place {
  readonly document: Pick<ConfigurationDocument, 'kind' | 'name'>;
  readonly path: readonly KeyStep[];
  /** The schema information for the current field. */
  readonly field: KnownField;
  /** This is true inside maps with arbitrary keys, such as labels and sysctls, where empty values count. */
  readonly isOpen: boolean;
  /** The parent field and this value's key in it, which decide how much of the value may be shown. */
  readonly holder: { readonly field: KnownField; readonly key: string };
  /** For a list entry, this holds its value on both sides, with secrets hidden. */
  readonly entry: { readonly folder: unknown; readonly node: unknown } | null;
  readonly publicKeyOf: PublicKeyGetter;
}

const toArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [value]);

const unknownField: KnownField = { rule: 'secret', fields: null };

function into(place: Place, key: string): Place {
  const { field } = place;
  const holder = { field, key };
  const path = [...place.path, key];
  const inside = { ...place, path, holder, entry: null };
  // All nested fields follow the same rule.
  if (field.rule === 'any' || field.fields === null) return { ...inside, isOpen: true };
  const known = field.fields.get(key) ?? field.fields.get('*') ?? unknownField;
  return { ...inside, field: known, isOpen: !field.fields.has(key) && known.fields === null };
}

/** Returns true if Talos behaves as if the value were missing. */
function isNothing(value: unknown, place: Place): boolean {
  if (value === undefined || value === null || isOpenValue(value)) return true;
  const { document, path, isOpen, publicKeyOf } = place;
  const standard = defaultAt([document.kind, ...path.filter((step) => typeof step === 'string')].join('.'));
  if (standard !== undefined) return isSameValue(value, standard, publicKeyOf);
  if (isOpen) return false;
  // In the newer document kinds, an empty list may be meaningful.
  if (Array.isArray(value)) return value.length === 0 && document.kind === 'v1alpha1';
  if (!isFields(value)) return value === false || value === '' || value === 0;
  return Object.entries(value).every(([key, one]) => isNothing(one, into(place, key)));
}

const hasHidden = (value: unknown): boolean => value !== undefined && JSON.stringify(value).includes(hiddenMark);

function differenceAt({ document, path, holder, entry }: Place, folder: unknown, node: unknown): Difference {
  const shown = (value: unknown): unknown => shownField(holder.field, holder.key, value);
  const here = folder === undefined || folder === null ? undefined : entry ? entry.folder : shown(folder);
  const there = node === undefined || node === null ? undefined : entry ? entry.node : shown(node);
  return { ...document, path, folder: here, node: there, isSecret: hasHidden(here) || hasHidden(there) };
}

/** Reports a value that only one side has, at the innermost field that contains all of it. */
function missing(value: unknown, place: Place, isInFolder: boolean): readonly Difference[] {
  if (isFields(value)) {
    const entries = Object.entries(value).filter(([key, one]) => !isNothing(one, into(place, key)));
    const [only, ...more] = entries;
    if (only && more.length === 0) return missing(only[1], into(place, only[0]), isInFolder);
  }
  return [isInFolder ? differenceAt(place, value, undefined) : differenceAt(place, undefined, value)];
}

function differInLists(folder: readonly unknown[], node: readonly unknown[], place: Place): readonly Difference[] {
  const { pairs, isReordered } = pairEntries(
    folder,
    node,
    place.path.at(-1),
    (one, other) => differ(one, other, place).length === 0,
  );
  if (isReordered) return [differenceAt(place, folder, node)];
  if (pairs.length === 0) return [];
  const { field, key } = place.holder;
  // Secrets are hidden across the whole list, because an argument may be secret due to the one before it.
  const [here, there] = [folder, node].map((list) => toArray(shownField(field, key, list)));
  return pairs.flatMap(({ label, folder: one, node: other }) => {
    const entry = { folder: here?.[one?.index ?? -1], node: there?.[other?.index ?? -1] };
    const inside = { ...place, path: [...place.path, { label, index: one?.index ?? null }], entry };
    if (one && other) return differ(one.value, other.value, inside);
    return isOpenValue(one?.value) ? [] : [differenceAt(inside, one?.value, other?.value)];
  });
}

/** Returns true if both sides have the same value or none, or if one side does not reveal its value. */
function isAlike(folder: unknown, node: unknown, place: Place): boolean {
  if (folder === node || (isNothing(folder, place) && isNothing(node, place))) return true;
  if (isOpenValue(folder) || isOpenValue(node)) return true;
  if ([folder, node].some((one) => typeof one === 'object' || one === undefined)) return false;
  // Labels and similar values are compared as strings, whatever they look like.
  return place.isOpen ? String(folder) === String(node) : isSameValue(folder, node, place.publicKeyOf);
}

/** Differences follow the folder's order. Fields that only the node has come last. */
function differ(folder: unknown, node: unknown, place: Place): readonly Difference[] {
  if (isAlike(folder, node, place)) return [];
  if (isFields(folder) && isFields(node)) {
    const keys = [...new Set([...Object.keys(folder), ...Object.keys(node)])];
    return keys.flatMap((key) => differ(folder[key], node[key], into(place, key)));
  }
  if (folder === undefined || folder === null) return missing(node, place, false);
  if (node === undefined || node === null) return missing(folder, place, true);
  if (isFields(folder) || isFields(node)) return [differenceAt(place, folder, node)];
  if (Array.isArray(folder) || Array.isArray(node)) return differInLists(toArray(folder), toArray(node), place);
  return [differenceAt(place, folder, node)];
}

const getDocumentKey = ({ kind, name }: ConfigurationDocument): string => `${kind} ${name ?? ''}`;

/**
 * Returns the differences in meaning between the folder's and the node's configuration. It ignores order, comments,
 * quotes, explicit defaults and alternative spellings of a value.
 */
export function compareConfigurations(
  folder: readonly ConfigurationDocument[],
  node: readonly ConfigurationDocument[],
  publicKeyOf: PublicKeyGetter,
): readonly Difference[] {
  const [here, there] = [folder, node].map((documents) => new Map(documents.map((one) => [getDocumentKey(one), one])));
  const keys = [...new Set([...folder, ...node].map(getDocumentKey))];
  return keys.flatMap((key) => {
    const [one, other] = [here?.get(key), there?.get(key)];
    const document = one ?? other;
    if (!document) return [];
    const { kind, name } = document;
    const field = fieldsOfKind(kind === 'v1alpha1' ? null : kind);
    const holder = {
      field: { rule: 'shown', fields: new Map([['document', field]]) },
      key: 'document',
    } as const;
    const place = {
      document: { kind, name },
      path: [],
      field,
      holder,
      isOpen: false,
      entry: null,
      publicKeyOf,
    };
    return one && other ? differ(one.value, other.value, place) : [differenceAt(place, one?.value, other?.value)];
  });
}
