import { createHash } from 'node:crypto';
import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { AppError } from '../text/errors.ts';
import { whyFailed } from '../text/file-words.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { type Places, stateFolder } from './paths.ts';
import { makePrivateFolder, replaceFile } from './private-file.ts';
import { readConfigurationFile } from './read-file.ts';

/** A file with what the user trusts in which folder. */
interface TrustList {
  /** Below the state folder. */
  readonly file: string;
  /** For the messages, e.g. "list of trusted folders". */
  readonly what: string;
}

/** SHA-256 of what is trusted (hexadecimal); `others`: of more than one text. */
const entrySchema = z.object({ sha256: z.string(), others: z.array(z.string()).optional() });

/** By the real path of each folder. */
const listSchema = z.object({ version: z.literal(1), folders: z.record(z.string(), entrySchema) });

export const trustListPath = (places: Places, { file }: TrustList): string => join(stateFolder(places), file);

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** A missing or unreadable list trusts nothing. */
async function readList(places: Places, list: TrustList): Promise<Map<string, z.infer<typeof entrySchema>>> {
  const text = await readConfigurationFile(trustListPath(places, list), list.what);
  try {
    return new Map(Object.entries(listSchema.parse(JSON.parse(text ?? '')).folders));
  } catch {
    return new Map();
  }
}

/** Whether all these texts were trusted in the folder; null if nothing was. */
async function isTrustedIn(
  places: Places,
  list: TrustList,
  folder: string,
  texts: readonly string[],
): Promise<boolean | null> {
  const folders = await readList(places, list);
  const entry = folders.get(await realpath(folder));
  if (!entry) return null;
  const trusted = [entry.sha256, ...(entry.others ?? [])];
  return texts.every((text) => trusted.includes(sha256(text)));
}

/**
 * Trusts these texts in the folder, replacing what was trusted there before. The list is replaced in one step
 * and is readable by this user only.
 *
 * @throws AppError `configuration` when the list cannot be written.
 */
async function trustTexts(places: Places, list: TrustList, folder: string, texts: readonly string[]): Promise<void> {
  const folders = await readList(places, list);
  const [first = '', ...others] = texts.map(sha256);
  folders.set(await realpath(folder), { sha256: first, ...(others.length > 0 && { others }) });
  const path = trustListPath(places, list);
  try {
    await makePrivateFolder(stateFolder(places));
    const whole = { version: 1, folders: Object.fromEntries(folders) };
    await replaceFile(path, (file) => file.writeFile(`${JSON.stringify(whole, null, 2)}\n`));
  } catch (error) {
    throw new AppError(
      'configuration',
      `The ${list.what} ${sanitizeLine(path)} cannot be written: ${whyFailed(error)}.`,
      'Check the permissions and free space of its directory.',
    );
  }
}

/** `changed`: the folder was trusted with another text of its config.json. */
type Trust = 'trusted' | 'changed' | 'unknown';

/** The folders whose config.json is trusted, each with its text: `$XDG_STATE_HOME/talos-tui/trusted.json`. */
export const trustedFolders = { file: 'trusted.json', what: 'list of trusted folders' } as const;

/** Whether the user trusts the config.json of this folder as it is now (`text`). */
export async function trustIn(places: Places, folder: string, text: string): Promise<Trust> {
  const isTrusted = await isTrustedIn(places, trustedFolders, folder, [text]);
  if (isTrusted === null) return 'unknown';
  return isTrusted ? 'trusted' : 'changed';
}

/**
 * Trusts the config.json of this folder as it is now (`text`); a change of the file ends the trust.
 *
 * @throws AppError `configuration` when the list cannot be written.
 */
export const addTrust = (places: Places, folder: string, text: string): Promise<void> =>
  trustTexts(places, trustedFolders, folder, [text]);

/** The commands that may be run, each in its folder. */
const list = { file: 'trusted-commands.json', what: 'list of trusted commands' } as const;

/** What SOPS decrypts is allowed file by file: an allowed one stays so when there are more of them. */
function textsOf(command: readonly string[]): readonly string[] {
  const [program, flag, ...files] = command;
  const hasFiles = files.length > 0 && !files.some((one) => one.startsWith('-'));
  const parts =
    program === 'sops' && flag === '--decrypt' && hasFiles ? files.map((file) => [program, flag, file]) : [command];
  return parts.map((one) => JSON.stringify(one));
}

/** Whether the user has allowed this very command in this folder. */
export const isCommandTrusted = async (places: Places, folder: string, command: readonly string[]): Promise<boolean> =>
  (await isTrustedIn(places, list, folder, textsOf(command))) === true;

/**
 * Allows it, replacing what was allowed there before. @throws AppError `configuration` when the list cannot
 * be written
 */
export const trustCommand = (places: Places, folder: string, command: readonly string[]): Promise<void> =>
  trustTexts(places, list, folder, textsOf(command));
