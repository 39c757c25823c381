import type { Memory } from './node.ts';

/** Smaller changes, in percentage points, are noise and would make the display flicker constantly. */
const worthShowing = 3;

/** Keeps the shown percentage until the value has changed enough. Null means unknown. */
export function steady(shown: number | null, now: number | null): number | null {
  if (shown === null || now === null) return now;
  return Math.abs(now - shown) >= worthShowing ? now : shown;
}

export function memoryPercent({ usedBytes, totalBytes }: Memory): number {
  return totalBytes > 0 ? (usedBytes / totalBytes) * 100 : 0;
}

/** Keeps the shown memory until its percentage has changed enough. A new total size is shown at once. */
export function steadyMemory(shown: Memory | null, now: Memory): Memory {
  if (shown?.totalBytes !== now.totalBytes) return now;
  const before = memoryPercent(shown);
  return steady(before, memoryPercent(now)) === before ? shown : now;
}
