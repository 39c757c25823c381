import { hourMs, minuteMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import { isContainerNode } from '../../cluster/nodes/node.ts';
import type { LogLevel } from '../../logs/level.ts';
import { parseLogLine } from '../../logs/line.ts';
import { getPatternKey } from '../../logs/pattern-key.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { type FindingDraft, toLocalClock } from '../finding.ts';

/** A line that the kernel wrote itself. Talos writes to the same log with the facility `user`. */
export interface KernelMessage {
  /** The time by the machine's clock, in ms since the epoch. */
  readonly at: number;
  readonly level: LogLevel;
  readonly text: string;
  /** True if the kernel was still probing the hardware. Even healthy machines log errors at that stage. */
  readonly isDuringBoot: boolean;
}

/** Runs `read` once per log, because the doctor re-evaluates the same log whenever the live view changes. */
export function memoizeByLog<Log extends readonly unknown[], T>(read: (log: Log) => T): (log: Log) => T {
  const cache = new WeakMap<readonly unknown[], T>();
  // An unread log is a new empty array each time, so all empty logs share one cache key.
  const empty: readonly unknown[] = [];
  return (log) => {
    const key = log.length === 0 ? empty : log;
    return cache.getOrInsertComputed(key, () => read(log));
  };
}

/** Like `memoizeByLog`, with one result for each value of a second argument. */
export function memoizeByLogAnd<Log extends readonly unknown[], Key, T>(
  read: (log: Log, key: Key) => T,
): (log: Log, key: Key) => T {
  const getResults = memoizeByLog((_log: Log) => new Map<Key, T>());
  return (log, key) => {
    // The entry of the empty log is never freed, so it must not collect keys.
    if (log.length === 0) return read(log, key);
    const results = getResults(log);
    return results.getOrInsertComputed(key, () => read(log, key));
  };
}

const hardwareProbeDurationMs = 120_000;

/** Extracts the kernel's own messages from the output of `dmesg`, oldest first. */
export const parseKernelMessages = memoizeByLog((lines: readonly string[]): readonly KernelMessage[] => {
  const messages = lines.flatMap((line) => {
    if (!line.startsWith('kern:')) return [];
    const { time, level, message } = parseLogLine(line, 0);
    return time === null ? [] : { at: time, level, text: message.replaceAll('\\x0a', ' ') };
  });
  // Once the ring buffer has wrapped around, the boot messages are gone.
  const bootAt = messages.find(({ text }) => text.startsWith('Linux version'))?.at ?? -Infinity;
  return messages
    .map((message) => ({
      ...message,
      isDuringBoot: message.at >= bootAt && message.at - bootAt < hardwareProbeDurationMs,
    }))
    .toSorted((a, b) => a.at - b.at);
});

/** An older line is worth a notice, but is no problem unless something shows that it still holds. */
export const maxErrorAgeMinutes = 60;

export function filterLastMinutes<T extends KernelMessage>(
  messages: readonly T[],
  minutes: number,
  { node, now }: Pick<DiagnosedNode, 'node' | 'now'>,
): readonly T[] {
  const from = now + node.clockDifferenceMs - minutes * minuteMs;
  return messages.filter(({ at }) => at >= from);
}

/** `at` is by this computer's clock. Returns nothing for a container node, whose kernel log is the host's. */
export function listKernelMessagesBefore(
  at: number,
  withinMs: number,
  { node, getReading }: DiagnosedNode,
): readonly KernelMessage[] {
  const lines = isContainerNode(node) ? null : getLastValue(getReading('kernelLog'));
  const end = at + node.clockDifferenceMs;
  return parseKernelMessages(lines ?? []).filter((message) => message.at <= end && end - message.at < withinMs);
}

const episodeGapMs = 6 * hourMs;

/** Returns the messages since the last long gap, so that an error last month does not set the start time. */
export function getLatestEpisode(messages: readonly KernelMessage[]): readonly KernelMessage[] {
  const start = messages.findLastIndex(({ at }, index) => at - (messages[index - 1]?.at ?? at) > episodeGapMs);
  return messages.slice(Math.max(0, start));
}

/** Lines within about a second count once, because one event often logs many lines. */
export function countOccurrences(messages: readonly KernelMessage[]): number {
  let count = 0;
  let last = -Infinity;
  for (const { at } of messages) {
    if (at - last < 900) continue;
    count += 1;
    last = at;
  }
  return count;
}

/** Returns the same value for messages that differ only in numbers and addresses. */
export const getKernelMessageSignature = ({ text }: KernelMessage): string => getPatternKey(text);

const maxQuotes = 3;

/** Builds a finding's start time and quotes: one per kind of message, with the kinds in `first` at the top. */
export function kernelEvidence(
  messages: readonly KernelMessage[],
  { node }: Pick<DiagnosedNode, 'node'>,
  first: readonly KernelMessage[] = [],
): Required<Pick<FindingDraft, 'since' | 'evidence' | 'opens' | 'evidenceLogs'>> {
  const patterns = Map.groupBy(new Set([...first, ...messages]), getKernelMessageSignature);
  return {
    since: toLocalClock(node, messages[0]?.at),
    opens: { log: 'kernel' },
    evidenceLogs: [],
    evidence: [...patterns.values()].slice(0, maxQuotes).map((same) => ({
      label: 'kernel',
      text: `${same.at(-1)?.text}${same.length > 1 ? ` (${same.length} times)` : ''}`,
    })),
  };
}
