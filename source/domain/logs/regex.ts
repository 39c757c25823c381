/** Matches one escape, inside or outside a character class. */
const escapePattern = /\\(?:x[0-9a-f]{2}|u[0-9a-f]{4}|u\{[0-9a-f]{1,6}\}|[pP]\{[^}]*\}|c[a-z]|k<|.)/gisu;

/** These escapes come from grep, Perl or Go. JavaScript would search for the plain letters and find nothing. */
const unsupportedEscapes: readonly (readonly [RegExp, (text: string) => string])[] = [
  [/^\\p/iu, (text) => `Unicode classes such as ${text} are not supported; list the letters, e.g. [a-zà-ÿ]`],
  [/^\\[<>]$/u, (text) => `${text} is not supported; use \\b for the start or end of a word`],
  [/^\\[xu]$/u, (text) => `invalid regular expression: ${text} needs a character code, e.g. \\x41`],
  [/^\\[AzZ]$/u, (text) => `${text} is not supported; use ^ and $ for the start and end of a line`],
  [/^\\[a-z]$/iu, (text) => `invalid regular expression: ${text} has no meaning`],
];

/** These one-letter escapes mean the same in JavaScript. */
const supportedEscapePattern = /^\\[bBdDsSwWfnrtv]$/u;

const posixClassPattern = /^\[.*\[:\^?[a-z]+:\]$/u;

/** Returns a message if a token would not mean what the user expects, or else null. */
function findUnsupportedSyntax(part: string): string | null {
  if (posixClassPattern.test(part)) {
    const name = part.slice(part.indexOf('[:'));
    return `classes such as ${name} are not supported; write the characters, e.g. [a-z0-9]`;
  }
  if (/^\{,\d+\}$/u.test(part)) return `a count needs a minimum: write {0${part.slice(1)}`;
  for (const text of part.startsWith('\\') || part.startsWith('[') ? (part.match(escapePattern) ?? []) : []) {
    if (supportedEscapePattern.test(text)) continue;
    const [, describe] = unsupportedEscapes.find(([form]) => form.test(text)) ?? [];
    if (describe) return describe(text);
  }
  return null;
}

/** Replaces character codes with the letters themselves, so that case handling applies to them too. */
function decodeCharCodes(part: string): string {
  return part.replace(escapePattern, (text) => {
    const [, code] = /^\\[xu]\{?([0-9a-f]+)\}?$/iu.exec(text) ?? [];
    if (code === undefined) return text;
    const point = Number.parseInt(code, 16);
    if (point > 0x10ffff) return text;
    const letter = String.fromCodePoint(point);
    if (/\p{L}/u.test(letter) || point > 0xffff) return letter;
    return `\\u${code.padStart(4, '0').slice(-4)}`;
  });
}

/** A user's regular expression, prepared for multi-line text. */
export interface LineRegex {
  /** The regex is global and multiline. For case-insensitive searches, it expects lower-case text. */
  readonly regex: RegExp;
  readonly isCaseSensitive: boolean;
}

/** A token is the start of a group, an escape, a class, a count or a character. */
const regexTokenPattern =
  /\(\?(?:<?[=!]|<[^>]*>|[a-z-]*[:)])|\\(?:x[0-9a-f]{2}|u[0-9a-f]{4}|u\{[0-9a-f]{1,6}\}|p\{[^}]*\}|c[a-z]|k<|.)|\[(?:\\.|[^\]\\])*\]|\{\d+(?:,\d*)?\}\??|\{,\d+\}|./gisuy;

const lookaroundMessage = 'look-around and back-references are not supported, because they can take forever';
const modifiersMessage = 'modifiers such as (?i) are not supported; lower-case letters match capitals too';
const tooLargeMessage = 'the regular expression is too large; use counts up to 16';
/** The limit applies after repeats are written out, because the linear engine may try the whole regex at each step. */
const maxExpandedLength = 2000;
/** V8's linear engine does not accept repeat counts above this. */
const maxRepeatCount = 16;

/**
 * Parses a regular expression in JavaScript syntax, without flags. Ignores case unless it has a capital letter. Refuses
 * what no engine can match in linear time, so that V8's linear engine (see
 * `--enable-experimental-regexp-engine-on-excessive-backtracks`) can always take over. Also refuses syntax that
 * JavaScript reads differently from grep, because it would find nothing.
 */
export function parseUserRegex(source: string): LineRegex | { readonly problem: string } {
  const typed = source.match(regexTokenPattern) ?? [];
  if (typed.some((text) => /^\(\?[a-z-]+[:)]$/iu.test(text))) return { problem: modifiersMessage };
  const valid = compileRegex(source);
  if (!(valid instanceof RegExp)) return valid;
  if (typed.some(isLookaroundOrBackref)) return { problem: lookaroundMessage };
  const problem = typed.map(findUnsupportedSyntax).find((one) => one !== null);
  if (problem) return { problem };
  const tokens = typed.map(decodeCharCodes);
  const isCaseSensitive = tokens.some(hasCapital);
  const text = rewriteTokens(isCaseSensitive ? tokens : tokens.map(addLowerCaseMembers));
  if (text === null || text.length > maxExpandedLength || !canRunInLinearTime(text))
    return { problem: tooLargeMessage };
  const regex = compileRegex(text);
  if (!(regex instanceof RegExp)) return regex;
  return { regex, isCaseSensitive };
}

function compileRegex(source: string): RegExp | { readonly problem: string } {
  try {
    const regex = new RegExp(source, 'gm');
    // V8 compiles on first use, separately for each string encoding, and may only then find the regex too large.
    for (const text of ['a', '\u2026']) {
      regex.lastIndex = 0;
      regex.test(text);
    }
    return regex;
  } catch (error) {
    // Only the reason is taken from V8's message, because the screen already shows the expression.
    const [, reason] = /: ([^:]*)$/.exec(String(error)) ?? [];
    return { problem: `invalid regular expression: ${(reason ?? 'not understood').toLowerCase()}` };
  }
}

function isLookaroundOrBackref(text: string): boolean {
  return /^(?:\(\?<?[=!]|\\[1-9]|\\k<)/u.test(text);
}

function hasCapital(text: string): boolean {
  if (text.startsWith('(?') || text.startsWith('\\')) return false;
  return /\p{Lu}/u.test(text.replace(/\\(?:x[0-9a-f]{2}|u[0-9a-f]{4}|c[a-z]|.)/gisu, ''));
}

/** A hyphen at the end of the class is escaped first, or it would form a range with the first new member. */
function addMembers(characterClass: string, members: string): string {
  return `${characterClass.slice(0, -1).replace(/\\.|-$/gsu, (part) => (part === '-' ? '\\-' : part))}${members}]`;
}

/** These are the Latin, Greek and Cyrillic capitals, without İ, which `prepareSearchText` leaves unchanged. */
const capitals = String.fromCharCode(...Array(0x530).keys()).replace(/\P{Lu}|\u0130/gu, '');

/** A range such as [.-_] spans capitals without naming one. The text is in lower case, so it needs those letters too. */
function addLowerCaseMembers(token: string): string {
  const pattern = token.startsWith('[') ? compileRegex(token) : null;
  if (!(pattern instanceof RegExp)) return token;
  const isMember = (letter: string): boolean => (letter.search(pattern) === 0) !== token.startsWith('[^');
  const letters = [...capitals].filter(isMember).map((capital) => capital.toLowerCase());
  return addMembers(token, letters.filter((letter) => !isMember(letter)).join(''));
}

/** Rewrites the regex so that it never matches across line ends, and splits large repeat counts of single tokens. */
function rewriteTokens(tokens: readonly string[]): string | null {
  const parts: string[] = [];
  for (const text of tokens) {
    const atom = parts.at(-1);
    const count = /^\{(\d+)(,(\d*))?\}(\??)$/u.exec(text);
    if (count === null || atom === undefined || atom === ')') {
      parts.push(restrictToLine(text));
      continue;
    }
    const [, min = '', range, max, lazy = ''] = count;
    const repeated = expandRepeat(atom, Number(min), parseMaxCount(min, range, max), lazy);
    if (repeated === null) return null;
    parts[parts.length - 1] = repeated;
  }
  return parts.join('');
}

function parseMaxCount(min: string, range: string | undefined, max: string | undefined): number {
  if (range === undefined) return Number(min);
  return max === undefined || max === '' ? Number.POSITIVE_INFINITY : Number(max);
}

function expandRepeat(atom: string, min: number, max: number, lazy: string): string | null {
  const more = max - min;
  if (min * atom.length > maxExpandedLength || (more > maxRepeatCount && max !== Number.POSITIVE_INFINITY)) return null;
  const always = min > maxRepeatCount ? atom.repeat(min) : `${atom}{${min}}`;
  if (more === 0) return always;
  return always + atom + (max === Number.POSITIVE_INFINITY ? '*' : `{0,${more}}`) + lazy;
}

/**
 * The characters of \s, \W and \D without the line feed, for use inside [ ]. Each list ends with a range, so that a
 * following "-" stays literal.
 */
const singleLineClasses: Readonly<Record<string, string>> = {
  '\\s': '\\t\\v\\f\\r \\xa0\\u1680\\u2028\\u2029\\u202f\\u205f\\u3000\\ufeff\\u2000-\\u200a',
  '\\W': '\\0-\\x09\\x60\\x0b-\\x2f\\x3a-\\x40\\x5b-\\x5e\\x7b-\\uffff',
  '\\D': '\\0-\\x09\\x0b-\\x2f\\x3a-\\uffff',
};

/** Keeps a match from running past the line end, which is slow. Groups become non-capturing, as captures are unused. */
function restrictToLine(text: string): string {
  if (text === '(' || text.startsWith('(?<')) return '(?:';
  const members = singleLineClasses[text];
  if (members !== undefined) return `[${members}]`;
  if (text.startsWith('[^')) return addMembers(text, '\\n');
  // Next to a hyphen, the written-out members could become one end of a range.
  if (text.startsWith('[') && !/-\\[sWD]|\\[sWD]-[^\]]/u.test(text)) {
    return text.replace(/\\./gsu, (part) => singleLineClasses[part] ?? part);
  }
  // A surrogate pair is grouped so that a count after it applies to both halves.
  return (text.codePointAt(0) ?? 0) > 0xffff ? `(?:${text})` : text;
}

/** Also returns true if V8's linear engine is not enabled, because then this cannot be checked. */
function canRunInLinearTime(source: string): boolean {
  return !canCompile('a', 'l') || canCompile(source, 'gml');
}

function canCompile(source: string, flags: string): boolean {
  try {
    return new RegExp(source, flags) instanceof RegExp;
  } catch {
    return false;
  }
}
