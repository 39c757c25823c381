import { useEffect, useState, useSyncExternalStore } from 'react';
import type { RunView } from '../../state/run/run-view.ts';
import type { RunSource, Screen } from '../core/screen.ts';
import { useCluster } from '../core/stores.tsx';

/** The run. Components that use it re-render whenever it changes. */
export function useRun({ subscribe, getState }: RunSource): RunView {
  return useSyncExternalStore(subscribe, getState);
}

/** A short value from the run. Only re-renders if that value changes. */
export function useRunWords(
  { subscribe, getState }: Pick<RunSource, 'getState' | 'subscribe'>,
  words: (view: RunView) => string | null,
): string | null {
  return useSyncExternalStore(subscribe, () => words(getState()));
}

const tickMs = 1000;

/** The time for showing durations: updated every second while something is in progress, otherwise the coarse clock. */
export function useNow({ now, later }: Screen, isTicking: boolean): number {
  const clock = useCluster((state) => state.clock);
  const [tick, setTick] = useState(0);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each tick asks for the next one.
  useEffect(
    () => (isTicking ? later(tickMs, () => setTick((count) => count + 1)) : undefined),
    [isTicking, later, tick],
  );
  return isTicking ? now() : clock;
}
