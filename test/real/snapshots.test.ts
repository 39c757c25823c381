import { copyFileSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { listSnapshotNodeNames } from '../../source/state/recovery/etcd-database.ts';
import { checkRestorable } from '../../source/state/recovery/etcd-snapshot-file.ts';
import { type RealEtcd, startEtcd } from './helpers/etcd.ts';
import { lacksEtcd } from './helpers/programs.ts';

const { signal } = new AbortController();

describe.skipIf(lacksEtcd)('the snapshot reader, with a live etcd', () => {
  let etcd: RealEtcd;
  let count = 0;
  const newFile = (): string => join(etcd.directory, `${++count}.db`);

  async function save(): Promise<string> {
    const file = newFile();
    await etcd.etcdctl('snapshot', 'save', file);
    return file;
  }

  /** @returns the revision of this change */
  async function put(key: string, value: string): Promise<number> {
    return JSON.parse(await etcd.etcdctl('put', key, value, '-w', 'json')).header.revision;
  }

  let empty = '';
  beforeAll(async () => {
    etcd = await startEtcd();
    empty = await save();
    await put('/registry/minions/ryzen', '{}');
    // Values of up to five pages, so that the tree has branches and overflow pages.
    for (let index = 0; index < 20; index++) await put(`/registry/secrets/${index}`, 'x'.repeat(1 + index * 1000));
  });
  afterAll(() => etcd?.stop());

  it('refuses the snapshot of an etcd without keys', async () => {
    expect(await checkRestorable(empty, signal)).toHaveProperty('kind', 'empty');
  });

  it('reads the revision that etcd reports, also after a compaction and a defragmentation', async () => {
    const revision = await put('/registry/leases/one', 'now');
    expect(await checkRestorable(await save(), signal)).toEqual({ isCopy: false, revision });
    await etcd.etcdctl('compaction', '--physical', String(revision));
    await etcd.etcdctl('defrag');
    const file = await save();
    expect(await checkRestorable(file, signal)).toEqual({ isCopy: false, revision });
    expect(await listSnapshotNodeNames(file, signal)).toEqual(['ryzen']);
  });

  it('refuses a snapshot that is cut at any block boundary', async () => {
    const file = await save();
    const accepted: number[] = [];
    for (let size = statSync(file).size - 32 - 512; size >= 0; size -= 512) {
      truncateSync(file, size);
      if (!('problem' in (await checkRestorable(file, signal)))) accepted.push(size);
    }
    expect(accepted).toEqual([]);
  });

  it('accepts a copy of the on-disk database, unless a used page is truncated', async () => {
    const revision = await put('/registry/leases/one', 'later');
    // A snapshot makes etcd write what it has only in memory. It has exactly the pages in use.
    const inUse = statSync(await save()).size - 32;
    const copy = newFile();
    copyFileSync(join(etcd.directory, 'data', 'member', 'snap', 'db'), copy);
    expect(await checkRestorable(copy, signal)).toEqual({ isCopy: true, revision });
    truncateSync(copy, inUse - 512);
    expect(await checkRestorable(copy, signal)).toHaveProperty('kind', 'truncated');
  });
});
