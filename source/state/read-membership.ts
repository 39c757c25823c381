import { withResult } from '../domain/base/freshness.ts';
import { loadingState } from '../domain/base/loaded.ts';
import type { EtcdReadings } from '../domain/cluster/etcd/activity.ts';
import type { EtcdMembership } from '../domain/cluster/nodes/node.ts';
import { hasFeature } from '../domain/talos/talos-features.ts';
import type { Reading } from '../talosctl/reading.ts';
import { toReadResults } from './batches.ts';

/** For a caller that has just read a control plane's services itself. `read` is called only if its result can matter. */
export async function completeEtcdReadings(
  known: Omit<EtcdReadings, 'membership'>,
  read: () => Promise<Reading<EtcdMembership | null>>,
): Promise<EtcdReadings> {
  const isClear = known.services?.some(({ id, state }) => id === 'etcd' && ['Running', 'Failed'].includes(state));
  if (known.services === null || isClear || hasFeature('etcdMembership', known.talosVersion) === false) {
    return { ...known, membership: loadingState };
  }
  const [result] = toReadResults(await read()).values();
  return { ...known, membership: result ? withResult(loadingState, result, Date.now(), Object.is) : loadingState };
}
