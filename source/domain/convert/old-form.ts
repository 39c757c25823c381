import { type Fields, isFields } from '../fields.ts';

/** Where a value is in the main document. */
export type FieldPath = readonly (string | number)[];

/** A value that a new document has as it was written, with its comments and quotes. */
export class Moved {
  readonly path: FieldPath;
  readonly value: unknown;

  constructor(path: FieldPath, value: unknown) {
    this.path = path;
    this.value = value;
  }
}

/** What a new document has: values from the old form, and those that are written in another way. */
export type Content =
  | Moved
  | string
  | number
  | boolean
  | readonly Content[]
  | { readonly [field: string]: Content | undefined };

/** A part of the main document. What is taken from it goes; what is not keeps the whole subsystem where it is. */
export interface OldSection {
  readonly path: FieldPath;
  /** Whether the document has it, even without a value. */
  readonly isThere: boolean;
  /** null if it is missing or has no value. */
  readonly value: unknown;
  /** A field as it is written; undefined if it is missing. */
  take(name: string): Moved | undefined;
  /** A field whose value is written differently, or goes; undefined if it is missing. */
  read(name: string): unknown;
  in(name: string): OldSection;
  /** The entries of a list, or the fields of a map. */
  entries(): readonly OldSection[];
  /** All of it. */
  whole(): Moved | undefined;
}

export interface OldForm {
  at(place: string): OldSection;
  /** Keeps the subsystem in the old form, with a reason such as "machine.kubelet.extraMounts has no equivalent in the new form". */
  refuse(reason: string): void;
  readonly refusals: readonly string[];
  /** Whether a part below this place deletes something from the files before, and no rule has read that. */
  deletes(place: string): boolean;
  /** The places below these that nobody has taken, without those that belong to another subsystem. */
  left(places: readonly string[], others: readonly string[]): readonly string[];
}

const keyOf = (path: FieldPath): string => JSON.stringify(path);

const childOf = (value: unknown, step: string | number): unknown =>
  typeof value === 'object' && value !== null ? (value as Readonly<Record<string | number, unknown>>)[step] : undefined;

export const fieldPath = (place: string): FieldPath => place.split('.');

export const valueIn = (main: Fields, path: FieldPath): unknown => path.reduce<unknown>(childOf, main);

/** As people write it, e.g. "machine.files[0].path". */
export const fieldPathWords = (path: FieldPath): string =>
  path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
    .join('')
    .slice(1);

/** A value that says nothing. An empty list or text may mean something where it is taken. */
const isEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === null ||
  value === '' ||
  (typeof value === 'object' && Object.values(value).every(isEmpty));

/** Reads the main document of a file, and keeps track of what was read. */
export function openOldForm(main: Fields): OldForm {
  const taken = new Set<string>();
  const refusals: string[] = [];

  function sectionAt(path: FieldPath): OldSection {
    const found = valueIn(main, path);
    const read = (name: string | number): unknown => {
      taken.add(keyOf([...path, name]));
      return childOf(found, name) ?? undefined;
    };
    return {
      path,
      isThere: found !== undefined,
      value: found ?? null,
      read,
      take(name) {
        const value = read(name);
        return value === undefined ? undefined : new Moved([...path, name], value);
      },
      in: (name) => sectionAt([...path, name]),
      entries: () =>
        Array.isArray(found)
          ? found.map((_, index) => sectionAt([...path, index]))
          : Object.keys(isFields(found) ? found : {}).map((name) => sectionAt([...path, name])),
      whole() {
        taken.add(keyOf(path));
        return found === undefined || found === null ? undefined : new Moved(path, found);
      },
    };
  }

  function leftAt(path: FieldPath, others: readonly string[], isTop = false): readonly string[] {
    const value = valueIn(main, path);
    if (taken.has(keyOf(path)) || others.includes(fieldPathWords(path)) || isEmpty(value)) return [];
    if (typeof value !== 'object' || value === null) return [fieldPathWords(path)];
    const steps = Array.isArray(value) ? value.map((_, index) => index) : Object.keys(value);
    const below = steps.map((step) => leftAt([...path, step], others));
    // A field that nobody knows is named as a whole.
    return !isTop && below.every((left) => left.length > 0) ? [fieldPathWords(path)] : below.flat();
  }

  function deletesAt(path: FieldPath): boolean {
    const value = valueIn(main, path);
    if (typeof value !== 'object' || value === null) return false;
    if ('$patch' in value && !taken.has(keyOf([...path, '$patch']))) return true;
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
