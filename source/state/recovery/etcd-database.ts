import { createReadStream } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';

/*
 * This module reads an etcd database without etcd. The format is bbolt's (internal/common: meta.go, page.go,
 * bucket.go). All numbers are little-endian, except for the revisions.
 */

const pageHeaderBytes = 16;
const pageElementBytes = 16;
const bucketHeaderBytes = 16;
const metaPageBytes = 80;
const pageTypeFlags = { branch: 1, leaf: 2 } as const;
const boltMagicNumber = 0xed0cdaed;
/** No real tree is deeper. The limit stops a damaged file from causing an endless loop. */
const maxTreeDepth = 32;

/** This error means that the file is not valid bbolt. Any other error comes from the file system. */
class DamagedDatabaseError extends Error {}

/** One of the two pages at the start that describe the database. */
interface MetaPage {
  readonly pageBytes: number;
  readonly root: number;
  readonly pages: number;
  readonly transaction: bigint;
}

interface BoltDatabase extends MetaPage {
  readonly handle: FileHandle;
  readonly size: number;
  readonly isThorough: boolean;
}

async function readBytesAt(handle: FileHandle, at: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(length), 0, length, at);
  return buffer.subarray(0, bytesRead);
}

const hashFnv1a = (bytes: Buffer): bigint =>
  bytes.reduce((hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n), 0xcbf29ce484222325n);

const hasMagicNumber = (page: Buffer): boolean =>
  page.length >= pageHeaderBytes + 4 && page.readUInt32LE(pageHeaderBytes) === boltMagicNumber;

function parseMetaPage(page: Buffer, isThorough: boolean): MetaPage | null {
  if (page.length < metaPageBytes || !hasMagicNumber(page)) return null;
  if (isThorough && hashFnv1a(page.subarray(pageHeaderBytes, 72)) !== page.readBigUInt64LE(72)) return null;
  return {
    pageBytes: page.readUInt32LE(24),
    root: Number(page.readBigUInt64LE(32)),
    pages: Number(page.readBigUInt64LE(56)),
    transaction: page.readBigUInt64LE(64),
  };
}

/** Uses the newer meta page, as bbolt does, unless a power cut has corrupted it. */
async function readMetaPage(handle: FileHandle, isThorough: boolean): Promise<MetaPage | null> {
  const first = parseMetaPage(await readBytesAt(handle, 0, metaPageBytes), isThorough);
  const second = parseMetaPage(await readBytesAt(handle, first?.pageBytes ?? 4096, metaPageBytes), isThorough);
  return first && second && second.transaction > first.transaction ? second : (first ?? second);
}

/** Every page header contains the page's own ID, so a zeroed region is detected. */
async function readPageHeader({ handle, pageBytes, size, isThorough }: BoltDatabase, id: number): Promise<Buffer> {
  if (id * pageBytes >= size) throw new DamagedDatabaseError();
  const header = await readBytesAt(handle, id * pageBytes, pageHeaderBytes);
  const isTreePage = isBranchPage(header) || header.readUInt16LE(8) === pageTypeFlags.leaf;
  const isInFile = (id + 1 + header.readUInt32LE(12)) * pageBytes <= size;
  if (!isTreePage || !isInFile || (isThorough && header.readBigUInt64LE(0) !== BigInt(id)))
    throw new DamagedDatabaseError();
  return header;
}

async function readPage(database: BoltDatabase, id: number): Promise<Buffer> {
  const overflowPages = (await readPageHeader(database, id)).readUInt32LE(12);
  return readBytesAt(database.handle, id * database.pageBytes, database.pageBytes * (1 + overflowPages));
}

const isBranchPage = (page: Buffer): boolean => page.readUInt16LE(8) === pageTypeFlags.branch;

const listElementOffsets = (page: Buffer): readonly number[] =>
  Array.from({ length: page.readUInt16LE(10) }, (_, index) => pageHeaderBytes + index * pageElementBytes);

const listChildPageIds = (branch: Buffer): readonly number[] =>
  listElementOffsets(branch).map((at) => Number(branch.readBigUInt64LE(at + 8)));

interface LeafElement {
  readonly key: Buffer;
  readonly value: Buffer;
}

const parseLeafElements = (leaf: Buffer): readonly LeafElement[] =>
  listElementOffsets(leaf).map((at) => {
    const start = at + leaf.readUInt32LE(at + 4);
    const end = start + leaf.readUInt32LE(at + 8);
    return { key: leaf.subarray(start, end), value: leaf.subarray(end, end + leaf.readUInt32LE(at + 12)) };
  });

/** Returns the rightmost leaf under this page, which holds the last keys. */
async function readLastLeaf(database: BoltDatabase, id: number, level = 0): Promise<Buffer> {
  const page = await readPage(database, id);
  if (!isBranchPage(page)) return page;
  const last = listChildPageIds(page).at(-1);
  if (last === undefined || level > maxTreeDepth) throw new DamagedDatabaseError();
  return readLastLeaf(database, last, level + 1);
}

/** etcd has about a dozen buckets, which all fit in one page. */
const readBuckets = async (database: BoltDatabase): Promise<readonly LeafElement[]> =>
  parseLeafElements(await readLastLeaf(database, database.root));

/** Returns 0 for a small inline bucket, whose only page follows its header. */
const getBucketRootPageId = ({ value }: LeafElement): number => Number(value.readBigUInt64LE(0));

/** The key of the newest change starts with its revision. Returns null if nothing was ever written. */
async function readNewestRevision(database: BoltDatabase): Promise<number | null> {
  const changes = (await readBuckets(database)).find(({ key }) => key.toString('latin1') === 'key');
  if (!changes) throw new DamagedDatabaseError();
  const root = getBucketRootPageId(changes);
  const leaf = root === 0 ? changes.value.subarray(bucketHeaderBytes) : await readLastLeaf(database, root);
  const newest = parseLeafElements(leaf).at(-1);
  return newest ? Number(newest.key.readBigUInt64BE(0)) : null;
}

/** Visits the header of every page that is in use. */
async function checkPages(database: BoltDatabase): Promise<void> {
  const ids = new Set((await readBuckets(database)).map(getBucketRootPageId).filter((id) => id !== 0));
  for (const id of ids) {
    if (!isBranchPage(await readPageHeader(database, id))) continue;
    for (const child of listChildPageIds(await readPage(database, id))) ids.add(child);
  }
}

export type DatabaseIntegrity =
  | { readonly kind: 'complete'; readonly revision: number }
  /** `expectedBytes` is the size according to the meta page, or null if even that page is cut off. */
  | { readonly kind: 'truncated'; readonly expectedBytes: number | null }
  /** `other` means that the file is not a database, and `empty` that no key was ever written. */
  | { readonly kind: 'other' | 'damaged' | 'empty' };

/**
 * @param isThorough - also checks the meta pages and every page header, for a file that has no checksum.
 * @throws a file system error if the file cannot be read.
 */
export async function inspectEtcdDatabase(file: string, isThorough: boolean): Promise<DatabaseIntegrity> {
  await using handle = await open(file, 'r');
  try {
    const { size } = await handle.stat();
    const meta = await readMetaPage(handle, isThorough);
    if (meta === null) {
      if (!hasMagicNumber(await readBytesAt(handle, 0, metaPageBytes))) return { kind: 'other' };
      return size < metaPageBytes ? { kind: 'truncated', expectedBytes: null } : { kind: 'damaged' };
    }
    const expectedBytes = meta.pages * meta.pageBytes;
    if (size < expectedBytes) return { kind: 'truncated', expectedBytes };
    const database = { ...meta, handle, size, isThorough };
    if (isThorough) await checkPages(database);
    const revision = await readNewestRevision(database);
    return revision === null ? { kind: 'empty' } : { kind: 'complete', revision };
  } catch (error) {
    // Buffer throws a RangeError for an offset that points outside its page.
    if (error instanceof DamagedDatabaseError || error instanceof RangeError) return { kind: 'damaged' };
    throw error;
  }
}

/** Returns null if the revision cannot be read, for example because the file is encrypted. */
export async function readSnapshotRevision(file: string): Promise<number | null> {
  const state = await inspectEtcdDatabase(file, false).catch(() => null);
  return state?.kind === 'complete' ? state.revision : null;
}

/** Kubernetes stores its nodes under this prefix. The pattern's last character class detects the end of the name. */
const nodeKeyPattern = /\/registry\/minions\/([a-z0-9.-]{1,253})[^a-z0-9.-]/g;
const maxKeyLength = 300;

/** The result may include nodes that had been deleted. */
export async function listSnapshotNodeNames(file: string, signal: AbortSignal): Promise<readonly string[]> {
  const names = new Set<string>();
  let end = '';
  for await (const chunk of createReadStream(file, { encoding: 'latin1', highWaterMark: 2 ** 20, signal })) {
    const text = `${end}${chunk}`;
    for (const [, name = ''] of text.matchAll(nodeKeyPattern)) names.add(name);
    end = text.slice(-maxKeyLength);
  }
  return [...names];
}
