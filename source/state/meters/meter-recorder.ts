import type { ClusterMeters } from '../../domain/meters/meters.ts';
import { recordMeters, withMovedMeters, withPastMeters } from '../../domain/meters/record.ts';
import type { ClusterState } from '../cluster.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { selectMeters } from './select-meters.ts';

/** Stores the meter history across sessions. Neither method ever rejects. */
export interface MeterStorage {
  load(): Promise<ClusterMeters | null>;
  save(meters: ClusterMeters): Promise<void>;
}

/** A `kill -9` loses at most this much history. */
const saveIntervalMinutes = 5;

/**
 * Records every node's CPU and memory at each tick of the store's clock, without reading from the cluster.
 * @param pollMs - how often the feed reads both values.
 */
export function startMeterRecorder(
  store: ClusterStore,
  storage: MeterStorage,
  pollMs: number,
): { stop(): Promise<void> } {
  // The margin allows for a read that has to wait for its turn in the schedule.
  const freshMs = pollMs + 45_000;
  const change = (next: (meters: ClusterMeters, state: ClusterState) => ClusterMeters): void =>
    updateStore(store, (state) => {
      const meters = next(selectMeters(state), state);
      return meters === state.meters ? state : { ...state, meters };
    });
  const record = (): void =>
    change((meters, { nodes, clock, accessFailure }) =>
      recordMeters(meters, { nodes, clock, freshMs, canSee: accessFailure === null }),
    );

  record();
  let savedMinute = selectMeters(store.getState()).minute;
  // Saving waits for loading, or a short session would overwrite the history.
  let stored = storage.load().then((past) => {
    if (past) change((meters) => withPastMeters(meters, past));
  });
  function save(): Promise<void> {
    savedMinute = selectMeters(store.getState()).minute;
    stored = stored.then(() => storage.save(selectMeters(store.getState())));
    return stored;
  }

  const unsubscribe = store.subscribe(({ nodes, clock, moved }, before) => {
    if (nodes === before.nodes && clock === before.clock) return;
    // The update is deferred so that other subscribers receive the current change first.
    queueMicrotask(() => {
      if (moved !== before.moved) {
        const latest = Object.entries(moved).filter(([from]) => before.moved[from] === undefined);
        change((meters) => withMovedMeters(meters, Object.fromEntries(latest)));
      }
      record();
      if (Math.abs(selectMeters(store.getState()).minute - savedMinute) >= saveIntervalMinutes) void save();
    });
  });
  return {
    stop() {
      unsubscribe();
      return save();
    },
  };
}
