import {
  behindSpaces,
  collectFields,
  fieldsText,
  type Head,
  isQuoted,
  type LogMessageParts,
  quotedEnd,
  type TimeAndLevel,
  timeAndLevel,
  toMessageParts,
  type VisitField,
} from './format-fields.ts';
import { type Level, noLevel } from './level.ts';

/** Parses JSON lines from zap (etcd), from the kubelet if so configured, and from Talos' syslogd. */

/** Returns the offset after the object at `from`, or -1 if it is broken or cut off, or the visitor stopped. */
function scanObject(text: string, from: number, visit: VisitField): number {
  let at = behindSpaces(text, from + 1);
  if (text[at] === '}') return at + 1;
  while (isQuoted(text, at)) {
    const keyEnd = quotedEnd(text, at);
    const colon = keyEnd < 0 ? -1 : behindSpaces(text, keyEnd);
    if (text[colon] !== ':') return -1;
    const value = behindSpaces(text, colon + 1);
    const end = valueEnd(text, value);
    if (end < 0 || visit(text.slice(at + 1, keyEnd - 1), value, end)) return -1;
    const next = behindSpaces(text, end);
    if (text[next] === '}') return next + 1;
    if (text[next] !== ',') return -1;
    at = behindSpaces(text, next + 1);
  }
  return -1;
}

function valueEnd(text: string, from: number): number {
  if (isQuoted(text, from)) return quotedEnd(text, from);
  return text[from] === '{' || text[from] === '[' ? nestedEnd(text, from) : findLiteralEnd(text, from);
}

/** Handles numbers, true, false and null. One that ends the text is rejected, because it may be cut off. */
function findLiteralEnd(text: string, from: number): number {
  let at = from;
  while (at < text.length && !', }]"{[:'.includes(text.charAt(at))) at += 1;
  return at === from || at === text.length ? -1 : at;
}

function nestedEnd(text: string, from: number): number {
  let depth = 0;
  let at = from;
  while (at < text.length) {
    const character = text.charAt(at);
    if (character === '"') {
      at = quotedEnd(text, at);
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
export function jsonHead(text: string): Head {
  const parsed = timeAndLevel(text, (visit) => scanObject(text, 0, visit));
  const level = parsed.level === noLevel ? verbosityLevel(text) : parsed.level;
  return { time: parsed.time, level, from: 0, words: parseJsonMessage };
}

/**
 * klog's JSON has no level (see siderolabs/talos issues 7377 and 8049). Instead, `v` directly follows the message of an
 * info line and is missing in an error
 * (https://kubernetes.io/docs/concepts/cluster-administration/system-logs/#json-log-format).
 */
function verbosityLevel(text: string): Level {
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
function parseJsonMessage(text: string, head: Head): LogMessageParts {
  const { end, fields } = readObject(text, 0);
  const isWhole = end >= 0 && behindSpaces(text, end) === text.length;
  return (isWhole ? toMessageParts(text, fields, head) : null) ?? { message: text, rest: '' };
}

function readObject(text: string, from: number) {
  let end = -1;
  const fields = collectFields((visit) => {
    end = scanObject(text, from, visit);
  });
  return { end, fields };
}

const triedPlaces = 3;

const nothingRead: TimeAndLevel = { time: null, level: noLevel };

/**
 * Splits off the trailing object, where zap's console encoder puts the fields: `controller failed {"component":
 * "controller-runtime", …}` (controller-runtime, dns-resolve-cache; siderolabs/talos issues 6736, 8836).
 */
export function splitFields(text: string): LogMessageParts {
  const trimmed = text.trimEnd();
  if (!trimmed.endsWith('}')) return { message: text, rest: '' };
  let at = trimmed.indexOf(' {"');
  for (let tried = 0; at > 0 && tried < triedPlaces; tried += 1) {
    const { end, fields } = readObject(trimmed, at + 1);
    if (end === trimmed.length) {
      return { message: trimmed.slice(0, at).trimEnd(), rest: fieldsText(trimmed, fields, nothingRead) };
    }
    at = trimmed.indexOf(' {"', at + 1);
  }
  return { message: text, rest: '' };
}
