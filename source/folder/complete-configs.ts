import path from 'node:path';
import { keyLabel } from '../domain/base/custom-keys.ts';
import { assignFileRemedy } from '../domain/drift/assignment.ts';
import { compareConfigurations } from '../domain/drift/compare.ts';
import { type ConfigFacts, getConfigFacts, getDocumentValue } from '../domain/drift/configuration-facts.ts';
import type { ConfigDifference, ConfigDocument } from '../domain/drift/difference.ts';
import type {
  FolderConfig,
  FolderFileError,
  FolderLocation,
  FolderNote,
  PartialReadReason,
} from '../domain/drift/drift-state.ts';
import { withPatchLayers } from '../domain/drift/merge-patches.ts';
import { getOldPlace, listPlaces } from '../domain/talos/setting-places.ts';
import type { MachineSetting } from '../domain/talos/setting-table.ts';
import type { ParsedFile } from './list-files.ts';
import { guessPatchTarget, mayHavePatches, type PatchTarget, parsePatchTarget } from './patches.ts';
import { type FileReadResult, isParsedFile, type UnreadableFile } from './read-files.ts';
import { matchesNodeNameOrAddress } from './running-cluster.ts';
import { hasSopsMetadata, withoutSopsMetadata } from './sops.ts';

type LocatableDocuments = Pick<ParsedFile, 'documents' | 'lineOf'>;

type FieldReference = Pick<ConfigDifference, 'kind' | 'name'> & { readonly path: readonly (string | number)[] };

const listFields = (setting: MachineSetting): readonly FieldReference[] =>
  listPlaces(setting).map((place) => ({ ...place, name: null }));

const installerImageFields = listFields('installImage');
const kubeletImageFields = listFields('kubeletImage');

/** A difference in a running version has no configuration field, so it is located at the image that sets that version. */
function getDifferenceFields({ kind, name, path: steps }: ConfigDifference): readonly FieldReference[] {
  if (kind === 'running') return steps[0] === 'Kubernetes' ? kubeletImageFields : installerImageFields;
  return [{ kind, name, path: steps.map((step) => (typeof step === 'string' ? step : (step.index ?? -1))) }];
}

/** A list entry has a different index in a patch, so the path is only usable up to the first list. */
const truncateAtFirstList = (steps: FieldReference['path']): readonly string[] => {
  const names = steps.map((step) => (typeof step === 'string' ? step : null));
  const end = names.indexOf(null);
  return names.slice(0, end === -1 ? undefined : end).filter((name) => name !== null);
};

function hasField({ documents }: LocatableDocuments, { kind, name, path: steps }: FieldReference): boolean {
  const same = documents.filter((document) => document.kind === kind && document.name === name);
  return same.some((document) => getDocumentValue([document], kind, ...truncateAtFirstList(steps)) !== undefined);
}

/** Returns the line of the patch that sets the value, or null if the patch does not have the field. */
export function findLineInPatch(patch: LocatableDocuments, difference: ConfigDifference): number | null {
  const field = getDifferenceFields(difference).find((reference) => hasField(patch, reference));
  return field ? patch.lineOf(field, truncateAtFirstList(field.path)) : null;
}

/** The last patch that has the field wins. */
export function locateInPatches(
  patches: readonly (LocatableDocuments & Pick<ParsedFile, 'file'>)[],
  difference: ConfigDifference,
): FolderLocation | null {
  for (const patch of patches.toReversed()) {
    const line = findLineInPatch(patch, difference);
    if (line !== null) return { file: patch.file, line };
  }
  return null;
}

/** Returns the line of a complete configuration that has the value, or else of the innermost enclosing field. */
function findLineInConfig(file: LocatableDocuments, difference: ConfigDifference): number {
  const fields = getDifferenceFields(difference);
  const field = fields.find((reference) => hasField(file, reference)) ?? fields[0];
  return (field && file.lineOf(field, field.path)) ?? 1;
}

export interface FolderEntries {
  readonly notes?: readonly FolderNote[];
  readonly entries: readonly FolderConfig[];
  readonly fileErrors: readonly FolderFileError[];
  readonly given: readonly string[];
}

export const formatFolderError = ({ file, line, reason }: FolderFileError): string =>
  `${file}${line === null ? '' : `, line ${line}`}: ${reason}`;

/** This remedy mentions no keyboard shortcut, because CLI commands print it too. */
export const correctFileRemedy = 'Correct it there.';

/** Says how to retry once a cause outside the folder is fixed. It suits both the UI and CLI commands. */
export const formatRefreshHint = (): string => `press ${keyLabel('refresh', 'r')}, or run the command again.`;

/** Names the keys that lead to the prompt for allowing the folder's program. */
export const formatAllowKeys = (): string => `${keyLabel('compare', 'c')}, then ${keyLabel('allow', 't')}`;

export const formatTrustRemedy = (program: string): string =>
  `Allow ${program}: press ${formatAllowKeys()}, or run talos-tui trust --folder.`;

export const toPartialReadReason = (fileError: FolderFileError): PartialReadReason => ({
  reason: formatFolderError(fileError),
  next: fileError.next ?? correctFileRemedy,
  reportedAt: fileError.file,
});

const emptyConfigFacts: ConfigFacts = {
  role: null,
  hostname: null,
  addresses: [],
  installImage: null,
  kubeletImage: null,
};

/** Creates an entry that has no usable configuration. */
export const createEmptyEntry = (entry: Pick<FolderConfig, 'file'> & Partial<FolderConfig>): FolderConfig => ({
  ...emptyConfigFacts,
  documents: [],
  ...entry,
});

function createUnreadableEntry({ file, fileError }: UnreadableFile): FolderConfig {
  const role = /(?:^|[\\/])(controlplane|worker)\.ya?ml$/i.exec(file)?.[1]?.toLowerCase();
  return createEmptyEntry({
    file,
    role: role === 'controlplane' || role === 'worker' ? role : null,
    problem: formatFolderError(fileError),
  });
}

const mainDocumentId = { kind: 'v1alpha1', name: null } as const;

/** Besides `machine`, the main document or a patch for it may have these keys. SOPS adds the last one. */
export const otherMainDocumentKeys = ['version', 'debug', 'persist', 'cluster', '$patch', 'sops'];

/** Tells Talos documents from Kubernetes ones (other API versions) and Helm values (`cluster` among unrelated keys). */
export const isTalosDocument = ({ value }: ConfigDocument): boolean =>
  value.apiVersion === 'v1alpha1' ||
  'machine' in value ||
  ('cluster' in value && Object.keys(value).every((name) => otherMainDocumentKeys.includes(name)));

/** Marks a file with an invalid `machine.type` as broken, but only if it otherwise looks like a Talos configuration. */
function rejectInvalidMachineType(file: FileReadResult): FileReadResult {
  if (!isParsedFile(file) || getConfigFacts(file.documents).role !== null) return file;
  const [type, version, cluster] = [['machine', 'type'], ['version'], ['cluster']].map((path) =>
    getDocumentValue(file.documents, mainDocumentId.kind, ...path),
  );
  if (type === undefined || (version !== 'v1alpha1' && cluster === undefined)) return file;
  const line = file.lineOf(mainDocumentId, ['machine', 'type']);
  const fileError = { file: file.file, line, reason: 'machine.type must be controlplane or worker' };
  return { file: file.file, path: file.path, fileError, isLikely: true };
}

/** Explains why a folder has no configuration and what to do, naming a broken or empty file if there is one. */
export function explainNoConfigs(
  files: readonly FileReadResult[],
  ofTerraform: readonly [message: string, hint: string] | null,
  [broken]: readonly FolderFileError[] = findCompleteConfigs(files).fileErrors,
): readonly [message: string, hint: string] {
  // Its templates may be named like YAML files, without being valid ones.
  if (ofTerraform) return ofTerraform;
  if (broken) return [formatFolderError(broken), broken.next ?? correctFileRemedy];
  const parsed = files.filter(isParsedFile);
  const empty = parsed.find(({ file, documents }) => !/[\\/]/.test(file) && documents.length === 0);
  if (empty) return [`${empty.file} is empty`, 'Restore it, e.g. from the history of the repository.'];
  return [
    'no machine configuration in this folder',
    'Set the command that prints the configuration of a node: configCommand in config.json (talos-tui docs machine-config).',
  ];
}

const sopsSecretsText = 'secrets that are encrypted with SOPS';

/** A patch may set `machine.type` too, but it has no token and no certificate authority. */
const hasCredentials = ({ documents }: ParsedFile): boolean =>
  ['token', 'ca'].some((field) => getDocumentValue(documents, mainDocumentId.kind, 'machine', field) !== undefined);

/** The output of `gen config` has all of these fields, even with its secrets removed. */
const isGenConfigOutput = ({ documents }: ParsedFile): boolean =>
  [['version'], getOldPlace('kubeletImage').path, ['machine', 'features'], ['cluster', 'controlPlane']].every(
    (steps) => getDocumentValue(documents, mainDocumentId.kind, ...steps) !== undefined,
  );

export function findCompleteConfigs(allFiles: readonly FileReadResult[]): FolderEntries {
  let isEncrypted = false;
  const files = allFiles.map(rejectInvalidMachineType);
  const isPatch = ({ file }: FileReadResult): boolean => parsePatchTarget(file) !== undefined;
  const broken = files.filter(
    (file): file is UnreadableFile => !isParsedFile(file) && (file.isLikely || isPatch(file)),
  );
  // Some folders keep the credentials in one shared file, and the machine type in each machine's file.
  const hasBase = files.some(
    (file) => isParsedFile(file) && hasCredentials(file) && getConfigFacts(file.documents).role === null,
  );
  const entries = files.filter(isParsedFile).flatMap((parsedFile): readonly FolderConfig[] => {
    const { file, documents } = parsedFile;
    const facts = getConfigFacts(documents);
    if (facts.role === null || !(hasBase || hasCredentials(parsedFile) || isGenConfigOutput(parsedFile))) return [];
    const locate = (difference: ConfigDifference) => ({ file, line: findLineInConfig(parsedFile, difference) });
    isEncrypted ||= hasSopsMetadata(documents);
    return [{ ...facts, file, documents: withoutSopsMetadata(documents), locate }];
  });
  return {
    entries: [...entries, ...broken.filter((file) => !isPatch(file)).map(createUnreadableEntry)],
    fileErrors: broken.map(({ fileError }) => fileError),
    given: isEncrypted ? [sopsSecretsText] : [],
  };
}

/** Returns true if a patch may be for the machine with this file. A patch with an unknown target always may. */
function canPatchApply(target: PatchTarget | null, { file, hostname, role, addresses }: FolderConfig): boolean {
  if (typeof target !== 'object') return target === 'all' || target === role;
  const name = hostname ?? path.parse(file).name;
  const isShared = /^(?:controlplane|worker)$/.test(name);
  const [address = ''] = addresses;
  return target === null || isShared || matchesNodeNameOrAddress({ hostname: name, address, role }, target.node);
}

/**
 * Patches next to complete configurations are assumed to be merged in, e.g. by `talosctl apply-config --config-patch`.
 * A configuration that lacks their values is therefore marked as partial.
 * @param isFor - tests whether a patch is for an entry's node; returns undefined if that is unknown
 */
export function withAdjacentPatches(
  whole: FolderEntries,
  files: readonly FileReadResult[],
  unlisted: readonly FolderFileError[],
  isFor: (file: string, entry: FolderConfig) => boolean | undefined,
  isIgnored: (file: string) => boolean,
): FolderEntries {
  const patches = files.filter(
    (readFile) =>
      !whole.entries.some(({ file, problem }) => file === readFile.file && problem === undefined) &&
      (!isParsedFile(readFile) || readFile.documents.some(isTalosDocument)),
  );
  const lost = unlisted.find(mayHavePatches);

  const isAssigned = (entry: FolderConfig, { file }: FileReadResult): boolean =>
    isFor(file, entry) ?? (/patch/i.test(file) && canPatchApply(guessPatchTarget(file), entry));
  function isUnapplied(entry: FolderConfig, patch: FileReadResult): boolean {
    if (!isParsedFile(patch)) return true;
    const merged = withPatchLayers(entry.documents, [withoutSopsMetadata(patch.documents)]);
    return compareConfigurations(merged, entry.documents, () => null).length > 0;
  }

  const entries = whole.entries.map((entry): FolderConfig => {
    const unapplied =
      entry.problem === undefined
        ? patches.filter((patch) => isAssigned(entry, patch) && isUnapplied(entry, patch))
        : [];
    const parsed = unapplied.filter(isParsedFile);
    const fileError = lost ?? unapplied.find((file): file is UnreadableFile => !isParsedFile(file))?.fileError;
    const [first] = parsed;
    if (!fileError && !first) return entry;
    return {
      ...entry,
      layers: [entry.documents, ...parsed.map(({ documents }) => withoutSopsMetadata(documents))],
      missing: fileError
        ? toPartialReadReason(fileError)
        : {
            reason: `${entry.file} does not have what ${first?.file} says`,
            next: 'Write it into that file, too, or set a command that prints the merged configuration: configCommand in config.json.',
          },
      locate: (difference) => locateInPatches(parsed, difference) ?? entry.locate?.(difference) ?? null,
    };
  });
  const unassigned = patches
    .filter(isParsedFile)
    .filter(
      (patch) =>
        !isIgnored(patch.file) &&
        whole.entries.every((entry) => !isAssigned(entry, patch) && isUnapplied(entry, patch)),
    );
  return withUnassignedFiles({ ...whole, entries }, unassigned);
}

/** Names the files, and keeps `apply --remove` from deleting what they say. */
export function withUnassignedFiles<T extends Pick<FolderEntries, 'entries' | 'notes'>>(
  whole: T,
  files: Parameters<typeof locateInPatches>[0],
  next = assignFileRemedy,
): T {
  if (files.length === 0) return whole;
  const findUnassigned = (difference: ConfigDifference) => {
    const place = locateInPatches(files, difference);
    return place && { ...place, next };
  };
  return {
    ...whole,
    entries: whole.entries.map((entry) => ({ ...entry, findUnassigned })),
    notes: [
      ...(whole.notes ?? []),
      ...files.map(({ file }) => ({
        file,
        line: null,
        reason: 'is assigned to no node, so it was not compared',
        next,
      })),
    ],
  };
}
