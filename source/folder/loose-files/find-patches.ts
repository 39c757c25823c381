import path from 'node:path';
import { findSimilarName } from '../../config/names.ts';
import { isPlainObject } from '../../domain/base/plain-object.ts';
import type { NodesByPatch } from '../../domain/drift/assignment.ts';
import type { ConfigDocument } from '../../domain/drift/difference.ts';
import type { FolderNote } from '../../domain/drift/drift-state.ts';
import { getFieldsForKind } from '../../domain/tabs/known-fields.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { clusterValuesFileName, parseClusterValues } from '../cluster-values.ts';
import { findCompleteConfigs, isTalosDocument, otherMainDocumentKeys } from '../complete-configs.ts';
import { listFiles } from '../list-files.ts';
import { findUnreadableSecrets, isSecretsBundle } from '../patch-folder.ts';
import { parsePatchTarget } from '../patches.ts';
import { createFileReader, type FileReadResult, isParsedFile, parseIfSkipped } from '../read-files.ts';

// A file also counts as a patch, perhaps a broken one, if `configPatches` lists it, if it has a standard name, or if
// it lies among patches and its first line seems misspelled or missing. Other files among patches, and listed files
// that do not exist, get a note.

/** Matches the Talos fields under `cluster`, to tell a patch from Helm values that also have a `cluster` key. */
const talosClusterFieldPattern =
  /^(?:id|secret|token|ca|clusterName|controlPlane|network|apiServer|controllerManager|scheduler|proxy|discovery|etcd|coreDNS|\$patch)$|Manifest|CAs?$|Scheduling|Secret$|^(?:serviceAccount|externalCloudProvider|adminKubeconfig)$/;

export function isPatchDocument(document: ConfigDocument): boolean {
  const { apiVersion, kind, machine, cluster } = document.value;
  if (apiVersion !== undefined || kind !== undefined) return apiVersion === 'v1alpha1';
  const isCluster = isPlainObject(cluster) && Object.keys(cluster).some((name) => talosClusterFieldPattern.test(name));
  const isMachine =
    isPlainObject(machine) && /^(?:controlplane|worker|init|.*[{$].*)?$/.test(String(machine.type ?? ''));
  return isTalosDocument(document) && (isMachine || isCluster);
}

/** Recognises patches by their content. An unreadable file counts if it looks like a patch. */
export function findPatchFiles(files: readonly FileReadResult[]): readonly FileReadResult[] {
  const whole = findCompleteConfigs(files).entries.filter(({ problem }) => problem === undefined);
  return files
    .filter(
      (readFile) => !whole.some(({ file }) => file === readFile.file) && readFile !== findUnreadableSecrets(files),
    )
    .filter((file) =>
      isParsedFile(file)
        ? file.documents.some(isPatchDocument)
        : file.isLikely || parsePatchTarget(file.file) !== undefined,
    );
}

const sectionNames = ['machine', 'cluster'];

const isSectionField = (name: string): boolean =>
  sectionNames.some((section) => getFieldsForKind(null).fields?.get(section)?.fields?.has(name));

const listUnknownKeys = ({ value }: ConfigDocument): readonly string[] =>
  Object.keys(value).filter((key) => key !== 'machine' && !otherMainDocumentKeys.includes(key));

/** Recognises a patch whose first line is misspelled or missing. */
function isMistypedDocument(document: ConfigDocument): boolean {
  const { kind, value } = document;
  if (kind !== 'v1alpha1') return kind.endsWith('Config') && !/\/|^v1$/.test(String(value.apiVersion));
  const keys = listUnknownKeys(document);
  const isMisplaced = (key: string): boolean =>
    isSectionField(key) ||
    (isPlainObject(value[key]) &&
      Object.keys(value[key]).some(isSectionField) &&
      findSimilarName(key, sectionNames) !== null);
  return keys.length > 0 && keys.every(isMisplaced);
}

/** Turns the file into an unreadable one if Talos would refuse its top level. The key is not quoted: it may be a secret. */
function rejectUnknownKeys(file: FileReadResult): FileReadResult {
  if (!isParsedFile(file)) return file;
  const wrong = file.documents.find((document) => listUnknownKeys(document).length > 0);
  if (!wrong) return file;
  const line = file.lineOf(wrong, listUnknownKeys(wrong).slice(0, 1));
  const reason = 'a patch must start with machine:, cluster: or apiVersion: v1alpha1';
  return { file: file.file, path: file.path, fileError: { file: file.file, line, reason }, isLikely: false };
}

function isMeantAsPatch(file: FileReadResult): boolean {
  const target = parsePatchTarget(file.file);
  if (!isParsedFile(file)) return Boolean(target);
  const hasTalosKeysOnly = (document: ConfigDocument): boolean => listUnknownKeys(document).length === 0;
  return file.documents.some(
    (document) => target || isMistypedDocument(document) || (target === null && hasTalosKeysOnly(document)),
  );
}

function listUnusedFileNotes(file: FileReadResult): readonly FolderNote[] {
  const next = 'If it is a patch, correct it. If not, move it, or give it [] in configPatches.';
  if (!isParsedFile(file)) return [{ ...file.fileError, reason: `not used: ${file.fileError.reason}`, next }];
  return file.documents.length === 0
    ? []
    : [{ file: file.file, line: null, reason: 'not used: not a Talos patch', next }];
}

const createMissingFileNote = (file: string): FolderNote => ({
  file: sanitizeLine(file),
  line: null,
  reason: 'listed in configPatches, but not found',
  next: 'Correct its name in config.json, or remove it there.',
});

/** Leaves out the files that have another purpose: complete configurations, secrets and cluster values. */
function withoutOtherInputs(files: readonly FileReadResult[]): readonly FileReadResult[] {
  const whole = findCompleteConfigs(files).entries.filter(({ problem }) => problem === undefined);
  const taken = [...whole.map(({ file }) => file), findUnreadableSecrets(files)?.file];
  const hasValues = (file: FileReadResult): boolean =>
    file.file === clusterValuesFileName &&
    (!isParsedFile(file) || Object.keys(parseClusterValues([file]).values).length > 0);
  return files.filter((file) => !taken.includes(file.file) && !hasValues(file) && !isSecretsBundle(file));
}

export interface FolderContents {
  /** The YAML files. A mistyped patch counts as unreadable. */
  readonly files: readonly FileReadResult[];
  /** Includes broken patches, and those in .json and .patch files. */
  readonly patches: readonly FileReadResult[];
  /** Names the other files that are listed as patches or lie among them. */
  readonly notes: readonly FolderNote[];
}

/** Finds the patches by their content, their place and config.json, so that a typo cannot hide one. */
export async function collectPatches(
  folder: string,
  yamlFiles: readonly FileReadResult[],
  answers: NodesByPatch,
  signal: AbortSignal,
): Promise<FolderContents> {
  const list = await listFiles(folder, /\.(?:json|patch)$/i, signal);
  const otherFiles = 'files' in list ? await createFileReader()(list.files, signal) : [];
  const all = [...yamlFiles, ...otherFiles];
  const recognised = [...findPatchFiles(yamlFiles), ...findPatchFiles(otherFiles).filter(isParsedFile)];
  const directories = new Set(recognised.map(({ file }) => path.dirname(file)));
  const isListed = ({ file }: FileReadResult): boolean => Object.hasOwn(answers, file);
  const isAmongPatches = ({ file }: FileReadResult): boolean =>
    directories.has(path.dirname(file)) || /^(?:patches|nodes)[\\/]/.test(file);
  const unclear = withoutOtherInputs(all)
    .filter((file) => !recognised.includes(file) && answers[file.file]?.length !== 0)
    .filter((file) => isListed(file) || isAmongPatches(file) || path.dirname(file.file) === '.');
  const read: FileReadResult[] = [];
  for (const file of unclear) read.push(await parseIfSkipped(file));
  const { meant = [], foreign = [] } = Object.groupBy(read, (file) =>
    isListed(file) || isMeantAsPatch(file) ? 'meant' : 'foreign',
  );
  const added = meant.map((file) => findPatchFiles([file])[0] ?? rejectUnknownKeys(file));
  const patchByFile = new Map([...recognised, ...added].map((file) => [file.file, file]));
  const missing = Object.keys(answers).filter(
    (name) => answers[name]?.length !== 0 && !all.some(({ file }) => file === name),
  );
  // The top of a repository has JSON files of all kinds, including our own config.json.
  const unused = foreign.filter((file) => isAmongPatches(file) && !/^[^\\/]+\.json$/i.test(file.file));
  return {
    files: yamlFiles.map((file) => patchByFile.get(file.file) ?? file),
    patches: all.flatMap(({ file }) => patchByFile.get(file) ?? []),
    notes: [...unused.flatMap(listUnusedFileNotes), ...missing.map(createMissingFileNote)],
  };
}
