import { formatDuration, secondMs } from '../base/duration.ts';

// Up to 1.13, Talos retries a refused pull for 20 minutes, and talosctl shows progress only on a terminal. So the
// node's disk stands for the progress, and its log names the error.

export const pullCheckIntervalMs = 15 * secondMs;
/** `talosctl mounts` counts in steps of 10 MB, so a pull that writes about 110 kB a second still shows. */
const maxIdleMs = 90 * secondMs;

/** The free bytes at the start of a pull and after each interval. Null is unknown. */
type FreeBytes = readonly (number | null)[];

/** Whether the disk has taken nothing up in the last interval. */
export function isDiskIdle(freeBytes: FreeBytes): boolean {
  const [before, latest] = freeBytes.slice(-2);
  return before != null && latest != null && latest >= before;
}

/**
 * Returns why the pull is not worth waiting for, or null. An error alone is no reason: Talos logs it only once, and
 * logs nothing when the next attempt works.
 * @param messages - what Talos has logged since the pull began
 */
export function findStuckPullReason(image: string, freeBytes: FreeBytes, messages: readonly string[]): string | null {
  if (!isDiskIdle(freeBytes)) return null;
  const error = messages
    .map((text) =>
      /^retrying error: failed to pull image "([^"]+)": (?:failed to resolve reference "\1": )?(.+)/.exec(text),
    )
    .findLast((match) => match?.[1] === image)?.[2];
  if (error) return error;
  const idleIntervals = freeBytes.length - 2 - freeBytes.findLastIndex((bytes) => bytes !== freeBytes.at(-1));
  return idleIntervals * pullCheckIntervalMs >= maxIdleMs ? `no progress for ${formatDuration(maxIdleMs)}` : null;
}
