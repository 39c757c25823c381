import { isPlainObject } from '../base/plain-object.ts';
import { getFieldsForDocuments, type KnownConfigField } from '../tabs/known-fields.ts';
import { hiddenSecretText, redactField } from '../tabs/secrets.ts';
import type { ConfigDifference, ConfigDocument, KeyPathSegment } from './difference.ts';
import { pairListEntries } from './merge-patches.ts';
import {
  fitsPlaceholder,
  hasPlaceholder,
  isRedacted,
  isSameTalosValue,
  isValuePlaceholder,
  isWholePlaceholder,
  type PublicKeyGetter,
} from './placeholder-values.ts';
import { findRenamedField, getObeyedValue } from './renamed-fields.ts';
import { toUsualSpelling } from './spellings.ts';

/**
 * Talos uses these values for missing fields, so writing them out changes nothing. Defaults that are false, empty or
 * zero need no entry. The source is pkg/machinery/config/types in Talos 1.6 to 1.14.
 */
const talosDefaultsByPath: Readonly<Record<string, unknown>> = {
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
export const getTalosDefault = (location: string): unknown => talosDefaultsByPath[location];

interface CompareContext {
  readonly document: Pick<ConfigDocument, 'kind' | 'name'>;
  readonly path: readonly KeyPathSegment[];
  readonly field: KnownConfigField;
  /** True inside maps with arbitrary keys, such as labels and sysctls, where an empty value differs from none. */
  readonly isOpen: boolean;
  /** The parent field and this value's key in it, which decide how much of the value may be shown. */
  readonly holder: { readonly field: KnownConfigField; readonly key: string };
  /** For a list entry, this holds its value on both sides, with secrets hidden. */
  readonly entry: { readonly folder: unknown; readonly node: unknown } | null;
  readonly publicKeyOf: PublicKeyGetter;
}

const toArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [value]);

const unknownFieldSpec: KnownConfigField = { rule: 'secret', fields: null };

function enterField(location: CompareContext, key: string): CompareContext {
  const { field } = location;
  const holder = { field, key };
  const path = [...location.path, key];
  const inside = { ...location, path, holder, entry: null };
  // All nested fields follow the same rule.
  if (field.rule === 'any' || field.fields === null) return { ...inside, isOpen: true };
  const known = field.fields.get(key) ?? field.fields.get('*') ?? unknownFieldSpec;
  return { ...inside, field: known, isOpen: !field.fields.has(key) && known.fields === null };
}

const joinFieldNames = ({ document, path }: CompareContext): string =>
  [document.kind, ...path.filter((step) => typeof step === 'string')].join('.');

/** Such a section chooses or enables something by being there, even if it is empty. */
const meaningfulSectionPatterns: readonly RegExp[] = [
  /\.keys\.(nodeID|static|kms|tpm|tpm\.options)$/,
  /^v1alpha1\.machine\.network\.interfaces\.(bond|bridge|wireguard)$/,
  /^BGPInstanceConfig\..*\b(bfd|gracefulRestart)$/,
  /^VirtualMachineConfig\..*\bblank$/,
];

/** Returns true if Talos behaves as if the value were missing. */
function isEffectivelyUnset(value: unknown, location: CompareContext, isInFolder: boolean): boolean {
  if (value === undefined || value === null || (isInFolder ? isWholePlaceholder(value) : isRedacted(value)))
    return true;
  const { document, isOpen, publicKeyOf } = location;
  const field = joinFieldNames(location);
  const defaultValue = getTalosDefault(field);
  if (defaultValue !== undefined) return isSameTalosValue(value, defaultValue, publicKeyOf);
  if (isOpen) return false;
  // In the newer document kinds, an empty list may be meaningful.
  if (Array.isArray(value)) return value.length === 0 && document.kind === 'v1alpha1';
  if (!isPlainObject(value)) return value === false || value === '' || value === 0;
  if (meaningfulSectionPatterns.some((pattern) => pattern.test(field))) return false;
  return Object.entries(value).every(([key, fieldValue]) =>
    isEffectivelyUnset(fieldValue, enterField(location, key), isInFolder),
  );
}

const hasHiddenValue = (value: unknown): boolean =>
  value !== undefined && JSON.stringify(value).includes(hiddenSecretText);

function createDifference(
  { document, path, holder, entry }: CompareContext,
  folder: unknown,
  node: unknown,
): ConfigDifference {
  const redact = (value: unknown): unknown => redactField(holder.field, holder.key, value);
  const inFolder = folder === undefined || folder === null ? undefined : entry ? entry.folder : redact(folder);
  // What the folder keeps in a vault or a variable may be a secret, whatever its field.
  const show = (): unknown => (hasPlaceholder(folder) ? hiddenSecretText : entry ? entry.node : redact(node));
  const onNode = node === undefined || node === null ? undefined : show();
  return {
    ...document,
    path,
    folder: inFolder,
    node: onNode,
    isSecret: hasHiddenValue(inFolder) || hasHiddenValue(onNode),
  };
}

/** Reports a value that only one side has, at the innermost field that contains all of it. */
function diffOneSided(value: unknown, location: CompareContext, isInFolder: boolean): readonly ConfigDifference[] {
  if (isPlainObject(value) && !location.field.hasSecretKeys) {
    const entries = Object.entries(value).filter(
      ([key, fieldValue]) => !isEffectivelyUnset(fieldValue, enterField(location, key), isInFolder),
    );
    const [only, ...more] = entries;
    if (only && more.length === 0) return diffOneSided(only[1], enterField(location, only[0]), isInFolder);
  }
  return [isInFolder ? createDifference(location, value, undefined) : createDifference(location, undefined, value)];
}

function diffLists(
  folder: readonly unknown[],
  node: readonly unknown[],
  location: CompareContext,
): readonly ConfigDifference[] {
  const { pairs, isReordered } = pairListEntries(
    folder,
    node,
    location.path.at(-1),
    (first, other) => diffValues(first, other, location).length === 0,
  );
  if (isReordered) return [createDifference(location, folder, node)];
  if (pairs.length === 0) return [];
  const { field, key } = location.holder;
  // Redact the list as a whole, because an argument can be a secret because of the flag that precedes it.
  const [inFolder, onNode] = [folder, node].map((list) => toArray(redactField(field, key, list)));
  // An entry that only the node has may be the counterpart of one with a placeholder.
  const mayBeSecret = pairs.some((pair) => !pair.node && hasPlaceholder(pair.folder?.value));
  return pairs.flatMap(({ label, folder: indexedEntry, node: other }) => {
    const shownOnNode = mayBeSecret && !indexedEntry ? hiddenSecretText : onNode?.[other?.index ?? -1];
    const entry = { folder: inFolder?.[indexedEntry?.index ?? -1], node: shownOnNode };
    const inside = { ...location, path: [...location.path, { label, index: indexedEntry?.index ?? null }], entry };
    if (indexedEntry && other) return diffValues(indexedEntry.value, other.value, inside);
    return isWholePlaceholder(indexedEntry?.value) ? [] : [createDifference(inside, indexedEntry?.value, other?.value)];
  });
}

/** Returns true if both sides have the same value or none, or if one side does not reveal its value. */
function isEquivalent(folder: unknown, node: unknown, location: CompareContext): boolean {
  if (folder === node || (isEffectivelyUnset(folder, location, true) && isEffectivelyUnset(node, location, false)))
    return true;
  if (isRedacted(node)) return true;
  if (isValuePlaceholder(folder)) return node !== undefined && fitsPlaceholder(String(folder), node);
  if ([folder, node].some((side) => typeof side === 'object' || side === undefined)) return false;
  // Labels and similar values are compared as strings, whatever they look like.
  if (location.isOpen) return String(folder) === String(node);
  const field = joinFieldNames(location);
  return isSameTalosValue(toUsualSpelling(field, folder), toUsualSpelling(field, node), location.publicKeyOf);
}

/** A renamed field differs only if Talos obeys different values. It is then reported as it is written. */
function diffFields(
  folder: Readonly<Record<string, unknown>>,
  node: Readonly<Record<string, unknown>>,
  location: CompareContext,
): readonly ConfigDifference[] {
  const renamed = findRenamedField(joinFieldNames(location));
  const keys = [...new Set([...Object.keys(folder), ...Object.keys(node)])];
  const diffKey = (key: string) => diffValues(folder[key], node[key], enterField(location, key));
  if (!renamed) return keys.flatMap(diffKey);
  const names = [renamed.oldName, renamed.newName];
  const inside = enterField(location, renamed.newName);
  const obeyed = diffValues(getObeyedValue(folder, renamed), getObeyedValue(node, renamed), inside);
  if (obeyed.length === 0) return keys.filter((key) => !names.includes(key)).flatMap(diffKey);
  // An explicit false looks like no value, but it overrides the old name.
  const isOverlooked = names.flatMap(diffKey).length === 0;
  return [...keys.flatMap(diffKey), ...(isOverlooked ? obeyed : [])];
}

/** Differences follow the folder's order. Fields that only the node has come last. */
function diffValues(folder: unknown, node: unknown, location: CompareContext): readonly ConfigDifference[] {
  if (isEquivalent(folder, node, location)) return [];
  if (isPlainObject(folder) && isPlainObject(node)) {
    const differences = diffFields(folder, node, location);
    const isWhole = location.field.hasSecretKeys && differences.length > 0;
    return isWhole ? [createDifference(location, folder, node)] : differences;
  }
  if (folder === undefined || folder === null) return diffOneSided(node, location, false);
  if (node === undefined || node === null) return diffOneSided(folder, location, true);
  if (isPlainObject(folder) || isPlainObject(node)) return [createDifference(location, folder, node)];
  if (Array.isArray(folder) || Array.isArray(node)) return diffLists(toArray(folder), toArray(node), location);
  return [createDifference(location, folder, node)];
}

const getDocumentKey = ({ kind, name }: ConfigDocument): string => `${kind} ${name ?? ''}`;

/**
 * Returns the differences in meaning between the folder's and the node's configuration. It ignores order, comments,
 * quotes, explicit defaults, old field names and alternative spellings of a value.
 */
export function compareConfigurations(
  folder: readonly ConfigDocument[],
  node: readonly ConfigDocument[],
  publicKeyOf: PublicKeyGetter,
): readonly ConfigDifference[] {
  const [inFolder, onNode] = [folder, node].map(
    (documents) => new Map(documents.map((document) => [getDocumentKey(document), document])),
  );
  const keys = [...new Set([...folder, ...node].map(getDocumentKey))];
  return keys.flatMap((key) => {
    const configDocument = inFolder?.get(key);
    const other = onNode?.get(key);
    const document = configDocument ?? other;
    if (!document) return [];
    const { kind, name } = document;
    const field = getFieldsForDocuments(kind === 'v1alpha1' ? null : kind, [configDocument?.value, other?.value]);
    const holder = {
      field: { rule: 'shown', fields: new Map([['document', field]]) },
      key: 'document',
    } as const;
    const location = {
      document: { kind, name },
      path: [],
      field,
      holder,
      isOpen: false,
      entry: null,
      publicKeyOf,
    };
    return configDocument && other
      ? diffValues(configDocument.value, other.value, location)
      : [createDifference(location, configDocument?.value, other?.value)];
  });
}
