import { type Fields, isFields } from '../fields.ts';
import { hash } from '../hash.ts';
import type { KnownField } from '../tabs/known-fields.ts';
import { isVirtualLink } from '../tabs/network.ts';
import { hiddenMark, shownField } from '../tabs/secrets.ts';
import { type Derived, podInputs } from './derived.ts';

/** The parts of a resource from `talosctl get` that are used here. */
export interface PrintedResource {
  readonly id: string;
  readonly spec: unknown;
}

/** Any further values are dropped. */
const maxValuesPerType = 5000;
const maxValueLength = 100;

/** Each field is checked for secrets by its name and value. The ID counts as a name, e.g. of a kernel parameter. */
const anyField: KnownField = { rule: 'any', fields: null };
const withoutSecrets = ({ id, spec }: PrintedResource): PrintedResource => ({
  id,
  spec: shownField(anyField, id, spec),
});

/** These fields record a value's origin, or count file writes, which also happen when a certificate is renewed. */
const skippedEverywhere = /^talos\.dev\/[\w-]*version$|^layer$/;

/** These fields change without a new configuration, or add no information. */
const skipped: Readonly<Record<string, RegExp>> = {
  kernelmodulestatuses: /^(address|dependencies|referenceCount|size|type)$/,
  loadedkernelmodules: /^(address|dependencies|referenceCount|size)$/,
  linkstatuses: /index$/i,
  kernelparamstatuses: /^unsupported$/,
  nodeannotationspecs: /^key$/,
  nodelabelspecs: /^key$/,
  nodenames: /^hostnameVersion$/,
  nodetaintspecs: /^key$/,
};

const checksum = (text: string): string => `#${hash(text).toString(16).padStart(8, '0')}`;

const cut = (text: string): string =>
  text.length <= maxValueLength ? text : `${text.slice(0, maxValueLength)}… ${checksum(text)}`;

/** Labels a list entry by its identifying field, or else by its index. */
const getListEntryLabel = (entry: Fields, index: number): string =>
  String(entry.name ?? entry.key ?? entry.mountPath ?? index);

/** Turns `--name=value` in an argument list into a separate path and value. */
function splitFlagArgument(path: string, entry: unknown): [string, string] {
  const [, name, value] = /^(--?[\w.-]+)=(.*)$/s.exec(String(entry)) ?? [];
  return name === undefined ? [path, String(entry)] : [`${path} ${name}`, value ?? ''];
}

/** Lists all nested values with their paths. */
function valuesIn(value: unknown, path: string, skips: RegExp | undefined): readonly [string, string][] {
  if (value === null || value === undefined || value === '') return [];
  if (Array.isArray(value)) {
    return value.flatMap((entry, index) =>
      typeof entry === 'object'
        ? valuesIn(entry, `${path}[${isFields(entry) ? getListEntryLabel(entry, index) : index}]`, skips)
        : [splitFlagArgument(path, entry)],
    );
  }
  if (!isFields(value)) return [[path, String(value)]];
  return Object.entries(value).flatMap(([key, one]) =>
    skippedEverywhere.test(key) || skips?.test(key) ? [] : valuesIn(one, path === '' ? key : `${path}.${key}`, skips),
  );
}

type Values = readonly (readonly [place: string, text: string])[];

/** Joins values that share a path into one comma-separated list. */
const withLists = (values: Values): Values =>
  [...Map.groupBy(values, ([place]) => place)].map(([place, own]) => [place, own.map(([, text]) => text).join(', ')]);

/** The type may include its group, e.g. "nodelabelspecs.k8s.talos.dev". */
const flattenResource = (type: string, { spec }: PrintedResource): Values =>
  withLists(valuesIn(spec, '', skipped[type.split('.', 1)[0] ?? '']));

/** Like `flattenResource`, but replaces each value that contains a secret with the result of `mask`. */
export function valuesWithout(type: string, resource: PrintedResource, standIn: (secret: string) => string): Values {
  const shown = new Map(flattenResource(type, withoutSecrets(resource)));
  return flattenResource(type, resource).map(([place, text]) => [
    place,
    shown.get(place) === text ? text : standIn(text),
  ]);
}

/** Each Kubernetes object is reduced to one opaque value, because it may contain anything. */
function objectsIn(spec: unknown): Values {
  return (Array.isArray(spec) ? spec : [spec]).filter(isFields).map((object) => {
    const { name, namespace } = isFields(object.metadata) ? object.metadata : {};
    const place = [namespace, name].filter((part) => part !== undefined).join('/');
    const { spec: shown } = withoutSecrets({ id: 'object', spec: object });
    return [`${object.kind} ${place}`, object.kind === 'Secret' ? hiddenMark : checksum(JSON.stringify(shown))];
  });
}

/** The links and routes of pods come and go, so they are ignored. */
function isOfPods(type: string, { id, spec }: PrintedResource): boolean {
  if (!isFields(spec)) return false;
  if (type === 'linkstatuses') return isVirtualLink({ name: id, type: '', kind: String(spec.kind) });
  return type === 'routestatuses' && isVirtualLink({ name: String(spec.outLinkName), type: '', kind: '' });
}

/** Talos restarts a control plane pod by incrementing an annotation, e.g. for a new audit policy. */
function getPodInputsChecksum({ spec }: PrintedResource): Values {
  const { annotations } = isFields(spec) && isFields(spec.metadata) ? spec.metadata : {};
  const counters = Object.entries(isFields(annotations) ? annotations : {}).filter(([name]) =>
    skippedEverywhere.test(name),
  );
  return counters.length === 0 ? [] : [[podInputs, checksum(JSON.stringify(counters))]];
}

function shownValues(type: string, resource: PrintedResource): Values {
  if (type === 'manifests') return objectsIn(resource.spec);
  const inputs = type === 'staticpods' ? getPodInputsChecksum(resource) : [];
  return [...flattenResource(type, withoutSecrets(resource)), ...inputs].map(([place, text]) => [
    place,
    // The version only shows that something was written, so it is formatted like a checksum.
    place === 'specVersion' ? `#${text}` : text,
  ]);
}

/** Returns the values of all resources of one type, without secrets. */
export function derivedValues(type: string, resources: readonly PrintedResource[]): Derived {
  const entries = resources
    .filter((resource) => !isOfPods(type, resource))
    .flatMap((resource) =>
      shownValues(type, resource).map(([place, text]) => [`${type} ${resource.id}: ${place}`, text] as const),
    );
  const lists = withLists(entries).slice(0, maxValuesPerType);
  return new Map(lists.map(([place, text]) => [place, cut(text)]));
}
