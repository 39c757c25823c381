import { type Fields, isFields } from '../fields.ts';

/** The location of a value in the main (v1alpha1) document. */
export type FieldPath = readonly (string | number)[];

/** A value that is copied to a new document exactly as written, with its comments and quotes. */
export class Moved {
  readonly path: FieldPath;
  readonly value: unknown;

  constructor(path: FieldPath, value: unknown) {
    this.path = path;
    this.value = value;
  }
}

/** A value in a new document, either copied from the old form or newly written. */
export type Content =
  | Moved
  | string
  | number
  | boolean
  | readonly Content[]
  | { readonly [field: string]: Content | undefined };

/** A part of the main document. Consumed fields are removed, and any other field blocks the subsystem's conversion. */
export interface OldSection {
  readonly path: FieldPath;
  /** This is true even if the key has no value. */
  readonly isPresent: boolean;
  /** This is null if the section is missing or has no value. */
  readonly value: unknown;
  /** Consumes a field so that it can be copied as written. Returns undefined if it is missing. */
  take(name: string): Moved | undefined;
  /** Consumes a field that will be rewritten or dropped. Returns undefined if it is missing. */
  read(name: string): unknown;
  in(name: string): OldSection;
  /** Returns the entries of a list or the fields of a map. */
  entries(): readonly OldSection[];
  /** Consumes the whole section so that it can be copied as written. */
  whole(): Moved | undefined;
}

export interface OldForm {
  at(place: string): OldSection;
  /** Keeps the subsystem in the old form, with a reason such as "machine.kubelet.extraMounts has no equivalent in the new form". */
  refuse(reason: string): void;
  readonly refusals: readonly string[];
  /** Checks whether the section contains a `$patch` directive that no rule has consumed. */
  deletes(place: string): boolean;
  /** Lists the unconsumed fields under the given paths, except `others`, which belong to other subsystems. */
  left(places: readonly string[], others: readonly string[]): readonly string[];
}

const toPathKey = (path: FieldPath): string => JSON.stringify(path);

const getChild = (value: unknown, step: string | number): unknown =>
  typeof value === 'object' && value !== null ? (value as Readonly<Record<string | number, unknown>>)[step] : undefined;

export const fieldPath = (place: string): FieldPath => place.split('.');

export const valueIn = (main: Fields, path: FieldPath): unknown => path.reduce<unknown>(getChild, main);

/** Returns a text such as "machine.files[0].path". */
export const formatFieldPath = (path: FieldPath): string =>
  path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
    .join('')
    .slice(1);

/** Empty values may be left unconsumed, although an empty list or string can matter to a rule that takes it. */
const isEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === null ||
  value === '' ||
  (typeof value === 'object' && Object.values(value).every(isEmpty));

/** Wraps the main document of a file and tracks which fields have been consumed. */
export function openOldForm(main: Fields): OldForm {
  const taken = new Set<string>();
  const refusals: string[] = [];

  function sectionAt(path: FieldPath): OldSection {
    const sectionValue = valueIn(main, path);
    const read = (name: string | number): unknown => {
      taken.add(toPathKey([...path, name]));
      return getChild(sectionValue, name) ?? undefined;
    };
    return {
      path,
      isPresent: sectionValue !== undefined,
      value: sectionValue ?? null,
      read,
      take(name) {
        const value = read(name);
        return value === undefined ? undefined : new Moved([...path, name], value);
      },
      in: (name) => sectionAt([...path, name]),
      entries: () =>
        Array.isArray(sectionValue)
          ? sectionValue.map((_, index) => sectionAt([...path, index]))
          : Object.keys(isFields(sectionValue) ? sectionValue : {}).map((name) => sectionAt([...path, name])),
      whole() {
        taken.add(toPathKey(path));
        return sectionValue === undefined || sectionValue === null ? undefined : new Moved(path, sectionValue);
      },
    };
  }

  function leftAt(path: FieldPath, others: readonly string[], isTop = false): readonly string[] {
    const value = valueIn(main, path);
    if (taken.has(toPathKey(path)) || others.includes(formatFieldPath(path)) || isEmpty(value)) return [];
    if (typeof value !== 'object' || value === null) return [formatFieldPath(path)];
    const steps = Array.isArray(value) ? value.map((_, index) => index) : Object.keys(value);
    const below = steps.map((step) => leftAt([...path, step], others));
    // A completely unknown section is reported once instead of field by field.
    return !isTop && below.every((left) => left.length > 0) ? [formatFieldPath(path)] : below.flat();
  }

  function deletesAt(path: FieldPath): boolean {
    const value = valueIn(main, path);
    if (typeof value !== 'object' || value === null) return false;
    if ('$patch' in value && !taken.has(toPathKey([...path, '$patch']))) return true;
    const steps = Array.isArray(value) ? value.map((_, index) => index) : Object.keys(value);
    return steps.some((step) => deletesAt([...path, step]));
  }

  return {
    deletes: (place) => deletesAt(fieldPath(place)),
    at: (place) => sectionAt(fieldPath(place)),
    refuse: (reason) => void refusals.push(reason),
    refusals,
    left: (places, others) => places.flatMap((place) => leftAt(fieldPath(place), others, true)),
  };
}
