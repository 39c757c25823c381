import type { CpuSample } from './node.ts';

/**
 * Returns the CPU usage between two samples. The result is null if they are the same reading (Talos increments
 * `version` every 30 s) or if the counters decreased, as after a reboot.
 */
export function getCpuPercent(before: CpuSample | null, now: CpuSample): number | null {
  if (!before || (now.version !== undefined && before.version === now.version)) return null;
  const total = now.totalSeconds - before.totalSeconds;
  const busy = now.busySeconds - before.busySeconds;
  if (total <= 0 || busy < 0) return null;
  return Math.min(100, (busy / total) * 100);
}

/** Returns the average usage, which needs only one sample. The result is null immediately after boot. */
export function getCpuPercentSinceBoot({ busySeconds, totalSeconds }: CpuSample): number | null {
  return totalSeconds > 0 ? Math.min(100, (busySeconds / totalSeconds) * 100) : null;
}
