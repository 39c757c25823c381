import { setFlagsFromString } from 'node:v8';
import type { ClusterState } from '../state/cluster.ts';
import type { DataSource } from '../state/data-source.ts';

/**
 * A view that mostly waits stays open all day, so V8 should save memory: it keeps its space for new objects small,
 * collects garbage sooner, and makes machine code only for what is really hot. Every supported Node has these flags.
 *
 * Maglev is delayed, not turned off: functions that have run before keep its low threshold, and would then go to
 * TurboFan, which takes ten times as long and leaves megabytes in its threads.
 */
const savingFlags =
  '--semi-space-growth-factor=1 --optimize-for-size --no-sparkplug --invocation-count-for-maglev=16000';
const usualFlags = '--semi-space-growth-factor=2 --no-optimize-for-size --sparkplug --invocation-count-for-maglev=400';

export const saveMemory = (): void => setFlagsFromString(savingFlags);

/** With more nodes, a third of the time would go to the garbage collector. */
const maxNodesToSaveMemory = 100;
const restAfterKeyMs = 30_000;

/** Stops saving memory in a large cluster, and while the user presses keys. The result saves it again. */
export function speedUpWhenBusy(
  store: DataSource<Pick<ClusterState, 'nodes'>>,
  onKeyPress: (listener: () => void) => () => void,
  setFlags = setFlagsFromString,
): () => void {
  let isBusy = false;
  let restTimer: NodeJS.Timeout | undefined;
  function update(): void {
    const wasBusy = isBusy;
    isBusy = restTimer !== undefined || store.getState().nodes.ids.length > maxNodesToSaveMemory;
    if (isBusy !== wasBusy) setFlags(isBusy ? usualFlags : savingFlags);
  }
  function noteKeyPress(): void {
    clearTimeout(restTimer);
    restTimer = setTimeout(() => {
      restTimer = undefined;
      update();
    }, restAfterKeyMs);
    update();
  }
  const unsubscribes = [store.subscribe(update), onKeyPress(noteKeyPress)];
  update();
  return () => {
    for (const unsubscribe of unsubscribes) unsubscribe();
    clearTimeout(restTimer);
    setFlags(savingFlags);
  };
}
