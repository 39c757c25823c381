import { type FileHandle, open } from 'node:fs/promises';
import { sanitizeLine } from '../../text/sanitize.ts';

export interface ZipEntry {
  readonly name: string;
  /** The uncompressed size, in bytes. */
  readonly size: number;
}

// The layout is from PKWARE's APPNOTE.TXT, sections 4.3.12 and 4.3.16. All numbers are little-endian.
const endRecordSignature = 0x06054b50;
const endRecordBytes = 22;
const maxCommentBytes = 0xffff;
const entrySignature = 0x02014b50;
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
function parseCentralDirectory(directory: Buffer, count: number): readonly ZipEntry[] | null {
  const entries: ZipEntry[] = [];
  let at = 0;
  for (let index = 0; index < count; index += 1) {
    if (at + entryHeaderBytes > directory.length || directory.readUInt32LE(at) !== entrySignature) return null;
    const nameLength = directory.readUInt16LE(at + 28);
    const name = directory.toString('utf8', at + entryHeaderBytes, at + entryHeaderBytes + nameLength);
    const size = directory.readUInt32LE(at + 24);
    if (!name.endsWith(folderSuffix)) entries.push({ name: sanitizeLine(name), size });
    at += entryHeaderBytes + nameLength + directory.readUInt16LE(at + 30) + directory.readUInt16LE(at + 32);
  }
  return at > directory.length ? null : entries;
}

async function readCentralDirectory(file: FileHandle): Promise<readonly ZipEntry[] | null> {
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
    return await readCentralDirectory(file);
  } finally {
    await file.close();
  }
}
