import { maxEntryBytes } from './cri.ts';
import { errorLevel, type LogLevel, noLevel, warningLevel } from './level.ts';
import {
  caretPattern,
  continueTrace,
  exceptionPattern,
  framePattern,
  goFilePattern,
  goPanicPattern,
  goroutinePattern,
  nodePlacePattern,
  pythonFramePattern,
  resumeTrace,
  supplementPattern,
  type TracePhase,
  tracebackPattern,
  traceCluePattern,
  uncaughtPattern,
} from './trace-syntax.ts';

/** What decides the entry to which a line belongs. */
export interface LineShape {
  /** The line as its program wrote it. */
  readonly content: string;
  readonly time: number | null;
  readonly statedLevel: LogLevel;
  /** The program itself gave the line a time, or wrote it as JSON, so it starts an entry. */
  readonly isRecord: boolean;
  readonly isStderr: boolean;
}

export interface LinePlacement {
  /** The number of the entry's first line. */
  readonly head: number;
  /** The level of the whole entry from now on. */
  readonly level: LogLevel;
  /** The earlier lines that have turned out to belong to the entry. */
  readonly adopted: readonly number[];
  /**
   * `loose`: a later line may adopt this one. `cut`: the entry was full, so a mark takes this number, and the line
   * starts another entry at the next.
   */
  readonly kind: 'first' | 'joined' | 'loose' | 'cut';
}

export const maxEntryLines = 2000;
/** An entry has ended once this many other lines have followed it. */
export const maxLinesBetween = 50;
/** An exception that comes this long after a logged error is another matter. */
const maxTraceDelayMs = 5000;

const fatalLevel = 5;
const noLines: readonly never[] = [];

interface OpenEntry {
  readonly head: number;
  readonly time: number | null;
  last: number;
  size: number;
  level: LogLevel;
  phase: TracePhase;
}

interface LooseLine {
  readonly line: number;
  readonly content: string;
}

const isBlank = ({ content }: { readonly content: string }): boolean => content.trim() === '';

function getFramePhase(content: string): TracePhase | null {
  if (framePattern.test(content)) return 'frames';
  return goFilePattern.test(content) || goroutinePattern.test(content) ? 'goroutine' : null;
}

/** Groups the lines of stdout, or those of stderr. It never waits: a doubtful line stands alone until it is adopted. */
class StreamGrouper {
  #entry: OpenEntry | null = null;
  /** The plain lines since the entry's last. */
  #loose: LooseLine[] = [];

  place(line: number, shape: LineShape): LinePlacement {
    if (shape.isRecord) return this.#placeRecord(line, shape);
    if (this.#entry && line - this.#entry.last > maxLinesBetween) this.#entry = null;
    if (this.#loose.length > 2 * maxLinesBetween) this.#dropOldLines(line);
    const placement = this.#continue(line, shape) ?? this.#startTrace(line, shape);
    if (placement) return placement;
    if (shape.statedLevel !== noLevel) return this.#open(line, shape, 'logged', shape.statedLevel);
    this.#loose.push({ line, content: shape.content });
    const mayBeAdopted = this.#entry !== null && !nodePlacePattern.test(shape.content);
    return { head: line, level: noLevel, adopted: noLines, kind: mayBeAdopted ? 'loose' : 'first' };
  }

  /** Only a trace that starts can need this, because an open entry ends before its loose lines are old. */
  #dropOldLines(line: number): void {
    this.#loose = this.#loose.filter((loose) => line - loose.line <= maxLinesBetween);
  }

  #placeRecord(line: number, shape: LineShape): LinePlacement {
    const owner = shape.statedLevel === noLevel ? this.#findOwner(shape, this.#loose) : null;
    if (owner && line - owner.last <= maxLinesBetween && supplementPattern.test(shape.content)) {
      return this.#join(owner, line, shape, 'logged');
    }
    return this.#open(line, shape, 'logged', shape.statedLevel);
  }

  #continue(line: number, shape: LineShape): LinePlacement | null {
    const entry = this.#entry;
    if (!entry || shape.statedLevel !== noLevel) return null;
    const advance = this.#loose.every(isBlank) ? continueTrace : resumeTrace;
    const phase = advance(entry.phase, shape.content);
    if (phase === null || (phase === 'logged' && this.#isLate(shape))) return null;
    return this.#join(entry, line, shape, phase);
  }

  #startTrace(line: number, shape: LineShape): LinePlacement | null {
    const { content, statedLevel } = shape;
    if (!traceCluePattern.test(content)) return null;
    this.#dropOldLines(line);
    if (goPanicPattern.test(content)) return this.#open(line, shape, 'thrown', fatalLevel);
    // Python ends this line with a colon, and prints the traceback below it.
    if (uncaughtPattern.test(content)) return this.#open(line, shape, content.endsWith(':') ? 'logged' : 'thrown');
    const isPython = tracebackPattern.test(content) || pythonFramePattern.test(content);
    if (!isPython && !exceptionPattern.test(content)) return this.#placeFrame(line, shape);
    const phase = isPython ? 'traceback' : 'thrown';
    const owner = this.#findOwner(shape, this.#loose);
    if (owner) return this.#join(owner, line, shape, phase);
    const preamble = this.#listNodePreamble();
    return this.#open(line, shape, phase, isPython ? errorLevel : statedLevel, preamble);
  }

  /** The plain line above a frame is its function in Go, and otherwise an exception with an unusual name. */
  #placeFrame(line: number, shape: LineShape): LinePlacement | null {
    const phase = getFramePhase(shape.content);
    if (phase === null) return null;
    const between = this.#loose.slice(0, -1);
    const isNextGoFrame = goFilePattern.test(shape.content) && between.every(isBlank);
    const owner = isNextGoFrame ? this.#entry : this.#findOwner(shape, between);
    if (owner) return this.#join(owner, line, shape, phase);
    const above = this.#loose.slice(-1).filter((loose) => !isBlank(loose));
    return this.#open(line, shape, phase, errorLevel, above);
  }

  /** Returns the warning or error that was logged just before a trace. */
  #findOwner(shape: LineShape, between: readonly LooseLine[]): OpenEntry | null {
    const entry = this.#entry;
    const isAwaitingTrace = entry?.phase === 'logged' && entry.level >= warningLevel;
    return isAwaitingTrace && between.every(isBlank) && !this.#isLate(shape) ? entry : null;
  }

  #isLate({ time }: LineShape): boolean {
    return time !== null && time - (this.#entry?.time ?? time) > maxTraceDelayMs;
  }

  #listNodePreamble(): readonly LooseLine[] {
    const caret = this.#loose.findLastIndex((loose) => !isBlank(loose));
    const isPreamble =
      caretPattern.test(this.#loose[caret]?.content ?? '') &&
      nodePlacePattern.test(this.#loose[caret - 2]?.content ?? '');
    return isPreamble ? this.#loose.slice(caret - 2) : noLines;
  }

  #open(
    line: number,
    { time, content }: LineShape,
    phase: TracePhase,
    level: LogLevel = errorLevel,
    above: readonly LooseLine[] = noLines,
  ): LinePlacement {
    const head = above[0]?.line ?? line;
    this.#entry = { head, time, last: line, size: content.length, level, phase };
    if (this.#loose.length > 0) this.#loose = [];
    if (head === line) return { head, level, adopted: noLines, kind: 'first' };
    return { head, level, adopted: above.map((loose) => loose.line), kind: 'joined' };
  }

  #join(entry: OpenEntry, line: number, shape: LineShape, phase: TracePhase): LinePlacement {
    entry.size += this.#loose.reduce((sum, { content }) => sum + content.length, shape.content.length);
    if (line - entry.head >= maxEntryLines || entry.size > maxEntryBytes) {
      return { ...this.#open(line + 1, shape, phase, entry.level), kind: 'cut' };
    }
    if (shape.statedLevel > entry.level) entry.level = shape.statedLevel;
    if (entry.level === noLevel && phase !== 'logged' && phase !== 'thrown') entry.level = errorLevel;
    entry.last = line;
    entry.phase = phase;
    const adopted = this.#loose.splice(0).map((loose) => loose.line);
    return { head: entry.head, level: entry.level, adopted, kind: 'joined' };
  }
}

export type EntryGrouper = (line: number, shape: LineShape) => LinePlacement;

/** The returned function takes the lines of one log, with rising numbers. */
export function createEntryGrouper(): EntryGrouper {
  const stdout = new StreamGrouper();
  const stderr = new StreamGrouper();
  return (line, shape) => (shape.isStderr ? stderr : stdout).place(line, shape);
}
