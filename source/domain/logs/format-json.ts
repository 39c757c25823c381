import {
  collectFields,
  type FieldVisitor,
  findQuotedEnd,
  formatLogFields,
  isQuoteAt,
  type LogLineHead,
  type LogMessageParts,
  scanTimeAndLevel,
  skipSpaces,
  type TimeAndLevel,
  toMessageParts,
} from './format-fields.ts';
import { type LogLevel, noLevel, parseLogLevel } from './level.ts';

/** Parses JSON lines from zap (etcd), from the kubelet if so configured, and from Talos' syslogd. */

/** Returns the offset after the object at `from`, or -1 if it is broken or cut off, or the visitor stopped. */
function scanObject(text: string, from: number, visit: FieldVisitor): number {
  let at = skipSpaces(text, from + 1);
  if (text[at] === '}') return at + 1;
  while (isQuoteAt(text, at)) {
    const keyEnd = findQuotedEnd(text, at);
    const colon = keyEnd < 0 ? -1 : skipSpaces(text, keyEnd);
    if (text[colon] !== ':') return -1;
    const value = skipSpaces(text, colon + 1);
    const end = findValueEnd(text, value);
    if (end < 0 || visit(text.slice(at + 1, keyEnd - 1), value, end)) return -1;
    const next = skipSpaces(text, end);
    if (text[next] === '}') return next + 1;
    if (text[next] !== ',') return -1;
    at = skipSpaces(text, next + 1);
  }
  return -1;
}

function findValueEnd(text: string, from: number): number {
  if (isQuoteAt(text, from)) return findQuotedEnd(text, from);
  return text[from] === '{' || text[from] === '[' ? findNestedEnd(text, from) : findLiteralEnd(text, from);
}

/** Finds the end of a number, true, false or null. Returns -1 at the end of the text, where it may be cut off. */
function findLiteralEnd(text: string, from: number): number {
  let at = from;
  while (at < text.length && !', }]"{[:'.includes(text.charAt(at))) at += 1;
  return at === from || at === text.length ? -1 : at;
}

function findNestedEnd(text: string, from: number): number {
  let depth = 0;
  let at = from;
  while (at < text.length) {
    const character = text.charAt(at);
    if (character === '"') {
      at = findQuotedEnd(text, at);
      if (at < 0) return -1;
      continue;
    }
    if (character === '{' || character === '[') depth += 1;
    if (character === '}' || character === ']') depth -= 1;
    at += 1;
    if (depth === 0) return at;
  }
  return -1;
}

/** The line must start with a brace. */
export function parseJsonHead(text: string): LogLineHead {
  const parsed = scanTimeAndLevel(text, (visit) => scanObject(text, 0, visit));
  const level = parsed.level === noLevel ? inferKlogLevel(text) : parsed.level;
  return { time: parsed.time, level, from: 0, readMessage: parseJsonMessage };
}

/**
 * klog's JSON has no level (see siderolabs/talos issues 7377 and 8049). Instead, `v` directly follows the message of an
 * info line and is missing in an error
 * (https://kubernetes.io/docs/concepts/cluster-administration/system-logs/#json-log-format).
 */
function inferKlogLevel(text: string): LogLevel {
  if (!/^\{"ts":\d/.test(text)) return noLevel;
  const seen = { caller: false, message: false, behind: '' };
  const end = scanObject(text, 0, (key) => {
    if (seen.message) seen.behind = key;
    seen.message ||= key === 'msg';
    seen.caller ||= key === 'caller';
    return seen.behind !== '';
  });
  if (!seen.caller || !seen.message || (seen.behind === '' && end < 0)) return noLevel;
  return seen.behind === 'v' ? 2 : 4;
}

/** A broken line, or one without a message, is shown unchanged. */
function parseJsonMessage(text: string, head: LogLineHead): LogMessageParts {
  const { end, fields } = readObjectFields(text, 0);
  const isWhole = end >= 0 && skipSpaces(text, end) === text.length;
  const parts = isWhole ? toMessageParts(text, fields, head) : null;
  const record = parts?.message === 'record' && fields.find(({ key, from }) => key === 'record' && text[from] === '{');
  if (!record) return parts ?? { message: text, rest: '' };
  const outer = fields.filter((field) => field !== record && field.key !== 'msg');
  return toMessageParts(text, [...readObjectFields(text, record.from).fields, ...outer], head) ?? parts;
}

const recordLevelPattern = /"record":\{.*?"(?:error_severity|level)":"(\w+)"/;

/** CloudNativePG logs every line of PostgreSQL and PgBouncer as info, with the message "record" and the line inside. */
export function parseRecordLevel(text: string): LogLevel {
  // This runs for every line, and a single character is much faster to find than a word.
  if (text.charCodeAt(0) !== 0x7b || !text.includes('{', 1) || !text.includes('record":{')) return noLevel;
  return parseLogLevel(recordLevelPattern.exec(text)?.[1] ?? '');
}

function readObjectFields(text: string, from: number) {
  let end = -1;
  const fields = collectFields((visit) => {
    end = scanObject(text, from, visit);
  });
  return { end, fields };
}

const maxObjectStartAttempts = 3;

const noTimeOrLevel: TimeAndLevel = { time: null, level: noLevel };

/**
 * Splits off the trailing object, where zap's console encoder puts the fields: `controller failed {"component":
 * "controller-runtime", …}` (controller-runtime, dns-resolve-cache; siderolabs/talos issues 6736, 8836).
 */
export function splitTrailingFields(text: string): LogMessageParts {
  const trimmed = text.trimEnd();
  if (!trimmed.endsWith('}')) return { message: text, rest: '' };
  let at = trimmed.indexOf(' {"');
  for (let tried = 0; at > 0 && tried < maxObjectStartAttempts; tried += 1) {
    const { end, fields } = readObjectFields(trimmed, at + 1);
    if (end === trimmed.length) {
      return { message: trimmed.slice(0, at).trimEnd(), rest: formatLogFields(trimmed, fields, noTimeOrLevel) };
    }
    at = trimmed.indexOf(' {"', at + 1);
  }
  return { message: text, rest: '' };
}
