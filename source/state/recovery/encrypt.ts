import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open, readFile, rm, stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import type { ReadableStream } from 'node:stream/web';
import { Decrypter, Encrypter } from 'age-encryption';
import type { RunSnapshot } from '../../domain/run/types.ts';
import { decodeUnchecked } from '../../text/decode.ts';
import { explainError } from '../../text/file-text.ts';
import { decodeArmoredFile, detectAgeFormat } from './age-format.ts';

export function validateAgeRecipient(recipient: string): string | null {
  try {
    new Encrypter().addRecipient(recipient);
    return null;
  } catch {
    // A plugin's recipient has the plugin name between two "1"s. A native key has 62 characters and no second "1".
    const plugin = recipient.length === 62 ? undefined : /^age1(?!pq1|tag1|tagpq1)([a-z]+)1/.exec(recipient)?.[1];
    if (plugin) return `age plugins such as ${plugin} are not supported: create a key with \`age-keygen\``;
    return 'an age recipient is mistyped: `age-keygen -y KEY-FILE` prints it again';
  }
}

type ByteStream = globalThis.ReadableStream<Uint8Array>;

const toByteStream = (stream: Readable): ByteStream =>
  Readable.toWeb(stream) as ReadableStream<Uint8Array> as ByteStream;

const openFileStream = (file: string, signal: AbortSignal): ByteStream =>
  toByteStream(createReadStream(file, { signal }));

/** The file is written in chunks, because a database can be gigabytes in size. */
async function writePrivateFile(to: string, chunks: ByteStream, expected: number | null): Promise<RunSnapshot> {
  const hash = createHash('sha256');
  await using file = await open(to, 'wx', 0o600);
  for await (const chunk of chunks as unknown as AsyncIterable<Uint8Array>) {
    hash.update(chunk);
    await file.writeFile(chunk);
  }
  await file.sync();
  const { size: bytes } = await file.stat();
  if (expected !== null && bytes !== expected) throw new Error(`the encrypted file has ${bytes} bytes`);
  return { path: to, bytes, sha256: hash.digest('hex') };
}

/**
 * Writes a copy that only these recipients can read.
 * @throws a file system error, in which case a partial copy may remain.
 */
export async function encryptFile(
  recipients: readonly string[],
  from: string,
  to: string,
  signal: AbortSignal,
): Promise<RunSnapshot> {
  const encrypter = new Encrypter();
  for (const recipient of recipients) encrypter.addRecipient(recipient);
  const { size } = await stat(from);
  const encrypted = await encrypter.encrypt(openFileStream(from, signal));
  return writePrivateFile(to, encrypted, encrypted.size(size));
}

/**
 * Writes the decrypted copy, using a key file from `age-keygen`. Returns null on success, or else a reason that
 * contains no text from the key file.
 */
export async function decryptFile(
  keyFile: string,
  from: string,
  to: string,
  signal: AbortSignal,
): Promise<string | null> {
  const decrypter = new Decrypter();
  try {
    const keys = decodeUnchecked(await readFile(keyFile)).match(/^AGE-SECRET-KEY-\S+/gm) ?? [];
    if (keys.length === 0) {
      return `${keyFile} has no line that starts with AGE-SECRET-KEY-. For an SSH key, a plugin or a passphrase, decrypt the snapshot with \`age --decrypt\` first`;
    }
    for (const key of keys) decrypter.addIdentity(key);
  } catch (error) {
    const isFileError = (error as NodeJS.ErrnoException).code !== undefined;
    return isFileError ? `${keyFile} cannot be read: ${explainError(error)}` : `an age key in ${keyFile} is incomplete`;
  }
  try {
    const isArmored = (await detectAgeFormat(from)) === 'armored';
    const chunks = isArmored
      ? toByteStream(Readable.from(decodeArmoredFile(from, signal)))
      : openFileStream(from, signal);
    await writePrivateFile(to, await decrypter.decrypt(chunks), null);
    return null;
  } catch (error) {
    await rm(to, { force: true });
    return `${from} cannot be decrypted: ${explainError(error)}`;
  }
}
