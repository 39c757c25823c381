import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { ClusterSetup } from '../../../source/program/cluster-setup.ts';
import { openRestoreReader } from '../../../source/program/recovery/restore-reader.ts';
import type { OpenedSnapshot } from '../../../source/program/recovery/snapshots.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { RunnerCall } from '../../../source/talosctl/runner.ts';
import { addresses, type FeedLab, startLab } from '../../helpers/feed-lab.ts';
import { openSandbox, removeSandboxes } from '../../helpers/sandbox.ts';

let lab: FeedLab;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  lab.feed.stop();
  vi.useRealTimers();
  removeSandboxes();
});

/** Returns what the restore reads of a control plane without quorum whose responses take `delayMs`. */
async function readWithDelay(delayMs: number) {
  lab = startLab({ faults: [{ name: 'quorum-lost', node: null }] });
  async function run(call: RunnerCall) {
    await new Promise((resolve) => setTimeout(resolve, Math.min(delayMs, call.timeoutMs)));
    return lab.runner.run({ ...call, timeoutMs: Math.max(0, call.timeoutMs - delayMs) });
  }
  const reader = openRestoreReader(
    { ...lab, client: createTalosClient({ ...lab.runner, run }) },
    { stateFolder: openSandbox().temporary, settings: { context: 'homelab' } as ClusterSetup['settings'] },
    { file: 'etcd.db', revision: 1, encrypted: null } as OpenedSnapshot,
    new AbortController().signal,
  );
  await vi.advanceTimersByTimeAsync(10_000);
  const reading = reader.observe();
  await vi.advanceTimersByTimeAsync(4 * delayMs);
  return (await reading).details.get(addresses[0]);
}

it('waits 40 s for an overloaded control plane', async () => {
  expect(await readWithDelay(40_000)).toMatchObject({
    isInit: false,
    volumes: expect.any(Array),
    configuration: { status: 'ok' },
  });
});

it('gives up before 50 s, and leaves unknown what it could not read', async () => {
  expect(await readWithDelay(50_000)).toMatchObject({
    isInit: null,
    volumes: null,
    configuration: { status: 'failed', error: { kind: 'timeout' } },
  });
});
