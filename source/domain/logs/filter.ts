import type { Level } from './level.ts';
import { readRegex } from './regex.ts';

/** A search for plain text, or for a /regular expression/ between slashes. */
export interface Pattern {
  /** The regex is global and multiline, so one run searches many lines. Set `lastIndex` before each use. */
  readonly regex: RegExp;
  /** Whether the regex expects lower-case text (see `prepareSearchText`). */
  readonly needsLowerCase: boolean;
  /** The length of the search text, or 0 for a regular expression. */
  readonly length: number;
}

interface Problem {
  /** The sentence has no initial capital and no full stop. */
  readonly problem: string;
}

/** Parses typed input, or returns null if it is empty. Without capitals, case is ignored ("smart case"). */
export function readPattern(text: string): Pattern | Problem | null {
  if (!text.startsWith('/')) return textPattern(text);
  if (!/^\/(?:[^\\]|\\.)*\/$/su.test(text)) {
    return { problem: 'the regular expression is not finished: a / is missing at the end' };
  }
  if (text === '//') return { problem: 'the regular expression is empty' };
  return regexPattern(text.slice(1, -1));
}

/** `source` is given without slashes. */
export function regexPattern(source: string): Pattern | Problem {
  const read = readRegex(source);
  if ('problem' in read) return read;
  return { regex: read.regex, needsLowerCase: !read.isCaseSensitive, length: 0 };
}

/** Searches for the literal text, even if it has slashes. Returns null for an empty text. */
export function textPattern(text: string): Pattern | null {
  if (text === '') return null;
  const escaped = text.replace(/[\\^$.*+?()[\]{}|/]/gu, '\\$&');
  // Text without alternatives cannot backtrack, so V8's own case-insensitive mode is safe here.
  const flags = /\p{Lu}/u.test(text) ? 'gm' : 'gim';
  return { regex: new RegExp(escaped, flags), needsLowerCase: false, length: text.length };
}

/** Converts the text to the form that the pattern's regex expects, without changing any offsets. */
export function prepared({ needsLowerCase: lowers }: Pattern, text: string): string {
  if (!lowers) return text;
  // Lower-casing turns İ into two characters and K (Kelvin) into an ASCII letter, so leave both unchanged.
  return /[\u0130\u212a]/u.test(text)
    ? text.replace(/[^\u0130\u212a]+/gu, (part) => part.toLowerCase())
    : text.toLowerCase();
}

export function matches(pattern: Pattern, line: string): boolean {
  pattern.regex.lastIndex = 0;
  return pattern.regex.test(prepared(pattern, line));
}

/** Returns UTF-16 offsets. A range is never empty and never splits a character. */
export function findIn(pattern: Pattern, line: string): readonly { readonly from: number; readonly to: number }[] {
  const ranges: { from: number; to: number }[] = [];
  for (const match of prepared(pattern, line).matchAll(pattern.regex)) {
    if (match[0] === '') continue;
    const from = match.index - (isInside(line, match.index) ? 1 : 0);
    const end = match.index + match[0].length;
    const to = end + (isInside(line, end) ? 1 : 0);
    const last = ranges.at(-1);
    if (last !== undefined && from < last.to) last.to = to;
    else ranges.push({ from, to });
  }
  return ranges;
}

function isInside(text: string, offset: number): boolean {
  return offset > 0 && offset < text.length && (text.codePointAt(offset - 1) ?? 0) > 0xffff;
}

export interface LogFilter {
  /** A line must match all of these patterns. */
  readonly include: readonly Pattern[];
  /** A line must match none of these patterns. */
  readonly exclude: readonly Pattern[];
  /** The minimum severity, where 0 shows all lines. A line without a level is below every other level. */
  readonly level: Level;
  /** Hides the served requests in the log of machined (see `isServedRequest`). */
  readonly hidesRequests?: boolean;
}

export interface LineTest extends LogFilter {
  /** The most selective pattern, which is scanned for first. It is null if no pattern is required. */
  readonly scan: Pattern | null;
}

/** The result accepts the lines that pass the filter and match the search, if there is one. */
export function compileLogFilter(filter: LogFilter, search: Pattern | null): LineTest {
  const all = search === null ? filter.include : [...filter.include, search];
  const [scan, ...include] = [...all].sort((a, b) => b.length - a.length);
  return { ...filter, include, scan: scan ?? null };
}

/** A token is an optional "-" followed by "quoted text", a /regular expression/ or a word. */
const part = /(-(?=[^\s]))?(?:"([^"]*)("?)|(\/(?:[^\\]|\\.)*?\/(?=\s|$)|\/.*)|(\S+))/gsu;

/**
 * Parses the filter syntax: `etcd "two words" /reg.*exp/ -not -/not.*this/`. A line must match all includes and no
 * exclude.
 */
export function readFilter(text: string): Pick<LogFilter, 'include' | 'exclude'> | Problem {
  const include: Pattern[] = [];
  const exclude: Pattern[] = [];
  for (const [, minus, quoted, quote, regex, word] of text.matchAll(part)) {
    if (quote === '') return { problem: 'the quoted text is not finished: a " is missing at the end' };
    const pattern = quoted === undefined ? readPattern(regex ?? word ?? '') : textPattern(quoted);
    if (pattern === null) continue;
    if ('problem' in pattern) return pattern;
    (minus === undefined ? include : exclude).push(pattern);
  }
  return { include, exclude };
}
