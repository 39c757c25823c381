import type { LogLevel } from './level.ts';
import { parseUserRegex } from './regex.ts';

/** A search for plain text, or for a /regular expression/ between slashes. */
export interface SearchPattern {
  /** The regex is global and multiline, so one run searches many lines. Set `lastIndex` before each use. */
  readonly regex: RegExp;
  /** Whether the regex expects lower-case text (see `prepareSearchText`). */
  readonly needsLowerCase: boolean;
  /** The length of the search text, or 0 for a regular expression. */
  readonly length: number;
}

interface PatternError {
  /** The sentence has no initial capital and no full stop. */
  readonly problem: string;
}

/** Parses typed input, or returns null if it is empty. Without capitals, case is ignored ("smart case"). */
export function parseSearch(text: string): SearchPattern | PatternError | null {
  if (!text.startsWith('/')) return compileTextSearch(text);
  if (!/^\/(?:[^\\]|\\.)*\/$/su.test(text)) {
    return { problem: 'the regular expression is not finished: a / is missing at the end' };
  }
  if (text === '//') return { problem: 'the regular expression is empty' };
  return compileRegexSearch(text.slice(1, -1));
}

/** `source` is given without slashes. */
export function compileRegexSearch(source: string): SearchPattern | PatternError {
  const read = parseUserRegex(source);
  if ('problem' in read) return read;
  return { regex: read.regex, needsLowerCase: !read.isCaseSensitive, length: 0 };
}

/** Searches for the literal text, even if it has slashes. Returns null for an empty text. */
export function compileTextSearch(text: string): SearchPattern | null {
  if (text === '') return null;
  const escaped = text.replace(/[\\^$.*+?()[\]{}|/]/gu, '\\$&');
  // Literal text cannot cause backtracking, so V8's own case-insensitive mode is safe here.
  const flags = /\p{Lu}/u.test(text) ? 'gm' : 'gim';
  return { regex: new RegExp(escaped, flags), needsLowerCase: false, length: text.length };
}

/** Converts the text to the form that the pattern's regex expects, without changing any offsets. */
export function prepareSearchText({ needsLowerCase }: SearchPattern, text: string): string {
  if (!needsLowerCase) return text;
  // Lower-casing turns İ into two characters and K (Kelvin) into an ASCII letter, so leave both unchanged.
  return /[\u0130\u212a]/u.test(text)
    ? text.replace(/[^\u0130\u212a]+/gu, (part) => part.toLowerCase())
    : text.toLowerCase();
}

export function matchesSearch(pattern: SearchPattern, line: string): boolean {
  pattern.regex.lastIndex = 0;
  return pattern.regex.test(prepareSearchText(pattern, line));
}

/** Returns UTF-16 offsets. A range is never empty and never splits a character. */
export function findMatchRanges(
  pattern: SearchPattern,
  line: string,
): readonly { readonly from: number; readonly to: number }[] {
  const ranges: { from: number; to: number }[] = [];
  pattern.regex.lastIndex = 0;
  for (const match of prepareSearchText(pattern, line).matchAll(pattern.regex)) {
    if (match[0] === '') continue;
    const from = match.index - (isInsideSurrogatePair(line, match.index) ? 1 : 0);
    const end = match.index + match[0].length;
    const to = end + (isInsideSurrogatePair(line, end) ? 1 : 0);
    const last = ranges.at(-1);
    if (last !== undefined && from < last.to) last.to = to;
    else ranges.push({ from, to });
  }
  return ranges;
}

function isInsideSurrogatePair(text: string, offset: number): boolean {
  return offset > 0 && offset < text.length && (text.codePointAt(offset - 1) ?? 0) > 0xffff;
}

export interface LogFilter {
  readonly include: readonly SearchPattern[];
  readonly exclude: readonly SearchPattern[];
  /** The minimum severity, where 0 shows all lines. A line without a level is below every other level. */
  readonly level: LogLevel;
  /** Hides the served requests in the log of machined (see `isServedRequest`). */
  readonly hidesRequests?: boolean;
}

export interface CompiledLogFilter extends LogFilter {
  /** The most selective pattern, which is scanned for first. It is null if no pattern is required. */
  readonly scan: SearchPattern | null;
}

/** The result accepts the lines that pass the filter and match the search, if there is one. */
export function compileLogFilter(filter: LogFilter, search: SearchPattern | null): CompiledLogFilter {
  const all = search === null ? filter.include : [...filter.include, search];
  const [scan, ...include] = [...all].sort((a, b) => b.length - a.length);
  return { ...filter, include, scan: scan ?? null };
}

/** A token is an optional "-" followed by "quoted text", a /regular expression/ or a word. */
const filterTokenPattern = /(-(?=[^\s]))?(?:"([^"]*)("?)|(\/(?:[^\\]|\\.)*?\/(?=\s|$)|\/.*)|(\S+))/gsu;

/**
 * Parses the filter syntax: `etcd "two words" /reg.*exp/ -not -/not.*this/`. A line must match all includes and no
 * exclude.
 */
export function parseLogFilter(text: string): Pick<LogFilter, 'include' | 'exclude'> | PatternError {
  const include: SearchPattern[] = [];
  const exclude: SearchPattern[] = [];
  for (const [, minus, quoted, quote, regex, word] of text.matchAll(filterTokenPattern)) {
    if (quote === '') return { problem: 'the quoted text is not finished: a " is missing at the end' };
    const pattern = quoted === undefined ? parseSearch(regex ?? word ?? '') : compileTextSearch(quoted);
    if (pattern === null) continue;
    if ('problem' in pattern) return pattern;
    (minus === undefined ? include : exclude).push(pattern);
  }
  return { include, exclude };
}
