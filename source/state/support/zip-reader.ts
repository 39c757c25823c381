import { type FileHandle, open } from 'node:fs/promises';
import { inflateRawSync } from 'node:zlib';
import { sanitizeLine } from '../../text/sanitize.ts';

export interface ZipEntry {
  readonly name: string;
  /** The uncompressed size, in bytes. */
  readonly size: number;
}

export interface ZipFile {
  readonly name: string;
  /** The time and the date, in the format of MS-DOS. */
  readonly modified: number;
  readonly content: Buffer;
}

interface DirectoryEntry extends ZipEntry, Pick<ZipFile, 'modified'> {
  readonly method: number;
  readonly packedSize: number;
  readonly headerOffset: number;
}

// The layout is from PKWARE's APPNOTE.TXT, sections 4.3.7, 4.3.12 and 4.3.16. All numbers are little-endian.
export const deflatedMethod = 8;
const storedMethod = 0;
const localHeaderBytes = 30;
export const endRecordSignature = 0x06054b50;
export const endRecordBytes = 22;
const maxCommentBytes = 0xffff;
export const entrySignature = 0x02014b50;
const entryHeaderBytes = 46;
const folderSuffix = '/';

const maxDirectoryBytes = 8 * 1024 * 1024;
/** Archives over 4 GiB or 65 534 files have these markers, and store the real values elsewhere. */
const isZip64 = (count: number, offset: number): boolean => count === 0xffff || offset === 0xffffffff;

async function readBytesAt(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const bytes = Buffer.alloc(length);
  const { bytesRead } = await file.read(bytes, 0, length, position);
  return bytes.subarray(0, bytesRead);
}

/** Returns null if the data is not a valid central directory. */
function parseCentralDirectory(directory: Buffer, count: number): readonly DirectoryEntry[] | null {
  const entries: DirectoryEntry[] = [];
  let at = 0;
  for (let index = 0; index < count; index += 1) {
    if (at + entryHeaderBytes > directory.length || directory.readUInt32LE(at) !== entrySignature) return null;
    const nameLength = directory.readUInt16LE(at + 28);
    const name = directory.toString('utf8', at + entryHeaderBytes, at + entryHeaderBytes + nameLength);
    if (!name.endsWith(folderSuffix)) {
      entries.push({
        name,
        method: directory.readUInt16LE(at + 10),
        modified: directory.readUInt32LE(at + 12),
        packedSize: directory.readUInt32LE(at + 20),
        size: directory.readUInt32LE(at + 24),
        headerOffset: directory.readUInt32LE(at + 42),
      });
    }
    at += entryHeaderBytes + nameLength + directory.readUInt16LE(at + 30) + directory.readUInt16LE(at + 32);
  }
  return at > directory.length ? null : entries;
}

async function readCentralDirectory(file: FileHandle): Promise<readonly DirectoryEntry[] | null> {
  const { size } = await file.stat();
  const tailLength = Math.min(size, endRecordBytes + maxCommentBytes);
  const tail = await readBytesAt(file, size - tailLength, tailLength);
  for (let at = tail.length - endRecordBytes; at >= 0; at -= 1) {
    if (tail.readUInt32LE(at) !== endRecordSignature) continue;
    // The signature may also occur inside the archive's comment. In the real record, the comment ends with the file.
    if (at + endRecordBytes + tail.readUInt16LE(at + 20) !== tail.length) continue;
    const count = tail.readUInt16LE(at + 10);
    const length = tail.readUInt32LE(at + 12);
    const offset = tail.readUInt32LE(at + 16);
    if (isZip64(count, offset) || length > maxDirectoryBytes || offset + length > size) return null;
    return parseCentralDirectory(await readBytesAt(file, offset, length), count);
  }
  return null;
}

/** Lists the files in a ZIP archive. Returns null if it is not a ZIP archive, or is too large to list. */
export async function readZipEntries(path: string): Promise<readonly ZipEntry[] | null> {
  const file = await open(path, 'r');
  try {
    const entries = await readCentralDirectory(file);
    return entries?.map(({ name, size }) => ({ name: sanitizeLine(name), size })) ?? null;
  } finally {
    await file.close();
  }
}

async function readContent(file: FileHandle, { headerOffset, packedSize, method }: DirectoryEntry): Promise<Buffer> {
  const header = await readBytesAt(file, headerOffset, localHeaderBytes);
  const start = headerOffset + localHeaderBytes + header.readUInt16LE(26) + header.readUInt16LE(28);
  const packed = await readBytesAt(file, start, packedSize);
  return method === storedMethod ? packed : inflateRawSync(packed);
}

/** Yields the files that `readZipEntries` lists, one at a time. @throws an error of the file system or of zlib */
export async function* readZipFiles(path: string): AsyncGenerator<ZipFile> {
  const file = await open(path, 'r');
  try {
    for (const entry of (await readCentralDirectory(file)) ?? []) {
      yield { name: entry.name, modified: entry.modified, content: await readContent(file, entry) };
    }
  } finally {
    await file.close();
  }
}
