import { isSecretFieldName } from '../secrets/secret-names.ts';
import { containsSecret } from '../secrets/secret-values.ts';

/** Describes a resource type from `talosctl get rd`. */
export interface ResourceType {
  /** The full name in lower case, e.g. "members.cluster.talos.dev". Unlike titles and aliases, it is unique. */
  readonly name: string;
  /** The name in talosctl's tables, e.g. "Member". */
  readonly title: string;
  readonly aliases: readonly string[];
  /** The default namespace for `get`. */
  readonly namespace: string;
  /** A sensitive type may contain secrets, so its values stay hidden until the user asks for them. */
  readonly isSensitive: boolean;
  readonly columns: readonly ResourceTypeColumn[];
}

/** Describes a column that `get` prints for a type, besides the common ones. */
export interface ResourceTypeColumn {
  readonly title: string;
  /** A path as in `ResourceField`, or null if the column's expression is more than a field name. */
  readonly path: string | null;
}

/** Holds the output of `talosctl get TYPE` for one node. */
export interface ResourceTable {
  /** The NODE column is left out. Titles can repeat. */
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

export interface ResourceYaml {
  readonly text: string;
  /** The resource's own type name in lower case, or null if it cannot be read. */
  readonly type: string | null;
  /** True if the secrets are left out because the role may not read them. */
  readonly isRedacted: boolean;
  /** The spec if it is a multi-line text, such as a machine configuration, and otherwise null. */
  readonly specText: string | null;
  /** A machine configuration without secrets and comments. It is null for other types or invalid YAML. */
  readonly hiddenSpecText: string | null;
}

/** An argument for `get` is safe if it is not a flag and has only printable characters. */
export function isSafeGetArgument(word: string): boolean {
  return word !== '' && word.length <= 253 && !word.startsWith('-') && !/[\p{C}\s]/u.test(word);
}

/**
 * Matching types stay hidden until the user asks for them, even before `get rd` has said which types are sensitive. The
 * pattern errs on the side of caution (see Sensitivity in pkg/machinery/resources of siderolabs/talos). It also covers
 * types that every role may read: the arguments of extensions and of Talos, and META, which holds the passphrase of the
 * STATE partition.
 */
const sensitiveTypePattern =
  /machineconfig|secret|cert|token|kubeconfig|encryption|manifest|registr|siderolink|linkspec|operatorspec|deviceconfig|auditpolicy|authentication|kubespanidentit|trustd|osroot|maintenance|extensionserviceconfig|environment|metakey|etcfile|^configs\b/;

const sensitiveTypeAliases = new Set(['mc', 'mcs', 'osroot', 'os-root', 'env', 'meta', 'mk', 'mks']);

/** @param name - a type's full name or an alias */
export function isSensitiveTypeName(name: string): boolean {
  const lower = name.toLowerCase();
  return sensitiveTypeAliases.has(lower) || sensitiveTypePattern.test(lower);
}

export interface ResourceField {
  /** Examples are "status.ready" and "routes[0].via". The path is empty if the spec is a single value. */
  readonly path: string;
  /** A list of plain values is a single field, as JSON. */
  readonly text: string;
}

/** Holds a resource as last reported by `get TYPE --watch`. */
export interface WatchedResource {
  readonly id: string;
  readonly namespace: string;
  readonly version: string;
  readonly phase: string;
  readonly fields: readonly ResourceField[];
}

/** The events come from `get TYPE --watch`, which also reports existing resources as created. */
export interface WatchEvent {
  readonly event: 'created' | 'updated' | 'destroyed';
  readonly resource: WatchedResource;
  /** When the resource last changed, if reported, by the node's clock, in ms since the epoch. */
  readonly at: number | null;
}

export interface FieldChange {
  readonly path: string;
  /** Null if the field did not exist. */
  readonly before: string | null;
  readonly after: string | null;
}

export interface ResourceChange extends Omit<WatchEvent, 'resource'> {
  /** Changes are numbered from the start of the stream. */
  readonly number: number;
  readonly id: string;
  readonly version: string;
  readonly changes: readonly FieldChange[];
}

export interface ResourceWatch {
  /** The keys are NAMESPACE/ID. */
  readonly resources: ReadonlyMap<string, WatchedResource>;
  /** The newest change is last. The list includes the initial `created` events for existing resources. */
  readonly changes: readonly ResourceChange[];
  /** True if there are more resources than `maxWatchedResources`. */
  readonly isCut: boolean;
}

export const emptyResourceWatch: ResourceWatch = { resources: new Map(), changes: [], isCut: false };

const maxWatchedResources = 2000;
const maxResourceChanges = 500;
const maxFieldsPerChange = 20;

export function diffResourceFields(
  before: readonly ResourceField[],
  after: readonly ResourceField[],
): readonly FieldChange[] {
  const oldValues = new Map(before.map(({ path, text }) => [path, text]));
  const newValues = new Map(after.map(({ path, text }) => [path, text]));
  return [...new Set([...oldValues.keys(), ...newValues.keys()])]
    .filter((path) => oldValues.get(path) !== newValues.get(path))
    .slice(0, maxFieldsPerChange)
    .map((path) => ({ path, before: oldValues.get(path) ?? null, after: newValues.get(path) ?? null }));
}

export function applyWatchEvents(watch: ResourceWatch, events: readonly WatchEvent[]): ResourceWatch {
  if (events.length === 0) return watch;
  const resources = new Map(watch.resources);
  const changes: ResourceChange[] = [];
  let { isCut } = watch;
  let number = watch.changes.at(-1)?.number ?? 0;
  for (const { event, resource, at } of events) {
    const key = `${resource.namespace}/${resource.id}`;
    const before = resources.get(key);
    if (event === 'destroyed') resources.delete(key);
    else if (before || resources.size < maxWatchedResources) resources.set(key, resource);
    else isCut = true;
    number += 1;
    const fields = before && event === 'updated' ? diffResourceFields(before.fields, resource.fields) : [];
    changes.push({ number, event, id: resource.id, version: resource.version, at, changes: fields });
  }
  return { resources, changes: [...watch.changes, ...changes].slice(-maxResourceChanges), isCut };
}

/**
 * Returns the changes, newest first, without the resources that already existed when the stream started.
 * @param known - "ID version" of each existing resource; if null, all initial `created` events are left out
 */
export function listNewChanges(
  { changes }: ResourceWatch,
  known: ReadonlySet<string> | null,
): readonly ResourceChange[] {
  const touchedIds = new Set<string>();
  const isNew = ({ event, id, version }: ResourceChange): boolean => {
    if (event === 'created') {
      return touchedIds.has(id) || (known !== null && !known.has(`${id} ${version}`));
    }
    touchedIds.add(id);
    return true;
  };
  return changes.filter(isNew).toReversed();
}

export function isSecretField({ path, text }: ResourceField): boolean {
  return path.split(/[.[\]]/).some(isSecretFieldName) || containsSecret(text);
}
