import { createStore, type StoreApi } from 'zustand/vanilla';
import type { Failure } from '../../domain/failure.ts';
import type { HealthReport } from '../../domain/health/types.ts';

/** The state of `talosctl health`. */
export interface HealthRunState {
  /** The node that it runs on; null before the first run. */
  readonly node: string | null;
  readonly isRunning: boolean;
  /** The steps of the current or last run; null if it printed nothing. */
  readonly report: HealthReport | null;
  /** Why nothing was checked; null if something was. */
  readonly error: Failure | null;
  /** In ms since the epoch; null for not yet. */
  readonly startedAt: number | null;
  readonly endedAt: number | null;
}

export type HealthStore = StoreApi<HealthRunState>;

export function createHealthStore(): HealthStore {
  return createStore<HealthRunState>()(() => ({
    node: null,
    isRunning: false,
    report: null,
    error: null,
    startedAt: null,
    endedAt: null,
  }));
}
