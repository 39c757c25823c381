import { createReadStream } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';

/* What can be read of a database of etcd (bbolt) without etcd. All numbers in it are little endian, but for the revisions. */

const headerBytes = 16;
/** Of an element in a page. */
const elementBytes = 16;
const flags = { branch: 1, leaf: 2 } as const;
const magic = 0xed0cdaed;

/** @throws if the file ends before */
async function read(handle: FileHandle, at: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(length), 0, length, at);
  if (bytesRead < length) throw new Error('the file is too short');
  return buffer;
}

/** The page, with those that continue it. */
async function pageAt(handle: FileHandle, id: number, bytes: number): Promise<Buffer> {
  const more = (await read(handle, id * bytes, headerBytes)).readUInt32LE(12);
  return read(handle, id * bytes, bytes * (1 + Math.min(more, 1024)));
}

/** The root page of the newest state. */
async function rootOf(handle: FileHandle): Promise<{ readonly root: number; readonly bytes: number } | null> {
  const first = await read(handle, 0, 80);
  const bytes = first.readUInt32LE(headerBytes + 8);
  const both = [first, await read(handle, bytes, 80)];
  const [newest] = both
    .filter((page) => page.readUInt32LE(headerBytes) === magic)
    .toSorted((one, other) => Number(changeOf(other) - changeOf(one)));
  return newest ? { root: Number(newest.readBigUInt64LE(headerBytes + 16)), bytes } : null;
}

const changeOf = (page: Buffer): bigint => page.readBigUInt64LE(headerBytes + 48);

interface Element {
  readonly key: Buffer;
  readonly value: Buffer;
}

function leafElement(page: Buffer, index: number): Element {
  const at = headerBytes + index * elementBytes;
  const start = at + page.readUInt32LE(at + 4);
  const end = start + page.readUInt32LE(at + 8);
  return { key: page.subarray(start, end), value: page.subarray(end, end + page.readUInt32LE(at + 12)) };
}

/** The page with the last keys below this one. */
async function lastLeaf(handle: FileHandle, root: number, bytes: number): Promise<Buffer | null> {
  let page = await pageAt(handle, root, bytes);
  for (let depth = 0; depth < 32 && page.readUInt16LE(8) === flags.branch; depth++) {
    const last = headerBytes + (page.readUInt16LE(10) - 1) * elementBytes;
    page = await pageAt(handle, Number(page.readBigUInt64LE(last + 8)), bytes);
  }
  return page.readUInt16LE(8) === flags.leaf ? page : null;
}

/** The revision of a snapshot: the key of its newest change. Null if it cannot be read. */
export async function revisionOf(file: string): Promise<number | null> {
  const handle = await open(file, 'r');
  try {
    const found = await rootOf(handle);
    // The names of its ten parts fit into one page.
    const parts = found && (await lastLeaf(handle, found.root, found.bytes));
    if (!found || !parts) return null;
    const count = parts.readUInt16LE(10);
    const all = Array.from({ length: count }, (_, index) => leafElement(parts, index));
    const changes = all.find(({ key }) => key.toString('latin1') === 'key');
    const root = Number(changes?.value.readBigUInt64LE(0) ?? 0);
    const leaf = root === 0 ? null : await lastLeaf(handle, root, found.bytes);
    if (!leaf) return null;
    const { key } = leafElement(leaf, leaf.readUInt16LE(10) - 1);
    return Number(key.readBigUInt64BE(0));
  } catch {
    return null;
  } finally {
    await handle.close();
  }
}

/** Whether the file is a database of etcd, whole or not. @throws what the file system says */
export async function isDatabase(file: string): Promise<boolean> {
  const handle = await open(file, 'r');
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(4), 0, 4, headerBytes);
    return bytesRead === 4 && buffer.readUInt32LE(0) === magic;
  } finally {
    await handle.close();
  }
}

/** Where Kubernetes keeps its nodes. What follows the name is no part of it. */
const nodeKey = /\/registry\/minions\/([a-z0-9.-]{1,253})[^a-z0-9.-]/g;
const longestKey = 300;

/** The names of the nodes in a snapshot; perhaps also of some that were deleted. */
export async function nodesIn(file: string, signal: AbortSignal): Promise<readonly string[]> {
  const names = new Set<string>();
  let end = '';
  for await (const piece of createReadStream(file, { encoding: 'latin1', highWaterMark: 2 ** 20, signal })) {
    const text = `${end}${piece}`;
    for (const [, name = ''] of text.matchAll(nodeKey)) names.add(name);
    end = text.slice(-longestKey);
  }
  return [...names];
}
