import type { ConfigDocument } from '../domain/drift/difference.ts';
import type { FolderFileError, FolderNote, PartialReadReason } from '../domain/drift/drift-state.ts';
import type { ProgramRunner } from '../talosctl/child-process.ts';
import { parseConfigDocuments } from '../talosctl/parse/configuration-documents.ts';
import { type FolderSecretsFile, type PatchFolder, parseClusterValues } from './cluster-values.ts';
import {
  correctFileRemedy,
  formatFolderError,
  formatRefreshHint,
  formatTrustRemedy,
  isTalosDocument,
  toPartialReadReason,
} from './complete-configs.ts';
import type { ParsedFile } from './list-files.ts';
import { createUnknownTargetError, mayHavePatches, type PatchFile, parsePatchTarget } from './patches.ts';
import { type FileReadResult, isParsedFile } from './read-files.ts';
import type { Renderer } from './renderer.ts';
import type { GenConfigInputs } from './running-cluster.ts';
import { decryptWithSops, hasSopsMetadata } from './sops.ts';

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/** Returns true if the file is the output of `talosctl gen secrets`. */
export const isSecretsBundle = (file: FileReadResult): file is ParsedFile =>
  isParsedFile(file) && file.documents.some(({ value }) => isObject(value.certs) && isObject(value.trustdinfo));

export const toFileWithProblem = (file: FileReadResult): FolderSecretsFile =>
  isParsedFile(file)
    ? file
    : {
        ...file,
        state: '',
        documents: [],
        lineOf: () => null,
        isJsonPatch: false,
        problem: formatFolderError(file.fileError),
      };

/** An unreadable secrets file is recognised by its name. It may be locked, e.g. by git-crypt. */
export const findUnreadableSecrets = (files: readonly FileReadResult[]): FileReadResult | undefined =>
  files.find((file) => !isParsedFile(file) && /^secrets\.ya?ml$/i.test(file.file));

/**
 * Returns null if the folder does not have the standard layout.
 * @param unlisted - errors for the paths in the folder that could not be listed
 */
export function parsePatchFolder(
  path: string,
  files: readonly FileReadResult[],
  unlisted: readonly FolderFileError[] = [],
): PatchFolder | null {
  const patches: PatchFile[] = [];
  const lost = unlisted.filter(mayHavePatches);
  for (const file of files) {
    const target = parsePatchTarget(file.file);
    if (target) patches.push({ ...toFileWithProblem(file), target });
    else if (target === null && !isParsedFile(file)) lost.push(file.fileError);
    else if (target === null && isParsedFile(file) && file.documents.some(isTalosDocument))
      lost.push(createUnknownTargetError(file.file));
  }
  const secrets =
    files.filter(isSecretsBundle).find(({ file }) => !/[\\/]/.test(file)) ??
    (patches.length > 0 ? findUnreadableSecrets(files) : undefined);
  if (!secrets) return null;
  const { file: valuesFile, values: written, fileErrors: valueErrors } = parseClusterValues(files);
  const broken = files.flatMap((file) => (parsePatchTarget(file.file) && !isParsedFile(file) ? file.fileError : []));
  const fileErrors = [...valueErrors, ...broken, ...lost.filter((error) => !unlisted.includes(error))];
  const own = isParsedFile(secrets) ? secrets : { ...toFileWithProblem(secrets), problem: secrets.fileError.reason };
  return { path, secrets: own, patches, lost: lost[0] ?? null, fileErrors, written, valuesFile };
}

/** Returns the first unreadable patch that may apply to a node, or null. `own` holds the node's patches. */
export function findUnreadablePatch({ lost }: PatchFolder, own: readonly PatchFile[]): PartialReadReason | null {
  if (lost) return toPartialReadReason(lost);
  const broken = own.find(({ problem }) => problem !== undefined);
  return broken ? { reason: broken.problem ?? '', next: correctFileRemedy, reportedAt: broken.file } : null;
}

export const hasEncryptedSecrets = ({ secrets }: PatchFolder): boolean => hasSopsMetadata(secrets.documents);

/**
 * Returns the talosctl arguments that print one configuration.
 * @param hasClusterId - if false, discovery is disabled, because Talos refuses it without a cluster ID
 */
export function buildGenConfigArgs(
  { secrets }: PatchFolder,
  patches: readonly PatchFile[],
  role: 'controlplane' | 'worker',
  inputs: GenConfigInputs,
  hasClusterId = true,
): readonly string[] {
  const own = role === 'worker' ? '--config-patch-worker' : '--config-patch-control-plane';
  return [
    'gen',
    'config',
    ...['--with-secrets', secrets.path],
    ...['--talos-version', inputs.talosVersion],
    ...['--kubernetes-version', inputs.kubernetesVersion.replace(/^v/, '')],
    ...['--install-image', inputs.installImage],
    ...['--with-docs=false', '--with-examples=false'],
    ...(hasClusterId ? [] : ['--with-cluster-discovery=false']),
    ...patches.flatMap(({ target, rank, path }) => [
      target === 'all' && rank === undefined ? '--config-patch' : own,
      `@${path}`,
    ]),
    ...['--output-types', role, '--output', '-'],
    ...['--', inputs.clusterName, inputs.endpoint],
  ];
}

export interface DecryptionTools {
  readonly renderer: Renderer;
  readonly run: ProgramRunner;
  isTrusted(folder: string, command: readonly string[]): Promise<boolean>;
  isInstalled(file: string): boolean;
}

/** Either the user has not allowed the decrypting program yet (`untrustedCommand`), or `note` explains the failure. */
interface DecryptionFailure {
  readonly missing: PartialReadReason;
  readonly untrustedCommand?: readonly string[];
  readonly note?: FolderNote;
}

export type SecretsResult =
  | {
      readonly documents: readonly ConfigDocument[];
      /** The decrypted text, or null if the file is not encrypted. */
      readonly text: string | null;
    }
  | DecryptionFailure;

/** Returns a sops command with all encrypted files. The user must allow it, as a file can name the key servers to call. */
export function buildSopsCommand({ secrets, patches }: PatchFolder): readonly string[] {
  const files = [secrets, ...patches].filter(({ documents }) => hasSopsMetadata(documents));
  return files.length === 0 ? [] : ['sops', '--decrypt', ...new Set(files.map(({ file }) => file))];
}

function decryptionFailure(file: string, reason: string, next?: string): DecryptionFailure {
  const advice = next ?? `Check that \`sops --decrypt ${file}\` works in this folder, then ${formatRefreshHint()}`;
  return {
    note: { file, line: null, reason: `${reason}: its values are not compared`, next: advice },
    missing: { reason: `${file}: ${reason}`, next: advice, reportedAt: file },
  };
}

/** SOPS runs once for each state of the file, and its output is kept only in memory. */
async function decryptFile(
  folder: PatchFolder,
  { file, path, state }: ParsedFile,
  { renderer, run, isTrusted, isInstalled }: DecryptionTools,
  signal: AbortSignal,
): Promise<{ readonly documents: readonly ConfigDocument[]; readonly text: string } | DecryptionFailure> {
  if (!isInstalled('sops')) {
    return decryptionFailure(
      file,
      'encrypted, and sops is not installed here',
      `Install sops, then ${formatRefreshHint()}`,
    );
  }
  if (!(await isTrusted(folder.path, ['sops', '--decrypt', file]))) {
    return {
      untrustedCommand: buildSopsCommand(folder),
      missing: { reason: `${file} is encrypted`, next: formatTrustRemedy('sops') },
    };
  }
  const task = {
    key: JSON.stringify(['sops', path, state]),
    make: () => decryptWithSops(path, { run, signal, folder: folder.path }),
    hasFailed: (result: object) => 'reason' in result,
  };
  const result = await renderer.keep<Awaited<ReturnType<typeof decryptWithSops>>>(task, signal);
  if ('reason' in result) return decryptionFailure(file, result.reason, result.next);
  const read = parseConfigDocuments(result.text);
  return 'documents' in read
    ? { documents: read.documents, text: result.text }
    : decryptionFailure(file, `the output of sops: ${read.reason}`);
}

export async function decryptFolderSecrets(
  folder: PatchFolder,
  tools: DecryptionTools,
  signal: AbortSignal,
): Promise<SecretsResult> {
  const { file, documents, problem, isAbsent } = folder.secrets;
  if (isAbsent)
    return {
      missing: {
        reason: 'the folder has no secrets, and no control plane reported them',
        next: `Check the control planes, then ${formatRefreshHint()}`,
      },
    };
  if (problem !== undefined) {
    return decryptionFailure(file, problem, `Restore it, or unlock it if it is encrypted; then ${formatRefreshHint()}`);
  }
  return hasEncryptedSecrets(folder) ? decryptFile(folder, folder.secrets, tools, signal) : { documents, text: null };
}

/** Decrypts the folder's patches if possible, and also returns the first failure. */
export async function decryptPatches(
  folder: PatchFolder,
  tools: DecryptionTools,
  signal: AbortSignal,
): Promise<{ readonly patches: readonly PatchFile[]; readonly closed: DecryptionFailure | undefined }> {
  const closed: DecryptionFailure[] = [];
  const patches = folder.patches.map(async (patch): Promise<PatchFile> => {
    if (!hasSopsMetadata(patch.documents)) return patch;
    const decrypted = await decryptFile(folder, patch, tools, signal);
    if (!('missing' in decrypted)) return { ...patch, ...decrypted };
    closed.push(decrypted);
    return { ...patch, closed: decrypted.missing };
  });
  return { patches: await Promise.all(patches), closed: closed[0] };
}
