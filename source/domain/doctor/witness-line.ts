import { unescaped } from '../logs/format-fields.ts';
import { criPrefix } from '../logs/format-system.ts';
import { type LogLine, readLine } from '../logs/line.ts';

/** Joins a message into one line and shortens container IDs to the length that Talos shows. */
export const cleanMessage = (text: string): string =>
  text
    .replace(/(?<!sha256:)\b([\da-f]{12})[\da-f]{52}\b/g, '$1')
    .replace(/\s+/g, ' ')
    .trim();

const field = /(?:^| )([\w.@/-]{1,60})=((?:"(?:[^"\\]|\\.)*"|[^\s"])+)/g;
const errorKeys = ['err', 'error', 'reason'];
/** These fields describe where in the program a line was written, not what happened. */
const aboutTheProgram =
  /^(?:caller|stack(?:trace)?|logger|v|component|subsys|reflector|interval|errCauses|errorVerbose|\w*UID|local-member-.*)$/;

const maxLengths = { input: 8000, line: 400, field: 80 };
const maxQuotedFields = 3;

function fieldValue(value: string): string {
  // Kubernetes names an object as {"name":"a","namespace":"b"}.
  const [, name] = /^\{"name":"([^"]+)"/.exec(value) ?? [];
  return name ?? (value.startsWith('"') ? unescaped(value.slice(1, -1)) : value);
}

/** A Go error has its cause at the end, so the middle is cut instead. */
const shortened = (text: string): string =>
  text.length <= maxLengths.line
    ? text
    : `${text.slice(0, maxLengths.line / 2)} … ${text.slice(-maxLengths.line / 2)}`.toWellFormed();

export const goPanic = /^(?:panic|fatal error): /;

export const bodyOfLine = (line: string): string => line.slice(criPrefix(line)?.end ?? 0);

/** Works like `readLine`, but also handles Go panics and JSON lines without a message. */
export function parseEvidenceLine(text: string, near: number): LogLine {
  const line = readLine(text, near);
  if (goPanic.test(bodyOfLine(text))) return { ...line, level: 5, message: bodyOfLine(text), rest: '' };
  if (!line.message.startsWith('{"')) return line;
  const { message, rest } = readLine(`{"msg":"",${line.message.slice(1)}`, near);
  return message === '' ? { ...line, message, rest } : line;
}

/** Returns the message, its error and a few short fields. */
export function formatLogQuote({ message, rest }: Pick<LogLine, 'message' | 'rest'>): string {
  const fields = [...rest.slice(0, maxLengths.input).matchAll(field)].map(([, key = '', value = '']) => ({
    key,
    value: fieldValue(value),
  }));
  const errors = fields.filter(({ key }) => errorKeys.includes(key)).map(({ value }) => value);
  const summary = [message.slice(0, maxLengths.input).trim(), ...errors].filter(Boolean).join(': ');
  const others = fields
    .filter(({ key }) => !errorKeys.includes(key) && !aboutTheProgram.test(key))
    .filter(({ value }) => value.length <= maxLengths.field && /^[^{[]/.test(value) && !summary.includes(value))
    .slice(0, maxQuotedFields)
    .map(({ key, value }) => (value.includes(' ') ? `${key}="${value}"` : `${key}=${value}`));
  const whole = others.length === 0 ? summary : `${summary} (${others.join(', ')})`;
  return shortened(cleanMessage(whole));
}

/** Strips the time, level, caller, stack and JSON syntax from a line of any log. */
export const cleanLine = (text: string): string => formatLogQuote(parseEvidenceLine(text, 0));
