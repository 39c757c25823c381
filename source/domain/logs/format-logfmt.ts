import {
  collectFields,
  type FieldVisitor,
  findQuotedEnd,
  formatLogFields,
  isMessageKey,
  isQuoteAt,
  type LogLineHead,
  type LogMessageParts,
  scanTimeAndLevel,
  skipSpaces,
  toMessageParts,
} from './format-fields.ts';
import { noLevel } from './level.ts';

/** Parses lines like `time="…" level=info msg="…" key=value`, from containerd and its CRI plugin (logrus). */

/** Returns the offset after the last pair, or that of the first text that is not a pair. */
function scanPairs(text: string, visit: FieldVisitor): number {
  let at = 0;
  while (at < text.length) {
    const equals = findKeyEnd(text, at);
    if (equals < 0) return at;
    const end = findValueEnd(text, equals + 1);
    if (end < 0) return at;
    const isEnough = visit(text.slice(at, equals), equals + 1, end);
    at = skipSpaces(text, end);
    if (isEnough) return at;
  }
  return text.length;
}

/** Returns the offset of the `=` after the key at `from`, or -1 if there is no key. */
function findKeyEnd(text: string, from: number): number {
  let at = from;
  while (isKeyCharacter(text.charCodeAt(at))) at += 1;
  return at > from && text[at] === '=' ? at : -1;
}

/** Accepts letters, digits and `-./@_`. */
function isKeyCharacter(code: number): boolean {
  const lower = code | 0x20;
  return (lower >= 0x61 && lower <= 0x7a) || (code >= 0x2d && code <= 0x39) || code === 0x40 || code === 0x5f;
}

function findValueEnd(text: string, from: number): number {
  if (isQuoteAt(text, from)) {
    const end = findQuotedEnd(text, from);
    return end === text.length || text[end] === ' ' ? end : -1;
  }
  const space = text.indexOf(' ', from);
  return space < 0 ? text.length : space;
}

/** Returns null if the line does not start with pairs, or if none of the keys is known. */
export function parseLogfmtHead(text: string): LogLineHead | null {
  if (findKeyEnd(text, 0) < 0) return null;
  let hasMessage = false;
  const { time, level } = scanTimeAndLevel(text, (visit) =>
    scanPairs(text, (key, from, to) => {
      hasMessage ||= isMessageKey(key);
      return visit(key, from, to);
    }),
  );
  const isKnown = time !== null || level !== noLevel || hasMessage;
  return isKnown ? { time, level, from: 0, readMessage: parseLogfmtMessage } : null;
}

/** If no pair holds the message, the text after the pairs is the message. */
function parseLogfmtMessage(text: string, head: LogLineHead): LogMessageParts {
  let end = 0;
  const fields = collectFields((visit) => {
    end = scanPairs(text, visit);
  });
  const tail = text.slice(end);
  const parts = toMessageParts(text, fields, head);
  if (parts === null) {
    return tail === '' ? { message: text, rest: '' } : { message: tail, rest: formatLogFields(text, fields, head) };
  }
  return { message: parts.message, rest: [parts.rest, tail].filter((part) => part !== '').join(' ') };
}

/** Returns the pairs with which a line starts. A value keeps its quotes. */
export const listLogfmtPairs = (text: string): readonly (readonly [key: string, value: string])[] =>
  collectFields((visit) => scanPairs(text, visit)).map(({ key, from, to }) => [key, text.slice(from, to)]);
