import type { LogKind } from '../../domain/logs/source.ts';
import { createJoin, type Join, type JoinLine, type JoinVerdict, kernelTolerance } from './join.ts';
import type { Ledger } from './ledger.ts';

/** A line that waits for the decision. */
interface HeldLine {
  readonly text: string;
  readonly key: JoinLine;
}

/** Lines that wait until it is known which of them are new. */
interface HeldLines {
  add(line: HeldLine): void;
  /** Those from this one on, counted from the first that was ever added. */
  from(count: number): readonly HeldLine[];
}

const most = { lines: 40_000, characters: 8 * 1024 * 1024 };

/** Limited: the oldest are dropped. */
function createHeldLines(): HeldLines {
  let lines: HeldLine[] = [];
  let first = 0;
  let characters = 0;

  /** By half, so that it is not done for each line. */
  function shrink(): void {
    let gone = 0;
    while (lines.length - gone > most.lines / 2 || characters > most.characters / 2) {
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
      if (lines.length > most.lines || characters > most.characters) shrink();
    },
    from: (count) => lines.slice(Math.max(0, count - first)),
  };
}

/** Talos keeps about 1 MiB of a log. */
export const longTail = 20_000;

/** Limits the waiting lines of all logs of one child, because they are kept in memory. */
export function longTailOf(logs: number): number {
  return Math.max(1000, Math.floor(longTail / logs));
}

/** Compares the first output of a child with the known lines. */
export function createJoining(kind: LogKind, ledger: Ledger) {
  let join: Join | null = null;
  let held = createHeldLines();
  let needsLongTail = false;
  let askedLong = false;
  let recovery: 'none' | 'needed' | 'tried' = 'none';
  /** Since when its lines are missing, and whether the user knows. */
  let interruption: { readonly from: number; readonly isTold: boolean } | null = null;

  /** The lines that were kept back are new from this one on. */
  function settle(from: number): void {
    for (const { text, key } of held.from(from)) ledger.appendText(text, key);
    stop();
  }

  function stop(): void {
    join = null;
    held = createHeldLines();
    needsLongTail = false;
    askedLong = false;
    recovery = 'none';
    interruption = null;
  }

  /** Whether to read more of the past before lines count as missing. */
  function askForMore(): boolean {
    // All of the kernel's messages are read each time.
    if (kind === 'kernel') return false;
    if (!ledger.isBehindStall()) {
      needsLongTail = !askedLong;
      return needsLongTail;
    }
    recovery = recovery === 'none' ? 'needed' : 'tried';
    return recovery === 'needed';
  }

  function conclude(verdict: JoinVerdict): void {
    if (verdict === 'undecided') return;
    if (verdict === 'apart' && askForMore()) return;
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

  const isWaiting = (): boolean => recovery === 'needed' || (needsLongTail && !askedLong);

  return {
    isOn: () => join !== null,
    needsLongTail: () => needsLongTail,
    needsRecovery: () => recovery === 'needed',
    /** `isLong`: as much of the past is asked for as is ever. */
    begin(tail: number, isLong: boolean): void {
      if (recovery === 'needed') recovery = 'tried';
      askedLong = needsLongTail && isLong;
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
    /** `mayStall`: more may be on its way. */
    silent(mayStall: boolean): void {
      if (!join || isWaiting()) return;
      // A short reading costs little, and is followed by a long one.
      conclude(join.silent(mayStall && (askedLong || kind === 'kernel')));
    },
    interrupt(isTold: boolean): void {
      ledger.learnBoot();
      const { from, isTold: wasTold } = interruption ?? { from: Date.now(), isTold: false };
      interruption = { from, isTold: isTold || wasTold };
    },
    /** Lines arrive, but there are no known lines to compare with. */
    flows(): void {
      interruption = null;
    },
    stop,
  };
}
