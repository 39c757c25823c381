import { isPlainObject, type PlainObject } from '../base/plain-object.ts';

/** The location of a value in the main (v1alpha1) document. */
export type FieldPath = readonly (string | number)[];

/** A value that is copied to a new document exactly as written, with its comments and quotes. */
export class MovedValue {
  readonly path: FieldPath;
  readonly value: unknown;

  constructor(path: FieldPath, value: unknown) {
    this.path = path;
    this.value = value;
  }
}

/** A value in a new document, either copied from the old form or newly written. */
export type DocumentContent =
  | MovedValue
  | string
  | number
  | boolean
  | readonly DocumentContent[]
  | { readonly [field: string]: DocumentContent | undefined };

/** A part of the main document. Rules consume its fields, and a field left unconsumed blocks the conversion. */
export interface OldFormSection {
  readonly path: FieldPath;
  /** True even if the key has no value. */
  readonly isPresent: boolean;
  /** Null if the section is missing or has no value. */
  readonly value: unknown;
  /** Consumes a field so that it can be copied as written. Returns undefined if it is missing. */
  take(name: string): MovedValue | undefined;
  /** Consumes a field that will be rewritten or dropped. Returns undefined if it is missing. */
  read(name: string): unknown;
  in(name: string): OldFormSection;
  entries(): readonly OldFormSection[];
  /** Consumes the whole section so that it can be copied as written. */
  whole(): MovedValue | undefined;
}

export interface OldFormReader {
  at(dottedPath: string): OldFormSection;
  /** Keeps the subsystem in the old form, with a reason such as "machine.kubelet.extraMounts has no equivalent in the new form". */
  refuse(reason: string): void;
  readonly refusals: readonly string[];
  /** Checks whether the section contains a `$patch` directive that no rule has consumed. */
  deletes(dottedPath: string): boolean;
  /** Lists the unconsumed fields under the given paths, except `others`, which belong to other subsystems. */
  left(dottedPaths: readonly string[], others: readonly string[]): readonly string[];
}

const toPathKey = (path: FieldPath): string => JSON.stringify(path);

const getChild = (value: unknown, step: string | number): unknown =>
  typeof value === 'object' && value !== null ? (value as Readonly<Record<string | number, unknown>>)[step] : undefined;

export const parseFieldPath = (dottedPath: string): FieldPath => dottedPath.split('.');

export const getValueAtPath = (main: PlainObject, path: FieldPath): unknown => path.reduce<unknown>(getChild, main);

export const isDeletionDirective = (value: unknown): boolean => isPlainObject(value) && value.$patch === 'delete';

/** Returns a text such as "machine.files[0].path". */
export const formatFieldPath = (path: FieldPath): string =>
  path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
    .join('')
    .slice(1);

/** An empty value does not block a conversion if no rule consumes it, although a rule may still give it a meaning. */
const isDeeplyEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === null ||
  value === '' ||
  (typeof value === 'object' && Object.values(value).every(isDeeplyEmpty));

/** Wraps the main document of a file and tracks which fields have been consumed. */
export function createOldFormReader(main: PlainObject): OldFormReader {
  const consumed = new Set<string>();
  const refusals: string[] = [];

  function sectionAt(path: FieldPath): OldFormSection {
    const sectionValue = getValueAtPath(main, path);
    const read = (name: string | number): unknown => {
      consumed.add(toPathKey([...path, name]));
      return getChild(sectionValue, name) ?? undefined;
    };
    return {
      path,
      isPresent: sectionValue !== undefined,
      value: sectionValue ?? null,
      read,
      take(name) {
        const value = read(name);
        return value === undefined ? undefined : new MovedValue([...path, name], value);
      },
      in: (name) => sectionAt([...path, name]),
      entries: () =>
        Array.isArray(sectionValue)
          ? sectionValue.map((_, index) => sectionAt([...path, index]))
          : Object.keys(isPlainObject(sectionValue) ? sectionValue : {}).map((name) => sectionAt([...path, name])),
      whole() {
        consumed.add(toPathKey(path));
        return sectionValue === undefined || sectionValue === null ? undefined : new MovedValue(path, sectionValue);
      },
    };
  }

  function listUnconsumed(path: FieldPath, others: readonly string[], isTop = false): readonly string[] {
    const value = getValueAtPath(main, path);
    if (consumed.has(toPathKey(path)) || others.includes(formatFieldPath(path)) || isDeeplyEmpty(value)) return [];
    if (typeof value !== 'object' || value === null) return [formatFieldPath(path)];
    const steps = Array.isArray(value) ? value.map((_, index) => index) : Object.keys(value);
    const below = steps.map((step) => listUnconsumed([...path, step], others));
    // A completely unknown section is reported once instead of field by field.
    return !isTop && below.every((left) => left.length > 0) ? [formatFieldPath(path)] : below.flat();
  }

  function hasUnreadPatch(path: FieldPath): boolean {
    const value = getValueAtPath(main, path);
    if (typeof value !== 'object' || value === null) return false;
    if ('$patch' in value && !consumed.has(toPathKey([...path, '$patch']))) return true;
    const steps = Array.isArray(value) ? value.map((_, index) => index) : Object.keys(value);
    return steps.some((step) => hasUnreadPatch([...path, step]));
  }

  return {
    deletes: (dottedPath) => hasUnreadPatch(parseFieldPath(dottedPath)),
    at: (dottedPath) => sectionAt(parseFieldPath(dottedPath)),
    refuse: (reason) => void refusals.push(reason),
    refusals,
    left: (dottedPaths, others) =>
      dottedPaths.flatMap((dottedPath) => listUnconsumed(parseFieldPath(dottedPath), others, true)),
  };
}
