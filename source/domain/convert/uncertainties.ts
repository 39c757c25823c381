import { isPlainObject } from '../base/plain-object.ts';
import { conflictingPathsByKind } from '../talos/setting-table.ts';
import type { ConversionAttempt } from './convert-file.ts';
import { convertibleSubsystems } from './rules.ts';

/** Settings that a file may change in a way that cannot be analysed. Nothing that depends on them is converted. */
export interface UnanalysableSettings {
  /** These are old-form field paths or document kinds. An empty string matches everything. */
  readonly places: readonly string[];
  readonly reason: string;
  /** The file at most deletes them, so it is not said to have them. */
  readonly isDeletion?: true;
}

export const isPathWithin = (place: string, other: string): boolean =>
  other === '' || place === other || place.startsWith(`${other}.`);

export function isAffectedBy({ subsystem, documents }: ConversionAttempt, { places }: UnanalysableSettings): boolean {
  const needed = [
    ...subsystem.fieldPaths,
    ...documents.flatMap(({ kind }) => [kind, ...(conflictingPathsByKind[kind] ?? [])]),
  ];
  return needed.some((neededPath) =>
    places.some((place) => isPathWithin(neededPath, place) || isPathWithin(place, neededPath)),
  );
}

export const listAffectedSubsystems = ({ places, isDeletion }: UnanalysableSettings): readonly string[] =>
  convertibleSubsystems
    .filter(
      ({ fieldPaths }) => !isDeletion && fieldPaths.some((own) => places.some((place) => isPathWithin(place, own))),
    )
    .map(({ name }) => name);

/** Returns true if a whole section cannot be analysed, so it is unknown which subsystems the file sets in it. */
export function coversWholeSection({ places, isDeletion }: UnanalysableSettings): boolean {
  if (isDeletion) return false;
  const all = convertibleSubsystems.flatMap(({ fieldPaths }) => fieldPaths);
  return places.some((place) => !all.includes(place) && all.some((own) => isPathWithin(own, place)));
}

/** Flattens a value into path and value pairs. A list or a deleted section counts as one value. */
export function listLeafValues(
  value: unknown,
  path: readonly string[] = [],
): readonly (readonly [place: string, value: unknown])[] {
  if (isPlainObject(value) && !('$patch' in value) && Object.keys(value).length > 0)
    return Object.entries(value).flatMap(([key, fieldValue]) => listLeafValues(fieldValue, [...path, key]));
  return path.length === 0 ? [] : [[path.join('.'), value]];
}
