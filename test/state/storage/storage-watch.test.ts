import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { StorageReading } from '../../../source/domain/storage/types.ts';
import type { ApiAccess } from '../../../source/kubernetes/client/requests.ts';
import { lendKubeconfig } from '../../../source/state/preflight/call-kubernetes.ts';
import { selectReasons } from '../../../source/state/problems.ts';
import { watchStorage } from '../../../source/state/storage/storage-watch.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { AppError } from '../../../source/text/errors.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { damageOf, longhornWith } from '../../helpers/damages.ts';
import { accessTo } from '../../helpers/kubernetes-access.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const minutes = (count: number) => vi.advanceTimersByTimeAsync(count * 60_000);

async function start(first: readonly StorageReading[]) {
  const store = createClusterStore(clusterOf(homelabNodes));
  const read = vi.fn(async (_access: ApiAccess) => first);
  const watch = watchStorage(store, lendKubeconfig(accessTo('kubeconfig')), read);
  void watch.read(1000);
  await watch.whenRead();
  return { read, watch, unavailable: () => selectReasons(store.getState(), 'data'), store };
}

it('does not ask again if no storage system is installed', async () => {
  const { read } = await start([]);
  await minutes(60);
  expect(read).toHaveBeenCalledTimes(1);
});

it('keeps a faulted volume while the API is down, and drops it once it has recovered', async () => {
  const { read, watch, unavailable, store } = await start([longhornWith(damageOf('media/photos', 'unavailable'))]);
  read.mockRejectedValueOnce(new AppError('refused', 'connection refused'));
  read.mockResolvedValue([longhornWith()]);
  await minutes(0.5);
  expect(store.getState().storage?.status).toBe('stale');
  expect(unavailable()).toHaveLength(1);
  await minutes(0.5);
  expect(unavailable()).toEqual([]);
  watch.stop();
  await minutes(60);
  expect(read.mock.calls.map(([access]) => access.kubeconfig())).toEqual(Array(3).fill('kubeconfig'));
});
