import { useEffect, useState, useSyncExternalStore } from 'react';
import type { RunView } from '../../state/run/run-view.ts';
import type { RunSource, Screen } from '../core/screen.ts';
import { useCluster } from '../core/stores.tsx';

export function useRun({ subscribe, getState }: RunSource): RunView {
  return useSyncExternalStore(subscribe, getState);
}

/** Derives a short text from the run, and re-renders only when that text changes. */
export function useRunText(
  { subscribe, getState }: Pick<RunSource, 'getState' | 'subscribe'>,
  selectText: (view: RunView) => string | null,
): string | null {
  return useSyncExternalStore(subscribe, () => selectText(getState()));
}

const tickIntervalMs = 1000;

/** Returns the current time, updated every second while `isTicking`, and otherwise the cluster's coarse clock. */
export function useNow({ now, later }: Screen, isTicking: boolean): number {
  const clock = useCluster((state) => state.clock);
  const [tick, setTick] = useState(0);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each tick asks for the next one.
  useEffect(
    () => (isTicking ? later(tickIntervalMs, () => setTick((count) => count + 1)) : undefined),
    [isTicking, later, tick],
  );
  return isTicking ? now() : clock;
}
