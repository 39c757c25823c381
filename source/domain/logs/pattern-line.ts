import { apiRequestLevel, decodeLines, type LogChunk } from './chunk.ts';
import { decodeEscapes, logFieldPattern } from './format-fields.ts';
import { type LogLevel, noLevel } from './level.ts';
import { type LogLine, parseLogLine } from './line.ts';
import { causeWords, fixedWords, getPatternKey, maxCodeLength } from './pattern-key.ts';

const causeKeyPattern = /^(?:\w+[._-])?(?:err|error|reason|cause|exception)(?:[._-]?(?:message|msg))?$/i;
/** In a warning or an error, these fields tell causes apart too. */
const outcomeKeyPattern = /^(?:(?:status|exit|error)[._-]?)?(?:code|status)$|^(?:errno|output)$/i;
/** pino and others log an error as an object. */
const nestedMessagePattern = /^\{.*?"message": ?("(?:[^"\\]|\\.)*")/;

/** Returns the message, followed by the fields that give its cause. Other fields do not make a pattern. */
export function getMessageWithCause({ message, rest, level }: LogLine): string {
  const parts = [message.trim()];
  for (const [, key = '', field = ''] of rest === '' ? [] : rest.matchAll(logFieldPattern)) {
    const isCause = causeKeyPattern.test(key);
    if (!isCause && !(level >= 3 && outcomeKeyPattern.test(key))) continue;
    const value = nestedMessagePattern.exec(field)?.[1] ?? field;
    const text = value.startsWith('"') ? decodeEscapes(value.slice(1, -1)) : value;
    parts.push(isCause && /[a-z]/i.test(text) ? text : `${key}=${text}`);
  }
  return parts.filter(Boolean).join(': ');
}

/** A longer pattern loses its middle, because a Go error has its cause at the end. */
const maxPatternLength = 1000;

/** An ID is the level's digit, followed by the masked text. */
function getPatternId(line: string, level: LogLevel): string {
  const key = getPatternKey(getMessageWithCause(parseLogLine(line, 0)));
  const half = maxPatternLength / 2;
  const parts = key.length > maxPatternLength ? [key.slice(0, half), ' … ', key.slice(-half)] : [key];
  // Joining copies the text. A slice would keep the whole line in memory.
  return [level, ...parts].join('').toWellFormed();
}

export const getPatternText = (id: string): string => id.slice(1);

const [letter, digit] = [1, 2];
const kindByByte = Uint8Array.from({ length: 256 }, (_, byte) => {
  if (byte >= 0x30 && byte <= 0x39) return digit;
  return (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7a ? letter : 0;
});

const mixByte = (hash: number, byte: number): number => Math.imul(hash ^ (byte | 0x20), 0x01000193);
const hashWord = (word: string): number => [...word].reduce((hash, one) => mixByte(hash, one.charCodeAt(0)), 1);
const fixedWordHashes = new Set(fixedWords.map(hashWord));
const causeWordHashes = new Set(causeWords.map(hashWord));
const backslash = 0x5c;

const isFixed = (word: number, length: number, kinds: number, previous: number): boolean =>
  kinds === digit ? length <= maxCodeLength && causeWordHashes.has(previous) : fixedWordHashes.has(word);

/** Hashes a line to 53 bits, without the words that `getPatternKey` always masks. `to` includes the line feed. */
function hashShape(bytes: Uint8Array, from: number, to: number, level: number): number {
  let low = level + 1;
  let high = low;
  let previous = 0;
  for (let at = from; at < to; at++) {
    const start = at;
    let word = 1;
    let kinds = 0;
    let byte = bytes[at] as number;
    for (let kind = kindByByte[byte] as number; kind !== 0; kind = kindByByte[byte] as number) {
      kinds |= kind;
      word = mixByte(word, byte);
      byte = bytes[++at] as number;
    }
    // After a backslash, the digits belong to an escape such as \u0022, and a word may follow.
    const isMasked = kinds >= digit && bytes[start - 1] !== backslash && !isFixed(word, at - start, kinds, previous);
    if (kinds !== 0) previous = word;
    const part = ((isMasked ? 0 : word ^ ((bytes[start] as number) << 16)) + (byte << 8)) | 0;
    low = Math.imul(low ^ (low >>> 15) ^ part, 0x2c1b3c6d);
    high = Math.imul((high ^ (high >>> 13)) + part, 0x297a2d39);
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}

const maxCachedShapes = 100_000;

/**
 * The returned function gives `resolve`'s value for the pattern of a chunk's line. Parsing is the slow part, so it is
 * done only once for lines that differ only in their numbers and IDs.
 */
export function createPatternLookup<T extends object | boolean | null>(
  resolve: (id: string, level: LogLevel) => T,
): (chunk: LogChunk, line: number) => T {
  const cache = new Map<number, T>();
  return (chunk, line) => {
    const { bytes, starts, levels, count, used } = chunk;
    const level = levels[line] === apiRequestLevel ? noLevel : (levels[line] as LogLevel);
    const end = line + 1 < count ? (starts[line + 1] as number) : used;
    const shape = hashShape(bytes, starts[line] as number, end, level);
    const cached = cache.get(shape);
    if (cached !== undefined) return cached;
    const value = resolve(getPatternId(decodeLines(chunk, line, line + 1), level), level);
    if (cache.size >= maxCachedShapes) cache.clear();
    cache.set(shape, value);
    return value;
  };
}
