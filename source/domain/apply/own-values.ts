import type { ConfigurationDocument, Deletion } from '../drift/difference.ts';
import { valueAt } from '../drift/facts-of.ts';
import { entryName, isReplacedWhole, pairEntries } from '../drift/layers.ts';
import { isSameValue, type PublicKeyGetter } from '../drift/open-values.ts';
import { type Fields, isFields } from '../fields.ts';

type Documents = readonly ConfigurationDocument[];

/** A document kind and the field names that lead to a value, without list indexes. */
type Place = readonly [kind: string, ...path: string[]];

/** These lists have no order, and their entries are independent of each other. */
const collections: readonly unknown[] = ['certSANs', 'acceptedCAs', 'extraManifests', 'manifests'];

/** Returns the name of an entry such as an interface or a mount. An address is a value, not an identity. */
function thingName(entry: unknown): string | null {
  const name = entryName(entry);
  return name === null || /^(address|ip) /.test(name) ? null : name;
}

const isSameDocument = (one: Pick<Deletion, 'kind' | 'name'>, { kind, name }: ConfigurationDocument): boolean =>
  one.kind === kind && one.name === name;

function fieldsIn(fields: Fields, key: string): Fields {
  const inner = fields[key];
  return isFields(inner) ? inner : {};
}

const hasValue = (entry: unknown, text: string): boolean =>
  isFields(entry) && Object.values(entry).some((one) => typeof one !== 'object' && String(one) === text);

function without(value: unknown, [key, ...path]: readonly string[]): unknown {
  if (key === undefined) return value;
  if (Array.isArray(value)) return value.filter((entry) => !hasValue(entry, key));
  if (!isFields(value) || !Object.hasOwn(value, key)) return value;
  const { [key]: inner, ...others } = value;
  return path.length > 0 ? { ...value, [key]: without(inner, path) } : others;
}

function withoutDeleted(
  document: ConfigurationDocument,
  deletions: readonly Deletion[],
): readonly ConfigurationDocument[] {
  const own = deletions.filter((one) => isSameDocument(one, document));
  if (own.some(({ path }) => path.length === 0)) return [];
  const value = own.reduce<unknown>((rest, { path }) => without(rest, path), document.value);
  return [{ ...document, value: value as Fields }];
}

/** Looks for a static host name in both the new and the old configuration form. */
const getStaticHostname = (documents: Documents): unknown =>
  valueAt(documents, 'HostnameConfig', 'hostname') ?? valueAt(documents, 'v1alpha1', 'machine', 'network', 'hostname');

/**
 * Adds the node's host name if the folder sets none. In that case `gen config` writes `auto: stable`, which would
 * rename the machine.
 */
export function withOwnName(folder: Documents, node: Documents): Documents {
  const isAuto = valueAt(folder, 'HostnameConfig', 'auto') === 'stable';
  if (!isAuto || !getStaticHostname(node) || getStaticHostname(folder)) return folder;
  const own = node.find(({ kind }) => kind === 'HostnameConfig');
  const hostname = valueAt(node, 'v1alpha1', 'machine', 'network', 'hostname');
  return folder.flatMap((document) => {
    if (document.kind === 'HostnameConfig') return own ? [own] : [];
    if (document.kind !== 'v1alpha1' || own) return [document];
    const machine = fieldsIn(document.value, 'machine');
    const network = { ...fieldsIn(machine, 'network'), hostname };
    return [{ ...document, value: { ...document.value, machine: { ...machine, network } } }];
  });
}

/** A folder may omit these cluster secrets, but every machine needs them. */
const secrets: readonly Place[] = [
  ...['token', 'ca'].map((field): Place => ['v1alpha1', 'machine', field]),
  ...[
    ...['id', 'secret', 'token', 'ca', 'aggregatorCA', 'serviceAccount'],
    ...['secretboxEncryptionSecret', 'aescbcEncryptionSecret'],
  ].map((field): Place => ['v1alpha1', 'cluster', field]),
  ['v1alpha1', 'cluster', 'etcd', 'ca'],
  ...[
    'DiscoveryIdentity',
    'EtcdCA',
    'KubeAPIServerCA',
    'KubeAggregatorCA',
    'KubeServiceAccount',
    'KubeEtcdEncryption',
  ].map((kind): Place => [`${kind}Config`]),
];

function put(fields: Fields, [key = '', ...path]: readonly string[], value: unknown): Fields {
  return { ...fields, [key]: path.length === 0 ? value : put(fieldsIn(fields, key), path, value) };
}

/** Copies the node's values at these locations into the documents, and removes those that the node lacks. */
export function withOwnAt(
  documents: Documents,
  node: Documents,
  places: readonly Pick<Deletion, 'kind' | 'name' | 'path'>[],
): Documents {
  const all = [...documents];
  for (const { kind, name, path } of places) {
    const own = node.find((one) => isSameDocument({ kind, name }, one));
    const index = all.findIndex((one) => isSameDocument({ kind, name }, one));
    const at = index === -1 ? all.length : index;
    const there = all[at]?.value ?? {};
    const value = own && valueAt([own], kind, ...path);
    const changed = value === undefined ? without(there, path) : put(there, path, value);
    const whole = path.length === 0 ? own?.value : (changed as Fields);
    all.splice(at, 1, ...(whole ? [{ kind, name, value: whole }] : []));
  }
  return all;
}

/** Fills in the node's secrets where the folder has none, or replaces all secrets if `isAll` is set. */
export const withOwnSecrets = (folder: Documents, node: Documents, isAll = false): Documents =>
  withOwnAt(
    folder,
    node,
    secrets
      .filter((place) => {
        const [here, there] = [folder, node].map((documents) => valueAt(documents, ...place) !== undefined);
        return here ? isAll : there;
      })
      .map(([kind, ...path]) => ({ kind, name: null, path })),
  );

/** Adds the values that only the node has to the folder's configuration, unless the folder deletes them. */
export function withOwnValues(
  folder: Documents,
  node: Documents,
  deletions: readonly Deletion[],
  publicKeyOf: PublicKeyGetter,
): Documents {
  function isSame(one: unknown, other: unknown): boolean {
    if (Array.isArray(one) && Array.isArray(other))
      return one.length === other.length && one.every((entry, at) => isSame(entry, other[at]));
    if (isFields(one) && isFields(other))
      return [...new Set([...Object.keys(one), ...Object.keys(other)])].every((key) => isSame(one[key], other[key]));
    return isSameValue(one, other, publicKeyOf);
  }

  /** Checks whether two list entries describe the same object, even if some of their values differ. */
  function isSameThing(one: unknown, other: unknown): boolean {
    const [name, otherName] = [thingName(one), thingName(other)];
    if (name !== null || otherName !== null) return name === otherName;
    if (!isFields(one) || !isFields(other)) return false;
    return Object.entries(one).some(
      ([key, value]) => typeof value !== 'boolean' && key in other && isSame(value, other[key]),
    );
  }

  function lists(here: readonly unknown[], there: readonly unknown[], place: Place): readonly unknown[] {
    const field = place.at(-1);
    const { pairs } = pairEntries(here, there, field, isSame);
    const partners = new Map(
      pairs.flatMap(({ folder: one, node: other }) =>
        one && other && isSameThing(one.value, other.value) ? [[one.index, other] as const] : [],
      ),
    );
    const used = new Set(partners.values());
    const own = pairs.flatMap(({ node: other }) => (other && !used.has(other) ? [other.value] : []));
    // If the folder adds a plain value to the list, its list replaces the node's.
    const isOther = pairs.some(({ folder: one }) => one && thingName(one.value) === null);
    const isKept = (entry: unknown): boolean => {
      const name = thingName(entry);
      if (name !== null) return !here.some((one) => thingName(one) === name);
      return !isOther || collections.includes(field);
    };
    return [
      ...here.map((entry, at) => {
        const partner = partners.get(at);
        return partner ? merged(entry, partner.value, place) : entry;
      }),
      ...own.filter(isKept),
    ];
  }

  function merged(value: unknown, own: unknown, place: Place): unknown {
    const isNothing = value === undefined || value === null || (Array.isArray(value) && value.length === 0);
    if (isNothing) return own ?? value;
    const [kind, ...path] = place;
    // Some lists count as a single value, e.g. the sources that a firewall rule allows.
    if (isReplacedWhole(kind, path)) return value;
    if (Array.isArray(value) && Array.isArray(own)) return lists(value, own, place);
    if (!isFields(value) || !isFields(own)) return value;
    const keys = [...new Set([...Object.keys(value), ...Object.keys(own)])];
    return Object.fromEntries(keys.map((key) => [key, merged(value[key], own[key], [...place, key])]));
  }

  const rest = node.flatMap((document) => withoutDeleted(document, deletions));
  const added = rest.filter((one) => !folder.some((other) => isSameDocument(one, other)));
  return [
    ...folder.map((document) => {
      const own = rest.find((one) => isSameDocument(one, document));
      return { ...document, value: merged(document.value, own?.value, [document.kind]) as Fields };
    }),
    ...added,
  ];
}
