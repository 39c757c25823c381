import { apiRequestLevel, decodeLines, type LogChunk } from './chunk.ts';
import { stripCriPrefix } from './cri.ts';
import { parseShownLine } from './entry.ts';
import { listChunkEntry } from './entry-index.ts';
import { decodeEscapes, logFieldPattern } from './format-fields.ts';
import { type LogLevel, noLevel } from './level.ts';
import type { LogLine } from './line.ts';
import { codeEndings, codeWords, httpStatuses, linkWords } from './pattern-codes.ts';
import { fixedWords, getPatternKey, maskVariableParts, placeholder } from './pattern-key.ts';
import { splitPatternParts } from './pattern-parts.ts';
import { findTraceCause } from './trace-syntax.ts';

const causeKeyPattern = /^(?:\w+[._-])?(?:err|error|reason|cause|exception)(?:[._-]?(?:message|msg))?$/i;
/** In a warning or an error, these fields tell causes apart too. */
const outcomeKeyPattern = /^(?:(?:status|exit|error)[._-]?)?(?:code|status)$|^(?:errno|output)$/i;
/** At any level, so does a number or a single word in these. */
const codeKeyPattern =
  /(?:^|[._-]|exit|status)(?:code|status)$|(?:Code|Status)$|^(?:errno|exit|rc|resp|result|signal)$/;
const codeValuePattern = /^"?-?\w{1,24}"?$|^"\d{3} [\w ]+"$/;
const nestedCodePattern = /^\{.*?"(status|(?:status|exit)_?[cC]ode)": ?(\d+)/;
/** pino and others log an error as an object. */
const nestedMessagePattern = /^\{.*?"message": ?("(?:[^"\\]|\\.)*")/;

/** Returns '' if the field gives neither a cause nor an outcome. */
function formatCause(key: string, field: string, level: LogLevel): string {
  const isCause = causeKeyPattern.test(key);
  const isCode = codeKeyPattern.test(key) && codeValuePattern.test(field);
  if (!isCause && !isCode && !(level >= 3 && outcomeKeyPattern.test(key))) {
    return nestedCodePattern.exec(field)?.slice(1).join('=') ?? '';
  }
  const value = nestedMessagePattern.exec(field)?.[1] ?? field;
  const text = value.startsWith('"') ? decodeEscapes(value.slice(1, -1)) : value;
  return isCause && /[a-z]/i.test(text) ? text : `${key}=${text}`;
}

/** Returns the message, followed by the fields that give its cause. Other fields do not make a pattern. */
export function getMessageWithCause({ message, rest, level }: LogLine): string {
  const parts = [message.trim()];
  for (const [, key = '', field = ''] of rest === '' ? [] : rest.matchAll(logFieldPattern)) {
    parts.push(formatCause(key, field, level));
  }
  return parts.filter(Boolean).join(': ');
}

/** Like `getMessageWithCause`, for the lines of an entry. The last exception of a trace is a cause too. */
export function getEntryMessage(texts: readonly string[]): string {
  const line = parseShownLine(texts[0] ?? '', 0);
  const message = getMessageWithCause(line);
  const cause = findTraceCause([...texts.map(stripCriPrefix), ...line.trace]);
  return cause === null || message.includes(cause) ? message : `${message.replace(/:$/, '')}: ${cause}`;
}

/** A longer pattern loses its middle, because a Go error has its cause at the end. */
const maxPatternLength = 1000;

/** An ID is the level's digit, followed by the masked text. */
function getPatternId(key: string, level: LogLevel): string {
  const half = maxPatternLength / 2;
  const parts = key.length > maxPatternLength ? [key.slice(0, half), ' … ', key.slice(-half)] : [key];
  // Joining copies the text. A slice would keep the whole line in memory.
  return [level, ...parts].join('').toWellFormed();
}

/** Gives each variable part a line, in which only its names and units are left. */
function formatNames(parts: readonly string[], key: string): string {
  if (parts.length === 1 || key.length > maxPatternLength || parts.some((part) => part.includes(placeholder)))
    return '';
  const names = parts
    .filter((_, at) => at % 2 === 1)
    .map((part) => (/^[\d.:]+$/.test(part) ? placeholder : getPatternKey(part)));
  const text = [...names, ''].join('\n');
  return text.length > maxPatternLength ? '' : text;
}

export function keepCommonNames(names: string, others: string): string {
  if (names === others) return names;
  const other = others.split('\n');
  return names
    .split('\n')
    .map((name, at) => (name === other[at] ? name : ''))
    .join('\n');
}

/** Returns the masked message. A name that all its lines share stays readable. */
export function getPatternText({ id, names }: { readonly id: string; readonly names: string }): string {
  const shared = names.split('\n');
  return id.slice(1).replaceAll(placeholder, () => shared.shift() || placeholder);
}

const letter = 1;
const digit = 2;
const kindByByte = Uint8Array.from({ length: 256 }, (_, byte) => {
  if (byte >= 0x30 && byte <= 0x39) return digit;
  return (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7a ? letter : 0;
});

const mixByte = (hash: number, byte: number): number => Math.imul(hash ^ (byte | 0x20), 0x01000193);
const hashWord = (word: string): number =>
  [...word].reduce((hash, character) => mixByte(hash, character.charCodeAt(0)), 1);
const fixedWordHashes = new Set(fixedWords.map(hashWord));
const codeWordHashes = new Set(codeWords.map(hashWord));
const linkWordHashes = new Set(linkWords.map(hashWord));
const statusHashes = new Set([...httpStatuses].map(hashWord));
const backslash = 0x5c;
const dot = 0x2e;

/** A tail holds a word's last four letters. */
const addToTail = (tail: number, byte: number): number => ((tail << 7) | byte | 0x20) & 0xfffffff;
const codeTails = new Set(
  codeEndings.map((word) => [...word].reduce((tail, word) => addToTail(tail, word.charCodeAt(0)), 0)),
);

const isCodeWord = (word: number, tail: number): boolean => codeWordHashes.has(word) || codeTails.has(tail);
const canBeStatus = (word: number, length: number, byteBefore: number | undefined): boolean =>
  length === 3 && byteBefore !== dot && statusHashes.has(word);

/** Hashes a line to 53 bits, without the words that a pattern always masks. `to` includes the line feed. */
function hashShape(bytes: Uint8Array, from: number, to: number, level: number): number {
  let low = level + 1;
  let high = low;
  let isAfterCodeWord = false;
  for (let at = from; at < to; at++) {
    const start = at;
    let word = 1;
    let kinds = 0;
    let tail = 0;
    let byte = bytes[at] as number;
    for (let kind = kindByByte[byte] as number; kind !== 0; kind = kindByByte[byte] as number) {
      kinds |= kind;
      word = mixByte(word, byte);
      tail = addToTail(tail, byte);
      byte = bytes[++at] as number;
    }
    // After a backslash, the digits belong to an escape such as \u0022, and a word may follow.
    const isMasked =
      kinds >= digit &&
      bytes[start - 1] !== backslash &&
      !isAfterCodeWord &&
      !(kinds === digit ? canBeStatus(word, at - start, bytes[start - 1]) : fixedWordHashes.has(word));
    if (kinds !== 0) isAfterCodeWord = isCodeWord(word, tail) || (isAfterCodeWord && linkWordHashes.has(word));
    const part = ((isMasked ? 0 : word ^ ((bytes[start] as number) << 16)) + (byte << 8)) | 0;
    low = Math.imul(low ^ (low >>> 15) ^ part, 0x2c1b3c6d);
    high = Math.imul((high ^ (high >>> 13)) + part, 0x297a2d39);
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}

const maxCachedShapes = 100_000;

/**
 * The returned function gives `resolve`'s value for the pattern of a line's entry. Parsing is the slow part, so it is
 * done only once for lines that differ only in their numbers and IDs.
 */
export function createPatternLookup<T extends object | boolean | null>(
  resolve: (id: string, level: LogLevel, names: string) => T,
): (chunk: LogChunk, line: number) => T {
  const cache = new Map<number, T>();
  return (chunk, line) => {
    const { bytes, starts, levels, count, used } = chunk;
    const level = levels[line] === apiRequestLevel ? noLevel : (levels[line] as LogLevel);
    const lines = listChunkEntry(chunk, line);
    const next = (lines.at(-1) ?? line) + 1;
    const end = next < count ? (starts[next] as number) : used;
    const shape = hashShape(bytes, starts[line] as number, end, level);
    const cached = cache.get(shape);
    if (cached !== undefined) return cached;
    const parts = splitPatternParts(getEntryMessage(lines.map((index) => decodeLines(chunk, index, index + 1))));
    const key = maskVariableParts(parts);
    const value = resolve(getPatternId(key, level), level, formatNames(parts, key));
    if (cache.size >= maxCachedShapes) cache.clear();
    cache.set(shape, value);
    return value;
  };
}
