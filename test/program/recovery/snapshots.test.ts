import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { armor, Encrypter, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { ClusterSetup } from '../../../source/program/cluster-setup.ts';
import type { Engine } from '../../../source/program/engine.ts';
import {
  buildDecryptCommand,
  getSnapshotOwner,
  openSnapshot,
  openSnapshotService,
} from '../../../source/program/recovery/snapshots.ts';
import { buildSnapshotFile } from '../../../source/simulator/etcd/etcd-data.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { createFailoverChannel } from '../../../source/state/reader/channel.ts';
import { createEndpointSelector } from '../../../source/state/reader/endpoints.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { TalosctlRunner } from '../../../source/talosctl/runner.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { answer } from '../../helpers/fake-runner.ts';

const node = '192.168.1.101';
const folder = mkdtempSync(join(tmpdir(), 'talos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it('reports an unrelated file as not an etcd snapshot, rather than as incomplete', async () => {
  const engine = { store: createClusterStore(clusterOf([])), beforeStop: () => {} };
  const typed = join(folder, 'notes.txt');
  writeFileSync(typed, 'a text');
  const open = openSnapshot(engine, { stateFolder: folder }, { typed, ageIdentity: null }, AbortSignal.any([]));
  expect(await open).toEqual({ problem: `${typed} is not an etcd snapshot` });
});

it('does not report a local write error as a cluster failure', async () => {
  const stderr = 'error creating temporary file: open etcd.db.unverified.part: read-only file system\n';
  const runner: TalosctlRunner = {
    run: () => Promise.resolve(answer({ exitCode: 1, stderr })),
    follow: () => Promise.reject(new Error('not asked for')),
    stop: () => Promise.resolve(),
  };
  const onFailure = vi.fn();
  const client = createTalosClient(runner);
  const feed = createFailoverChannel(client, createEndpointSelector([node]), { onAnswer: () => {}, onFailure });
  const store = createClusterStore(clusterOf([]));
  const engine = { store, feed, client, beforeStop: () => {} } as unknown as Engine;
  const snapshots = openSnapshotService(engine, { stateFolder: folder } as ClusterSetup);
  expect(await snapshots.take(node, join(folder, 'etcd.db'))).toEqual({
    problem: expect.stringContaining('read-only file system') as string,
    isRefused: true,
  });
  expect(onFailure).not.toHaveBeenCalled();
});

const snapshotWith = (revision: number): Buffer =>
  buildSnapshotFile({ at: 0, revision, cordoned: [], deleted: [], hostnames: [] });
const storeOf = (changes: Partial<ClusterState> = {}) =>
  createClusterStore(clusterOf([], { clusterKey: '3fa91c07aabbccdd', ...changes }));
const open = (typed: string, ageIdentity: string | null = null) =>
  openSnapshot(
    { store: storeOf(), beforeStop: () => {} },
    { stateFolder: folder },
    { typed, ageIdentity },
    AbortSignal.any([]),
  );

it('uses the same snapshot file names for os:etcd:backup as for an admin', () => {
  const store = storeOf({ context: 'etcd:backup@homelab', clusterName: loadingState });
  expect(getSnapshotOwner(store)).toMatchObject({ name: 'homelab', key: getSnapshotOwner(storeOf()).key });
});

describe('choosing a snapshot from a directory', () => {
  function directory(name: string, files: Readonly<Record<string, number>>): string {
    mkdirSync(join(folder, name));
    for (const [file, revision] of Object.entries(files))
      writeFileSync(join(folder, name, file), snapshotWith(revision));
    return join(folder, name);
  }
  const old = 'etcd-homelab-2025-01-01T02-30-00Z-r5.db';

  it.each([
    ['of an earlier job with os:etcd:backup', 'etcd-etcd-backup-homelab-2025-06-01T02-30-00Z-r9.db'],
    ['under another name, with the same CA', 'etcd-staging-2025-06-01T02-30-00Z-r9-3fa91c07.db'],
    ['of a run', 'etcd-homelab-v1.13.7-2025-06-01T02-30-00.000Z.db'],
  ])('picks the newest, including one %s', async (name, newest) => {
    const typed = directory(name, {
      [old]: 5,
      [newest]: 9,
      'etcd-homelab-2025-07-01T02-30-00Z-r99-00000000.db': 99,
    });
    expect(await open(typed)).toMatchObject({
      file: join(typed, newest),
      revision: 9,
      why: expect.stringContaining('revision 9'),
    });
  });

  it('mentions newer files whose cluster is unknown', async () => {
    const named = 'etcd-talos-default-2025-06-01T02-30-00Z-r9.db';
    const typed = directory('unknown', { [old]: 5, [named]: 9, 'etcd-today.db': 9, 'etcd-old.db': 1 });
    utimesSync(join(typed, 'etcd-old.db'), 1, 1);
    expect(await open(typed)).toHaveProperty('why', expect.stringContaining(`: etcd-today.db, ${named}.`));
  });

  it('never picks a snapshot of another cluster with the same name', async () => {
    const typed = directory('namesake', { 'etcd-homelab-2025-07-01T02-30-00Z-r99-00000000.db': 99 });
    expect(await open(typed)).toEqual({
      problem: expect.stringContaining('has no snapshot of this cluster'),
    });
  });
});

describe('an encrypted snapshot', () => {
  async function encrypted(name: string, plain: Buffer, form: (bytes: Uint8Array) => Uint8Array | string) {
    const key = await generateX25519Identity();
    const encrypter = new Encrypter();
    encrypter.addRecipient(await identityToRecipient(key));
    const file = join(folder, name);
    const keyFile = join(folder, `${name}.key`);
    writeFileSync(file, form(await encrypter.encrypt(plain)));
    writeFileSync(keyFile, key);
    return { file, keyFile };
  }

  it.each<[string, (bytes: Uint8Array) => Uint8Array | string]>([
    ['binary.db', (bytes) => bytes],
    ['armored.db', armor.encode],
    ['mailed.txt', (bytes) => `\n${armor.encode(bytes)}`.replaceAll('\n', '\r\n')],
  ])('is detected by its content: %s', async (name, form) => {
    // Long enough for several pieces.
    const plain = Buffer.concat([snapshotWith(7).subarray(0, -32), Buffer.alloc(512 * 1024)]);
    const { file, keyFile } = await encrypted(name, plain, form);
    expect(await open(file)).toEqual({ problem: expect.stringContaining('add --age-identity') });
    const opened = await open(file, keyFile);
    expect(opened).toMatchObject({ encrypted: file, revision: 7 });
    expect('file' in opened && readFileSync(opened.file).equals(plain)).toBe(true);
  });

  it('is rejected with its original file name if truncated before or after encryption', async () => {
    const before = await encrypted('before.age', snapshotWith(7).subarray(0, 32_768), (bytes) => bytes);
    const after = await encrypted('after.age', snapshotWith(7), (bytes) => armor.encode(bytes).slice(0, -80));
    for (const { file, keyFile } of [before, after]) {
      expect(await open(file, keyFile)).toEqual({ problem: expect.stringContaining(`${file} `) });
    }
  });

  it('is not assumed from the .age extension alone', async () => {
    writeFileSync(join(folder, 'plain.db.age'), snapshotWith(7));
    expect(await open(join(folder, 'plain.db.age'))).toHaveProperty('encrypted', null);
  });

  it('gets a decrypt command that never overwrites the input file', () => {
    expect(['a/etcd.db.age', 'etcd.db'].map((file) => buildDecryptCommand(file, 'key').command)).toEqual([
      'age --decrypt -i key -o etcd.db a/etcd.db.age',
      'age --decrypt -i key -o decrypted-etcd.db etcd.db',
    ]);
  });
});
