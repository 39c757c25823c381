import { minuteMs } from '../base/duration.ts';
import type { EntryGrouper, LinePlacement, LineShape } from './entry-grouper.ts';
import { errorLevel, type LogLevel, noLevel } from './level.ts';
import { nodePlacePattern } from './trace-syntax.ts';

/*
 * A program that crashes writes to standard error, without a level. So such a line counts as an error, unless it is
 * the program's routine. It is not routine if it names a failure, directly follows an error, or is new on a quiet stream.
 */

const failureWords = [
  'error|exception|fatal|panic(?:ked)?|fail(?:ed|ure)|crash(?:ed)?|abort(?:ed|ing)?|assertion|uncaught|unhandled',
  "killed|terminat(?:e called|ing in)|segmentation fault|core dumped|out of memory|can(?:not|'t)|could(?: not|n't)",
  'unable to|no such|no space|not (?:found|set|permitted)|denied|refused|already in use|line \\d+[:.](?= |$)',
  'invalid|illegal|unrecognized|unknown (?:option|flag|directive)|(?:at|on) line \\d+',
].join('|');
/** The word is no part of a path or a name, and is not denied, as in "0 failed" or "error=nil". */
const failurePattern = new RegExp(
  `(?:^=?|[ "(:[])(?:${failureWords})(?![\\w/-]|\\.\\w|"?[=:] ?(?:0\\b|<?nil|null|none|false|""))(?<!\\b(?:0|no|without) \\w+)`,
  'i',
);
const exceptionNamePattern = /(?:Error|Exception)(?:\)|: (?!none)|$)/;
/** Requests, progress and warnings can come at any moment, also right after an error. */
const routinePattern = /\b(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) +"?\/|\d ?%|[Ww]arning\b|[Dd]eprecat/;
/** Frames and details are indented or numbered. */
const detailPattern = /^(?:\s|#\d|$)/;

/** A failure is named near the start of its line, and lines can be very long. */
const maxSearchedLength = 300;
/** The lines of one message are written at once. */
const maxMessageDelayMs = 250;
/** A message may go on for this many lines in a row that are not indented. */
const maxMessageLines = { quiet: 4, busy: 1 };
/** After a silence of this length, this many lines may count as new. */
const quietMs = minuteMs;
const maxNewLines = 3;
/** A program with this many kinds of lines uses standard error as its log. */
const maxKnownKinds = 20;

function namesFailure(content: string): boolean {
  const text = content.slice(0, maxSearchedLength);
  // This runs for every line, and a single character is much faster to find than a pattern.
  const isNamed =
    failurePattern.test(text) ||
    (text.includes('E') && exceptionNamePattern.test(text)) ||
    (!text.includes(' ') && nodePlacePattern.test(text));
  // The client chooses the words in an access log.
  return isNamed && !text.includes(' HTTP/');
}

/** Lines that start with the same word are of one kind. */
const getLineKind = (content: string): string => /[a-z]{2,20}/i.exec(content)?.[0] ?? '';

/** Judges the lines of one container's standard error, in order. */
class CrashDetector {
  readonly #knownKinds = new Set<string>();
  #newLinesLeft = maxNewLines;
  #routineAt = -Infinity;
  /** The time of the previous line, if that was an error. */
  #errorAt = -Infinity;
  #messageLinesLeft = 0;
  #lastCrashLine = -Infinity;

  getLevel(line: number, shape: LineShape, { level, head, kind }: LinePlacement): LogLevel {
    const time = shape.time ?? 0;
    if (level !== noLevel) {
      if (level >= errorLevel) this.#startMessage(time);
      else this.#errorAt = -Infinity;
      return level;
    }
    const joinsCrash = kind === 'joined' && head <= this.#lastCrashLine;
    if (namesFailure(shape.content)) this.#startMessage(time);
    else if (joinsCrash || this.#continuesMessage(shape, time)) this.#errorAt = time;
    else if (!this.#isNew(shape, time)) return noLevel;
    // An empty line says nothing, and the trace above it may still go on.
    if (shape.content === '' && !joinsCrash) return noLevel;
    this.#lastCrashLine = line;
    return errorLevel;
  }

  #startMessage(time: number): void {
    this.#errorAt = time;
    this.#allowMessageLines(time);
  }

  #allowMessageLines(time: number): void {
    const isBusy = time - this.#routineAt <= maxMessageDelayMs;
    this.#messageLinesLeft = isBusy ? maxMessageLines.busy : maxMessageLines.quiet;
  }

  #continuesMessage({ content, isRecord }: LineShape, time: number): boolean {
    if (isRecord || time - this.#errorAt > maxMessageDelayMs || routinePattern.test(content)) return false;
    if (!detailPattern.test(content)) return this.#messageLinesLeft-- > 0;
    this.#allowMessageLines(time);
    return true;
  }

  #isNew({ content, isRecord }: LineShape, time: number): boolean {
    this.#errorAt = -Infinity;
    if (content === '') return false;
    if (time - this.#routineAt >= quietMs) this.#newLinesLeft = maxNewLines;
    this.#routineAt = time;
    if (this.#newLinesLeft === 0) return false;
    this.#newLinesLeft--;
    if (isRecord || this.#knownKinds.size >= maxKnownKinds || routinePattern.test(content)) return false;
    const kind = getLineKind(content);
    if (this.#knownKinds.has(kind)) return false;
    this.#knownKinds.add(kind);
    return true;
  }
}

/** Returns a grouper that also gives the lines of a crash the level of an error. */
export function withCrashLevels(place: EntryGrouper): EntryGrouper {
  const detector = new CrashDetector();
  return (line, shape) => {
    const placement = place(line, shape);
    if (!shape.isStderr) return placement;
    const level = detector.getLevel(line, shape, placement);
    return level === placement.level ? placement : { ...placement, level };
  };
}
