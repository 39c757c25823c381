import { type LineLevel, requestLevel } from './chunk.ts';
import type { Head } from './format-fields.ts';
import { jsonHead } from './format-json.ts';
import { logfmtHead } from './format-logfmt.ts';
import { isServedRequest, plainHead } from './format-plain.ts';
import { auditHead, criPrefix, kernelHead, klogHead } from './format-system.ts';
import type { Level } from './level.ts';
import { hasRequests, type LogSource } from './source.ts';

/** A parsed log line. The input must be sanitised and without talosctl's `NODE: ` prefix. */
export interface LogLine {
  /** The time in fractional epoch milliseconds, or null if the line has none. */
  readonly time: number | null;
  /** The level is 0 if the line does not state one. It is never guessed from the text. */
  readonly level: Level;
  readonly message: string;
  /** The caller and other fields, which are shown dimmed after the message, or '' if there are none. */
  readonly rest: string;
}

/**
 * A leading time and level are only sought in this many characters, as lines can be very long and 20,000 can arrive per
 * second. JSON and logfmt are exempt, because their fields may follow a long error.
 */
const headLength = 600;

/** Parses a line of any format. `near` is the approximate time in epoch ms, for formats without a year. */
export function readLine(text: string, near: number): LogLine {
  const cri = criPrefix(text);
  const line = cri === null ? text : text.slice(cri.end);
  const head = parseHead(line, near);
  const { message, rest } = head.words(line, head);
  return { time: cri === null ? head.time : cri.time, level: head.level, message, rest };
}

/** Returns the same time and level as `parseLogLine`, but is cheap enough for every arriving line. */
export function readHead(text: string, near: number): { readonly time: number | null; readonly level: Level } {
  const cri = criPrefix(text);
  if (cri === null) {
    const { time, level } = parseHead(text, near);
    return { time, level };
  }
  // The runtime's time is exact, and lines arrive in its order.
  return { time: cri.time, level: parseHead(text.slice(cri.end), near).level };
}

/** Returns the metadata that the archive stores with the text of an arriving line. */
export function readEntry(
  source: LogSource,
  text: string,
  near: number,
): { readonly time: number | null; readonly level: LineLevel } {
  const { time, level } = readHead(text, near);
  return { time, level: hasRequests(source) && isServedRequest(text) ? requestLevel : level };
}

function parseHead(text: string, near: number): Head {
  const head = text.length > headLength ? text.slice(0, headLength) : text;
  const first = head.charCodeAt(0);
  if (first === 0x7b) return jsonHead(text);
  // Only the plain format starts with a digit or a bracket.
  if (first < 0x40 || first === 0x5b) return plainHead(head);
  return klogHead(head, near) ?? kernelHead(head) ?? auditHead(head) ?? logfmtHead(text) ?? plainHead(head);
}
