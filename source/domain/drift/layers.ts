import { type Fields, isFields } from '../fields.ts';
import type { ConfigurationDocument, Deletion, KeyStep } from './difference.ts';
import { hasOpen, isLike, isOpenValue, openText } from './open-values.ts';

interface Entry {
  readonly value: unknown;
  readonly index: number;
}

/** Two list entries that correspond, or one entry that only one side has. */
interface Pair {
  /** The label identifies the entry, e.g. "eth0". It falls back to the entry's number. */
  readonly label: string;
  readonly folder: Entry | null;
  readonly node: Entry | null;
}

interface Paired {
  /** The entries that differ between the two sides. */
  readonly pairs: readonly Pair[];
  /** Whether a list whose order matters has the same entries in a different order. */
  readonly isReordered: boolean;
}

/** Talos tries the entries of these lists from first to last. */
const ordered: readonly unknown[] = ['nameservers', 'searchDomains', 'endpoints', 'servers'];

/** These fields distinguish the entries of a list, in order of preference. */
const names = [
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
export function entryName(entry: unknown): string | null {
  const field = isFields(entry) ? names.find((name) => entry[name] !== undefined) : undefined;
  return field === undefined ? null : `${field} ${String((entry as Readonly<Record<string, unknown>>)[field])}`;
}

/** Returns the first identifying field that has a different value in every entry, or null. */
function findUniqueField(entries: readonly unknown[]): string | null {
  const found = names.find((name) => {
    const values = entries.map((entry) => (isFields(entry) ? entry[name] : undefined));
    return (
      values.every((value) => typeof value === 'string' || typeof value === 'number') &&
      new Set(values).size === values.length
    );
  });
  return found ?? null;
}

/** Matches equal entries one to one, and returns what remains on each side. */
function withoutSame(
  folder: readonly unknown[],
  node: readonly unknown[],
  isSame: (one: unknown, other: unknown) => boolean,
): { readonly here: readonly Entry[]; readonly there: readonly Entry[]; readonly isInOrder: boolean } {
  const there = node.map((value, index) => ({ value, index }));
  const here: Entry[] = [];
  let last = -1;
  let isInOrder = true;
  const [known, open] = [false, true].map((is) =>
    [...folder.entries()].filter(([, value]) => isOpenValue(value) === is),
  );
  // A placeholder can match any entry, so the readable entries are matched first.
  for (const [index, value] of [...(known ?? []), ...(open ?? [])]) {
    const at = there.findIndex((one) => isSame(value, one.value));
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
export function pairEntries(
  folder: readonly unknown[],
  node: readonly unknown[],
  field: KeyStep | undefined,
  isSame: (one: unknown, other: unknown) => boolean,
): Paired {
  const { here, there, isInOrder } = withoutSame(folder, node, isSame);
  if (here.length + there.length === 0) return { pairs: [], isReordered: !isInOrder && ordered.includes(field) };
  const name = findUniqueField((here.length > 0 ? here : there).map(({ value }) => value));
  const label = ({ value, index }: Entry): string =>
    name !== null && isFields(value) && value[name] !== undefined ? String(value[name]) : String(index);
  const named = name !== null && findUniqueField(there.map(({ value }) => value)) === name;
  // If one entry remains on each side, that entry has changed.
  const isOnePair = here.length === 1 && there.length === 1;
  const findPartner = (one: Entry): Entry | undefined =>
    isOnePair ? there[0] : named ? there.find((other) => label(other) === label(one)) : undefined;
  const pairs = here.map((one) => ({ label: label(one), folder: one, node: findPartner(one) ?? null }));
  const alone = there.filter((other) => !pairs.some(({ node }) => node === other));
  return {
    pairs: [...pairs, ...alone.map((other) => ({ label: label(other), folder: null, node: other }))],
    isReordered: false,
  };
}

type Documents = readonly ConfigurationDocument[];

/** The document kind followed by the field names, without list entries. */
type Place = readonly string[];

/** A patch replaces these values entirely. Talos appends a patch's entries to all other lists. */
const replaced = new Set([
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
  path.at(-2) === 'extraArgs' || replaced.has([kind, ...path].join(' '));

/** Talos merges the entries of these lists, matching them by the given fields. */
const merged: Readonly<Record<string, readonly string[]>> = {
  interfaces: ['interface', 'deviceSelector'],
  vlans: ['vlanId'],
  admissionControl: ['name'],
  configFiles: ['mountPath'],
};

const isDeletion = (patch: unknown): patch is Fields => isFields(patch) && patch.$patch === 'delete';

/** The first field of a delete directive selects the entry to delete. */
const getDeleteSelector = (entry: Fields): readonly [key: string, value: unknown] =>
  Object.entries(entry).find(([key]) => key !== '$patch') ?? ['', ''];

const isSelected = (entry: unknown, [key, value]: readonly [key: string, value: unknown]): boolean =>
  isFields(entry) && entry[key] !== undefined && isLike(value, entry[key]);

/** Returns the index that a patch entry changes, or -1 if it is new. Entries edited on the node match by name. */
function entryFor(list: readonly unknown[], entry: unknown, keys: readonly string[] | undefined): number {
  const key = keys?.find((one) => isFields(entry) && entry[one] !== undefined);
  if (key !== undefined) return list.findIndex((one) => isSelected(one, [key, (entry as Fields)[key]]));
  const same = list.findIndex((one) => isLike(entry, one));
  const name = entryName(entry);
  return same === -1 && name !== null ? list.findIndex((one) => entryName(one) === name) : same;
}

function withEntries(base: readonly unknown[], patch: readonly unknown[], place: Place): readonly unknown[] {
  const keys = merged[place.at(-1) ?? ''];
  const list = [...base];
  for (const entry of patch.filter((one) => !isOpenValue(one))) {
    const at = isDeletion(entry)
      ? list.findIndex((one) => isSelected(one, getDeleteSelector(entry)))
      : entryFor(list, entry, keys);
    const isThere = at !== -1;
    if (isDeletion(entry)) list.splice(at, isThere ? 1 : 0);
    else if (!isThere) list.push(entry);
    else if (keys) list[at] = laidOver(list[at], entry, place);
    else if (!isLike(entry, list[at])) list[at] = entry;
  }
  return list;
}

/**
 * Merges a patch into a value as Talos does. If `isPatchOnly` is true for a list's name, only patches fill that list,
 * so every entry is appended, even a duplicate.
 */
function laidOver(
  base: unknown,
  patch: unknown,
  place: Place,
  isFilled: (name: string) => boolean = () => false,
): unknown {
  if (isDeletion(patch)) return undefined;
  // An empty value does not override the base value.
  if (patch === null || patch === '' || patch === 0) return base ?? patch;
  const [kind = '', ...path] = place;
  if (isReplacedWhole(kind, path)) return hasOpen(patch) ? base : patch;
  if (Array.isArray(patch)) {
    const list = Array.isArray(base) ? base : [];
    return isFilled(place.at(-1) ?? '') ? [...list, ...patch] : withEntries(list, patch, place);
  }
  if (!isFields(patch)) return patch;
  const from = isFields(base) ? base : {};
  const changed = Object.entries(patch).flatMap(([key, value]) =>
    isOpenValue(key) ? [] : [[key, laidOver(from[key], value, [...place, key], isFilled)]],
  );
  return { ...from, ...Object.fromEntries(changed) };
}

/** All other lists are empty in the output of `gen config`. */
const begun = new Set([
  ...Object.keys(merged),
  ...['certSANs', 'acceptedCAs', 'namespaces', 'usernames', 'runtimeClasses'],
]);

/** Builds a patch that deletes those lists in `patch` that only patches fill. */
function emptying(patch: Fields, place: Place, isFilled: (name: string) => boolean): Fields {
  const emptied = Object.entries(patch).flatMap(([key, value]): (readonly [string, Fields])[] => {
    const [kind = '', ...path] = [...place, key];
    if (isReplacedWhole(kind, path) || isDeletion(value)) return [];
    if (Array.isArray(value)) return isFilled(key) ? [[key, { $patch: 'delete' }]] : [];
    return isFields(value) ? [[key, emptying(value, [...place, key], isFilled)]] : [];
  });
  return Object.fromEntries(emptied);
}

/** Returns the names of the lists that can only be partly read. */
const unsureIn = (value: unknown): readonly string[] =>
  !isFields(value)
    ? []
    : Object.entries(value).flatMap(([key, one]) =>
        Array.isArray(one) ? (hasOpen(one) || one.some(isDeletion) ? [key] : []) : unsureIn(one),
      );

/** Removes the lists that only the folder's patches fill, since the patches contain all their entries. */
const withoutFilled = (node: Documents, patches: Documents, isFilled: (name: string) => boolean): Documents =>
  node.map((document) => {
    const own = patches.filter((one) => isSameDocument(one, document));
    const value = own.reduce<unknown>(
      (rest, patch) => laidOver(rest, emptying(patch.value, [patch.kind], isFilled), [patch.kind]),
      document.value,
    );
    return { ...document, value: value as Fields };
  });

const isSameDocument = (one: ConfigurationDocument, other: ConfigurationDocument): boolean =>
  one.kind === other.kind && one.name === other.name;

/**
 * Applies the folder's patches to a node's configuration, in order. The result differs from the node only if a patch
 * sets another value or lacks an entry of a list that it fills.
 * @param others - the fields that an unreadable source may set, or null if it may set any
 */
export function withLayers(
  node: Documents,
  layers: readonly Documents[],
  others: ReadonlySet<string> | null = null,
): Documents {
  const patches = layers.flat();
  const unsure = new Set([...begun, ...(others ?? []), ...patches.flatMap(({ value }) => unsureIn(value))]);
  const isFilled = (name: string): boolean => others !== null && !unsure.has(name);
  const documents = others ? [...withoutFilled(node, patches, isFilled)] : [...node];
  for (const patch of patches) {
    if (isOpenValue(patch.kind) || isOpenValue(patch.name)) continue;
    const found = documents.findIndex((one) => isSameDocument(one, patch));
    const at = found === -1 ? documents.length : found;
    const value = laidOver(documents[at]?.value, patch.value, [patch.kind], isFilled);
    const merged = isFields(value) ? [{ kind: patch.kind, name: patch.name, value }] : [];
    documents.splice(at, 1, ...merged);
  }
  return documents;
}

/** A deleted list entry is identified by the value that selects it, e.g. "eth0". */
export function deletionsIn(documents: Documents): readonly Deletion[] {
  function pathsIn(value: unknown, path: readonly string[]): readonly (readonly string[])[] {
    if (isDeletion(value)) return [path];
    if (!Array.isArray(value)) {
      return isFields(value) ? Object.entries(value).flatMap(([key, one]) => pathsIn(one, [...path, key])) : [];
    }
    return value.filter(isDeletion).map((entry) => [...path, String(getDeleteSelector(entry)[1])]);
  }
  return documents.flatMap(({ kind, name, value }) => pathsIn(value, []).map((path) => ({ kind, name, path })));
}

/** Replaces the values of these fields with placeholders, because an unreadable source may set them later. */
export function withOpenFields(documents: Documents, names: ReadonlySet<string>): Documents {
  const opened = (value: unknown): unknown => {
    if (!isFields(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, one]) => [key, names.has(key) && !isFields(one) ? openText : opened(one)]),
    );
  };
  return documents.map((one) => ({ ...one, value: opened(one.value) as Fields }));
}
