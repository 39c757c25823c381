import { getLastValue, type Loaded, loadingState } from '../../base/loaded.ts';
import { isContainerNode } from '../../cluster/nodes/node.ts';
import { decodeEscapes } from '../../logs/format-fields.ts';
import { type LogLevel, parseLogLevel } from '../../logs/level.ts';
import { parseTimeAndLevel } from '../../logs/line.ts';
import { type DiagnosedNode, getReadTime, type NodeContext } from '../diagnosed-node.ts';
import { memoizeByLog } from '../kernel/kernel-log.ts';
import { formatLogQuote } from './evidence-line.ts';

export interface TalosMessage {
  /** The time by our clock, in ms since the epoch. */
  readonly at: number;
  /** Only the log of controller-runtime has levels. */
  readonly level: LogLevel | null;
  readonly controller: string | null;
  /** The text excludes the structured fields that controllers and other components append. */
  readonly text: string;
  /** The `error` field, or empty if there is none. */
  readonly error: string;
  /** The address, route or link that a controller names, e.g. "10.0.0.5/24 on eth0". */
  readonly object?: string;
}

/** In a container, the time is repeated after the tag. */
const talosLinePattern = /^(?:user: +\w+: \[\S+\]:|[\d/]{10} [\d:.]+) \[talos\] (?:[\d/]{10} [\d:.]+ )?(.*)/;
const controllerLinePattern = /^\d{4}-\S+\s+(DEBUG|INFO|WARN|ERROR)\s+(.*)/;
/** This matches an entry's continuation lines and the installer's output. */
const untaggedLinePattern = /^(?:user: +\w+: \[\S+\]:|\s)(.*)/;

const objectFieldPatterns = [/"(?:address|destination)": ?"([^"]*)/, /"link": ?"([^"]*)/];

/** The fields are not parsed as JSON, because the kernel truncates long lines. */
function parseMessageFields(body: string): Pick<TalosMessage, 'controller' | 'text' | 'error' | 'object'> {
  const controller = /"controller": ?"([\w.]+)/.exec(body)?.[1] ?? null;
  if (controller === null && !body.includes('{"component":')) return { controller, text: body, error: '' };
  const error = /"error": ?"((?:[^"\\]|\\.)*)/.exec(body)?.[1] ?? '';
  const object = objectFieldPatterns.flatMap((pattern) => pattern.exec(body)?.[1] || []).join(' on ');
  const text = body.split(/\s\{"/, 1)[0] ?? '';
  return { controller, text, error: decodeEscapes(error), ...(object !== '' && { object }) };
}

/** In the machined log, a task's error is on its own line without a prefix. */
const getContinuationText = (line: string, last: TalosMessage | undefined): string | undefined =>
  untaggedLinePattern.exec(line)?.[1] ?? (last?.text.endsWith('error:') ? line : undefined);

const sameEntryWindowMs = 1000;

/** In a multi-line error, a trailing colon announces the next line. */
const isContinuedEntry = (last: TalosMessage, at: number | null): boolean =>
  last.controller === null && (at ?? last.at) - last.at < sameEntryWindowMs && /:\s*$|occurred:/.test(last.text);

/** The returned times are still by the machine's clock. */
export const parseTalosLog = memoizeByLog((lines: readonly string[]): readonly TalosMessage[] => {
  const messages: TalosMessage[] = [];
  for (const line of lines) {
    const [, level, controllerText] = controllerLinePattern.exec(line) ?? [];
    const body = controllerText ?? talosLinePattern.exec(line)?.[1];
    const last = messages.at(-1);
    const continuation = getContinuationText(line, last);
    const at = (body ?? continuation) === undefined ? null : parseTimeAndLevel(line, 0).time;
    if (body === undefined && continuation !== undefined && last && isContinuedEntry(last, at)) {
      messages[messages.length - 1] = { ...last, text: `${last.text} ${continuation.trim()}` };
    } else if (at !== null) {
      messages.push({
        at,
        level: level ? parseLogLevel(level) : null,
        ...parseMessageFields(body ?? continuation?.trim() ?? ''),
      });
    }
  }
  return messages;
});

/** Returns null unless the message is an event of a service. */
export function parseServiceEvent({ text }: TalosMessage): { readonly id: string; readonly message: string } | null {
  const [, id, message = ''] = /^service\[(.+?)\]\(\w+\): (.*)/.exec(text) ?? [];
  return id === undefined ? null : { id, message };
}

type LoggingNode = Pick<DiagnosedNode, 'node' | 'getReading'>;

const listTalosLogs = ({ node, getReading }: LoggingNode): readonly Loaded<readonly string[]>[] => [
  // A container shows the kernel log of its host.
  isContainerNode(node) ? loadingState : getReading('kernelLog'),
  getReading('serviceLog', 'machined'),
  getReading('serviceLog', 'controller-runtime'),
];

/** Returns when the newest of the logs was read, as they repeat each other. */
export function getTalosLogTime(diagnosed: NodeContext): number {
  const logs = listTalosLogs(diagnosed).filter((log) => getLastValue(log) !== null);
  return logs.length === 0 ? diagnosed.now : Math.max(...logs.map((log) => getReadTime(log, diagnosed.now)));
}

/** The last merge of each node, under the first of its logs. */
const merges = new WeakMap<readonly string[], { inputs: readonly unknown[]; messages: readonly TalosMessage[] }>();

/** Merges the messages of all logs that were read, oldest first. An entry may appear more than once. */
export function listTalosMessages(diagnosed: LoggingNode): readonly TalosMessage[] {
  const { clockDifferenceMs } = diagnosed.node;
  const logs = listTalosLogs(diagnosed).map(getLastValue);
  const first = logs.find((lines) => lines !== null);
  if (!first) return [];
  const inputs = [...logs, clockDifferenceMs];
  const last = merges.get(first);
  if (last?.inputs.every((input, index) => input === inputs[index])) return last.messages;
  const messages = logs
    .flatMap((lines) => (lines ? parseTalosLog(lines) : []))
    .map((message) => (clockDifferenceMs === 0 ? message : { ...message, at: message.at - clockDifferenceMs }))
    .sort((a, b) => a.at - b.at);
  merges.set(first, { inputs, messages });
  return messages;
}

/** This matches a panic's stack trace, and the prefix that only repeats the controller's name. */
const panicNoisePattern = /^controller "[\w.]+" (?=panicked)|\s+goroutine \d+ \[.*/gs;

export const cleanTalosError = (text: string): string =>
  formatLogQuote({
    message: text.replace(panicNoisePattern, '').replace(/\d+ errors?(?:\(s\))? occurred:\s*(?:\* )?/g, ''),
    rest: '',
  });

export const formatTalosMessage = ({ text, error }: TalosMessage): string =>
  cleanTalosError(text === 'controller failed' ? error : [text, error].filter(Boolean).join(': '));

/** Talos restarts a failed controller after 90 s at most, and the controller may need a minute to fail again. */
const maxStreakGapMs = 150_000;
/** A streak is over after this much silence. */
const maxStreakIdleMs = 180_000;

/** Returns the unbroken series at the end of these messages, or null if it has stopped or is too short. */
export function findCurrentStreak(messages: readonly TalosMessage[], now: number, minCount: number, minMs = 0) {
  const last = messages.at(-1);
  if (!last || now - last.at > maxStreakIdleMs) return null;
  let since = last.at;
  let count = 1;
  for (const { at } of messages.toReversed()) {
    if (since - at > maxStreakGapMs) break;
    if (since - at >= sameEntryWindowMs) {
      since = at;
      count = count + 1;
    }
  }
  return count >= minCount && last.at - since >= minMs ? { since, last } : null;
}

/** Returns the controller's message that keeps coming with these moments, and hardly at any other. */
export function findAccompanyingMessage(
  messages: readonly TalosMessage[],
  times: readonly number[],
): TalosMessage | undefined {
  const isNear = ({ at }: TalosMessage, time: number): boolean => Math.abs(at - time) < 5000;
  const candidates = messages.filter(({ controller, at }) => controller !== null && at > (times[0] ?? 0));
  return [...Map.groupBy(candidates, ({ controller, text }) => `${controller} ${text}`).values()]
    .filter(
      (same) =>
        times.filter((time) => same.some((message) => isNear(message, time))).length >= Math.max(3, times.length / 3),
    )
    .find((same) => same.filter((message) => times.some((time) => isNear(message, time))).length >= 0.8 * same.length)
    ?.at(-1);
}
