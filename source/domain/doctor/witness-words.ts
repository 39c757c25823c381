import { minute } from '../duration.ts';
import { isHarmlessIn } from './harmless.ts';
import { bodyOfLine, goPanic, quoteOf, readWitnessLine } from './witness-line.ts';

/** What is known of the program that wrote a log. Times are by the machine's clock, in ms since the epoch. */
export interface Hearing {
  readonly now: number;
  /** It has exited, so the end of its log says why, however old that is. */
  readonly hasExited?: boolean;
  /** It was killed, so the end of its log does not say why. */
  readonly wasKilled?: boolean;
  /** When the problem began. */
  readonly since?: number | null | undefined;
  /** Only lines with this text count. */
  readonly about?: string;
}

interface Statement {
  readonly text: string;
  /** Of the line before, if it has none; null if no line has had one. */
  readonly at: number | null;
  /** `plain`: the format has no levels. */
  readonly weight: 'fatal' | 'error' | 'warning' | 'info' | 'plain' | 'usage';
}

/** The stack below a panic of Go, and whatever else is indented below a line. */
const stack =
  /^(?:\s|$|goroutine \d|created by |\[signal |exit status \d|runtime stack:|stack backtrace:|note: .*RUST_BACKTRACE|[\w./*()[\]{}-]+\(.*\)$)/;
const usage = /^\s*usage\b/i;
/** Only for lines without a level, and for warnings: etcd logs most of its errors as warnings. */
const complaint =
  /\b(?:error|fail(?:ed|ure)?|fatal|panicked|cannot|unable|invalid|denied|refused|rejected|unhealthy|timeout|fault|illegal|unknown|missing|no such|not (?:found|permitted))\b/i;
/** A request to the API of Talos, most likely ours. */
const request = /\[\/[\w.]+\/\w+\] /;
/** What a program says because it stops, not why. */
const farewell =
  /context canceled|use of closed network connection|^(?:\W*\w+\W+)?(?:shutting down|shutdown|stopping|stopped|exiting|closing|closed|terminated)\b[^:]*$|SIGTERM|received signal/i;

/** The kubelet says this of every pod that crashes. Only the API server's crash explains other problems. */
const backsOff = /for "(?!kube-apiserver")[^"]+" with CrashLoopBackOff/;
/** These repeat fastest, but only follow from another error. */
const echo =
  /node "[^"]*" not found|Unable to write event|Failed to watch|Failed to get status for pod|CrashLoopBackOff|Authorization error|webhook authorizer request|status check may not have completed yet/;

const weights = ['plain', 'info', 'info', 'warning', 'error', 'fatal'] as const;

/** klog writes a value of several lines between `=<` and ` >`. */
export function joinValues(lines: readonly string[]): readonly string[] {
  const bodies = lines.map(bodyOfLine);
  return lines.map((line, index) => {
    if (!line.endsWith('=<')) return line;
    const end = bodies.findIndex((body, at) => at > index && body.startsWith(' >'));
    const value = bodies.slice(index + 1, Math.max(end, index + 2)).join(' ');
    return `${line.slice(0, -1)}${JSON.stringify(value.trim())}`;
  });
}

/** All that a log says, without stacks and requests. */
function statementsOf(lines: readonly string[], now: number): readonly Statement[] {
  let at: number | null = null;
  return joinValues(lines).flatMap((line): readonly Statement[] => {
    const body = bodyOfLine(line);
    const read = readWitnessLine(line, now);
    at = read.time ?? at;
    if (usage.test(body)) return [{ text: '', at, weight: 'usage' }];
    const text = stack.test(body) || request.test(body) ? '' : quoteOf(read);
    const weight = read.level === 0 && complaint.test(text) ? 'error' : weights[read.level];
    return text === '' ? [] : [{ text, at, weight }];
  });
}

/** A usage text says nothing, but the line before it says which flag was wrong. */
function withoutUsage(statements: readonly Statement[]): readonly Statement[] {
  let isUsage = false;
  return statements.flatMap((one, index): readonly Statement[] => {
    isUsage = one.weight === 'usage' || (isUsage && one.weight === 'plain');
    const isReason = statements[index + 1]?.weight === 'usage' && one.weight !== 'info' && one.text !== '';
    if (isReason) return [{ ...one, weight: 'fatal' }];
    return isUsage ? [] : [one];
  });
}

/** A logger that panics has just said the same, with its fields. */
const isNew = ({ text }: Statement, index: number, all: readonly Statement[]): boolean =>
  !goPanic.test(text) || !all[index - 1]?.text.startsWith(text.replace(goPanic, ''));

/** The doctor judges again whenever the live view changes, but each reading of a log is parsed once. */
const parsed = new WeakMap<readonly string[], readonly Statement[]>();

function statementsIn(lines: readonly string[], now: number): readonly Statement[] {
  const statements =
    parsed.get(lines) ??
    withoutUsage(statementsOf(lines, now))
      .filter(isNew)
      .filter(
        ({ text, weight }) =>
          weight === 'fatal' || !(isHarmlessIn('service', text) || backsOff.test(text) || farewell.test(text)),
      );
  parsed.set(lines, statements);
  return statements;
}

/** What a running program said longer ago has passed, unless the problem is as old. */
const recentMs = 10 * minute;
/** Errors that ended this long before the last one are about something else. */
const togetherMs = 2 * minute;
/** So many lines may follow the reason for an exit. */
const lastLines = 5;

const isError = ({ weight }: Statement): boolean => weight === 'fatal' || weight === 'error';
const shapeOf = ({ text }: Statement): string => text.replace(/[\da-f]*\d[\da-f.]*/g, '0').slice(0, 60);

/** The last line of each kind: the most frequent first, then the newest. */
function byFrequency(statements: readonly Statement[]): readonly Statement[] {
  const newest = statements.at(-1)?.at ?? 0;
  return [...Map.groupBy(statements.toReversed(), shapeOf).values()]
    .toSorted((a, b) => b.length - a.length)
    .flatMap(([last]) => (last && newest - (last.at ?? newest) <= togetherMs ? [last] : []));
}

/** Why it exited, if the end of its log says so. */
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

/** The one or two lines of a log that best say what is wrong, cleaned; none if it has no error. */
export function lastWords(lines: readonly string[], hearing: Hearing): readonly string[] {
  const { now, hasExited = false, wasKilled = false, since = null, about } = hearing;
  const from = hasExited ? 0 : Math.min(now - recentMs, (since ?? now) - togetherMs);
  const wanted = about === undefined ? lines : lines.filter((line) => line.includes(about));
  const said = statementsIn(wanted, now).filter(({ at }) => (at ?? now) >= from);
  const own = said.filter(({ text }) => !echo.test(text));
  const saidWhy = hasExited && !wasKilled;
  const final = saidWhy ? exitLine(said) : said.findLast(({ weight }) => weight === 'fatal');
  const errors = [final ?? [], byFrequency(own.filter(isError))].flat();
  const others = [
    ...byFrequency(said.filter(isError)),
    ...byFrequency(own.filter(({ weight, text }) => weight === 'warning' && complaint.test(text))),
  ];
  const best = errors.length > 0 ? errors : others.slice(0, 1);
  return [...Map.groupBy(best, shapeOf).values()].flatMap(([first]) => first?.text ?? []).slice(0, 2);
}
