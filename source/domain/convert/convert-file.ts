import type { ConfigurationDocument } from '../drift/difference.ts';
import { valueAt } from '../drift/facts-of.ts';
import { type Fields, isFields } from '../fields.ts';
import { fieldPath, openOldForm, valueIn } from './old-form.ts';
import { excludedBy, subsystems } from './rules.ts';
import type { Context, NewDocument, OtherFiles, Subsystem } from './subsystem.ts';

/** A file in the folder that contains configurations or patches. */
export interface FolderFile {
  /** The path is relative to the folder. */
  readonly file: string;
  readonly documents: readonly ConfigurationDocument[];
  /** The reason why the file cannot be edited. Its old-form settings still block new documents in other files. */
  readonly fixed?: string;
  /** The file could not be read, so `documents` is empty and its contents are unknown. */
  readonly isUnread?: true;
  /** This maps the name of a subsystem to the reason why it must stay in the old form. */
  readonly kept?: Readonly<Record<string, string>>;
}

/** The documents that one subsystem of a file would become, and any reasons that prevent it. */
export interface Attempt {
  readonly subsystem: Subsystem;
  /** These are the subsystem's field paths that occur in the file. */
  readonly places: readonly string[];
  readonly documents: readonly NewDocument[];
  readonly refusals: readonly string[];
}

const isInside = (place: string, other: string): boolean => place.startsWith(`${other}.`);

/** Lists other subsystems' paths that are nested in this one's, e.g. node settings under the kubelet. */
const othersIn = ({ name, takes }: Subsystem): readonly string[] =>
  subsystems
    .filter((other) => other.name !== name)
    .flatMap((other) => other.takes.filter((place) => takes.some((own) => isInside(place, own))));

/** Lists the subsystem's paths in the document. An empty section counts, because Talos checks for presence. */
export function placesIn(main: Fields, subsystem: Subsystem): readonly string[] {
  const others = othersIn(subsystem);
  return subsystem.takes.filter((place) => {
    const value = valueIn(main, fieldPath(place));
    if (!isFields(value)) return value !== undefined;
    const names = Object.keys(value);
    return names.length === 0 || names.some((name) => !others.includes(`${place}.${name}`));
  });
}

const getDocumentKey = ({ kind, name }: Pick<NewDocument, 'kind' | 'name'>): string =>
  `${kind} ${name ?? ''}`.trimEnd();

/** Returns a message for each duplicate document, and for each new field that the file already sets. */
function takenFields(documents: readonly NewDocument[], { documents: there }: FolderFile): readonly string[] {
  return documents.flatMap((one) => {
    const same = there.find((other) => getDocumentKey(other) === getDocumentKey(one));
    const twice = documents.filter((other) => getDocumentKey(other) === getDocumentKey(one)).length > 1;
    if (twice) return [`there would be two documents ${getDocumentKey(one)}`];
    return Object.entries(one.content)
      .filter(([field, value]) => value !== undefined && same?.value[field] !== undefined)
      .map(([field]) => `${getDocumentKey(one)} has ${field} already: merge them by hand`);
  });
}

const getMainDocument = ({ documents }: FolderFile): Fields =>
  documents.find(({ kind }) => kind === 'v1alpha1')?.value ?? {};

function endpointIn({ documents }: FolderFile): string | null {
  const endpoint =
    valueAt(documents, 'v1alpha1', 'cluster', 'controlPlane', 'endpoint') ??
    valueAt(documents, 'KubeClusterConfig', 'endpoint');
  return typeof endpoint === 'string' ? endpoint : null;
}

function attempt(file: FolderFile, subsystem: Subsystem, context: Context): Attempt | null {
  const main = getMainDocument(file);
  const old = openOldForm(main);
  const kept = subsystem.keeps?.(old, context) ?? [];
  const places = placesIn(main, subsystem).filter((place) => !kept.includes(place));
  if (places.length === 0) return null;
  const documents = subsystem.makes(old, context);
  const deletes = places.find(old.deletes);
  const refusals = deletes
    ? [`${deletes} has a $patch: write that for the new documents by hand`]
    : [
        ...old.refusals,
        ...(documents.some(({ name }) => name === '') ? [`an entry of ${places.join(' or ')} has no name`] : []),
        ...old.left(places, othersIn(subsystem)).map((place) => `${place} has no equivalent in the new form`),
        ...takenFields(documents, file),
      ];
  return { subsystem, places, documents, refusals: [...new Set(refusals)] };
}

/** Lists the document kinds that replace a subsystem in the new form. */
const listSubsystemKinds = ({ takes }: Subsystem): readonly string[] =>
  Object.keys(excludedBy).filter((kind) =>
    excludedBy[kind]?.some((place) => takes.some((own) => place === own || isInside(place, own))),
  );

const isIn = (file: FolderFile, subsystem: Subsystem): boolean =>
  placesIn(getMainDocument(file), subsystem).length > 0 ||
  file.documents.some(({ kind }) => listSubsystemKinds(subsystem).includes(kind));

const otherFiles = (files: readonly FolderFile[]): OtherFiles => ({
  values: (place) =>
    files
      .map((file) => valueIn(getMainDocument(file), fieldPath(place)))
      .filter((one) => one !== undefined && one !== null),
  has: (kind, name) =>
    files.some(({ documents }) =>
      documents.some((one) => one.kind === kind && (name === undefined || one.name === name)),
    ),
});

/**
 * Tries to convert each subsystem of the file, independently of the others.
 * @param earlier - the files that are merged before this one, for any machine
 * @param later - the files that are merged after it
 */
export function attemptsFor(
  file: FolderFile,
  users: Pick<Context, 'role' | 'bootsWithUki'>,
  earlier: readonly FolderFile[],
  later: readonly FolderFile[],
): readonly Attempt[] {
  const context = {
    ...users,
    endpoint: endpointIn(file),
    earlier: otherFiles(earlier),
    others: otherFiles([...earlier, ...later]),
    has: otherFiles([file]).has,
  };
  return subsystems.flatMap((subsystem) => {
    const isFirst = !earlier.some((one) => isIn(one, subsystem));
    return attempt(file, subsystem, { ...context, isFirst }) ?? [];
  });
}
