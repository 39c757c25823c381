import { type Fields, isFields } from '../fields.ts';
import type { ConfigurationDocument, Deletion, KeyStep } from './difference.ts';
import { hasOpen, isLike, isOpenValue, openText } from './open-values.ts';

/** An entry, and where it is in its list. */
interface Entry {
  readonly value: unknown;
  readonly index: number;
}

/** Two entries that belong together, or one that only one side has. */
interface Pair {
  /** Identifies it, e.g. "eth0"; its number if nothing else does. */
  readonly label: string;
  readonly folder: Entry | null;
  readonly node: Entry | null;
}

interface Paired {
  /** Entries that are not the same on both sides. */
  readonly pairs: readonly Pair[];
  /** The same entries in another order, in a list whose order matters. */
  readonly isReordered: boolean;
}

/** Talos asks these from the first to the last. */
const ordered: readonly unknown[] = ['nameservers', 'searchDomains', 'endpoints', 'servers'];

/** Fields that tell the entries of a list apart, the best first. */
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

/** What an entry is called, with the field that says so; null if nothing identifies it. */
export function entryName(entry: unknown): string | null {
  const field = isFields(entry) ? names.find((name) => entry[name] !== undefined) : undefined;
  return field === undefined ? null : `${field} ${String((entry as Readonly<Record<string, unknown>>)[field])}`;
}

/** The field that has another value in each of these entries; null if there is none. */
function nameOf(entries: readonly unknown[]): string | null {
  const found = names.find((name) => {
    const values = entries.map((entry) => (isFields(entry) ? entry[name] : undefined));
    return (
      values.every((value) => typeof value === 'string' || typeof value === 'number') &&
      new Set(values).size === values.length
    );
  });
  return found ?? null;
}

/** What is left of each side when entries that are the same have gone, each with its partner. */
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
  // One that is hidden may be any: those that can be read choose first.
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

/** Finds the entries of two lists that belong together: the same ones first, then those of one name. */
export function pairEntries(
  folder: readonly unknown[],
  node: readonly unknown[],
  field: KeyStep | undefined,
  isSame: (one: unknown, other: unknown) => boolean,
): Paired {
  const { here, there, isInOrder } = withoutSame(folder, node, isSame);
  if (here.length + there.length === 0) return { pairs: [], isReordered: !isInOrder && ordered.includes(field) };
  const name = nameOf((here.length > 0 ? here : there).map(({ value }) => value));
  const label = ({ value, index }: Entry): string =>
    name !== null && isFields(value) && value[name] !== undefined ? String(value[name]) : String(index);
  const named = name !== null && nameOf(there.map(({ value }) => value)) === name;
  // With one entry left on each side, it is that one which has changed.
  const isOnePair = here.length === 1 && there.length === 1;
  const partnerOf = (one: Entry): Entry | undefined =>
    isOnePair ? there[0] : named ? there.find((other) => label(other) === label(one)) : undefined;
  const pairs = here.map((one) => ({ label: label(one), folder: one, node: partnerOf(one) ?? null }));
  const alone = there.filter((other) => !pairs.some(({ node }) => node === other));
  return {
    pairs: [...pairs, ...alone.map((other) => ({ label: label(other), folder: null, node: other }))],
    isReordered: false,
  };
}

type Documents = readonly ConfigurationDocument[];

/** Where a value is, without the entries of lists: the kind of its document, and its fields. */
type Place = readonly string[];

/** What a patch replaces as a whole. To all other lists, Talos adds its entries. */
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

/** Whether a patch replaces this value, instead of being merged with it. */
export const isReplacedWhole = (kind: string, path: readonly string[]): boolean =>
  path.at(-2) === 'extraArgs' || replaced.has([kind, ...path].join(' '));

/** Lists whose entries are merged, with the fields that identify an entry. */
const merged: Readonly<Record<string, readonly string[]>> = {
  interfaces: ['interface', 'deviceSelector'],
  vlans: ['vlanId'],
  admissionControl: ['name'],
  configFiles: ['mountPath'],
};

const isDeletion = (patch: unknown): patch is Fields => isFields(patch) && patch.$patch === 'delete';

/** The first field of an entry says which one to delete. */
const selectorOf = (entry: Fields): readonly [key: string, value: unknown] =>
  Object.entries(entry).find(([key]) => key !== '$patch') ?? ['', ''];

const isSelected = (entry: unknown, [key, value]: readonly [key: string, value: unknown]): boolean =>
  isFields(entry) && entry[key] !== undefined && isLike(value, entry[key]);

/** The number of the entry that a patch changes; -1 if it adds one. One that was changed on the node has kept its name. */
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
      ? list.findIndex((one) => isSelected(one, selectorOf(entry)))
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
 * The value with a patch laid over it, as Talos merges them.
 *
 * @param isFilled - whether only patches fill the lists of this name: then each entry is added, also one that is there
 */
function laidOver(
  base: unknown,
  patch: unknown,
  place: Place,
  isFilled: (name: string) => boolean = () => false,
): unknown {
  if (isDeletion(patch)) return undefined;
  // Nothing is no value of its own.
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

/** Other lists than these are empty in what `gen config` makes. */
const begun = new Set([
  ...Object.keys(merged),
  ...['certSANs', 'acceptedCAs', 'namespaces', 'usernames', 'runtimeClasses'],
]);

/** A patch that deletes the lists which `patch` fills alone. */
function emptying(patch: Fields, place: Place, isFilled: (name: string) => boolean): Fields {
  const emptied = Object.entries(patch).flatMap(([key, value]): (readonly [string, Fields])[] => {
    const [kind = '', ...path] = [...place, key];
    if (isReplacedWhole(kind, path) || isDeletion(value)) return [];
    if (Array.isArray(value)) return isFilled(key) ? [[key, { $patch: 'delete' }]] : [];
    return isFields(value) ? [[key, emptying(value, [...place, key], isFilled)]] : [];
  });
  return Object.fromEntries(emptied);
}

/** The names of lists of which only a part can be read here. */
const unsureIn = (value: unknown): readonly string[] =>
  !isFields(value)
    ? []
    : Object.entries(value).flatMap(([key, one]) =>
        Array.isArray(one) ? (hasOpen(one) || one.some(isDeletion) ? [key] : []) : unsureIn(one),
      );

/** The configuration of a node without the lists that only the patches of a folder fill: all their entries are in the patches. */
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
 * The configuration of a node with the patches of a folder applied in their order. It differs from the node only where a patch
 * sets another value, or does not have an entry of a list that it fills.
 *
 * @param others - the names of fields that something may set which cannot be read; null: that may be any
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

/** What these patches delete. An entry of a list is named by the value that selects it, e.g. "eth0". */
export function deletionsIn(documents: Documents): readonly Deletion[] {
  function pathsIn(value: unknown, path: readonly string[]): readonly (readonly string[])[] {
    if (isDeletion(value)) return [path];
    if (!Array.isArray(value)) {
      return isFields(value) ? Object.entries(value).flatMap(([key, one]) => pathsIn(one, [...path, key])) : [];
    }
    return value.filter(isDeletion).map((entry) => [...path, String(selectorOf(entry)[1])]);
  }
  return documents.flatMap(({ kind, name, value }) => pathsIn(value, []).map((path) => ({ kind, name, path })));
}

/** The documents without the values of these fields: something that cannot be read may set them later. */
export function withOpenFields(documents: Documents, names: ReadonlySet<string>): Documents {
  const opened = (value: unknown): unknown => {
    if (!isFields(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, one]) => [key, names.has(key) && !isFields(one) ? openText : opened(one)]),
    );
  };
  return documents.map((one) => ({ ...one, value: opened(one.value) as Fields }));
}
