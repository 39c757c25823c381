import type { MemoryUsage } from './node.ts';

/** Changes below this many percentage points are not shown, because they would make the display flicker. */
const minVisibleChangePercent = 3;

/** Keeps the shown percentage until the value has changed enough. Null means unknown. */
export function stabilizePercent(shown: number | null, now: number | null): number | null {
  if (shown === null || now === null) return now;
  return Math.abs(now - shown) >= minVisibleChangePercent ? now : shown;
}

export function getMemoryPercent({ usedBytes, totalBytes }: MemoryUsage): number {
  return totalBytes > 0 ? (usedBytes / totalBytes) * 100 : 0;
}

/** Keeps the shown memory until its percentage has changed enough. A new total size is shown at once. */
export function stabilizeMemory(shown: MemoryUsage | null, now: MemoryUsage): MemoryUsage {
  if (shown?.totalBytes !== now.totalBytes) return now;
  const before = getMemoryPercent(shown);
  return stabilizePercent(before, getMemoryPercent(now)) === before ? shown : now;
}
