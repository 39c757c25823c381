import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import type { Engine } from '../../../source/program/engine.ts';
import type { ClusterSetup } from '../../../source/program/find.ts';
import { openSnapshot, openSnapshots } from '../../../source/program/recovery/snapshots.ts';
import { createChannel } from '../../../source/state/channel.ts';
import { createEndpoints } from '../../../source/state/endpoints.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { createClient } from '../../../source/talosctl/client.ts';
import type { Runner } from '../../../source/talosctl/runner.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { answer } from '../../helpers/fake-runner.ts';

const node = '192.168.1.101';
const folder = mkdtempSync(join(tmpdir(), 'talos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it('a file that is no snapshot is called so, not an incomplete one', async () => {
  const engine = { store: createClusterStore(clusterOf([])), beforeStop: () => {} };
  const typed = join(folder, 'notes.txt');
  writeFileSync(typed, 'a text');
  const open = openSnapshot(
    engine,
    { stateFolder: folder },
    { typed, ageIdentity: null },
    AbortSignal.any([]),
  );
  expect(await open).toEqual({ problem: `${typed} is not an etcd snapshot` });
});

it('a disk that takes no snapshot is no trouble of the cluster', async () => {
  const stderr = 'error creating temporary file: open etcd.db.part: read-only file system\n';
  const runner: Runner = {
    run: () => Promise.resolve(answer({ exitCode: 1, stderr })),
    follow: () => Promise.reject(new Error('not asked for')),
    stop: () => Promise.resolve(),
  };
  const onTrouble = vi.fn();
  const client = createClient(runner);
  const feed = createChannel(client, createEndpoints([node]), { onAnswer: () => {}, onTrouble });
  const store = createClusterStore(clusterOf([]));
  const engine = { store, feed, client, beforeStop: () => {} } as unknown as Engine;
  const snapshots = openSnapshots(engine, { stateFolder: folder } as ClusterSetup);
  expect(await snapshots.take(node, join(folder, 'etcd.db'))).toEqual({
    problem: expect.stringContaining('read-only file system') as string,
  });
  expect(onTrouble).not.toHaveBeenCalled();
});
