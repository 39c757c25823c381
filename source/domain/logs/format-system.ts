import { decodeEscapes, findQuotedEnd, isQuoteAt, type LogLineHead, type LogMessageParts } from './format-fields.ts';
import { splitTrailingFields } from './format-json.ts';
import { parseEpochTime, parseIsoTime, parseKlogTime } from './format-time.ts';
import { type LogLevel, noLevel, parseLogLevel } from './level.ts';
import { getTalosMessageLevel } from './talos-level.ts';

/* Parses the log formats of auditd, klog and the kernel. */

/** Since 1.9, Talos' auditd (internal/app/auditd) writes `type=AVC msg=audit(1731405600.123:456): avc: …`. */

const auditPrefixPattern = /^(type=[^\s=]{1,60}) msg=audit\((\d{1,12}\.\d{1,9}):\d{1,16}\): */;

export function parseAuditHead(head: string): LogLineHead | null {
  const match = head[4] === '=' ? auditPrefixPattern.exec(head) : null;
  if (match === null) return null;
  return {
    time: parseEpochTime(match[2] ?? ''),
    level: noLevel,
    from: match[0].length,
    readMessage: parseAuditMessage,
  };
}

function parseAuditMessage(text: string, { from }: LogLineHead): LogMessageParts {
  return { message: text.slice(from), rest: auditPrefixPattern.exec(text)?.[1] ?? '' };
}

/** The kubelet and most Kubernetes components write `I1123 04:58:23.977616    2089 file.go:163] msg`. */

const klogHeaderPattern = /^[IWEF]\d{4} \d\d:\d\d:\d\d\.\d{1,9} {1,10}\d{1,10} ([^\s\]]{1,200})\] ?/;

const levelByKlogLetter: Readonly<Record<string, LogLevel>> = { I: 2, W: 3, E: 4, F: 5 };

export function parseKlogHead(head: string, near: number): LogLineHead | null {
  const match = head[8] === ':' ? klogHeaderPattern.exec(head) : null;
  if (match === null) return null;
  const level = levelByKlogLetter[head.charAt(0)] ?? noLevel;
  return { time: parseKlogTime(head, 1, near), level, from: match[0].length, readMessage: parseKlogMessage };
}

/** A structured message is `"text" key="value" …`. */
function parseKlogMessage(text: string, { from }: LogLineHead): LogMessageParts {
  const caller = klogHeaderPattern.exec(text)?.[1] ?? '';
  const end = isQuoteAt(text, from) ? findQuotedEnd(text, from) : -1;
  if (end < 0 || (end < text.length && text[end] !== ' ')) return { message: text.slice(from), rest: caller };
  return {
    message: decodeEscapes(text.slice(from + 1, end - 1)),
    rest: `${text.slice(end + 1).trimEnd()} ${caller}`.trimStart(),
  };
}

/**
 * `talosctl dmesg`, and since 1.12 `talosctl logs kernel`, print `kern:    info: [2021-11-10T10:09:37.662764956Z]: msg`
 * (Talos guide "Logging", siderolabs/talos pull request 12291). Lines from machined have the facility "user".
 */

const kernelHeaderPattern = /^([a-z]{3,8}[0-7]?): {1,8}([a-z]{3,7}): \[/;

const syslogFacilities = new Set(
  'kern user mail daemon auth syslog lpr news uucp cron authpriv ftp local0 local1 local2 local3 local4 local5 local6 local7'.split(
    ' ',
  ),
);

export function parseKernelHead(head: string): LogLineHead | null {
  const match = kernelHeaderPattern.exec(head);
  if (match === null || !syslogFacilities.has(match[1] ?? '')) return null;
  const level = parseLogLevel(match[2] ?? '');
  const time = parseIsoTime(head, match[0].length);
  if (level === noLevel || time === null || !head.startsWith(']:', time.end)) return null;
  const from = time.end + (head[time.end + 2] === ' ' ? 3 : 2);
  const isDefaultLevel = match[1] === 'user' && level === 3;
  return {
    time: time.time,
    level: isDefaultLevel ? getTalosMessageLevel(head.slice(from)) : level,
    from,
    readMessage: parseKernelMessage,
  };
}

/** The kernel writes a backslash in a message as `\x5c` (Documentation/ABI/testing/dev-kmsg). */
function parseKernelMessage(text: string, { from }: LogLineHead): LogMessageParts {
  const facility = text.slice(0, text.indexOf(':'));
  const { message, rest } = splitTrailingFields(text.slice(from).replaceAll('\\x5c', '\\'));
  const parts = [facility === 'kern' ? '' : facility, rest];
  return { message, rest: parts.filter((part) => part !== '').join(' ') };
}
