import { createHash } from 'node:crypto';
import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { parseJsonOrUndefined } from '../domain/base/parse-json.ts';
import { AppError } from '../text/errors.ts';
import { explainError } from '../text/file-text.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { getStateFolder, type HostEnv } from './paths.ts';
import { makePrivateFolder, replaceFileAtomically } from './private-file.ts';
import { readConfigurationFile } from './read-file.ts';

interface TrustListFile {
  /** The file name within the state folder. */
  readonly file: string;
  /** The name to use in messages, e.g. "list of trusted folders". */
  readonly what: string;
}

/** `sha256` is the hex digest of the first trusted text, and `others` holds those of any further texts. */
const trustEntrySchema = z.object({ sha256: z.string(), others: z.array(z.string()).optional() });

/** The keys are the real paths of the folders. */
const trustListSchema = z.object({ version: z.literal(1), folders: z.record(z.string(), trustEntrySchema) });

export const getTrustListPath = (host: HostEnv, { file }: TrustListFile): string => join(getStateFolder(host), file);

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** A missing or corrupt list counts as empty, so nothing is trusted. */
async function readTrustList(
  host: HostEnv,
  list: TrustListFile,
): Promise<Map<string, z.infer<typeof trustEntrySchema>>> {
  const text = await readConfigurationFile(getTrustListPath(host, list), list.what);
  const { data } = trustListSchema.safeParse(parseJsonOrUndefined(text ?? ''));
  return new Map(Object.entries(data?.folders ?? {}));
}

/** Returns true if all these texts are trusted in the folder, or null if the folder has no entry. */
async function isTrustedIn(
  host: HostEnv,
  list: TrustListFile,
  folder: string,
  texts: readonly string[],
): Promise<boolean | null> {
  const folders = await readTrustList(host, list);
  const entry = folders.get(await realpath(folder));
  if (!entry) return null;
  const trusted = [entry.sha256, ...(entry.others ?? [])];
  return texts.every((text) => trusted.includes(sha256(text)));
}

/**
 * Trusts these texts in the folder, replacing its previous entry. The list is written atomically and is readable only
 * by this user.
 * @throws AppError `configuration` if the list cannot be written
 */
async function saveTrustedTexts(
  host: HostEnv,
  list: TrustListFile,
  folder: string,
  texts: readonly string[],
): Promise<void> {
  const folders = await readTrustList(host, list);
  const [first = '', ...others] = texts.map(sha256);
  folders.set(await realpath(folder), { sha256: first, ...(others.length > 0 && { others }) });
  const path = getTrustListPath(host, list);
  try {
    await makePrivateFolder(getStateFolder(host));
    const content = { version: 1, folders: Object.fromEntries(folders) };
    await replaceFileAtomically(path, (file) => file.writeFile(`${JSON.stringify(content, null, 2)}\n`));
  } catch (error) {
    throw new AppError(
      'configuration',
      `The ${list.what} ${sanitizeLine(path)} cannot be written: ${explainError(error)}.`,
      'Check the permissions and free space of its directory.',
    );
  }
}

/** `changed` means that the folder's config.json had different content when it was trusted. */
type TrustStatus = 'trusted' | 'changed' | 'unknown';

/** `$XDG_STATE_HOME/talos-tui/trusted.json` records each trusted folder with a hash of its config.json. */
export const trustedFoldersFile = { file: 'trusted.json', what: 'list of trusted folders' } as const;

/** `text` is the current content of the folder's config.json. */
export async function getTrustStatus(host: HostEnv, folder: string, text: string): Promise<TrustStatus> {
  const isTrusted = await isTrustedIn(host, trustedFoldersFile, folder, [text]);
  if (isTrusted === null) return 'unknown';
  return isTrusted ? 'trusted' : 'changed';
}

/**
 * Trusts the current content (`text`) of the folder's config.json. Any change to the file ends the trust.
 * @throws AppError `configuration` if the list cannot be written
 */
export const trustConfigFile = (host: HostEnv, folder: string, text: string): Promise<void> =>
  saveTrustedTexts(host, trustedFoldersFile, folder, [text]);

const trustedCommandsFile = { file: 'trusted-commands.json', what: 'list of trusted commands' } as const;

/** Returns the texts to trust. `sops --decrypt` gives one per file, so a file stays trusted if the file list changes. */
function commandToTrustTexts(command: readonly string[]): readonly string[] {
  const [program, flag, ...files] = command;
  const hasFiles = files.length > 0 && !files.some((file) => file.startsWith('-'));
  const parts =
    program === 'sops' && flag === '--decrypt' && hasFiles ? files.map((file) => [program, flag, file]) : [command];
  return parts.map((part) => JSON.stringify(part));
}

/** Returns true if the user has allowed exactly this command in this folder. */
export const isCommandTrusted = async (host: HostEnv, folder: string, command: readonly string[]): Promise<boolean> =>
  (await isTrustedIn(host, trustedCommandsFile, folder, commandToTrustTexts(command))) === true;

/**
 * Allows the command in this folder, replacing the one that was allowed before.
 * @throws AppError `configuration` if the list cannot be written
 */
export const trustCommand = (host: HostEnv, folder: string, command: readonly string[]): Promise<void> =>
  saveTrustedTexts(host, trustedCommandsFile, folder, commandToTrustTexts(command));
