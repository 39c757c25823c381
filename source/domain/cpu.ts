import type { CpuSample } from './node.ts';

/**
 * CPU usage between two samples, in percent.
 *
 * null if both are the same reading (Talos refreshes every 30 s and counts in `version`) or if the counters went back,
 * as after a reboot.
 */
export function cpuPercent(before: CpuSample | null, now: CpuSample): number | null {
  if (!before || (now.version !== undefined && before.version === now.version)) return null;
  const total = now.totalSeconds - before.totalSeconds;
  const busy = now.busySeconds - before.busySeconds;
  if (total <= 0 || busy < 0) return null;
  return Math.min(100, (busy / total) * 100);
}

/** The average since boot, in percent, which one sample is enough for; null right after the boot. */
export function cpuSinceBoot({ busySeconds, totalSeconds }: CpuSample): number | null {
  return totalSeconds > 0 ? Math.min(100, (busySeconds / totalSeconds) * 100) : null;
}
