import { minuteMs } from '../../base/duration.ts';
import { stripCriPrefix } from '../../logs/cri.ts';
import { getPatternPrefix } from '../../logs/pattern-key.ts';
import { goPanicPattern } from '../../logs/trace-syntax.ts';
import { memoizeByLogAnd } from '../kernel/kernel-log.ts';
import { parseEvidenceEntries } from './evidence-line.ts';
import { isHarmlessMessage } from './harmless-messages.ts';

/** Describes the program that wrote a log. Times are epoch milliseconds by the machine's clock. */
export interface LogSearchOptions {
  readonly now: number;
  /** If the program has exited, the end of its log gives the reason, however old it is. */
  readonly hasExited?: boolean;
  /** If the program was killed, the end of its log does not give the reason. */
  readonly wasKilled?: boolean;
  readonly since?: number | null | undefined;
  /** Only lines that contain this text are considered. */
  readonly about?: string;
}

interface LogEntry {
  readonly text: string;
  /** A line without a time inherits that of the previous line. This is null if no line has had one yet. */
  readonly at: number | null;
  /** `plain` means that the log format has no levels. */
  readonly weight: 'fatal' | 'error' | 'warning' | 'info' | 'plain' | 'usage';
}

/** Matches what is left of a trace that no entry has taken, and any other indented line. */
const stackTracePattern =
  /^(?:\s|$|goroutine \d|created by |\[signal |exit status \d|runtime stack:|stack backtrace:|note: .*RUST_BACKTRACE|[\w./*()[\]{}-]+\(.*\)$)/;
const usagePattern = /^\s*usage\b/i;
/** Recognises errors in lines without a level, and in warnings, since etcd logs most errors as warnings. */
const errorKeywordPattern =
  /\b(?:error|fail(?:ed|ure)?|fatal|panicked|cannot|unable|invalid|denied|refused|rejected|unhealthy|timeout|fault|illegal|unknown|missing|no such|not (?:found|permitted))\b/i;
/** Matches a logged Talos API request, which most likely came from talos-tui itself. */
const apiRequestPattern = /\[\/[\w.]+\/\w+\] /;
/** These messages are a result of stopping, not the reason for it. */
const shutdownMessagePattern =
  /context canceled|use of closed network connection|^(?:\W*\w+\W+)?(?:shutting down|shutdown|stopping|stopped|exiting|closing|closed|terminated)\b[^:]*$|SIGTERM|received signal/i;

/** The kubelet logs this for every crashing pod, but only an API server crash explains other problems. */
const crashBackOffPattern = /for "(?!kube-apiserver")[^"]+" with CrashLoopBackOff/;
/** These errors repeat most often, but are only consequences of another error. */
const followUpErrorPattern =
  /node "[^"]*" not found|Unable to write event|Failed to watch|Failed to get status for pod|CrashLoopBackOff|Authorization error|webhook authorizer request|status check may not have completed yet/;

const severityByLevel = ['plain', 'info', 'info', 'warning', 'error', 'fatal'] as const;

/** klog writes a multi-line value between `=<` and ` >`. */
export function joinMultilineValues(lines: readonly string[]): readonly string[] {
  const bodies = lines.map(stripCriPrefix);
  return lines.map((line, index) => {
    if (!line.endsWith('=<')) return line;
    const end = bodies.findIndex((body, at) => at > index && body.startsWith(' >'));
    const value = bodies.slice(index + 1, Math.max(end, index + 2)).join(' ');
    return `${line.slice(0, -1)}${JSON.stringify(value.trim())}`;
  });
}

/** Parses a log, leaving out stack traces and API requests. */
function parseLogEntries(lines: readonly string[], now: number): readonly LogEntry[] {
  let at: number | null = null;
  return parseEvidenceEntries(joinMultilineValues(lines), now).flatMap((read): readonly LogEntry[] => {
    const body = stripCriPrefix(read.texts[0] ?? '');
    at = read.time ?? at;
    if (usagePattern.test(body)) return [{ text: '', at, weight: 'usage' }];
    const isStray = read.texts.length === 1 && stackTracePattern.test(body);
    const text = isStray || apiRequestPattern.test(body) ? '' : read.quote;
    const weight = read.level === 0 && errorKeywordPattern.test(text) ? 'error' : severityByLevel[read.level];
    return text === '' ? [] : [{ text, at, weight }];
  });
}

/** Drops usage text, but marks the line before it as fatal, because that line names the wrong flag. */
function withoutUsageText(entries: readonly LogEntry[]): readonly LogEntry[] {
  let isUsage = false;
  return entries.flatMap((entry, index): readonly LogEntry[] => {
    isUsage = entry.weight === 'usage' || (isUsage && entry.weight === 'plain');
    const isReason = entries[index + 1]?.weight === 'usage' && entry.weight !== 'info' && entry.text !== '';
    if (isReason) return [{ ...entry, weight: 'fatal' }];
    return isUsage ? [] : [entry];
  });
}

/** A logger logs its message, with fields, just before it panics, so the panic line is a duplicate. */
const isNotRepeatedPanic = ({ text }: LogEntry, index: number, all: readonly LogEntry[]): boolean =>
  !goPanicPattern.test(text) || !all[index - 1]?.text.startsWith(text.replace(goPanicPattern, ''));

/** The doctor runs again whenever the live view changes, so each reading of a log is parsed only once. */
const entryCache = new WeakMap<readonly string[], readonly LogEntry[]>();

function getRelevantEntries(lines: readonly string[], now: number): readonly LogEntry[] {
  return entryCache.getOrInsertComputed(lines, () =>
    withoutUsageText(parseLogEntries(lines, now))
      .filter(isNotRepeatedPanic)
      .filter(
        ({ text, weight }) =>
          weight === 'fatal' ||
          !(isHarmlessMessage('service', text) || crashBackOffPattern.test(text) || shutdownMessagePattern.test(text)),
      ),
  );
}

/** A running program's errors count as resolved after this time, unless the problem itself began that long ago. */
const maxErrorAgeMs = 10 * minuteMs;
/** Errors that stopped more than this long before the last one count as unrelated. */
const relatedErrorWindowMs = 2 * minuteMs;
const maxLinesAfterExitReason = 5;

const isError = ({ weight }: LogEntry): boolean => weight === 'fatal' || weight === 'error';
const getMessageTemplate = ({ text }: LogEntry): string => getPatternPrefix(text, 60);

/** Returns the last entry of each message template, sorted by frequency and then by recency. */
function rankByFrequency(entries: readonly LogEntry[]): readonly LogEntry[] {
  const newest = entries.at(-1)?.at ?? 0;
  return [...Map.groupBy(entries.toReversed(), getMessageTemplate).values()]
    .toSorted((a, b) => b.length - a.length)
    .flatMap(([last]) => (last && newest - (last.at ?? newest) <= relatedErrorWindowMs ? [last] : []));
}

function findExitReason(entries: readonly LogEntry[]): LogEntry | undefined {
  const end = entries.slice(-maxLinesAfterExitReason);
  const last = end.at(-1);
  return (
    end.findLast(({ weight }) => weight === 'fatal') ??
    end.findLast(isError) ??
    entries.findLast(({ weight }) => weight === 'fatal') ??
    (last?.weight === 'plain' && /\bnot?\b/i.test(last.text) ? last : undefined)
  );
}

const filterLines = memoizeByLogAnd((lines: readonly string[], text: string) =>
  lines.filter((line) => line.includes(text)),
);

/** Returns up to two cleaned lines that best explain what is wrong, or none if the log has no error. */
export function findKeyErrorLines(lines: readonly string[], options: LogSearchOptions): readonly string[] {
  const { now, hasExited = false, wasKilled = false, since = null, about } = options;
  const from = hasExited ? 0 : Math.min(now - maxErrorAgeMs, (since ?? now) - relatedErrorWindowMs);
  const matching = about === undefined ? lines : filterLines(lines, about);
  const recent = getRelevantEntries(matching, now).filter(({ at }) => (at ?? now) >= from);
  const primary = recent.filter(({ text }) => !followUpErrorPattern.test(text));
  const hasExitReason = hasExited && !wasKilled;
  const final = hasExitReason ? findExitReason(recent) : recent.findLast(({ weight }) => weight === 'fatal');
  const errors = [final ?? [], rankByFrequency(primary.filter(isError))].flat();
  const others = [
    ...rankByFrequency(recent.filter(isError)),
    ...rankByFrequency(primary.filter(({ weight, text }) => weight === 'warning' && errorKeywordPattern.test(text))),
  ];
  const best = errors.length > 0 ? errors : others.slice(0, 1);
  return [...Map.groupBy(best, getMessageTemplate).values()].flatMap(([first]) => first?.text ?? []).slice(0, 2);
}

/** For a log without times: returns the error that its last lines repeat, if they are nearly all errors. */
export function findTrailingError(lines: readonly string[], now: number): string | undefined {
  const errors = getRelevantEntries(lines, now)
    .slice(-25)
    .filter((entry) => entry.at === null && isError(entry));
  return errors.length >= 20 ? rankByFrequency(errors)[0]?.text : undefined;
}
