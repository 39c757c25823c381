import { stripCriPrefix } from '../../logs/cri.ts';
import { parseShownLine } from '../../logs/entry.ts';
import { decodeEscapes, logFieldPattern } from '../../logs/format-fields.ts';
import { type LogLine, parseLogLine } from '../../logs/line.ts';
import { shortenText } from '../../logs/shorten-text.ts';
import { mapTraceLines } from '../../logs/text-entries.ts';
import {
  exceptionPattern,
  findTraceCause,
  goPanicPattern,
  nodePlacePattern,
  tracebackPattern,
} from '../../logs/trace-syntax.ts';

/** Joins a message into one line and shortens container IDs to the length that Talos shows. */
export const cleanMessage = (text: string): string =>
  text
    .replace(/(?<!sha256:)\b([\da-f]{12})[\da-f]{52}\b/g, '$1')
    .replace(/\s+/g, ' ')
    .trim();

const errorKeys = ['err', 'error', 'reason'];
/** These fields describe where in the program a line was written, not what happened. */
const ignoredFieldPattern =
  /^(?:caller|stack(?:trace)?|logger|v|component|subsys|reflector|interval|errCauses|errorVerbose|\w*UID|local-member-.*)$/;

const maxLengths = { input: 8000, line: 400, field: 80 };
const maxQuotedFields = 3;

function parseFieldValue(value: string): string {
  // Kubernetes names an object as {"name":"a","namespace":"b"}.
  const [, name] = /^\{"name":"([^"]+)"/.exec(value) ?? [];
  return name ?? (value.startsWith('"') ? decodeEscapes(value.slice(1, -1)) : value);
}

/** Cuts the middle of a long text instead of its end, because a Go error has its cause at the end. */
export const shortenQuote = (text: string): string => shortenText(text, maxLengths.line, 'middle');

/** Works like `parseLogLine`, but also handles Go panics and JSON lines without a message. */
export function parseEvidenceLine(text: string, near: number): LogLine {
  const line = parseLogLine(text, near);
  if (goPanicPattern.test(stripCriPrefix(text))) return { ...line, level: 5, message: stripCriPrefix(text), rest: '' };
  if (!line.message.startsWith('{"')) return line;
  const { message, rest } = parseLogLine(`{"msg":"",${line.message.slice(1)}`, near);
  return message === '' ? { ...line, message, rest } : line;
}

/** Returns the message, its error and a few short fields. */
export function formatWholeLogLine({ message, rest }: Pick<LogLine, 'message' | 'rest'>): string {
  const fields = [...shortenText(rest, maxLengths.input).matchAll(logFieldPattern)].map(([, key = '', value = '']) => ({
    key,
    value: parseFieldValue(value),
  }));
  const errors = fields.filter(({ key }) => errorKeys.includes(key)).map(({ value }) => value);
  const summary = [shortenText(message, maxLengths.input).trim(), ...errors].filter(Boolean).join(': ');
  const others = fields
    .filter(({ key }) => !errorKeys.includes(key) && !ignoredFieldPattern.test(key))
    .filter(({ value }) => value.length <= maxLengths.field && /^[^{[]/.test(value) && !summary.includes(value))
    .slice(0, maxQuotedFields)
    .map(({ key, value }) => (value.includes(' ') ? `${key}="${value}"` : `${key}=${value}`));
  const whole = others.length === 0 ? summary : `${summary} (${others.join(', ')})`;
  return cleanMessage(whole);
}

export const formatLogQuote: typeof formatWholeLogLine = (line) => shortenQuote(formatWholeLogLine(line));

/** Strips the time, level, caller, stack and JSON syntax from a line of any log. */
export const cleanLogLine = (text: string): string => formatLogQuote(parseEvidenceLine(text, 0));

export interface EvidenceEntry extends Pick<LogLine, 'time' | 'level'> {
  /** The position of the entry's first line. */
  readonly index: number;
  readonly texts: readonly string[];
  readonly quote: string;
}

/** Quotes an entry by its message, and by the last exception of its trace. */
function quoteEntry(texts: readonly string[], head: LogLine): string {
  const [text = ''] = texts;
  const embedded = text.includes('\\n') ? parseShownLine(text, 0).trace : [];
  if (texts.length === 1 && embedded.length === 0) return formatLogQuote(head);
  const contents = [...texts.map(stripCriPrefix), ...embedded];
  const [first = ''] = contents;
  const cause = cleanMessage(findTraceCause(contents) ?? '');
  // The first line has no message if it only announces a trace, or if the read began inside one.
  if (tracebackPattern.test(first) || /^\s/.test(first)) return shortenQuote(cause);
  const thrown = nodePlacePattern.test(first) && contents.find((content) => exceptionPattern.test(content));
  const message = thrown || formatWholeLogLine(head);
  return shortenQuote(message.includes(cause) ? message : `${message}: ${cause}`);
}

/** Parses a log, in which an error and its stack trace are one entry. */
export function parseEvidenceEntries(lines: readonly string[], near: number): readonly EvidenceEntry[] {
  const traces = mapTraceLines(lines, near);
  return lines.flatMap((line, index) => {
    const trace = traces.get(index);
    if (trace && trace.lines[0] !== index) return [];
    const texts = trace?.lines.map((position) => lines[position] ?? '') ?? [line];
    const head = parseEvidenceLine(line, near);
    return { index, texts, time: head.time, level: (trace ?? head).level, quote: quoteEntry(texts, head) };
  });
}
