import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { buildSnapshotFile } from '../../../source/simulator/etcd/etcd-data.ts';
import { listSnapshotNodeNames, readSnapshotRevision } from '../../../source/state/recovery/etcd-database.ts';
import { checkRestorable } from '../../../source/state/recovery/etcd-snapshot-file.ts';
import { snapshotFile } from '../../helpers/etcd-snapshot.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'database-'));
afterAll(() => rmSync(folder, { recursive: true }));

function written(content: Buffer | string): string {
  const file = path.join(folder, 'etcd.db');
  writeFileSync(file, content);
  return file;
}

const { signal } = new AbortController();
const check = (content: Buffer | string) => checkRestorable(written(content), signal);
const recorded = (name: string): Buffer => gunzipSync(readFileSync(`test/fixtures/etcd/${name}.db.gz`));
const practice = buildSnapshotFile({ at: 0, cordoned: [], deleted: [], hostnames: ['ryzen'], revision: 70_000 });

describe.each([
  ['a snapshot of the real etcd', recorded('snapshot'), 64, false],
  ['one whose keys fit beside the name of their bucket', recorded('three-keys'), 4, false],
  ['the database on the disk of a real member', recorded('member'), 64, true],
  ['a snapshot of the practice cluster', practice, 70_000, false],
])('%s', (_, content, revision, isCopy) => {
  it('is restorable, and yields its revision and node names', async () => {
    expect(await check(content)).toEqual({ isCopy, revision });
    expect(await listSnapshotNodeNames(written(content), signal)).toContain('ryzen');
  });

  it('is refused if it is cut at any block boundary, or 32 bytes after one', async () => {
    const file = written(content);
    const end = content.length - (content.length % 512);
    const kinds = new Set<string>();
    for (let block = end - 512; block > 0; block -= 512) {
      for (const size of [block + 32, block]) {
        truncateSync(file, size);
        const result = await checkRestorable(file, signal);
        kinds.add('kind' in result ? result.kind : `accepted with ${size} bytes`);
      }
    }
    expect([...kinds]).toEqual(['truncated']);
  });
});

describe('a real snapshot', () => {
  const snapshot = recorded('snapshot');

  it('is reported with its actual and expected size if it is truncated', async () => {
    expect(await check(snapshot.subarray(0, 98_304))).toEqual({
      kind: 'truncated',
      problem: `the etcd snapshot ${folder}/etcd.db is incomplete: it has only 98304 of at least 352256 bytes; copy it again, or use an older one`,
    });
    expect(await check(snapshot.subarray(0, 40))).toHaveProperty('kind', 'truncated');
  });

  it('counts as a disk copy without its checksum, and as truncated with half a checksum', async () => {
    expect(await check(snapshot.subarray(0, -32))).toEqual({ isCopy: true, revision: 64 });
    expect(await check(snapshot.subarray(0, -16))).toHaveProperty('kind', 'truncated');
  });

  it('is rejected if a byte of its meta page or its data is changed', async () => {
    for (const at of [...Array.from({ length: 60 }, (_, index) => 20 + index), 200_000]) {
      const changed = Buffer.from(snapshot);
      changed.writeUInt8(changed.readUInt8(at) ^ 0x55, at);
      expect(await check(changed), `byte ${at}`).toHaveProperty('problem');
    }
  });

  it('is rejected if it contains no keys', async () => {
    expect(await check(recorded('empty'))).toHaveProperty('kind', 'empty');
  });
});

describe('a copy from a disk', () => {
  it('may be longer than its pages, because etcd reserves space', async () => {
    const padded = Buffer.concat([recorded('member'), Buffer.alloc(65_536)]);
    expect(await check(padded)).toEqual({ isCopy: true, revision: 64 });
  });

  it.each([
    ['at its end, as after an interrupted download', 200_704, undefined],
    ['in its middle', 102_400, 163_840],
  ])('is refused with zeros %s', async (_, from, to) => {
    expect(await check(recorded('member').fill(0, from, to))).toHaveProperty('kind', 'damaged');
  });

  it('survives one torn meta page, as etcd does, but not two', async () => {
    const torn = recorded('member').fill(7, 40, 48);
    expect(await check(torn)).toHaveProperty('isCopy', true);
    expect(await check(torn.fill(7, 4096 + 40, 4096 + 48))).toHaveProperty('kind', 'damaged');
  });
});

it('a practice snapshot of an earlier version, whose pages had no numbers, still opens', async () => {
  const database = Buffer.from(practice.subarray(0, -32)).fill(0, 56, 80);
  for (const page of [14, 15]) database.writeUInt32LE(0, page * 4096);
  const old = Buffer.concat([database, createHash('sha256').update(database).digest()]);
  expect(await check(old)).toEqual({ isCopy: false, revision: 70_000 });
});

it.each(['', 'a text', snapshotFile(), Buffer.alloc(9216, 255)])(
  'rejects a file that is not an etcd database: %#',
  async (content) => {
    expect(await check(content)).toHaveProperty('kind', 'other');
    expect(await readSnapshotRevision(written(content))).toBeNull();
  },
);

it('finds node names even across a chunk boundary', async () => {
  const keys = '/registry/minions/first\n/registry/minions/second.example.org\x10';
  for (const before of [0, 2 ** 20 - 20, 2 ** 20 - 40]) {
    const file = written(Buffer.concat([Buffer.alloc(before, '.'), Buffer.from(keys, 'latin1')]));
    expect(await listSnapshotNodeNames(file, signal)).toEqual(['first', 'second.example.org']);
  }
});
