import type { LogKind } from '../../domain/logs/source.ts';
import {
  createOverlapFinder,
  kernelTimeToleranceMs,
  type LogLineKey,
  type OverlapFinder,
  type OverlapResult,
} from './log-overlap.ts';
import type { LogRecorder } from './log-recorder.ts';

interface PendingLine {
  readonly text: string;
  readonly key: LogLineKey;
}

const pendingBufferLimits = { lines: 40_000, characters: 8 * 1024 * 1024 };

/** The oldest lines are dropped when the buffer is full. */
function createPendingLineBuffer() {
  let lines: PendingLine[] = [];
  let first = 0;
  let characters = 0;

  /** The buffer shrinks to half its limit, so that this does not run for every line. */
  function shrink(): void {
    let dropped = 0;
    while (lines.length - dropped > pendingBufferLimits.lines / 2 || characters > pendingBufferLimits.characters / 2) {
      characters -= lines[dropped]?.text.length ?? 0;
      dropped++;
    }
    lines = lines.slice(dropped);
    first += dropped;
  }

  return {
    add(line: PendingLine): void {
      lines.push(line);
      characters += line.text.length;
      if (lines.length > pendingBufferLimits.lines || characters > pendingBufferLimits.characters) shrink();
    },
    /** Returns the lines from this index on, counted from the first line ever added. */
    from: (count: number): readonly PendingLine[] => lines.slice(Math.max(0, count - first)),
  };
}

/** A new process requests at least this many past lines, even if fewer are known. */
export const minTailLines = 50;

/** Talos keeps about 1 MiB of a log. */
export const longTailLineCount = 20_000;

/** The logs of one process split `longTailLineCount` between them, because their pending lines are held in memory. */
export function getLongTailPerLog(logs: number): number {
  return Math.max(1000, Math.floor(longTailLineCount / logs));
}

/** Compares a new process's first output with the known lines, so that only new lines are added. */
export function createLogResumer(kind: LogKind, recorder: LogRecorder) {
  let join: OverlapFinder | null = null;
  let pending = createPendingLineBuffer();
  let needsLongTail = false;
  let hasRequestedLong = false;
  let recovery: 'none' | 'needed' | 'tried' = 'none';
  /** This records when the interruption started, and whether the user was told about it. */
  let interruption: { readonly from: number; readonly isReported: boolean } | null = null;

  /** Appends the pending lines from this index on, which are the new ones. */
  function flushPending(from: number): void {
    for (const { text, key } of pending.from(from)) recorder.appendText(text, key);
    stop();
  }

  function stop(): void {
    join = null;
    pending = createPendingLineBuffer();
    needsLongTail = false;
    hasRequestedLong = false;
    recovery = 'none';
    interruption = null;
  }

  /** Returns whether more of the backlog should be read before lines count as missing. */
  function requestMoreBacklog(): boolean {
    // The kernel log is always read in full.
    if (kind === 'kernel') return false;
    if (!recorder.isBehindStall()) {
      needsLongTail = !hasRequestedLong;
      return needsLongTail;
    }
    recovery = recovery === 'none' ? 'needed' : 'tried';
    return recovery === 'needed';
  }

  /** Call this when the log goes on without having lost a line. */
  function markResumed(): void {
    if (interruption?.isReported) recorder.markResumed(interruption.from);
    recorder.noteBoot();
  }

  function applyVerdict(verdict: OverlapResult): void {
    if (verdict === 'undecided' || (verdict === 'apart' && requestMoreBacklog())) return;
    if (verdict === 'apart') recorder.markMissing(interruption?.from ?? Date.now());
    else markResumed();
    flushPending(verdict === 'apart' ? 0 : verdict.known);
  }

  const isWaiting = (): boolean => recovery === 'needed' || (needsLongTail && !hasRequestedLong);

  return {
    isOn: () => join !== null,
    needsLongTail: () => needsLongTail,
    needsRecovery: () => recovery === 'needed',
    /** `isLong` is true if the maximum backlog was requested. With `maySkip`, no longer one is asked for. */
    begin(tail: number, isLong: boolean, maySkip: boolean): void {
      if (recovery === 'needed') recovery = 'tried';
      hasRequestedLong = maySkip || (needsLongTail && isLong);
      pending = createPendingLineBuffer();
      recorder.learnBoot();
      const known = recorder.known();
      const tolerance = kind === 'kernel' ? kernelTimeToleranceMs : null;
      const history = kind === 'kernel' ? Number.POSITIVE_INFINITY : tail;
      join = known.length > 0 && history > 0 ? createOverlapFinder({ known, history, tolerance }) : null;
    },
    push(text: string, key: LogLineKey): void {
      if (!join || isWaiting()) return;
      pending.add({ text, key });
      applyVerdict(join.push(key));
    },
    /** `mayStall` is true if more lines may still arrive. */
    silent(mayStall: boolean): void {
      if (!join || isWaiting()) return;
      // A short read is not waited for, because if it finds no overlap, a long read follows anyway.
      applyVerdict(join.silent(mayStall && (hasRequestedLong || kind === 'kernel')));
    },
    interrupt(isAlreadyReported: boolean): void {
      recorder.learnBoot();
      const { from, isReported: wasReported } = interruption ?? { from: Date.now(), isReported: false };
      interruption = { from, isReported: isAlreadyReported || wasReported };
    },
    /** Call this when lines arrive but there are no known lines to compare them with. */
    flows(): void {
      interruption = null;
    },
    markResumed,
    stop,
  };
}
