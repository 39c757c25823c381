import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { createInterface } from 'node:readline';

/* The two forms of an age file (https://c2sp.org/age). This needs no library, so every restore can afford it. */

const version = 'age-encryption.org/v1\n';
const armor = { begin: '-----BEGIN AGE ENCRYPTED FILE-----', end: '-----END AGE ENCRYPTED FILE-----' };

/** How a file is encrypted, whatever its name is; null if it is not. @throws what the file system says */
export async function ageFormatOf(file: string): Promise<'binary' | 'armored' | null> {
  const handle = await open(file, 'r');
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(1024), 0, 1024, 0);
    const start = buffer.toString('latin1', 0, bytesRead);
    if (start.startsWith(version)) return 'binary';
    return start.trimStart().startsWith(armor.begin) ? 'armored' : null;
  } finally {
    await handle.close();
  }
}

const linesPerPiece = 4096;

/** The binary form of an armored file, in pieces. Decryption notices a missing or changed part. */
export async function* withoutArmor(file: string, signal: AbortSignal): AsyncGenerator<Buffer> {
  const input = createReadStream(file, { encoding: 'latin1', signal });
  try {
    let lines: string[] = [];
    for await (const line of createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })) {
      const text = line.trim();
      if (text === armor.end) break;
      if (text !== armor.begin) lines.push(text);
      if (lines.length < linesPerPiece) continue;
      yield Buffer.from(lines.join(''), 'base64');
      lines = [];
    }
    yield Buffer.from(lines.join(''), 'base64');
  } finally {
    input.destroy();
  }
}
