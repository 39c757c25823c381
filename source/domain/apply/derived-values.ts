import { hashText } from '../base/hash.ts';
import { isPlainObject, type PlainObject } from '../base/plain-object.ts';
import type { KnownConfigField } from '../tabs/known-fields.ts';
import { isVirtualLink } from '../tabs/network.ts';
import { hiddenSecretText, redactField } from '../tabs/secrets.ts';
import { type DerivedValuesByPath, podInputsPath } from './derived.ts';

/** The parts of a resource from `talosctl get` that are used here. */
export interface TalosResourceEntry {
  readonly id: string;
  readonly spec: unknown;
}

/** At most this many values are collected per resource type. The rest are dropped. */
const maxValuesPerType = 5000;
const maxValueLength = 100;

/** Each field is checked for secrets by its name and value. The ID counts as a name, e.g. of a kernel parameter. */
const genericFieldRule: KnownConfigField = { rule: 'any', fields: null };
const withoutSecrets = ({ id, spec }: TalosResourceEntry): TalosResourceEntry => ({
  id,
  spec: redactField(genericFieldRule, id, spec),
});

/** Fields skipped as noise: `layer` is only a value's origin, and version counters also rise on certificate renewal. */
const alwaysSkippedFieldPattern = /^talos\.dev\/[\w-]*version$|^layer$/;

/** These fields change without a new configuration, or add no information. */
const skippedFieldPatternByType: Readonly<Record<string, RegExp>> = {
  kernelmodulestatuses: /^(address|dependencies|referenceCount|size|type)$/,
  loadedkernelmodules: /^(address|dependencies|referenceCount|size)$/,
  linkstatuses: /index$/i,
  kernelparamstatuses: /^unsupported$/,
  nodeannotationspecs: /^key$/,
  nodelabelspecs: /^key$/,
  nodenames: /^hostnameVersion$/,
  nodetaintspecs: /^key$/,
};

const formatChecksum = (text: string): string => `#${hashText(text).toString(16).padStart(8, '0')}`;

const truncateWithChecksum = (text: string): string =>
  text.length <= maxValueLength ? text : `${text.slice(0, maxValueLength)}… ${formatChecksum(text)}`;

/** Labels a list entry by its identifying field, or else by its index. */
const getListEntryLabel = (entry: PlainObject, index: number): string =>
  String(entry.name ?? entry.key ?? entry.mountPath ?? index);

/** Turns `--name=value` in an argument list into a separate path and value. */
function splitFlagArgument(path: string, entry: unknown): [string, string] {
  const [, name, value] = /^(--?[\w.-]+)=(.*)$/s.exec(String(entry)) ?? [];
  return name === undefined ? [path, String(entry)] : [`${path} ${name}`, value ?? ''];
}

/** Lists all nested values with their paths. */
function flattenValue(value: unknown, path: string, skips: RegExp | undefined): readonly [string, string][] {
  if (value === null || value === undefined || value === '') return [];
  if (Array.isArray(value)) {
    return value.flatMap((entry, index) =>
      typeof entry === 'object'
        ? flattenValue(entry, `${path}[${isPlainObject(entry) ? getListEntryLabel(entry, index) : index}]`, skips)
        : [splitFlagArgument(path, entry)],
    );
  }
  if (!isPlainObject(value)) return [[path, String(value)]];
  return Object.entries(value).flatMap(([key, fieldValue]) =>
    alwaysSkippedFieldPattern.test(key) || skips?.test(key)
      ? []
      : flattenValue(fieldValue, path === '' ? key : `${path}.${key}`, skips),
  );
}

type PathValuePairs = readonly (readonly [place: string, text: string])[];

/** Joins values that share a path into one comma-separated list. */
const joinValuesByPath = (values: PathValuePairs): PathValuePairs =>
  [...Map.groupBy(values, ([valuePath]) => valuePath)].map(([valuePath, own]) => [
    valuePath,
    own.map(([, text]) => text).join(', '),
  ]);

/** The type may include its group, e.g. "nodelabelspecs.k8s.talos.dev". */
const flattenResource = (type: string, { spec }: TalosResourceEntry): PathValuePairs =>
  joinValuesByPath(flattenValue(spec, '', skippedFieldPatternByType[type.split('.', 1)[0] ?? '']));

/** Like `flattenResource`, but replaces each value that contains a secret with the result of `mask`. */
export function flattenWithMaskedSecrets(
  type: string,
  resource: TalosResourceEntry,
  mask: (secret: string) => string,
): PathValuePairs {
  const shown = new Map(flattenResource(type, withoutSecrets(resource)));
  return flattenResource(type, resource).map(([valuePath, text]) => [
    valuePath,
    shown.get(valuePath) === text ? text : mask(text),
  ]);
}

/** Each Kubernetes object is reduced to one opaque value, because it may contain anything. */
function summarizeManifestObjects(spec: unknown): PathValuePairs {
  return (Array.isArray(spec) ? spec : [spec]).filter(isPlainObject).map((object) => {
    const { name, namespace } = isPlainObject(object.metadata) ? object.metadata : {};
    const valuePath = [namespace, name].filter((part) => part !== undefined).join('/');
    const { spec: shown } = withoutSecrets({ id: 'object', spec: object });
    return [
      `${object.kind} ${valuePath}`,
      object.kind === 'Secret' ? hiddenSecretText : formatChecksum(JSON.stringify(shown)),
    ];
  });
}

/** The links and routes of pods come and go, so they are ignored. */
function isPodNetworkResource(type: string, { id, spec }: TalosResourceEntry): boolean {
  if (!isPlainObject(spec)) return false;
  if (type === 'linkstatuses') return isVirtualLink({ name: id, type: '', kind: String(spec.kind) });
  return type === 'routestatuses' && isVirtualLink({ name: String(spec.outLinkName), type: '', kind: '' });
}

/** Talos restarts a control plane pod by incrementing an annotation, e.g. for a new audit policy. */
function getPodInputsChecksum({ spec }: TalosResourceEntry): PathValuePairs {
  const { annotations } = isPlainObject(spec) && isPlainObject(spec.metadata) ? spec.metadata : {};
  const counters = Object.entries(isPlainObject(annotations) ? annotations : {}).filter(([name]) =>
    alwaysSkippedFieldPattern.test(name),
  );
  return counters.length === 0 ? [] : [[podInputsPath, formatChecksum(JSON.stringify(counters))]];
}

function listDisplayableValues(type: string, resource: TalosResourceEntry): PathValuePairs {
  if (type === 'manifests') return summarizeManifestObjects(resource.spec);
  const inputs = type === 'staticpods' ? getPodInputsChecksum(resource) : [];
  return [...flattenResource(type, withoutSecrets(resource)), ...inputs].map(([valuePath, text]) => [
    valuePath,
    // The version only shows that something was written, so it is formatted like a checksum.
    valuePath === 'specVersion' ? `#${text}` : text,
  ]);
}

/** Returns the values of all resources of one type, without secrets. */
export function collectDerivedValues(type: string, resources: readonly TalosResourceEntry[]): DerivedValuesByPath {
  const entries = resources
    .filter((resource) => !isPodNetworkResource(type, resource))
    .flatMap((resource) =>
      listDisplayableValues(type, resource).map(
        ([valuePath, text]) => [`${type} ${resource.id}: ${valuePath}`, text] as const,
      ),
    );
  const lists = joinValuesByPath(entries).slice(0, maxValuesPerType);
  return new Map(lists.map(([valuePath, text]) => [valuePath, truncateWithChecksum(text)]));
}
