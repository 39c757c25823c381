import type { ConfigDifference, ConfigDocuments, KeyPathSegment } from '../drift/difference.ts';
import { getMinorVersion, isStableVersion } from '../talos/minor-versions.ts';
import { compareVersions } from '../talos/versions.ts';
import { hiddenFields } from './hidden-fields.ts';
import { newerValues } from './newer-values.ts';
import { lastCoveredReleases, publishedFields } from './published-fields.ts';

/*
 * A line of the tables is "PARENT: FIELD FIELD@RELEASE", and a document's kind has no parent. A field without a release is
 * as old as its parent, and a backported one has a release for each minor. "*" is any key of a map, and "[]" a list in
 * place of a single value. Anything may be below a field that has no line.
 */

const oldestCoveredRelease = 'v1.6.0';

interface FieldTable {
  /** The keys are ids. */
  readonly releases: ReadonlyMap<string, string | undefined>;
  readonly parents: ReadonlySet<string>;
}

const joinId = (parent: string, key: string): string => (parent === '' ? key : `${parent}.${key}`);

function parseTable(text: string): FieldTable {
  const releases = new Map<string, string | undefined>();
  const parents = new Set<string>();
  for (const line of text.split('\n').filter(Boolean)) {
    const [parent = '', fields = ''] = line.split(': ');
    parents.add(parent);
    for (const [key = '', since] of fields.split(' ').map((declaration) => declaration.split('@')))
      releases.set(joinId(parent, key), since);
  }
  for (const { id, since } of newerValues) releases.set(id, since);
  return { releases, parents };
}

let parsed: FieldTable | undefined;

function getTable(): FieldTable {
  parsed ??= parseTable(publishedFields + hiddenFields);
  return parsed;
}

/** A document, a field in it, or a kind of value in that field. It never holds the value itself. */
export interface ConfigField extends Pick<ConfigDifference, 'kind' | 'name' | 'path'> {
  /** Its name in the table, e.g. "v1alpha1.machine.kubelet.extraArgs.*.[]". */
  readonly id: string;
}

function listInField(field: ConfigField, value: unknown): readonly ConfigField[] {
  const { releases } = getTable();
  if (!releases.has(field.id)) return [field];
  const since = releases.get(field.id);
  return [
    ...(since && since !== oldestCoveredRelease ? [field] : []),
    ...newerValues.filter((rule) => rule.field === field.id && rule.test(value)).map(({ id }) => ({ ...field, id })),
    ...listInValue(field, value),
  ];
}

function listInValue(field: ConfigField, value: unknown): readonly ConfigField[] {
  const { releases, parents } = getTable();
  if (typeof value !== 'object' || value === null || !parents.has(field.id)) return [];
  const below = (step: KeyPathSegment, id: string): ConfigField => ({ ...field, path: [...field.path, step], id });
  if (Array.isArray(value)) {
    const id = joinId(field.id, '[]');
    if (releases.has(id)) return listInField({ ...field, id }, value);
    return value.flatMap((item, index) => listInValue(below({ label: String(index), index }, field.id), item));
  }
  const anyKey = joinId(field.id, '*');
  return Object.entries(value).flatMap(([key, fieldValue]) =>
    key === '<<'
      ? listInValue(field, fieldValue)
      : listInField(below(key, releases.has(anyKey) ? anyKey : joinId(field.id, key)), fieldValue),
  );
}

/** Lists the documents, fields and values that some release of Talos does not know. A parent comes before its fields. */
export const listNewerFields = (documents: ConfigDocuments): readonly ConfigField[] =>
  documents.flatMap(({ kind, name, value }) => listInField({ kind, name, path: [], id: kind }, value));

/** Says what is new about the value, or returns undefined if the field itself is new. */
export const getValueLabel = ({ id }: ConfigField): string | undefined =>
  id.endsWith('[]') ? 'a list' : newerValues.find((rule) => rule.id === id)?.label;

/** The first releases with this field or kind, or none if the table lacks it. */
export const listFirstReleases = (id: string): readonly string[] => getTable().releases.get(id)?.split(',') ?? [];

const isSameMinor = (a: string, b: string): boolean => getMinorVersion(a) === getMinorVersion(b);

/** Whether the table proves that this version knows the field. No patch has ever removed one. */
function isKnownTo(version: string, id: string): boolean {
  const firsts = listFirstReleases(id);
  return firsts.some(
    (first) => compareVersions(version, first) >= 0 && (first === firsts.at(-1) || isSameMinor(first, version)),
  );
}

/** Lists what the table does not prove this version to know, without the fields below those. */
export function listUnknownFields(fields: readonly ConfigField[], version: string): readonly ConfigField[] {
  const unknown = fields.filter(({ id }) => !isKnownTo(version, id));
  const ids = [...new Set(unknown.map(({ id }) => id))];
  return unknown.filter(({ id }) => !ids.some((parent) => id.startsWith(`${parent}.`)));
}

/** How far the table knows a version: the `release` itself, only other releases of its `minor`, or `nothing`. */
export function getCoverage(version: string): 'release' | 'minor' | 'nothing' {
  const last = lastCoveredReleases.split(' ').find((release) => isSameMinor(release, version));
  if (last === undefined) return 'nothing';
  return version === last || (isStableVersion(version) && compareVersions(version, last) < 0) ? 'release' : 'minor';
}

/** Whether `older` reads every configuration that `running` does. */
export function hasSameFields(older: string, running: string): boolean {
  if ([older, running].some((compared) => getCoverage(compared) !== 'release')) return false;
  return [...getTable().releases.keys()].every((id) => isKnownTo(older, id) || !isKnownTo(running, id));
}
