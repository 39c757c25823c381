import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { snapshotOf } from '../../../source/simulator/etcd-data.ts';
import { isDatabase, nodesIn, revisionOf } from '../../../source/state/recovery/database.ts';
import { snapshotFile } from '../../helpers/etcd-snapshot.ts';

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'database-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

function written(content: Buffer | string): string {
  const file = path.join(folder, 'etcd.db');
  writeFileSync(file, content);
  return file;
}

const { signal } = new AbortController();

it('a snapshot tells its revision, whatever its name is, and is one also if its end is missing', async () => {
  const data = { at: 0, cordoned: [], deleted: [], hostnames: [] };
  const snapshot = snapshotOf({ ...data, revision: 70_000 });
  expect(await revisionOf(written(snapshot))).toBe(70_000);
  expect(await isDatabase(written(snapshot.subarray(0, 100)))).toBe(true);
});

it.each(['', 'a text', snapshotFile(), Buffer.alloc(9000, 255)])('no database has none', async (content) => {
  expect(await revisionOf(written(content))).toBeNull();
  expect(await isDatabase(written(content))).toBe(false);
});

it('its nodes are found, also where a piece of the file ends', async () => {
  const keys = '/registry/minions/first\n/registry/minions/second.example.org\x10';
  for (const before of [0, 2 ** 20 - 20, 2 ** 20 - 40]) {
    const file = written(Buffer.concat([Buffer.alloc(before, '.'), Buffer.from(keys, 'latin1')]));
    expect(await nodesIn(file, signal)).toEqual(['first', 'second.example.org']);
  }
});
