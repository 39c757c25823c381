import type { ConfigurationDocument } from '../domain/drift/difference.ts';
import type { FolderFileError, FolderNote, MissingPart } from '../domain/drift/drift-state.ts';
import type { RunProgram } from '../talosctl/child.ts';
import { readDocuments } from '../talosctl/parse/configuration-documents.ts';
import type { GoodFile } from './list-files.ts';
import { mayHavePatches, type PatchFile, parsePatchTarget, unknownTarget } from './patches.ts';
import { isGood, type ReadFile } from './read-files.ts';
import type { Renderer } from './renderer.ts';
import type { Given } from './running.ts';
import { decrypt, hasSignature } from './sops.ts';
import { allowIt, correctIt, formatFolderError, isOfTalos, missingBy, thenAgain } from './whole.ts';
import { type PlainFolder, readValues, type SecretsFile } from './written-values.ts';

const isFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/** Returns true if the file is the output of `talosctl gen secrets`. */
export const hasSecrets = (file: ReadFile): file is GoodFile =>
  isGood(file) && file.documents.some(({ value }) => isFields(value.certs) && isFields(value.trustdinfo));

export const withProblem = (file: ReadFile): SecretsFile =>
  isGood(file)
    ? file
    : {
        ...file,
        state: '',
        documents: [],
        lineOf: () => null,
        isJsonPatch: false,
        problem: formatFolderError(file.mistake),
      };

/** An unreadable secrets file is recognised by its name. It may be locked, e.g. by git-crypt. */
export const brokenSecrets = (files: readonly ReadFile[]): ReadFile | undefined =>
  files.find((file) => !isGood(file) && /^secrets\.ya?ml$/i.test(file.file));

/**
 * Returns null if the folder does not have the standard layout.
 * @param unlisted - errors for the paths in the folder that could not be listed
 */
export function plainFolder(
  path: string,
  files: readonly ReadFile[],
  unlisted: readonly FolderFileError[] = [],
): PlainFolder | null {
  const patches: PatchFile[] = [];
  const lost = unlisted.filter(mayHavePatches);
  for (const file of files) {
    const target = parsePatchTarget(file.file);
    if (target) patches.push({ ...withProblem(file), target });
    else if (target === null && !isGood(file)) lost.push(file.mistake);
    else if (target === null && isGood(file) && file.documents.some(isOfTalos)) lost.push(unknownTarget(file.file));
  }
  const secrets =
    files.filter(hasSecrets).find(({ file }) => !/[\\/]/.test(file)) ??
    (patches.length > 0 ? brokenSecrets(files) : undefined);
  if (!secrets) return null;
  const { file: valuesFile, values: written, mistakes: wrong } = readValues(files);
  const broken = files.flatMap((file) => (parsePatchTarget(file.file) && !isGood(file) ? file.mistake : []));
  const mistakes = [...wrong, ...broken, ...lost.filter((one) => !unlisted.includes(one))];
  const own = isGood(secrets) ? secrets : { ...withProblem(secrets), problem: secrets.mistake.reason };
  return { path, secrets: own, patches, lost: lost[0] ?? null, mistakes, written, valuesFile };
}

/** Returns the first unreadable patch that may apply to a node, or null. `own` holds the node's patches. */
export function missingPatch({ lost }: PlainFolder, own: readonly PatchFile[]): MissingPart | null {
  if (lost) return missingBy(lost);
  const broken = own.find(({ problem }) => problem !== undefined);
  return broken ? { reason: broken.problem ?? '', next: correctIt, reportedAt: broken.file } : null;
}

export const isEncrypted = ({ secrets }: PlainFolder): boolean => hasSignature(secrets.documents);

/**
 * Returns the talosctl arguments that print one configuration.
 * @param hasClusterId - if false, discovery is disabled, because Talos refuses it without a cluster ID
 */
export function generateCommand(
  { secrets }: PlainFolder,
  patches: readonly PatchFile[],
  role: 'controlplane' | 'worker',
  given: Given,
  hasClusterId = true,
): readonly string[] {
  const own = role === 'worker' ? '--config-patch-worker' : '--config-patch-control-plane';
  return [
    'gen',
    'config',
    ...['--with-secrets', secrets.path],
    ...['--talos-version', given.talosVersion],
    ...['--kubernetes-version', given.kubernetesVersion.replace(/^v/, '')],
    ...['--install-image', given.installImage],
    ...['--with-docs=false', '--with-examples=false'],
    ...(hasClusterId ? [] : ['--with-cluster-discovery=false']),
    ...patches.flatMap(({ target, rank, path }) => [
      target === 'all' && rank === undefined ? '--config-patch' : own,
      `@${path}`,
    ]),
    ...['--output-types', role, '--output', '-'],
    ...['--', given.clusterName, given.endpoint],
  ];
}

export interface SecretTools {
  readonly renderer: Renderer;
  readonly run: RunProgram;
  isTrusted(folder: string, command: readonly string[]): Promise<boolean>;
  /** Returns true if the program is installed on this computer. */
  isInstalled(file: string): boolean;
}

/** Either the user has not allowed the decrypting program yet (`asks`), or `note` explains the failure. */
interface Closed {
  readonly missing: MissingPart;
  readonly asks?: readonly string[];
  readonly note?: FolderNote;
}

export type Secrets =
  | {
      readonly documents: readonly ConfigurationDocument[];
      /** This is the decrypted text, or null if the file is not encrypted. */
      readonly text: string | null;
    }
  | Closed;

/** Names every encrypted file. The user must allow each first, because a file decides which key servers SOPS calls. */
export function decryptCommand({ secrets, patches }: PlainFolder): readonly string[] {
  const files = [secrets, ...patches].filter(({ documents }) => hasSignature(documents));
  return files.length === 0 ? [] : ['sops', '--decrypt', ...new Set(files.map(({ file }) => file))];
}

function closedBy(file: string, reason: string, next?: string): Closed {
  const advice = next ?? `Check that \`sops --decrypt ${file}\` works in this folder, then ${thenAgain()}`;
  return {
    note: { file, line: null, reason: `${reason}: its values are not compared`, next: advice },
    missing: { reason: `${file}: ${reason}`, next: advice, reportedAt: file },
  };
}

/** SOPS runs once for each state of the file, and its output is kept only in memory. */
async function openFile(
  folder: PlainFolder,
  { file, path, state }: GoodFile,
  { renderer, run, isTrusted, isInstalled }: SecretTools,
  signal: AbortSignal,
): Promise<{ readonly documents: readonly ConfigurationDocument[]; readonly text: string } | Closed> {
  if (!isInstalled('sops')) {
    return closedBy(file, 'encrypted, and sops is not installed here', `Install sops, then ${thenAgain()}`);
  }
  if (!(await isTrusted(folder.path, ['sops', '--decrypt', file]))) {
    return {
      asks: decryptCommand(folder),
      missing: { reason: `${file} is encrypted`, next: allowIt('sops') },
    };
  }
  const making = {
    key: JSON.stringify(['sops', path, state]),
    make: () => decrypt(path, { run, signal, folder: folder.path }),
    hasFailed: (made: object) => 'reason' in made,
  };
  const made = await renderer.keep<Awaited<ReturnType<typeof decrypt>>>(making, signal);
  if ('reason' in made) return closedBy(file, made.reason, made.next);
  const read = readDocuments(made.text);
  return 'documents' in read
    ? { documents: read.documents, text: made.text }
    : closedBy(file, `the output of sops: ${read.reason}`);
}

export async function openSecrets(folder: PlainFolder, tools: SecretTools, signal: AbortSignal): Promise<Secrets> {
  const { file, documents, problem, isAbsent } = folder.secrets;
  if (isAbsent)
    return {
      missing: {
        reason: 'the folder has no secrets, and no control plane reported them',
        next: `Check the control planes, then ${thenAgain()}`,
      },
    };
  if (problem !== undefined) {
    return closedBy(file, problem, `Restore it, or unlock it if it is encrypted; then ${thenAgain()}`);
  }
  return isEncrypted(folder) ? openFile(folder, folder.secrets, tools, signal) : { documents, text: null };
}

/** Decrypts the folder's patches if possible, and also returns the first failure. */
export async function openPatches(
  folder: PlainFolder,
  tools: SecretTools,
  signal: AbortSignal,
): Promise<{ readonly patches: readonly PatchFile[]; readonly closed: Closed | undefined }> {
  const closed: Closed[] = [];
  const patches = folder.patches.map(async (patch): Promise<PatchFile> => {
    if (!hasSignature(patch.documents)) return patch;
    const opened = await openFile(folder, patch, tools, signal);
    if (!('missing' in opened)) return { ...patch, ...opened };
    closed.push(opened);
    return { ...patch, closed: opened.missing };
  });
  return { patches: await Promise.all(patches), closed: closed[0] };
}
