import { parseEpochTime, parseIsoTime } from './format-time.ts';
import { type LogLevel, noLevel, parseLogLevel } from './level.ts';

export interface LogMessageParts {
  readonly message: string;
  /** The fields that follow the message, or '' if there are none. */
  readonly rest: string;
}

/** Captures the key and the value of each field in `rest`. */
export const logFieldPattern = /(?:^| )([\w.@/-]{1,60})=((?:"(?:[^"\\]|\\.)*"|[^\s"])+)/g;

/** The format of a line, detected from its first few hundred characters. */
export interface LogLineHead {
  /** The time in fractional epoch milliseconds, or null if the line has none. */
  readonly time: number | null;
  readonly level: LogLevel;
  /** The offset at which the message starts, after the format's prefix. */
  readonly from: number;
  /** Parses the message of the whole line. */
  readonly readMessage: (text: string, head: LogLineHead) => LogMessageParts;
}

/** JSON, Go (`%q`) and logfmt all write strings between double quotes, with backslash escapes. */

const quoteCharCode = 0x22;
const backslashCharCode = 0x5c;

/** Returns the offset after the string whose opening quote is at `at`, or -1 if it is not closed. */
export function findQuotedEnd(text: string, at: number): number {
  let close = text.indexOf('"', at + 1);
  while (close >= 0 && isEscaped(text, close)) close = text.indexOf('"', close + 1);
  return close < 0 ? -1 : close + 1;
}

function isEscaped(text: string, at: number): boolean {
  let before = at;
  while (text.charCodeAt(before - 1) === backslashCharCode) before -= 1;
  return (at - before) % 2 === 1;
}

export function isQuoteAt(text: string, at: number): boolean {
  return text.charCodeAt(at) === quoteCharCode;
}

const escapeSequencePattern = /\\(?:u[0-9a-f]{4}|["\\/'ntrfv])/gi;

/** These must never reach the terminal. Decoding escapes can bring them back into a sanitised line. */
const unsafeCharPattern = /[\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}\u2028\u2029]/gu;

/**
 * Decodes the text between quotes. Line ends and tabs become spaces, unsafe characters (control, bidi and invisible
 * ones) stay escaped, and unknown escapes stay unchanged.
 */
export function decodeEscapes(inner: string): string {
  if (!inner.includes('\\')) return inner;
  return inner.replace(escapeSequencePattern, decodeEscape).toWellFormed().replace(unsafeCharPattern, escapeCharacter);
}

function decodeEscape(sequence: string): string {
  const letter = sequence.charAt(1);
  if (sequence.length > 2) return String.fromCharCode(Number.parseInt(sequence.slice(2), 16));
  return /[a-z]/i.test(letter) ? ' ' : letter;
}

function escapeCharacter(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  return `\\u{${code.toString(16)}}`;
}

export function skipSpaces(text: string, from: number): number {
  let at = from;
  while (text.charCodeAt(at) === 0x20) at += 1;
  return at;
}

/** A key-value pair of a JSON or logfmt line. The value is text[from, to), including its quotes. */
interface FieldRange {
  readonly key: string;
  readonly from: number;
  readonly to: number;
}

/** Called for each field in order, and returns true to stop. */
export type FieldVisitor = (key: string, from: number, to: number) => boolean;

export type TimeAndLevel = { readonly time: number | null; readonly level: LogLevel };

const timeKeys = new Set(['ts', 'time', 'timestamp', '@timestamp']);
const levelKeys = new Set([
  'level',
  'severity',
  'lvl',
  'levelname',
  'level_name',
  'log.level',
  '@level',
  '@l',
  'Level',
  'LogLevel',
]);

/** Talos' syslogd writes `content` (internal/app/syslogd). */
const messageKeys = new Set(['msg', 'message', 'Message', '@message', '@m', '@mt', 'content']);

export function isMessageKey(key: string): boolean {
  return messageKeys.has(key);
}

export function scanTimeAndLevel(text: string, scan: (visit: FieldVisitor) => void): TimeAndLevel {
  const parsed: { time: number | null; level: LogLevel } = { time: null, level: noLevel };
  scan((key, from, to) => {
    if (parsed.time === null && timeKeys.has(key)) parsed.time = parseTimeField(text, from, to);
    else if (parsed.level === noLevel && levelKeys.has(key)) parsed.level = parseLevelField(text, key, from, to);
    return parsed.time !== null && parsed.level !== noLevel;
  });
  return parsed;
}

function parseTimeField(text: string, from: number, to: number): number | null {
  const quotes = isQuoteAt(text, from) ? 1 : 0;
  const parsed = parseIsoTime(text, from + quotes);
  if (parsed !== null && parsed.end === to - quotes) return parsed.time;
  return quotes === 1 ? null : parseEpochTime(text.slice(from, to));
}

/** Maps the syslog severities 0 to 7, which Talos' syslogd passes on (RFC 5424, 6.2.1). */
const syslogLevels: readonly LogLevel[] = [5, 5, 5, 4, 3, 2, 2, 1];

const pinoLevels: readonly LogLevel[] = [1, 1, 2, 3, 4, 5];

function parseLevelField(text: string, key: string, from: number, to: number): LogLevel {
  if (isQuoteAt(text, from)) return parseLogLevel(text.slice(from + 1, to - 1));
  // pino and Bunyan count from 10 to 60. Other numbers mean something different in every library.
  if (key === 'level' && to - from === 2 && text[to - 1] === '0')
    return pinoLevels[text.charCodeAt(from) - 49] ?? noLevel;
  if (key === 'severity' && to - from === 1) return syslogLevels[text.charCodeAt(from) - 48] ?? noLevel;
  return parseLogLevel(text.slice(from, to));
}

/** Returns null if none of the fields is the message. */
export function toMessageParts(
  text: string,
  fields: readonly FieldRange[],
  head: TimeAndLevel,
): LogMessageParts | null {
  const message =
    fields.find(({ key }) => key !== 'content' && isMessageKey(key)) ?? fields.find(({ key }) => isMessageKey(key));
  if (message === undefined) return null;
  const others = fields.filter((field) => field !== message);
  return { message: decodeFieldValue(text, message), rest: formatLogFields(text, others, head) };
}

/** What failed and why must not be pushed off the screen, and the caller is rarely needed. */
function getFieldRank({ key }: FieldRange): number {
  return key === 'controller' || key === 'err' || key === 'error' ? -1 : Number(key === 'caller');
}

/** Formats all fields except time and level as `key=value`. */
export function formatLogFields(text: string, fields: readonly FieldRange[], head: TimeAndLevel): string {
  const { time, level } = head;
  const timeField = fields.find(
    ({ key, from, to }) => time !== null && timeKeys.has(key) && parseTimeField(text, from, to) === time,
  );
  const levelField = fields.find(
    ({ key, from, to }) => level !== noLevel && levelKeys.has(key) && parseLevelField(text, key, from, to) === level,
  );
  const others = fields.filter((field) => field !== timeField && field !== levelField);
  return others
    .sort((a, b) => getFieldRank(a) - getFieldRank(b))
    .map((field) => formatField(text, field))
    .join(' ');
}

function decodeFieldValue(text: string, { from, to }: FieldRange): string {
  return isQuoteAt(text, from) ? decodeEscapes(text.slice(from + 1, to - 1)) : text.slice(from, to);
}

/** The quotes are dropped unless the value is empty or contains a space, a quote, a backslash or "=". */
function formatField(text: string, { key, from, to }: FieldRange): string {
  const inner = isQuoteAt(text, from) ? text.slice(from + 1, to - 1) : '';
  return `${key}=${/^[^\s"\\=]+$/.test(inner) ? inner : text.slice(from, to)}`;
}

export function collectFields(scan: (visit: FieldVisitor) => void): readonly FieldRange[] {
  const fields: FieldRange[] = [];
  scan((key, from, to) => {
    fields.push({ key, from, to });
    return false;
  });
  return fields;
}
