import { epochTime, isoTimeAt } from './format-time.ts';
import { type Level, levelOf, noLevel } from './level.ts';

/** The message of a line, and the rest. */
export interface Words {
  readonly message: string;
  /** '' if there is none. */
  readonly rest: string;
}

/** The format of a line, detected from its first few hundred characters. */
export interface Head {
  /** ms since the epoch, with fraction; null if the line has none. */
  readonly time: number | null;
  readonly level: Level;
  /** Where the message starts, after the format's prefix. */
  readonly from: number;
  /** Parses the message of the whole line. */
  readonly words: (text: string, head: Head) => Words;
}

/**
 * Helpers to step through a text. JSON, Go (`%q`) and logfmt all write quoted strings between `"`, with backslash
 * escapes.
 */

const quote = 0x22;
const backslash = 0x5c;

/** Offset after the string whose opening quote is at `at`; -1 if it is not closed. */
export function quotedEnd(text: string, at: number): number {
  let close = text.indexOf('"', at + 1);
  while (close >= 0 && isEscaped(text, close)) close = text.indexOf('"', close + 1);
  return close < 0 ? -1 : close + 1;
}

function isEscaped(text: string, at: number): boolean {
  let before = at;
  while (text.charCodeAt(before - 1) === backslash) before -= 1;
  return (at - before) % 2 === 1;
}

export function isQuoted(text: string, at: number): boolean {
  return text.charCodeAt(at) === quote;
}

const escapeSequence = /\\(?:u[0-9a-f]{4}|["\\/'ntrfv])/gi;

/** Must never reach the terminal. The line was sanitised before its escapes were decoded, so check again. */
const unsafe = /[\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}\u2028\u2029]/gu;

/**
 * The text between the quotes with decoded escapes: line ends and tabs become spaces; unsafe characters (controls,
 * bidi, invisible) stay escaped. Unknown escapes stay unchanged.
 */
export function unescaped(inner: string): string {
  if (!inner.includes('\\')) return inner;
  return inner.replace(escapeSequence, readEscape).toWellFormed().replace(unsafe, asEscape);
}

function readEscape(sequence: string): string {
  const letter = sequence.charAt(1);
  if (sequence.length > 2) return String.fromCharCode(Number.parseInt(sequence.slice(2), 16));
  return /[a-z]/i.test(letter) ? ' ' : letter;
}

function asEscape(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  return `\\u{${code.toString(16)}}`;
}

/** Offset of the first non-space character from here on. */
export function behindSpaces(text: string, from: number): number {
  let at = from;
  while (text.charCodeAt(at) === 0x20) at += 1;
  return at;
}

/** Shared by JSON and logfmt lines: key-value pairs, some with known keys. */

/** The value is text[from, to), quotes included. */
interface Field {
  readonly key: string;
  readonly from: number;
  readonly to: number;
}

/** Called for each field in order; return true to stop. */
export type VisitField = (key: string, from: number, to: number) => boolean;

export type TimeAndLevel = { readonly time: number | null; readonly level: Level };

const timeKeys = new Set(['ts', 'time', 'timestamp', '@timestamp']);
const levelKeys = new Set(['level', 'severity', 'lvl']);

/** Talos' syslogd writes `content` (internal/app/syslogd). */
const messageKeys = new Set(['msg', 'message', 'content']);

export function isMessageKey(key: string): boolean {
  return messageKeys.has(key);
}

/** Time and level, if the fields visited by `scan` have them. */
export function timeAndLevel(text: string, scan: (visit: VisitField) => void): TimeAndLevel {
  const found: { time: number | null; level: Level } = { time: null, level: noLevel };
  scan((key, from, to) => {
    if (found.time === null && timeKeys.has(key)) found.time = timeOf(text, from, to);
    else if (found.level === noLevel && levelKeys.has(key)) found.level = fieldLevel(text, key, from, to);
    return found.time !== null && found.level !== noLevel;
  });
  return found;
}

function timeOf(text: string, from: number, to: number): number | null {
  const quotes = isQuoted(text, from) ? 1 : 0;
  const found = isoTimeAt(text, from + quotes);
  if (found !== null && found.end === to - quotes) return found.time;
  return quotes === 1 ? null : epochTime(text.slice(from, to));
}

/** Syslog severities 0 to 7, as Talos' syslogd passes them on (RFC 5424, 6.2.1). */
const syslogLevels: readonly Level[] = [5, 5, 5, 4, 3, 2, 2, 1];

function fieldLevel(text: string, key: string, from: number, to: number): Level {
  if (isQuoted(text, from)) return levelOf(text.slice(from + 1, to - 1));
  // Numeric `level` values mean something different in every library.
  if (key === 'severity' && to - from === 1) return syslogLevels[text.charCodeAt(from) - 48] ?? noLevel;
  return levelOf(text.slice(from, to));
}

/** The text of a line with these fields; null if none of them is its message. */
export function fieldWords(text: string, fields: readonly Field[], head: TimeAndLevel): Words | null {
  const message =
    fields.find(({ key }) => key !== 'content' && isMessageKey(key)) ?? fields.find(({ key }) => isMessageKey(key));
  if (message === undefined) return null;
  const others = fields.filter((field) => field !== message);
  return { message: valueText(text, message), rest: fieldsText(text, others, head) };
}

/**
 * `key=value` for each field except the ones used for time and level. The caller comes last, because users rarely need
 * it.
 */
export function fieldsText(text: string, fields: readonly Field[], head: TimeAndLevel): string {
  const { time, level } = head;
  const timeField = fields.find(
    ({ key, from, to }) => time !== null && timeKeys.has(key) && timeOf(text, from, to) === time,
  );
  const levelField = fields.find(
    ({ key, from, to }) => level !== noLevel && levelKeys.has(key) && fieldLevel(text, key, from, to) === level,
  );
  const others = fields.filter((field) => field !== timeField && field !== levelField);
  const [rest, callers] = [false, true].map((isCaller) => others.filter(({ key }) => (key === 'caller') === isCaller));
  return [...(rest ?? []), ...(callers ?? [])].map((field) => fieldText(text, field)).join(' ');
}

function valueText(text: string, { from, to }: Field): string {
  return isQuoted(text, from) ? unescaped(text.slice(from + 1, to - 1)) : text.slice(from, to);
}

/** Values keep quotes and escapes that carry meaning. */
function fieldText(text: string, { key, from, to }: Field): string {
  const inner = isQuoted(text, from) ? text.slice(from + 1, to - 1) : '';
  return `${key}=${/^[^\s"\\=]+$/.test(inner) ? inner : text.slice(from, to)}`;
}

/** Collects all fields that `scan` visits. */
export function collectFields(scan: (visit: VisitField) => void): readonly Field[] {
  const fields: Field[] = [];
  scan((key, from, to) => {
    fields.push({ key, from, to });
    return false;
  });
  return fields;
}
