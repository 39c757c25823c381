import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { buildOneOffFileName } from '../../../../source/domain/cluster/etcd/snapshot-names.ts';
import type { RunSnapshot } from '../../../../source/domain/run/types.ts';
import { buildSnapshotFile } from '../../../../source/simulator/etcd/etcd-data.ts';
import { removeOldSnapshots } from '../../../../source/state/run/handlers/old-snapshots.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'old-snapshots-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Named as by an earlier version: the journal proves the cluster, not the name. */
function saved(day: number, revision = day, below = ''): RunSnapshot {
  const file = path.join(
    folder,
    below,
    buildOneOffFileName({ name: 'homelab-apply', key: null }, Date.UTC(2026, 11, day)),
  );
  const content = buildSnapshotFile({ at: 0, revision, cordoned: [], deleted: [], hostnames: [] });
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, content);
  return { path: file, bytes: content.length, sha256: '' };
}

const daysLeft = (): readonly number[] => readdirSync(folder).map((file) => Number(/-(\d\d)T/.exec(file)?.[1]));

it('keeps the newest three snapshots, and any file not from a finished run of this cluster', async () => {
  saved(1);
  expect(await removeOldSnapshots(saved(6), [saved(5), saved(4), saved(3), saved(2)])).toBe(2);
  expect(daysLeft()).toEqual([1, 4, 5, 6]);
});

it('keeps the snapshot from before the cluster was reset and recreated', async () => {
  await removeOldSnapshots(saved(5), [saved(1, 9000), saved(2), saved(3), saved(4)]);
  expect(daysLeft()).toEqual([1, 3, 4, 5]);
});

it('keeps modified files and files in other folders, and does not count missing ones', async () => {
  const changed = saved(1);
  const elsewhere = saved(2, 2, 'other');
  const missing = saved(5);
  writeFileSync(changed.path, 'mine');
  rmSync(missing.path);
  expect(await removeOldSnapshots(saved(6), [changed, elsewhere, saved(3), saved(4), missing])).toBe(0);
});
