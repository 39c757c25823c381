import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { createInterface } from 'node:readline';

/* An age file is binary or armored (https://c2sp.org/age). Every restore checks for this, so no library is used. */

const binaryHeaderLine = 'age-encryption.org/v1\n';
const armorMarkers = { begin: '-----BEGIN AGE ENCRYPTED FILE-----', end: '-----END AGE ENCRYPTED FILE-----' };

/** Detects the format by content, not by name. Returns null if unencrypted. @throws a file system error. */
export async function detectAgeFormat(file: string): Promise<'binary' | 'armored' | null> {
  await using handle = await open(file, 'r');
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(1024), 0, 1024, 0);
  const start = buffer.toString('latin1', 0, bytesRead);
  if (start.startsWith(binaryHeaderLine)) return 'binary';
  return start.trimStart().startsWith(armorMarkers.begin) ? 'armored' : null;
}

const linesPerChunk = 4096;

/** Yields the binary form in chunks, without validation, because decryption detects missing or changed parts. */
export async function* decodeArmoredFile(file: string, signal: AbortSignal): AsyncGenerator<Buffer> {
  const input = createReadStream(file, { encoding: 'latin1', signal });
  try {
    let lines: string[] = [];
    for await (const line of createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })) {
      const text = line.trim();
      if (text === armorMarkers.end) break;
      if (text !== armorMarkers.begin) lines.push(text);
      if (lines.length < linesPerChunk) continue;
      yield Buffer.from(lines.join(''), 'base64');
      lines = [];
    }
    yield Buffer.from(lines.join(''), 'base64');
  } finally {
    input.destroy();
  }
}
