import { isPlainObject, type PlainObject } from '../base/plain-object.ts';
import { getDocumentValue } from '../drift/configuration-facts.ts';
import type { ConfigDeletion, ConfigDocument, ConfigDocuments } from '../drift/difference.ts';
import type { DocumentPath } from '../drift/left-to-node.ts';
import { getListEntryName, isReplacedWhole, pairListEntries } from '../drift/merge-patches.ts';
import { isSameTalosValue, type PublicKeyGetter } from '../drift/placeholder-values.ts';
import { getOldPlace, listNewPlaces, readOldSetting, readSetting } from '../talos/setting-places.ts';
import type { MachineSetting } from '../talos/setting-table.ts';

/** These lists have no order, and their entries are independent of each other. */
const unorderedListFields: readonly unknown[] = ['certSANs', 'acceptedCAs', 'extraManifests', 'manifests'];

/** Returns the name that identifies a list entry, such as an interface or a mount. An address does not count as one. */
function getEntryIdentity(entry: unknown): string | null {
  const name = getListEntryName(entry);
  return name === null || /^(address|ip) /.test(name) ? null : name;
}

const isSameDocument = (deletion: Pick<ConfigDeletion, 'kind' | 'name'>, { kind, name }: ConfigDocument): boolean =>
  deletion.kind === kind && deletion.name === name;

function getSection(fields: PlainObject, key: string): PlainObject {
  const inner = fields[key];
  return isPlainObject(inner) ? inner : {};
}

const hasValue = (entry: unknown, text: string): boolean =>
  isPlainObject(entry) && Object.values(entry).some((item) => typeof item !== 'object' && String(item) === text);

function withoutPath(value: unknown, [key, ...path]: readonly string[]): unknown {
  if (key === undefined) return value;
  if (Array.isArray(value)) return value.filter((entry) => !hasValue(entry, key));
  if (!isPlainObject(value) || !Object.hasOwn(value, key)) return value;
  const { [key]: inner, ...others } = value;
  return path.length > 0 ? { ...value, [key]: withoutPath(inner, path) } : others;
}

function withoutDeleted(document: ConfigDocument, deletions: readonly ConfigDeletion[]): readonly ConfigDocument[] {
  const own = deletions.filter((deletion) => isSameDocument(deletion, document));
  if (own.some(({ path }) => path.length === 0)) return [];
  const value = own.reduce<unknown>((rest, { path }) => withoutPath(rest, path), document.value);
  return [{ ...document, value: value as PlainObject }];
}

/**
 * Adds the node's host name if the folder sets none. In that case `gen config` writes `auto: stable`, which would
 * rename the machine.
 */
export function withNodeHostname(folder: ConfigDocuments, node: ConfigDocuments): ConfigDocuments {
  const isAuto = getDocumentValue(folder, 'HostnameConfig', 'auto') === 'stable';
  if (!isAuto || !readSetting(node, 'hostname') || readSetting(folder, 'hostname')) return folder;
  const own = node.find(({ kind }) => kind === 'HostnameConfig');
  const hostname = readOldSetting(node, 'hostname');
  return folder.flatMap((document) => {
    if (document.kind === 'HostnameConfig') return own ? [own] : [];
    if (document.kind !== 'v1alpha1' || own) return [document];
    const machine = getSection(document.value, 'machine');
    const network = { ...getSection(machine, 'network'), hostname };
    return [{ ...document, value: { ...document.value, machine: { ...machine, network } } }];
  });
}

/** A folder may omit these cluster secrets, but every machine needs them. */
const secretSettings: readonly MachineSetting[] = [
  'clusterId',
  'clusterSecret',
  'joinToken',
  'kubernetesCa',
  'aggregatorCa',
  'serviceAccount',
  'secretsEncryption',
  'aescbcSecret',
  'etcdCa',
];
const secretKinds = new Set(secretSettings.flatMap(listNewPlaces).map(({ kind }) => kind));
const secretPaths: readonly DocumentPath[] = [
  ...['token', 'ca'].map((field): DocumentPath => ['v1alpha1', 'machine', field]),
  ...secretSettings.map((setting): DocumentPath => ['v1alpha1', ...getOldPlace(setting).path]),
  ...[...secretKinds].map((kind): DocumentPath => [kind]),
];

function withValueAt(fields: PlainObject, [key = '', ...path]: readonly string[], value: unknown): PlainObject {
  return { ...fields, [key]: path.length === 0 ? value : withValueAt(getSection(fields, key), path, value) };
}

/** Copies the node's values at these locations into the documents, and removes those that the node lacks. */
export function withNodeValuesAt(
  documents: ConfigDocuments,
  node: ConfigDocuments,
  locations: readonly Pick<ConfigDeletion, 'kind' | 'name' | 'path'>[],
): ConfigDocuments {
  const all = [...documents];
  for (const { kind, name, path } of locations) {
    const own = node.find((document) => isSameDocument({ kind, name }, document));
    const index = all.findIndex((document) => isSameDocument({ kind, name }, document));
    const at = index === -1 ? all.length : index;
    const there = all[at]?.value ?? {};
    const value = own && getDocumentValue([own], kind, ...path);
    const changed = value === undefined ? withoutPath(there, path) : withValueAt(there, path, value);
    const whole = path.length === 0 ? own?.value : (changed as PlainObject);
    all.splice(at, 1, ...(whole ? [{ kind, name, value: whole }] : []));
  }
  return all;
}

/** Fills in the node's secrets where the folder has none, or replaces all secrets if `isAll` is set. */
export const withNodeSecrets = (folder: ConfigDocuments, node: ConfigDocuments, isAll = false): ConfigDocuments =>
  withNodeValuesAt(
    folder,
    node,
    secretPaths
      .filter((location) => {
        const [here, there] = [folder, node].map((documents) => getDocumentValue(documents, ...location) !== undefined);
        return here ? isAll : there;
      })
      .map(([kind, ...path]) => ({ kind, name: null, path })),
  );

/** Adds the values that only the node has to the folder's configuration, unless the folder deletes them. */
export function withNodeValues(
  folder: ConfigDocuments,
  node: ConfigDocuments,
  deletions: readonly ConfigDeletion[],
  publicKeyOf: PublicKeyGetter,
): ConfigDocuments {
  function isSame(first: unknown, other: unknown): boolean {
    if (Array.isArray(first) && Array.isArray(other))
      return first.length === other.length && first.every((entry, at) => isSame(entry, other[at]));
    if (isPlainObject(first) && isPlainObject(other))
      return [...new Set([...Object.keys(first), ...Object.keys(other)])].every((key) =>
        isSame(first[key], other[key]),
      );
    return isSameTalosValue(first, other, publicKeyOf);
  }

  /** Checks whether two list entries describe the same object, even if some of their values differ. */
  function isSameEntity(first: unknown, other: unknown): boolean {
    const name = getEntryIdentity(first);
    const otherName = getEntryIdentity(other);
    if (name !== null || otherName !== null) return name === otherName;
    if (!isPlainObject(first) || !isPlainObject(other)) return false;
    return Object.entries(first).some(
      ([key, value]) => typeof value !== 'boolean' && key in other && isSame(value, other[key]),
    );
  }

  /** The folder has the node's encryption key, but in another slot. To keep the old one too would undo that change. */
  const isMovedKey = (key: unknown, newKeys: readonly unknown[]): boolean =>
    isPlainObject(key) &&
    newKeys.some((moved) => isPlainObject(moved) && isSame({ ...moved, slot: 0 }, { ...key, slot: 0 }));

  function mergeLists(here: readonly unknown[], there: readonly unknown[], location: DocumentPath): readonly unknown[] {
    const field = location.at(-1);
    const { pairs } = pairListEntries(here, there, field, isSame);
    const partners = new Map(
      pairs.flatMap(({ folder: entry, node: other }) =>
        entry && other && isSameEntity(entry.value, other.value) ? [[entry.index, other] as const] : [],
      ),
    );
    const used = new Set(partners.values());
    const own = pairs.flatMap(({ node: other }) => (other && !used.has(other) ? [other.value] : []));
    // If the folder's list has an unnamed entry, it replaces the node's unnamed entries (except in unordered lists).
    const isReplaced = pairs.some(({ folder: entry }) => entry && getEntryIdentity(entry.value) === null);
    const added = pairs.map((pair) => pair.folder?.value);
    const isKept = (entry: unknown): boolean => {
      if (field === 'keys' && isMovedKey(entry, added)) return false;
      const name = getEntryIdentity(entry);
      if (name !== null) return !here.some((listed) => getEntryIdentity(listed) === name);
      return !isReplaced || unorderedListFields.includes(field);
    };
    return [
      ...here.map((entry, at) => {
        const partner = partners.get(at);
        return partner ? mergeValues(entry, partner.value, location) : entry;
      }),
      ...own.filter(isKept),
    ];
  }

  function mergeValues(value: unknown, own: unknown, location: DocumentPath): unknown {
    const isUnset = value === undefined || value === null || (Array.isArray(value) && value.length === 0);
    if (isUnset) return own ?? value;
    const [kind, ...path] = location;
    // Some lists count as a single value, e.g. the sources that a firewall rule allows.
    if (isReplacedWhole(kind, path)) return value;
    if (Array.isArray(value) && Array.isArray(own)) return mergeLists(value, own, location);
    if (!isPlainObject(value) || !isPlainObject(own)) return value;
    const keys = [...new Set([...Object.keys(value), ...Object.keys(own)])];
    return Object.fromEntries(keys.map((key) => [key, mergeValues(value[key], own[key], [...location, key])]));
  }

  const rest = node.flatMap((document) => withoutDeleted(document, deletions));
  const added = rest.filter((document) => !folder.some((other) => isSameDocument(document, other)));
  return [
    ...folder.map((document) => {
      const own = rest.find((configDocument) => isSameDocument(configDocument, document));
      return { ...document, value: mergeValues(document.value, own?.value, [document.kind]) as PlainObject };
    }),
    ...added,
  ];
}
