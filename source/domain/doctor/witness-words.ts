import { minuteMs } from '../duration.ts';
import { isHarmlessIn } from './harmless.ts';
import { bodyOfLine, formatLogQuote, goPanic, parseEvidenceLine } from './witness-line.ts';

/** Describes the program that wrote a log. Times are epoch milliseconds by the machine's clock. */
export interface Hearing {
  readonly now: number;
  /** If the program has exited, the end of its log gives the reason, however old it is. */
  readonly hasExited?: boolean;
  /** If the program was killed, the end of its log does not give the reason. */
  readonly wasKilled?: boolean;
  /** The time at which the problem started. */
  readonly since?: number | null | undefined;
  /** Only lines that contain this text are considered. */
  readonly about?: string;
}

interface Statement {
  readonly text: string;
  /** A line without a time inherits that of the previous line. This is null if no line has had one yet. */
  readonly at: number | null;
  /** `plain` means that the log format has no levels. */
  readonly weight: 'fatal' | 'error' | 'warning' | 'info' | 'plain' | 'usage';
}

/** Matches the stack trace below a Go panic, and any other indented continuation line. */
const stack =
  /^(?:\s|$|goroutine \d|created by |\[signal |exit status \d|runtime stack:|stack backtrace:|note: .*RUST_BACKTRACE|[\w./*()[\]{}-]+\(.*\)$)/;
const usage = /^\s*usage\b/i;
/** This applies only to lines without a level and to warnings, since etcd logs most errors as warnings. */
const errorKeywordPattern =
  /\b(?:error|fail(?:ed|ure)?|fatal|panicked|cannot|unable|invalid|denied|refused|rejected|unhealthy|timeout|fault|illegal|unknown|missing|no such|not (?:found|permitted))\b/i;
/** Matches a logged Talos API request, which most likely came from this program. */
const request = /\[\/[\w.]+\/\w+\] /;
/** These messages are a result of stopping, not the reason for it. */
const farewell =
  /context canceled|use of closed network connection|^(?:\W*\w+\W+)?(?:shutting down|shutdown|stopping|stopped|exiting|closing|closed|terminated)\b[^:]*$|SIGTERM|received signal/i;

/** The kubelet logs this for every crashing pod, but only an API server crash explains other problems. */
const backsOff = /for "(?!kube-apiserver")[^"]+" with CrashLoopBackOff/;
/** These errors repeat most often, but are only consequences of another error. */
const echo =
  /node "[^"]*" not found|Unable to write event|Failed to watch|Failed to get status for pod|CrashLoopBackOff|Authorization error|webhook authorizer request|status check may not have completed yet/;

const weights = ['plain', 'info', 'info', 'warning', 'error', 'fatal'] as const;

/** klog writes a multi-line value between `=<` and ` >`. */
export function joinValues(lines: readonly string[]): readonly string[] {
  const bodies = lines.map(bodyOfLine);
  return lines.map((line, index) => {
    if (!line.endsWith('=<')) return line;
    const end = bodies.findIndex((body, at) => at > index && body.startsWith(' >'));
    const value = bodies.slice(index + 1, Math.max(end, index + 2)).join(' ');
    return `${line.slice(0, -1)}${JSON.stringify(value.trim())}`;
  });
}

/** Parses a log, leaving out stack traces and API requests. */
function parseLogEntries(lines: readonly string[], now: number): readonly Statement[] {
  let at: number | null = null;
  return joinValues(lines).flatMap((line): readonly Statement[] => {
    const body = bodyOfLine(line);
    const read = parseEvidenceLine(line, now);
    at = read.time ?? at;
    if (usage.test(body)) return [{ text: '', at, weight: 'usage' }];
    const text = stack.test(body) || request.test(body) ? '' : formatLogQuote(read);
    const weight = read.level === 0 && errorKeywordPattern.test(text) ? 'error' : weights[read.level];
    return text === '' ? [] : [{ text, at, weight }];
  });
}

/** Drops usage text, but marks the line before it as fatal, because that line names the wrong flag. */
function withoutUsage(statements: readonly Statement[]): readonly Statement[] {
  let isUsage = false;
  return statements.flatMap((one, index): readonly Statement[] => {
    isUsage = one.weight === 'usage' || (isUsage && one.weight === 'plain');
    const isReason = statements[index + 1]?.weight === 'usage' && one.weight !== 'info' && one.text !== '';
    if (isReason) return [{ ...one, weight: 'fatal' }];
    return isUsage ? [] : [one];
  });
}

/** A logger that panics has just logged the same message, with its fields. */
const isNew = ({ text }: Statement, index: number, all: readonly Statement[]): boolean =>
  !goPanic.test(text) || !all[index - 1]?.text.startsWith(text.replace(goPanic, ''));

/** The doctor runs again whenever the live view changes, so each reading of a log is parsed only once. */
const parsed = new WeakMap<readonly string[], readonly Statement[]>();

function statementsIn(lines: readonly string[], now: number): readonly Statement[] {
  const statements =
    parsed.get(lines) ??
    withoutUsage(parseLogEntries(lines, now))
      .filter(isNew)
      .filter(
        ({ text, weight }) =>
          weight === 'fatal' || !(isHarmlessIn('service', text) || backsOff.test(text) || farewell.test(text)),
      );
  parsed.set(lines, statements);
  return statements;
}

/** Older errors of a running program count as resolved, unless the problem is just as old. */
const recentMs = 10 * minuteMs;
/** Errors that stopped more than this long before the last one count as unrelated. */
const togetherMs = 2 * minuteMs;
const lastLines = 5;

const isError = ({ weight }: Statement): boolean => weight === 'fatal' || weight === 'error';
const getMessageTemplate = ({ text }: Statement): string => text.replace(/[\da-f]*\d[\da-f.]*/g, '0').slice(0, 60);

/** Returns the last entry of each message template, sorted by frequency and then by recency. */
function byFrequency(statements: readonly Statement[]): readonly Statement[] {
  const newest = statements.at(-1)?.at ?? 0;
  return [...Map.groupBy(statements.toReversed(), getMessageTemplate).values()]
    .toSorted((a, b) => b.length - a.length)
    .flatMap(([last]) => (last && newest - (last.at ?? newest) <= togetherMs ? [last] : []));
}

function exitLine(statements: readonly Statement[]): Statement | undefined {
  const end = statements.slice(-lastLines);
  const last = end.at(-1);
  return (
    end.findLast(({ weight }) => weight === 'fatal') ??
    end.findLast(isError) ??
    statements.findLast(({ weight }) => weight === 'fatal') ??
    (last?.weight === 'plain' && /\bnot?\b/i.test(last.text) ? last : undefined)
  );
}

/** Returns up to two cleaned lines that best explain what is wrong, or none if the log has no error. */
export function findKeyErrorLines(lines: readonly string[], hearing: Hearing): readonly string[] {
  const { now, hasExited = false, wasKilled = false, since = null, about } = hearing;
  const from = hasExited ? 0 : Math.min(now - recentMs, (since ?? now) - togetherMs);
  const wanted = about === undefined ? lines : lines.filter((line) => line.includes(about));
  const recent = statementsIn(wanted, now).filter(({ at }) => (at ?? now) >= from);
  const own = recent.filter(({ text }) => !echo.test(text));
  const hasExitReason = hasExited && !wasKilled;
  const final = hasExitReason ? exitLine(recent) : recent.findLast(({ weight }) => weight === 'fatal');
  const errors = [final ?? [], byFrequency(own.filter(isError))].flat();
  const others = [
    ...byFrequency(recent.filter(isError)),
    ...byFrequency(own.filter(({ weight, text }) => weight === 'warning' && errorKeywordPattern.test(text))),
  ];
  const best = errors.length > 0 ? errors : others.slice(0, 1);
  return [...Map.groupBy(best, getMessageTemplate).values()].flatMap(([first]) => first?.text ?? []).slice(0, 2);
}
