import { isPlainObject, type PlainObject } from '../base/plain-object.ts';
import { getDocumentValue } from '../drift/configuration-facts.ts';
import type { ConfigDocument } from '../drift/difference.ts';
import { conflictingPathsByKind } from '../talos/setting-table.ts';
import { createOldFormReader, getValueAtPath, isDeletionDirective, parseFieldPath } from './old-form.ts';
import { convertibleSubsystems } from './rules.ts';
import type { ConversionContext, MergedFilesLookup, NewDocument, Subsystem } from './subsystem.ts';

export interface ConvertibleFile {
  /** The path is relative to the folder. */
  readonly file: string;
  readonly documents: readonly ConfigDocument[];
  /** The reason why the file cannot be edited. Its old-form settings still block new documents in other files. */
  readonly fixed?: string;
  /** The file could not be read, so `documents` is empty and its contents are unknown. */
  readonly isUnread?: true;
  /** A program generates the file, so its name means nothing to the user. */
  readonly isGenerated?: true;
  /** This maps the name of a subsystem to the reason why it must stay in the old form. */
  readonly kept?: Readonly<Record<string, string>>;
}

/** The documents that one subsystem of a file would become, and any reasons that prevent it. */
export interface ConversionAttempt {
  readonly subsystem: Subsystem;
  /** The subsystem's field paths that occur in the file. */
  readonly places: readonly string[];
  readonly documents: readonly NewDocument[];
  readonly refusals: readonly string[];
  /** The file only deletes the old form, whose new document the user has written. It still keeps earlier files from being converted. */
  readonly isReplaced?: true;
}

const isSubpath = (path: string, other: string): boolean => path[other.length] === '.' && path.startsWith(other);

/** Lists other subsystems' paths that are nested in this one's, e.g. node settings under the kubelet. */
const listNestedSubsystemPaths = ({ name, fieldPaths }: Subsystem): readonly string[] =>
  convertibleSubsystems
    .filter((other) => other.name !== name)
    .flatMap((other) => other.fieldPaths.filter((path) => fieldPaths.some((own) => isSubpath(path, own))));

/** Lists the subsystem's paths in the document. An empty section counts, because Talos checks for presence. */
export function listPresentPaths(main: PlainObject, subsystem: Subsystem): readonly string[] {
  const others = listNestedSubsystemPaths(subsystem);
  return subsystem.fieldPaths.filter((path) => {
    const value = getValueAtPath(main, parseFieldPath(path));
    if (!isPlainObject(value)) return value !== undefined;
    const names = Object.keys(value);
    return names.length === 0 || names.some((name) => !others.includes(`${path}.${name}`));
  });
}

const getDocumentKey = ({ kind, name }: Pick<NewDocument, 'kind' | 'name'>): string =>
  `${kind} ${name ?? ''}`.trimEnd();

/** Returns a message for each duplicate document, and for each new field that the file already sets. */
function listFieldConflicts(
  documents: readonly NewDocument[],
  { documents: existing }: ConvertibleFile,
): readonly string[] {
  return documents.flatMap((document) => {
    const same = existing.find((other) => getDocumentKey(other) === getDocumentKey(document));
    const isDuplicate = documents.filter((other) => getDocumentKey(other) === getDocumentKey(document)).length > 1;
    if (isDuplicate) return [`there would be two documents ${getDocumentKey(document)}`];
    return Object.entries(document.content)
      .filter(([field, value]) => value !== undefined && same?.value[field] !== undefined)
      .map(([field]) => `${getDocumentKey(document)} has ${field} already: merge them by hand`);
  });
}

const getMainDocument = ({ documents }: ConvertibleFile): PlainObject =>
  documents.find(({ kind }) => kind === 'v1alpha1')?.value ?? {};

function findClusterEndpoint({ documents }: ConvertibleFile): string | null {
  const endpoint =
    getDocumentValue(documents, 'v1alpha1', 'cluster', 'controlPlane', 'endpoint') ??
    getDocumentValue(documents, 'KubeClusterConfig', 'endpoint');
  return typeof endpoint === 'string' ? endpoint : null;
}

function tryConvertSubsystem(
  file: ConvertibleFile,
  subsystem: Subsystem,
  context: ConversionContext,
  written: MergedFilesLookup,
): ConversionAttempt | null {
  const main = getMainDocument(file);
  const old = createOldFormReader(main);
  const kept = subsystem.keeps?.(old, context) ?? [];
  const places = listPresentPaths(main, subsystem).filter((path) => !kept.includes(path));
  if (places.length === 0) return null;
  const isDeleted = places.every((path) => isDeletionDirective(old.at(path).value));
  if (isDeleted && listSubsystemKinds(subsystem).some((kind) => written.has(kind))) {
    const refusals = [`${places.join(', ')} is deleted in favour of a new document`];
    return { subsystem, places, documents: [], refusals, isReplaced: true };
  }
  const documents = subsystem.createDocuments(old, context);
  const deletes = places.find(old.deletes);
  const refusals = deletes
    ? [`${deletes} has a $patch: write that for the new documents by hand`]
    : [
        ...old.refusals,
        ...(documents.some(({ name }) => name === '') ? [`an entry of ${places.join(' or ')} has no name`] : []),
        ...old
          .left(places, listNestedSubsystemPaths(subsystem))
          .map((path) => `${path} has no equivalent in the new form`),
        ...listFieldConflicts(documents, file),
      ];
  return { subsystem, places, documents, refusals: [...new Set(refusals)] };
}

const listSubsystemKinds = ({ fieldPaths }: Subsystem): readonly string[] =>
  Object.keys(conflictingPathsByKind).filter((kind) =>
    conflictingPathsByKind[kind]?.some((path) => fieldPaths.some((own) => path === own || isSubpath(path, own))),
  );

const hasSubsystem = (file: ConvertibleFile, subsystem: Subsystem): boolean =>
  listPresentPaths(getMainDocument(file), subsystem).length > 0 ||
  file.documents.some(({ kind }) => listSubsystemKinds(subsystem).includes(kind));

const createFileLookup = (files: readonly ConvertibleFile[]): MergedFilesLookup => ({
  values: (path) =>
    files
      .map((file) => getValueAtPath(getMainDocument(file), parseFieldPath(path)))
      .filter((found) => found !== undefined && found !== null),
  has: (kind, name) =>
    files.some(({ documents }) =>
      documents.some((document) => document.kind === kind && (name === undefined || document.name === name)),
    ),
});

/**
 * Tries to convert each subsystem of the file, independently of the others.
 * @param earlier - the files that are merged before this one, for any machine
 * @param later - the files that are merged after it
 */
export function tryConvertFile(
  file: ConvertibleFile,
  machineTraits: Pick<ConversionContext, 'role' | 'bootsWithUki'>,
  earlier: readonly ConvertibleFile[],
  later: readonly ConvertibleFile[],
): readonly ConversionAttempt[] {
  const context = {
    ...machineTraits,
    endpoint: findClusterEndpoint(file),
    earlier: createFileLookup(earlier),
    others: createFileLookup([...earlier, ...later]),
    has: createFileLookup([file]).has,
  };
  const written = createFileLookup([...earlier, file, ...later].filter(({ isGenerated }) => !isGenerated));
  return convertibleSubsystems.flatMap((subsystem) => {
    const isFirst = !earlier.some((convertibleFile) => hasSubsystem(convertibleFile, subsystem));
    return tryConvertSubsystem(file, subsystem, { ...context, isFirst }, written) ?? [];
  });
}
