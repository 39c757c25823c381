import { type Fields, isFields } from '../fields.ts';
import { hash } from '../hash.ts';
import type { KnownField } from '../tabs/known-fields.ts';
import { isVirtualLink } from '../tabs/network.ts';
import { hiddenMark, shownField } from '../tabs/secrets.ts';
import { type Derived, podInputs } from './derived.ts';

/** What is used of a resource, as `talosctl get` prints it. */
export interface PrintedResource {
  readonly id: string;
  readonly spec: unknown;
}

/** Of one type. More are left out. */
const mostValues = 5000;
/** In characters. */
const longestText = 100;

/** Judged field by field: by name, and by what the value looks like. The ID is a name, too, e.g. of a kernel parameter. */
const anyField: KnownField = { rule: 'any', fields: null };
const withoutSecrets = ({ id, spec }: PrintedResource): PrintedResource => ({
  id,
  spec: shownField(anyField, id, spec),
});

/** Where a value came from, and how often a file was written, also when a certificate is renewed. */
const skippedEverywhere = /^talos\.dev\/[\w-]*version$|^layer$/;

/** Fields that change without a new configuration, or say nothing new. */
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
  text.length <= longestText ? text : `${text.slice(0, longestText)}… ${checksum(text)}`;

/** What identifies an entry of a list; else its number. */
const labelOf = (entry: Fields, index: number): string => String(entry.name ?? entry.key ?? entry.mountPath ?? index);

/** `--name=value` of a list of arguments, as a value of its own. */
function argumentOf(path: string, entry: unknown): [string, string] {
  const [, name, value] = /^(--?[\w.-]+)=(.*)$/s.exec(String(entry)) ?? [];
  return name === undefined ? [path, String(entry)] : [`${path} ${name}`, value ?? ''];
}

/** All values with their paths. */
function valuesIn(value: unknown, path: string, skips: RegExp | undefined): readonly [string, string][] {
  if (value === null || value === undefined || value === '') return [];
  if (Array.isArray(value)) {
    return value.flatMap((entry, index) =>
      typeof entry === 'object'
        ? valuesIn(entry, `${path}[${isFields(entry) ? labelOf(entry, index) : index}]`, skips)
        : [argumentOf(path, entry)],
    );
  }
  if (!isFields(value)) return [[path, String(value)]];
  return Object.entries(value).flatMap(([key, one]) =>
    skippedEverywhere.test(key) || skips?.test(key) ? [] : valuesIn(one, path === '' ? key : `${path}.${key}`, skips),
  );
}

type Values = readonly (readonly [place: string, text: string])[];

/** Several values at one place are a list. */
const withLists = (values: Values): Values =>
  [...Map.groupBy(values, ([place]) => place)].map(([place, own]) => [place, own.map(([, text]) => text).join(', ')]);

/** All values of a resource by their places. The type may be written with its group, e.g. "nodelabelspecs.k8s.talos.dev". */
const valuesOf = (type: string, { spec }: PrintedResource): Values =>
  withLists(valuesIn(spec, '', skipped[type.split('.', 1)[0] ?? '']));

/** The same with something else in the place of each value that has a secret in it. */
export function valuesWithout(type: string, resource: PrintedResource, standIn: (secret: string) => string): Values {
  const shown = new Map(valuesOf(type, withoutSecrets(resource)));
  return valuesOf(type, resource).map(([place, text]) => [place, shown.get(place) === text ? text : standIn(text)]);
}

/** One value for each Kubernetes object: it may hold anything, so none of it is shown. */
function objectsIn(spec: unknown): Values {
  return (Array.isArray(spec) ? spec : [spec]).filter(isFields).map((object) => {
    const { name, namespace } = isFields(object.metadata) ? object.metadata : {};
    const place = [namespace, name].filter((part) => part !== undefined).join('/');
    const { spec: shown } = withoutSecrets({ id: 'object', spec: object });
    return [`${object.kind} ${place}`, object.kind === 'Secret' ? hiddenMark : checksum(JSON.stringify(shown))];
  });
}

/** Links and routes of pods come and go. */
function isOfPods(type: string, { id, spec }: PrintedResource): boolean {
  if (!isFields(spec)) return false;
  if (type === 'linkstatuses') return isVirtualLink({ name: id, type: '', kind: String(spec.kind) });
  return type === 'routestatuses' && isVirtualLink({ name: String(spec.outLinkName), type: '', kind: '' });
}

/** Talos restarts a pod of the control plane by counting up an annotation, e.g. for a new audit policy. */
function inputsOf({ spec }: PrintedResource): Values {
  const { annotations } = isFields(spec) && isFields(spec.metadata) ? spec.metadata : {};
  const counters = Object.entries(isFields(annotations) ? annotations : {}).filter(([name]) =>
    skippedEverywhere.test(name),
  );
  return counters.length === 0 ? [] : [[podInputs, checksum(JSON.stringify(counters))]];
}

function shownValues(type: string, resource: PrintedResource): Values {
  if (type === 'manifests') return objectsIn(resource.spec);
  const inputs = type === 'staticpods' ? inputsOf(resource) : [];
  return [...valuesOf(type, withoutSecrets(resource)), ...inputs].map(([place, text]) => [
    place,
    // It only says that something was written.
    place === 'specVersion' ? `#${text}` : text,
  ]);
}

/** The values of all resources of a type, without secrets. */
export function derivedValues(type: string, resources: readonly PrintedResource[]): Derived {
  const found = resources
    .filter((resource) => !isOfPods(type, resource))
    .flatMap((resource) =>
      shownValues(type, resource).map(([place, text]) => [`${type} ${resource.id}: ${place}`, text] as const),
    );
  const lists = withLists(found).slice(0, mostValues);
  return new Map(lists.map(([place, text]) => [place, cut(text)]));
}
