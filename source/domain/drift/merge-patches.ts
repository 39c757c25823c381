import { isPlainObject, type PlainObject } from '../base/plain-object.ts';
import type { ConfigDeletion, ConfigDocument, ConfigDocuments, KeyPathSegment } from './difference.ts';
import {
  hasPlaceholder,
  isLooselyEqual,
  isValuePlaceholder,
  isWholePlaceholder,
  placeholderMarker,
} from './placeholder-values.ts';

interface IndexedEntry {
  readonly value: unknown;
  readonly index: number;
}

/** Two list entries that correspond, or one entry that only one side has. */
interface EntryPair {
  /** The label identifies the entry, e.g. "eth0". It falls back to the entry's number. */
  readonly label: string;
  readonly folder: IndexedEntry | null;
  readonly node: IndexedEntry | null;
}

interface PairingResult {
  /** The entries that differ between the two sides. */
  readonly pairs: readonly EntryPair[];
  /** Whether a list whose order matters has the same entries in a different order. */
  readonly isReordered: boolean;
}

/** Talos tries the entries of these lists from first to last. */
const orderSensitiveLists: readonly unknown[] = ['nameservers', 'searchDomains', 'endpoints', 'servers'];

/** These fields distinguish the entries of a list, in order of preference. */
const identifyingFields = [
  'name',
  'interface',
  'path',
  'network',
  'address',
  'device',
  'mountpoint',
  'slot',
  'destination',
  'ip',
] as const;

/** Returns the identifying field and its value, e.g. "interface eth0", or null if the entry has none. */
export function getListEntryName(entry: unknown): string | null {
  const field = isPlainObject(entry) ? identifyingFields.find((name) => entry[name] !== undefined) : undefined;
  return field === undefined ? null : `${field} ${String((entry as Readonly<Record<string, unknown>>)[field])}`;
}

/** Returns the first identifying field that has a different value in every entry, or null. */
function findUniqueField(entries: readonly unknown[]): string | null {
  const found = identifyingFields.find((name) => {
    const values = entries.map((entry) => (isPlainObject(entry) ? entry[name] : undefined));
    return (
      values.every((value) => typeof value === 'string' || typeof value === 'number') &&
      new Set(values).size === values.length
    );
  });
  return found ?? null;
}

/** Matches equal entries one to one, and returns what remains on each side. */
function withoutEqualEntries(
  folder: readonly unknown[],
  node: readonly unknown[],
  isSame: (first: unknown, other: unknown) => boolean,
): { readonly here: readonly IndexedEntry[]; readonly there: readonly IndexedEntry[]; readonly isInOrder: boolean } {
  const there = node.map((value, index) => ({ value, index }));
  const here: IndexedEntry[] = [];
  let last = -1;
  let isInOrder = true;
  // A placeholder can match other entries, so those of which more is known are matched first.
  const rank = (value: unknown): number => Number(isValuePlaceholder(value)) + Number(isWholePlaceholder(value));
  for (const [index, value] of [...folder.entries()].sort(([, a], [, b]) => rank(a) - rank(b))) {
    const at = there.findIndex((entry) => isSame(value, entry.value));
    const partner = there[at];
    if (partner === undefined) {
      here.push({ value, index });
      continue;
    }
    there.splice(at, 1);
    isInOrder &&= partner.index > last;
    last = partner.index;
  }
  return { here, there, isInOrder };
}

/** Pairs the entries of two lists, first by equality and then by name. */
export function pairListEntries(
  folder: readonly unknown[],
  node: readonly unknown[],
  field: KeyPathSegment | undefined,
  isSame: (first: unknown, other: unknown) => boolean,
): PairingResult {
  const { here, there, isInOrder } = withoutEqualEntries(folder, node, isSame);
  if (here.length + there.length === 0)
    return { pairs: [], isReordered: !isInOrder && orderSensitiveLists.includes(field) };
  const name = findUniqueField((here.length > 0 ? here : there).map(({ value }) => value));
  const label = ({ value, index }: IndexedEntry): string =>
    name !== null && isPlainObject(value) && value[name] !== undefined ? String(value[name]) : String(index);
  const named = name !== null && findUniqueField(there.map(({ value }) => value)) === name;
  // If one entry remains on each side, that entry has changed.
  const isOnePair = here.length === 1 && there.length === 1;
  const findPartner = (entry: IndexedEntry): IndexedEntry | undefined =>
    isOnePair ? there[0] : named ? there.find((other) => label(other) === label(entry)) : undefined;
  const pairs = here.map((entry) => ({ label: label(entry), folder: entry, node: findPartner(entry) ?? null }));
  const alone = there.filter((other) => !pairs.some(({ node }) => node === other));
  return {
    pairs: [...pairs, ...alone.map((other) => ({ label: label(other), folder: null, node: other }))],
    isReordered: false,
  };
}

/** The document kind followed by the field names, without list entries. */
type FieldPath = readonly string[];

/** A patch replaces these values entirely. Talos appends a patch's entries to all other lists. */
const replacedPaths = new Set([
  'v1alpha1 cluster network podSubnets',
  'v1alpha1 cluster network serviceSubnets',
  'v1alpha1 cluster apiServer auditPolicy',
  'NetworkRuleConfig ingress',
  'NetworkRuleConfig portSelector ports',
  'BGPInstanceConfig advertise',
  'BGPInstanceConfig importRoutes',
  'BGPInstanceConfig neighbors',
  'CRIBaseRuntimeSpecConfig overrides',
  'KubeAuditPolicyConfig configuration',
  'KubeAuthenticationConfig configuration',
  'KubeCredentialProviderConfig configuration',
  'KubeNetworkConfig podSubnets',
  'KubeNetworkConfig serviceSubnets',
  'KubeStaticPodConfig pod',
]);

/** Returns true if a patch replaces this value instead of being merged with it. */
export const isReplacedWhole = (kind: string, path: readonly string[]): boolean =>
  path.at(-2) === 'extraArgs' || replacedPaths.has([kind, ...path].join(' '));

/** Talos merges the entries of these lists, matching them by the given fields. */
const mergeKeysByList: Readonly<Record<string, readonly string[]>> = {
  interfaces: ['interface', 'deviceSelector'],
  vlans: ['vlanId'],
  admissionControl: ['name'],
  configFiles: ['mountPath'],
};

const isDeleteDirective = (patch: unknown): patch is PlainObject => isPlainObject(patch) && patch.$patch === 'delete';

/** The first field of a delete directive selects the entry to delete. */
const getDeleteSelector = (entry: PlainObject): readonly [key: string, value: unknown] =>
  Object.entries(entry).find(([key]) => key !== '$patch') ?? ['', ''];

const isSelectorMatch = (entry: unknown, [key, value]: readonly [key: string, value: unknown]): boolean =>
  isPlainObject(entry) && entry[key] !== undefined && isLooselyEqual(value, entry[key]);

/** Returns the index that a patch entry changes, or -1 if it is new. Entries edited on the node match by name. */
function findEntryIndex(list: readonly unknown[], entry: unknown, keys: readonly string[] | undefined): number {
  const key = keys?.find((candidate) => isPlainObject(entry) && entry[candidate] !== undefined);
  if (key !== undefined) return list.findIndex((listed) => isSelectorMatch(listed, [key, (entry as PlainObject)[key]]));
  const same = list.findIndex((listed) => isLooselyEqual(entry, listed));
  const name = getListEntryName(entry);
  return same === -1 && name !== null ? list.findIndex((listed) => getListEntryName(listed) === name) : same;
}

function mergeList(base: readonly unknown[], patch: readonly unknown[], fieldPath: FieldPath): readonly unknown[] {
  const keys = mergeKeysByList[fieldPath.at(-1) ?? ''];
  const list = [...base];
  for (const entry of patch.filter((patchEntry) => !isWholePlaceholder(patchEntry))) {
    const at = isDeleteDirective(entry)
      ? list.findIndex((listed) => isSelectorMatch(listed, getDeleteSelector(entry)))
      : findEntryIndex(list, entry, keys);
    const isThere = at !== -1;
    if (isDeleteDirective(entry)) list.splice(at, isThere ? 1 : 0);
    else if (!isThere) list.push(entry);
    else if (keys) list[at] = mergeValue(list[at], entry, fieldPath);
    else if (!isLooselyEqual(entry, list[at])) list[at] = entry;
  }
  return list;
}

/**
 * Merges a patch into a value as Talos does. If `isPatchOnly` is true for a list's name, only patches fill that list,
 * so every entry is appended, even a duplicate.
 */
function mergeValue(
  base: unknown,
  patch: unknown,
  fieldPath: FieldPath,
  isPatchOnly: (name: string) => boolean = () => false,
): unknown {
  if (isDeleteDirective(patch)) return undefined;
  // An empty value does not override the base value.
  if (patch === null || patch === '' || patch === 0) return base ?? patch;
  const [kind = '', ...path] = fieldPath;
  if (isReplacedWhole(kind, path)) return hasPlaceholder(patch) ? base : patch;
  if (Array.isArray(patch)) {
    const list = Array.isArray(base) ? base : [];
    return isPatchOnly(fieldPath.at(-1) ?? '') ? [...list, ...patch] : mergeList(list, patch, fieldPath);
  }
  if (!isPlainObject(patch)) return patch;
  const from = isPlainObject(base) ? base : {};
  const changed = Object.entries(patch).flatMap(([key, value]) =>
    isValuePlaceholder(key) ? [] : [[key, mergeValue(from[key], value, [...fieldPath, key], isPatchOnly)]],
  );
  return { ...from, ...Object.fromEntries(changed) };
}

/** These lists may already have entries in the output of `gen config`. All other lists start out empty. */
const pregeneratedLists = new Set([
  ...Object.keys(mergeKeysByList),
  ...['certSANs', 'acceptedCAs', 'namespaces', 'usernames', 'runtimeClasses'],
]);

/** Builds a patch that deletes each list in `patch` whose entries come only from patches. */
function buildListDeletions(
  patch: PlainObject,
  fieldPath: FieldPath,
  isPatchOnly: (name: string) => boolean,
): PlainObject {
  const emptied = Object.entries(patch).flatMap(([key, value]): (readonly [string, PlainObject])[] => {
    const [kind = '', ...path] = [...fieldPath, key];
    if (isReplacedWhole(kind, path) || isDeleteDirective(value)) return [];
    if (Array.isArray(value)) return isPatchOnly(key) ? [[key, { $patch: 'delete' }]] : [];
    return isPlainObject(value) ? [[key, buildListDeletions(value, [...fieldPath, key], isPatchOnly)]] : [];
  });
  return Object.fromEntries(emptied);
}

/** Returns the names of the lists that can only be partly read. */
const findIncompleteLists = (value: unknown): readonly string[] =>
  !isPlainObject(value)
    ? []
    : Object.entries(value).flatMap(([key, fieldValue]) =>
        Array.isArray(fieldValue)
          ? hasPlaceholder(fieldValue) || fieldValue.some(isDeleteDirective)
            ? [key]
            : []
          : findIncompleteLists(fieldValue),
      );

/** Removes the lists whose entries all come from the folder's patches, so that the patches can rebuild them. */
const withoutPatchOnlyLists = (
  node: ConfigDocuments,
  patches: ConfigDocuments,
  isPatchOnly: (name: string) => boolean,
): ConfigDocuments =>
  node.map((document) => {
    const own = patches.filter((configDocument) => isSameDocument(configDocument, document));
    const value = own.reduce<unknown>(
      (rest, patch) => mergeValue(rest, buildListDeletions(patch.value, [patch.kind], isPatchOnly), [patch.kind]),
      document.value,
    );
    return { ...document, value: value as PlainObject };
  });

const isSameDocument = (document: ConfigDocument, other: ConfigDocument): boolean =>
  document.kind === other.kind && document.name === other.name;

/**
 * Applies the folder's patches to a node's configuration, in order. The result differs from the node only if a patch
 * sets a different value, or if the node has an extra entry in a list that only patches fill.
 * @param others - the fields that an unreadable source may set, or null if it may set any
 */
export function withPatchLayers(
  node: ConfigDocuments,
  layers: readonly ConfigDocuments[],
  others: ReadonlySet<string> | null = null,
): ConfigDocuments {
  const patches = layers.flat();
  const incomplete = new Set([
    ...pregeneratedLists,
    ...(others ?? []),
    ...patches.flatMap(({ value }) => findIncompleteLists(value)),
  ]);
  const isPatchOnly = (name: string): boolean => others !== null && !incomplete.has(name);
  const documents = others ? [...withoutPatchOnlyLists(node, patches, isPatchOnly)] : [...node];
  for (const patch of patches) {
    if (isValuePlaceholder(patch.kind) || isValuePlaceholder(patch.name)) continue;
    const found = documents.findIndex((document) => isSameDocument(document, patch));
    const at = found === -1 ? documents.length : found;
    const value = mergeValue(documents[at]?.value, patch.value, [patch.kind], isPatchOnly);
    const merged = isPlainObject(value) ? [{ kind: patch.kind, name: patch.name, value }] : [];
    documents.splice(at, 1, ...merged);
  }
  return documents;
}

/** A deleted list entry is identified by the value that selects it, e.g. "eth0". */
export function listDeletions(documents: ConfigDocuments): readonly ConfigDeletion[] {
  function listPaths(value: unknown, path: readonly string[]): readonly (readonly string[])[] {
    if (isDeleteDirective(value)) return [path];
    if (!Array.isArray(value)) {
      return isPlainObject(value)
        ? Object.entries(value).flatMap(([key, fieldValue]) => listPaths(fieldValue, [...path, key]))
        : [];
    }
    return value.filter(isDeleteDirective).map((entry) => [...path, String(getDeleteSelector(entry)[1])]);
  }
  return documents.flatMap(({ kind, name, value }) => listPaths(value, []).map((path) => ({ kind, name, path })));
}

/** Replaces the values of these fields with placeholders, because an unreadable source may set them later. */
export function withPlaceholderFields(documents: ConfigDocuments, names: ReadonlySet<string>): ConfigDocuments {
  const mask = (value: unknown): unknown => {
    if (!isPlainObject(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, fieldValue]) => [
        key,
        names.has(key) && !isPlainObject(fieldValue) ? placeholderMarker : mask(fieldValue),
      ]),
    );
  };
  return documents.map((document) => ({ ...document, value: mask(document.value) as PlainObject }));
}
