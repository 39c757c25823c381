import { createStore, type StoreApi } from 'zustand/vanilla';
import type { Failure } from '../../domain/base/failure.ts';
import type { HealthReport } from '../../domain/health/types.ts';

export interface HealthRunState {
  /** The node that the command runs on, or null before the first run. */
  readonly node: string | null;
  readonly isRunning: boolean;
  /** The steps of the current or last run, or null if it printed nothing. */
  readonly report: HealthReport | null;
  /** The reason why nothing was checked, or null if something was. */
  readonly error: Failure | null;
  /** Both times are in ms since the epoch, and null until they occur. */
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
