import { isFields } from '../fields.ts';
import type { Attempt } from './convert-file.ts';
import { excludedBy, subsystems } from './rules.ts';

/** Settings that a file may change in a way that cannot be analysed. Nothing that depends on them is converted. */
export interface Doubt {
  /** These are old-form field paths or document kinds. An empty string matches everything. */
  readonly places: readonly string[];
  readonly reason: string;
}

export const isWithin = (place: string, other: string): boolean =>
  other === '' || place === other || place.startsWith(`${other}.`);

export function isInDoubt({ subsystem, documents }: Attempt, { places }: Doubt): boolean {
  const needed = [...subsystem.takes, ...documents.flatMap(({ kind }) => [kind, ...(excludedBy[kind] ?? [])])];
  return needed.some((one) => places.some((place) => isWithin(one, place) || isWithin(place, one)));
}

export const subsystemsIn = ({ places }: Doubt): readonly string[] =>
  subsystems
    .filter(({ takes }) => takes.some((own) => places.some((place) => isWithin(place, own))))
    .map(({ name }) => name);

/** If a whole section is uncertain, it is impossible to know which subsystems the file sets in it. */
export function hidesSubsystems({ places }: Doubt): boolean {
  const all = subsystems.flatMap(({ takes }) => takes);
  return places.some((place) => !all.includes(place) && all.some((own) => isWithin(own, place)));
}

/** Lists the old-form paths that a text may set when only its field names are known. */
export const placesNamed = (names: ReadonlySet<string>): readonly string[] =>
  subsystems.flatMap(({ takes }) => takes).filter((place) => names.has(place.replace(/^.*\./, '')));

/** Flattens a value into path and value pairs. A list or a deleted section counts as one value. */
export function valuesByPlace(
  value: unknown,
  path: readonly string[] = [],
): readonly (readonly [place: string, value: unknown])[] {
  if (isFields(value) && !('$patch' in value) && Object.keys(value).length > 0)
    return Object.entries(value).flatMap(([key, one]) => valuesByPlace(one, [...path, key]));
  return path.length === 0 ? [] : [[path.join('.'), value]];
}
