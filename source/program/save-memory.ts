import { setFlagsFromString } from 'node:v8';

let isSaving = false;
let burstCount = 0;

/**
 * A view that mostly waits stays open all day, so V8 should save memory: it keeps its space for new objects small,
 * collects garbage sooner, and makes machine code only for what is really hot. Every supported Node has these flags.
 *
 * Maglev is delayed, not turned off: functions that have run before keep its low threshold, and would then go to
 * TurboFan, which takes ten times as long and leaves megabytes in its threads.
 */
export function saveMemory(): void {
  isSaving = true;
  setFlagsFromString(
    '--semi-space-growth-factor=1 --optimize-for-size --no-sparkplug --invocation-count-for-maglev=16000',
  );
}

/** Stops saving memory during a burst of work that the user waits for. */
export async function runAtFullSpeed<T>(work: () => Promise<T>): Promise<T> {
  if (!isSaving) return work();
  burstCount += 1;
  setFlagsFromString(
    '--semi-space-growth-factor=2 --no-optimize-for-size --sparkplug --invocation-count-for-maglev=400',
  );
  try {
    return await work();
  } finally {
    burstCount -= 1;
    if (burstCount === 0) saveMemory();
  }
}
