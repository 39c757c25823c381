import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  buildBackupFileName,
  buildPreChangeFileName,
  buildUnfinishedFileName,
} from '../../../source/domain/cluster/etcd/snapshot-names.ts';
import {
  type BackupJob,
  findNewestBackup,
  saveNewestBackupNote,
  takeBackup,
} from '../../../source/state/recovery/backup.ts';
import type { Reading } from '../../../source/talosctl/reading.ts';
import type { SavedSnapshot } from '../../../source/talosctl/run-client.ts';
import { snapshotFile } from '../../helpers/etcd-snapshot.ts';

const node = '192.168.1.101';
const content = snapshotFile();
const now = Date.UTC(2026, 11, 21, 2, 30);
const day = 24 * 60 * 60_000;
const sha256 = (data: Buffer): string => createHash('sha256').update(data).digest('hex');
const cluster = { name: 'homelab', key: '3fa91c07aabbccdd', aliases: [], addresses: [node] };
const nameOf = (daysAgo: number, revision: number): string =>
  buildBackupFileName(cluster, { at: now - daysAgo * day, revision, node }, false);

let top = '';
let folder = '';
beforeEach(() => {
  top = mkdtempSync(path.join(tmpdir(), 'backup-'));
  folder = path.join(top, 'backups');
  mkdirSync(folder);
});
afterEach(() => rmSync(top, { recursive: true }));

/** talosctl writes these bytes. */
const writes = (data: Buffer, revision = 1199): BackupJob['take'] =>
  async function take(file) {
    writeFileSync(file, data);
    const info = { hash: 'c608b7a3', revision, keys: 201 };
    const values = new Map([[node, { bytes: data.length, info }]]);
    return { values, errors: new Map() } as unknown as Reading<SavedSnapshot>;
  };

const take = (changes: Partial<BackupJob> = {}) =>
  takeBackup({
    node,
    target: { folder },
    cluster,
    keep: null,
    encrypt: null,
    privateFolder: path.join(top, 'private'),
    expectedBytes: null,
    now,
    signal: new AbortController().signal,
    take: writes(content),
    ...changes,
  });

const damaged = Buffer.from(content);
damaged[17] = 0;

/** What stands for age: the real one has a test of its own. */
const backwards: BackupJob['encrypt'] = async (from, to) => {
  const data = readFileSync(from).reverse();
  writeFileSync(to, data, { mode: 0o600 });
  return { path: to, bytes: data.length, sha256: sha256(data) };
};

describe('a backup into a folder', () => {
  it('has the date and revision in its file name', async () => {
    const file = path.join(folder, 'etcd-homelab-2026-12-21T02-30-00Z-r1199-from-192.168.1.101-3fa91c07.db');
    expect(await take()).toEqual({
      snapshot: { path: file, bytes: 544, sha256: sha256(content) },
      info: { hash: 'c608b7a3', revision: 1199, keys: 201 },
      decrypted: null,
      deleted: [],
      earlier: [],
      unproven: [],
      notDeleted: [],
    });
    expect(readdirSync(folder)).toEqual([path.basename(file)]);
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  it('creates a missing folder with mode 0700', async () => {
    const target = { folder: path.join(top, 'new', 'newer') };
    expect(await take({ target })).toHaveProperty('snapshot');
    expect(statSync(target.folder).mode & 0o777).toBe(0o700);
  });

  it('is refused if the folder cannot be written', async () => {
    writeFileSync(path.join(top, 'file'), '');
    const target = { folder: path.join(top, 'file', 'folder') };
    expect(await take({ target })).toEqual({
      problem: expect.stringMatching(/cannot be saved: (it already exists|part of the path is a file)/),
      isRefused: true,
    });
  });

  it('removes old partial files left by a killed job', async () => {
    const old = buildUnfinishedFileName(cluster, now - day);
    const current = buildUnfinishedFileName(cluster, now - 60_000);
    for (const name of [old, `${old}.unverified.part`, current]) writeFileSync(path.join(folder, name), 'half');
    await take();
    expect(readdirSync(folder)).toEqual([current, nameOf(0, 1199)].sort());
  });
});

describe('local write errors are not blamed on the control plane', () => {
  /** As talosctl says it, of the file that it writes to. */
  const fails =
    (reason: string): BackupJob['take'] =>
    async (file) => {
      const message = `error reading: write ${file}.part: ${reason}`;
      return {
        values: new Map(),
        errors: new Map([[node, { message }]]),
      } as unknown as Reading<SavedSnapshot>;
    };
  const full = fails('no space left on device');
  const huge = 2 ** 60;

  it.each<[string, Partial<BackupJob>, RegExp]>([
    ['a full disk', { take: full }, /^the disk of \S+backups is full$/],
    [
      'and how much it lacks',
      { take: full, expectedBytes: huge },
      /backups is full: the snapshot needs about 1152922 TB, and [\d.]+ \wB are free$/,
    ],
    [
      'twice as much to encrypt it on the same disk',
      { take: full, expectedBytes: huge, encrypt: backwards },
      /private is full: the snapshot needs about 2305843 TB/,
    ],
    ['a quota', { take: fails('disk quota exceeded'), expectedBytes: 1 }, /the snapshot needs about 1 B$/],
    ['a lost right', { take: fails('permission denied') }, /backups cannot be saved: permission denied$/],
  ])('%s', async (_, changes, words) => {
    expect(await take(changes)).toEqual({ problem: expect.stringMatching(words), isRefused: true });
  });

  it('a full disk on the control plane is still reported as a problem', async () => {
    const message = 'rpc error: code = Unknown desc = write /var/lib/etcd/tmp: no space left on device';
    const errors = new Map([[node, { message }]]);
    const answer = { values: new Map(), errors } as unknown as Reading<SavedSnapshot>;
    expect(await take({ take: async () => answer })).toHaveProperty('problem');
  });
});

describe('--keep', () => {
  const others = ['etcd.db', 'secrets.yaml', 'etcd-other-2026-12-01T02-30-00Z-r5.db'];
  const old = [nameOf(3, 900), nameOf(2, 1000), nameOf(1, 1100)];
  beforeEach(() => {
    for (const name of [...others, ...old]) writeFileSync(path.join(folder, name), 'old');
  });

  it('deletes the oldest of its own files', async () => {
    expect(await take({ keep: 2 })).toMatchObject({ deleted: old.slice(0, 2), notDeleted: [] });
    expect(readdirSync(folder)).toEqual([...others, ...old.slice(2), nameOf(0, 1199)].sort());
  });

  it.each<[string, string, Partial<BackupJob>]>([
    ['is damaged', 'problem', { take: writes(damaged) }],
    [
      'cannot be encrypted',
      'isRefused',
      {
        encrypt: async (_, to) => {
          writeFileSync(to, 'half');
          throw new Error('ENOSPC: no space left on device');
        },
      },
    ],
  ])('deletes nothing if the new one %s', async (_, how, changes) => {
    expect(await take({ keep: 1, ...changes })).toHaveProperty(how);
    expect(readdirSync(folder)).toEqual([...others, ...old].sort());
    if (changes.encrypt) expect(readdirSync(path.join(top, 'private'))).toEqual([]);
  });

  it('never deletes snapshots of another cluster with the same name or secrets, or without a fingerprint', async () => {
    const unproven = [
      'etcd-homelab-2026-12-01T02-30-00Z-r5.db',
      'etcd-homelab-2026-12-02T02-30-00Z-r6-from-10.9.9.9-3fa91c07.db',
      'etcd-staging-2026-12-03T02-30-00Z-r7-3fa91c07.db',
    ];
    const strangers = [
      'etcd-homelab-2026-12-01T02-30-00Z-r5-00000000.db',
      'etcd-homelab-apply-2026-12-01T02-30-00.000Z-3fa91c07.db',
    ];
    const olderName = 'etcd-homelab-2026-12-01T02-30-00Z-r5-3fa91c07.db';
    for (const name of [...unproven, ...strangers, olderName]) writeFileSync(path.join(folder, name), 'old');
    expect(await take({ keep: 1 })).toMatchObject({ deleted: [olderName, ...old], unproven });
    expect(readdirSync(folder)).toEqual([...others, ...unproven, ...strangers, nameOf(0, 1199)].sort());
  });

  it('deletes nothing without a CA', async () => {
    expect(await take({ keep: 1, cluster: { ...cluster, key: null } })).toMatchObject({
      deleted: [],
      unproven: old,
    });
  });

  it('keeps snapshots from before etcd lost its data', async () => {
    expect(await take({ keep: 1, take: writes(content, 7) })).toMatchObject({ deleted: [], earlier: old });
    expect(readdirSync(folder)).toHaveLength(7);
  });
});

describe('an encrypted backup', () => {
  it('writes only the encrypted file to the target folder', async () => {
    const seen: string[] = [];
    const encrypt: BackupJob['encrypt'] = async (from, to, signal) => {
      seen.push(path.dirname(from), ...readdirSync(folder));
      return backwards(from, to, signal);
    };
    const taken = await take({ encrypt });
    const name = 'etcd-homelab-2026-12-21T02-30-00Z-r1199-from-192.168.1.101-3fa91c07.db.age';
    expect(taken).toMatchObject({
      snapshot: { path: path.join(folder, name), sha256: sha256(Buffer.from(content).reverse()) },
      decrypted: { bytes: 544, sha256: sha256(content) },
    });
    expect(seen).toEqual([path.join(top, 'private')]);
    expect([readdirSync(folder), readdirSync(path.join(top, 'private'))]).toEqual([[name], []]);
  });

  it('can be saved to a given path, but never overwrites a file', async () => {
    const target = { file: path.join(folder, 'mine.age') };
    expect(await take({ target, encrypt: backwards })).toHaveProperty('snapshot.path', target.file);
    expect(await take({ target, encrypt: backwards })).toEqual({
      problem: `the file already exists: ${target.file}`,
      isRefused: true,
    });
  });
});

describe('the newest backup', () => {
  const later = now + 2 * day;
  const job = { privateFolder: '', cluster };
  beforeEach(() => {
    job.privateFolder = path.join(top, 'private');
  });

  it('is unknown before one was saved, and once it is deleted', async () => {
    expect(await findNewestBackup(job, later)).toBeNull();
    saveNewestBackupNote(job, { path: path.join(folder, 'gone.db'), at: now });
    expect(await findNewestBackup(job, later)).toBeNull();
    expect(await findNewestBackup({ ...job, cluster: { ...cluster, key: '0000000000000000' } }, later)).toBeNull();
  });

  it('can be a snapshot taken by a run, but never one dated in the future', async () => {
    const ofRun = path.join(job.privateFolder, 'etcd-homelab-apply-2026-12-21T02-30-00.000Z-3fa91c07.db');
    mkdirSync(job.privateFolder);
    for (const file of [ofRun, path.join(job.privateFolder, nameOf(-400, 1))]) writeFileSync(file, '');
    expect(await findNewestBackup(job, later)).toEqual({ path: ofRun, at: now });
  });

  it('is found through the note file of an earlier talos-tui version', async () => {
    const saved = { path: path.join(folder, 'mine.db'), at: now };
    mkdirSync(job.privateFolder);
    writeFileSync(saved.path, '');
    writeFileSync(path.join(job.privateFolder, 'newest-homelab.json'), JSON.stringify(saved));
    expect(await findNewestBackup(job, later)).toEqual(saved);
  });

  it('is the one that was saved last, or a newer one that another machine wrote there', async () => {
    const saved = { path: path.join(folder, 'mine.db'), at: now };
    writeFileSync(saved.path, '');
    writeFileSync(path.join(folder, nameOf(1, 5)), '');
    saveNewestBackupNote(job, saved);
    expect(await findNewestBackup(job, later)).toEqual(saved);
    writeFileSync(path.join(folder, nameOf(-1, 9)), '');
    expect(await findNewestBackup(job, later)).toEqual({ path: path.join(folder, nameOf(-1, 9)), at: now + day });
  });
});

describe('before a change', () => {
  const savedFor = (before: 'replace' | 'wipe', daysAgo: number, key: string | null = cluster.key): string =>
    buildPreChangeFileName({ ...cluster, key }, { at: now - daysAgo * day, revision: 5 }, before);

  it('only snapshots of the same occasion and cluster are deleted, and --keep deletes none of them', async () => {
    const others = [
      nameOf(9, 1),
      savedFor('wipe', 8),
      savedFor('replace', 7, null),
      savedFor('replace', 6, '00000000'),
    ];
    for (const name of [...others, ...[3, 2, 1].map((daysAgo) => savedFor('replace', daysAgo))])
      writeFileSync(path.join(folder, name), '');
    expect(await take({ before: 'replace', keep: 3 })).toHaveProperty('deleted', [savedFor('replace', 3)]);
    expect(await take({ keep: 1 })).toHaveProperty('deleted', [nameOf(9, 1)]);
  });

  it('two members with the same revision can be saved within a second', async () => {
    await take({ before: 'wipe' });
    expect(await take({ before: 'wipe', now: now + 300 })).toHaveProperty('snapshot');
  });
});
