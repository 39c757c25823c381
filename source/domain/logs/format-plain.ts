import { type LogLineHead, type LogMessageParts, skipSpaces } from './format-fields.ts';
import { splitTrailingFields } from './format-json.ts';
import { type ParsedTime, parseGoLogTime, parseIsoTime } from './format-time.ts';
import { type LogLevel, noLevel, parseLogLevel } from './level.ts';

/**
 * Parses text with an optional leading time and level. This covers Go's log package (machined, apid, trustd), zap's
 * console encoder (controller-runtime, dns-resolve-cache), CoreDNS, events and anything else.
 */

export function parsePlainHead(head: string): LogLineHead {
  const time = parseLeadingTime(head);
  const at = time === null ? 0 : time.end;
  const word = parseLeadingLevel(head, at);
  return {
    time: time === null ? null : time.time,
    level: word === null ? findLevelAfterPrefix(head, at) : word.level,
    from: word === null ? at : word.end,
    readMessage: parsePlainMessage,
  };
}

const talosPrefix = '[talos] ';

/**
 * The time may be in brackets. In a container, machined writes `[talos] 2024/12/09 14:47:33 …` (siderolabs/talos issue
 * 9902).
 */
function parseLeadingTime(text: string): ParsedTime | null {
  const isBracketed = text.charCodeAt(0) === 0x5b;
  if (isBracketed && text.startsWith(talosPrefix))
    return skipTimeSuffix(text, parseGoLogTime(text, talosPrefix.length), 0);
  const from = isBracketed ? 1 : 0;
  const parsed = parseIsoTime(text, from) ?? parseGoLogTime(text, from);
  if (parsed === null || !isBracketed) return skipTimeSuffix(text, parsed, 0);
  return text[parsed.end] === ']' ? skipTimeSuffix(text, parsed, 1) : null;
}

/** Moves `end` past any bracket, colon and spaces that follow the time. */
function skipTimeSuffix(text: string, parsed: ParsedTime | null, bracket: number): ParsedTime | null {
  if (parsed === null) return null;
  const end = parsed.end + bracket;
  return { time: parsed.time, end: skipSpaces(text, text[end] === ':' ? end + 1 : end) };
}

const maxLevelNameLength = 12;

/** Accepts `[info]` and `error:` in any case, but a bare `INFO` only in capitals, as "info" may start a sentence. */
function parseLeadingLevel(text: string, at: number): { readonly level: LogLevel; readonly end: number } | null {
  const isBracketed = text.charCodeAt(at) === 0x5b;
  const from = isBracketed ? at + 1 : at;
  const to = findWordEnd(text, from);
  if (to === from) return null;
  const level = parseLogLevel(text.slice(from, to));
  if (level === noLevel) return null;
  if (isBracketed) {
    return text[to] === ']' ? { level, end: skipSpaces(text, to + (text[to + 1] === ':' ? 2 : 1)) } : null;
  }
  const end = text[to] === ':' ? to + 1 : to;
  if (end < text.length && text[end] !== ' ') return null;
  const isPlain = end === to && text.slice(from, to) !== text.slice(from, to).toUpperCase();
  return isPlain ? null : { level, end: skipSpaces(text, end) };
}

/** Matches what applications write before the level: a number or time, a zone, `[thread]` or ` - logger - `. */
const prefixFieldPattern = /(?:\[[^\]]{0,60}\]:?|\[?\d[\w:.,+/-]{0,40}|UTC\b|- [\w.]{1,60} -|[DIWEF],|[|-]) */y;
/** Matches `[error]`, `[core:error]`, `Error|`, and a word in capitals. */
const levelFieldPattern = /\[(?:\w+:)? *([A-Za-z]{3,11}) *\]|([A-Za-z]{4,11}) *\||(?:- )?([A-Z]{3,11})(?=[ :[\]]|$)/y;
const maxPrefixFields = 6;

/** Finds the level in lines such as `[10:00:00] [ERR] …` (Jellyfin) and `[TIME][7][error][config] …` (Envoy). */
function findLevelAfterPrefix(text: string, from: number): LogLevel {
  // .NET writes "fail: Category[0]" for an error.
  if (text.startsWith('fail: ', from)) return 4;
  for (let at = from, field = 0; field <= maxPrefixFields; field++, at = prefixFieldPattern.lastIndex) {
    levelFieldPattern.lastIndex = at;
    const match = levelFieldPattern.exec(text);
    const level = match ? parseLogLevel(match[1] ?? match[2] ?? match[3] ?? '') : noLevel;
    if (level !== noLevel) return level;
    prefixFieldPattern.lastIndex = at;
    if (!prefixFieldPattern.test(text)) break;
    if (text[at] !== '[') continue;
    const skipped = text.slice(at, prefixFieldPattern.lastIndex);
    // The level may share its brackets with the time, as in `[10:00:00 ERR]`.
    const inner = parseLogLevel(/^\[\d[\dTZ:.,+ -]* ([A-Z]{3,8})\b/.exec(skipped)?.[1] ?? '');
    if (inner !== noLevel) return inner;
  }
  return noLevel;
}

function findWordEnd(text: string, from: number): number {
  let at = from;
  while (at - from < maxLevelNameLength && isLetter(text.charCodeAt(at))) at += 1;
  return at;
}

function isLetter(code: number): boolean {
  return (code | 0x20) >= 0x61 && (code | 0x20) <= 0x7a;
}

function parsePlainMessage(text: string, { from }: LogLineHead): LogMessageParts {
  const body = text.slice(from);
  const at = body.endsWith(')') ? body.lastIndexOf(' (:authority=') : -1;
  // A request's line ends with its headers: `OK […] 3ms unary Success (:authority=…;runtime=Talos)`.
  return at < 0 ? splitTrailingFields(body) : { message: body.slice(0, at), rest: body.slice(at + 2, -1) };
}

/** The format is the same in all Talos versions (pkg/grpc/middleware/log/log.go). */
const servedRequestPattern = /\bOK \[\/[\w.]+\/\w+\] \S+ \w+ Success\b/;
/** Before that, each of machined's authorizers logs its consent. A refusal is a line of its own (middleware/authz). */
const authorizedPattern = /\/authorizer (?:[\d/]+ [\d:.]+ )?(?:authorized |no explicit rule found )/;

/** Returns true for the lines that a Talos API request leaves if it is served without an error. */
export function isServedRequest(text: string): boolean {
  return authorizedPattern.test(text) || (text.includes('[/') && servedRequestPattern.test(text));
}
