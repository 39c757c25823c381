/** A resource type from `talosctl get rd`. */
export interface ResourceType {
  /** Its full name in lower case, the only unique one: "members.cluster.talos.dev". */
  readonly name: string;
  /** As in talosctl's tables: "Member". */
  readonly title: string;
  readonly aliases: readonly string[];
  /** The default namespace for `get`. */
  readonly namespace: string;
  /** May contain secrets: its values stay hidden until the user asks for them. */
  readonly isSensitive: boolean;
  readonly columns: readonly PrintColumn[];
}

/** A column that `get` prints for this type, besides the common ones. */
export interface PrintColumn {
  readonly title: string;
  /** The field it shows, as in `ResourceField`; null if its expression is more than a field name. */
  readonly path: string | null;
}

/** The output of `talosctl get TYPE` for one node. */
export interface ResourceTable {
  /** All columns except NODE; titles can repeat. */
  readonly columns: readonly string[];
  /** One cell per column. */
  readonly rows: readonly (readonly string[])[];
}

/** A complete resource as YAML. */
export interface ResourceText {
  readonly text: string;
  /** Its own type name in lower case; null if it cannot be read. */
  readonly type: string | null;
  /** Its secrets are not in it, because the role may not read them. */
  readonly isRedacted: boolean;
  /** The spec if it is a text, like a machine configuration; null if it is not a multi-line text. */
  readonly specText: string | null;
  /**
   * The spec of a machine configuration without secrets and comments; null for other types and if it is not valid YAML.
   */
  readonly hiddenSpecText: string | null;
}

/** Safe as an argument for `get`: not a flag, and only printable characters. */
export function isWord(word: string): boolean {
  return word !== '' && word.length <= 253 && !word.startsWith('-') && !/[\p{C}\s]/u.test(word);
}

/**
 * Types whose values stay hidden until the user asks for them, in addition to those that `get rd` marks as sensitive,
 * because that may not have been read. Rather one too many (Sensitivity in pkg/machinery/resources of
 * siderolabs/talos). Some of them are readable for every role in Talos: the arguments of extensions and of Talos
 * itself, and META, which has the passphrase of STATE.
 */
const sensitiveNames =
  /machineconfig|secret|cert|token|kubeconfig|encryption|manifest|registr|siderolink|linkspec|operatorspec|deviceconfig|auditpolicy|authentication|kubespanidentit|trustd|osroot|maintenance|extensionserviceconfig|environment|metakey|etcfile|^configs\b/;

/** Short names of some of them. */
const sensitiveAliases = new Set(['mc', 'mcs', 'osroot', 'os-root', 'env', 'meta', 'mk', 'mks']);

/** @param name - a type's full name or an alias */
export function isSensitiveName(name: string): boolean {
  const lower = name.toLowerCase();
  return sensitiveAliases.has(lower) || sensitiveNames.test(lower);
}

const secretKey =
  /token|secret|passw|passphrase|credential|authorization|pre_?shared|salt|(?<!public[_-]?)key(?:data)?$|^(keys|auth|psk|cookie)$/i;

/**
 * Fields that may hold anything: files written to the machine, Kubernetes manifests, arguments of programs and virtual
 * machines, HTTP request headers.
 */
const holdsAnything = /^(contents?|stringData|binaryData|userData|kubeconfig|env|environment|variables|\w*headers?)$/i;

/** Whether the values below a field, or in a column, with this name are secret, whatever the type. */
export const isSecretKey = (key: string): boolean => secretKey.test(key) || holdsAnything.test(key);

/**
 * Credentials in a URL: `https://user:password@host`, `?jointoken=…`, `&sig=…`. All repeats in these patterns are
 * limited, because the text may be long or made to be slow.
 */
const inUrl = /:\/\/[^/\s@]{1,500}@|[?&][^?=&\s]{0,60}(?:token|secret|passw|key|auth|credential|sig)[^?=&\s]{0,60}=/i;
/** In an argument of the kernel or a program: `--token=…`, `password: …`. */
const inArgument = /(?:token|secret|passw|passphrase|api-?key|auth-?key)[\w.-]{0,60}[=:]\s{0,60}[^\s]/i;
/** The same with the value as a separate word, also in a list: `--token …`. */
const behindFlag =
  /(?:^|[\s"',])--?[\w-]{0,60}(?:token|secret|passw|passphrase|api-?key|auth-?key)[\w-]{0,60}["']?[\s,]{1,20}["']?[^\s"',\]-]/i;
/** Common tokens: JSON in base64, and known prefixes. */
const tokens = /\b(?:eyJ|gh[opsu]_|github_pat_|glpat-|tskey-|xox[abp]-)[\w-]{15}/;
/** PEM, plain or in base64, except certificates. */
const pem = /-----BEGIN (?!CERTIFICATE)|LS0tLS1CRUdJTiB(?!DRVJUSUZJQ0FURS)/;

const secretLooks = [inUrl, inArgument, behindFlag, tokens, pem];

/** Whether a text looks like it contains a secret, whatever its name. */
export const isSecretText = (text: string): boolean => secretLooks.some((look) => look.test(text));

/** Whether the next word in a list of arguments is a secret: `--token`. */
export const isSecretFlag = (word: unknown): boolean =>
  typeof word === 'string' && /^--?\w/.test(word) && isSecretKey(word.replace(/^-+/, ''));

/** One value in a resource's spec. */
export interface ResourceField {
  /** Its path: "status.ready", "routes[0].via"; empty if the spec is a single value. */
  readonly path: string;
  /** A list of plain values is a single field, as JSON. */
  readonly text: string;
}

/** A resource as last reported by `get TYPE --watch`. */
export interface WatchedResource {
  readonly id: string;
  readonly namespace: string;
  readonly version: string;
  readonly phase: string;
  readonly fields: readonly ResourceField[];
}

/** An event of `get TYPE --watch`: a resource exists or was created, changed, or was deleted. */
export interface WatchEvent {
  readonly event: 'created' | 'updated' | 'destroyed';
  readonly resource: WatchedResource;
  /** Time of its last change, by the node's clock, in ms since the epoch; null if not reported. */
  readonly at: number | null;
}

export interface FieldChange {
  readonly path: string;
  /** null if the field did not exist. */
  readonly before: string | null;
  readonly after: string | null;
}

export interface ResourceChange extends Omit<WatchEvent, 'resource'> {
  /** Counts up from the start of the stream. */
  readonly number: number;
  readonly id: string;
  readonly version: string;
  readonly changes: readonly FieldChange[];
}

/** The state of watching one type. */
export interface ResourceWatch {
  /** By namespace and ID. */
  readonly resources: ReadonlyMap<string, WatchedResource>;
  /** Newest last. A stream starts by reporting all existing resources as created; these are included. */
  readonly changes: readonly ResourceChange[];
  /** True if there are more resources than we keep. */
  readonly isCut: boolean;
}

export const noWatch: ResourceWatch = { resources: new Map(), changes: [], isCut: false };

const mostResources = 2000;
const mostChanges = 500;
/** Per change. */
const mostFields = 20;

/** Names of the fields that differ. */
export function changedFields(
  before: readonly ResourceField[],
  after: readonly ResourceField[],
): readonly FieldChange[] {
  const was = new Map(before.map(({ path, text }) => [path, text]));
  const is = new Map(after.map(({ path, text }) => [path, text]));
  return [...new Set([...was.keys(), ...is.keys()])]
    .filter((path) => was.get(path) !== is.get(path))
    .slice(0, mostFields)
    .map((path) => ({ path, before: was.get(path) ?? null, after: is.get(path) ?? null }));
}

/** The watch after applying new events. */
export function withWatchEvents(watch: ResourceWatch, events: readonly WatchEvent[]): ResourceWatch {
  if (events.length === 0) return watch;
  const resources = new Map(watch.resources);
  const changes: ResourceChange[] = [];
  let { isCut } = watch;
  let number = watch.changes.at(-1)?.number ?? 0;
  for (const { event, resource, at } of events) {
    const key = `${resource.namespace}/${resource.id}`;
    const before = resources.get(key);
    if (event === 'destroyed') resources.delete(key);
    else if (before || resources.size < mostResources) resources.set(key, resource);
    else isCut = true;
    number += 1;
    const fields = before && event === 'updated' ? changedFields(before.fields, resource.fields) : [];
    changes.push({ number, event, id: resource.id, version: resource.version, at, changes: fields });
  }
  return { resources, changes: [...watch.changes, ...changes].slice(-mostChanges), isCut };
}

/**
 * Changes that are really new, newest first, i.e. without the resources that existed when the stream began.
 *
 * @param known - "ID version" of each resource known to exist; null: unknown, so leave out everything reported as
 * created
 */
export function newChanges({ changes }: ResourceWatch, known: ReadonlySet<string> | null): readonly ResourceChange[] {
  const wasTouched = new Set<string>();
  const isNew = ({ event, id, version }: ResourceChange): boolean => {
    if (event === 'created') {
      return wasTouched.has(id) || (known !== null && !known.has(`${id} ${version}`));
    }
    wasTouched.add(id);
    return true;
  };
  return changes.filter(isNew).toReversed();
}

/** Whether a field is secret, by its name or its value. */
export function isSecretField({ path, text }: ResourceField): boolean {
  return path.split(/[.[\]]/).some(isSecretKey) || isSecretText(text);
}
