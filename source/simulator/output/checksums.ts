import { createRequire } from 'node:module';
import type { SimulatedNode } from '../cluster/scenario.ts';

/** crypto and zlib are loaded lazily, because few calls need them and loading them noticeably slows the start. */
const lazyRequire = createRequire(import.meta.url);

export function sha256(data: string | Uint8Array): Buffer {
  const { createHash } = lazyRequire('node:crypto') as typeof import('node:crypto');
  return createHash('sha256').update(data).digest();
}

function crc32(data: Uint8Array): number {
  return (lazyRequire('node:zlib') as typeof import('node:zlib')).crc32(data);
}

export interface ZipInputFile {
  readonly name: string;
  readonly text: string;
}

/** The local and central headers share these fields, from "version needed" to "extra field length". */
function buildZipHeaderFields(name: Buffer, content: Buffer): Buffer {
  const fields = Buffer.alloc(26);
  fields.writeUInt16LE(20, 0);
  // Names are UTF-8, nothing is compressed, and the date is the earliest that ZIP allows.
  fields.writeUInt16LE(0x800, 2);
  fields.writeUInt16LE(0x21, 8);
  fields.writeUInt32LE(crc32(content), 10);
  fields.writeUInt32LE(content.length, 14);
  fields.writeUInt32LE(content.length, 18);
  fields.writeUInt16LE(name.length, 22);
  return fields;
}

/** Stores small files uncompressed (PKWARE's APPNOTE.TXT, sections 4.3.7, 4.3.12 and 4.3.16). */
export function createZipArchive(files: readonly ZipInputFile[]): Uint8Array {
  const bodies: Buffer[] = [];
  const directory: Buffer[] = [];
  let offset = 0;
  for (const { name, text } of files) {
    const nameBytes = Buffer.from(name);
    const content = Buffer.from(text);
    const fields = buildZipHeaderFields(nameBytes, content);
    const body = Buffer.concat([Buffer.from('PK\u0003\u0004'), fields, nameBytes, content]);
    const offsetFields = Buffer.alloc(14);
    offsetFields.writeUInt32LE(offset, 10);
    directory.push(Buffer.from('PK\u0001\u0002\u0014\0'), fields, offsetFields, nameBytes);
    bodies.push(body);
    offset += body.length;
  }
  const end = Buffer.alloc(18);
  end.writeUInt16LE(files.length, 4);
  end.writeUInt16LE(files.length, 6);
  end.writeUInt32LE(Buffer.concat(directory).length, 8);
  end.writeUInt32LE(offset, 12);
  return Buffer.concat([...bodies, ...directory, Buffer.from('PK\u0005\u0006'), end]);
}

/** Returns the fingerprint of the machine's self-signed certificate, as shown on its console. */
export function getCertFingerprint({ address, nodeId }: Pick<SimulatedNode, 'address' | 'nodeId'>): string {
  return sha256(`certificate of ${nodeId} at ${address}`).toString('base64');
}
