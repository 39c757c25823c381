import { isFields } from '../fields.ts';
import type { Attempt } from './convert-file.ts';
import { excludedBy, subsystems } from './rules.ts';

/** What a file may set in a way that cannot be read here. Nothing that depends on it is converted. */
export interface Doubt {
  /** Places of the old form, or kinds of documents. An empty text stands for everything. */
  readonly places: readonly string[];
  readonly reason: string;
}

export const isWithin = (place: string, other: string): boolean =>
  other === '' || place === other || place.startsWith(`${other}.`);

export function isInDoubt({ subsystem, documents }: Attempt, { places }: Doubt): boolean {
  const needed = [...subsystem.takes, ...documents.flatMap(({ kind }) => [kind, ...(excludedBy[kind] ?? [])])];
  return needed.some((one) => places.some((place) => isWithin(one, place) || isWithin(place, one)));
}

/** The subsystems that have one of these places. */
export const subsystemsIn = ({ places }: Doubt): readonly string[] =>
  subsystems
    .filter(({ takes }) => takes.some((own) => places.some((place) => isWithin(place, own))))
    .map(({ name }) => name);

/** Whether it is about a whole section, so that nobody can say which subsystems the file has there. */
export function hidesSubsystems({ places }: Doubt): boolean {
  const all = subsystems.flatMap(({ takes }) => takes);
  return places.some((place) => !all.includes(place) && all.some((own) => isWithin(own, place)));
}

/** The places that a text may set, if only the names of its fields are known. */
export const placesNamed = (names: ReadonlySet<string>): readonly string[] =>
  subsystems.flatMap(({ takes }) => takes).filter((place) => names.has(place.replace(/^.*\./, '')));

/** The places of all values, each with its value. A list is one value, and so is a section that is deleted. */
export function valuesByPlace(
  value: unknown,
  path: readonly string[] = [],
): readonly (readonly [place: string, value: unknown])[] {
  if (isFields(value) && !('$patch' in value) && Object.keys(value).length > 0)
    return Object.entries(value).flatMap(([key, one]) => valuesByPlace(one, [...path, key]));
  return path.length === 0 ? [] : [[path.join('.'), value]];
}
