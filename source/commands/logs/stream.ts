import type { LogArchive } from '../../domain/logs/archive.ts';
import type { LogRing } from '../../domain/logs/ring.ts';
import { countLinesWithoutLevel, findEndLine, type LogMerger, type LogMergerOptions } from './merger.ts';
import type { LogPrinter } from './printer.ts';

/** Prints a single log while it is read, and frees what has been printed. */
export interface LogStreamer {
  /** Call this when lines have arrived. If it returns a promise, read no more until that resolves. */
  drain(): Promise<void> | null;
  /** From then on the log cannot be read again, because its lines would be repeated. */
  hasStarted(): boolean;
  /** Of the freed lines, those that `--level` hid because they state no level. */
  countFreedWithoutLevel(): number;
}

/** A smaller log is read whole first, so that another endpoint can take over after a failure. */
const firstBatchBytes = 4_000_000;
const batchBytes = 1_000_000;
/** These lines stay for an unfinished entry, and for `--around`. */
const keptLines = 2000;

export function createLogStreamer(
  archive: LogArchive,
  merger: LogMerger,
  printer: LogPrinter,
  limits: LogMergerOptions,
): LogStreamer {
  let dueBytes = firstBatchBytes;
  let hasStarted = false;
  let freedWithoutLevel = 0;

  async function print(ring: LogRing): Promise<void> {
    hasStarted = true;
    dueBytes = Number.POSITIVE_INFINITY;
    const firstKept = findEndLine(ring, limits) - keptLines;
    merger.admit(ring, true);
    await printer.print();
    const before = countLinesWithoutLevel(ring, limits);
    archive.dropBefore(ring, firstKept);
    freedWithoutLevel += before - countLinesWithoutLevel(ring, limits);
    dueBytes = ring.bytes + batchBytes;
  }

  /** Earlier lines may have to come from the node's files, and must be printed first. */
  const beginsTooLate = (ring: LogRing): boolean => ring.time(ring.first) > (limits.since ?? limits.until ?? Infinity);

  return {
    drain() {
      const [ring] = archive.rings;
      if (!ring || ring.bytes < dueBytes || (!hasStarted && beginsTooLate(ring))) return null;
      return print(ring);
    },
    hasStarted: () => hasStarted,
    countFreedWithoutLevel: () => freedWithoutLevel,
  };
}
