import type { LogKind } from '../../domain/logs/source.ts';
import { createJoin, type Join, type JoinLine, type JoinVerdict, kernelTolerance } from './join.ts';
import type { Ledger } from './ledger.ts';

interface HeldLine {
  readonly text: string;
  readonly key: JoinLine;
}

/** Holds lines until it is known which of them are new. */
interface HeldLines {
  add(line: HeldLine): void;
  /** Returns the lines from this index on, counted from the first line ever added. */
  from(count: number): readonly HeldLine[];
}

const pendingBufferLimits = { lines: 40_000, characters: 8 * 1024 * 1024 };

/** The oldest lines are dropped when the buffer is full. */
function createHeldLines(): HeldLines {
  let lines: HeldLine[] = [];
  let first = 0;
  let characters = 0;

  /** The buffer shrinks to half its limit, so that this does not run for every line. */
  function shrink(): void {
    let gone = 0;
    while (lines.length - gone > pendingBufferLimits.lines / 2 || characters > pendingBufferLimits.characters / 2) {
      characters -= lines[gone]?.text.length ?? 0;
      gone++;
    }
    lines = lines.slice(gone);
    first += gone;
  }

  return {
    add(line) {
      lines.push(line);
      characters += line.text.length;
      if (lines.length > pendingBufferLimits.lines || characters > pendingBufferLimits.characters) shrink();
    },
    from: (count) => lines.slice(Math.max(0, count - first)),
  };
}

/** Talos keeps about 1 MiB of a log. */
export const longTail = 20_000;

/** The logs of one process share the limit, because their pending lines are held in memory. */
export function getLongTailPerLog(logs: number): number {
  return Math.max(1000, Math.floor(longTail / logs));
}

/** Compares a new process's first output with the known lines, so that only new lines are added. */
export function createJoining(kind: LogKind, ledger: Ledger) {
  let join: Join | null = null;
  let held = createHeldLines();
  let needsLongTail = false;
  let hasRequestedLong = false;
  let recovery: 'none' | 'needed' | 'tried' = 'none';
  /** This records when the interruption started, and whether the user was told about it. */
  let interruption: { readonly from: number; readonly isTold: boolean } | null = null;

  /** Appends the pending lines from this index on, which are the new ones. */
  function settle(from: number): void {
    for (const { text, key } of held.from(from)) ledger.appendText(text, key);
    stop();
  }

  function stop(): void {
    join = null;
    held = createHeldLines();
    needsLongTail = false;
    hasRequestedLong = false;
    recovery = 'none';
    interruption = null;
  }

  /** Returns whether more of the backlog should be read before lines count as missing. */
  function requestMoreBacklog(): boolean {
    // The kernel log is always read in full.
    if (kind === 'kernel') return false;
    if (!ledger.isBehindStall()) {
      needsLongTail = !hasRequestedLong;
      return needsLongTail;
    }
    recovery = recovery === 'none' ? 'needed' : 'tried';
    return recovery === 'needed';
  }

  function conclude(verdict: JoinVerdict): void {
    if (verdict === 'undecided') return;
    if (verdict === 'apart' && requestMoreBacklog()) return;
    const { from, isTold } = interruption ?? { from: Date.now(), isTold: false };
    if (verdict === 'apart') {
      ledger.markMissing(from);
      settle(0);
      return;
    }
    if (isTold) ledger.markResumed(from);
    ledger.noteBoot();
    settle(verdict.known);
  }

  const isWaiting = (): boolean => recovery === 'needed' || (needsLongTail && !hasRequestedLong);

  return {
    isOn: () => join !== null,
    needsLongTail: () => needsLongTail,
    needsRecovery: () => recovery === 'needed',
    /** `isLong` is true if the maximum backlog was requested. */
    begin(tail: number, isLong: boolean): void {
      if (recovery === 'needed') recovery = 'tried';
      hasRequestedLong = needsLongTail && isLong;
      held = createHeldLines();
      ledger.learnBoot();
      const known = ledger.known();
      const tolerance = kind === 'kernel' ? kernelTolerance : null;
      const history = kind === 'kernel' ? Number.POSITIVE_INFINITY : tail;
      join = known.length > 0 && history > 0 ? createJoin({ known, history, tolerance }) : null;
    },
    push(text: string, key: JoinLine): void {
      if (!join || isWaiting()) return;
      held.add({ text, key });
      conclude(join.push(key));
    },
    /** `mayStall` is true if more lines may still arrive. */
    silent(mayStall: boolean): void {
      if (!join || isWaiting()) return;
      // A short read is cheap and is followed by a long one, so it is not worth waiting for.
      conclude(join.silent(mayStall && (hasRequestedLong || kind === 'kernel')));
    },
    interrupt(isTold: boolean): void {
      ledger.learnBoot();
      const { from, isTold: wasReported } = interruption ?? { from: Date.now(), isTold: false };
      interruption = { from, isTold: isTold || wasReported };
    },
    /** Call this when lines arrive but there are no known lines to compare them with. */
    flows(): void {
      interruption = null;
    },
    stop,
  };
}
