import { createHealthRunner, type HealthRunner } from '../../state/health/health-runner.ts';
import type { Engine } from '../engine.ts';

/** Runs `talosctl health` on demand. A running check is stopped when the engine stops. */
export function openHealthCheck({
  store: cluster,
  feed,
  beforeStop,
}: Pick<Engine, 'store' | 'feed' | 'beforeStop'>): Pick<HealthRunner, 'start' | 'stop'> &
  Pick<HealthRunner['store'], 'getState' | 'subscribe'> {
  const { store, start, stop } = createHealthRunner({ cluster, follow: feed.follow, now: () => Date.now() });
  beforeStop(async () => stop());
  return { getState: store.getState, subscribe: store.subscribe, start, stop };
}
