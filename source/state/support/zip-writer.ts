import { open } from 'node:fs/promises';
import { crc32, deflateRawSync } from 'node:zlib';
import { deflatedMethod, endRecordBytes, endRecordSignature, entrySignature, type ZipFile } from './zip-reader.ts';

// The layout is from PKWARE's APPNOTE.TXT, sections 4.3.7, 4.3.12 and 4.3.16.
const localHeaderSignature = 0x04034b50;
const formatVersion = 20;
const utf8NamesFlag = 0x800;

function encodeUint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}

/** The local and the central header share these fields, from "version needed" to "extra field length". */
function buildSharedFields({ content, modified }: ZipFile, name: Buffer, packed: Buffer): Buffer {
  const fields = Buffer.alloc(26);
  fields.writeUInt16LE(formatVersion, 0);
  fields.writeUInt16LE(utf8NamesFlag, 2);
  fields.writeUInt16LE(deflatedMethod, 4);
  fields.writeUInt32LE(modified, 6);
  fields.writeUInt32LE(crc32(content), 10);
  fields.writeUInt32LE(packed.length, 14);
  fields.writeUInt32LE(content.length, 18);
  fields.writeUInt16LE(name.length, 22);
  return fields;
}

function buildEndRecord(count: number, directoryBytes: number, offset: number): Buffer {
  const record = Buffer.alloc(endRecordBytes);
  record.writeUInt32LE(endRecordSignature, 0);
  record.writeUInt16LE(count, 8);
  record.writeUInt16LE(count, 10);
  record.writeUInt32LE(directoryBytes, 12);
  record.writeUInt32LE(offset, 16);
  return record;
}

/** Writes a new archive that only its owner can read. @throws a file system error */
export async function writeZipFiles(path: string, files: AsyncIterable<ZipFile>): Promise<void> {
  const archive = await open(path, 'wx', 0o600);
  try {
    const headers: Buffer[] = [];
    let offset = 0;
    for await (const file of files) {
      const name = Buffer.from(file.name);
      const packed = deflateRawSync(file.content);
      const fields = buildSharedFields(file, name, packed);
      const madeBy = Buffer.from([formatVersion, 0]);
      // There is no comment, no second disk and no attribute.
      const unused = Buffer.alloc(10);
      headers.push(Buffer.concat([encodeUint32(entrySignature), madeBy, fields, unused, encodeUint32(offset), name]));
      const record = Buffer.concat([encodeUint32(localHeaderSignature), fields, name, packed]);
      await archive.writeFile(record);
      offset += record.length;
    }
    const directory = Buffer.concat(headers);
    await archive.writeFile(Buffer.concat([directory, buildEndRecord(headers.length, directory.length, offset)]));
  } finally {
    await archive.close();
  }
}
