import { type ClusterStore, updateStore } from './store.ts';

const clockTickIntervalMs = 60_000;
/** Checks are frequent, because after a system suspend the stale data looks current until the next check. */
const suspendCheckIntervalMs = 5000;
/** If a check runs this late, the machine was suspended. */
const suspendThresholdMs = 30_000;

/**
 * Advances the store's clock once a minute.
 * @param onWake - called after a suspend, when pending requests are lost and all data is stale.
 */
export function startCoarseClock(store: ClusterStore, onWake: () => void): { stop(): void } {
  let checkedAt = Date.now();
  let tickedAt = checkedAt;
  const timer = setInterval(() => {
    const now = Date.now();
    const hasSlept = now - checkedAt > suspendCheckIntervalMs + suspendThresholdMs;
    checkedAt = now;
    // The absolute difference keeps the clock ticking if the system time is set back.
    if (!hasSlept && Math.abs(now - tickedAt) < clockTickIntervalMs) return;
    tickedAt = now;
    updateStore(store, (state) => ({ ...state, clock: now }));
    if (hasSlept) onWake();
  }, suspendCheckIntervalMs);
  return { stop: () => clearInterval(timer) };
}
